"""Admission: the permission checks that a server makes before it proposes or serves a request.

    compact, raise or disarm an alarm     the root role
    grant, revoke or inspect a lease      any user
    list alarms                           any user
    renew a lease                         write access to every key attached to it
    list leases                           read access to every key attached to any of them
    a put inside a transaction            the same as a put outside of one

etcd 3.4.23 makes none of these checks. They cannot join those in `access`, which run when an entry
is applied: a member that rejected an entry which the others accept would end up with different
keys, and an old log would replay to a different store.

A check that passes here still holds when the entry is applied. The entry names the auth revision
that was checked, and `access` rejects it if a user or role has changed since.

Source: etcd 3.4.42 (CVE-2026-33413, CVE-2026-33343), 3.4.44 (#21688) and 3.4.25 (#15621).

Differs: etcd 3.4.44 checks `prev_kv` and the lease of a put inside a transaction when it applies
the entry. We check them before proposing it, so that a cluster with older etcd members stays
consistent. A key that is attached to the lease in between is not checked.
"""

from learnetcd.etcd.store_v3 import access, work
from learnetcd.etcd.store_v3.account_rules import ROOT, Caller
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import AuthRoleGrantPermissionRequest, Permission
from learnetcd.etcd.wire.rpcpb.errors import AUTH_INVALID_MANAGEMENT, USER_EMPTY, RpcError
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, PutRequest, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest


def check(store: Mvcc, caller: Caller, request: Message) -> None:
    """Raise `RpcError` if the request must be neither proposed nor served."""
    accounts = store.accounts
    leases = store.leases
    if isinstance(request, AuthRoleGrantPermissionRequest) and has_empty_range(request.perm):
        access.require_root(accounts, caller)  # a lack of permission is reported first
        raise RpcError(AUTH_INVALID_MANAGEMENT)
    if not accounts.enabled or access.has_role(accounts, caller, ROOT):
        return
    match request:
        case AlarmRequest() if request.action == AlarmAction.GET:
            require_user(caller)
        case CompactionRequest() | AlarmRequest():
            access.require_root(accounts, caller)
        case LeaseGrantRequest() | LeaseRevokeRequest() | LeaseTimeToLiveRequest():
            require_user(caller)
        case LeaseKeepAliveRequest():
            require_user(caller)
            access.check_lease(accounts, leases, caller, request.ID)
        case LeaseLeasesRequest():
            require_user(caller)
            for lease in leases.all():
                access.check_lease(accounts, leases, caller, lease.ID, access.READ)
        case TxnRequest() if not is_read_only(request):
            # An etcd 3.4.23 member would apply a nested transaction without checking it.
            access.check_txn(accounts, caller, request)
            for operation in work.operations(request):
                if isinstance(operation, PutRequest):
                    access.check(accounts, leases, caller, operation)


def require_user(caller: Caller) -> None:
    """Reject an anonymous client."""
    if not caller.name:
        raise RpcError(USER_EMPTY)


def has_empty_range(permission: Permission | None) -> bool:
    """Whether a permission is given, but for a range that contains no valid key."""
    if permission is None:
        return False
    if not permission.key:
        return True
    # A range that is not empty contains its own first key.
    return permission.key not in key_range(permission.key, permission.range_end)


def is_expensive_to_check(store: Mvcc, caller: Caller, request: Message, limit: int) -> bool:
    """Whether `check` may need more than `limit` units of work."""
    if not store.accounts.enabled or access.has_role(store.accounts, caller, ROOT):
        return False
    match request:
        case LeaseKeepAliveRequest():
            return store.leases.key_count(request.ID) > limit
        case LeaseLeasesRequest():
            return len(store.leases.by_id) + store.keys.key_count > limit
        case TxnRequest():
            return work.estimate(store, request, limit) > limit
        case _:
            return False
