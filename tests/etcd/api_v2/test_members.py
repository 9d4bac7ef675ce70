"""Who belongs to the cluster, and what becomes of a change. (More in tests/etcd/conformance.)"""

import json

import pytest

from learnetcd.etcd.api_v2.member_changes import (
    check_add,
    check_remove,
    may_add,
    may_promote,
    may_remove,
)
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member.cluster import (
    ATTRIBUTES,
    ClusterMember,
    encode_attributes,
    key_of,
    publish,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.wire.rpcpb.errors import UNHEALTHY
from tests.etcd.api_v2.in_memory_server import CLIENT_URL, FakeClient, InMemoryServer, peer_url

STARTED = [ClusterMember(id, f"n{id}") for id in (1, 2, 3)]
NEW = ClusterMember(9)
LEARNER = ClusterMember(8, is_learner=True)


def change(server: InMemoryServer, method: str, path: str, body: object) -> FakeClient:
    text = body if isinstance(body, bytes) else json.dumps(body).encode()
    return server.request(method, f"/v2/members{path}", body=text, content_type="application/json")


def test_a_member_is_listed_with_its_addresses(server: InMemoryServer):
    (member,) = json.loads(server.request("GET", "/v2/members").body)["members"]
    assert member["peerURLs"] == [peer_url(1)]
    assert json.loads(server.request("GET", "/v2/members/leader").body) == member
    assert server.request("GET", "/v2/machines").body == CLIENT_URL.encode()


def test_leader_endpoint_returns_503_during_an_election():
    response = InMemoryServer(members=(1, 2, 3)).request("GET", "/v2/members/leader")
    assert (response.status, response.body) == (503, b'{"message":"During election"}')


def test_a_member_that_moved_is_found_at_its_new_address(server: InMemoryServer):
    assert change(server, "PUT", "/1", {"peerURLs": ["http://10.0.0.1:2380"]}).status == 204
    (member,) = json.loads(server.request("GET", "/v2/members").body)["members"]
    assert member["peerURLs"] == ["http://10.0.0.1:2380"]


def test_an_added_member_has_no_name_before_it_is_started(server: InMemoryServer):
    response = change(server, "POST", "", {"peerURLs": ["http://h:2", "http://h:1"]})
    added = json.loads(response.body)
    assert (response.status, added["name"], added["clientURLs"]) == (201, "", [])
    assert added["peerURLs"] == ["http://h:1", "http://h:2"]
    assert added in json.loads(server.request("GET", "/v2/members").body)["members"]


def test_the_last_member_cannot_be_removed(server: InMemoryServer):
    response = server.request("DELETE", "/v2/members/1")
    assert (response.status, response.body) == (500, b'{"message":"Internal Server Error"}')


@pytest.mark.parametrize("name", ["2", "0", "zz", "1/2", "-1", "0x1", "1" * 17, "%C3%A9", "1_0"])
def test_changing_an_unknown_member_returns_404(server: InMemoryServer, name: str):
    for method in ("PUT", "DELETE"):
        assert change(server, method, f"/{name}", {"peerURLs": ["http://h:1"]}).status == 404


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        (b"", "unexpected end of JSON input"),
        (b'{"peerURLs":["http://h:1"', "unexpected end of JSON input"),
        (b'{"peerURLs":["http://h', "unexpected end of JSON input"),
        (b"x", "invalid character 'x' in JSON input"),
        (b'{"a":1}}', "invalid character '}' in JSON input"),
        (b"[" * 100_000, "exceeded max depth"),
        (b"9" * 10_000, None),
        (b"[1]", "expected a JSON object, found [1]"),
        (b"null", "no valid URLs given"),
        ({"peerURLs": None}, "no valid URLs given"),
        ({"peerURLs": "http://h:1"}, "expected a list of strings in peerURLs"),
        ({"peerURLs": [1]}, "expected a list of strings in peerURLs"),
        ({"peerURLs": ["h:1"]}, "URL scheme must be http, https, unix, or unixs: h:1"),
        ({"peerURLs": ["http://h"]}, 'URL address does not have the form "host:port": http://h'),
        ({"peerURLs": ["http://[::1"]}, None),
        ({"peerURLs": ["http://h:1/"]}, "URL must not contain a path: http://h:1/"),
        ({"peerURLs": ["http://h:port"]}, "parse 'http://h:port': invalid port 'port' after host"),
        ({"peerURLs": ["http://h:65536"]}, None),
        ({"peerURLs": ["http://h:-1"]}, None),
        ({"peerURLs": ["http://h:\u0661"]}, None),
        ({"peerURLs": ["http://h:1@2"]}, None),
        ({"peerURLs": ["http://h^:1"]}, None),
        ({"peerURLs": ["http://a b:1"]}, None),
        ({"peerURLs": ["http://\ud800:1"]}, None),
    ],
)
def test_malformed_member_body_is_rejected_with_a_reason(
    server: InMemoryServer, body: object, reason: str | None
):
    response = change(server, "POST", "", body)
    assert response.status == 400
    message = json.loads(response.body)["message"]
    assert message == reason or reason is None


def test_names_and_schemes_may_be_written_in_capital_letters(server: InMemoryServer):
    body = {"PEERURLS": [" HTTP://h:1 "]}
    assert json.loads(change(server, "POST", "", body).body)["peerURLs"] == ["http://h:1"]


def test_member_change_without_a_leader_returns_500():
    server = InMemoryServer(members=(1, 2, 3), strict_changes=False)
    response = change(server, "PUT", "/1", {"peerURLs": ["http://h:1"]})
    server.wait(8000)
    assert response.status == 500


def test_adding_a_member_requires_a_quorum_of_started_members():
    assert may_add(STARTED)
    assert may_add(STARTED[:1])
    assert not may_add([STARTED[0], NEW])
    assert not may_add([*STARTED[:2], NEW])
    assert may_add([*STARTED[:2], LEARNER])
    assert not may_add([STARTED[0], NEW, ClusterMember(10)])


def test_removing_a_member_must_leave_a_quorum_of_started_members():
    assert may_remove(STARTED, 1)
    assert may_remove([*STARTED[:2], NEW], 9)
    assert may_remove([STARTED[0], LEARNER], 8)
    assert not may_remove([*STARTED[:2], NEW], 1)
    assert not may_remove(STARTED[:1], 1)


def test_promoting_a_learner_requires_a_quorum_of_started_members():
    started = ClusterMember(8, "n8", is_learner=True)
    assert may_promote([STARTED[0], started], 8)
    assert may_promote([*STARTED[:2], LEARNER], 8)
    assert not may_promote([STARTED[0], LEARNER], 8)


def first_of_three_members(connected_for_s: dict[int, float]) -> tuple[Member, ServerInfo]:
    """The first of three members that were all started."""
    server = InMemoryServer(members=(1, 2, 3))
    for id in (1, 2, 3):
        attributes = encode_attributes(f"n{id}", (CLIENT_URL,))
        publish(server.member.store, ClusterRequest(f"{key_of(id)}/{ATTRIBUTES}", attributes))
    server.facts.connected_for_s = lambda member_id: connected_for_s.get(member_id, 0.0)
    return server.member, server.facts


def test_adding_a_member_requires_all_peers_connected_for_five_seconds():
    assert check_add(*first_of_three_members({2: 5.1, 3: 60}), NEW) is None
    assert check_add(*first_of_three_members({2: 4.9, 3: 60}), NEW) == UNHEALTHY
    assert check_add(*first_of_three_members({2: 60}), NEW) == UNHEALTHY
    assert check_add(*first_of_three_members({2: 60}), LEARNER) == UNHEALTHY


def test_member_needed_for_quorum_is_not_removed_while_another_is_down():
    assert check_remove(*first_of_three_members({2: 60, 3: 60}), 3) is None
    assert check_remove(*first_of_three_members({2: 60}), 3) is None  # the other two are a quorum
    assert check_remove(*first_of_three_members({3: 60}), 3) == UNHEALTHY
    assert check_remove(*first_of_three_members({3: 60}), 1) == UNHEALTHY
    assert check_remove(*first_of_three_members({2: 1, 3: 60}), 3) == UNHEALTHY
