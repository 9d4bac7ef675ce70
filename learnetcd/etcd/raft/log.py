"""One member's log, and the indexes that track each entry's progress.

    snapshot   first                                 last
       |         v                                     v
       4     |  5@2   6@2   7@2   8@3   9@3   10@3   11@3
                 ^           ^           ^             ^ saving_index: submitted to the disk
                 |           |           durable_index: synced to this member's disk
                 |           commit_index: can no longer be lost
                 applied_index: applied to the store

Indexes start at 1 (Raft Figure 2). The snapshot's index and term represent all entries before the
first. The four markers are easy to confuse. Each advances by its own rule, and truncation moves
back only the two that describe this member's disk.

Invariants: snapshot_index <= applied_index <= commit_index <= last_index, except while a snapshot
from the leader is being saved; durable_index <= saving_index <= last_index; and a committed entry
is never truncated, which is asserted.

Left out: reading entries from disk. As in etcd, a member keeps all entries since its last
compaction in memory.
"""

from collections.abc import Sequence

from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.raft.entry import Entry, Snapshot, StoredState, count_within


class RaftLog:
    """The consecutive entries that follow a snapshot."""

    __slots__ = (
        "_entries",
        "applied_index",
        "applying_index",
        "commit_index",
        "durable_index",
        "first_index",
        "pending_snapshot",
        "saving_index",
        "snapshot",
        "snapshot_index",
        "snapshot_term",
    )

    def __init__(self, stored: StoredState) -> None:
        """Load the log from disk. All of it is durable, and none of its entries is applied yet."""
        self.snapshot = stored.snapshot
        """The latest snapshot, for followers that have fallen too far behind."""
        self._reset_to_snapshot(stored.snapshot)
        self.pending_snapshot: Snapshot | None = None
        """A snapshot from the leader that is not durable yet."""
        self._entries.extend(stored.entries)
        self.saving_index = self.durable_index = self.last_index
        self.commit_index = max(self.snapshot_index, stored.hard_state.commit_index)
        assert self.commit_index <= self.last_index, (
            f"the commit index on disk is {self.commit_index}, but "
            f"the log ends at {self.last_index}"
        )

    def _reset_to_snapshot(self, snapshot: Snapshot) -> None:
        self.snapshot_index = snapshot.index
        """The entry just before the first. Its term is known, but its payload is discarded."""
        self.snapshot_term = snapshot.term
        self.first_index = snapshot.index + 1
        self._entries: Chunks[Entry] = Chunks(start=self.first_index)
        self.applying_index = self.applied_index = snapshot.index
        self.commit_index = snapshot.index
        self.saving_index = self.durable_index = snapshot.index

    # -- reading ------------------------------------------------------------------------------

    @property
    def last_index(self) -> int:
        """The index of the last entry, or of the snapshot if no entry follows it."""
        return self._entries.end - 1

    @property
    def last_term(self) -> int:
        """The term of the last entry."""
        entries = self._entries
        return (
            entries[entries.end - 1].term if entries.end > self.first_index else self.snapshot_term
        )

    def term_at(self, index: int) -> int | None:
        """Return the term at `index`, or None if it is before the snapshot or past the end."""
        if self.first_index <= index < self._entries.end:
            return self._entries[index].term
        return self.snapshot_term if index == self.snapshot_index else None

    def matches(self, index: int, term: int) -> bool:
        """Whether the log has an entry with this index and term, or its snapshot ends there."""
        return self.term_at(index) == term

    def entry(self, index: int) -> Entry:
        """Return the entry at `index`."""
        return self._entries[index]

    def entries(self, low: int, high: int, max_bytes: int | None = None) -> tuple[Entry, ...]:
        """Return entries `low` to `high` inclusive, limited to `max_bytes` but at least one."""
        found = self._entries.slice(low, high + 1)
        return tuple(found) if max_bytes is None else tuple(found[: count_within(found, max_bytes)])

    def last_index_not_after(self, index: int, term: int) -> tuple[int, int]:
        """Return (index, term) of the last entry up to `index` whose term is at most `term`.

        After a rejected append, the follower and the leader each call this with a position in the
        other's log. No later entry can match, so repairing a divergent suffix takes one probe per
        term instead of one per entry (the optimization in Raft §5.3; etcd's findConflictByTerm).
        """
        while index >= self.snapshot_index:
            found = self.term_at(index)
            if found is None or found <= term:
                return index, found or 0
            index -= 1
        return index, 0  # terms before the snapshot are unknown, so it may match

    # -- writing ------------------------------------------------------------------------------

    def append(self, entries: Sequence[Entry]) -> None:
        """Append entries, first truncating any existing entries at or after their position."""
        first = entries[0].index
        assert self.commit_index < first <= self.last_index + 1, (
            f"entries from {first} would replace a committed one or leave a gap: "
            f"committed {self.commit_index}, last {self.last_index}"
        )
        if first <= self.last_index:
            self.remove_from(first)
        self._entries.extend(entries)

    def remove_from(self, index: int) -> None:
        """Remove the entry at `index` and all that follow it."""
        assert index > self.commit_index, f"entry {index} is committed and cannot be removed"
        self._entries.truncate(index)
        self.saving_index = min(self.saving_index, index - 1)
        self.durable_index = min(self.durable_index, index - 1)

    def commit_to(self, index: int) -> None:
        """Advance the commit index, which never decreases (Raft Figure 2)."""
        if index > self.commit_index:
            assert index <= self.last_index, (
                f"tocommit({index}) is out of range [lastIndex({self.last_index})]. "
                "Was the raft log corrupted, truncated, or lost?"
            )
            self.commit_index = index

    def mark_durable_to(self, index: int, term: int) -> None:
        """Mark the log as durable up to `index`, unless that entry has since been replaced."""
        if index > self.durable_index and self.matches(index, term):
            self.durable_index = index

    def restore(self, snapshot: Snapshot) -> None:
        """Replace the whole log with a snapshot from the leader (Raft §7, step 7)."""
        applied_index = self.applied_index
        self._reset_to_snapshot(snapshot)
        self.snapshot = self.pending_snapshot = snapshot
        self.applied_index = applied_index  # the store catches up in `snapshot_saved`
        self.durable_index = 0

    def snapshot_saved(self, snapshot: Snapshot) -> None:
        """Mark a snapshot from the leader as durable, so that the store continues from it."""
        if snapshot is self.pending_snapshot:
            self.pending_snapshot = None
            self.applied_index = max(self.applied_index, snapshot.index)
            self.mark_durable_to(snapshot.index, snapshot.term)

    def compact(self, index: int) -> None:
        """Discard the entries up to `index`, as far as they are applied and durable."""
        index = min(index, self.applied_index, self.durable_index)
        if index > self.snapshot_index:
            self.snapshot_term = self.entry(index).term
            self.snapshot_index = index
            self.first_index = index + 1
            self._entries.drop_before(self.first_index)

    # -- work for the host --------------------------------------------------------------------

    def unsaved(self) -> tuple[Entry, ...]:
        """Return the entries that have not been submitted to the disk yet."""
        last = self.last_index
        return self.entries(self.saving_index + 1, last) if self.saving_index < last else ()

    def entries_to_apply(self, max_bytes: int, before: int = UNLIMITED) -> tuple[Entry, ...]:
        """Return the committed entries that can be applied now.

        An entry is applied only once it is durable on this member, so the store never gets ahead of
        the log that it would be rebuilt from. Nothing is applied while a snapshot is pending.
        `max_bytes` limits the total size of the entries being applied, and `before` their indexes.
        """
        high = min(self.commit_index, self.durable_index)
        high = min(high, before - 1)
        if high <= self.applying_index or self.pending_snapshot is not None:
            return ()
        if max_bytes >= UNLIMITED:
            return self.entries(self.applying_index + 1, high)
        applying = self.entries(self.applied_index + 1, self.applying_index)
        max_bytes -= sum(entry.wire_size for entry in applying)
        return self.entries(self.applying_index + 1, high, max_bytes) if max_bytes > 0 else ()

    def fork(self) -> RaftLog:
        """Return a copy that shares the entries."""
        copy = RaftLog.__new__(RaftLog)
        for name in RaftLog.__slots__:
            setattr(copy, name, getattr(self, name))
        copy._entries = self._entries.fork()
        return copy
