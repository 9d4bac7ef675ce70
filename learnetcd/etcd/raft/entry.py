"""Log entries, and the state that a member must keep across crashes.

    index     1     2     3     4
    term      1     1     2     2
    payload  x=1   y=2   (empty) z=4        an Entry is one column

Indexes start at 1, as in the paper; index 0 with term 0 means "before the log". An entry is
identified by its index and term, written `3@2`. By the Log Matching property (Raft §5.3), that pair
determines the entry's payload and all preceding entries, on every member.

A payload is either a client's command, which is opaque to the core, or a `ConfigChange`, which the
core interprets. An empty payload is the no-op entry that an etcd leader appends at the start of its
term.
"""

from collections.abc import Sequence

from learnetcd.etcd.raft.configuration import ConfigChange, Configuration
from learnetcd.util.fast_dataclass import fast_dataclass

NO_MEMBER = 0
"""Means that no vote was cast or no leader is known. Real member ids are never 0."""

MAX_PAYLOAD_BYTES = 10 * 1024 * 1024 - 256
"""The maximum payload in bytes. etcd's WAL limits a record to 10 MiB, including its metadata."""


@fast_dataclass(frozen=True, slots=True)
class Entry:
    """One entry of the log."""

    index: int
    """Its position in the log, starting at 1."""

    term: int
    """The term in which a leader created it. This never changes."""

    payload: bytes | ConfigChange = b""
    """A client's command, a membership change, or nothing."""

    @property
    def size(self) -> int:
        """The payload size in bytes, as counted by the quota of uncommitted entries."""
        return (
            len(self.payload) if isinstance(self.payload, bytes) else 16 * len(self.payload.changes)
        )

    @property
    def wire_size(self) -> int:
        """The entry's size in bytes in etcd's protobuf encoding."""
        fields = 2 + varint_size(self.term) + 1 + varint_size(self.index) + 1
        return fields + (1 + varint_size(self.size) + self.size if self.size else 0)

    def __str__(self) -> str:
        """Return the short form: `3@2` is the entry with index 3 and term 2."""
        return f"{self.index}@{self.term}"


def count_within(entries: Sequence[Entry], max_bytes: int) -> int:
    """Count the entries that fit into `max_bytes` when encoded. The first always fits."""
    total = 0
    for count, entry in enumerate(entries):
        total += entry.wire_size
        if total > max_bytes and count:
            return count
    return len(entries)


def varint_size(number: int) -> int:
    """Return the length of a protobuf varint: one byte per seven bits, and at least one."""
    return max(1, (number.bit_length() + 6) // 7)


@fast_dataclass(frozen=True, slots=True)
class HardState:
    """The state that must survive a crash (Raft Figure 2, persistent state)."""

    term: int = 0
    """The latest term that the member has seen."""

    vote: int = NO_MEMBER
    """The candidate that it voted for in that term."""

    commit_index: int = 0
    """The highest index known to be committed. The paper keeps this in memory only. etcd persists
    it, so that a restarted member can apply those entries immediately."""


@fast_dataclass(frozen=True, slots=True)
class Snapshot:
    """The state machine at one index, which replaces the log up to that index (Raft §7)."""

    index: int
    """The index of the last entry that it replaces."""

    term: int
    """The term of that entry, needed for the AppendEntries consistency check."""

    configuration: Configuration
    """The membership as of that index."""

    state: object = None
    """The state machine itself, which is opaque to the core."""

    v3: object = None
    """The state machine of the v3 API, or None if it is empty."""


@fast_dataclass(frozen=True, slots=True)
class StoredState:
    """The state that a member loads from disk at startup."""

    snapshot: Snapshot
    """The start of the log. A new member has index 0 and the initial configuration here."""

    hard_state: HardState = HardState()
    entries: tuple[Entry, ...] = ()
    """The consecutive entries after the snapshot."""
