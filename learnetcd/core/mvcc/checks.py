"""Checks: what is refused before it becomes a log entry, whatever the store holds.

    put ""                                     key is not provided
    put a=1, ignore_value                      value is provided
    txn: put a=1, put a=2                      duplicate key given in txn request
    txn: 129 operations                        too many operations in txn request
    role grant-permission, without any         permission not given

A transaction may write a key only once, because all it does is one revision. So no branch may put a
key twice, or put one that it deletes. The two branches of a nested transaction exclude each other,
and may put the same key.

Source: etcd 3.4 etcdserver/api/v3rpc/key.go.
"""

from __future__ import annotations

from bisect import bisect_left

from learnetcd.core.mvcc.account_rules import LONGEST_NAME
from learnetcd.core.mvcc.errors import EMPTY_ALARM, INVALID_SORT, LONG_NAME
from learnetcd.core.mvcc.key_range import TO_THE_END, KeyRange, key_range
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.auth import (
    AuthRoleAddRequest,
    AuthRoleGrantPermissionRequest,
    AuthUserAddRequest,
)
from learnetcd.core.wire.rpcpb.errors import (
    DUPLICATE_KEY,
    KEY_NOT_FOUND,
    KEY_NOT_PROVIDED,
    LEASE_PROVIDED,
    PERMISSION_NOT_GIVEN,
    TOO_MANY_OPERATIONS,
    VALUE_PROVIDED,
    Refused,
    Status,
)
from learnetcd.core.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    SortOrder,
    SortTarget,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.maintenance import AlarmAction, AlarmRequest

MOST_OPERATIONS = 128
"""In one list of a transaction, unless `--max-txn-ops` says otherwise."""


def check(
    request: RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest,
    most_operations: int = MOST_OPERATIONS,
) -> None:
    """Raise `Refused` if the request makes no sense."""
    if isinstance(request, TxnRequest):
        check_operations(request, most_operations)
        for branch in (request.success, request.failure):
            check_intervals(branch)
        return
    refuse_if(not request.key, KEY_NOT_PROVIDED)
    if isinstance(request, RangeRequest):
        # A number that an enum doesn't know stays a number.
        known = isinstance(request.sort_target, SortTarget)
        refuse_if(not (known and isinstance(request.sort_order, SortOrder)), INVALID_SORT)
    elif isinstance(request, PutRequest):
        refuse_if(request.ignore_value and bool(request.value), VALUE_PROVIDED)
        refuse_if(request.ignore_lease and bool(request.lease), LEASE_PROVIDED)


def refuse_if(wrong: bool, status: Status) -> None:
    """Raise an error if something is wrong."""
    if wrong:
        raise Refused(status)


def check_operations(request: TxnRequest, most_operations: int) -> None:
    """Check each operation by itself, and how many there are."""
    longest = max(map(len, (request.compare, request.success, request.failure)))
    refuse_if(longest > most_operations, TOO_MANY_OPERATIONS)
    refuse_if(not all(compare.key for compare in request.compare), KEY_NOT_PROVIDED)
    for operation in (*request.success, *request.failure):
        if operation.request_txn is not None:
            check_operations(operation.request_txn, most_operations - longest)
            continue
        one = operation.request_range or operation.request_put or operation.request_delete_range
        if one is None:
            raise Refused(KEY_NOT_FOUND)  # etcd's word for an operation without content
        check(one)


def check_account(request: Message) -> None:
    """Raise `Refused` if the request is about users or roles, and would end members of etcd 3.4."""
    match request:
        case AuthRoleGrantPermissionRequest(perm=None):
            raise Refused(PERMISSION_NOT_GIVEN)
        case AuthUserAddRequest(name=name) | AuthRoleAddRequest(name=name):
            refuse_if(len(name.encode("utf-8", "surrogateescape")) > LONGEST_NAME, LONG_NAME)


def check_alarm(request: AlarmRequest) -> None:
    """Raise `Refused` if the request raises an alarm that says nothing."""
    is_empty = not (request.memberID or request.alarm)
    refuse_if(request.action == AlarmAction.ACTIVATE and is_empty, EMPTY_ALARM)


# --- each key once ------------------------------------------------------------------------------


def check_intervals(operations: tuple[RequestOp, ...]) -> tuple[set[bytes], list[KeyRange]]:
    """Refuse a branch that may write a key twice; the keys that it puts, and what it deletes."""
    deleted = [
        key_range(one.request_delete_range.key, one.request_delete_range.range_end)
        for one in operations
        # etcd 3.4 overlooks a delete without an end. So such a transaction may delete a key and put
        # it again; watchers then get both events with one revision.
        if one.request_delete_range is not None and one.request_delete_range.range_end != TO_THE_END
    ]
    put: set[bytes] = set()
    for one in operations:
        if one.request_txn is None:
            continue
        success, deleted_by_success = check_intervals(one.request_txn.success)
        failure, deleted_by_failure = check_intervals(one.request_txn.failure)
        add(put, success | failure, deleted)
        # What a later nested transaction deletes, an earlier one may have put: etcd allows it.
        deleted += deleted_by_success + deleted_by_failure
    for one in operations:
        if one.request_put is not None:
            add(put, {one.request_put.key}, deleted)
    return put, deleted


def add(put: set[bytes], keys: set[bytes], deleted: list[KeyRange]) -> None:
    """Add keys to those that are put; refuse one that is put already, or deleted."""
    refuse_if(not put.isdisjoint(keys), DUPLICATE_KEY)
    in_order = sorted(keys)
    for low, high in deleted:
        first = bisect_left(in_order, low)
        is_deleted = first < len(in_order) and (high is None or in_order[first] < high)
        refuse_if(is_deleted, DUPLICATE_KEY)
    put |= keys
