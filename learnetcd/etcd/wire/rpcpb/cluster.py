"""The Cluster service: list and change the cluster's members.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto.
"""

from learnetcd.etcd.wire.proto3 import BOOL, STRING, UINT64, Message, field, repeated
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Member(Message):
    """A cluster member. Its name and `clientURLs` are empty until it has started."""

    ID: int = field(1, UINT64)
    name: str = field(2, STRING)
    peerURLs: tuple[str, ...] = repeated(3, STRING)
    clientURLs: tuple[str, ...] = repeated(4, STRING)
    isLearner: bool = field(5, BOOL)


@fast_dataclass(frozen=True, slots=True)
class MemberAddRequest(Message):
    """Add a member with these peer URLs."""

    peerURLs: tuple[str, ...] = repeated(1, STRING)
    isLearner: bool = field(2, BOOL)


@fast_dataclass(frozen=True, slots=True)
class MemberAddResponse(Response):
    """The new member, and all members."""

    member: Member | None = field(2, Member)
    members: tuple[Member, ...] = repeated(3, Member)


@fast_dataclass(frozen=True, slots=True)
class MemberRemoveRequest(Message):
    """Remove a member permanently."""

    ID: int = field(1, UINT64)


@fast_dataclass(frozen=True, slots=True)
class MemberRemoveResponse(Response):
    """The remaining members."""

    members: tuple[Member, ...] = repeated(2, Member)


@fast_dataclass(frozen=True, slots=True)
class MemberUpdateRequest(Message):
    """Change a member's peer URLs."""

    ID: int = field(1, UINT64)
    peerURLs: tuple[str, ...] = repeated(2, STRING)


@fast_dataclass(frozen=True, slots=True)
class MemberUpdateResponse(Response):
    """All members."""

    members: tuple[Member, ...] = repeated(2, Member)


@fast_dataclass(frozen=True, slots=True)
class MemberPromoteRequest(Message):
    """Promote a learner to a voting member."""

    ID: int = field(1, UINT64)


@fast_dataclass(frozen=True, slots=True)
class MemberPromoteResponse(Response):
    """All members."""

    members: tuple[Member, ...] = repeated(2, Member)


@fast_dataclass(frozen=True, slots=True)
class MemberListRequest(Message):
    """List all members."""

    linearizable: bool = field(1, BOOL)
    """Whether the list must reflect all committed changes (since etcd 3.5)."""


@fast_dataclass(frozen=True, slots=True)
class MemberListResponse(Response):
    """All members."""

    members: tuple[Member, ...] = repeated(2, Member)
