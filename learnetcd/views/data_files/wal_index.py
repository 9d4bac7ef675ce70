"""An index of a WAL: the term and the location of each entry, and the events among the records.

Unlike recovery (`learnetcd.etcd.storage.scan`), this keeps what it has read when it finds damage,
and continues with the next file. It holds one file in memory at a time, and reads an entry again
when it is shown. The log may have holes, where a snapshot from the leader or damage interrupts it.
"""

from array import array
from bisect import bisect_left
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

from learnetcd.etcd.storage import tail
from learnetcd.etcd.storage.record import (
    LENGTH_BYTES,
    MAX_BYTES,
    CorruptRecordError,
    DecodedRecord,
    RecordType,
    UnknownRecordTypeError,
    unpack_record,
    verify_checksum,
)
from learnetcd.etcd.storage.scan import SEGMENT_BYTES
from learnetcd.etcd.wire import crc32c, etcdserverpb, raftpb, walpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.views.data_files.findings import DISCARD_TORN_WRITE, Damage, ReadingProgress
from learnetcd.views.data_files.log_format import LogFormat
from learnetcd.views.data_files.membership import is_forced
from learnetcd.views.data_files.paths import numbers_in_name


class Term(NamedTuple):
    """What one member's WAL says about a term."""

    number: int
    vote: int
    """The member that this one voted for; 0 if no vote is recorded."""
    positions: range
    """Where its entries are in the index."""


class Overwrite(NamedTuple):
    """Uncommitted entries that a later leader or `--force-new-cluster` replaced."""

    first: int
    last: int
    by_term: int
    is_forced: bool


class WalIndex:
    """The log that a WAL's records amount to. A *position* counts its entries from 0."""

    def __init__(self, paths: Sequence[Path]) -> None:
        """Start empty; `read` fills it."""
        self.paths = paths
        self.size = 0
        """The bytes in all files. etcd allocates 64 MB for each in advance."""
        self.metadata: etcdserverpb.Metadata | None = None
        self.state = raftpb.HardState()
        """The last term, vote and commit index."""
        # Four parallel arrays, by position. They take far less memory than an object per entry.
        self.indexes = array("Q")
        self.terms = array("Q")
        self._file_numbers = array("I")
        self._offsets = array("Q")
        self.votes: dict[int, int] = {}
        """This member's vote in each term."""
        self.membership_changes: list[raftpb.Entry] = []
        self.markers: list[walpb.Snapshot] = []
        """The records with which the WAL notes the index and term of each snapshot."""
        self.format = LogFormat()
        self.overwrites: list[Overwrite] = []
        self.damage: list[tuple[int, Damage]] = []
        """Each problem, with the position of the entry that follows it."""
        self._checksum = 0
        """The running CRC, which continues across files. After a gap, it restarts from 0."""

    # --- queries --------------------------------------------------------------------------------

    def __len__(self) -> int:
        """The number of entries."""
        return len(self.indexes)

    @property
    def last_entry_index(self) -> int:
        """The index of the last entry, or 0 if there is none."""
        return self.indexes[-1] if self.indexes else 0

    @property
    def last_index(self) -> int:
        """The last index that an entry or a snapshot marker covers."""
        last_marker = max((marker.index for marker in self.markers), default=0)
        return max(self.last_entry_index, last_marker)

    def position_of(self, index: int) -> int:
        """The position of the first entry at or after an index."""
        return bisect_left(self.indexes, index)

    def count_absent(self, after: int, last: int) -> int:
        """How many of the entries after one index, up to another, are not in the WAL."""
        if last <= after:
            return 0
        present = self.position_of(last + 1) - self.position_of(after + 1)
        return last - after - present

    def list_terms(self) -> list[Term]:
        """The terms that appear in an entry or a hard state, oldest first."""
        first_of = partial(bisect_left, self.terms)
        return [
            Term(term, self.votes.get(term, 0), range(first_of(term), first_of(term + 1)))
            for term in sorted({*self.votes, *self.terms})
        ]

    def location(self, position: int) -> tuple[Path, int]:
        """The file and the offset of an entry."""
        return self.paths[self._file_numbers[position]], self._offsets[position]

    def entry(self, position: int) -> raftpb.Entry | None:
        """Read an entry again. Return None if a running etcd has since deleted its file."""
        path, offset = self.location(position)
        with suppress(OSError, CorruptRecordError, MalformedMessageError), path.open("rb") as file:
            file.seek(offset)
            length = file.read(LENGTH_BYTES)
            # The last byte of the length field describes the padding.
            size = min(int.from_bytes(length[:7], "little"), MAX_BYTES)
            padding = -size % LENGTH_BYTES
            if decoded := unpack_record(length + file.read(size + padding), 0):
                return raftpb.Entry.decode(decoded.record.data or b"")
        return None

    # --- reading --------------------------------------------------------------------------------

    def read(self, progress: ReadingProgress, on_entry: Callable[[raftpb.Entry], None]) -> None:
        """Read all files, and pass each entry to `on_entry`."""
        progress.task = "Reading the WAL"
        for file_number, path in enumerate(self.paths):
            if file_number > 0 and not _is_successor(path, self.paths[file_number - 1]):
                self._checksum = 0
                self._report(
                    Damage("missing data", path, None, "the WAL file before it is missing")
                )
            try:
                data = path.read_bytes()
            except FileNotFoundError:  # a running etcd deletes its oldest files
                self._checksum = 0
                continue
            self.size += len(data)
            try:
                self._read_file(file_number, data, progress, on_entry)
            except CorruptRecordError as error:
                if self._has_valid_checksum(error):
                    self._report(Damage.undecodable(path, error.offset, "a record"))
                else:
                    self._diagnose(path, data, error)
                self._checksum = 0

    def _has_valid_checksum(self, error: CorruptRecordError) -> bool:
        """Whether a record is intact, and was rejected only for its unknown type."""
        if not isinstance(error, UnknownRecordTypeError):
            return False
        return crc32c.extend(self._checksum, error.record.data or b"") == error.record.crc

    def _read_file(
        self,
        file_number: int,
        data: bytes,
        progress: ReadingProgress,
        on_entry: Callable[[raftpb.Entry], None],
    ) -> None:
        end = 0
        while (decoded := unpack_record(data, end)) is not None:
            self._checksum = verify_checksum(decoded, self._checksum)
            try:
                self._read_record(file_number, decoded, on_entry)
            except MalformedMessageError:
                self._report(Damage.undecodable(self.paths[file_number], end, "a record"))
                self._checksum = 0
                return
            end = decoded.end
            progress.fraction = (file_number + end / len(data)) / len(self.paths)
        only_zeros_follow = data.count(b"\0", end) == len(data) - end
        if not only_zeros_follow:
            raise CorruptRecordError(end, "a record is missing here, but more data follows")
        if end == 0:
            raise CorruptRecordError(0, "the file has no records")

    def _read_record(
        self, file_number: int, decoded: DecodedRecord, on_entry: Callable[[raftpb.Entry], None]
    ) -> None:
        data = decoded.record.data or b""
        match decoded.type:
            case RecordType.ENTRY:
                entry = raftpb.Entry.decode(data)
                self._append(entry, file_number, decoded.offset)
                self.format.add(entry, data)
                on_entry(entry)
            case RecordType.STATE:
                self.state = raftpb.HardState.decode(data)
                self.votes[self.state.term] = self.state.vote
            case RecordType.SNAPSHOT:
                self._add_marker(walpb.Snapshot.decode(data))
            case RecordType.METADATA:
                metadata = etcdserverpb.Metadata.decode(data)
                if self.metadata not in (None, metadata):
                    raise CorruptRecordError(decoded.offset, "this file belongs to another member")
                self.metadata = metadata
            case RecordType.CRC:
                pass

    def _append(self, entry: raftpb.Entry, file_number: int, offset: int) -> None:
        if self.indexes and entry.index <= self.indexes[-1]:
            self._discard_from(entry.index, entry.term, by_force=is_forced(entry))
        if self.terms and entry.term < self.terms[-1]:
            raise CorruptRecordError(offset, f"the term decreases at entry {entry.index}")
        self.indexes.append(entry.index)
        self.terms.append(entry.term)
        self._file_numbers.append(file_number)
        self._offsets.append(offset)
        if entry.type != raftpb.EntryType.NORMAL:
            self.membership_changes.append(entry)

    def _add_marker(self, marker: walpb.Snapshot) -> None:
        if not marker.index:  # every WAL starts with this one
            return
        self.markers.append(marker)
        position = self.position_of(marker.index)
        is_in_log = position < len(self) and self.terms[position] == marker.term
        if marker.index > self.state.commit and not is_in_log:
            # It came from the leader. Our uncommitted entries may differ from those that it covers.
            self._discard_from(self.state.commit + 1, marker.term)

    def _discard_from(self, index: int, by_term: int, *, by_force: bool = False) -> None:
        position = self.position_of(index)
        if position < len(self):
            first, last = self.indexes[position], self.indexes[-1]
            self.overwrites.append(Overwrite(first, last, by_term, by_force))
        for column in (self.indexes, self.terms, self._file_numbers, self._offsets):
            del column[position:]
        self.format.discard_from(index)
        while self.membership_changes and self.membership_changes[-1].index >= index:
            self.membership_changes.pop()

    def _diagnose(self, path: Path, data: bytes, error: CorruptRecordError) -> None:
        """Tell a write in progress, a torn write and corruption apart."""
        symptom = self._symptom(data, error)
        damage = Damage("corruption", path, error.offset, error.reason, symptom=symptom)
        if path == self.paths[-1] and error.offset:
            if _has_changed_on_disk(path, data, error):
                return  # a running etcd has written the record in the meantime
            if tail.is_torn(data, error):
                reason = "the last record is incomplete"
                damage = replace(
                    damage, kind="torn write", reason=reason, advice=DISCARD_TORN_WRITE
                )
        self._report(damage)

    def _symptom(self, data: bytes, error: CorruptRecordError) -> str:
        """Return part of the error with which etcd fails on a bad record, or "" if unknown."""
        is_mismatch = error.reason.startswith("record checksum mismatch")
        # etcd takes a record with a sector of zeros for a torn write instead.
        if is_mismatch and not tail.has_holes(data, error.offset + LENGTH_BYTES, error.end or 0):
            return "walpb: crc mismatch"
        starts_with_zeros = not any(data[:LENGTH_BYTES])
        if len(self.paths) == 1 and starts_with_zeros:  # etcd finds no record with its member ID
            return "cannot use none as id"
        return ""

    def check_last_file(self) -> None:
        """Report if the last file of a folder is full, because etcd then starts another."""
        path = self.paths[-1]
        size = path.stat().st_size
        with path.open("rb") as file:
            file.seek(max(0, size - LENGTH_BYTES))
            is_full = size >= SEGMENT_BYTES and any(file.read(LENGTH_BYTES))
        following = f"{_sequence_number(path) + 1:016x}-*.wal"
        if is_full and not any(path.parent.glob(following)):
            self._report(
                Damage("missing data", path, None, "it is full, but no WAL file follows it")
            )

    def _report(self, damage: Damage) -> None:
        self.damage.append((len(self), damage))


def _has_changed_on_disk(path: Path, data: bytes, error: CorruptRecordError) -> bool:
    """Whether a bad record's bytes in the file now differ from those that were read as `data`."""
    end = error.end or error.offset + LENGTH_BYTES
    with path.open("rb") as file:
        file.seek(error.offset)
        return file.read(end - error.offset) != data[error.offset : end]


def _is_successor(path: Path, previous: Path) -> bool:
    return _sequence_number(path) == _sequence_number(previous) + 1


def _sequence_number(path: Path) -> int:
    sequence_number, _ = numbers_in_name(path)
    return sequence_number
