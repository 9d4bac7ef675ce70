"""Users of the v3 API over sockets: by password, by token and by certificate."""

import json
import shutil
from urllib.error import HTTPError
from urllib.request import Request

import pytest

from tests.certificates import SecureCluster, pki
from tests.conformance.clusters import wait_until
from tests.ctl.running import run
from tests.ctl.test_v3_locks import started
from tests.processes import OPENER, OURS

ROOT, ALICE = "--user=root:secret", "--user=alice:wonderland"


def ctl(url, *words):
    return run("--endpoints", url, *words, ETCDCTL_API="3")


def done(url, *words):
    ended = ctl(url, *words)
    assert ended.code == 0, ended.err
    return ended.out


@pytest.fixture(scope="module")
def url(ours):
    """A server with the user alice, who may do what she wants below `alice/`."""
    url = ours.clients[0]
    done(url, "user", "add", "root:secret")
    done(url, "auth", "enable")
    add_alice(url, ROOT)
    return url


def add_alice(url, *root):
    done(url, *root, "user", "add", "alice:wonderland")
    done(url, *root, "role", "add", "r")
    done(url, *root, "role", "grant-permission", "r", "readwrite", "alice/", "--prefix")
    done(url, *root, "user", "grant-role", "alice", "r")


def asked(url, path, body, **headers):
    """A status, and what was said, by the gateway."""
    request = Request(f"{url}/v3/{path}", json.dumps(body).encode(), headers)
    try:
        with OPENER.open(request) as response:
            return response.status, json.loads(response.readline())
    except HTTPError as error:
        return error.code, json.loads(error.read())


def test_a_client_that_waits_for_a_lock_gets_a_new_token(url):
    done(url, ALICE, "put", "alice/q/first", "")
    with started(url, ALICE, "lock", "--ttl=600", "alice/q") as waiter:
        listing = ("get", "--prefix", "--keys-only", "alice/q/")
        wait_until(lambda: len(done(url, ROOT, *listing).split()) == 2, "it waits", str)
        words = ("--endpoints", url, ROOT, "user", "passwd", "--interactive=false", "alice")
        assert run(*words, stdin=b"wonderland\n", ETCDCTL_API="3").code == 0  # ends her tokens
        done(url, ROOT, "del", "alice/q/first")
        assert waiter.stdout.readline().startswith("alice/q/")


def test_a_lock_is_taken_in_the_name_of_its_user(url):
    done(url, ALICE, "lock", "alice/db", "true")
    ended = ctl(url, ALICE, "lock", "bob/db", "true")
    assert (ended.code, "permission denied" in ended.err) == (1, True)


def test_a_token_is_refused_when_the_password_has_changed(url):
    done(url, ROOT, "user", "add", "carol:old")
    _, said = asked(url, "auth/authenticate", {"name": "carol", "password": "old"})
    mine = {"name": "carol"}
    assert asked(url, "auth/user/get", mine, Authorization=said["token"])[0] == 200
    run("--endpoints", url, ROOT, "user", "passwd", "carol", stdin=b"new\nnew\n", ETCDCTL_API="3")
    status, said = asked(url, "auth/user/get", mine, Authorization=said["token"])
    assert (status, said["error"]) == (401, "etcdserver: invalid auth token")


def cancel_reason(url, token):
    headers = {"Authorization": token} if token else {}
    status, said = asked(url, "watch", {"create_request": {"key": "YQ=="}}, **headers)
    assert status == 200
    return said["result"]["cancel_reason"]


@pytest.mark.parametrize("token", ["nonsense", "abc.1", "."])
def test_a_watcher_with_an_unknown_or_expired_token_learns_that_it_needs_a_new_one(url, token):
    expected = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token"
    assert cancel_reason(url, token) == expected


def test_a_watcher_without_a_token_learns_that_it_must_authenticate(url):
    expected = "rpc error: code = InvalidArgument desc = etcdserver: user name is empty"
    assert cancel_reason(url, "") == expected


def test_a_watcher_of_a_known_user_without_the_permission_is_denied(url):
    _, said = asked(url, "auth/authenticate", {"name": "alice", "password": "wonderland"})
    expected = "rpc error: code = PermissionDenied desc = etcdserver: permission denied"
    assert cancel_reason(url, said["token"]) == expected


@pytest.mark.parametrize(
    "words", [("snapshot", "save", "file"), ("defrag",), ("member", "remove", "7")]
)
def test_what_concerns_all_keys_or_members_is_for_root(url, words, tmp_path):
    words = [str(tmp_path / word) if word == "file" else word for word in words]
    ended = ctl(url, ALICE, *words)
    assert ended.code
    assert "permission denied" in ended.err


def test_a_permission_that_a_later_release_may_know_is_shown_and_opens_nothing(url):
    done(url, ROOT, "role", "add", "later")
    _, said = asked(url, "auth/authenticate", {"name": "root", "password": "secret"})
    permission = {"name": "later", "perm": {"permType": 77, "key": "YQ=="}}
    assert asked(url, "auth/role/grant", permission, Authorization=said["token"])[0] == 200
    assert done(url, ROOT, "role", "get", "later") == "Role later\nKV Read:\nKV Write:\n"
    assert '"PermType" :  77\n' in done(url, ROOT, "role", "get", "later", "-w", "fields")


def test_only_those_who_may_read_the_keys_of_a_lease_are_told_them(url):
    lease = done(url, ROOT, "lease", "grant", "100").split()[1]
    done(url, ROOT, "put", "secret", "1", f"--lease={lease}")
    assert "attached keys([secret])" in done(url, ROOT, "lease", "timetolive", lease, "--keys")
    assert "permission denied" in ctl(url, ALICE, "lease", "timetolive", lease, "--keys").err
    assert "remaining" in done(url, ALICE, "lease", "timetolive", lease)


def test_a_certificate_says_who_its_client_is(tmp_path):
    secure = SecureCluster(tmp_path, [OURS], peers="http")
    try:
        secure.wait_until_they_serve()

        def by(name):
            files = {"--cacert": "ca", "--cert": name, "--key": f"{name}-key"}
            return [f"{flag}={pki()}/{file}.pem" for flag, file in files.items()]

        url = secure.clients[0]
        done(url, *by("client"), "user", "add", "root", "--no-password")
        done(url, *by("client"), "auth", "enable")
        add_alice(url, *by("root"))
        assert done(url, *by("alice"), "put", "alice/x", "1") == "OK\n"
        assert "permission denied" in ctl(url, *by("alice"), "put", "x", "1").err
        assert "permission denied" in ctl(url, *by("client"), "put", "x", "1").err
        assert done(url, *by("client"), ALICE, "put", "alice/x", "1") == "OK\n"
    finally:
        secure.end()
        shutil.rmtree(tmp_path)
