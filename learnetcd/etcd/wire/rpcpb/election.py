"""The Election service: one client at a time is the leader and publishes a value.

Source: etcd 3.4 etcdserver/api/v3election/v3electionpb/v3election.proto.
"""

from learnetcd.etcd.wire.proto3 import BYTES, INT64, Message, field
from learnetcd.etcd.wire.rpcpb.values import KeyValue, Response
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class LeaderKey(Message):
    """A client's proof of leadership."""

    name: bytes = field(1, BYTES)
    """The name of the election."""
    key: bytes = field(2, BYTES)
    """A key that exists for as long as the client is the leader."""
    rev: int = field(3, INT64)
    """The revision at which the key was created."""
    lease: int = field(4, INT64)


@fast_dataclass(frozen=True, slots=True)
class CampaignRequest(Message):
    """Campaign for leadership. The response is sent once the client has been elected."""

    name: bytes = field(1, BYTES)
    lease: int = field(2, INT64)
    """Leadership ends when this lease does. If 0, a new lease is granted."""
    value: bytes = field(3, BYTES)


@fast_dataclass(frozen=True, slots=True)
class CampaignResponse(Response):
    """The client is now the leader."""

    leader: LeaderKey | None = field(2, LeaderKey)


@fast_dataclass(frozen=True, slots=True)
class ProclaimRequest(Message):
    """Change the leader's value."""

    leader: LeaderKey | None = field(1, LeaderKey)
    value: bytes = field(2, BYTES)


@fast_dataclass(frozen=True, slots=True)
class ProclaimResponse(Response):
    """The leader's value has been changed."""


@fast_dataclass(frozen=True, slots=True)
class LeaderRequest(Message):
    """Get the current leader, or observe changes of leadership."""

    name: bytes = field(1, BYTES)


@fast_dataclass(frozen=True, slots=True)
class LeaderResponse(Response):
    """The leader's key and value."""

    kv: KeyValue | None = field(2, KeyValue)


@fast_dataclass(frozen=True, slots=True)
class ResignRequest(Message):
    """Give up leadership."""

    leader: LeaderKey | None = field(1, LeaderKey)


@fast_dataclass(frozen=True, slots=True)
class ResignResponse(Response):
    """The client has resigned, so the next candidate becomes the leader."""
