"""walpb: write-ahead log records, and the marker that records a snapshot in the log.

    08 05  10 ce e2 8c f8 01  1a 04 08 00 10 00
    |      |                  |
    |      |                  data: walpb.Snapshot, index 0, term 0
    |      crc 1f03314e
    type 5: a snapshot marker

`learnetcd/etcd/storage/` explains the record types and which bytes the checksum covers.

Source: etcd 3.4 wal/walpb/record.proto.
"""

from typing import ClassVar

from learnetcd.etcd.wire.protobuf import (
    BYTES,
    INT64,
    OPTIONAL,
    UINT32,
    UINT64,
    Field,
    Protobuf,
    Table,
)
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Record(Protobuf):
    """A WAL record: a type, a checksum and data."""

    type: int = 0
    """An integer rather than an enum, so that a reader can report an unknown type."""
    crc: int = 0
    data: bytes | None = None

    TABLE: ClassVar = Table(
        Field(1, "type", INT64),
        Field(2, "crc", UINT32),
        Field(3, "data", BYTES, OPTIONAL),
    )


@fast_dataclass(frozen=True, slots=True)
class Snapshot(Protobuf):
    """A marker that says that the snapshot file with this index and term is durable."""

    index: int = 0
    term: int = 0
    conf_state: bytes | None = None
    """The membership, which etcd 3.5 and later write here. The snapshot file has it too."""

    TABLE: ClassVar = Table(
        Field(1, "index", UINT64),
        Field(2, "term", UINT64),
        Field(3, "conf_state", BYTES, OPTIONAL),
    )
