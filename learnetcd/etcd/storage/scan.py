"""Scan: read and verify every WAL record, from the first segment to the last.

    0000...0-0000...0.wal   crc 0  metadata  snapshot(0)  entry 1 ... entry 46
    0000...1-0000...2f.wal  crc x  metadata  state  entry 47  entry 48  ?
                            ^ carries the checksum over                 ^ the tail

Only the end of the last segment may be incomplete (see `tail`). An invalid record anywhere else is
corruption. A segment missing from the middle is revealed by both the file names and the checksum.

A missing *last* segment is harder to detect, because nothing refers to it. We examine its
predecessor instead: a full segment with no space after its last record must have had a successor.
(Our writer keeps eight zero bytes at the end of a segment until the next one is in place.)

Differs: if the last WAL segment is missing, we refuse to start, whereas etcd starts with the older
data. There is one false positive: if etcd crashes just as it creates a new segment, the directory
looks the same. The error message gives the fix, which is to extend the file by eight bytes.

Differs: a segment whose first two records are incomplete is rejected, even if it is the last one.
Those records were synced before the file was renamed into place, so a crash cannot have torn them.

Source: etcd 3.4 wal/wal.go, ReadAll and ValidSnapshotEntries.
"""

from collections.abc import Iterator
from dataclasses import field

from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules
from learnetcd.etcd.raft.verdicts.facts import RecordFacts
from learnetcd.etcd.storage import tail
from learnetcd.etcd.storage.directory import Directory, SegmentName, segments
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.record import (
    CorruptRecordError,
    DecodedRecord,
    RecordType,
    unpack_record,
    verify_checksum,
)
from learnetcd.etcd.storage.window import last_window
from learnetcd.etcd.wire import etcdserverpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.util.fast_dataclass import fast_dataclass

SEGMENT_BYTES = 64_000_000
"""The size at which a segment is full. It is not recorded on disk; parsing does not need it."""

ZEROS = bytes(1 << 16)

HEAD = (RecordType.CRC, RecordType.METADATA)
"""The records at the start of every segment."""


@fast_dataclass(frozen=True, slots=True)
class LocatedRecord:
    """A record and its location."""

    segment: SegmentName
    at: DecodedRecord
    """The record itself, with its offsets in the segment."""

    @property
    def type(self) -> RecordType:
        """The record's type."""
        return self.at.type

    @property
    def data(self) -> bytes:
        """The record's data."""
        return self.at.record.data or b""


@fast_dataclass(slots=True)
class Scan:
    """The result of scanning the WAL."""

    segments: list[SegmentName]
    """The segments, oldest first, with consecutive sequence numbers."""
    records: list[LocatedRecord] = field(default_factory=list)
    running: int = 0
    """The running checksum."""
    end: int = 0
    """The offset in the last segment at which the valid records end."""
    size: int = 0
    """The size of the last segment."""
    window: bytes = b""
    """The valid records at the end of the last segment that may not have been synced."""
    torn: str = ""
    """A description of the torn record at the end, if there is one."""
    remains: int = 0
    """The number of leftover bytes after `end`, excluding trailing zeros."""
    gap: SegmentName | None = None
    """The last segment before a gap, if segments are missing before `segments[0]`."""

    @property
    def metadata(self) -> etcdserverpb.Metadata:
        """The member and cluster that this WAL belongs to."""
        return etcdserverpb.Metadata.decode(self.records[1].data)


def scan(
    files: Files,
    directory: Directory,
    segment_bytes: int = SEGMENT_BYTES,
    rules: Rules = DEFAULT_RULES,
) -> Scan:
    """Read the whole WAL without modifying it.

    Raises `CorruptDataError` if it cannot be trusted.
    """
    names = segments(files, directory)
    start = _start_of_consecutive_segments(names)
    result = Scan(names[start:])
    if start > 0:
        result.gap = names[start - 1]
    for segment in result.segments:
        path = f"{directory.wal}/{segment}"
        data = files.read(path)
        records = _add_segment(path, data, result, segment, rules)
        _check_head(path, records, result)
        if segment == result.segments[-1]:
            result.size = len(data)
            result.remains = _end_of_content(data, result.end) - result.end
            _check_tail(path, data, result, segment_bytes)
            result.window = data[_start_of_window(records) : result.end]
    return result


def _add_segment(
    path: str, data: bytes, result: Scan, segment: SegmentName, rules: Rules
) -> list[LocatedRecord]:
    """Add a segment's valid records to `result`, and return them."""
    records: list[LocatedRecord] = []
    try:
        for decoded in _records(data, result, segment, rules):
            records.append(LocatedRecord(segment, decoded))
            result.end = decoded.end
    except CorruptRecordError as corruption:
        in_head = len(records) < len(HEAD)
        is_last = segment == result.segments[-1]
        if in_head or not is_last or not tail.is_torn(data, corruption):
            raise CorruptDataError(path, corruption.offset, corruption.reason) from None
        result.torn = corruption.reason
    result.records.extend(records)
    return records


def _start_of_consecutive_segments(found: list[SegmentName]) -> int:
    """The position at which the final run of consecutive segments starts."""
    for position in range(len(found) - 1, 0, -1):
        if found[position].sequence != found[position - 1].sequence + 1:
            return position
    return 0


def _records(
    data: bytes, result: Scan, segment: SegmentName, rules: Rules
) -> Iterator[DecodedRecord]:
    """Yield the records of one segment, updating the running checksum."""
    at = 0
    while (decoded := unpack_record(data, at)) is not None:
        result.running = checksum_after(decoded, result.running, rules)
        if at == 0 and segment.sequence == 0 and decoded.record.crc:
            raise CorruptRecordError(
                0, f"the WAL's first checksum must be 0, not {decoded.record.crc:08x}"
            )
        yield decoded
        at = decoded.end
    if at == 0:
        raise CorruptRecordError(0, "the file is empty")


def checksum_after(found: DecodedRecord, running: int, rules: Rules) -> int:
    """Verify a record, and return the running checksum after it.

    A lesson can break the `read_record` rule, to show what happens if checksums are ignored.
    """
    try:
        return verify_checksum(found, running)
    except CorruptRecordError:
        if not rules.read_record.allows(RecordFacts(sum_is_right=False)):
            raise
        return found.record.crc  # the broken rule trusts the record


def _check_head(path: str, records: list[LocatedRecord], result: Scan) -> None:
    """Check that a segment starts with crc and metadata records, and belongs to the same member."""
    if tuple(record.type for record in records[: len(HEAD)]) != HEAD:
        raise CorruptDataError(
            path, 0, "a WAL file must start with a crc record and a metadata record"
        )
    first_metadata = result.records[1].data  # that of the oldest segment
    for record in records[len(HEAD) :]:
        if record.type in HEAD and record.data != first_metadata:
            reason = f"unexpected second {record.type.name.lower()} record"
            raise CorruptDataError(path, record.at.offset, reason)
    metadata = records[1]
    if metadata.data != first_metadata:
        raise CorruptDataError(
            path, metadata.at.offset, "this file belongs to another member or cluster"
        )
    try:
        etcdserverpb.Metadata.decode(metadata.data)
    except MalformedMessageError as error:
        raise CorruptDataError(path, metadata.at.offset, str(error)) from None


def _check_tail(path: str, data: bytes, result: Scan, segment_bytes: int) -> None:
    """Check whatever follows the last valid record."""
    if result.remains and not result.torn:
        # A zero length followed by nonzero bytes means a hole at the start of a record.
        corruption = CorruptRecordError(
            result.end, "a record is missing here, but more data follows"
        )
        if not tail.is_torn(data, corruption):
            raise CorruptDataError(path, corruption.offset, corruption.reason)
    if result.end == result.size and result.size >= segment_bytes:
        next_sequence = result.segments[-1].sequence + 1
        following = f"{next_sequence:016x}-*.wal"
        raise CorruptDataError(
            path,
            result.size,
            f"this file is full, but the next one ({following}) is missing. If etcd was killed "
            "while creating it, append eight zero bytes to this file: truncate -s +8",
        )


def _start_of_window(records: list[LocatedRecord]) -> int:
    """The offset at which a segment's last window starts."""
    size = last_window([record.type for record in records])
    return records[-size].at.offset if size else records[-1].at.end


def _end_of_content(data: bytes, start: int) -> int:
    """Find where the trailing zeros start. A new segment has 64 MB of them, so scan in blocks."""
    end = len(data)
    while end > start:
        block = max(end - len(ZEROS), start)
        if not data.startswith(ZEROS[: end - block], block):
            return block + len(data[block:end].rstrip(b"\0"))
        end = block
    return start
