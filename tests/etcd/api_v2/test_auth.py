"""Users, roles and what they may do.

What is compared with etcd's own answers is in tests/etcd/conformance and tests/oracle. Here is what
no case says, and what must hold of every account.
"""

import base64
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v2 import accounts
from learnetcd.etcd.api_v2.accounts import Permissions, matches
from learnetcd.etcd.api_v2.credentials import parse_basic_auth
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, SlowWork
from learnetcd.etcd.member.request import AuthRequest, KeyRequest, Method
from learnetcd.etcd.server.secure.passwords import Bcrypt
from tests.etcd.api_v2.in_memory_server import FakeClient, InMemoryServer, ReversingHasher

USERS, ROLES = "/v2/auth/users", "/v2/auth/roles"


@pytest.fixture
def server():
    return InMemoryServer(passwords=ReversingHasher())


def basic_auth(user: str) -> str:
    return f"Basic {base64.b64encode(user.encode()).decode()}"


def put(server: InMemoryServer, path: str, credentials: str = "", **fields: object) -> FakeClient:
    headers = {"authorization": basic_auth(credentials)} if credentials else {}
    return server.request("PUT", path, body=json.dumps(fields).encode(), **headers)


def enable_auth(server: InMemoryServer, read: list[str], write: list[str] | None = None) -> None:
    """Accounts for root and alice; guests may do nothing."""
    kv = {"kv": {"read": read, "write": write or []}}
    put(server, f"{ROLES}/clerk", role="clerk", permissions=kv)
    put(server, f"{ROLES}/guest", role="guest")
    put(server, f"{USERS}/root", user="root", password="rootpw")
    put(server, f"{USERS}/alice", user="alice", password="alicepw", roles=["clerk"])
    assert server.request("PUT", "/v2/auth/enable").status == 200


def key_request(
    server: InMemoryServer,
    method: str,
    path: str,
    query: str = "",
    credentials: str = "alice:alicepw",
) -> FakeClient:
    headers = {"authorization": basic_auth(credentials)} if credentials else {}
    return server.request(method, f"/v2/keys{path}", query, **headers)


# -- what is kept -----------------------------------------------------------------------------


def test_accounts_are_stored_in_the_format_of_etcd(server: InMemoryServer):
    enable_auth(server, ["/pub/*"])
    store = server.member.store
    assert accounts.stored_value(store, "/enabled") == "true"
    assert accounts.stored_value(store, "/users/alice") == (
        '{"user":"alice","password":"wpecila","roles":["clerk"]}'
    )
    assert accounts.stored_value(store, "/roles/clerk") == (
        '{"role":"clerk","permissions":{"kv":{"read":["/pub/*"],"write":[]}}}'
    )


def test_stored_accounts_are_not_reachable_through_the_keys_api(server: InMemoryServer):
    enable_auth(server, ["/*"])
    for path in ("/../2/users/alice", "/2/users/alice", "/%2e%2e/2/users"):
        assert key_request(server, "GET", path, credentials="root:rootpw").status in {301, 404}
    listed = key_request(server, "GET", "/", "recursive=true", credentials="root:rootpw").body
    assert b"alice" not in listed


def test_trace_events_contain_no_password_or_hash(server: InMemoryServer):
    events = []
    server.member.tracer = lambda member, event: events.append(repr(event) + str(event))
    enable_auth(server, ["/*"])
    put(server, f"{USERS}/alice", credentials="root:rootpw", user="alice", password="another-one")
    assert events
    for secret in ("wpecila", "alicepw", "eno-rehtona", "another-one", "wptoor"):
        assert not [event for event in events if secret in event]


def test_auth_request_string_hides_its_value():
    request = AuthRequest(KeyRequest(Method.PUT, "/users/x", '{"password":"hush"}'))
    assert "hush" not in repr(request)
    assert str(request) == "put /2/users/x"


# -- who may ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("pattern", "key", "matches_key", "matches_recursively"),
    [
        ("/pub/*", "/pub/a", True, True),
        ("/pub/*", "/pub/", True, True),
        ("/pub/*", "/pub", False, False),
        ("/pub*", "/public", True, True),
        ("/one", "/one", True, False),
        ("/one", "/one/a", False, False),
        ("*", "", True, True),
        ("", "", False, False),
        ("", "/x", False, False),
    ],
)
def test_permission_pattern_matches_keys(
    pattern: str, key: str, matches_key: bool, matches_recursively: bool
):
    assert matches(pattern, key, recursive=False) is matches_key
    assert matches(pattern, key, recursive=True) is matches_recursively


@given(st.text("/ab*"), st.text("/ab*"))
def test_recursive_permission_implies_permission_for_each_key(pattern: str, key: str):
    rights = Permissions((pattern,), None)
    if rights.allow(key, recursive=True, write=False):
        assert rights.allow(key, recursive=False, write=False)
        assert rights.allow(f"{key}/below", recursive=False, write=False)
    assert not rights.allow(key, recursive=False, write=True)


def test_read_permission_does_not_allow_writes(server: InMemoryServer):
    enable_auth(server, ["/pub/*"])
    assert key_request(server, "GET", "/pub/x").status == 404
    for method in ("PUT", "POST", "DELETE"):
        assert key_request(server, method, "/pub/x").status == 401


def test_wrong_credentials_are_rejected(server: InMemoryServer):
    enable_auth(server, ["/*"])
    for wrong in ("alice:rootpw", "root:alicepw", "alice:", "alice", ":", ":rootpw"):
        assert key_request(server, "GET", "/x", credentials=wrong).status == 401
    assert key_request(server, "GET", "/x", credentials="").status == 401


def test_user_deleted_during_the_password_check_is_rejected(server: InMemoryServer):
    enable_auth(server, ["/*"])
    header = basic_auth("alice:alicepw")
    result = server.api.handle(HttpRequest("GET", "/v2/keys/x", "", {"authorization": header}, b""))
    assert isinstance(result, SlowWork)
    resume = result.work()
    server.request("DELETE", f"{USERS}/alice", authorization=basic_auth("root:rootpw"))
    response = resume()
    assert isinstance(response, HttpResponse)
    assert response.status == 401


def test_deleted_role_grants_nothing(server: InMemoryServer):
    enable_auth(server, ["/*"])
    assert key_request(server, "GET", "/x").status == 404
    header = basic_auth("root:rootpw")
    assert server.request("DELETE", f"{ROLES}/clerk", authorization=header).status == 200
    assert key_request(server, "GET", "/x").status == 401


def test_guests_are_rejected_after_the_guest_role_is_deleted(server: InMemoryServer):
    enable_auth(server, ["/*"])
    assert key_request(server, "PUT", "/x", credentials="").status == 401
    header = basic_auth("root:rootpw")
    assert server.request("DELETE", f"{ROLES}/guest", authorization=header).status == 200
    for method in ("GET", "PUT", "DELETE"):
        assert key_request(server, method, "/x", credentials="").status == 401


def test_all_72_bytes_of_a_password_are_checked():
    """To as many as bcrypt looks at: 72."""
    passwords = Bcrypt(cost=4)
    prefix = "p" * 71
    hashed = passwords.hash_password(f"{prefix}a")
    assert passwords.matches(f"{prefix}a", hashed)
    for other in (f"{prefix}b", prefix, "", f"{prefix}A"):
        assert not passwords.matches(other, hashed)


def test_only_root_can_manage_members_and_accounts(server: InMemoryServer):
    enable_auth(server, ["/*"], ["/*"])
    clerk = basic_auth("alice:alicepw")
    for method, path in (
        ("POST", "/v2/members"),
        ("DELETE", "/v2/members/1"),
        ("PUT", "/v2/members/1"),
        ("GET", USERS),
        ("GET", f"{USERS}/root"),
        ("PUT", f"{USERS}/alice"),
        ("DELETE", f"{ROLES}/clerk"),
        ("PUT", "/v2/auth/enable"),
        ("DELETE", "/v2/auth/enable"),
    ):
        for headers in ({}, {"authorization": clerk}):
            assert server.request(method, path, body=b"{}", **headers).status == 401
    assert (
        server.request("DELETE", "/v2/auth/enable", authorization=basic_auth("root:rootpw")).status
        == 200
    )
    assert server.request("GET", "/v2/keys/x").status == 404


def test_passwords_are_not_checked_while_auth_is_disabled():
    passwords = ReversingHasher()
    server = InMemoryServer(passwords=passwords)
    assert key_request(server, "GET", "/x", credentials="no:body").status == 404
    assert (
        put(server, f"{USERS}/root", credentials="no:body", user="root", password="x").status == 201
    )
    assert passwords.check_count == 0


@given(st.text(), st.text())
def test_parsing_any_authorization_header_does_not_raise(name: str, password: str):
    assert parse_basic_auth(name + password) is None
    if ":" not in name:
        encoded = base64.b64encode(f"{name}:{password}".encode()).decode()
        assert parse_basic_auth(f"bAsIc {encoded}") == (name, password)


# -- who watches --------------------------------------------------------------------------------


def start_watch(server: InMemoryServer, credentials: str = "alice:alicepw") -> FakeClient:
    watcher = key_request(
        server, "GET", "/pub/", "wait=true&recursive=true&stream=true", credentials=credentials
    )
    key_request(server, "PUT", "/pub/a", credentials="root:rootpw")
    assert len(watcher.notices) == 1
    return watcher


@pytest.mark.parametrize(
    "change",
    [
        (f"{USERS}/alice", {"user": "alice", "revoke": ["clerk"]}),
        (f"{USERS}/alice", {"user": "alice", "password": "another"}),
        (f"{ROLES}/clerk", {"role": "clerk", "revoke": {"kv": {"read": ["/pub/*"]}}}),
    ],
    ids=["her role", "her password", "the role's pattern"],
)
def test_watch_ends_when_its_user_loses_permission(server: InMemoryServer, change):
    enable_auth(server, ["/pub/*"])
    watcher = start_watch(server)
    assert put(server, change[0], credentials="root:rootpw", **change[1]).status == 200
    key_request(server, "PUT", "/pub/b", credentials="root:rootpw")
    assert len(watcher.notices) == 1
    assert watcher.is_finished
    assert len(server.member.watchers) == 0


def test_watch_ends_when_its_user_is_deleted(server: InMemoryServer):
    enable_auth(server, ["/pub/*"])
    watcher = start_watch(server)
    server.request("DELETE", f"{USERS}/alice", authorization=basic_auth("root:rootpw"))
    key_request(server, "PUT", "/pub/b", credentials="root:rootpw")
    assert watcher.is_finished
    assert len(watcher.notices) == 1


def test_watch_started_before_auth_was_enabled_has_guest_permissions(server: InMemoryServer):
    watcher = server.request("GET", "/v2/keys/x", "wait=true&stream=true")
    server.request("PUT", "/v2/keys/x")
    enable_auth(server, ["/*"])
    key_request(server, "PUT", "/x", credentials="root:rootpw")
    assert watcher.is_finished
    assert len(watcher.notices) == 1


def test_watch_continues_while_its_user_keeps_permission(server: InMemoryServer):
    enable_auth(server, ["/pub/*"])
    watcher = start_watch(server)
    put(server, f"{USERS}/alice", credentials="root:rootpw", user="alice", grant=["another"])
    key_request(server, "PUT", "/pub/b", credentials="root:rootpw")
    assert len(watcher.notices) == 2


# -- what a client may say ----------------------------------------------------------------------


@given(st.binary(max_size=40))
def test_arbitrary_body_returns_400(body: bytes):
    server = InMemoryServer(passwords=ReversingHasher())
    for path in (f"{USERS}/x", f"{ROLES}/x"):
        assert server.request("PUT", path, body=body).status == 400


@pytest.mark.parametrize(
    "text", ['"\\ud800"', '{"user":"a\\udfff","password":"\\ud83d"}', "[[" * 9999]
)
def test_lone_surrogates_and_deep_json_return_400(server: InMemoryServer, text: str):
    assert server.request("PUT", f"{USERS}/x", body=text.encode()).status == 400


def test_account_change_without_a_leader_returns_500():
    server = InMemoryServer((1, 2), passwords=ReversingHasher())
    response = put(server, f"{USERS}/root", user="root", password="x")
    server.wait(20_000)
    assert response.status == 500
    assert json.loads(response.body) == {"message": "Internal Server Error"}
