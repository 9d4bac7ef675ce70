"""The glossary: one definition for each technical term, shared by the TUI, lessons and book.

    GLOSSARY["term"]    "Raft's logical clock: each new election increments it. ..."

Every term that a lesson marks up ({term}`quorum`) must be defined here; `learnetcd lesson lint`
reports any that are missing.
"""

import re
from typing import NamedTuple

from learnetcd.util.search import keywords_of, normalize

ALIASES = {
    "append": "AppendEntries",
    "check-quorum": "CheckQuorum",
    "election": "leader election",
    "fencing number": "fencing token",
    "no-op": "no-op entry",
    "partition": "network partition",
    "pre-vote": "PreVote",
    "raft index": "Raft index",
    "read index": "ReadIndex",
}
"""Other spellings that a lesson may cite, mapped to their headwords."""


class Glossary(dict[str, str]):
    """Definitions by headword. A lookup also accepts an alias."""

    def __missing__(self, term: str) -> str:
        return self[ALIASES[term]]

    def __contains__(self, term: object) -> bool:
        return super().__contains__(term) or term in ALIASES


DEFINITIONS = {
    "acknowledge": (
        "To confirm a request. A follower acknowledges entries only once they are durable on its "
        "disk; a member acknowledges a write only once it is committed and applied."
    ),
    "apiserver": (
        "The Kubernetes server through which all other components read and write objects. It "
        "stores them in etcd."
    ),
    "AppendEntries": (
        "The Raft message with which a leader replicates entries to a follower. It names the "
        "preceding entry, so that the follower can check that their logs match."
    ),
    "applier": (
        "The loop of a member that applies committed entries to the store, in order, and hands "
        "each result to the request that waits for it."
    ),
    "apply": "To execute a committed entry against the store. Clients see only applied entries.",
    "asymmetric partition": (
        "A network failure in one direction only: a member can send messages but not receive them, "
        "or the reverse."
    ),
    "await": (
        "The Python keyword at which a task may pause until something is ready, while other tasks "
        "run. Between two awaits, no other task can interrupt it."
    ),
    "backend": (
        "The layer of etcd between the v3 store and bbolt. It collects the changes of many "
        "entries in one transaction."
    ),
    "backend commit": (
        "The end of the backend's transaction, by default every 100 ms, which makes its changes "
        "durable in the database. It is local to a member, unlike the commit of an entry."
    ),
    "backup": (
        "A copy of a member's database that is kept outside the cluster. etcd's tools call it a "
        "snapshot, but unlike a member's own snapshot, it serves to start a new cluster."
    ),
    "bbolt": (
        "The embedded B+ tree database in which etcd keeps its v3 keys: the file member/snap/db."
    ),
    "candidate": (
        "A member that has started an election and is requesting votes, because it heard from no "
        "leader for an election timeout."
    ),
    "CAP theorem": (
        "During a network partition, a system cannot both be linearizable and have every running "
        "member respond. In etcd, the minority's side stops accepting writes."
    ),
    "channel": (
        "In trio, a queue that carries objects from one task to another. Receiving waits while it "
        "is empty, and sending waits while it is full."
    ),
    "CheckQuorum": (
        "An extension of Raft, enabled in etcd: a leader steps down if it has not heard from a "
        "majority within an election timeout."
    ),
    "client": (
        "A program that sends requests to the cluster, such as etcdctl, curl or the Kubernetes API "
        "server."
    ),
    "cluster": "A group of members that replicate one log, and so appear to clients as one store.",
    "commit": (
        "To make an entry permanent. The leader commits an entry from its own term once a majority "
        "has it on disk, which also commits all earlier entries."
    ),
    "commit index": "The index of the highest entry that a member knows to be committed.",
    "compaction": (
        "Discarding the v3 store's history before a revision. Older revisions can no longer be "
        "read or watched. For compaction of the Raft log, see snapshot."
    ),
    "compare-and-swap": (
        "A write that succeeds only if the key still has the expected value or version. The "
        "comparison and the write are atomic."
    ),
    "consensus": (
        "Getting several machines to agree on a sequence of values, even though some of them crash "
        "and messages are lost or delayed."
    ),
    "consistent index": (
        "The index of the last entry whose effects are in a member's database. A restarted "
        "member skips the entries up to it."
    ),
    "controller": (
        "A Kubernetes program that watches objects, and acts to bring their actual state closer "
        "to the desired one."
    ),
    "copy-on-write": (
        "Changing a tree by writing new copies of the affected pages, and then switching to them. "
        "The old tree stays intact until that switch, so a crash leaves one tree or the other."
    ),
    "defragmentation": (
        "Rewriting a member's database file to release the space that compaction freed. The member "
        "serves no requests while it runs."
    ),
    "durable": (
        "Certain to survive a crash or power failure. A write to a file is not durable until fsync "
        "returns."
    ),
    "election timeout": (
        "How long a follower waits without hearing from a leader before it starts an election. It "
        "is randomized to avoid split votes: 10 to 19 ticks by default."
    ),
    "entry": (
        "One record in the log: an index, the term in which the leader appended it, and a command."
    ),
    "etcd index": (
        "The v2 store's change counter, returned in the X-Etcd-Index header. Unlike the Raft "
        "index, it does not count entries that change no key."
    ),
    "event": (
        "The record of one put or delete, as watchers receive it: the key, its new value and the "
        "revision. In v3, it includes the previous value only on request."
    ),
    "fault tolerance": (
        "The number of members that can fail while the rest still form a quorum: one of three, or "
        "two of five."
    ),
    "fencing token": (
        "A number that increases each time a lock is acquired. The holder sends it with every "
        "write, so that the protected resource can reject a former holder."
    ),
    "FLP impossibility": (
        "If messages can be arbitrarily slow and a member may crash, no deterministic consensus "
        "algorithm is guaranteed to finish. Raft is always safe, but needs timing for progress."
    ),
    "follower": (
        "A member that accepts entries from the leader and votes in elections. Every member starts "
        "as a follower."
    ),
    "forward": (
        "To pass a request on to the leader. A follower forwards the writes that it receives."
    ),
    "fsync": (
        "The system call that waits until a file's data has reached the disk. Every commit waits "
        "for it, so disk latency limits write latency."
    ),
    "full edition": (
        "learnetcd's complete implementation, which is compatible with etcd. The scenes and "
        "learnetcd's servers run it."
    ),
    "generation": (
        "One life of a key in the key index: its revisions from the put that creates it to the "
        "tombstone that deletes it."
    ),
    "hard state": (
        "The Raft state that a member persists along with its log: its current term and its "
        "vote. etcd adds the commit index."
    ),
    "heartbeat": (
        "A periodic message from the leader that keeps followers from starting an election. It "
        "also carries the commit index."
    ),
    "idempotent": (
        "Having the same effect whether it is executed once or several times. Only an idempotent "
        "request is safe to retry after a timeout."
    ),
    "index": (
        'The position of an entry in the log, starting at 1. In v2 responses, "index" means the '
        "etcd index, which is a different counter."
    ),
    "informer": (
        "A Kubernetes client's local cache of objects. It lists them once, then stays current by "
        "watching from the list's resourceVersion."
    ),
    "InstallSnapshot": (
        "The Raft message with which a leader sends its snapshot to a follower that needs entries "
        "that the leader has already discarded."
    ),
    "invariant": (
        'A property that must always hold, such as "at most one leader per term". The simulator '
        "checks all invariants after every step."
    ),
    "joint consensus": (
        "A membership change in two phases. In between, elections and commits need a majority of "
        "both the old and the new members (Raft §6)."
    ),
    "key index": (
        "etcd's map, in memory, from each key to the revisions of its records. It is rebuilt from "
        "the database file at every start."
    ),
    "leader": (
        "The member that orders all writes and replicates them to the others. A majority elects "
        "it, and each term has at most one."
    ),
    "leader election": (
        "How a cluster chooses a leader: a candidate increments the term and requests votes, and "
        "wins if a majority grants them."
    ),
    "learner": (
        "A non-voting member. It receives the log but does not count toward a quorum, so a new "
        "member can catch up without affecting availability."
    ),
    "lease": (
        "A TTL to which v3 keys can be attached. A client renews it with keep-alive requests; when "
        "it expires or is revoked, its keys are deleted."
    ),
    "linearizable": (
        "Behaving like a single copy of the data: each request takes effect at one instant between "
        "its start and its response. A linearizable read reflects every write that completed "
        "before it began."
    ),
    "liveness": (
        "The guarantee that something good eventually happens, such as an election or a commit. "
        "Raft needs a connected majority and reasonable timing for it."
    ),
    "local read": (
        "A read that a member serves from its own store, without consulting the others, so it can "
        "be stale. It is the default in v2, and v3 calls it serializable."
    ),
    "lock": (
        "A key that one client at a time holds, attached to a lease so that it is released if "
        "the holder dies. A paused holder can lose it without knowing."
    ),
    "log": (
        "The ordered sequence of entries that Raft replicates. Its committed entries are identical "
        "on all members."
    ),
    "Log Matching": (
        "The property that if two logs have an entry with the same index and term, they are "
        "identical up to that entry (Raft §5.3)."
    ),
    "majority": (
        "More than half of the voting members. Any two majorities have at least one member in "
        "common."
    ),
    "match index": "The highest index that the leader knows to be replicated on a given follower.",
    "member": (
        "One etcd server in a cluster, with its own log, store and disk. The Raft paper calls it a "
        "server."
    ),
    "membership change": (
        "Adding or removing a member. The change is itself a log entry, and etcd allows only one "
        "at a time."
    ),
    "meta page": (
        "One of the first two pages of a bbolt file, which say where its tree begins. Each backend "
        "commit ends by overwriting the older one."
    ),
    "MVCC": (
        "Multi-version concurrency control. The v3 store keeps earlier versions of each key, so "
        "that clients can read or watch from a past revision."
    ),
    "network partition": (
        "A network failure that splits the cluster into groups that cannot reach each other. Only "
        "a group with a majority can elect a leader and commit."
    ),
    "next index": (
        "The index of the next entry that the leader will send to a given follower. It starts as a "
        "guess, and moves back if the follower rejects it."
    ),
    "no-op entry": (
        "The empty entry that a new leader appends. Committing it also commits the entries of "
        "earlier terms, which cannot be committed by counting replicas (Raft §8 and Figure 8)."
    ),
    "node": (
        "A key or directory in the v2 store. Other texts also use the word for a server, which "
        "etcd calls a member."
    ),
    "nursery": (
        "In trio, the block of code in which tasks are started. It ends only when all of them "
        "have, and if one raises an exception, it cancels the others."
    ),
    "page": (
        "The unit in which bbolt writes its file, usually 4 KiB. A leaf page holds records, and a "
        "branch page points to other pages."
    ),
    "Paxos": (
        "The consensus algorithm that preceded Raft. It also needs a majority, but any member may "
        "become the leader, and then collects the entries that it lacks."
    ),
    "peer": "Another member of the same cluster.",
    "PreVote": (
        "An extension of Raft: a member checks that it could win an election before it increments "
        "its term, so it cannot disrupt a healthy leader. Optional in etcd 3.4, and the default "
        "since 3.5."
    ),
    "proposal": "A command that has been submitted to Raft. It can be lost until it is committed.",
    "proxy": (
        "A mode in which etcd forwards v2 requests to a cluster and stores no data. It was removed "
        "in etcd 3.6."
    ),
    "quorum": (
        "The number of members needed to elect a leader or commit an entry: a majority of the "
        "voting members."
    ),
    "quota": (
        "The size limit of a member's database, 2 GiB by default. Exceeding it raises the NOSPACE "
        "alarm, and the cluster then accepts only reads and deletes."
    ),
    "Raft": (
        "The consensus algorithm with which members agree on one log (Ongaro and Ousterhout, 2014)."
    ),
    "Raft index": (
        "An entry's position in the Raft log. As its own Raft index, a member reports its commit "
        "index, in etcdctl endpoint status and in v2's X-Raft-Index header."
    ),
    "ReadIndex": (
        "How etcd serves a linearizable read without a log entry. The leader notes its commit "
        "index and confirms its leadership with a majority; the member responds once it has "
        "applied that index."
    ),
    "Ready": (
        "A batch of work that etcd's Raft library hands to the server: entries to save, messages "
        "to send, and committed entries to apply."
    ),
    "replicated state machine": (
        "Several copies of a deterministic program that apply the same commands in the same order, "
        "and so reach the same state. In etcd, that program is the store."
    ),
    "replication": (
        "Copying the leader's log entries to the followers, so that the data survives the loss of "
        "a member."
    ),
    "RequestVote": (
        "The Raft message with which a candidate requests a vote. It carries the candidate's term, "
        "and the index and term of its last entry."
    ),
    "resourceVersion": (
        "The version that Kubernetes reports for an object or a list. It is an etcd revision: for "
        "an object, the revision that last modified its key."
    ),
    "revision": (
        "The v3 store's logical clock. Each transaction that changes a key increments it by one. "
        "It is independent of the v2 store's etcd index."
    ),
    "safety": (
        "The guarantee that nothing bad ever happens, such as the loss of a committed entry. Raft "
        "keeps it whatever the timing."
    ),
    "scene": "A scripted run of a simulated cluster, which gives the same result every time.",
    "serializable": (
        "A v3 read option: the member responds from its own store, without consulting the others. "
        "Such a read is faster and needs no quorum, but can be stale. It is not the isolation "
        "level of SQL databases."
    ),
    "sharding": (
        "Splitting the keys among independent groups of machines. etcd does not shard: every "
        "member stores all keys."
    ),
    "snapshot": (
        "A copy of the whole store at one log index. It replaces the entries up to that index, "
        "which can then be discarded (log compaction). With v3, the keys are in the database, so "
        "etcd's .snap file omits them. etcd's tools also call a backup a snapshot."
    ),
    "split brain": (
        "Two parts of a cluster that both accept writes and diverge. Raft prevents it: an isolated "
        "leader may still believe that it leads, but cannot commit without a majority."
    ),
    "split vote": (
        "An election in which the votes are divided so that no candidate wins a majority. A new "
        "election follows in the next term."
    ),
    "stale read": (
        "A read that misses a completed write, because it was served from a lagging member's own "
        "store. Local, or serializable, reads can be stale; linearizable reads cannot."
    ),
    "step down": (
        "To become a follower again. A leader or candidate steps down when it sees a higher term."
    ),
    "store": (
        "The key-value data that clients read and write. Each member builds its own copy by "
        "applying the committed entries in order."
    ),
    "task": (
        "In trio, an async function that runs concurrently with others. Tasks take turns in one "
        "thread: each runs until it must wait, at an await."
    ),
    "term": "Raft's logical clock: each new election increments it. A term has at most one leader.",
    "tick": "The unit of a member's timers. It equals the heartbeat interval, 100 ms by default.",
    "timer": (
        "A member's countdown to its next action. A follower's timer starts an election, and a "
        "leader's timer sends heartbeats."
    ),
    "tiny edition": (
        "A small etcd that is meant to be read whole: Raft, a WAL, a store and an HTTP server. It "
        "serves only the v2 API."
    ),
    "tombstone": (
        "The record that a delete adds to a key's history in the v3 store. It has no value, and "
        "stays until a compaction."
    ),
    "torn write": (
        "A write that only partly reached the disk before a crash. etcd recognizes a last record "
        "that is cut short or has sectors of zeros, and truncates the WAL there."
    ),
    "transaction": (
        "An atomic if/then/else in the v3 API: comparisons select one of two lists of operations. "
        "All of its changes share one revision."
    ),
    "TTL": (
        "Time to live: the number of seconds until a key or lease expires. The leader decides when "
        "that is, and replicates the deletion through the log."
    ),
    "unsynced watcher": (
        "A watcher that is behind the store, and gets its events from the history in the database "
        "until it has caught up."
    ),
    "up to date": (
        "How voters compare logs: the one whose last entry has the higher term is more up to date. "
        "If the terms are equal, the longer log is (Raft §5.4.1)."
    ),
    "vote": (
        "A member's support for a candidate. A member grants at most one vote per term, and saves "
        "it to disk before it responds."
    ),
    "WAL": (
        "The write-ahead log: append-only files to which a member saves its entries and hard state "
        "before it acts on them. It replays them after a crash."
    ),
    "watch": "A request to be notified of changes to a key or a range of keys.",
}
"""In alphabetical order, as the book shows them."""

GLOSSARY = Glossary(DEFINITIONS)

SEE_ALSO = {
    "ack": ("acknowledge",),
    "atomic": ("transaction", "compare-and-swap"),
    "ballot": ("vote",),
    "BoltDB": ("bbolt",),
    "CAS": ("compare-and-swap",),
    "commitIndex": ("commit index",),
    "committed": ("commit",),
    "configuration change": ("membership change", "joint consensus"),
    "currentTerm": ("term",),
    "durability": ("durable",),
    "election restriction": ("up to date",),
    "empty entry": ("no-op entry",),
    "epoch": ("term",),
    "failover": ("leader election",),
    "Figure 8": ("no-op entry", "commit"),
    "keep-alive": ("lease",),
    "key-value store": ("store",),
    "Kubernetes": ("informer", "resourceVersion"),
    "lastApplied": ("apply",),
    "linearizability": ("linearizable",),
    "log compaction": ("snapshot",),
    "log entry": ("entry",),
    "log replication": ("replication", "AppendEntries"),
    "master": ("leader",),
    "netsplit": ("network partition",),
    "non-voting member": ("learner",),
    "NOSPACE": ("quota",),
    "persistent state": ("hard state",),
    "primary": ("leader",),
    "randomized timeout": ("election timeout",),
    "replica": ("member", "follower"),
    "retry": ("idempotent",),
    "RPC": ("AppendEntries", "RequestVote", "InstallSnapshot"),
    "safety property": ("invariant",),
    "serializable read": ("serializable",),
    "server": ("member",),
    "state machine": ("replicated state machine", "store"),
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


_INDEX = SEE_ALSO | {alias: (headword,) for alias, headword in ALIASES.items()}

ENTRIES = tuple(Entry(name, text, keywords_of(name, _INDEX)) for name, text in GLOSSARY.items())

QUESTION = re.compile(
    r"(?:what is|what's|what are|what does|define|explain|meaning of) "
    r"(?:an? |the )?(?P<term>.+?)(?: mean)? ?\??",
    re.IGNORECASE,
)
"""A search that asks for a definition."""


def entries_of(term: str) -> list[Entry]:
    """The definitions of a term, which may be a plural or a synonym."""
    forms = {normalize(term), normalize(term).removesuffix("s")}
    if entries := [entry for entry in ENTRIES if normalize(entry.name) in forms]:
        return entries
    return [entry for entry in ENTRIES if forms & set(map(normalize, entry.keywords))]
