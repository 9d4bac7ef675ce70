"""The Lease service: keys that expire unless a client keeps their lease alive.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto, lease/leasepb/lease.proto.
"""

from learnetcd.etcd.wire.proto3 import BOOL, BYTES, INT64, STRING, Message, field, repeated
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class LeaseGrantRequest(Message):
    """Create a lease with a time to live (TTL) in seconds."""

    TTL: int = field(1, INT64)
    ID: int = field(2, INT64)
    """The lease ID, or 0 to let the member choose one."""


@fast_dataclass(frozen=True, slots=True)
class LeaseGrantResponse(Response):
    """The new lease, with the TTL that was actually granted."""

    ID: int = field(2, INT64)
    TTL: int = field(3, INT64)
    error: str = field(4, STRING)


@fast_dataclass(frozen=True, slots=True)
class LeaseRevokeRequest(Message):
    """Revoke a lease and delete its keys."""

    ID: int = field(1, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseRevokeResponse(Response):
    """The lease has been revoked."""


@fast_dataclass(frozen=True, slots=True)
class LeaseKeepAliveRequest(Message):
    """Renew a lease, resetting it to its full TTL."""

    ID: int = field(1, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseKeepAliveResponse(Response):
    """The lease's new TTL, or 0 if the lease does not exist."""

    ID: int = field(2, INT64)
    TTL: int = field(3, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseTimeToLiveRequest(Message):
    """Get a lease's remaining TTL and, optionally, its keys."""

    ID: int = field(1, INT64)
    keys: bool = field(2, BOOL)


@fast_dataclass(frozen=True, slots=True)
class LeaseTimeToLiveResponse(Response):
    """The remaining and granted TTLs in seconds. `TTL` is -1 if the lease does not exist."""

    ID: int = field(2, INT64)
    TTL: int = field(3, INT64)
    grantedTTL: int = field(4, INT64)
    keys: tuple[bytes, ...] = repeated(5, BYTES)


@fast_dataclass(frozen=True, slots=True)
class LeaseLeasesRequest(Message):
    """List all leases."""


@fast_dataclass(frozen=True, slots=True)
class LeaseStatus(Message):
    """One lease in a `LeaseLeasesResponse`."""

    ID: int = field(1, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseLeasesResponse(Response):
    """All leases."""

    leases: tuple[LeaseStatus, ...] = repeated(2, LeaseStatus)


# --- internal messages --------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class LeaseCheckpoint(Message):
    """A lease's remaining TTL, which the leader replicates in case another member takes over."""

    ID: int = field(1, INT64)
    remaining_TTL: int = field(2, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseCheckpointRequest(Message):
    """A batch of checkpoints in one log entry."""

    checkpoints: tuple[LeaseCheckpoint, ...] = repeated(1, LeaseCheckpoint)


@fast_dataclass(frozen=True, slots=True)
class Lease(Message):
    """A lease as stored in the database's `lease` bucket."""

    ID: int = field(1, INT64)
    TTL: int = field(2, INT64)
    RemainingTTL: int = field(3, INT64)


@fast_dataclass(frozen=True, slots=True)
class LeaseInternalRequest(Message):
    """A client's request, forwarded by a follower to the leader."""

    time_to_live: LeaseTimeToLiveRequest | None = field(1, LeaseTimeToLiveRequest)


@fast_dataclass(frozen=True, slots=True)
class LeaseInternalResponse(Message):
    """The leader's response to a forwarded request."""

    time_to_live: LeaseTimeToLiveResponse | None = field(1, LeaseTimeToLiveResponse)
