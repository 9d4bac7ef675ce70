r"""The tail of the WAL: distinguishing a torn write from corruption.

After a crash, the last records may be in any state: some 512-byte sectors reached the disk, while
others in between are still zero. These *torn* records were never acknowledged, so the member can
discard them and start. A corrupt record that *was* acknowledged is different: without it, an entry
that was stored on a majority may be left on only a minority.

                     sector      sector      sector
    torn             LLxxxxxxxx  0000000000  xxxx        the middle was not written
    torn             LLxxxxxxxx  00000 ...               only the start was written
    corrupt          LLxxxxxxxx  xxxxXxxxxx  xxxx        all sectors are present, one byte is wrong
    corrupt          00xxxxxxxx  xxxxxxxxxx  xxxx        the length is zero, but its sector is not
    corrupt          LLxxxxxxxx  0000000000  xxxx | valid | valid | valid

A *hole* is a sector that holds only zeros where a record should be. Sector writes are atomic, so
we consider a record torn if:

1. the file ends before the record does, or a whole sector of the record is zero; and
2. the surviving part is consistent: the length field agrees with the length inside the record; and
3. the records after it could belong to the same window (see `window`).

Rules 2 and 3 are our additions. Rule 2 is needed because a bit flip in a length field can make a
record extend far into the trailing zeros, which rule 1 alone would mistake for a torn write.

A zero length field normally marks the end of the log. If data follows it, the same rules apply: the
rest of that sector must also be zero, and the records after it must fit in one window.

Differs: we truncate an invalid record at the end of the log only if a crash can explain it: its
length fields agree, and everything after it could belong to the same write. Otherwise we refuse to
start. etcd truncates the log at any record that contains a whole sector of zeros, and drops the
valid records after it.

Source: etcd 3.4 wal/decoder.go isTornEntry, wal/repair.go.
"""

import re
from contextlib import suppress
from itertools import pairwise

from learnetcd.etcd.storage.record import (
    LENGTH_BYTES,
    TYPES,
    CorruptRecordError,
    unpack_record,
    verify_checksum,
)
from learnetcd.etcd.storage.window import could_share_one_sync
from learnetcd.etcd.wire import varint

SECTOR = 512

_PADDING_MASK = 0x07
"""The bits in the last byte of a length field that count the record's padding."""

# The protobuf keys of a record's three fields.
_TYPE_KEY = 0x08
_CRC_KEY = 0x10
_DATA_KEY = 0x1A

_NOT_ZERO = re.compile(rb"[^\0]")


def is_torn(data: bytes, corruption: CorruptRecordError) -> bool:
    """Whether a crash can explain the invalid record at the end of the last segment."""
    start = corruption.offset + LENGTH_BYTES
    kinds: list[int] = []
    if start > len(data):  # the file ends inside the length field, so there is nothing to check
        return True
    if not any(data[corruption.offset : start]):
        # The length is zero, so nothing is known about the record. If its sector was never written,
        # the rest of the sector must be zero too.
        rest_of_sector = data[start : _end_of_sector(corruption.offset)]
        if any(rest_of_sector):
            return False
    else:
        if corruption.end is None or not has_holes(data, start, corruption.end):
            return False
        head = _RecordHeader(data, start, corruption.end)
        if head.is_corrupt:
            return False
        kinds += head.kinds
        # An intact header confirms the length field, so the record's end can be trusted.
        if head.is_intact:
            start = corruption.end
    return could_share_one_sync(kinds + _record_types_after(data, start))


def has_holes(data: bytes, start: int, end: int) -> bool:
    """Whether the range extends past the end of the file or contains an all-zero sector."""
    if end > len(data):
        return True
    # Up to seven zero bytes of padding may spill into the next sector. They are not a hole.
    end -= data[start - 1] & _PADDING_MASK
    return any(not any(data[low:high]) for low, high in _split_into_sectors(start, end))


def _split_into_sectors(start: int, end: int) -> list[tuple[int, int]]:
    """Split a range of file offsets at sector boundaries."""
    cuts = [start, *range(_end_of_sector(start), end, SECTOR), end]
    return list(pairwise(cuts))


def _end_of_sector(offset: int) -> int:
    return (offset // SECTOR + 1) * SECTOR


class _RecordHeader:
    """The header of an invalid record, which gives its type and a second copy of its length."""

    def __init__(self, data: bytes, start: int, end: int) -> None:
        self.kinds: list[int] = []
        """The record's type, or nothing if a hole comes before it."""
        self.is_corrupt = False
        """Whether the surviving bytes are invalid, or disagree with the length field."""
        self.is_intact = False
        """Whether the whole header survived and agrees with the length field."""
        padding = data[start - 1] & _PADDING_MASK
        written = data[: self._first_hole(data, start, end)]
        with suppress(IndexError):  # the header runs into a hole, so the rest is unknown
            self._read(written, start, end - padding)

    @staticmethod
    def _first_hole(data: bytes, start: int, end: int) -> int:
        """The offset of the record's first hole, or of its end if there is none."""
        for low, high in _split_into_sectors(start, min(end, len(data))):
            if not any(data[low:high]):
                return low
        return min(end, len(data))

    def _read(self, data: bytes, at: int, end: int) -> None:
        """Parse `08 TYPE 10 CRC 1a SIZE`, and check that SIZE bytes of data end the record."""
        for key in (_TYPE_KEY, _CRC_KEY, _DATA_KEY):
            if data[at] != key:
                self.is_corrupt = True
                return
            try:
                value, at = varint.read(data, at + 1, len(data))
            except varint.InvalidVarintError:
                # A varint that is cut short by a hole is not evidence of corruption.
                self.is_corrupt = len(data) - at > varint.MAX_BYTES
                return
            if key == _TYPE_KEY:
                if value not in TYPES:
                    self.is_corrupt = True
                    return
                self.kinds.append(value)
        data_size = value  # the last of the three numbers
        self.is_intact = at + data_size == end
        self.is_corrupt = not self.is_intact


def _record_types_after(data: bytes, start: int) -> list[int]:
    """The types of the intact records after a hole.

    The running checksum is lost at the hole. However, each record contains its own checksum, from
    which the next can be verified, and two consecutive records are very unlikely to match by
    chance.
    """
    kinds: list[int] = []
    at = start
    while (match := _NOT_ZERO.search(data, at)) is not None:
        at = match.start() - match.start() % LENGTH_BYTES  # records are aligned
        chain, end = _scan_valid_records(data, at)
        if len(chain) > 1:
            kinds += chain
            at = end
        else:
            at += LENGTH_BYTES
    return kinds


def _scan_valid_records(data: bytes, at: int) -> tuple[list[int], int]:
    """The types of the consecutive valid records starting at `at`, and their end offset."""
    kinds: list[int] = []
    running: int | None = None
    try:
        while (decoded := unpack_record(data, at)) is not None:
            running = decoded.record.crc if running is None else verify_checksum(decoded, running)
            kinds.append(decoded.type)
            at = decoded.end
    except CorruptRecordError:
        pass  # the next hole
    return kinds, at
