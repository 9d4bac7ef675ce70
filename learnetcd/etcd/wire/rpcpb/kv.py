"""The KV service: read, write and delete keys, individually or in a transaction.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto.
"""

from enum import IntEnum

from learnetcd.etcd.wire.proto3 import BOOL, BYTES, INT64, Message, field, repeated, union
from learnetcd.etcd.wire.rpcpb.values import KeyValue, Response
from learnetcd.util.fast_dataclass import fast_dataclass

# --- reading ------------------------------------------------------------------------------------


class SortOrder(IntEnum):
    """The direction in which results are sorted."""

    NONE = 0
    ASCEND = 1
    DESCEND = 2


class SortTarget(IntEnum):
    """The field by which results are sorted."""

    KEY = 0
    VERSION = 1
    CREATE = 2
    MOD = 3
    VALUE = 4


@fast_dataclass(frozen=True, slots=True)
class RangeRequest(Message):
    """Read one key, or the keys in the half-open range [`key`, `range_end`)."""

    key: bytes = field(1, BYTES)
    range_end: bytes = field(2, BYTES)
    """If empty, read only `key`. If a single zero byte, read all keys starting at `key`."""
    limit: int = field(3, INT64)
    revision: int = field(4, INT64)
    """The revision at which to read, or 0 for the latest."""
    sort_order: SortOrder = field(5, SortOrder)
    sort_target: SortTarget = field(6, SortTarget)
    serializable: bool = field(7, BOOL)
    """Read from the member's local state, which may be stale."""
    keys_only: bool = field(8, BOOL)
    count_only: bool = field(9, BOOL)
    min_mod_revision: int = field(10, INT64)
    max_mod_revision: int = field(11, INT64)
    min_create_revision: int = field(12, INT64)
    max_create_revision: int = field(13, INT64)


@fast_dataclass(frozen=True, slots=True)
class RangeResponse(Response):
    """The keys that were found."""

    kvs: tuple[KeyValue, ...] = repeated(2, KeyValue)
    more: bool = field(3, BOOL)
    """Whether `limit` truncated the results."""
    count: int = field(4, INT64)
    """The number of keys in the range, including those excluded by a filter or by `limit`."""


# --- writing ------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class PutRequest(Message):
    """Write one key."""

    key: bytes = field(1, BYTES)
    value: bytes = field(2, BYTES)
    lease: int = field(3, INT64)
    prev_kv: bool = field(4, BOOL)
    """Return the previous key-value pair."""
    ignore_value: bool = field(5, BOOL)
    """Keep the key's current value."""
    ignore_lease: bool = field(6, BOOL)
    """Keep the key's current lease. Otherwise, a put detaches the key from that lease."""


@fast_dataclass(frozen=True, slots=True)
class PutResponse(Response):
    """The key has been written."""

    prev_kv: KeyValue | None = field(2, KeyValue)


@fast_dataclass(frozen=True, slots=True)
class DeleteRangeRequest(Message):
    """Delete the keys in a range, which is specified as in `RangeRequest`."""

    key: bytes = field(1, BYTES)
    range_end: bytes = field(2, BYTES)
    prev_kv: bool = field(3, BOOL)


@fast_dataclass(frozen=True, slots=True)
class DeleteRangeResponse(Response):
    """The number of keys that were deleted."""

    deleted: int = field(2, INT64)
    prev_kvs: tuple[KeyValue, ...] = repeated(3, KeyValue)


# --- transactions -------------------------------------------------------------------------------


class CompareResult(IntEnum):
    """The comparison operator, with the stored value on the left and the request's on the right."""

    EQUAL = 0
    GREATER = 1
    LESS = 2
    NOT_EQUAL = 3


class CompareTarget(IntEnum):
    """The field of the key-value pair to compare."""

    VERSION = 0
    CREATE = 1
    MOD = 2
    VALUE = 3
    LEASE = 4


@fast_dataclass(frozen=True, slots=True)
class Compare(Message):
    """A condition on one key, or on every key in a range."""

    result: CompareResult = field(1, CompareResult)
    target: CompareTarget = field(2, CompareTarget)
    key: bytes = field(3, BYTES)
    version: int | None = union(4, INT64)
    create_revision: int | None = union(5, INT64)
    mod_revision: int | None = union(6, INT64)
    value: bytes | None = union(7, BYTES)
    lease: int | None = union(8, INT64)
    range_end: bytes = field(64, BYTES)


@fast_dataclass(frozen=True, slots=True)
class RequestOp(Message):
    """One operation in a transaction. Exactly one field is set."""

    request_range: RangeRequest | None = union(1, RangeRequest)
    request_put: PutRequest | None = union(2, PutRequest)
    request_delete_range: DeleteRangeRequest | None = union(3, DeleteRangeRequest)
    request_txn: TxnRequest | None = union(4, "TxnRequest")

    @property
    def request(self) -> RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest | None:
        """The field that is set."""
        return (
            self.request_range or self.request_put or self.request_delete_range or self.request_txn
        )


@fast_dataclass(frozen=True, slots=True)
class ResponseOp(Message):
    """The response to one operation. Exactly one field is set."""

    response_range: RangeResponse | None = union(1, RangeResponse)
    response_put: PutResponse | None = union(2, PutResponse)
    response_delete_range: DeleteRangeResponse | None = union(3, DeleteRangeResponse)
    response_txn: TxnResponse | None = union(4, "TxnResponse")

    @property
    def response(self) -> RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse | None:
        """The field that is set."""
        return (
            self.response_range
            or self.response_put
            or self.response_delete_range
            or self.response_txn
        )


@fast_dataclass(frozen=True, slots=True)
class TxnRequest(Message):
    """Atomically execute `success` if all comparisons are true, and `failure` otherwise."""

    compare: tuple[Compare, ...] = repeated(1, Compare)
    success: tuple[RequestOp, ...] = repeated(2, RequestOp)
    failure: tuple[RequestOp, ...] = repeated(3, RequestOp)


@fast_dataclass(frozen=True, slots=True)
class TxnResponse(Response):
    """Which branch was executed, and the response to each of its operations."""

    succeeded: bool = field(2, BOOL)
    responses: tuple[ResponseOp, ...] = repeated(3, ResponseOp)


# --- compaction ---------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class CompactionRequest(Message):
    """Discard the history of all keys before a revision."""

    revision: int = field(1, INT64)
    physical: bool = field(2, BOOL)
    """Respond only after the old values have been removed from the database."""


@fast_dataclass(frozen=True, slots=True)
class CompactionResponse(Response):
    """The history has been compacted."""
