"""What Raft requires of each kind of message, whatever a student's code then does with it."""

from learnetcd.view_model.model.reason import Reason

RULES = {
    "vote-request": Reason(
        "vote",
        "A member may vote once in a term, for a candidate whose log is not behind its own.",
        "Raft §5.2, §5.4.1",
    ),
    "ballot": Reason(
        "vote-counted",
        "A candidate needs the votes of a majority, all in its current term.",
        "Raft §5.2",
    ),
    "crossed-ballot": Reason(
        "vote-denied",
        "A candidate waits for the other voters, unless the rejection carries a later term.",
        "Raft §5.1, §5.2",
    ),
    "entry": Reason(
        "stored",
        "A follower accepts entries only if its log matches the leader's just before them.",
        "Raft §5.3",
    ),
    "heartbeat": Reason(
        "heartbeat",
        "Heartbeats keep a leader's followers from timing out, and carry its commit index.",
        "Raft §5.2, §5.3",
    ),
    "ack": Reason(
        "ack",
        "An acknowledgment tells the leader how far a follower's log matches its own.",
        "Raft §5.3",
    ),
    "reject": Reason(
        "mismatch",
        "A leader retries from an earlier entry, unless the rejection carries a later term.",
        "Raft §5.1, §5.3",
    ),
    "snapshot": Reason(
        "snapshot",
        "A leader sends its snapshot in place of entries that it has discarded.",
        "Raft §7",
    ),
}
"""By `MessageKind`."""
