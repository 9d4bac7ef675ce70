"""snappb: the envelope of a snapshot file.

    08 9a dd c0 91 09  12 d4 e6 05 ...
    |                  |
    |                  data: a raftpb.Snapshot
    crc of the data, starting from 0 because each snapshot file is self-contained

Source: etcd 3.4 etcdserver/api/snap/snappb/snap.proto.
"""

from typing import ClassVar

from learnetcd.etcd.wire.protobuf import BYTES, OPTIONAL, UINT32, Field, Protobuf, Table
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Snapshot(Protobuf):
    """The entire contents of a `.snap` file."""

    crc: int = 0
    data: bytes | None = None

    TABLE: ClassVar = Table(
        Field(1, "crc", UINT32),
        Field(2, "data", BYTES, OPTIONAL),
    )
