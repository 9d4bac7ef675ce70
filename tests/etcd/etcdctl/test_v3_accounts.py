"""Users of the v3 API over sockets: by password, by token and by certificate."""

import json
import shutil
from urllib.request import Request

import pytest

from tests.etcd.etcdctl.running import run
from tests.etcd.etcdctl.test_v3_locks import start_ctl
from tests.support.certificates import SecureCluster, pki
from tests.support.openers import ANY_STATUS_OPENER
from tests.support.processes import OURS
from tests.support.waiting import wait_until

ROOT, ALICE = "--user=root:secret", "--user=alice:wonderland"


def ctl(url, *args):
    return run("--endpoints", url, *args, ETCDCTL_API="3")


def ctl_ok(url, *args):
    result = ctl(url, *args)
    assert result.code == 0, result.err
    return result.out


@pytest.fixture(scope="module")
def url(our_cluster):
    """A server with the user alice, who may do what she wants below `alice/`."""
    url = our_cluster.clients[0]
    ctl_ok(url, "user", "add", "root:secret")
    ctl_ok(url, "auth", "enable")
    add_alice(url, ROOT)
    return url


def add_alice(url, *root):
    ctl_ok(url, *root, "user", "add", "alice:wonderland")
    ctl_ok(url, *root, "role", "add", "r")
    ctl_ok(url, *root, "role", "grant-permission", "r", "readwrite", "alice/", "--prefix")
    ctl_ok(url, *root, "user", "grant-role", "alice", "r")


def post_json(url, path, body, **headers):
    """A status, and what was said, by the gateway."""
    request = Request(f"{url}/v3/{path}", json.dumps(body).encode(), headers)
    with ANY_STATUS_OPENER.open(request) as response:
        return response.status, json.loads(response.readline())


def test_a_client_that_waits_for_a_lock_gets_a_new_token(url):
    ctl_ok(url, ALICE, "put", "alice/q/first", "")
    with start_ctl(url, ALICE, "lock", "--ttl=600", "alice/q") as waiter:
        listing = ("get", "--prefix", "--keys-only", "alice/q/")
        wait_until(lambda: len(ctl_ok(url, ROOT, *listing).split()) == 2, "it waits")
        args = ("--endpoints", url, ROOT, "user", "passwd", "--interactive=false", "alice")
        assert run(*args, stdin=b"wonderland\n", ETCDCTL_API="3").code == 0  # ends her tokens
        ctl_ok(url, ROOT, "del", "alice/q/first")
        assert waiter.stdout.readline().startswith("alice/q/")


def test_lock_is_subject_to_the_user_permissions(url):
    ctl_ok(url, ALICE, "lock", "alice/db", "true")
    result = ctl(url, ALICE, "lock", "bob/db", "true")
    assert (result.code, "permission denied" in result.err) == (1, True)


def test_token_is_rejected_after_a_password_change(url):
    ctl_ok(url, ROOT, "user", "add", "carol:old")
    _, body = post_json(url, "auth/authenticate", {"name": "carol", "password": "old"})
    payload = {"name": "carol"}
    assert post_json(url, "auth/user/get", payload, Authorization=body["token"])[0] == 200
    run("--endpoints", url, ROOT, "user", "passwd", "carol", stdin=b"new\nnew\n", ETCDCTL_API="3")
    status, body = post_json(url, "auth/user/get", payload, Authorization=body["token"])
    assert (status, body["error"]) == (401, "etcdserver: invalid auth token")


def cancel_reason(url, token):
    headers = {"Authorization": token} if token else {}
    status, body = post_json(url, "watch", {"create_request": {"key": "YQ=="}}, **headers)
    assert status == 200
    return body["result"]["cancel_reason"]


@pytest.mark.parametrize("token", ["nonsense", "abc.1", "."])
def test_watch_with_an_invalid_token_is_cancelled_as_unauthenticated(url, token):
    expected = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token"
    assert cancel_reason(url, token) == expected


def test_watch_without_a_token_is_cancelled(url):
    expected = "rpc error: code = InvalidArgument desc = etcdserver: user name is empty"
    assert cancel_reason(url, "") == expected


def test_a_watcher_of_a_known_user_without_the_permission_is_denied(url):
    _, body = post_json(url, "auth/authenticate", {"name": "alice", "password": "wonderland"})
    expected = "rpc error: code = PermissionDenied desc = etcdserver: permission denied"
    assert cancel_reason(url, body["token"]) == expected


@pytest.mark.parametrize(
    "args", [("snapshot", "save", "file"), ("defrag",), ("member", "remove", "7")]
)
def test_cluster_wide_operations_require_root(url, args, tmp_path):
    args = [str(tmp_path / arg) if arg == "file" else arg for arg in args]
    result = ctl(url, ALICE, *args)
    assert result.code
    assert "permission denied" in result.err


def test_unknown_permission_type_is_listed_but_grants_nothing(url):
    ctl_ok(url, ROOT, "role", "add", "later")
    _, body = post_json(url, "auth/authenticate", {"name": "root", "password": "secret"})
    permission = {"name": "later", "perm": {"permType": 77, "key": "YQ=="}}
    assert post_json(url, "auth/role/grant", permission, Authorization=body["token"])[0] == 200
    assert ctl_ok(url, ROOT, "role", "get", "later") == "Role later\nKV Read:\nKV Write:\n"
    assert '"PermType" :  77\n' in ctl_ok(url, ROOT, "role", "get", "later", "-w", "fields")


def test_listing_lease_keys_requires_read_permission(url):
    lease = ctl_ok(url, ROOT, "lease", "grant", "100").split()[1]
    ctl_ok(url, ROOT, "put", "secret", "1", f"--lease={lease}")
    assert "attached keys([secret])" in ctl_ok(url, ROOT, "lease", "timetolive", lease, "--keys")
    assert "permission denied" in ctl(url, ALICE, "lease", "timetolive", lease, "--keys").err
    assert "remaining" in ctl_ok(url, ALICE, "lease", "timetolive", lease)


def test_client_certificate_identifies_the_user(tmp_path):
    secure = SecureCluster(tmp_path, [OURS], peers="http")
    try:
        secure.wait_until_serving()

        def cert_flags(name):
            files = {"--cacert": "ca", "--cert": name, "--key": f"{name}-key"}
            return [f"{flag}={pki()}/{file}.pem" for flag, file in files.items()]

        url = secure.clients[0]
        ctl_ok(url, *cert_flags("client"), "user", "add", "root", "--no-password")
        ctl_ok(url, *cert_flags("client"), "auth", "enable")
        add_alice(url, *cert_flags("root"))
        assert ctl_ok(url, *cert_flags("alice"), "put", "alice/x", "1") == "OK\n"
        assert "permission denied" in ctl(url, *cert_flags("alice"), "put", "x", "1").err
        assert "permission denied" in ctl(url, *cert_flags("client"), "put", "x", "1").err
        assert ctl_ok(url, *cert_flags("client"), ALICE, "put", "alice/x", "1") == "OK\n"
    finally:
        secure.stop()
        shutil.rmtree(tmp_path)
