"""An index of a WAL: the term and the location of each entry, and the events among the records.

Unlike recovery (`learnetcd.etcd.disk.scan`), this keeps what it has read when it finds damage, and
continues with the next file. It holds one file in memory at a time, and reads an entry again when
it is shown. The log may have holes, where a snapshot from the leader or damage interrupts it.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

from learnetcd.core.wire import crc32c, etcdserverpb, raftpb, walpb
from learnetcd.core.wire.protobuf import MalformedMessageError
from learnetcd.data_files.findings import DISCARD_TORN_WRITE, Damage, Progress
from learnetcd.data_files.log_format import LogFormat
from learnetcd.data_files.membership import is_forced
from learnetcd.data_files.paths import numbers_in_name
from learnetcd.etcd.disk import tail
from learnetcd.etcd.disk.record import (
    LENGTH_BYTES,
    MAX_BYTES,
    CorruptRecordError,
    DecodedRecord,
    RecordType,
    UnknownRecordTypeError,
    unpack_record,
    verify_checksum,
)
from learnetcd.etcd.disk.scan import SEGMENT_BYTES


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
        self.indexes = array("Q")
        self.terms = array("Q")
        self._files = array("I")
        self._offsets = array("Q")
        self.votes: dict[int, int] = {}
        self.membership_changes: list[raftpb.Entry] = []
        self.markers: list[walpb.Snapshot] = []
        self.format = LogFormat()
        self.overwrites: list[Overwrite] = []
        self.damage: list[tuple[int, Damage]] = []
        """Each with the position of the entry that follows it."""
        self._checksum = 0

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

    def list_terms(self) -> list[Term]:
        """The terms that appear in an entry or a hard state, oldest first."""
        first_of = partial(bisect_left, self.terms)
        return [
            Term(term, self.votes.get(term, 0), range(first_of(term), first_of(term + 1)))
            for term in sorted({*self.votes, *self.terms})
        ]

    def location(self, position: int) -> tuple[Path, int]:
        """The file and the offset of an entry."""
        return self.paths[self._files[position]], self._offsets[position]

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

    def read(self, progress: Progress, on_entry: Callable[[raftpb.Entry], None]) -> None:
        """Read all files, and pass each entry to `on_entry`."""
        progress.task = "Reading the WAL"
        for number, path in enumerate(self.paths):
            if number and _sequence_number(path) != _sequence_number(self.paths[number - 1]) + 1:
                self._checksum = 0
                self._add(Damage("missing data", path, None, "the WAL file before it is missing"))
            try:
                data = path.read_bytes()
            except FileNotFoundError:  # a running etcd deletes its oldest files
                self._checksum = 0
                continue
            self.size += len(data)
            try:
                self._read_file(number, data, progress, on_entry)
            except CorruptRecordError as error:
                if self._has_valid_checksum(error):
                    self._add(Damage.undecodable(path, error.offset, "a record"))
                else:
                    self._diagnose(path, data, error)
                self._checksum = 0

    def _has_valid_checksum(self, error: CorruptRecordError) -> bool:
        if not isinstance(error, UnknownRecordTypeError):
            return False
        return crc32c.extend(self._checksum, error.record.data or b"") == error.record.crc

    def _read_file(
        self, number: int, data: bytes, progress: Progress, on_entry: Callable[[raftpb.Entry], None]
    ) -> None:
        end = 0
        while (decoded := unpack_record(data, end)) is not None:
            self._checksum = verify_checksum(decoded, self._checksum)
            try:
                self._read_record(number, decoded, on_entry)
            except MalformedMessageError:
                self._add(Damage.undecodable(self.paths[number], end, "a record"))
                self._checksum = 0
                return
            end = decoded.end
            progress.fraction = (number + end / len(data)) / len(self.paths)
        if data.count(0, end) < len(data) - end:
            raise CorruptRecordError(end, "a record is missing here, but more data follows")
        if end == 0:
            raise CorruptRecordError(0, "the file has no records")

    def _read_record(
        self, number: int, decoded: DecodedRecord, on_entry: Callable[[raftpb.Entry], None]
    ) -> None:
        data = decoded.record.data or b""
        match decoded.type:
            case RecordType.ENTRY:
                entry = raftpb.Entry.decode(data)
                self._append(entry, number, decoded.offset)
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

    def _append(self, entry: raftpb.Entry, number: int, offset: int) -> None:
        if self.indexes and entry.index <= self.indexes[-1]:
            self._discard_from(entry.index, entry.term, by_force=is_forced(entry))
        if self.terms and entry.term < self.terms[-1]:
            raise CorruptRecordError(offset, f"the term decreases at entry {entry.index}")
        self.indexes.append(entry.index)
        self.terms.append(entry.term)
        self._files.append(number)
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
        for column in (self.indexes, self.terms, self._files, self._offsets):
            del column[position:]
        self.format.discard_from(index)
        while self.membership_changes and self.membership_changes[-1].index >= index:
            self.membership_changes.pop()

    def _diagnose(self, path: Path, data: bytes, error: CorruptRecordError) -> None:
        """Tell a write in progress, a torn write and corruption apart."""
        damage = Damage("corruption", path, error.offset, error.reason)
        is_mismatch = error.reason.startswith("record checksum mismatch")
        if is_mismatch and not tail.has_holes(data, error.offset + LENGTH_BYTES, error.end or 0):
            damage = replace(damage, symptom="walpb: crc mismatch")
        elif len(self.paths) == 1 and not any(data[:LENGTH_BYTES]):
            damage = replace(damage, symptom="cannot use none as id")
        if path == self.paths[-1] and error.offset:
            end = error.end or error.offset + LENGTH_BYTES
            with path.open("rb") as file:
                file.seek(error.offset)
                if file.read(end - error.offset) != data[error.offset : end]:
                    return  # a running etcd has written the record in the meantime
            if tail.is_torn(data, error):
                reason = "the last record is incomplete"
                damage = replace(
                    damage, kind="torn write", reason=reason, advice=DISCARD_TORN_WRITE
                )
        self._add(damage)

    def check_last_file(self) -> None:
        """Report if the last file of a folder is full, because etcd then starts another."""
        path = self.paths[-1]
        size = path.stat().st_size
        with path.open("rb") as file:
            file.seek(max(0, size - LENGTH_BYTES))
            is_full = size >= SEGMENT_BYTES and any(file.read(LENGTH_BYTES))
        following = f"{_sequence_number(path) + 1:016x}-*.wal"
        if is_full and not any(path.parent.glob(following)):
            self._add(Damage("missing data", path, None, "it is full, but no WAL file follows it"))

    def _add(self, damage: Damage) -> None:
        self.damage.append((len(self), damage))


def _sequence_number(path: Path) -> int:
    sequence_number, _ = numbers_in_name(path)
    return sequence_number
