"""Which page answers what, and what is said where there is none."""

import json

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.raft.roles import Follower, Leader
from learnetcd.etcd.store_v2.errors import RAFT_INTERNAL, EtcdError
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember, AlarmType
from tests.etcd.api_v2.in_memory_server import FORM, InMemoryServer


def test_unknown_path_returns_404(server: InMemoryServer):
    response = server.request("GET", "/nope")
    assert (response.status, response.body) == (404, b"404 page not found\n")


def test_trailing_slash_does_not_match_a_route(server: InMemoryServer):
    assert server.request("GET", "/version").status == 200
    assert server.request("GET", "/version/").status == 404


def test_wrong_method_returns_405_with_an_allow_header(server: InMemoryServer):
    response = server.request("POST", "/version")
    assert (response.status, response.header("allow")) == (405, "GET")
    assert response.body == b"Method Not Allowed\n"


@pytest.mark.parametrize(
    ("target", "location"),
    [
        ("//version", "/version"),
        ("/x/../version", "/version"),
        ("/./version/", "/version/"),
        ("//a!b%20c", "/a%21b%20c"),
        ("/%3Ca%3E//'\"&b", "/%3Ca%3E/%27%22&b"),
        ("//\xc3\xa9", "/%C3%A9"),
        ("//%ff", "/%FF"),
        ("http://infra0", "/"),
    ],
)
def test_non_canonical_path_is_redirected(server: InMemoryServer, target: str, location: str):
    response = server.request("GET", target)
    assert (response.status, response.header("location")) == (301, location)


def test_redirect_keeps_the_query(server: InMemoryServer):
    response = server.request("GET", "//a", query='x=1&y="\xe9<')
    assert response.header("location") == '/a?x=1&y="%e9<'
    moved = '<a href="/a?x=1&amp;y=&#34;\xe9&lt;">Moved Permanently</a>.\n\n'
    assert response.body == moved.encode("iso-8859-1")


def test_redirect_has_no_body_for_put_or_head(server: InMemoryServer):
    for method in ("PUT", "HEAD"):
        assert server.request(method, "//version").body == b""


@pytest.mark.parametrize("target", ["/%zz", "/a%2", "/%", "/a\x01", "/\x7f", "version", "", "x:80"])
def test_a_target_that_cannot_be_read_is_a_bad_request(server: InMemoryServer, target: str):
    response = server.request("GET", target)
    assert (response.status, response.body) == (400, b"400 Bad Request")


def test_a_query_must_not_hold_control_characters(server: InMemoryServer):
    assert server.request("GET", "/version", query="a=\x01").status == 400


def test_a_target_may_name_its_host(server: InMemoryServer):
    assert server.request("GET", "HTTP://infra0:2379/version").status == 200


def test_options_returns_200_for_every_path(server: InMemoryServer):
    for path in ("/version", "/nowhere", "*"):
        response = server.request("OPTIONS", path)
        assert (response.status, response.body) == (200, b"")


def test_get_with_an_asterisk_target_returns_400(server: InMemoryServer):
    assert server.request("GET", "*").status == 400


# -- who may ask ------------------------------------------------------------------------------


def test_cors_allows_every_origin_by_default(server: InMemoryServer):
    for path in ("/version", "/nope", "//version", "/health"):
        assert server.request("GET", path).header("access-control-allow-origin") == "*"


def test_cors_allows_only_listed_origins():
    server = InMemoryServer(origins=frozenset({"http://a.example:8080"}))
    listed = server.request("GET", "/health", origin="http://a.example:8080")
    assert listed.header("access-control-allow-origin") == "http://a.example:8080"
    for headers in ({"origin": "http://evil.example"}, {}):
        response = server.request("GET", "/health", **headers)
        assert (response.status, response.header("access-control-allow-origin")) == (200, None)


@pytest.mark.parametrize(
    ("host", "status"),
    [
        ("infra0", 200),
        ("infra0:2379", 200),
        ("[::1]", 200),
        ("[::1]:2379", 200),
        ("evil.example:2379", 421),
        ("", 421),
    ],
)
def test_unlisted_host_header_is_rejected(host: str, status: int):
    server = InMemoryServer(hosts=frozenset({"infra0", "::1"}))
    assert server.request("GET", "/version", host=host).status == status


# -- two small pages --------------------------------------------------------------------------


def test_cluster_version_is_undecided_until_the_leader_writes_it(server: InMemoryServer):
    body = b'{"etcdserver":"3.4.45","etcdcluster":"%s"}'
    assert server.request("GET", "/version").body == body % b"3.4.0"
    assert (
        InMemoryServer(members=(1, 2, 3)).request("GET", "/version").body == body % b"not_decided"
    )


def test_member_that_can_commit_is_healthy(server: InMemoryServer):
    response = server.request("GET", "/health")
    assert (response.status, response.body) == (200, b'{"health":"true"}')


def test_a_member_without_a_leader_is_not_healthy():
    response = InMemoryServer(members=(1, 2, 3)).request("GET", "/health")  # no other member runs
    assert (response.status, response.body) == (503, b'{"health":"false"}\n')


def test_member_with_a_stalled_disk_is_not_healthy(server: InMemoryServer):
    server.is_disk_stalled = True
    response = server.request("GET", "/health")
    server.wait(999)
    assert not response.is_finished
    server.wait(1)
    assert (response.status, response.body) == (503, b'{"health":"false"}\n')


def test_the_probes_pass_without_a_log_entry(server: InMemoryServer):
    last = server.member.raft.log.last_index
    for path in ("/livez", "/readyz", "/readyz/linearizable_read"):
        response = server.request("GET", path)
        assert (response.status, response.body) == (200, b"ok\n")
    assert server.request("GET", "/readyz", "verbose").body.count(b"[+]") == 3
    assert server.request("GET", "/livez/linearizable_read").status == 404
    assert server.member.raft.log.last_index == last


def test_a_member_without_a_leader_is_live_but_not_ready():
    member = InMemoryServer(members=(1, 2, 3))
    assert member.request("GET", "/livez").status == 200
    assert member.request("GET", "/readyz", "exclude=linearizable_read").status == 200
    response = member.request("GET", "/readyz")
    assert (response.status, response.body.count(b"[-]linearizable_read")) == (503, 1)


@pytest.mark.parametrize(("alarm", "status"), [(AlarmType.NOSPACE, 200), (AlarmType.CORRUPT, 503)])
def test_only_the_corruption_alarm_makes_a_member_unready(server: InMemoryServer, alarm, status):
    server.member.v3.writable_store().alarms = (AlarmMember(1, alarm),)
    assert [server.request("GET", path).status for path in ("/livez", "/readyz")] == [200, status]


# -- requests at random -----------------------------------------------------------------------

FRAGMENTS = [
    *("/v2/keys", "/v2/members", "/v2/stats", "/v2/machines", "/health", "/version", "/metrics"),
    *("/", "//", "..", "%2F", "%", "%zz", "%ff", "x", "_x", "?", "&", "=", ";", "*", "http://h"),
    *("wait", "value", "ttl", "prevIndex", "prevExist", "refresh", "dir", "recursive", "quorum"),
    *("true", "1", "18446744073709551615", "-1", "", '{"peerURLs":["http://h:1"]}', '"', "\x00"),
]
TEXTS = st.lists(
    st.sampled_from(FRAGMENTS) | st.text(st.characters(max_codepoint=255), max_size=5), max_size=8
).map("".join)
REQUESTS = st.builds(
    HttpRequest,
    method=st.sampled_from(["GET", "HEAD", "PUT", "POST", "DELETE", "OPTIONS", "PATCH", "get", ""]),
    path=TEXTS,
    query=TEXTS,
    headers=st.dictionaries(
        st.sampled_from(["content-type", "host", "origin", "accept"]),
        st.sampled_from([FORM, "application/json", f"{FORM}; charset=utf-8"]) | TEXTS,
    ),
    body=TEXTS.map(lambda text: text.encode("iso-8859-1")) | st.binary(max_size=20),
)


@settings(max_examples=50)
@given(st.lists(REQUESTS, max_size=8))
def test_any_request_gets_a_well_formed_response(requests: list[HttpRequest]):
    server = InMemoryServer()
    for request in requests:
        client = server.send(request)
        assert client.response is not None, "nothing in here has to wait"
        assert 200 <= client.status < 600
        if client.header("content-type") == "application/json":
            assert client.body == b"" or json.loads(client.body)
        for name, value in client.response.headers:
            assert f"{name}{value}".isascii()
            assert not {"\r", "\n"} & set(f"{name}{value}")


# -- in vain ----------------------------------------------------------------------------------

TIMED_OUT = "etcdserver: request timed out"
CONNECTION_LOST = "etcdserver: request timed out, possibly due to connection lost"


@pytest.mark.parametrize(
    ("leader", "connected_for_s", "cause"),
    [
        (2, {2: 7.1}, TIMED_OUT),
        (2, {2: 6.9, 3: 60.0}, CONNECTION_LOST),
        (2, {}, CONNECTION_LOST),
        (1, {3: 7.1}, TIMED_OUT),  # with itself a quorum
        (1, {2: 6.9, 3: 6.9}, CONNECTION_LOST),
        (0, {}, TIMED_OUT),  # that there is no leader is another reason
    ],
)
def test_timeout_error_reports_a_lost_connection(leader, connected_for_s, cause):
    """etcdserver/server.go, parseProposeCtxErr."""
    server = InMemoryServer(members=(1, 2, 3))
    server.facts.connected_for_s = lambda member: connected_for_s.get(member, 0.0)
    server.facts.clock = lambda: server.now_ms / 1000
    client = server.request("PUT", "/v2/keys/x", form=[("value", "1")])
    server.now_ms += 7_000
    roles = {0: Follower(), 1: Leader({}, 0), 2: Follower(2)}
    server.member.raft.role = roles[leader]
    timeout_error = EtcdError(RAFT_INTERNAL, TIMED_OUT, 0)
    response = client.submission.respond(MemberResponse(Outcome.UNKNOWN, error=timeout_error))
    assert (response.status, json.loads(response.body)["cause"]) == (500, cause)
