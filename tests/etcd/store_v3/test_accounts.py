"""Users and roles: what no recorded case of etcd shows."""

import bcrypt
import pytest

from learnetcd.etcd.store_v3 import Mvcc, account_rules
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.store_v3.buckets import changes, load
from learnetcd.etcd.store_v3.errors import NAME_TOO_LONG
from learnetcd.etcd.tracing import Rule
from learnetcd.etcd.wire.rpcpb import auth, errors, kv
from learnetcd.etcd.wire.rpcpb.internal import InternalAuthenticateRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType
from tests.etcd.store_v3.accounts import READ, WRITE, AuthenticatedStore

RULES = [rule for rule in vars(account_rules).values() if isinstance(rule, Rule)]


def is_rejected_with(status, response):
    """An answer is an error, and can say why."""
    assert isinstance(response, errors.RpcError), response
    assert response.status == status
    assert response.because()
    return True


# --- users and roles ----------------------------------------------------------------------------


def test_auth_revision_rises_only_on_real_changes():
    store = AuthenticatedStore(alice=[])
    before = store.accounts.revision
    store.apply_ok(auth.AuthUserGrantRoleRequest("alice", "alice"), "root")  # she has it
    store.apply_ok(auth.AuthEnableRequest(), "root")
    store.apply_ok(auth.AuthUserListRequest(), "root")
    assert store.accounts.revision == before
    store.apply_ok(auth.AuthUserRevokeRoleRequest("alice", "alice"), "root")
    assert store.accounts.revision == before + 1


def test_root_cannot_be_removed_while_authentication_is_enabled():
    store = AuthenticatedStore()
    for request in (
        auth.AuthUserDeleteRequest("root"),
        auth.AuthUserRevokeRoleRequest("root", "root"),
        auth.AuthRoleDeleteRequest("root"),
    ):
        assert is_rejected_with(errors.AUTH_INVALID_MANAGEMENT, store.request_as(request, "root"))
    store.apply_ok(auth.AuthDisableRequest(), "root")
    store.apply_ok(auth.AuthUserDeleteRequest("root"))


def test_deleted_role_is_revoked_from_all_users():
    store = AuthenticatedStore(alice=[(READ, b"a")])
    store.apply_ok(auth.AuthRoleDeleteRequest("alice"), "root")
    store.apply_ok(auth.AuthRoleAddRequest("alice"), "root")
    assert store.apply_ok(auth.AuthUserGetRequest("alice"), "root").roles == ()


def test_plaintext_password_gets_the_same_hash_on_all_members():
    request, stores = (
        auth.AuthUserAddRequest("alice", "secret"),
        (AuthenticatedStore(), AuthenticatedStore()),
    )
    for store in stores:
        store.apply_ok(request, "root")
    first, second = (store.accounts.user("alice").password for store in stores)
    assert first == second
    assert bcrypt.checkpw(b"secret", first)


def test_same_password_hashes_differently_for_two_users():
    store = AuthenticatedStore()
    for name in ("alice", "bob"):
        store.apply_ok(auth.AuthUserAddRequest(name, "secret"), "root")
    assert store.accounts.user("alice").password != store.accounts.user("bob").password


def test_name_too_long_for_the_database_is_rejected():
    store = AuthenticatedStore()
    store.apply_ok(auth.AuthRoleAddRequest("x" * 32_768), "root")
    assert is_rejected_with(
        NAME_TOO_LONG, store.request_as(auth.AuthRoleAddRequest("x" * 32_769), "root")
    )


def test_a_user_without_a_password_gets_no_token():
    store = AuthenticatedStore(alice=[])
    request = InternalAuthenticateRequest("alice", simple_token="abc")
    assert is_rejected_with(errors.AUTH_FAILED, store.request_as(request))


def test_token_ends_with_the_index_of_its_entry():
    store = AuthenticatedStore()
    store.apply_ok(auth.AuthUserAddRequest("alice", hashedPassword="YQ=="), "root")
    response = store.apply_ok(InternalAuthenticateRequest("alice", simple_token="abc"))
    assert response.token == f"abc.{store.consistent_index}"


def test_fork_is_unaffected_by_later_account_changes():
    store = AuthenticatedStore(alice=[])
    fork = store.fork()
    store.apply_ok(auth.AuthUserDeleteRequest("alice"), "root")
    assert fork.accounts.user("alice")
    assert fork.digest() != store.digest()


def test_database_file_stores_users_and_roles():
    store = AuthenticatedStore(alice=[(READ, b"a", b"c"), (WRITE, b"b")])
    file = {}
    for bucket, key, value in changes(store.mvcc):
        file.setdefault(bucket, {})[key] = value
    read = load({bucket: sorted(pairs.items()) for bucket, pairs in file.items()})
    assert read.digest() == store.digest()


def test_store_with_only_users_is_not_new():
    store = Mvcc()
    assert store.is_new
    assert not AuthenticatedStore().is_new


# --- what users may do --------------------------------------------------------------------------


def put(key, **options):
    return kv.PutRequest(key, **options)


def test_put_needs_write_permission_and_prev_kv_needs_read_permission():
    store = AuthenticatedStore(alice=[(WRITE, b"a")])
    store.apply_ok(put(b"a"), "alice")
    assert is_rejected_with(
        errors.PERMISSION_DENIED, store.request_as(put(b"a", prev_kv=True), "alice")
    )
    assert is_rejected_with(errors.PERMISSION_DENIED, store.request_as(put(b"b"), "alice"))


def test_anonymous_client_is_rejected():
    store = AuthenticatedStore()
    assert is_rejected_with(errors.USER_EMPTY, store.request_as(put(b"a")))
    assert is_rejected_with(errors.USER_EMPTY, store.request_as(auth.AuthUserListRequest()))


def test_request_with_an_old_auth_revision_is_rejected():
    """Its name may be another user's by now."""
    store = AuthenticatedStore(alice=[(WRITE, b"a")])
    before = Caller("alice", store.accounts.revision)
    store.apply_ok(auth.AuthRoleAddRequest("new"), "root")
    assert is_rejected_with(errors.AUTH_OLD_REVISION, store.request_as(put(b"a"), before))
    store.apply_ok(put(b"a"), "alice")


def test_using_a_lease_needs_write_permission_for_all_its_keys():
    store = AuthenticatedStore(alice=[(WRITE, b"a")])
    store.apply_ok(LeaseGrantRequest(60, 7))
    store.apply_ok(put(b"a", lease=7), "alice")
    store.apply_ok(put(b"b", lease=7), "root")
    assert is_rejected_with(
        errors.PERMISSION_DENIED, store.request_as(LeaseRevokeRequest(7), "alice")
    )
    assert is_rejected_with(errors.PERMISSION_DENIED, store.request_as(put(b"a", lease=7), "alice"))
    store.apply_ok(LeaseRevokeRequest(7), "root")


@pytest.mark.parametrize(
    "operation",
    [
        kv.RequestOp(request_range=kv.RangeRequest(b"b")),
        kv.RequestOp(request_put=put(b"b")),
        kv.RequestOp(request_delete_range=kv.DeleteRangeRequest(b"a", b"c")),
        kv.RequestOp(request_delete_range=kv.DeleteRangeRequest(b"w", prev_kv=True)),
    ],
    ids=lambda operation: str(kv.TxnRequest(success=(operation,)).encode().hex()),
)
def test_a_transaction_needs_all_rights_also_for_the_branch_that_is_not_taken(operation):
    store = AuthenticatedStore(alice=[(READ, b"a"), (WRITE, b"a"), (WRITE, b"w")])
    permitted = kv.RequestOp(request_put=put(b"a"))
    nested = kv.RequestOp(request_txn=kv.TxnRequest(failure=(operation,)))
    assert is_rejected_with(
        errors.PERMISSION_DENIED, store.request_as(kv.TxnRequest((), (permitted, nested)), "alice")
    )
    assert store.keys.get(b"a") is None
    store.apply_ok(kv.TxnRequest((), (permitted,)), "alice")


def test_comparison_needs_read_permission():
    store = AuthenticatedStore(alice=[(WRITE, b"a")])
    compare = kv.Compare(target=kv.CompareTarget.VERSION, key=b"a", version=0)
    request = kv.TxnRequest((compare,), (kv.RequestOp(request_put=put(b"a")),))
    assert is_rejected_with(errors.PERMISSION_DENIED, store.request_as(request, "alice"))


def test_user_may_get_only_its_own_account_and_roles():
    store = AuthenticatedStore(alice=[], bob=[])
    store.apply_ok(auth.AuthUserGetRequest("alice"), "alice")
    store.apply_ok(auth.AuthRoleGetRequest("alice"), "alice")
    assert is_rejected_with(
        errors.PERMISSION_DENIED, store.request_as(auth.AuthUserGetRequest("bob"), "alice")
    )
    assert is_rejected_with(
        errors.PERMISSION_DENIED, store.request_as(auth.AuthRoleGetRequest("bob"), "alice")
    )


def test_alarm_does_not_bypass_authentication():
    """In etcd 3.4.23, every client may do everything then."""
    store = AuthenticatedStore()
    store.apply_ok(AlarmRequest(AlarmAction.ACTIVATE, 1, AlarmType.NOSPACE))
    assert is_rejected_with(errors.USER_EMPTY, store.request_as(kv.DeleteRangeRequest(b"a")))


# --- the rules ----------------------------------------------------------------------------------


def test_control_characters_in_a_name_are_escaped_in_errors():
    store = AuthenticatedStore()
    response = store.request_as(auth.AuthUserGetRequest("\x1b[2Jeve"), "root")
    assert is_rejected_with(errors.USER_NOT_FOUND, response)
    assert response.because().isprintable()


def test_each_auth_rule_clause_has_an_error():
    assert {clause.name for rule in RULES for clause in rule.clauses} == set(account_rules.ERRORS)
