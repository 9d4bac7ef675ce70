"""Work: an estimate of how much computing a request needs, made before it runs.

    get a                     1 operation, 1 key              6 units
    delete /jobs/*            1 operation, 100,000 keys       100,005 units
    revoke lease 7            1 operation, its 30 keys        35 units

One unit is one record that is read or written: a few microseconds. A server runs a request that
needs many units outside its event loop, so that it keeps sending heartbeats.
"""

from collections.abc import Iterator

from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.revision import Revision
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest

OPERATION_COST = 5
"""The units of one operation or one response, apart from its records."""


def estimate(store: Mvcc, request: Message, limit: int) -> int:
    """The units that a request needs. Counting stops as soon as they exceed `limit`."""
    total = 0
    for operation in operations(request):
        total += OPERATION_COST + count_records(store, operation)
        if total > limit:
            break
    return total


def operations(request: Message) -> Iterator[Message]:
    """A request and all operations in it. Both branches count, and a comparison is a read."""
    yield request
    if not isinstance(request, TxnRequest):
        return
    for compare in request.compare:
        yield RangeRequest(compare.key, compare.range_end)
    for operation in (*request.success, *request.failure):
        if operation.request is not None:
            yield from operations(operation.request)


def count_records(store: Mvcc, operation: Message) -> int:
    """How many records one operation looks at, at most."""
    keys = store.keys
    match operation:
        case PutRequest() if operation.lease and store.accounts.enabled:
            return store.leases.key_count(operation.lease)  # the caller needs access to each
        case RangeRequest() | DeleteRangeRequest():
            count = keys.newest.count(*key_range(operation.key, operation.range_end))
            if isinstance(operation, RangeRequest) and operation.revision > 0:
                # A read of the past walks back through newer versions.
                count += keys.records.count(Revision(operation.revision + 1))
            return count
        case LeaseRevokeRequest():
            return store.leases.key_count(operation.ID)
        case _:
            return 0
