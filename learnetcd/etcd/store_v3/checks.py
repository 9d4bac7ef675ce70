"""Checks: validation that needs no store, and runs before a request is proposed.

    put ""                                     key is not provided
    put a=1, ignore_value                      value is provided
    txn: put a=1, put a=2                      duplicate key given in txn request
    txn: 129 operations                        too many operations in txn request
    role grant-permission, without any         permission not given

A transaction may write each key only once, because all its changes share one revision. A branch
therefore may not put a key twice, or put a key that it also deletes. The two branches of a nested
transaction are mutually exclusive, so both may put the same key.

Source: etcd 3.4 etcdserver/api/v3rpc/key.go.
"""

from bisect import bisect_left

from learnetcd.etcd.store_v3.account_rules import MAX_NAME_BYTES
from learnetcd.etcd.store_v3.errors import EMPTY_ALARM, INVALID_SORT, NAME_TOO_LONG
from learnetcd.etcd.store_v3.key_range import OPEN_END, KeyRange, key_range
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import (
    AuthRoleAddRequest,
    AuthRoleGrantPermissionRequest,
    AuthUserAddRequest,
)
from learnetcd.etcd.wire.rpcpb.errors import (
    DUPLICATE_KEY,
    KEY_NOT_FOUND,
    KEY_NOT_PROVIDED,
    LEASE_PROVIDED,
    PERMISSION_NOT_GIVEN,
    TOO_MANY_OPERATIONS,
    VALUE_PROVIDED,
    RpcError,
    Status,
)
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    SortOrder,
    SortTarget,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest
from learnetcd.util.text import text_to_bytes

DEFAULT_MAX_OPERATIONS = 128
"""The default limit on each list in a transaction (`--max-txn-ops`)."""


def check(request: Message, max_operations: int = DEFAULT_MAX_OPERATIONS) -> None:
    """Raise `RpcError` if the request is invalid."""
    match request:
        case PutRequest():
            reject_if(not request.key, KEY_NOT_PROVIDED)
            reject_if(request.ignore_value and bool(request.value), VALUE_PROVIDED)
            reject_if(request.ignore_lease and bool(request.lease), LEASE_PROVIDED)
        case RangeRequest():
            reject_if(not request.key, KEY_NOT_PROVIDED)
            # An unknown enum value is decoded as a plain integer.
            reject_if(not isinstance(request.sort_target, SortTarget), INVALID_SORT)
            reject_if(not isinstance(request.sort_order, SortOrder), INVALID_SORT)
        case DeleteRangeRequest():
            reject_if(not request.key, KEY_NOT_PROVIDED)
        case TxnRequest():
            check_operations(request, max_operations)
            for branch in (request.success, request.failure):
                check_intervals(branch)
        case AlarmRequest(action=AlarmAction.ACTIVATE):
            reject_if(not (request.memberID or request.alarm), EMPTY_ALARM)
        # The rest would crash etcd 3.4 members.
        case AuthRoleGrantPermissionRequest(perm=None):
            raise RpcError(PERMISSION_NOT_GIVEN)
        case AuthUserAddRequest(name=name) | AuthRoleAddRequest(name=name):
            reject_if(len(text_to_bytes(name)) > MAX_NAME_BYTES, NAME_TOO_LONG)


def reject_if(wrong: bool, status: Status) -> None:
    """Raise `RpcError` with this status if `wrong` is true."""
    if wrong:
        raise RpcError(status)


def check_operations(request: TxnRequest, max_operations: int) -> None:
    """Validate each operation and the number of operations."""
    longest = max(map(len, (request.compare, request.success, request.failure)))
    reject_if(longest > max_operations, TOO_MANY_OPERATIONS)
    reject_if(not all(compare.key for compare in request.compare), KEY_NOT_PROVIDED)
    for operation in (*request.success, *request.failure):
        if operation.request is None:
            raise RpcError(KEY_NOT_FOUND)  # etcd's error for an empty operation
        if isinstance(operation.request, TxnRequest):
            # A nested transaction gets only what its parent has left of the limit.
            check_operations(operation.request, max_operations - longest)
        else:
            check(operation.request)


# --- each key once ------------------------------------------------------------------------------


def check_intervals(operations: tuple[RequestOp, ...]) -> tuple[set[bytes], list[KeyRange]]:
    """Reject a branch that could write a key twice. Return its puts and deleted ranges."""
    deleted: list[KeyRange] = []
    for operation in operations:
        delete = operation.request_delete_range
        # etcd 3.4 overlooks open-ended deletes. Such a transaction can delete a key and put it
        # again, and watchers then get both events at the same revision.
        if delete is not None and delete.range_end != OPEN_END:
            deleted.append(key_range(delete.key, delete.range_end))
    put: set[bytes] = set()
    for operation in operations:
        if operation.request_txn is None:
            continue
        put_by_success, deleted_by_success = check_intervals(operation.request_txn.success)
        put_by_failure, deleted_by_failure = check_intervals(operation.request_txn.failure)
        add_put_keys(put, put_by_success | put_by_failure, deleted)
        # etcd allows a nested transaction to delete a key that an earlier one put.
        deleted += deleted_by_success + deleted_by_failure
    for operation in operations:
        if operation.request_put is not None:
            add_put_keys(put, {operation.request_put.key}, deleted)
    return put, deleted


def add_put_keys(put: set[bytes], keys: set[bytes], deleted: list[KeyRange]) -> None:
    """Add keys to `put`, rejecting any that are already put or deleted."""
    reject_if(not put.isdisjoint(keys), DUPLICATE_KEY)
    sorted_keys = sorted(keys)
    for low, high in deleted:
        first = bisect_left(sorted_keys, low)
        is_deleted = first < len(sorted_keys) and (high is None or sorted_keys[first] < high)
        reject_if(is_deleted, DUPLICATE_KEY)
    put |= keys
