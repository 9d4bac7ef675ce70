"""etcd's fixes to access control. `test_server` repeats the main cases on a running server."""

import pytest

from learnetcd.etcd.store_v3 import access, admission
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.errors import (
    AUTH_INVALID_MANAGEMENT,
    AUTH_OLD_REVISION,
    PERMISSION_DENIED,
    USER_EMPTY,
    RpcError,
)
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from tests.etcd.history.clusters import V3Cluster, txn
from tests.etcd.store_v3.accounts import READ, WRITE, AuthenticatedStore

LEASE = 7
USERS = ("", "reader", "writer", "stranger", "root")


@pytest.fixture
def store():
    """The key k has a lease. One user may read k, one may write it, and one may write only x."""
    store = AuthenticatedStore(
        reader=[(READ, b"k")], writer=[(WRITE, b"k")], stranger=[(WRITE, b"x")]
    )
    store.apply_ok(LeaseGrantRequest(60, LEASE), "root")
    store.apply_ok(PutRequest(b"k", b"secret", lease=LEASE), "root")
    return store


def error_of(store, user, request):
    """The status with which a server rejects a user's request, or None."""
    caller = access.make_caller(store.accounts, user)
    try:
        admission.check(store.mvcc, caller, request)
        access.check(store.accounts, store.leases, caller, request)
    except RpcError as raised:
        return raised.status
    return None


def permitted_users(store, request):
    errors = {user: error_of(store, user, request) for user in USERS}
    assert errors[""] == USER_EMPTY
    assert {errors[user] for user in USERS[1:]} <= {None, PERMISSION_DENIED}
    return [user for user in USERS if errors[user] is None]


@pytest.mark.parametrize(
    ("message", "users"),
    [
        (CompactionRequest(2), ["root"]),
        (AlarmRequest(AlarmAction.ACTIVATE, 1, AlarmType.NOSPACE), ["root"]),
        (AlarmRequest(AlarmAction.DEACTIVATE, 1, AlarmType.NOSPACE), ["root"]),
        (AlarmRequest(AlarmAction.GET), USERS[1:]),
        (LeaseGrantRequest(60), USERS[1:]),
        (LeaseRevokeRequest(LEASE + 1), USERS[1:]),
        (LeaseTimeToLiveRequest(LEASE), USERS[1:]),
        (LeaseKeepAliveRequest(LEASE), ["writer", "root"]),
        (LeaseLeasesRequest(), ["reader", "root"]),
    ],
)
def test_compaction_alarms_and_leases_need_permission(store, message, users):
    """3.4.42, CVE-2026-33413; 3.4.43, #21551."""
    assert permitted_users(store, message) == list(users)


@pytest.mark.parametrize(
    ("operation", "users"),
    [
        (RangeRequest(b"k"), ["reader", "root"]),
        (PutRequest(b"k"), ["writer", "root"]),
        (DeleteRangeRequest(b"k"), ["writer", "root"]),
    ],
)
def test_a_nested_transaction_needs_permission(store, operation, users):
    """3.4.42, CVE-2026-33343."""
    assert permitted_users(store, txn(txn(operation))) == users


@pytest.mark.parametrize("put", [PutRequest(b"k", prev_kv=True), PutRequest(b"x", lease=LEASE)])
def test_a_put_in_a_transaction_needs_permission_for_prev_kv_and_its_lease(store, put):
    """3.4.44, #21683 and #21688."""
    for request in (put, txn(put), txn(txn(put))):
        assert permitted_users(store, request) == ["root"]


@pytest.mark.parametrize(
    ("user", "message"),
    [("", CompactionRequest(2)), ("writer", txn(PutRequest(b"k", prev_kv=True)))],
)
def test_entry_proposed_by_an_older_member_is_applied_without_the_new_checks(store, user, message):
    assert error_of(store, user, message) is not None
    assert not isinstance(store.request_as(message, user), RpcError)


def test_an_admitted_transaction_fails_if_a_permission_is_revoked_before_it_is_applied(store):
    caller = access.make_caller(store.accounts, "writer")
    store.apply_ok(auth.AuthRoleRevokePermissionRequest("reader", b"k"), "root")
    assert store.request_as(txn(PutRequest(b"k")), caller).status == AUTH_OLD_REVISION


def test_the_keys_of_a_lease_are_listed_only_for_their_readers(store):
    """3.4.26, #15814, CVE-2023-32082."""
    response = LeaseTimeToLiveResponse(ID=LEASE, keys=(b"k",))
    assert permitted_users(store, response) == ["reader", "root"]


def test_permission_for_one_key_does_not_allow_watching_all_keys_after_it(store):
    """3.5.33."""
    assert permitted_users(store, WatchCreateRequest(b"k")) == ["reader", "root"]
    assert permitted_users(store, WatchCreateRequest(b"k", b"\0")) == ["root"]


@pytest.mark.parametrize(
    ("key", "range_end", "error"),
    [
        *[(key, end, AUTH_INVALID_MANAGEMENT) for key, end in [(b"", b""), (b"", b"\0")]],
        *[(b"b", end, AUTH_INVALID_MANAGEMENT) for end in (b"a", b"b")],
        *[(b"b", end, None) for end in (b"", b"\0", b"c")],
    ],
)
def test_a_permission_for_an_empty_range_is_rejected(store, key, range_end, error):
    """3.4.25, #15621."""
    request = auth.AuthRoleGrantPermissionRequest("reader", auth.Permission(READ, key, range_end))
    assert error_of(store, "root", request) == error


def test_permissions_from_a_snapshot_apply_immediately_and_after_a_restart():
    """3.5.6, #14648; 3.5.5, #14409; 3.5.4, #13946; robustness #14571."""
    cluster = V3Cluster(snapshot_entries=3, keep_entries=0)
    no_password = auth.UserAddOptions(no_password=True)
    cluster.isolated = {3}
    for request in (
        *(auth.AuthUserAddRequest(name, options=no_password) for name in ("root", "writer")),
        auth.AuthUserGrantRoleRequest("root", "root"),
        auth.AuthRoleAddRequest("r"),
        auth.AuthRoleGrantPermissionRequest("r", auth.Permission(WRITE, b"k")),
        auth.AuthUserGrantRoleRequest("writer", "r"),
    ):
        cluster.call(request)
    cluster.isolate_until_snapshot(3, auth.AuthEnableRequest())
    writer = access.make_caller(cluster.store(1).accounts, "writer")
    for revision in (2, 3):
        cluster.heartbeat(3)
        assert cluster.call(PutRequest(b"k"), 3, writer).header.revision == revision
        assert cluster.call(PutRequest(b"x"), 3, writer) == PERMISSION_DENIED
        assert cluster.store(3).digest() == cluster.store(1).digest()
        cluster.start(3)
