"""The Lock service: distributed locks, each held by one client at a time.

Source: etcd 3.4 etcdserver/api/v3lock/v3lockpb/v3lock.proto.
"""

from learnetcd.etcd.wire.proto3 import BYTES, INT64, Message, field
from learnetcd.etcd.wire.rpcpb.values import Response
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class LockRequest(Message):
    """Acquire a lock. The response is sent once the client holds it."""

    name: bytes = field(1, BYTES)
    lease: int = field(2, INT64)
    """The lock is released when this lease ends. If 0, a new lease is granted."""


@fast_dataclass(frozen=True, slots=True)
class LockResponse(Response):
    """The client holds the lock."""

    key: bytes = field(2, BYTES)
    """A key that exists for as long as the client holds the lock."""


@fast_dataclass(frozen=True, slots=True)
class UnlockRequest(Message):
    """Release a lock."""

    key: bytes = field(1, BYTES)


@fast_dataclass(frozen=True, slots=True)
class UnlockResponse(Response):
    """The lock has been released."""
