"""The glossary: one definition for each technical term, shared by the TUI, lessons and book.

    GLOSSARY["term"]    "Raft's logical clock: each new election increments it. ..."

Every term that a lesson marks up ({term}`quorum`) must be defined here; `learnetcd lesson lint`
reports any that are missing.
"""

from __future__ import annotations

from typing import NamedTuple

from learnetcd.search import keywords_of

GLOSSARY = {
    "acknowledge": "To tell the leader that an entry is on the own disk, durably.",
    "append": (
        "The leader's message with entries for a follower's log; without entries it asks "
        "whether the logs agree."
    ),
    "apply": "To carry out a committed entry on the store. Clients see what is applied.",
    "candidate": (
        "A member that asks for votes, because it has heard no leader for an election timeout."
    ),
    "check-quorum": (
        "A leader that has heard no majority for an election timeout steps down. Not in "
        "the paper; on in etcd since 3.0."
    ),
    "client": "A program that sends requests to the cluster over HTTP: curl, etcdctl, your own.",
    "cluster": "Several members that work as one: they agree on one log, and so on one store.",
    "commit": (
        "To decide an entry. The leader does it when a majority has it durably and it is "
        "of the leader's own term (earlier entries come along). What is committed is "
        "never removed."
    ),
    "commit index": "Up to this index a member knows the log to be committed.",
    "compaction": (
        "To forget the past of the v3 store before a revision. What a read at that revision finds "
        "stays."
    ),
    "durable": "On disk for sure: it survives a crash. Written is not yet durable; synced is.",
    "election": "The try to win a term: a candidate asks all members for their votes.",
    "election timeout": (
        "How long a member waits for a leader before it stands. Drawn anew each time: in "
        "etcd from 10 to 19 ticks, by default."
    ),
    "entry": "One place of the log: an index, the term in which it was proposed, and a command.",
    "etcd index": (
        "How many changes the v2 store has seen. The header X-Etcd-Index. Not the Raft "
        "index: entries that change no key do not count."
    ),
    "event": "What the v2 store says about one change: the action, the key now, the key before.",
    "fencing number": (
        "A number that is higher for each new holder of a lock, and travels with each write. A "
        "storage that compares it refuses the writes of an old holder."
    ),
    "follower": (
        "A member that takes entries from a leader, and votes. All members begin as "
        "followers; most have never lost an election."
    ),
    "forward": "A follower that is asked for a write hands it to its leader.",
    "hard state": (
        "Term, vote and commit index: what a member must find on its disk after a crash."
    ),
    "heartbeat": (
        "The leader's message that it is there. It holds elections off, and carries the "
        "commit index."
    ),
    "index": (
        "The place of an entry in the log, from 1. In the store's answers it means the "
        "etcd index, which is another number."
    ),
    "invariant": (
        "A sentence that must be true after every step of a run. A judge checks them all."
    ),
    "joint consensus": (
        "A membership change in two phases. In between, elections and commits need a majority of "
        "both the old and the new members (Raft §6)."
    ),
    "leader": (
        "The one member of a term that decides the order of entries. It was elected by a majority."
    ),
    "learner": (
        "A member that gets the log and does not count: it makes no majority. A new member may "
        "begin as one."
    ),
    "lease": (
        "A time to live that many keys of the v3 store share. A client renews it; when it ends, "
        "its keys go."
    ),
    "linearizable": (
        "As if there were one machine that does one thing at a time: each request takes "
        "effect at one moment between its beginning and its end."
    ),
    "log": "The list of all entries, the same at all members as far as it is committed.",
    "majority": "More than half of the voting members. Two majorities share at least one member.",
    "match index": "What a leader knows of a follower: up to here their logs agree, durably.",
    "member": "One etcd: a Raft node, a store, a disk, and ports for clients and peers.",
    "next index": (
        "Where a leader will go on sending to a follower. A guess; a wrong one costs time."
    ),
    "no-op": (
        "The empty entry that a new leader appends. Committing it also commits the entries of "
        "earlier terms, which cannot be committed by counting replicas (Raft §8 and Figure 8)."
    ),
    "node": (
        "For the article: one state machine of Raft. In the v2 store: a file or a "
        "directory of the key space. Here it always means the second."
    ),
    "partition": (
        "A network failure that splits the cluster into groups that cannot reach each other. Only "
        "a group with a majority can elect a leader and commit."
    ),
    "peer": "Another member of the same cluster, as one member sees it.",
    "pre-vote": (
        "To ask first whether an election could be won, without raising the term. An "
        "option of etcd 3.4, the default from 3.5."
    ),
    "proposal": "A command on its way into the log. It may be lost before it is an entry.",
    "proxy": "A mode of etcd 2 and 3 that passes requests on and holds no data. Removed in 3.6.",
    "quorum": "As many members as must agree: a majority of the voters.",
    "Raft": "The algorithm by which members agree on one log (Ongaro and Ousterhout, 2014).",
    "raft index": (
        "The index of the last committed entry that a member knows of. The header X-Raft-Index."
    ),
    "read index": (
        "The commit index of the leader when a read began. A member whose store has applied "
        "that much gives a fresh answer, if a majority has confirmed that the leader still leads."
    ),
    "revision": "The number of changes of the v3 store. It has nothing to do with the v2 store.",
    "snapshot": "The whole store at one index, in place of the log that led to it.",
    "split brain": (
        "Two parts of a cluster that both accept writes and diverge. Raft prevents it: an isolated "
        "leader may still believe that it leads, but cannot commit without a majority."
    ),
    "split vote": (
        "A term in which all votes are given and no candidate has a majority. The next term "
        "follows."
    ),
    "stale read": (
        "A read that misses a completed write, because it was served from a lagging member's own "
        "store. Local (v2) and serializable (v3) reads can be stale; linearizable reads cannot."
    ),
    "store": (
        "The tree of keys that clients read and write. All members reach the same one, by "
        "applying the same entries."
    ),
    "term": (
        "Raft's logical clock: each new election increments it. A term has at most one leader."
    ),
    "tick": "The unit of a member's timers: the heartbeat interval, 100 ms by default.",
    "timer": "What lets a member stand for election, or a leader send heartbeats.",
    "transaction": (
        "Comparisons, and what to do if all of them hold, or if not. All that it does to the v3 "
        "store is one revision."
    ),
    "TTL": (
        "Time to live: after so many seconds a key goes, when the leader says so through the log."
    ),
    "up to date": (
        "Of two logs that one whose last entry has the later term; of equal terms the longer one."
    ),
    "vote": "A member's yes to a candidate. One in each term, on the disk before it is sent.",
    "WAL": (
        "The write-ahead log: the file to which entries and hard state go before anything "
        "rests on them."
    ),
    "watch": "A client's wish to be told of changes of a key.",
}
"""In alphabetical order, as the book shows them."""

SEE = {
    "ack": ("acknowledge",),
    "AppendEntries": ("append", "heartbeat"),
    "asymmetric partition": ("partition",),
    "atomic": ("transaction",),
    "ballot": ("vote",),
    "CAS": ("transaction",),
    "commitIndex": ("commit index",),
    "committed": ("commit",),
    "compare-and-swap": ("transaction",),
    "configuration change": ("joint consensus",),
    "consensus": ("Raft",),
    "currentTerm": ("term",),
    "durability": ("durable",),
    "election restriction": ("up to date",),
    "empty entry": ("no-op",),
    "epoch": ("term",),
    "failover": ("election",),
    "fault tolerance": ("majority", "quorum"),
    "fencing token": ("fencing number",),
    "Figure 8": ("no-op", "commit"),
    "fsync": ("durable", "WAL"),
    "InstallSnapshot": ("snapshot",),
    "keep-alive": ("lease",),
    "key-value store": ("store",),
    "lastApplied": ("apply",),
    "leader election": ("election",),
    "linearizability": ("linearizable",),
    "log compaction": ("snapshot",),
    "log entry": ("entry",),
    "log replication": ("append",),
    "master": ("leader",),
    "membership change": ("joint consensus", "learner"),
    "MVCC": ("revision", "compaction"),
    "netsplit": ("partition",),
    "network partition": ("partition",),
    "non-voting member": ("learner",),
    "persistent state": ("hard state",),
    "primary": ("leader",),
    "randomized timeout": ("election timeout",),
    "replica": ("member", "follower"),
    "replicated state machine": ("store", "log"),
    "RequestVote": ("vote", "election"),
    "RPC": ("append", "vote", "snapshot"),
    "safety property": ("invariant",),
    "serializable read": ("stale read",),
    "server": ("member",),
    "state machine": ("store",),
    "strong consistency": ("linearizable",),
    "two leaders": ("split brain",),
    "txn": ("transaction",),
    "votedFor": ("vote",),
    "watcher": ("watch",),
    "write-ahead log": ("WAL",),
}
"""Synonyms and related terms, mapped to the entries that a search for them finds."""


class Entry(NamedTuple):
    """One term of the glossary."""

    name: str
    meaning: str
    keywords: tuple[str, ...]


ENTRIES = tuple(Entry(name, text, keywords_of(name, SEE)) for name, text in GLOSSARY.items())
