"""A simulated disk that stores etcd's on-disk format in an in-memory file system.

    write     entry 4@2   entry 5@2   term 2..        values, in the machine's memory
    sync      S1.etcd/member/wal/0000...0-0000...0.wal   ... | entry 4@2 | entry 5@2 | term 2.. |
    crash     ... | entry 4@2 | entry 5@2 | ent                                        torn 7

This module calls the same code as a real member: `learnetcd.etcd.storage.storage` writes the WAL
and snapshot files, and `learnetcd.etcd.storage.recovery` reads them. Only the file system is
simulated. WAL segments are small here, so every few dozen entries a new one is started and old ones
are deleted.

A run on files matches a run on values step for step, which a test verifies by comparing digests. A
randomized run on files therefore also tests the file format and WAL rotation, purging and recovery.

Only files can have torn writes. In a `torn` crash, the power fails while the member is writing
unsynced records, and each 512-byte sector either reaches the disk or does not. The number after
`torn` is the seed that deterministically selects the outcome.

The simulated WAL does not include the initial membership. A real member writes that first
(`learnetcd.etcd.member.bootstrap`), but here it is taken from the setup on every start.

Left out: flipped bytes, a full disk and lost syncs. `disk_faults` provides these for both kinds of
disk.
"""

from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from itertools import count, pairwise
from typing import cast

from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.etcd.storage import mapping
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles, PowerFailureError
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.scan import HEAD, LocatedRecord, scan
from learnetcd.etcd.storage.storage import Storage, create, open_storage
from learnetcd.etcd.wire import raftpb, walpb
from learnetcd.etcd.wire.etcdserverpb import Metadata
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.stepping.simulator.disks.disk import BaseDisk, CorruptDiskError, Record

CLUSTER_ID = 0x51A71A7ED
"""The id of all simulated clusters."""

SEGMENT_BYTES = 8192
"""The size at which a WAL segment is closed."""

KEPT_FILES = 2
"""The number of WAL segments, and of snapshots, that a purge keeps."""

TORN_WRITE_STREAM = 700
"""The stream of random numbers for torn crashes."""

MAX_CACHED_RESULTS = 100
"""The size limit of the cache of recovery and torn-write results that forks share."""


class FileDisk(BaseDisk):
    """A disk that stores records as bytes.

    Invariants: the files hold exactly the first `synced` records, all of them durable. Closed files
    never change, so forks share them.
    """

    __slots__ = (
        "_barriers",
        "_cache",
        "_directory",
        "_files",
        "_initial_snapshot",
        "_recovered",
        "_rules",
        "_storage",
    )

    def __init__(self, member_id: int, initial: StoredState) -> None:
        """Create a disk whose files hold the initial state `initial`."""
        super().__init__()
        self._barriers: frozenset[HardState] = frozenset()
        self._files = MemoryFiles()
        self._directory = Directory(f"S{member_id}.etcd")
        self._initial_snapshot = initial.snapshot
        self._rules = DEFAULT_RULES
        self._recovered: StoredState | None = None
        """The cached result of `recovered`, cleared whenever the disk changes."""
        self._cache: dict[object, object] = {}
        """See `_cached`; shared with all forks."""
        metadata = Metadata(member_id, CLUSTER_ID)
        self._storage: Storage | None = create(
            self._files, self._directory.root, metadata, SEGMENT_BYTES
        )
        if initial.snapshot.index:
            self._write_and_sync([initial.snapshot], own=initial.snapshot)
        self._write_and_sync([*initial.entries, initial.hard_state])

    def add_barrier(self, state: HardState) -> None:
        """Keep this written state ahead of all later entries."""
        self._barriers |= {state}

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        self._write_and_sync(self._mark_durable(written))

    def save_snapshot(self, snapshot: Snapshot) -> None:
        """Write the member's own snapshot, and sync."""
        self.write([snapshot])
        self._write_and_sync(self._mark_durable(self.written), own=snapshot)

    def _write_and_sync(self, records: Iterable[Record], own: Snapshot | None = None) -> None:
        """Write the records as a driver would, then sync. Snapshots but `own` are the leader's."""
        self._recovered = None
        storage = self._open_storage()
        entries: list[Entry] = []
        should_purge = False
        for record in records:
            match record:
                case Entry():
                    entries.append(record)
                case HardState():
                    storage.write(entries, record, record in self._barriers)
                    entries = []
                case Snapshot():
                    storage.write(entries)
                    if record is own:
                        storage.save_snapshot(record)
                    else:
                        install_snapshot(storage, record)
                    entries = []
                    should_purge = True
        storage.write(entries)
        storage.sync()
        if should_purge:
            storage.finish_installation()
            storage.purge(max_wals=KEPT_FILES, max_snapshots=KEPT_FILES)

    def _open_storage(self) -> Storage:
        """The open storage. After a restart, it is reopened on the first write."""
        if self._storage is None:
            self._files = self._copy_files()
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
            tear = partial(self._tear_write, rest, torn)
            self._files, survivors = self._cached((torn, self._barriers, *rest), tear)
            self._storage = self._recovered = None
            self.write(survivors)
            self._mark_durable(self.written)
        elif self._storage is not None:
            # Drop unsynced data. There should be none, unless the storage code has a bug.
            self._files = self._files.after_power_cut(survives=lambda: False)
            self._storage = self._recovered = None

    def _cached[Result](self, key: object, compute: Callable[[], Result]) -> Result:
        """Compute a result from the files, unless a fork has cached it for the same bytes.

        A state-space search encounters the same few disks in thousands of states.
        """
        cache_key = (key, self._storage is None, self._files.content())
        if cache_key not in self._cache:
            if len(self._cache) >= MAX_CACHED_RESULTS:
                self._cache.clear()
            self._cache[cache_key] = compute()
        return cast("Result", self._cache[cache_key])

    def _tear_write(self, rest: list[Record], torn: int) -> tuple[MemoryFiles, list[Record]]:
        """Cut the power while writing `rest`. Return the files and the records that survived."""
        old_record_count = len(self._wal_records())
        call_count = self._count_calls(rest)
        draw_numbers = count(1)

        def random_below(below: int) -> int:
            return draw(torn, TORN_WRITE_STREAM, next(draw_numbers), below)

        self._open_storage()  # opening repairs corruption from an earlier crash
        failing_call = len(self._files.calls) + random_below(call_count)
        self._files.faults[failing_call] = Fault.POWER
        with suppress(PowerFailureError):
            self._write_and_sync(rest)
        self._files = self._files.after_power_cut(survives=lambda: random_below(2) == 0)
        new_records = self._wal_records()[old_record_count:]
        return self._files, _decode_survivors(new_records, rest)

    def _count_calls(self, records: list[Record]) -> int:
        """Count the file system calls needed to write these records."""
        copy = self.fork()
        copy._open_storage()
        before = len(copy._files.calls)
        copy._write_and_sync(records)
        return len(copy._files.calls) - before

    def _wal_records(self) -> list[LocatedRecord]:
        """The WAL's records, excluding those repeated at the head of each segment."""
        try:
            records = scan(self._files, self._directory, SEGMENT_BYTES, self._rules).records
        except CorruptDataError:
            return []  # `recovered` reports the reason
        # A head is a checksum, the metadata, and the record that follows the metadata.
        return [
            record
            for before, record in pairwise(records)
            if record.type not in HEAD and before.type is not RecordType.METADATA
        ]

    # -- reading ------------------------------------------------------------------------------

    def recovered(self) -> StoredState:
        """Read the durable state, as a member does at startup, or raise `CorruptDiskError`."""
        if self._recovered is None:
            self._recovered = self._cached("recovered", self._read)
        return self._recovered

    def _read(self) -> StoredState:
        try:
            stored = recover(self._files, self._directory, SEGMENT_BYTES, self._rules).stored
        except CorruptDataError as error:
            reason = str(error).removesuffix(".")
            raise CorruptDiskError(reason, StoredState(self._initial_snapshot)) from None
        if stored.snapshot.index:
            return stored
        # Without a snapshot, the files lack the initial membership.
        return StoredState(self._initial_snapshot, stored.hard_state, stored.entries)

    def has_torn_record(self) -> bool:
        """Whether the WAL ends in a record that a crash has left incomplete."""
        try:
            return bool(scan(self._files, self._directory, SEGMENT_BYTES).torn)
        except CorruptDataError:
            return False

    def set_rules(self, rules: Rules) -> None:
        """Use these rules for recovery. One of them governs torn records."""
        self._rules = rules
        self._recovered = None
        self._cache = {}

    def after_crash(self, kept: int = 0) -> StoredState:
        """What `recovered` would return after a crash now; the disk stays as it is."""
        copy = self.fork()
        copy.crash(kept)
        return copy.recovered()

    def fork(self) -> FileDisk:
        """Return an independent copy."""
        copy = FileDisk.__new__(FileDisk)
        copy._barriers = self._barriers
        copy._directory = self._directory
        copy._initial_snapshot = self._initial_snapshot
        copy._rules = self._rules
        copy._recovered = self._recovered
        copy._cache = self._cache
        copy._records = self._records.fork()
        copy.synced = self.synced
        copy._files = self._files if self._storage is None else self._copy_files()
        copy._storage = None
        return copy

    def _copy_files(self) -> MemoryFiles:
        """Copy the files, by way of a power failure that loses nothing."""
        return self._files.after_power_cut(survives=lambda: True)


def install_snapshot(storage: Storage, snapshot: Snapshot) -> None:
    """Write the leader's snapshot, which takes effect with the next hard state."""
    storage.install_snapshot(snapshot)


def _decode_survivors(on_disk: list[LocatedRecord], written: list[Record]) -> list[Record]:
    """Decode the part of `written` that reached the disk in a torn write."""
    snapshots = {
        (record.index, record.term): record for record in written if isinstance(record, Snapshot)
    }
    survivors: list[Record] = []
    # With a rule disabled, a torn record may get this far. It ends the list.
    with suppress(MalformedMessageError):
        for located in on_disk:
            survivors.append(decode_record(located.type, located.data, snapshots.__getitem__))
    return survivors


def encode_record(record: Record) -> tuple[RecordType, bytes]:
    """Encode a WAL record in etcd's format."""
    match record:
        case Entry():
            return RecordType.ENTRY, mapping.to_entry(record).encode()
        case HardState():
            return RecordType.STATE, mapping.to_hard_state(record).encode()
        case Snapshot():
            return RecordType.SNAPSHOT, walpb.Snapshot(record.index, record.term).encode()


def decode_record(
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
