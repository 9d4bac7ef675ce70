"""What an attachment asks of an etcd, especially after a failure, and what it then says.

The etcd is a mock, because these are the responses of other versions and of rare moments.
"""

import http.server
import json
import queue
from base64 import b64encode
from collections import Counter
from contextlib import contextmanager, suppress

import pytest

from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.server.observe import etcd_observer
from learnetcd.etcd.server.observe.etcd_observer import HEALTH, V2_SELF, V2_WATCH, VARIABLES
from learnetcd.etcd.server.observe.gateway import AUTHENTICATE, MEMBERS, RANGE, STATUS, WATCH
from tests.stepping.session.real.test_attached import (
    attached_session,
    mock_server,
    narration_text,
    wait,
)
from tests.support.waiting import TIMEOUT_S, wait_until

pytestmark = pytest.mark.outside

ROOT = Credentials(username="root", password="secret")
LIST = "a range of keys"
COMMON_NAME = 400, "CommonName of client sending a request against gateway will be ignored"


@pytest.fixture(autouse=True)
def quick_polls(monkeypatch):
    monkeypatch.setattr("learnetcd.etcd.server.observe.trace_client.RESPONSE_TIMEOUT_S", TIMEOUT_S)
    for name in ("POLL_S", "RETRY_S", "SLOW_POLL_S"):
        monkeypatch.setattr(etcd_observer, name, 0.02)


def error(message, status=400):
    return status, {"message": f"etcdserver: {message}"}


def kv(key, value, revision):
    key, value = (b64encode(text.encode()).decode() for text in (key, value))
    return {"key": key, "value": value, "mod_revision": revision, "version": 1}


class Etcd:
    """One member with more keys than are listed. As in 3.6, every call needs the token, if any."""

    def __init__(self, token=""):
        self.token = token
        self.version = "3.6.5"
        self.raft = {"id": "a", "term": 2, "vote": "a", "lead": "a", "commit": 5, "applied": 5}
        self.raft |= {"raftState": "StateLeader", "progress": {}}
        self.kv = kv("a", "1", 2)
        self.overrides = {}
        self.requests = Counter()
        self.watch_results = queue.Queue()

    def respond(self, path, request, token):
        path = LIST if "range_end" in request else path
        self.requests[path] += 1
        if path in self.overrides:
            return self.overrides[path]
        if path.startswith("/v3/") and path != AUTHENTICATE and token != self.token:
            return error("invalid auth token", 401) if token else error("user name is empty")
        header = {"revision": self.kv["mod_revision"]}
        pages = {
            VARIABLES: {"cmdline": ["etcd", "--name=m1"], "raft.status": self.raft},
            "/version": {"etcdserver": self.version},
            AUTHENTICATE: {"token": self.token},
            STATUS: {"header": header},
            MEMBERS: {"members": [{"ID": "10", "name": "m1"}]},
            LIST: {"header": header, "kvs": [self.kv], "more": True},
            RANGE: {"header": header, "kvs": [self.kv]},
            WATCH: {"result": {"header": header, "created": True}},
        }
        return (200, pages[path]) if path in pages else (404, "not found")

    def serve_more_polls(self):
        goal = self.requests[VARIABLES] + 8
        wait_until(lambda: self.requests[VARIABLES] >= goal)


@contextmanager
def attached_to(etcd, credentials=None):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "{}")
            status, body = etcd.respond(self.path, request, self.headers["Authorization"] or "")
            with suppress(OSError):  # the session has been closed
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode() + b"\n")
                while (self.path, status) == (WATCH, 200) and (result := etcd.watch_results.get()):
                    self.wfile.write(json.dumps({"result": result}).encode() + b"\n")
                    if "canceled" in result:
                        break

        do_POST = do_GET

        def log_message(self, *_):
            """Be silent."""

    with mock_server(Handler) as url, attached_session(url, credentials=credentials) as session:
        session.show_values(is_shown=True)
        yield session
    for _ in range(etcd.requests[WATCH]):
        etcd.watch_results.put(None)


def member_of(session):
    return session.view().members[0]


def keys_of(session):
    return {key.key: key.versions[0].value for key in member_of(session).v3_store(9).keys}


def test_the_keys_are_listed_once_and_then_follow_the_watch():
    etcd = Etcd()
    with attached_to(etcd, ROOT) as session:
        etcd.watch_results.put({"events": [{"kv": kv("b", "2", 3)}]})
        wait(session, lambda: keys_of(session) == {"a": "1", "b": "2"})
        etcd.watch_results.put({"events": [{"type": "DELETE", "kv": kv("a", "", 4)}]})
        wait(session, lambda: keys_of(session) == {"b": "2"})
        assert "Only some keys" in member_of(session).store_note
    assert (etcd.requests[LIST], etcd.requests[AUTHENTICATE], etcd.requests[HEALTH]) == (1, 0, 0)


def test_a_compacted_watch_reports_its_gap_and_goes_on_without_listing_the_keys_again():
    etcd = Etcd()
    with attached_to(etcd) as session:
        etcd.kv = kv("a", "9", 9)
        etcd.watch_results.put({"canceled": True, "compact_revision": 8})
        wait(session, lambda: keys_of(session) == {"a": "9"})
        wait(session, lambda: "missed the changes of 7 revisions" in narration_text(session))
        assert narration_text(session).count("missed") == 1
        assert "unreachable" not in narration_text(session)
    assert etcd.requests[LIST] == 1


def test_a_list_that_fails_is_not_repeated():
    etcd = Etcd()
    etcd.overrides[LIST] = error("request timed out", 503)
    with attached_to(etcd) as session:
        etcd.kv = kv("a", "9", 9)
        etcd.watch_results.put({"canceled": True})
        etcd.watch_results.put({"events": [{"kv": kv("b", "2", 10)}]})
        wait(session, lambda: keys_of(session) == {"b": "2"})
    assert etcd.requests[LIST] == 1


@pytest.mark.parametrize(
    ("path", "response", "reason"),
    [
        (AUTHENTICATE, error("authentication failed, invalid user ID or password"), "is wrong"),
        (AUTHENTICATE, error("request timed out", 503), "did not complete"),
        (RANGE, error("permission denied", 403), "may not read all keys"),
        (STATUS, error("permission denied", 403), "no alarms: it reports its status only to root"),
    ],
)
def test_no_failure_causes_a_second_login(path, response, reason):
    etcd = Etcd(token="t")
    etcd.version = "3.4.23"
    etcd.overrides[path] = response
    with attached_to(etcd, ROOT) as session:
        etcd.serve_more_polls()
        wait(session, lambda: reason in session.hint)
        assert (member_of(session).name, member_of(session).role) == ("m1", "leader")
    assert (etcd.requests[AUTHENTICATE], etcd.requests[HEALTH]) == (1, 0)


def test_a_token_that_is_never_accepted_does_not_cause_endless_logins():
    etcd = Etcd(token="t")
    etcd.overrides[AUTHENTICATE] = 200, {"token": "from another cluster"}
    with attached_to(etcd, ROOT) as session:
        wait(session, lambda: "attach again" in session.hint)
        etcd.serve_more_polls()
    assert etcd.requests[AUTHENTICATE] <= len((STATUS, MEMBERS, RANGE))


def test_a_login_waits_for_a_leader_and_an_expired_token_is_renewed():
    etcd = Etcd(token="first")
    etcd.raft |= {"lead": "0", "raftState": "StatePreCandidate"}
    with attached_to(etcd, ROOT) as session:
        assert "logging in needs a quorum" in session.hint
        assert etcd.requests[AUTHENTICATE] == 0
        etcd.raft |= {"lead": "a", "raftState": "StateLeader"}
        wait(session, lambda: keys_of(session) and member_of(session).alarms == ())
        etcd.token = "second"
        wait_until(lambda: etcd.requests[AUTHENTICATE] == 2)
        etcd.serve_more_polls()
    assert etcd.requests[AUTHENTICATE] == 2


def test_enabling_authentication_is_noticed():
    etcd = Etcd()
    with attached_to(etcd) as session:
        etcd.token = "t"
        wait(session, lambda: "needs a user" in session.hint and not keys_of(session))
        assert member_of(session).alive


@pytest.mark.parametrize(("version", "alarms"), [("3.4.23", None), ("3.5.0", ("NOSPACE",))])
def test_without_the_gateway_alarms_come_from_health_if_that_adds_no_entry(version, alarms):
    etcd = Etcd()
    etcd.version = version
    etcd.overrides = dict.fromkeys((STATUS, MEMBERS, RANGE), COMMON_NAME)
    etcd.overrides[HEALTH] = 503, {"health": "false", "reason": "ALARM NOSPACE"}
    with attached_to(etcd) as session:
        assert "common name" in session.hint
        assert member_of(session).alarms == alarms
    assert bool(etcd.requests[HEALTH]) == bool(alarms)


def test_a_public_status_does_not_hide_a_rejected_watch():
    etcd = Etcd()
    etcd.overrides = {V2_SELF: (200, {"name": "m1"}), V2_WATCH: (401, {})}
    with attached_to(etcd) as session:
        assert "requires an account" in session.hint
