"""The peer port: the response to each request, without a socket."""

import json

import pytest

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.member import bootstrap, cluster
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.inputs import ApplyDue
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.peer import delivery, messages
from learnetcd.etcd.peer.endpoints import (
    Delivery,
    Endpoints,
    OpenedStream,
    RawSnapshot,
    read_members,
)
from learnetcd.etcd.peer.handshake import LocalIdentity
from learnetcd.etcd.peer.streams import StreamKind
from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.raft.messages import Heartbeat, InstallSnapshot
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.wire import raftpb
from tests.support.paths import VECTORS

STREAMS = VECTORS / "streams"
CLUSTER = 0xCAFE
MEMBERS = tuple(
    ClusterMember(number, peer_urls=(f"http://10.0.0.{number}:2380",)) for number in (1, 2, 3)
)


@pytest.fixture
def endpoints():
    """The port of member 1 of three, which has applied its first entries."""
    stored = bootstrap.initial_stored_state(MEMBERS)
    member = Member(1, Config(), stored, seed=1)
    member.start()
    member.step(ApplyDue(0, 3))
    return Endpoints(member, LocalIdentity(1, CLUSTER, MEMBERS[0].peer_urls))


def peer_request(method, path, body=b"", sender=2, receiver=None, **overrides):
    local = LocalIdentity(
        sender, overrides.pop("cluster", CLUSTER), (f"http://10.0.0.{sender}:2380",)
    )
    headers = {name.lower(): value for name, value in local.headers(receiver).items()}
    return HttpRequest(method, path, "", headers, body)


def test_a_message_is_delivered(endpoints):
    heartbeat = Heartbeat(2, 1, 5, 3)
    result = endpoints.handle(peer_request("POST", "/raft", messages.encode(heartbeat)))
    assert isinstance(result, Delivery)
    assert result.message == heartbeat
    assert result.response.status == 204
    assert dict(result.response.headers) == {"X-Etcd-Cluster-ID": "cafe"}


def test_a_snapshot_is_delivered(endpoints):
    install = InstallSnapshot(2, 1, 5, Snapshot(7, 3, Configuration(voters=(1, 2, 3)), Store()))
    body = delivery.encode_body(install, [b"a database"])
    parcel = endpoints.handle(peer_request("POST", "/raft/snapshot", body))
    assert parcel == RawSnapshot(body), "it is not read yet, because that takes long"
    result = endpoints.unpack(parcel)
    assert isinstance(result, Delivery)
    assert isinstance(result.message, InstallSnapshot)
    assert result.message.snapshot.index == 7
    assert result.database == b"a database"


@pytest.mark.parametrize("kind", StreamKind)
def test_stream_is_attached_to_the_requesting_member(endpoints, kind):
    result = endpoints.handle(peer_request("GET", f"/raft/stream/{kind.value}/2", receiver=1))
    assert isinstance(result, OpenedStream)
    assert (result.kind, result.receiver) == (kind, 2)
    assert dict(result.response.headers) == {
        "X-Etcd-Cluster-ID": "cafe",
        "X-Server-Version": "3.4.45",
    }


@pytest.mark.parametrize(
    ("request_", "status", "body"),
    [
        (peer_request("GET", "/raft"), 405, b"Method Not Allowed\n"),
        (peer_request("POST", "/raft/stream/message/2"), 405, b"Method Not Allowed\n"),
        (peer_request("POST", "/raft", cluster=1), 412, b"cluster ID mismatch\n"),
        (peer_request("POST", "/raft/snapshot", cluster=1), 412, b"cluster ID mismatch\n"),
        (peer_request("POST", "/raft", b"\xff"), 400, b"error unmarshalling raft message\n"),
        (peer_request("GET", "/raft/stream/message/2", receiver=3), 412, b"to field mismatch\n"),
        (peer_request("GET", "/raft/stream/other/2", receiver=1), 404, b"invalid path\n"),
        (
            peer_request("GET", "/raft/stream/message/9", receiver=1),
            404,
            b"error sender not found\n",
        ),
        (peer_request("GET", "/raft/stream/message/x", receiver=1), 404, b"invalid from\n"),
        (peer_request("POST", "/leases", b"\xff"), 400, b"error unmarshalling request\n"),
        (peer_request("POST", "/leases/internal"), 400, b"error unmarshalling request\n"),
        (peer_request("GET", "/leases"), 405, b"Method Not Allowed\n"),
        (peer_request("POST", "/members/promote/x"), 404, b"member x not found in cluster\n"),
        (
            peer_request("GET", "/members/hashkv"),
            501,
            b"this v3 request is not served on peer URLs\n",
        ),
        (peer_request("GET", "/nothing"), 404, b"404 page not found\n"),
    ],
)
def test_invalid_peer_request_is_rejected_as_in_etcd(endpoints, request_, status, body):
    result = endpoints.handle(request_)
    assert isinstance(result, HttpResponse)
    assert (result.status, result.body) == (status, body)


@pytest.mark.parametrize("body", [b"", b"\0" * 8, (8).to_bytes(8, "big") + b"\xff" * 8])
def test_a_snapshot_that_cannot_be_read_is_rejected(endpoints, body):
    result = endpoints.unpack(endpoints.handle(peer_request("POST", "/raft/snapshot", body)))
    assert isinstance(result, HttpResponse)
    assert result.status == 400
    assert result.body.startswith(b"failed to decode raft message (")


def test_a_snapshot_without_a_store_is_rejected(endpoints):
    message = raftpb.Message(raftpb.MessageType.SNAP, 1, 2, 5).encode()
    response = endpoints.handle(peer_request("POST", "/raft", message))
    assert (response.status, response.body) == (400, b"error unmarshalling raft message\n")
    response = endpoints.unpack(RawSnapshot(messages.encode_uint64(len(message)) + message))
    assert response.status == 400
    assert b"Invalid store snapshot: " in response.body


def test_removed_member_gets_410_or_403(endpoints):
    endpoints.member.store.create(f"{cluster.REMOVED}/2")
    stream = endpoints.handle(peer_request("GET", "/raft/stream/message/2", receiver=1))
    assert (stream.status, stream.body) == (410, b"removed member\n")
    message = endpoints.handle(
        peer_request("POST", "/raft", messages.encode(Heartbeat(2, 1, 5, 3)))
    )
    assert message.status == 403


def test_member_list_has_the_format_of_etcd(endpoints):
    result = endpoints.handle(HttpRequest("GET", "/members", "", {}, b""))
    assert result.status == 200
    assert result.body.startswith(b'[{"id":1,"peerURLs":["http://10.0.0.1:2380"]},{"id":2,')
    assert result.body.endswith(b"]\n")
    assert read_members(result.body) == MEMBERS


@pytest.mark.parametrize("body", [b"", b"{}", b"[1]", b'[{"peerURLs":[]}]', b"<html>"])
def test_invalid_member_list_is_rejected(body):
    with pytest.raises(ValueError, match=r"member list|Expecting value"):
        read_members(body)


def test_probing_and_version_look_like_those_of_etcd(endpoints):
    for path, name in (("/raft/probing", "probing"), ("/version", "version")):
        theirs = (STREAMS / f"{name}.response").read_bytes().split(b"\r\n\r\n")[1]
        ours = endpoints.handle(HttpRequest("GET", path, "", {}, b"")).body
        assert json.loads(ours).keys() == json.loads(theirs).keys()
        assert ours.endswith(b"\n") == theirs.endswith(b"\n")
