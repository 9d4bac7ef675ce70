"""The disk of a member whose write-ahead log is your code.

    member      WriteWal(3@1)       your write_record(Record(2, ...), running)  ->  40 bytes
    sync                            ... | 2@1 | 3@1 |                  safe from now on
    crash       what was not synced is gone; torn: some of its bytes are there, and then zeros
    start       your read_log(all that is there)  ->  records, end          the rest is cut off

After a crash, the member knows only what your `read_log` finds in the synced bytes that your
`write_record` made. If your log loses its tail, the member forgets its promises, and an invariant
breaks ("entry 3@1 was durable, and is gone after the restart"). No code of ours repairs it.

Metadata and snapshot files are kept for you. A long log begins a new file, and `read_log` gets each
file by itself, with the last checksum of the file before it. A mistake while a member writes, or a
log that can't be read, stops the member and is a violation.

If your code does the same as ours, so does the whole run: a test compares the digests.

Differs: the disk of your own log (`learnetcd exercise`, `--own`) is simpler than the simulator's.
`read_log` gets one file at a time. And a torn write leaves its first bytes, not any of its sectors,
because the small records of a lesson fit into one sector.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from learnetcd.core.member.command import decode_command
from learnetcd.core.raft.entry import Entry, Snapshot, Stored
from learnetcd.core.raft.rules import Rules
from learnetcd.core.raft.seeded_random import draw
from learnetcd.core.wire import crc32c
from learnetcd.core.wire.protobuf import Malformed
from learnetcd.etcd.disk.record import TYPES, RecordType
from learnetcd.session.student_code import values
from learnetcd.session.student_code.calling import OwnFault
from learnetcd.session.student_code.values import ReadLog
from learnetcd.simulator.disks.disk import DiskFailed, Reading, Record, Row
from learnetcd.simulator.disks.file_disk import SEGMENT_BYTES, bytes_of, value_of

TEARING = 710
"""The first number of the random draws."""

ZEROS = 64
"""The zeros behind a torn write, in half of the cases."""


class OwnDisk(Row):
    """A disk whose bytes your functions write and read.

    Invariants: `_log` holds the records from `_first` to `synced`, `_unsafe` those after them.
    """

    __slots__ = (
        "_ask",
        "_begin_running",
        "_closed",
        "_first",
        "_found",
        "_log",
        "_safe_running",
        "_snapshots",
        "_unsafe",
    )

    def __init__(self, begin: Stored, ask: Callable[..., object]) -> None:
        """Begin with a log without records, that stands for what is given."""
        super().__init__()
        self._ask = ask
        self._closed = Reading(begin)
        """The contents of the files before this one."""
        self._begin_running = 0
        """The checksum with which this file begins."""
        self._first = 1
        """The number of its first record."""
        self._log = b""
        self._safe_running = 0
        self._unsafe: tuple[tuple[bytes, int], ...] = ()
        """The unsynced records, each with the checksum after it."""
        self._snapshots: dict[tuple[int, int], Snapshot] = {}
        """Their files, by index and term. Never changed in place."""
        self._found: Reading | None = None
        """The result of the last read, until something changes."""

    # -- writing ------------------------------------------------------------------------------

    def write(self, records: Iterable[Record]) -> None:
        """Write records; they are not safe yet."""
        for record in records:
            kind, data = bytes_of(record)
            running = self._unsafe[-1][1] if self._unsafe else self._safe_running
            try:
                written = self._ask("write_record", values.Record(kind, data), running)
            except OwnFault as fault:
                raise DiskFailed(str(fault)) from None
            assert isinstance(written, bytes), "checked where it was asked"
            if isinstance(record, Snapshot):
                self._snapshots = {**self._snapshots, (record.index, record.term): record}
            self._unsafe += ((written, crc32c.extend(running, data)),)
            super().write((record,))

    def sync(self, written: int) -> None:
        """Make the first `written` records safe."""
        count = len(self._become_safe(written))
        done, self._unsafe = self._unsafe[:count], self._unsafe[count:]
        if not done:
            return
        self._log += b"".join(data for data, _ in done)
        self._safe_running = done[-1][1]
        self._found = None
        if len(self._log) >= SEGMENT_BYTES:
            self._closed, _ = self._read()
            self._log, self._begin_running = b"", self._safe_running
            self._first = self.synced + 1

    # -- crashes ------------------------------------------------------------------------------

    def crash(self, kept: int, torn: int = 0) -> None:
        """Lose what was not synced, but for its `kept` oldest records; tear those behind."""
        self.sync(min(self.synced + kept, self.written))
        rest = b"".join(data for data, _ in self._unsafe)
        self._records.truncate(self.synced + 1)
        self._unsafe = ()
        self._log += torn_bytes(rest, torn) if torn else b""
        if self._log:
            self._start()

    def _start(self) -> None:
        """Read the log as a member does when it starts, and cut off a broken end."""
        self._found, read = self._read()
        self._log = self._log[: read.end]
        running = self._begin_running
        for record in read.records:
            running = crc32c.extend(running, record.data)
        self._safe_running = running
        # If `read_log` accepts a torn record, it counts as a record from now on.
        for record in read.records[self.synced + 1 - self._first :]:
            try:
                super().write((self._value_of(record),))
            except NoRecord:
                return
            self._become_safe(self.written)

    # -- reading ------------------------------------------------------------------------------

    def recovered(self) -> Stored:
        """Read all that is safe, as a member does when it starts; or raise `DiskRefused`."""
        if self._found is None:
            self._found, _ = self._read() if self._log else (self._closed, None)
        return self._found.stored()

    def _read(self) -> tuple[Reading, ReadLog]:
        """The result of your `read_log` for this file; `Reading` keeps the first problem."""
        found, read = self._closed.fork(), ReadLog((), 0, broken=True)
        try:
            answer = self._ask("read_log", self._log, self._begin_running)
            assert isinstance(answer, ReadLog), "checked where it was asked"
            read = answer
            for record in read.records:
                found.read(self._value_of(record))
        except OwnFault as fault:
            found.refuse(str(fault))
        except NoRecord as trouble:
            found.refuse(str(trouble))
        if not 0 <= read.end <= len(self._log):
            log = f"a log of {len(self._log)} bytes"
            found.refuse(f"read_log says that {log} ends at byte {read.end}")
            read = ReadLog(read.records, len(self._log), broken=True)
        return found, read

    def _value_of(self, record: values.Record) -> Record:
        kind = TYPES.get(record.type)
        if kind not in (RecordType.ENTRY, RecordType.STATE, RecordType.SNAPSHOT):
            raise NoRecord(f"read_log found a record of type {record.type}, and none was written")
        try:
            value = value_of(kind, record.data, self._snapshots.__getitem__)
            if isinstance(value, Entry) and isinstance(value.payload, bytes) and value.payload:
                decode_command(value.payload)  # else nobody could say what it asks for
            return value
        except (Malformed, KeyError, ValueError, AssertionError):
            what = f"a record of type {record.type}"
            raise NoRecord(f"read_log found {what} whose data make no sense") from None

    def after_crash(self, kept: int = 0) -> Stored:
        """What `recovered` would return after a crash now; the disk does not change."""
        copy = self.fork()
        copy.crash(kept)
        return copy.recovered()

    def set_rules(self, rules: Rules) -> None:
        """Ignore the rules: your code decides by itself which records are whole."""

    def fork(self) -> OwnDisk:
        """Copy it for next to nothing."""
        copy = OwnDisk.__new__(OwnDisk)
        for name in (*OwnDisk.__slots__, "synced"):
            setattr(copy, name, getattr(self, name))
        copy._records = self._records.fork()
        return copy


class NoRecord(Exception):
    """Your `read_log` returned a record without a meaning; the message names it."""


def torn_bytes(rest: bytes, torn: int) -> bytes:
    """The bytes that a torn write leaves on the disk."""
    there = rest[: draw(torn, TEARING, 1, len(rest) + 1)]
    # A file is made long in advance and full of zeros, or grows with what is written.
    return there.ljust(len(rest) + ZEROS, b"\0") if draw(torn, TEARING, 2, 2) else there
