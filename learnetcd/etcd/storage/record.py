"""Records: the units of the write-ahead log, each with a length and a checksum.

    offset  bytes
    0x00    04 00 00 00 00 00 00 84                length 4, followed by 4 bytes of padding
    0x08    08 04 10 00  00 00 00 00               type 4 (crc), crc 0
    0x10    1f 00 00 00 00 00 00 81                length 31, followed by 1 byte of padding
    0x18    08 01  10 e4 9b 83 f4 0d  1a 15 ...    type 1 (metadata), crc de80cde4, 21 bytes of data

**Length.** The length field is eight bytes, little-endian, of which the low seven hold the record's
length. If the record needs padding to reach a multiple of eight bytes, the top byte is 0x80 plus
the number of padding bytes; otherwise it is 0. Every length field is therefore aligned and falls
within one disk sector, so it is written atomically. A length of 0 marks the end of the log, because
the file is preallocated with zeros.

**Checksum.** Each record holds a running CRC-32C of *the data of all records so far*, including its
own. This detects a record, or a whole file, that is missing from the middle of the log:

    record      metadata   entry 1    entry 2    entry 3
    crc         a          a+1        a+1+2      a+1+2+3

Each file begins with a crc record that carries the checksum over from the previous file, so a
reader can also start in the middle of the log.

**Types.** Besides crc, there are four:

- metadata identifies the member and the cluster. It is the second record of every file.
- entry holds one log entry, which supersedes any existing entries at or after its index.
- state holds the term, vote and commit index.
- snapshot is a marker that says that a file in `snap/` is complete.

Differs: WAL records are padded to a multiple of eight bytes. We reject a record whose padding is
not zero, so that no altered byte goes unnoticed; etcd ignores the padding.

Source: etcd 3.4 wal/encoder.go, wal/decoder.go, wal/wal.go.
"""

from enum import IntEnum

from learnetcd.etcd.wire import crc32c, walpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.util.fast_dataclass import fast_dataclass

LENGTH_BYTES = 8
MAX_BYTES = 10 * 1024 * 1024
"""Records of this size or more are rejected, so that a corrupt length cannot cause a huge read."""

MAX_DATA = MAX_BYTES - 64
"""The most data that fits in a record, leaving room for its type, checksum and padding."""


class RecordType(IntEnum):
    """The kind of data that a record holds."""

    METADATA = 1
    """`etcdserverpb.Metadata`"""
    ENTRY = 2
    """`raftpb.Entry`"""
    STATE = 3
    """`raftpb.HardState`"""
    CRC = 4
    """Has no data. It sets the running checksum instead of extending it."""
    SNAPSHOT = 5
    """`walpb.Snapshot`"""


TYPES = {int(kind): kind for kind in RecordType}
"""The record types, keyed by their number on disk."""


def make_record(kind: RecordType, data: bytes, running_crc: int) -> walpb.Record:
    """Create a record whose checksum continues from `running_crc`."""
    return walpb.Record(kind, crc32c.extend(running_crc, data), data)


def pack_record(record: walpb.Record) -> bytes:
    """Frame a record: prepend its length and append its padding."""
    body = record.encode()
    padding = -len(body) % 8
    length = len(body) | ((0x80 | padding) << 56 if padding else 0)
    return length.to_bytes(LENGTH_BYTES, "little") + body + bytes(padding)


class CorruptRecordError(Exception):
    """A record was expected at this offset, but no valid one was found."""

    def __init__(self, offset: int, reason: str, end: int | None = None) -> None:
        """`offset` is the record's start, and `end` is its end if the length was readable."""
        super().__init__(offset, reason)
        self.offset = offset
        self.reason = reason
        self.end = end


class UnknownRecordTypeError(CorruptRecordError):
    """The record is well formed, but its type is corrupt or is from a later release."""

    def __init__(self, offset: int, record: walpb.Record, end: int) -> None:
        super().__init__(offset, f"unknown record type {record.type}", end)
        self.record = record


@fast_dataclass(frozen=True, slots=True)
class DecodedRecord:
    """A record read from a file."""

    record: walpb.Record
    type: RecordType
    offset: int
    """The offset of the length field."""
    end: int
    """The offset of the next record."""

    @property
    def body(self) -> int:
        """The offset of the record's first protobuf field."""
        return self.offset + LENGTH_BYTES


def unpack_record(data: bytes, offset: int) -> DecodedRecord | None:
    """Decode the record at `offset` without verifying its checksum. None at the end of the log."""
    length_field = data[offset : offset + LENGTH_BYTES]
    if not any(length_field):
        return None
    if len(length_field) < LENGTH_BYTES:
        raise CorruptRecordError(offset, "the file ends inside a record's length field")
    size, padding = _decode_length(length_field, offset)
    start = offset + LENGTH_BYTES
    end = start + size + padding
    if end > len(data):
        missing = end - len(data)
        raise CorruptRecordError(
            offset, f"the file ends {missing} bytes before the end of a record", end
        )
    try:
        record = walpb.Record.decode(data[start : start + size])
    except MalformedMessageError as error:
        raise CorruptRecordError(offset, f"invalid record: {error}", end) from None
    kind = TYPES.get(record.type)
    if kind is None:
        raise UnknownRecordTypeError(offset, record, end)
    has_data = record.data is not None
    needs_data = kind is not RecordType.CRC
    if has_data != needs_data:
        raise CorruptRecordError(
            offset, f"a record of type {record.type} has missing or unexpected data", end
        )
    if any(data[start + size : end]):
        raise CorruptRecordError(offset, "the padding after a record is not zero", end)
    return DecodedRecord(record, kind, offset, end)


def _decode_length(length_field: bytes, offset: int) -> tuple[int, int]:
    """Decode a length field into the record's size and padding."""
    size = int.from_bytes(length_field[:7], "little")
    padding = -size % 8
    padding_byte = 0x80 | padding if padding else 0
    if length_field[7] != padding_byte:
        raise CorruptRecordError(offset, f"{length_field.hex(' ')} is not a valid record length")
    if size + padding >= MAX_BYTES:
        raise CorruptRecordError(offset, f"invalid record size of {size} bytes")
    return size, padding


def verify_checksum(decoded: DecodedRecord, running_crc: int) -> int:
    """Return the running checksum after this record. Raise `CorruptRecordError` on a mismatch."""
    record = decoded.record
    if decoded.type is RecordType.CRC:
        # `running_crc` is 0 when reading has just started, possibly in the middle of the log.
        if running_crc not in (0, record.crc):
            reason = (
                "the file's first checksum does not match the previous file: "
                f"{_describe_mismatch(running_crc, record.crc)}"
            )
            raise CorruptRecordError(decoded.offset, reason, decoded.end)
        return record.crc
    running_crc = crc32c.extend(running_crc, record.data or b"")
    if running_crc != record.crc:
        reason = f"record checksum mismatch: {_describe_mismatch(running_crc, record.crc)}"
        raise CorruptRecordError(decoded.offset, reason, decoded.end)
    return running_crc


def _describe_mismatch(computed: int, expected: int) -> str:
    return f"computed {computed:08x}, stored {expected:08x}"
