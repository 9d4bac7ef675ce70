"""What a simulated client would send and get over HTTP, and what the lines of it mean."""

import json

from learnetcd.stepping.session.build_views.exchange import describe_header
from learnetcd.stepping.session.build_views.grpc_exchange import header_pieces
from learnetcd.stepping.session.session import Session
from tests.stepping.session.demos import SimulatedDemo


def exchange_of(session: Session, number: int):
    return next(client for client in session.view().clients if client.id == number).exchange()


def meanings(pieces):
    return {piece.data.partition(b":")[0].decode(): piece.text for piece in pieces}


def test_a_pending_write_has_a_request_and_no_response():
    session = Session.open("cut-leader")
    found = exchange_of(session, session.put(1, "x", "a b", ttl=9))
    assert b"".join(piece.data for piece in found.asked) == (
        b"PUT /v2/keys/x HTTP/1.1\r\nHost: S1:2379\r\n"
        b"Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 15\r\n\r\n"
        b"ttl=9&value=a+b"
    )
    assert (found.told, found.silence) == ((), "")
    assert found.curl == "curl -X PUT http://S1:2379/v2/keys/x -d 'ttl=9&value=a+b'"


def test_a_response_has_index_headers():
    session = Session.open("cut-leader")
    number = session.put(1, "x", "2")
    session.run_until("quiet")
    response = exchange_of(session, number).told
    assert response[0].data == b"HTTP/1.1 200 OK\r\n"
    assert b"X-Etcd-Index: 2\r\n" in [piece.data for piece in response]
    assert meanings(response)["X-Raft-Index"] == "the last log entry that it applied"
    assert json.loads(response[-1].data)["node"]["modifiedIndex"] == 2
    assert response[-1].text == "done at etcd index 2"


def test_a_timeout_has_a_response_and_a_broken_connection_has_none():
    demo = SimulatedDemo("one-write")
    demo.play("P 1 x=1; n; n")
    demo.play("P 1 x=2; n; n; K 3; K 1; P 2 x=3; space 8")
    response = demo.client("put x=3 → S2").exchange().told
    assert response[0].data == b"HTTP/1.1 500 Internal Server Error\r\n"
    assert json.loads(response[-1].data)["errorCode"] == 300
    refused = exchange_of(demo.session, demo.session.put(3, "x", "4"))
    assert refused.silence == "no response: S3 is down, so the connection is refused"
    number = demo.session.put(2, "x", "5")
    demo.session.crash(2)
    broken = exchange_of(demo.session, number)
    assert broken.told == ()
    assert broken.silence.startswith("no response: the connection to S2 broke")


def test_a_watch_gets_headers_first_and_then_each_event():
    session = Session.open("cut-leader")
    number = session.watch(1, "x", stream=True)
    session.forward()
    session.put(1, "x", "8")
    session.run_until("quiet")
    found = exchange_of(session, number)
    assert found.told[0].text == "the watch is registered; the body follows when there is an event"
    assert json.loads(found.told[-1].data)["node"]["value"] == "8"
    assert "watch --recursive --forever /x" in found.etcdctl


def test_a_request_that_etcd_does_not_support_has_no_bytes():
    session = Session.open("cut-leader")
    found = exchange_of(session, session.get(1, "x", "index"))
    assert (found.curl, found.etcdctl, found.asked) == ("", "", ())


# --- gRPC -----------------------------------------------------------------------------------------


def send_v3(session: Session, line: str):
    session.act(f"v3 {line}")
    session.run_until("quiet")
    return exchange_of(session, session.view().clients[-1].id)


def test_a_grpc_call_is_dissected_field_by_field():
    found = send_v3(Session.open("v3-history"), "put S1 x=12")
    path, _, *fields = found.asked
    assert path.data == b":path: /etcdserverpb.KV/Put"
    assert [(piece.data.hex(" "), piece.name, piece.text) for piece in fields] == [
        ("00", "compressed", "no"),
        ("00 00 00 07", "length", "7 bytes follow"),
        ("0a 01 78", "key", "x"),
        ("12 02 31 32", "value", "12"),
    ]
    assert found.told[0].data == b":status: 200"
    assert next(piece.text for piece in found.told if piece.name == "header.revision") == "5"
    assert (found.told[-2].data, found.told[-2].text) == (b"grpc-status: 0", "done")
    assert found.curl == (
        """curl -X POST http://S1:2379/v3/kv/put -d '{"key":"eA==","value":"MTI="}'"""
    )
    assert found.etcdctl == "ETCDCTL_API=3 etcdctl --endpoints http://S1:2379 put x 12"


def test_a_rejected_call_ends_with_its_status_and_no_message():
    found = send_v3(Session.open("v3-history"), "put S1 x=1 lease:9")
    assert [piece.data for piece in found.told[-2:]] == [
        b"grpc-status: 5",
        b"grpc-message: etcdserver: requested lease not found",
    ]
    assert found.told[-2].text == "error: not_found"
    assert not any(piece.name for piece in found.told)


def test_a_watcher_has_a_message_for_each_event():
    session = Session.open("v3-history")
    send_v3(session, "watch S1 x")
    number = session.view().clients[-1].id
    send_v3(session, "put S1 x=4")
    response = exchange_of(session, number).told
    assert [piece.text for piece in response if piece.name == "length"][1].endswith(
        "put x=4 at revision 5"
    )
    assert not any(b"grpc-status" in piece.data for piece in response), "the call goes on"


def test_a_call_whose_member_crashes_has_no_response():
    session = Session.open("v3-history")
    session.act("v3 put S1 x=5")
    number = session.view().clients[-1].id
    session.crash(1)
    broken = exchange_of(session, number)
    assert broken.told == ()
    assert broken.silence.startswith("no response: the connection to S1 broke")


def test_the_user_agent_has_the_same_meaning_in_both_apis():
    (piece,) = header_pieces({"user-agent": "grpc-go"}, "")
    assert describe_header(b"User-Agent: curl") == piece.text == "the client library"


def test_the_grpc_message_trailer_is_described_as_an_error_message():
    (piece,) = header_pieces({"grpc-message": "etcdserver: no leader"}, "")
    assert "error message" in piece.text
