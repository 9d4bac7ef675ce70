"""Writing: the effect of a single put or delete on keys and leases.

    put a lease=7        a is attached to lease 7, and to no other
    put a                a is attached to none: the last put decides
    delete a             a is deleted, and detached from its lease

An invalid request is rejected before it writes anything. These functions only record changes;
`KeySpace.finish` ends the transaction and advances the revision.

Source: etcd 3.4 etcdserver/apply.go (Put, DeleteRange), mvcc/kvstore_txn.go (put, delete).

Read next: `etcd.member.snapshots`.
"""

from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.leases import Leases
from learnetcd.etcd.store_v3.rules import ATTACH, KEEP_VALUE_OR_LEASE, KeyFacts, LeaseFacts, require
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader


def check_lease(leases: Leases, request: PutRequest) -> None:
    """Reject a put whose lease does not exist."""
    if request.lease:
        require(ATTACH, LeaseFacts(request.lease, request.lease in leases))


def check_key(keys: KeySpace, request: PutRequest) -> None:
    """Reject a put with `ignore_value` or `ignore_lease` if the key does not exist."""
    if request.ignore_value or request.ignore_lease:
        require(KEEP_VALUE_OR_LEASE, KeyFacts(request.key, keys.get(request.key) is not None))


def put(keys: KeySpace, leases: Leases, request: PutRequest) -> PutResponse:
    """Write a key. `check_lease` and `check_key` must have passed."""
    value, lease = _value_and_lease(keys, request)
    before = keys.put(request.key, value, lease)
    if before is not None and before.lease:
        leases.detach(before.lease, request.key)
    if lease:
        leases.attach(lease, request.key)
    header = ResponseHeader(revision=keys.current_revision)
    prev_kv = before if request.prev_kv else None
    return PutResponse(header, prev_kv)


def _value_and_lease(keys: KeySpace, request: PutRequest) -> tuple[bytes, int]:
    """What a put writes. It can ask to keep the key's value or its lease."""
    if not (request.ignore_value or request.ignore_lease):
        return request.value, request.lease
    # Differs: a transaction can delete all keys from `a` onward and then put `b` with
    # `ignore_value`, which neither our checks nor etcd's detect. We write an empty value; in
    # etcd, all members crash.
    existing = keys.get(request.key) or KeyValue()
    value = existing.value if request.ignore_value else request.value
    lease = existing.lease if request.ignore_lease else request.lease
    return value, lease


def delete_range(
    keys: KeySpace, leases: Leases, request: DeleteRangeRequest
) -> DeleteRangeResponse:
    """Delete all keys in a range, in key order."""
    existing = keys.in_range(key_range(request.key, request.range_end))
    for kv in existing:
        delete(keys, leases, kv)
    header = ResponseHeader(revision=keys.current_revision)
    prev_kvs = tuple(existing) if request.prev_kv else ()
    return DeleteRangeResponse(header, len(existing), prev_kvs)


def delete(keys: KeySpace, leases: Leases, kv: KeyValue) -> None:
    """Delete one existing key."""
    keys.delete(kv.key)
    if kv.lease:
        leases.detach(kv.lease, kv.key)
