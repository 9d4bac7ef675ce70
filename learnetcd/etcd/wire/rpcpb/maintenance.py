"""The Maintenance service: alarms, member status and database operations.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto.
"""

from enum import IntEnum

from learnetcd.etcd.wire.proto3 import (
    BOOL,
    BYTES,
    INT64,
    STRING,
    UINT32,
    UINT64,
    Message,
    field,
    repeated,
)
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.util.fast_dataclass import fast_dataclass

# --- alarms -------------------------------------------------------------------------------------


class AlarmAction(IntEnum):
    """What to do with an alarm."""

    GET = 0
    ACTIVATE = 1
    DEACTIVATE = 2


class AlarmType(IntEnum):
    """The reason why writes are rejected."""

    NONE = 0
    NOSPACE = 1
    """The database has reached its quota."""
    CORRUPT = 2
    """The members' data is inconsistent."""


@fast_dataclass(frozen=True, slots=True)
class AlarmMember(Message):
    """An alarm, and the member that raised it."""

    memberID: int = field(1, UINT64)
    alarm: AlarmType = field(2, AlarmType)


def alarm_kind(alarm: AlarmMember) -> str:
    """The name of an alarm's kind, or its number if this version does not know it."""
    return str(getattr(alarm.alarm, "name", alarm.alarm))


def format_alarm(alarm: AlarmMember) -> str:
    """Format an alarm as etcd does, with a trailing space: `memberID:7 alarm:NOSPACE `."""
    return f"memberID:{alarm.memberID} alarm:{alarm_kind(alarm)} "


@fast_dataclass(frozen=True, slots=True)
class AlarmRequest(Message):
    """List the alarms, or activate or deactivate one."""

    action: AlarmAction = field(1, AlarmAction)
    memberID: int = field(2, UINT64)
    alarm: AlarmType = field(3, AlarmType)


@fast_dataclass(frozen=True, slots=True)
class AlarmResponse(Response):
    """The alarms that the request listed or changed."""

    alarms: tuple[AlarmMember, ...] = repeated(2, AlarmMember)


# --- member status ------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class StatusRequest(Message):
    """Get a member's status."""


@fast_dataclass(frozen=True, slots=True)
class DowngradeInfo(Message):
    """Whether an etcd 3.6 cluster is being downgraded."""

    enabled: bool = field(1, BOOL)
    targetVersion: str = field(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class StatusResponse(Response):
    """The member's status, including its view of who the leader is."""

    version: str = field(2, STRING)
    dbSize: int = field(3, INT64)
    leader: int = field(4, UINT64)
    """The leader's ID, or 0 if the member knows of no leader."""
    raftIndex: int = field(5, UINT64)
    raftTerm: int = field(6, UINT64)
    raftAppliedIndex: int = field(7, UINT64)
    errors: tuple[str, ...] = repeated(8, STRING)
    dbSizeInUse: int = field(9, INT64)
    isLearner: bool = field(10, BOOL)
    # Only etcd 3.6 and later report these:
    storageVersion: str = field(11, STRING)
    dbSizeQuota: int = field(12, INT64)
    downgradeInfo: DowngradeInfo | None = field(13, DowngradeInfo)


@fast_dataclass(frozen=True, slots=True)
class HashRequest(Message):
    """Get a checksum of the whole database."""


@fast_dataclass(frozen=True, slots=True)
class HashResponse(Response):
    """The checksum."""

    hash: int = field(2, UINT32)


@fast_dataclass(frozen=True, slots=True)
class HashKVRequest(Message):
    """Get a checksum of all keys up to a revision, which should be the same on every member."""

    revision: int = field(1, INT64)


@fast_dataclass(frozen=True, slots=True)
class HashKVResponse(Response):
    """The checksum."""

    hash: int = field(2, UINT32)
    compact_revision: int = field(3, INT64)
    hash_revision: int = field(4, INT64)
    """Only etcd 3.6 and later report this."""


# --- the database -------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class DefragmentRequest(Message):
    """Rewrite the database to reclaim its free space."""


@fast_dataclass(frozen=True, slots=True)
class DefragmentResponse(Response):
    """An acknowledgment that the request succeeded."""


@fast_dataclass(frozen=True, slots=True)
class SnapshotRequest(Message):
    """Download a copy of the whole database."""


@fast_dataclass(frozen=True, slots=True)
class SnapshotResponse(Response):
    """One chunk of the database. The last chunk is the SHA-256 hash of all the others."""

    remaining_bytes: int = field(2, UINT64)
    blob: bytes = field(3, BYTES)
    version: str = field(4, STRING)
    """The storage version, which etcd reports since 3.6."""


# --- the leader ---------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class MoveLeaderRequest(Message):
    """Ask the leader to transfer leadership to another member."""

    targetID: int = field(1, UINT64)


@fast_dataclass(frozen=True, slots=True)
class MoveLeaderResponse(Response):
    """Leadership has been transferred."""
