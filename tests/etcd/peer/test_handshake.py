"""Who may speak to us: the checks, in etcd's order, with its answers."""

import pytest

from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.peer.handshake import (
    REQUEST_CHECKS,
    STREAM_CHECKS,
    Caller,
    LocalIdentity,
    first_rejection,
    identify_caller,
    parse_id,
)
from tests.support.paths import VECTORS

STREAMS = VECTORS / "streams"
LOCAL = LocalIdentity(0x541C5A6EABD4D647, 0x47DC6EB88D49713A, ("http://127.0.0.1:24425",))
REMOTE = LocalIdentity(0x23C0DCFAEE251701, 0x47DC6EB88D49713A, ("http://127.0.0.1:24415",))


def recorded_headers(name):
    head = (STREAMS / name).read_bytes().split(b"\r\n\r\n")[0].decode()
    head = head.replace("3.4.23", "3.4.45")  # we report a later patch release than the recorded one
    return {
        line.split(": ", 1)[0].lower(): line.split(": ", 1)[1] for line in head.split("\r\n")[1:]
    }


def test_our_headers_are_those_of_etcd():
    theirs = recorded_headers("msgapp-0.request")
    ours = {name.lower(): value for name, value in REMOTE.headers(LOCAL.member_id).items()}
    assert ours == {name: theirs[name] for name in ours}
    assert set(theirs) - set(ours) == {"host", "user-agent", "accept-encoding"}


def test_stream_response_headers_match_etcd():
    theirs = recorded_headers("msgapp-0.response")
    ours = {name.lower(): value for name, value in LOCAL.stream_headers.items()}
    assert ours == {name: theirs[name] for name in ours}


def make_caller(*, sender="23c0dcfaee251701", removed=(), members=(REMOTE.member_id,), **overrides):
    headers = {name.lower(): value for name, value in REMOTE.headers(LOCAL.member_id).items()}
    for name, value in overrides.items():
        headers[name.replace("_", "-")] = value
        if value is None:
            del headers[name.replace("_", "-")]
    return Caller(headers, LOCAL, parse_id(sender), members, removed)


def test_cluster_member_passes_the_handshake():
    assert first_rejection(STREAM_CHECKS, make_caller()) is None


@pytest.mark.parametrize(
    ("caller", "status", "reason"),
    [
        (make_caller(x_server_version=None), 412, "incompatible version"),
        (make_caller(x_server_version="2.3.8"), 412, "incompatible version"),
        (make_caller(x_server_version="newest"), 412, "incompatible version"),
        (make_caller(x_min_cluster_version="3.5.0"), 412, "incompatible version"),
        (make_caller(x_min_cluster_version="3"), 412, "incompatible version"),
        (make_caller(x_etcd_cluster_id="1"), 412, "cluster ID mismatch"),
        (make_caller(x_etcd_cluster_id=None), 412, "cluster ID mismatch"),
        (make_caller(sender="xyz"), 404, "invalid from"),
        (make_caller(removed=(REMOTE.member_id,)), 410, "removed member"),
        (make_caller(members=()), 404, "error sender not found"),
        (make_caller(x_raft_to="1"), 412, "to field mismatch"),
        (make_caller(x_raft_to=None), 412, "to field mismatch"),
    ],
)
def test_invalid_caller_is_rejected_as_in_etcd(caller, status, reason):
    rejection = first_rejection(STREAM_CHECKS, caller)
    assert (rejection.status, rejection.reason) == (status, reason)


def test_first_failing_check_determines_the_response():
    caller = make_caller(x_server_version="2.0.0", x_etcd_cluster_id="1", sender="xyz")
    assert first_rejection(STREAM_CHECKS, caller).reason == "incompatible version"


def test_message_request_needs_no_recipient_header():
    assert first_rejection(REQUEST_CHECKS, make_caller(x_raft_to=None, sender="xyz")) is None


def test_caller_peer_urls_are_read_from_its_headers():
    urls = ("http://127.0.0.1:1", "http://127.0.0.1:2")
    member = identify_caller(make_caller(members=(), x_peerurls=",".join(urls)))
    assert member == ClusterMember(REMOTE.member_id, peer_urls=urls)


@pytest.mark.parametrize(
    "caller",
    [
        make_caller(x_server_from="xyz"),
        make_caller(x_server_from=None),
        make_caller(x_peerurls=None),
        make_caller(x_etcd_cluster_id="1"),
        make_caller(x_server_version="2.3.8"),
    ],
)
def test_peer_urls_of_an_invalid_caller_are_ignored(caller):
    assert identify_caller(caller) is None


@pytest.mark.parametrize("text", ["", "g", "-1", "1" * 17, "0x1", " 1", "1_0", "１"])
def test_invalid_member_id_parses_as_none(text):
    assert parse_id(text) is None
