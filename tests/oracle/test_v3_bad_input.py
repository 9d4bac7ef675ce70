"""Broken calls of the v3 API, and clients that leave: real etcd and ours answer the same."""

import json
import shutil
from base64 import b64encode
from collections.abc import Iterator
from http.client import HTTPConnection
from typing import Any

import pytest
from h2.connection import H2Connection
from h2.events import ResponseReceived, StreamReset, TrailersReceived
from hyperframe.frame import GoAwayFrame

from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from tests.support.processes import OURS, REAL, Process
from tests.support.waiting import TIMEOUT_S, wait_until

RANGE, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.Watch/Watch"
KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive"
GOOD = frame_message(RangeRequest(b"a").encode())


@pytest.fixture(scope="module", params=[OURS, REAL], ids=["ours", "etcd"])
def server(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Process]:
    folder = tmp_path_factory.mktemp("bad")
    started = Process(request.param, folder / "data", name="n1")
    try:
        yield started.wait_until_serving()
        assert "Traceback" not in started.server_log()
    finally:
        started.kill()
        shutil.rmtree(folder)


# --- gRPC ---------------------------------------------------------------------------------------


def grpc_call_status(
    server: Process, path: str, body: bytes, headers: dict[str, str], after: bytes = b""
) -> str:
    """The code and the message of its status, or `reset` and HTTP/2's code."""
    client = H2Connection()
    client.initiate_connection()
    first = {":method": "POST", ":scheme": "http", ":authority": "x", ":path": path}
    client.send_headers(1, (first | {"content-type": "application/grpc"} | headers).items())
    client.send_data(1, body, end_stream=True)
    with server.connect() as connection:
        connection.sendall(client.data_to_send() + after)
        while data := connection.recv(1 << 16):
            for event in client.receive_data(data):
                if isinstance(event, StreamReset):
                    return f"reset {int(event.error_code)}"
                if isinstance(event, ResponseReceived | TrailersReceived) and event.stream_ended:
                    last = dict(event.headers)
                    return f"{last[b'grpc-status'].decode()} {last[b'grpc-message'].decode()}"
            connection.sendall(client.data_to_send())
    return "closed"


@pytest.mark.parametrize(
    ("path", "body", "headers", "expected_prefix"),
    [
        ("/x", GOOD, {}, '8 malformed method name: "/x"'),
        ("/x/y", GOOD, {}, "12 unknown service x"),
        (RANGE, b"", {}, "2 EOF"),
        (RANGE, GOOD[:3], {}, "2 unexpected EOF"),
        (RANGE, GOOD[:-1], {}, "2 unexpected EOF"),
        (KEEP_ALIVE, GOOD[:-1], {}, "13 unexpected EOF"),
        (RANGE, frame_message(b"\xff"), {}, "13 grpc: error unmarshalling request: "),
        (WATCH, frame_message(b"\xff"), {}, "13 grpc: failed to unmarshal the received message "),
        (RANGE, b"\0\xff\xff\xff\xff", {}, "8 grpc: received message larger than max"),
        (RANGE, b"\1" + GOOD[1:], {}, "13 grpc: compressed flag set with identity or empty"),
        (RANGE, b"\1" + GOOD[1:], {"grpc-encoding": "gzip"}, "12 grpc: Decompressor is not"),
        (RANGE, GOOD, {"grpc-timeout": "soon"}, "reset 1"),
        (RANGE, GOOD, {"content-type": "text/plain"}, "reset 1"),
    ],
)
def test_malformed_grpc_call_fails_as_in_etcd(server, path, body, headers, expected_prefix):
    assert grpc_call_status(server, path, body, headers).startswith(expected_prefix)


def test_client_that_sent_goaway_still_gets_its_response(server):
    assert grpc_call_status(server, RANGE, GOOD, {}, after=GoAwayFrame(0).serialize()) == "0 "


# --- the gateway --------------------------------------------------------------------------------


def to_base64(data: bytes) -> str:
    return b64encode(data).decode()


def start_request(server: Process, path: str, body: object, token: str = "") -> HTTPConnection:
    connection = HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)
    headers = {"Authorization": token} if token else {}
    connection.request("POST", f"/v3/{path}", json.dumps(body), headers)
    return connection


def post(server: Process, path: str, body: object, token: str = "") -> tuple[int, Any]:
    connection = start_request(server, path, body, token)
    with connection.getresponse() as response:
        result = response.status, json.load(response)
    connection.close()
    return result


def test_size_limits_apply_to_the_protobuf_message_not_its_json(server):
    value = to_base64(bytes(12_260))
    puts = [
        {"request_put": {"key": to_base64(b"%03d" % key), "value": value}} for key in range(128)
    ]
    assert len(json.dumps(puts)) > 2 << 20
    assert post(server, "kv/txn", {"success": puts})[0] == 200
    status, body = post(server, "kv/put", {"key": "YQ==", "value": to_base64(bytes(1_600_000))})
    assert (status, body["error"]) == (400, "etcdserver: request is too large")
    status, body = post(server, "kv/put", {"key": "YQ==", "value": to_base64(bytes(2_200_000))})
    too_large = "grpc: received message larger than max (2200008 vs. 2097152)"
    assert (status, body["error"]) == (429, too_large)


def test_disconnected_client_leaves_the_lock_queue(server):
    def queue_length() -> str:
        keys = {"key": to_base64(b"lock/"), "range_end": to_base64(b"lock0")}
        return str(post(server, "kv/range", keys)[1].get("count"))

    for lease in (1, 2):
        post(server, "lease/grant", {"ID": lease, "TTL": 600})
    assert post(server, "lock/lock", {"name": to_base64(b"lock"), "lease": 1})[0] == 200
    waiting = start_request(server, "lock/lock", {"name": to_base64(b"lock"), "lease": 2})
    wait_until(lambda: queue_length() == "2")
    waiting.close()
    wait_until(lambda: queue_length() == "1")


@pytest.fixture
def token(server: Process) -> Iterator[str]:
    """That of a user without a role, while authentication is on."""
    for name in ("root", "ann"):
        post(server, "auth/user/add", {"name": name, "password": "x"})
    post(server, "auth/user/grant", {"user": "root", "role": "root"})
    assert post(server, "auth/enable", {})[0] == 200
    root, ann = (
        post(server, "auth/authenticate", {"name": name, "password": "x"})[1]["token"]
        for name in ("root", "ann")
    )
    yield ann
    post(server, "auth/disable", {}, root)


def test_non_root_user_is_rejected_with_the_service_error_text(server, token):
    def rejection(path: str, auth_token: str) -> tuple[int, str]:
        body = post(server, path, {}, auth_token)[1]
        return body["code"], body["message"]

    for auth_token, code, reason in (
        (token, 7, "permission denied"),
        ("", 3, "user name is empty"),
        ("junk.1", 16, "invalid auth token"),
    ):
        assert rejection("cluster/member/remove", auth_token) == (code, f"etcdserver: {reason}")
        assert rejection("maintenance/hash", auth_token) == (2, f"auth: {reason}")
        assert rejection("maintenance/defragment", auth_token) == (2, f"auth: {reason}")
