"""An operation on the v3 store, and the keys that it involves."""

from collections.abc import Iterator
from dataclasses import dataclass

from learnetcd.etcd.member.api_v3.v3_reads import is_serializable
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.store_v3.key_range import KeyRange, key_range
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    TxnRequest,
)


@dataclass(frozen=True, slots=True, eq=False)
class V3Operation:
    """A get, put, delete, transaction or lease revocation, with its response."""

    client: str
    """The client's name, for display."""
    called: float
    """In milliseconds. The fraction orders the steps within a millisecond."""
    returned: float | None
    """None for a write that took effect without being acknowledged."""
    asked: V3Request
    told: Message | None
    revision: int
    """The store's revision after the operation."""
    is_write: bool
    """Whether it created that revision. A delete or a transaction may change nothing."""

    @property
    def is_serializable(self) -> bool:
        """Whether it is a read whose client accepts stale data."""
        message = self.asked.message
        return isinstance(message, RangeRequest | TxnRequest) and is_serializable(message)


def parts_of(
    message: Message | None,
) -> Iterator[Compare | RangeRequest | PutRequest | DeleteRangeRequest]:
    """Yield a request for keys itself, or all comparisons and operations of a transaction."""
    match message:
        case RangeRequest() | PutRequest() | DeleteRangeRequest():
            yield message
        case TxnRequest():
            yield from message.compare
            for operation in (*message.success, *message.failure):
                yield from parts_of(operation.request)


def range_of(part: Compare | RangeRequest | PutRequest | DeleteRangeRequest) -> KeyRange:
    """The keys that one part of a request refers to."""
    if isinstance(part, PutRequest):
        return key_range(part.key, b"")
    return key_range(part.key, part.range_end)


def written_ranges(message: Message | None) -> Iterator[KeyRange]:
    """The keys that a request may put or delete."""
    for part in parts_of(message):
        if isinstance(part, PutRequest | DeleteRangeRequest):
            yield range_of(part)


def leased_puts(message: Message) -> Iterator[PutRequest]:
    """The puts in a request that attach a key to a lease."""
    for part in parts_of(message):
        if isinstance(part, PutRequest) and part.lease:
            yield part
