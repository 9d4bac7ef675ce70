"""A simulated disk that stores etcd's on-disk format in an in-memory file system.

    write     entry 4@2   entry 5@2   term 2..        values, in the machine's memory
    sync      S1.etcd/member/wal/0000...0-0000...0.wal   ... | entry 4@2 | entry 5@2 | term 2.. |
    crash     ... | entry 4@2 | entry 5@2 | ent                                        torn 7

This module calls the same code as a real member: `learnetcd.etcd.disk.storage` writes the WAL and
snapshot files, and `learnetcd.etcd.disk.recovery` reads them. Only the file system is simulated.
WAL segments are small here, so every few dozen entries a new one is started and old ones are
deleted.

A run on files matches a run on values step for step, which a test verifies by comparing digests. A
randomized run on files therefore also tests the file format and WAL rotation, purging and recovery.

Only files can have torn writes. In a `torn` crash, the power fails while the member is writing
unsynced records, and each 512-byte sector either reaches the disk or does not. The number after
`torn` is the seed that deterministically selects the outcome.

The simulated WAL does not include the initial membership. A real member writes that first
(`learnetcd.core.member.bootstrap`), but here it is taken from the setup on every start.

Left out: flipped bytes, a full disk and lost syncs. `disk_faults` provides these for both kinds of
disk.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from itertools import count, pairwise
from typing import TypeVar, cast

from learnetcd.core.raft.entry import Entry, HardState, Snapshot, Stored
from learnetcd.core.raft.rules import SOUND, Rules
from learnetcd.core.raft.seeded_random import draw
from learnetcd.core.wire import raftpb, walpb
from learnetcd.core.wire.etcdserverpb import Metadata
from learnetcd.core.wire.protobuf import Malformed
from learnetcd.etcd.disk import mapping
from learnetcd.etcd.disk.directory import Directory
from learnetcd.etcd.disk.errors import DataRefused
from learnetcd.etcd.disk.memory_files import Fault, MemoryFiles, PowerFailed
from learnetcd.etcd.disk.record import RecordType
from learnetcd.etcd.disk.recovery import recover
from learnetcd.etcd.disk.scan import HEAD, Placed, scan
from learnetcd.etcd.disk.storage import Storage, create, open_storage
from learnetcd.simulator.disks.disk import DiskRefused, Record, Row

CLUSTER_ID = 0x51A71A7ED
"""The id of all simulated clusters."""

SEGMENT_BYTES = 8192
"""The size at which a WAL segment is closed."""

KEPT_FILES = 2
"""The number of WAL segments, and of snapshots, that a purge keeps."""

TEARING = 700
"""The stream of random numbers for torn crashes."""

MOST_ANSWERS = 100
"""The size limit of the cache of recovery and torn-write results that forks share."""

Answer = TypeVar("Answer")


class FileDisk(Row):
    """A disk that stores records as bytes.

    Invariants: the files hold exactly the first `synced` records, all of them durable. Closed files
    never change, so forks share them.
    """

    __slots__ = ("_answers", "_directory", "_files", "_first", "_found", "_rules", "_storage")

    def __init__(self, member_id: int, begin: Stored) -> None:
        """Create a disk whose files hold the initial state `begin`."""
        super().__init__()
        self._files = MemoryFiles()
        self._directory = Directory(f"S{member_id}.etcd")
        self._first = begin.snapshot
        self._rules = SOUND
        self._found: Stored | None = None
        """The cached result of `recovered`, cleared whenever the disk changes."""
        self._answers: dict[object, object] = {}
        """See `_once`; shared with all forks."""
        metadata = Metadata(member_id, CLUSTER_ID)
        self._storage: Storage | None = create(
            self._files, self._directory.root, metadata, SEGMENT_BYTES
        )
        if begin.snapshot.index:
            self._carry_out([begin.snapshot])
        self._carry_out([*begin.entries, begin.hard_state])

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        self._carry_out(self._become_safe(written))

    def _carry_out(self, records: Iterable[Record]) -> None:
        """Write the records as a driver would, then sync."""
        self._found = None
        storage = self._opened()
        entries: list[Entry] = []
        purges = False
        for record in records:
            match record:
                case Entry():
                    entries.append(record)
                case HardState():
                    storage.write(entries, record)
                    entries = []
                case Snapshot():
                    storage.write(entries)
                    storage.save_snapshot(record)
                    entries, purges = [], True
        storage.write(entries)
        storage.sync()
        if purges:
            storage.purge(KEPT_FILES, KEPT_FILES)

    def _opened(self) -> Storage:
        """The open storage. After a restart, it is reopened on the first write."""
        if self._storage is None:
            self._files = self._copied()
            self._storage, _ = open_storage(
                self._files, self._directory.root, SEGMENT_BYTES, rules=self._rules
            )
        return self._storage

    # -- crashes ------------------------------------------------------------------------------

    def crash(self, kept: int, torn: int = 0) -> None:
        """Keep the oldest `kept` unsynced records, and discard or tear the rest."""
        if kept and self.written > self.synced:
            self.sync(min(self.synced + kept, self.written))
        rest = self._records.slice(self.synced + 1, self.written + 1)
        self._records.truncate(self.synced + 1)
        if torn and rest:
            self._files, found = self._once((torn, *rest), partial(self._torn, rest, torn))
            self._storage = self._found = None
            self.write(found)
            self._become_safe(self.written)
        elif self._storage is not None:
            # Drop unsynced data. There should be none, unless the storage code has a bug.
            self._files = self._files.after_power_cut(lambda: False)
            self._storage = self._found = None

    def _once(self, question: object, answer: Callable[[], Answer]) -> Answer:
        """Compute a result from the files, unless a fork has cached it for the same bytes.

        A state-space search encounters the same few disks in thousands of states.
        """
        asked = (question, self._storage is None, self._files.content())
        if asked not in self._answers:
            if len(self._answers) >= MOST_ANSWERS:
                self._answers.clear()
            self._answers[asked] = answer()
        return cast("Answer", self._answers[asked])

    def _torn(self, rest: list[Record], torn: int) -> tuple[MemoryFiles, list[Record]]:
        """Cut the power while writing `rest`. Return the files and the records that survived."""
        before, calls = len(self._log()), self._calls_for(rest)
        numbers = count(1)

        def chance(below: int) -> int:
            return draw(torn, TEARING, next(numbers), below)

        self._opened()  # opening repairs corruption from an earlier crash
        self._files.faults[len(self._files.calls) + chance(calls)] = Fault.POWER
        with suppress(PowerFailed):
            self._carry_out(rest)
        self._files = self._files.after_power_cut(lambda: chance(2) == 0)
        markers = {(one.index, one.term): one for one in rest if isinstance(one, Snapshot)}
        found: list[Record] = []
        with suppress(Malformed):  # a disabled rule let a torn record through: see `recovered`
            for placed in self._log()[before:]:
                found.append(value_of(placed.type, placed.data, markers.__getitem__))
        return self._files, found

    def _calls_for(self, records: list[Record]) -> int:
        """Count the file system calls needed to write these records."""
        copy = self.fork()
        copy._opened()
        before = len(copy._files.calls)
        copy._carry_out(records)
        return len(copy._files.calls) - before

    def _log(self) -> list[Placed]:
        """The WAL's records, excluding those repeated at the head of each segment."""
        try:
            found = scan(self._files, self._directory, SEGMENT_BYTES, self._rules).records
        except DataRefused:
            return []  # `recovered` reports the reason
        return [
            placed
            for before, placed in pairwise(found)
            if placed.type not in HEAD and before.type is not RecordType.METADATA
        ]

    # -- reading ------------------------------------------------------------------------------

    def recovered(self) -> Stored:
        """Read the durable state, as a member does at startup, or raise `DiskRefused`."""
        if self._found is None:
            self._found = self._once("recovered", self._read)
        return self._found

    def _read(self) -> Stored:
        try:
            stored = recover(self._files, self._directory, SEGMENT_BYTES, self._rules).stored
        except DataRefused as refused:
            reason = str(refused).removesuffix(".")
            raise DiskRefused(reason, Stored(self._first)) from None
        if stored.snapshot.index:
            return stored
        return Stored(self._first, stored.hard_state, stored.entries)

    def set_rules(self, rules: Rules) -> None:
        """Use these rules for recovery. One of them governs torn records."""
        self._rules, self._found, self._answers = rules, None, {}

    def after_crash(self, kept: int = 0) -> Stored:
        """What `recovered` would return after a crash now; the disk stays as it is."""
        copy = self.fork()
        copy.crash(kept)
        return copy.recovered()

    def fork(self) -> FileDisk:
        """Return an independent copy."""
        copy = FileDisk.__new__(FileDisk)
        copy._directory, copy._first, copy._rules = self._directory, self._first, self._rules
        copy._found, copy._answers = self._found, self._answers
        copy._records, copy.synced = self._records.fork(), self.synced
        copy._files = self._files if self._storage is None else self._copied()
        copy._storage = None
        return copy

    def _copied(self) -> MemoryFiles:
        return self._files.after_power_cut(lambda: True)


def bytes_of(record: Record) -> tuple[RecordType, bytes]:
    """Encode a WAL record in etcd's format."""
    match record:
        case Entry():
            return RecordType.ENTRY, mapping.to_entry(record).encode()
        case HardState():
            return RecordType.STATE, mapping.to_hard_state(record).encode()
        case Snapshot():
            return RecordType.SNAPSHOT, walpb.Snapshot(record.index, record.term).encode()


def value_of(
    kind: RecordType, data: bytes, snapshot: Callable[[tuple[int, int]], Snapshot]
) -> Record:
    """Decode a WAL record. `snapshot` looks up the snapshot that a marker refers to."""
    match kind:
        case RecordType.ENTRY:
            return mapping.from_entry(raftpb.Entry.decode(data))
        case RecordType.STATE:
            return mapping.from_hard_state(raftpb.HardState.decode(data))
        case _:
            marker = walpb.Snapshot.decode(data)
            return snapshot((marker.index, marker.term))
