"""The disk of a member that uses your implementation of the write-ahead log.

    member      WriteWal(3@1)       your write_record(Record(2, ...), running)  ->  40 bytes
    sync                            ... | 2@1 | 3@1 |                  now durable
    crash       unsynced data is lost; a torn write leaves some of its bytes, followed by zeros
    start       your read_log(the whole file)  ->  records, end        the rest is truncated

After a crash, the member recovers only what your `read_log` finds in the synced bytes that your
`write_record` produced. If your log loses its tail, the member forgets what it has promised, and an
invariant is violated ("entry 3@1 was durable, and is gone after the restart"). Our code makes no
attempt to repair it.

Metadata and snapshot files are managed for you. A long log rolls over to a new file, and `read_log`
receives each file separately, along with the final checksum of the previous one. An error during a
write, or an unreadable log, stops the member and counts as a violation.

If your code behaves like ours, the entire run is identical; a test checks this by comparing
digests.

Differs: the disk used with your own WAL (`learnetcd exercise`, `--impl`) is simpler than the
simulator's. `read_log` receives one file at a time, and a torn write leaves a prefix of its bytes
rather than an arbitrary subset of its sectors, because a lesson's small records fit in one sector.
"""

from collections.abc import Callable, Iterable
from typing import NamedTuple

from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.raft.entry import Entry, Snapshot, StoredState
from learnetcd.etcd.raft.rules import Rules
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.etcd.storage.record import TYPES, RecordType
from learnetcd.etcd.wire import crc32c
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.stepping.simulator.disks.disk import (
    BaseDisk,
    DiskWriteError,
    IncrementalReplay,
    Record,
)
from learnetcd.stepping.simulator.disks.file_disk import SEGMENT_BYTES, decode_record, encode_record
from learnetcd.student_code import values
from learnetcd.student_code.guarded_call import StudentCodeError
from learnetcd.student_code.values import ReadLog

TORN_WRITE_STREAM = 710
"""The stream number for this module's random draws."""

EXTRA_ZEROS = 64
"""The number of extra zeros that follow half of all torn writes."""


class _EncodedRecord(NamedTuple):
    data: bytes
    checksum: int
    """The running checksum after this record."""


class StudentDisk(BaseDisk):
    """A disk whose bytes are written and read by your functions.

    Invariants: `_log` holds the records from `_first` through `synced`, and `_unsynced` holds the
    later ones.
    """

    __slots__ = (
        "_earlier_files",
        "_first",
        "_initial_checksum",
        "_invoke",
        "_log",
        "_replay",
        "_snapshots",
        "_synced_checksum",
        "_unsynced",
    )

    def __init__(self, begin: StoredState, invoke: Callable[..., object]) -> None:
        """Start with an empty log on top of the initial state `begin`."""
        super().__init__()
        self._invoke = invoke
        self._earlier_files = IncrementalReplay(begin)
        """The contents of the earlier files."""
        self._initial_checksum = 0
        """The running checksum at the start of the current file."""
        self._first = 1
        """The number of the current file's first record."""
        self._log = b""
        self._synced_checksum = 0
        self._unsynced: tuple[_EncodedRecord, ...] = ()
        self._snapshots: dict[tuple[int, int], Snapshot] = {}
        """The snapshot files, by index and term. Never mutated in place."""
        self._replay: IncrementalReplay | None = None
        """The result of the last read, cached until the log changes."""

    # -- writing ------------------------------------------------------------------------------

    def write(self, records: Iterable[Record]) -> None:
        """Write records without making them durable."""
        for record in records:
            kind, data = encode_record(record)
            running = self._unsynced[-1].checksum if self._unsynced else self._synced_checksum
            try:
                written = self._invoke("write_record", values.Record(kind, data), running)
            except StudentCodeError as fault:
                raise DiskWriteError(str(fault)) from None
            assert isinstance(written, bytes), "validated by the caller"
            if isinstance(record, Snapshot):
                self._snapshots = {**self._snapshots, (record.index, record.term): record}
            self._unsynced += (_EncodedRecord(written, crc32c.extend(running, data)),)
            super().write((record,))

    def sync(self, written: int) -> None:
        """Make the first `written` records durable."""
        count = len(self._mark_durable(written))
        durable = self._unsynced[:count]
        self._unsynced = self._unsynced[count:]
        if not durable:
            return
        self._log += b"".join(record.data for record in durable)
        self._synced_checksum = durable[-1].checksum
        self._replay = None
        if len(self._log) >= SEGMENT_BYTES:
            self._start_new_file()

    def _start_new_file(self) -> None:
        self._earlier_files, _ = self._read()
        self._log = b""
        self._initial_checksum = self._synced_checksum
        self._first = self.synced + 1

    # -- crashes ------------------------------------------------------------------------------

    def crash(self, kept: int, torn: int = 0) -> None:
        """Lose all but the oldest `kept` unsynced records; `torn` leaves part of the rest."""
        self.sync(min(self.synced + kept, self.written))
        rest = b"".join(record.data for record in self._unsynced)
        self._records.truncate(self.synced + 1)
        self._unsynced = ()
        if torn:
            self._log += torn_bytes(rest, torn)
        if self._log:
            self._recover()

    def _recover(self) -> None:
        """Read the log as a member does at startup, and truncate any corrupt tail."""
        self._replay, read = self._read()
        self._log = self._log[: read.end]
        running = self._initial_checksum
        for record in read.records:
            running = crc32c.extend(running, record.data)
        self._synced_checksum = running
        # If `read_log` accepts a torn record, it is treated as a valid record afterward.
        synced_in_file = self.synced + 1 - self._first
        for record in read.records[synced_in_file:]:
            try:
                super().write((self._decode_record(record),))
            except InvalidRecordError:
                return
            self._mark_durable(self.written)

    # -- reading ------------------------------------------------------------------------------

    def recovered(self) -> StoredState:
        """Read the durable state as a member does at startup, or raise `CorruptDiskError`."""
        if self._replay is None:
            if self._log:
                self._replay, _ = self._read()
            else:
                self._replay = self._earlier_files
        return self._replay.stored()

    def _read(self) -> tuple[IncrementalReplay, ReadLog]:
        """Run your `read_log` on the current file; `IncrementalReplay` keeps the first error."""
        replay = self._earlier_files.fork()
        read = ReadLog((), 0, broken=True)
        try:
            result = self._invoke("read_log", self._log, self._initial_checksum)
            assert isinstance(result, ReadLog), "validated by the caller"
            read = result
            for record in read.records:
                replay.read(self._decode_record(record))
        except (StudentCodeError, InvalidRecordError) as error:
            replay.mark_corrupt(str(error))
        if not 0 <= read.end <= len(self._log):
            log = f"a log of {len(self._log)} bytes"
            replay.mark_corrupt(f"read_log says that {log} ends at byte {read.end}")
            read = ReadLog(read.records, len(self._log), broken=True)
        return replay, read

    def _decode_record(self, record: values.Record) -> Record:
        kind = TYPES.get(record.type)
        if kind not in (RecordType.ENTRY, RecordType.STATE, RecordType.SNAPSHOT):
            raise InvalidRecordError(
                f"read_log found a record of type {record.type}, but none was written"
            )
        try:
            value = decode_record(kind, record.data, self._snapshots.__getitem__)
            if isinstance(value, Entry) and isinstance(value.payload, bytes) and value.payload:
                decode_command(value.payload)  # reject commands that can't be decoded
            return value
        except MalformedMessageError, KeyError, ValueError, AssertionError:
            raise InvalidRecordError(
                f"read_log found a record of type {record.type} with invalid data"
            ) from None

    def after_crash(self, kept: int = 0) -> StoredState:
        """Return what `recovered` would after a crash now, without changing the disk."""
        copy = self.fork()
        copy.crash(kept)
        return copy.recovered()

    def set_rules(self, rules: Rules) -> None:
        """Ignore the rules: your code alone decides which records are intact."""

    def fork(self) -> StudentDisk:
        """Return a cheap copy."""
        copy = StudentDisk.__new__(StudentDisk)
        for name in (*StudentDisk.__slots__, "synced"):
            setattr(copy, name, getattr(self, name))
        copy._records = self._records.fork()
        return copy


class InvalidRecordError(Exception):
    """Your `read_log` returned an invalid record, which the message identifies."""


def torn_bytes(rest: bytes, torn: int) -> bytes:
    """Return what a torn write of `rest` leaves on the disk. `torn` seeds the random choices."""
    length = draw(torn, TORN_WRITE_STREAM, counter=1, below=len(rest) + 1)
    partial = rest[:length]
    # A file is either preallocated and filled with zeros, or grows as it is written.
    is_preallocated = draw(torn, TORN_WRITE_STREAM, counter=2, below=2) == 1
    if is_preallocated:
        return partial.ljust(len(rest) + EXTRA_ZEROS, b"\0")
    return partial
