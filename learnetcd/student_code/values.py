"""Values: the immutable arguments and results of your functions.

    Voter(current_term=2, voted_for=0, last_index=3, last_term=1)
    VoteRequest(term=2, candidate=1, last_index=3, last_term=2)          -> True or False

A part is a pure function of these values. It has no access to the member and modifies nothing; it
returns what should happen, and the member applies the result. The same function can therefore be
called in a test, in a running cluster, or with a made-up state.

Indexes start at 1, as in the paper, so entry i of a log is `log[i - 1]`. Index 0 with term 0
denotes the position before the first entry.
"""

from collections.abc import Mapping
from dataclasses import dataclass  # not fast_dataclass: these must really be frozen

from learnetcd.etcd.raft.entry import NO_MEMBER, Entry, HardState
from learnetcd.etcd.store_v2.errors import COMPARE_FAILED, KEY_EXISTS, KEY_NOT_FOUND
from learnetcd.etcd.wire import crc32c, walpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError

__all__ = [
    "COMPARE_FAILED",
    "KEY_EXISTS",
    "KEY_NOT_FOUND",
    "NO_MEMBER",
    "AppendAnswer",
    "AppendRequest",
    "ChangingLeader",
    "Command",
    "Entry",
    "Follower",
    "HardState",
    "Key",
    "Leader",
    "MalformedMessageError",
    "ReadLog",
    "ReadingLeader",
    "Record",
    "Refuse",
    "Remove",
    "ShortLog",
    "VoteRequest",
    "Voter",
    "Write",
    "crc32c",
    "walpb",
]

# -- votes ---------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Voter:
    """A member that has received a vote request."""

    current_term: int
    """The latest term that it has seen; at least the request's term."""

    voted_for: int
    """The member that it voted for in that term, or NO_MEMBER (0) if it has not voted."""

    last_index: int
    """The index of its last log entry; 0 if its log is empty."""

    last_term: int
    """The term of that entry."""


@dataclass(frozen=True, slots=True)
class VoteRequest:
    """A candidate's request for a vote (Raft Figure 2, RequestVote)."""

    term: int
    candidate: int
    last_index: int
    """The index of the candidate's last log entry."""
    last_term: int
    """The term of that entry."""


# -- the log -------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Follower:
    """A member that has received a request from the leader."""

    current_term: int
    """The latest term that it has seen; at least the request's term."""

    log: tuple[Entry, ...]
    """All its entries; the entry with index i is `log[i - 1]`."""

    commit_index: int
    """The highest index that it knows to be committed."""


@dataclass(frozen=True, slots=True)
class AppendRequest:
    """The leader's request to append entries (Raft Figure 2, AppendEntries)."""

    term: int
    previous_index: int
    """The index of the entry just before the new ones."""
    previous_term: int
    """The term of that entry in the leader's log."""
    entries: tuple[Entry, ...]
    """Consecutive entries starting at previous_index + 1. May be empty."""
    commit_index: int
    """The leader's commit index."""


@dataclass(frozen=True, slots=True)
class AppendAnswer:
    """The follower's new state and its response."""

    success: bool
    log: tuple[Entry, ...]
    """Its new log; unchanged if it rejects the request."""
    commit_index: int
    """Its new commit index."""
    match_index: int = 0
    """The index up to which its log is known to match the leader's; 0 if it rejects the request."""


@dataclass(frozen=True, slots=True)
class Leader:
    """A leader that has just received an acknowledgment."""

    current_term: int
    """The term that it leads."""

    log: tuple[Entry, ...]
    """All its entries; the entry with index i is `log[i - 1]`."""

    commit_index: int

    match_index: Mapping[int, int]
    """For each voter, including the leader: the index up to which it has this log on disk."""


@dataclass(frozen=True, slots=True)
class ShortLog:
    """A compacted log, whose first entries have been replaced by a snapshot."""

    snapshot_index: int
    """The index of the last discarded entry; 0 if there is none."""
    snapshot_term: int
    """The term of that entry."""
    entries: tuple[Entry, ...]
    """The remaining entries, in order."""


# -- reads and membership changes ------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class ReadingLeader:
    """A leader that has received a linearizable read and then broadcast a heartbeat."""

    current_term: int
    """The term that it leads, as far as it knows."""

    commit_term: int
    """The term of the last entry that it knows to be committed; 0 if there is none."""

    voters: tuple[int, ...]

    answered: tuple[int, ...]
    """The members that have responded to the heartbeat, including the leader itself. This may
    include members that are not voters."""


@dataclass(frozen=True, slots=True)
class ChangingLeader:
    """A leader that has received a membership change request."""

    last_change: int
    """The index of the last entry in its log that may be a membership change."""

    applied_index: int
    """The index of the last entry that it applied. A change takes effect when it is applied."""

    is_joint: bool
    """Whether the cluster is in a joint configuration, which needs two majorities."""

    leaves_joint: bool
    """Whether the requested change is to leave the joint configuration."""


# -- the store -----------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Key:
    """An existing key."""

    value: str
    modified_index: int
    """The etcd index of the last write to it."""


@dataclass(frozen=True, slots=True)
class Command:
    """A write to one key, at the time it is applied."""

    action: str
    """set, create, update, compareAndSwap, delete or compareAndDelete."""
    key: str
    value: str = ""
    prev_value: str = ""
    """The value that the key must have, or "" for no condition."""
    prev_index: int = 0
    """The modified index that the key must have, or 0 for no condition."""


@dataclass(frozen=True, slots=True)
class Write:
    """Set the key to this value."""

    value: str


@dataclass(frozen=True, slots=True)
class Remove:
    """Delete the key."""


@dataclass(frozen=True, slots=True)
class Refuse:
    """Change nothing, and return an error to the client."""

    code: int
    """KEY_NOT_FOUND (100), COMPARE_FAILED (101) or KEY_EXISTS (105)."""


# -- the write-ahead log -------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Record:
    """One record of the write-ahead log."""

    type: int
    """1 metadata, 2 entry, 3 state, 5 snapshot."""
    data: bytes


@dataclass(frozen=True, slots=True)
class ReadLog:
    """The records found in a log."""

    records: tuple[Record, ...]
    """The intact records, up to the first corrupt one."""
    end: int
    """The offset after the last intact record, where the next one will be written."""
    broken: bool
    """Whether a corrupt or truncated record follows."""
