"""The tail of a log: the newest records in a member's log files, read while the member writes them.

    read 1      record 1 .. record 40 | 0 0 0 0
    read 2                              record 41  record 42 | 0 0 0

WAL files are long and most of their records have already been read, so each read resumes where the
last one ended and only the newest records are kept. This module only displays records and does not
verify them; a restart does that (`learnetcd.etcd.storage.scan`).
"""

from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.etcd.storage.directory import SegmentName
from learnetcd.etcd.storage.files import File
from learnetcd.etcd.storage.record import CorruptRecordError, DecodedRecord, unpack_record
from learnetcd.etcd.storage.scan import LocatedRecord

MAX_RECORDS = 256
READ_BYTES = 1 << 16
"""Bytes read in one piece, unless a record is longer."""


class TailRecord(NamedTuple):
    """A record with its bytes, and its number counted from the oldest file that exists."""

    number: int
    located: LocatedRecord
    data: bytes


class LogTail:
    """The newest records of one member's log."""

    def __init__(self) -> None:
        self.records: deque[TailRecord] = deque(maxlen=MAX_RECORDS)
        self._record_count = 0
        self._segment: SegmentName | None = None
        self._offset = 0

    def read_new_records(self, files: Sequence[tuple[SegmentName, File]]) -> None:
        """Read the new records; `files` are those of the log, the oldest first."""
        for segment, file in files:
            if self._segment is not None and segment < self._segment:
                continue
            if segment != self._segment:
                self._segment = segment
                self._offset = 0
            for record, data in _records(file, self._offset):
                self._offset = record.end
                self._record_count += 1
                located = LocatedRecord(segment, record)
                self.records.append(TailRecord(self._record_count, located, data))

    @property
    def end(self) -> int:
        """The offset up to which the last file is written."""
        return self._offset


def _records(file: File, offset: int) -> Iterator[tuple[DecodedRecord, bytes]]:
    """Yield the complete records starting at an offset. A half-written one is left for later."""
    size = READ_BYTES
    while True:
        chunk = file.read(offset, size)
        chunk_start = offset
        try:
            while offset < chunk_start + len(chunk):
                record = unpack_record(chunk, offset - chunk_start)
                if record is None:
                    return
                # The record's offsets are within the chunk. Callers need them within the file.
                end = chunk_start + record.end
                yield replace(record, offset=offset, end=end), chunk[record.offset : record.end]
                offset = end
        except CorruptRecordError as error:
            if error.end is None or error.end <= len(chunk):
                return  # real corruption, not just the end of the chunk
        if len(chunk) < size:
            return
        # If not even one record fit into the chunk, try again with a larger one.
        size = READ_BYTES if offset > chunk_start else 2 * size
