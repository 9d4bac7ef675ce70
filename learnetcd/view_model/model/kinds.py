"""The vocabulary by which views tell beats and members apart, without reading any caption.

    if beat.kind == "commit": ...      # what happened
    if beat.topic == "read": ...       # which reason explains it

They are `Literal` strings, so a misspelled one fails the type check. The browser receives the same
values, so they must not change.
"""

from typing import Literal

# fmt: off
BeatKind = Literal[
    # What a user or a script does.
    "action", "request", "crash", "restart", "partition", "heal", "drop",
    # Elections.
    "timeout", "vote", "vote-counted", "vote-denied", "vote-ignored", "late-vote", "elected",
    "defeat", "follow", "step-down",
    # The log.
    "append", "stored", "sync", "ack", "commit", "held-back", "commit-learned", "mismatch", "retry",
    "overwrite", "compact", "snapshot-sent", "snapshot", "membership",
    # Clients.
    "read-index", "response", "notify", "expire",
    # Anything else.
    "start", "heartbeat", "lost", "event", "routine", "violation", "walk",
    # Only in the tiny edition.
    "tick", "idle", "wait", "message", "proposal", "fsync", "deposed", "stop", "backup",
    # Only in the films of the Raft lab.
    "deliver", "propose", "traffic", "apply",
    # Only in the figure of a run.
    "fold",
]
"""What happened in a beat."""

Topic = Literal[
    "",
    BeatKind,
    # Elections.
    "countdown", "timers", "log-behind", "own-vote", "pre-vote", "split-vote", "new-term",
    "old-term", "no-election", "leaderless", "ruled-out", "two-leaders", "transfer", "learner",
    # The log.
    "own-copy", "indirect-commit", "no-op-missing", "no-quorum", "unacknowledged", "unknown-commit",
    "unsound-commit", "lost-commit", "lost-copy", "lost-write", "rejection", "resend", "compaction",
    # Messages.
    "network", "in-flight", "received", "delayed", "repeated", "obsolete", "surplus",
    # Clients.
    "write", "read", "local-read", "quorum-read", "stale-read", "transaction", "watch", "lease",
    "waiting", "stalled", "refused", "rejected", "unknown", "unchanged", "disconnect", "command",
    "apiserver", "load",
    # Stores and disks.
    "backend", "database", "disk-fault", "lying-disk",
    # Other faults, and details.
    "client-fault", "clock", "gate", "pause", "rule", "detail",
]
"""What a reason explains. Most kinds of beat have a topic of the same name."""
# fmt: on

MemberRole = Literal["follower", "pre-candidate", "candidate", "leader", "learner", "down"]

ELECTION_KINDS = frozenset(
    {"timeout", "vote", "vote-counted", "vote-denied", "vote-ignored", "defeat"}
)
