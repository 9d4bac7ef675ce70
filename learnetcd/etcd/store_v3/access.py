"""Access control: the permissions that a request needs when authentication is enabled.

    put a=1                      write access to a
    put a=1 with lease 7         also to every key attached to the lease, which it could revoke
    delete a to c, with prev_kv  write and read access to the whole range
    a transaction                access for every operation, even in the branch not taken
    revoke lease 7               write access to every key attached to the lease
    add a user                   the root role

The root user, and any other user with the root role, may do anything.

Every member checks a logged request in the same way when applying it. Reads and watches are checked
only by the member that serves them. A server makes further checks before it proposes a request
(`admission`).

Source: etcd 3.4 etcdserver/apply_auth.go; auth/store.go, isOpPermitted and IsAdminPermitted.

Differs: permissions remain in force while an alarm is active. In that case, etcd 3.4.23 members
let any client do anything until they are restarted.
"""

from learnetcd.etcd.store_v3.account_rules import (
    ACCESS,
    ADMINISTER,
    ANONYMOUS,
    ROOT,
    AccessFacts,
    AdminFacts,
    Caller,
    require,
)
from learnetcd.etcd.store_v3.accounts import RESPONSE_TYPES, Accounts
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.leases import Leases
from learnetcd.etcd.store_v3.permissions import allow
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.auth import PermissionType
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest, LeaseTimeToLiveResponse
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.util.text import text_to_bytes

READ = PermissionType.READ
WRITE = PermissionType.WRITE


def check(accounts: Accounts, leases: Leases, caller: Caller, request: Message) -> None:
    """Raise `RuleViolationError` if the caller lacks permission for this request."""
    if not accounts.enabled:
        return
    match request:
        case PutRequest():
            require_keys(accounts, caller, WRITE, request.key)
            check_lease(accounts, leases, caller, request.lease)
            if request.prev_kv:
                require_keys(accounts, caller, READ, request.key)
        case DeleteRangeRequest():
            check_delete(accounts, caller, request)
        case RangeRequest():
            require_keys(accounts, caller, READ, request.key, request.range_end)
        case WatchCreateRequest():
            # In a watch, an empty key stands for the lowest valid key.
            require_keys(accounts, caller, READ, request.key or b"\0", request.range_end)
        case TxnRequest():
            check_txn(accounts, caller, request)
        case LeaseRevokeRequest():
            check_lease(accounts, leases, caller, request.ID)
        case LeaseTimeToLiveResponse():  # the leader may list keys that this member lacks so far
            for key in request.keys:
                require_keys(accounts, caller, READ, key)
        case auth.AuthUserGetRequest() if request.name == caller.name:
            pass
        case auth.AuthRoleGetRequest() if has_role(accounts, caller, request.role):
            pass
        case _ if type(request) in ROOT_ONLY_REQUESTS:
            require_root(accounts, caller)


ROOT_ONLY_REQUESTS = {
    *RESPONSE_TYPES,  # its keys are the requests that modify the accounts
    auth.AuthUserGetRequest,
    auth.AuthUserListRequest,
    auth.AuthRoleGetRequest,
    auth.AuthRoleListRequest,
}
"""User and role requests. Users may still look up themselves and their own roles."""


def check_txn(accounts: Accounts, caller: Caller, request: TxnRequest) -> None:
    """Check a transaction, including nested ones."""
    for compare in request.compare:
        require_keys(accounts, caller, READ, compare.key, compare.range_end)
    for operation in (*request.success, *request.failure):
        if operation.request_range is not None:
            read = operation.request_range
            require_keys(accounts, caller, READ, read.key, read.range_end)
        elif operation.request_put is not None:
            # `admission` has checked read access for prev_kv, and access to the lease.
            require_keys(accounts, caller, WRITE, operation.request_put.key)
        elif operation.request_delete_range is not None:
            check_delete(accounts, caller, operation.request_delete_range)
        elif operation.request_txn is not None:
            check_txn(accounts, caller, operation.request_txn)


def check_delete(accounts: Accounts, caller: Caller, request: DeleteRangeRequest) -> None:
    """Check a delete, which also needs read access if it returns the deleted values."""
    require_keys(accounts, caller, WRITE, request.key, request.range_end)
    if request.prev_kv:
        require_keys(accounts, caller, READ, request.key, request.range_end)


def check_lease(
    accounts: Accounts,
    leases: Leases,
    caller: Caller,
    lease_id: int,
    kind: PermissionType = WRITE,
) -> None:
    """Check access to every key attached to a lease."""
    if not has_role(accounts, caller, ROOT):
        for key in leases.keys_of(lease_id):
            require_keys(accounts, caller, kind, key)


def require_keys(
    accounts: Accounts, caller: Caller, kind: PermissionType, key: bytes, range_end: bytes = b""
) -> None:
    """Require read or write access to a key range."""
    user = accounts.users.get(text_to_bytes(caller.name))
    keys = key_range(key, range_end)
    is_permitted = user is not None and (
        ROOT in user.roles or allow(accounts.roles_of(user), kind, keys)
    )
    require(ACCESS, AccessFacts(caller, accounts.revision, kind, keys, is_permitted))


def require_root(accounts: Accounts, caller: Caller) -> None:
    """Require the root role, if authentication is enabled."""
    if accounts.enabled:
        require(ADMINISTER, AdminFacts(caller.name, has_role(accounts, caller, ROOT)))


def has_role(accounts: Accounts, caller: Caller, role: str) -> bool:
    """Whether the client is a user with this role."""
    user = accounts.users.get(text_to_bytes(caller.name))
    return user is not None and role in user.roles


def make_caller(accounts: Accounts, name: str) -> Caller:
    """Build a `Caller` at the current auth revision. An empty name means anonymous."""
    return Caller(name, accounts.revision) if name and accounts.enabled else ANONYMOUS


def root_caller(accounts: Accounts) -> Caller:
    """The caller for a member's internal requests, such as revoking an expired lease."""
    return make_caller(accounts, ROOT)
