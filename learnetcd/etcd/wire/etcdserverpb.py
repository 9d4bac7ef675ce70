"""etcdserverpb: v2 requests as stored in the log, and a member's identity.

A write to `/v2/keys/greeting` becomes the data of a log entry in this form, and every member
applies exactly the same bytes:

    08 81 d6 ...     ID, unique in the cluster: the member that received the request waits on it
    12 03 50 55 54   Method "PUT"
    1a 0b 2f 31 ...  Path "/1/greeting": client keys are under /1, cluster metadata under /0
    22 02 68 69      Val "hi"
    28 00 32 00 ...  all other fields, encoded even though they are empty

`prev_exist` and `refresh` have three states: true, false and unset.

Source: etcd 3.4 etcdserver/etcdserverpb/etcdserver.proto.
"""

from typing import ClassVar

from learnetcd.etcd.wire.protobuf import (
    BOOL,
    INT64,
    OPTIONAL,
    STRING,
    UINT64,
    Field,
    Protobuf,
    Table,
)
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Metadata(Protobuf):
    """Identifies a data directory's owner. It is the second record of every WAL segment."""

    node_id: int = 0
    cluster_id: int = 0

    TABLE: ClassVar = Table(
        Field(1, "node_id", UINT64),
        Field(2, "cluster_id", UINT64),
    )


@fast_dataclass(frozen=True, slots=True)
class Request(Protobuf):
    """One operation of the v2 API."""

    id: int = 0
    method: str = ""
    """PUT, POST, DELETE, QGET (a quorum read through the log) or SYNC (remove expired keys)."""
    path: str = ""
    val: str = ""
    dir: bool = False
    prev_value: str = ""
    """The value that the key must currently have, or "" for no condition."""
    prev_index: int = 0
    """The modified index that the key must currently have, or 0 for no condition."""
    prev_exist: bool | None = None
    expiration: int = 0
    """When the key expires, in nanoseconds since the Unix epoch, or 0 for never."""
    wait: bool = False
    since: int = 0
    recursive: bool = False
    sorted: bool = False
    quorum: bool = False
    time: int = 0
    """For SYNC only: the leader's time, in nanoseconds since the Unix epoch."""
    stream: bool = False
    refresh: bool | None = None

    TABLE: ClassVar = Table(
        Field(1, "id", UINT64),
        Field(2, "method", STRING),
        Field(3, "path", STRING),
        Field(4, "val", STRING),
        Field(5, "dir", BOOL),
        Field(6, "prev_value", STRING),
        Field(7, "prev_index", UINT64),
        Field(8, "prev_exist", BOOL, OPTIONAL),
        Field(9, "expiration", INT64),
        Field(10, "wait", BOOL),
        Field(11, "since", UINT64),
        Field(12, "recursive", BOOL),
        Field(13, "sorted", BOOL),
        Field(14, "quorum", BOOL),
        Field(15, "time", INT64),
        Field(16, "stream", BOOL),
        Field(17, "refresh", BOOL, OPTIONAL),
    )
