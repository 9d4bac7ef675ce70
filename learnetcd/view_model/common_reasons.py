"""The reasons that Why gives in both editions. To reword one, edit it here.

They describe correct Raft. The full edition says when a rule is off, and the tiny one gives them
only for code that nobody has edited.
"""

from learnetcd.view_model.model.reason import Reason

# Elections
START = Reason(
    "start",
    "Every member starts as a follower with a random election timeout. The first one to time out "
    "starts an election, which begins a new term: a numbered period with at most one leader.",
    "Raft §5.1, §5.2",
)
HEARTBEAT = Reason(
    "heartbeat",
    "The leader sends heartbeats much more often than the election timeout. Each one resets a "
    "follower's timer, so no election starts while the leader is reachable.",
    "Raft §5.2, §5.6",
)
TIMEOUT = Reason(
    "timeout",
    "A member that receives no heartbeat for a whole election timeout assumes that there is no "
    "leader. It becomes a candidate in the next term and sends RequestVote to the others.",
    "Raft §5.2",
)
VOTE = Reason(
    "vote",
    "A member votes at most once per term, and only for a candidate whose log is at least as up to "
    "date as its own.",
    "Raft §5.2, §5.4.1; Figure 2",
    states=("vote-memory",),
    guarantee="It writes the vote to disk first, so a crash cannot make it vote twice.",
)
ONE_VOTE = Reason(
    "vote-denied",
    "A member has one vote per term, so that two candidates cannot both win.",
    "Raft §5.2",
)
LOG_BEHIND = Reason(
    "log-behind",
    "A voter rejects a log that is behind its own, because it may lack a committed entry. The "
    "last entries decide: first their terms, then their indexes.",
    "Raft §5.4.1",
)
LATE_VOTE = Reason(
    "late-vote",
    "A candidate wins as soon as it has a majority. It never waits for the rest, so a slow or "
    "dead member cannot hold up an election.",
    "Raft §5.2",
)
MAJORITY = Reason(
    "vote-counted",
    "A candidate needs votes from a majority of all voters, including those that are down.",
    "Raft §5.2",
    guarantee=(
        "Any two majorities share a member, which votes only once, so a term has at most one "
        "leader."
    ),
)
TWO_LEADERS = Reason(
    "two-leaders",
    "A leader learns of a later term only from a message.",
    "Raft §5.1, §5.2",
    guarantee="The older leader cannot commit a new write, because the newer one's voters reject "
    "its term.",
)
FOLLOW = Reason(
    "follow",
    "A member learns who leads from the leader's messages. It accepts any leader whose term is at "
    "least its own, and resets its election timer.",
    "Raft §5.2",
)
HIGHER_TERM = Reason(
    "step-down",
    "A higher term means that a newer election has started. A member that sees one adopts it and "
    "becomes a follower, even if it is the leader.",
    "Raft §5.1",
)

# The log
APPEND = Reason(
    "append",
    "The leader decides the order of all entries. An entry is not committed until a majority has "
    "it on disk, so it can still be lost.",
    "Raft §5.3; Thesis §3.8",
)
STORED = Reason(
    "stored",
    "A follower acknowledges an entry only after syncing it to disk. The leader counts the copy "
    "when the acknowledgment arrives, not before.",
    "Raft §5.3; Figure 2",
    states=("sync-before-reply",),
)
TOO_FEW_COPIES = Reason(
    "ack",
    "An entry is committed only when the leader knows that a majority of the voters has it on "
    "disk.",
    "Raft §5.3; Thesis §3.8",
)
COMMIT = Reason(
    "commit",
    "An entry is committed once the leader knows that a majority has it on disk.",
    "Raft §5.3, §5.4.1",
    states=("sync-before-counting", "sync-before-reply"),
    guarantee=(
        "It can never be lost: every future leader needs a vote from that majority, and a voter "
        "rejects a log that is behind its own."
    ),
)
HELD_BACK = Reason(
    "held-back",
    "An entry from an earlier term can be overwritten even when a majority has it. A leader "
    "commits it only indirectly, by committing a later entry from its own term.",
    "Raft §5.4.2, Figure 8",
)
INDIRECT_COMMIT = Reason(
    "indirect-commit",
    "Committing an entry also commits all entries before it.",
    "Raft §5.4.2, Figure 8",
    guarantee="Those from earlier terms can commit in no other way, because a leader counts copies "
    "only for entries of its own term.",
)
COMMIT_LEARNED = Reason(
    "commit-learned",
    "Only the leader counts acknowledgments. Its later messages carry the commit index, which "
    "tells the followers which entries they can apply.",
    "Raft §5.3",
)
OVERWRITE = Reason(
    "overwrite",
    "Where two logs conflict, the leader's wins.",
    "Raft §5.3, §5.4",
    guarantee="That is safe because an elected leader has every committed entry, so the discarded "
    "entries were never committed.",
)
LOG_MATCHING = Reason(
    "mismatch",
    "AppendEntries names the entry that precedes the new ones. A follower accepts only if it has "
    "that entry, so the leader goes back until the logs match and replicates from there.",
    "Raft §5.3",
)
SNAPSHOT = Reason(
    "snapshot",
    "A snapshot contains the whole store at one index, so the entries up to that index can be "
    "discarded. A follower that needs discarded entries receives the snapshot instead.",
    "Raft §7",
)

# Faults
CRASH = Reason(
    "crash",
    "A member that stops loses its memory, and keeps the term, vote and log that it has synced to "
    "disk. The others notice only that its messages stop.",
    "Raft §5.5; Thesis §3.8",
    guarantee="A committed entry stays committed.",
)
PAUSE = Reason(
    "pause",
    "A paused process keeps its memory, but handles no messages or timers. The others cannot tell "
    "that from a crash, and it resumes with the role and term that it had.",
)
RESTART = Reason(
    "restart",
    "A member's role is not stored, so it never restarts as the leader.",
    "Raft §5.2, §5.5",
    guarantee="It may have forgotten its commit index, but committed entries stay committed. Once "
    "a leader reaches it, it receives whatever it missed.",
)
PARTITION = Reason(
    "partition",
    "Messages across a broken link are lost. To win an election or commit an entry, a member must "
    "exchange messages with a majority of the voters, itself included.",
    "Raft §5.2, §5.3",
)
HEAL = Reason(
    "heal",
    "Nobody is notified that a link works again. Every message carries its sender's term, so a "
    "member with an older term catches up as soon as it hears from the other side.",
    "Raft §5.1",
)
LOST = Reason(
    "lost",
    "The sender does not learn of a lost message. Raft recovers by retrying: a leader keeps "
    "sending, and a candidate times out and starts another election.",
    "Raft §5.2, §5.3",
)

# Clients
WRITE = Reason(
    "request",
    "Only the leader appends to the log, so followers forward writes to it. The client gets no "
    "response to a write until it is committed.",
    "Raft §5.3; etcd/raft stepFollower",
)
LOCAL_READ = Reason(
    "local-read",
    "A member serves a local (serializable) read from its own store, without asking the others. "
    "That works without a leader, but the value may be stale.",
    "etcd 3.4 etcdserver/v3_server.go, v2_server.go",
)
UNKNOWN_WRITE = Reason(
    "unknown",
    "A missing response is not a failure: for all the client knows, the write may take effect.",
    "Raft §8",
)
RESPONSE = Reason(
    "write",
    "A member responds to a write only after it has applied the committed entry to its store.",
    "Raft §5.3; etcd 3.4 etcdserver/v3_server.go",
)
