"""Reasons for the steps that deserve no beat, and are seen only one message at a time."""

from learnetcd.view_model.model.reason import Reason

OLD_TERM = Reason(
    "old-term",
    "The message carries its sender's term. A member never acts on one from an earlier term, "
    "because a newer election has started since.",
    "Raft §5.1",
)
OLD_PRE_VOTE = Reason(
    "old-term",
    "A pre-vote carries the term that its candidate would start next. A member that is already "
    "past that term has no use for such an election.",
    "Thesis §9.6",
)
REPEATED_VOTE = Reason(
    "repeated",
    "A candidate keeps a set of its voters, so a vote that arrives twice counts once.",
    "Raft §5.2",
)
NEW_TERM = Reason(
    "new-term",
    "Terms act as a logical clock. A member that sees a later term than its own adopts it, as a "
    "follower that has not voted yet.",
    "Raft §5.1",
)
OBSOLETE = Reason(
    "obsolete",
    "A message takes time to arrive. Its receiver acts on its own present state, so it ignores a "
    "message that no longer applies.",
    "Raft Figure 2",
)
IN_FLIGHT = Reason(
    "in-flight",
    "A message that has left arrives even if its sender stops in the meantime. The receiver cannot "
    "tell.",
    "Thesis §2.1",
)
SURPLUS = Reason(
    "surplus",
    "A majority is enough, so nobody waits for the remaining replies. A slow or crashed member "
    "therefore delays nothing.",
    "Raft §5.2, §5.3",
)
REJECTION = Reason(
    "rejection",
    "One rejection is not a veto. A candidate keeps waiting for as long as the other voters could "
    "give it a majority.",
    "Raft §5.2",
)
REPEATED = Reason(
    "repeated",
    "A follower replies to every AppendEntries with how far its log matches, even if it has said "
    "so before. Repeating that is harmless, and makes up for a lost acknowledgment.",
    "Raft §5.5",
)
HEARTBEAT_DUE = Reason(
    "heartbeat",
    "A leader has a heartbeat timer, which is much shorter than its followers' election timers.",
    "Raft §5.2, §5.6",
)
HEARTBEAT_REPLY = Reason(
    "heartbeat",
    "The reply to a heartbeat says nothing about the log, but shows that the follower is "
    "reachable. If it has not acknowledged every entry, the leader sends another AppendEntries.",
    "etcd/raft stepLeader",
)
READ_ROUND = Reason(
    "read",
    "For a read, the leader sends a round of heartbeats. Replies from a majority prove that no "
    "other leader had been elected when the read arrived.",
    "Thesis §6.4",
)
READ_WAITS = Reason(
    "read",
    "A read index is the leader's commit index when a read arrives. A member needs one from the "
    "leader, and must apply its log that far before it responds.",
    "Thesis §6.4",
)
NEEDS_LEADER = Reason(
    "request",
    "A write enters the log only at a leader that accepts proposals. Until then, its client waits.",
    "etcd/raft Node.Propose",
)
HELD_FORWARD = Reason(
    "request",
    "A member keeps a forwarded write until it can append it, or pass it to a leader.",
)
RIVAL = Reason(
    "obsolete",
    "A leader yields only to a later term, because Raft's rules allow no second leader in its own.",
    "Raft §5.2",
)
UNDER_LOAD = Reason(
    "load",
    "Every write takes the same path: the leader appends it, a majority saves it, and each member "
    "applies it once it is committed.",
    "Raft §5.3",
)
CLOCK = Reason(
    "waiting",
    "Members act only when a message arrives, a disk finishes or a deadline passes.",
)
FROM_OUTSIDE = Reason(
    "command",
    "This comes from outside Raft: from a command, a client, or the machine that runs a member.",
)
