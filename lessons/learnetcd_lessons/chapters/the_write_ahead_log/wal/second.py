"""The WAL with `struct`, and one exception handler for every kind of damage.

`<Q` is an eight-byte little-endian number. A truncated record raises an exception just as an
undecodable one does, so all failures are handled in one place.
"""

import struct

from learnetcd.student_code import (
    Entry,
    HardState,
    MalformedMessageError,
    ReadLog,
    Record,
    crc32c,
    walpb,
)


def write_record(record: Record, running: int) -> bytes:
    """Put the padding length in the header's top byte."""
    checksum = crc32c.extend(running, record.data)
    body = walpb.Record(record.type, checksum, record.data).encode()
    missing = -len(body) % 8
    word = len(body) | (0x80 | missing) << 56 if missing else len(body)
    return struct.pack("<Q", word) + body + b"\0" * missing


def must_sync(before: HardState, after: HardState, entries: tuple[Entry, ...]) -> bool:
    """Compare what a member makes promises about: its term, its vote and its log."""
    return before.term != after.term or before.vote != after.vote or len(entries) > 0


def read_log(log: bytes, running: int = 0) -> ReadLog:
    """Read until the log ends or a record is invalid."""
    records: list[Record] = []
    at = 0
    try:
        while at < len(log):
            (word,) = struct.unpack_from("<Q", log, at)
            if word == 0:
                break
            body, padding = word & 0xFF_FFFF_FFFF_FFFF, word >> 56 & 0x07
            end = at + 8 + body + padding
            if end > len(log):
                raise ValueError("the log ends before the record does")
            found = walpb.Record.decode(log[at + 8 : at + 8 + body])
            running = crc32c.extend(running, found.data or b"")
            if running != found.crc:
                raise ValueError("the checksum is wrong")
            records.append(Record(found.type, found.data or b""))
            at = end
    except ValueError, MalformedMessageError, struct.error:
        # Trailing zeros are not damage, even if there are fewer than eight of them.
        return ReadLog(tuple(records), at, any(log[at:]))
    return ReadLog(tuple(records), at, False)
