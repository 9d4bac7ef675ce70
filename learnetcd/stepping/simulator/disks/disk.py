"""One member's simulated disk: what has been written, and how much of it survives a power failure.

    number       1          2          3          4           5          6
    record    entry 1@1  entry 2@1  term 1..   entry 2@2  entry 3@2  term 2..
                                           ^ synced = 3                     ^ written = 6

A write-ahead log is an append-only sequence of records. A written record is not durable until a
sync completes, because the operating system may still hold it in memory, where a power failure
destroys it. A simulated crash keeps all synced records and may also keep a prefix of the unsynced
ones. A partially written record fails its checksum and is discarded.

Records are interpreted by the same code that reads a real disk (`learnetcd.etcd.storage.replay`):
an entry replaces any existing entry at its index and removes all later ones. In the diagram, the
six records together yield the log `1@1 2@2 3@2`, while a crash now would leave `1@1 2@1`. A
snapshot takes effect once the commit index has reached it (`learnetcd.etcd.storage.markers`).
Records that no correct member could have written are rejected.

There are two implementations. The one in this module stores records as values and replays them as
they are synced rather than after a crash, which makes forking cheap. The other, `file_disk`, stores
bytes in files, where a crash can cause a torn write. (A student's own WAL uses a third:
`learnetcd.student_code.disk`.)

Source: etcd 3.3 wal/wal.go, ReadAll.
"""

from collections.abc import Iterable
from typing import Protocol

from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.rules import Rules
from learnetcd.etcd.storage.markers import PendingMarkers
from learnetcd.etcd.storage.replay import InvalidHistoryError, Replay

Record = Entry | HardState | Snapshot
"""One WAL record. A `Snapshot` represents both the snapshot file and its marker in the WAL."""

DISPLAYED_RECORDS = 256
"""The number of synced records kept for display."""


class CorruptDiskError(Exception):
    """The disk holds records that no correct member could have written. The message says why."""

    def __init__(self, reason: str, stored: StoredState) -> None:
        """Keep the data that precedes the corruption, for display."""
        super().__init__(reason)
        self.stored = stored


class DiskWriteError(Exception):
    """The disk can't store a write: the member must stop. The message says why."""


class Disk(Protocol):
    """The disk interface that a simulated member requires."""

    @property
    def written(self) -> int:
        """The total number of records written to this disk."""
        ...

    @property
    def synced(self) -> int:
        """The number of records, oldest first, that would survive a power failure."""
        ...

    def write(self, records: Iterable[Record]) -> None:
        """Append records without syncing them. Raises `DiskWriteError` if the write fails."""
        ...

    def add_barrier(self, state: HardState) -> None:
        """Keep this written state ahead of all later entries (see `WriteWal.barrier`)."""
        ...

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        ...

    def save_snapshot(self, snapshot: Snapshot) -> None:
        """Write the member's own snapshot, and sync. One from the leader goes through `write`."""
        ...

    def crash(self, kept: int, torn: int = 0) -> None:
        """Discard all unsynced records except the oldest `kept`.

        If `torn` is set, the remaining records were being written at the time (see `file_disk`).
        """
        ...

    def recovered(self) -> StoredState:
        """Read the durable state, as a member does at startup, or raise `CorruptDiskError`."""
        ...

    def after_crash(self, kept: int = 0) -> StoredState:
        """Predict what `recovered` would return after a crash, without changing the disk."""
        ...

    def last_records(self, count: int) -> list[tuple[int, Record]]:
        """List the last records with their numbers, the oldest first."""
        ...

    def set_rules(self, rules: Rules) -> None:
        """Use these rules for recovery, so that a lesson can disable one."""
        ...

    def fork(self) -> Disk:
        """Return a cheap copy."""
        ...


class IncrementalReplay:
    """An incremental WAL replay: the state implied by the records read so far."""

    __slots__ = ("_abandons_markers", "_error", "_pending_snapshots", "_replay")

    def __init__(self, initial: StoredState, abandons_markers: bool = True) -> None:
        """Start from the state before the first record. Only engine 1 abandons no markers."""
        self._abandons_markers = abandons_markers
        self._replay = Replay(initial.snapshot)
        self._pending_snapshots: PendingMarkers[Snapshot] = PendingMarkers()
        self._error = ""
        self._replay.read_marker(initial.snapshot.index, initial.snapshot.term)
        for entry in initial.entries:
            self.read(entry)
        self.read(initial.hard_state)

    def read(self, record: Record) -> None:
        """Replay the next record. Everything after an invalid record is ignored."""
        if self._error:
            return
        try:
            match record:
                case Entry():
                    self._replay.read_entry(record)
                    if self._abandons_markers:
                        self._pending_snapshots.read_entry(record.index)
                case HardState():
                    self._replay.read_state(record)
                case Snapshot():
                    self._pending_snapshots.read_marker(record.index, record)
            if self._pending_snapshots:
                self._adopt_newest_snapshot()
        except InvalidHistoryError as error:
            self._error = str(error)

    def set_rules(self, rules: Rules) -> None:
        """Judge the records by these rules."""
        self._replay.rules = rules

    def mark_corrupt(self, reason: str) -> None:
        """Mark the log as unreadable, keeping the first reason given."""
        self._error = self._error or reason

    def _adopt_newest_snapshot(self) -> None:
        """Replace the entries covered by the newest committed snapshot with that snapshot."""
        reached = self._pending_snapshots.take_valid(self._replay.hard_state.commit_index)
        newest = max(
            reached,
            key=lambda snapshot: (snapshot.term, snapshot.index),
            default=self._replay.snapshot,
        )
        if newest.index > self._replay.snapshot.index:
            self._replay = self._replay.rebase(newest)

    def stored(self) -> StoredState:
        """Return the state that the member starts with, or raise `CorruptDiskError`."""
        try:
            stored = self._replay.stored_state()
        except InvalidHistoryError as error:
            raise CorruptDiskError(str(error), StoredState(self._replay.snapshot)) from None
        if self._error:
            raise CorruptDiskError(self._error, stored)
        try:
            self._replay.validate_vote()  # its rule may have been enabled again
        except InvalidHistoryError as error:
            raise CorruptDiskError(str(error), stored) from None
        return stored

    def fork(self) -> IncrementalReplay:
        """Return a cheap copy."""
        copy = IncrementalReplay.__new__(IncrementalReplay)
        copy._replay = self._replay.fork()
        copy._pending_snapshots = self._pending_snapshots.fork()
        copy._abandons_markers = self._abandons_markers
        copy._error = self._error
        return copy


class BaseDisk:
    """A numbered sequence of records, the base class of both disk implementations.

    Invariant: synced <= written.
    """

    __slots__ = ("_records", "synced")

    def __init__(self) -> None:
        self.synced = 0
        self._records: Chunks[Record] = Chunks(start=1)

    @property
    def written(self) -> int:
        """The total number of records written to this disk."""
        return self._records.end - 1

    def write(self, records: Iterable[Record]) -> None:
        """Append records without syncing them."""
        self._records.extend(records)

    def add_barrier(self, state: HardState) -> None:
        """Do nothing, which suits a disk that never reorders records."""

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        raise NotImplementedError

    def save_snapshot(self, snapshot: Snapshot) -> None:
        """Write the member's own snapshot, and sync."""
        self.write([snapshot])
        self.sync(self.written)

    def last_records(self, count: int) -> list[tuple[int, Record]]:
        """List the last records with their numbers, the oldest first."""
        low = max(self._records.start, self._records.end - count)
        return list(enumerate(self._records.slice(low, self._records.end), low))

    def set_rules(self, rules: Rules) -> None:
        """Use these rules for recovery. This default implementation ignores them."""

    def _mark_durable(self, written: int) -> list[Record]:
        """Mark the first `written` records as durable, and return the newly durable ones."""
        assert written <= self.written, (
            f"record {written} cannot be synced: only {self.written} are written"
        )
        records = self._records.slice(self.synced + 1, written + 1)
        self.synced = max(self.synced, written)
        self._records.drop_before(self.synced - DISPLAYED_RECORDS)
        return records


class ValueDisk(BaseDisk):
    """A disk whose records are values.

    Invariant: `_durable` has read exactly the first `synced` records.
    """

    __slots__ = ("_durable",)

    def __init__(self, initial: StoredState, abandons_markers: bool = True) -> None:
        super().__init__()
        self._durable = IncrementalReplay(initial, abandons_markers)

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        for record in self._mark_durable(written):
            self._durable.read(record)

    def crash(self, kept: int, torn: int = 0) -> None:
        """Discard all unsynced records except the oldest `kept`."""
        assert not torn, "a value can't be torn"
        surviving = min(self.synced + kept, self.written)
        self._records.truncate(surviving + 1)
        self.sync(surviving)  # records that survive a crash are on the disk, and so are durable

    def recovered(self) -> StoredState:
        """Read the durable state, as a member does at startup, or raise `CorruptDiskError`."""
        return self._durable.stored()

    def after_crash(self, kept: int = 0) -> StoredState:
        """Predict what `recovered` would return after a crash, without changing the disk."""
        replay = self._durable.fork()
        surviving = min(self.synced + kept, self.written)
        for record in self._records.slice(self.synced + 1, surviving + 1):
            replay.read(record)
        return replay.stored()

    def set_rules(self, rules: Rules) -> None:
        """Use these rules for recovery."""
        self._durable.set_rules(rules)

    def fork(self) -> ValueDisk:
        """Return a cheap copy."""
        copy = ValueDisk.__new__(ValueDisk)
        copy._durable = self._durable.fork()
        copy._records = self._records.fork()
        copy.synced = self.synced
        return copy
