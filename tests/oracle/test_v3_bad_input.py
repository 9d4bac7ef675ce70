"""Broken calls of the v3 API, and clients that leave: real etcd and ours answer the same."""

import json
import shutil
import time
from base64 import b64encode
from collections.abc import Callable, Iterator
from http.client import HTTPConnection
from typing import Any

import pytest
from h2.connection import H2Connection
from h2.events import ResponseReceived, StreamReset, TrailersReceived
from hyperframe.frame import GoAwayFrame

from learnetcd.core.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.v3.frames import framed
from tests.processes import OURS, REAL, TIMEOUT_S, Process

RANGE, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.Watch/Watch"
KEEP_ALIVE = "/etcdserverpb.Lease/LeaseKeepAlive"
GOOD = framed(RangeRequest(b"a").encode())


@pytest.fixture(scope="module", params=[OURS, REAL], ids=["ours", "etcd"])
def server(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Process]:
    folder = tmp_path_factory.mktemp("bad")
    started = Process(request.param, folder / "data", name="n1")
    try:
        yield started.wait_until_it_serves()
        assert "Traceback" not in started.said()
    finally:
        started.kill()
        shutil.rmtree(folder)


# --- gRPC ---------------------------------------------------------------------------------------


def end_of_call(
    server: Process, path: str, body: bytes, headers: dict[str, str], after: bytes = b""
) -> str:
    """The code and the message of its status, or `reset` and HTTP/2's code."""
    client = H2Connection()
    client.initiate_connection()
    first = {":method": "POST", ":scheme": "http", ":authority": "x", ":path": path}
    client.send_headers(1, (first | {"content-type": "application/grpc"} | headers).items())
    client.send_data(1, body, end_stream=True)
    with server.connect() as connected:
        connected.sendall(client.data_to_send() + after)
        while data := connected.recv(1 << 16):
            for event in client.receive_data(data):
                if isinstance(event, StreamReset):
                    return f"reset {int(event.error_code)}"
                if isinstance(event, ResponseReceived | TrailersReceived) and event.stream_ended:
                    last = dict(event.headers)
                    return f"{last[b'grpc-status'].decode()} {last[b'grpc-message'].decode()}"
            connected.sendall(client.data_to_send())
    return "closed"


@pytest.mark.parametrize(
    ("path", "body", "headers", "begins"),
    [
        ("/x", GOOD, {}, '8 malformed method name: "/x"'),
        ("/x/y", GOOD, {}, "12 unknown service x"),
        (RANGE, b"", {}, "2 EOF"),
        (RANGE, GOOD[:3], {}, "2 unexpected EOF"),
        (RANGE, GOOD[:-1], {}, "2 unexpected EOF"),
        (KEEP_ALIVE, GOOD[:-1], {}, "13 unexpected EOF"),
        (RANGE, framed(b"\xff"), {}, "13 grpc: error unmarshalling request: "),
        (WATCH, framed(b"\xff"), {}, "13 grpc: failed to unmarshal the received message "),
        (RANGE, b"\0\xff\xff\xff\xff", {}, "8 grpc: received message larger than max"),
        (RANGE, b"\1" + GOOD[1:], {}, "13 grpc: compressed flag set with identity or empty"),
        (RANGE, b"\1" + GOOD[1:], {"grpc-encoding": "gzip"}, "12 grpc: Decompressor is not"),
        (RANGE, GOOD, {"grpc-timeout": "soon"}, "reset 1"),
        (RANGE, GOOD, {"content-type": "text/plain"}, "reset 1"),
    ],
)
def test_a_broken_call_ends_as_in_etcd(server, path, body, headers, begins):
    assert end_of_call(server, path, body, headers).startswith(begins)


def test_a_client_that_will_call_no_more_gets_its_answer(server):
    assert end_of_call(server, RANGE, GOOD, {}, after=GoAwayFrame(0).serialize()) == "0 "


# --- the gateway --------------------------------------------------------------------------------


def text(data: bytes) -> str:
    return b64encode(data).decode()


def sent(server: Process, path: str, body: object, token: str = "") -> HTTPConnection:
    connection = HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)
    headers = {"Authorization": token} if token else {}
    connection.request("POST", f"/v3/{path}", json.dumps(body), headers)
    return connection


def post(server: Process, path: str, body: object, token: str = "") -> tuple[int, Any]:
    connection = sent(server, path, body, token)
    with connection.getresponse() as response:
        answer = response.status, json.load(response)
    connection.close()
    return answer


def eventually(is_so: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not is_so():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def test_the_limits_are_for_the_message_and_not_for_its_json(server):
    value = text(bytes(12_260))
    puts = [{"request_put": {"key": text(b"%03d" % key), "value": value}} for key in range(128)]
    assert len(json.dumps(puts)) > 2 << 20
    assert post(server, "kv/txn", {"success": puts})[0] == 200
    status, said = post(server, "kv/put", {"key": "YQ==", "value": text(bytes(1_600_000))})
    assert (status, said["error"]) == (400, "etcdserver: request is too large")
    status, said = post(server, "kv/put", {"key": "YQ==", "value": text(bytes(2_200_000))})
    too_large = "grpc: received message larger than max (2200008 vs. 2097152)"
    assert (status, said["error"]) == (429, too_large)


def test_a_client_that_leaves_waits_for_its_lock_no_more(server):
    def in_the_queue() -> str:
        keys = {"key": text(b"lock/"), "range_end": text(b"lock0")}
        return str(post(server, "kv/range", keys)[1].get("count"))

    for lease in (1, 2):
        post(server, "lease/grant", {"ID": lease, "TTL": 600})
    assert post(server, "lock/lock", {"name": text(b"lock"), "lease": 1})[0] == 200
    waiting = sent(server, "lock/lock", {"name": text(b"lock"), "lease": 2})
    eventually(lambda: in_the_queue() == "2")
    waiting.close()
    eventually(lambda: in_the_queue() == "1")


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


def test_who_is_not_root_is_refused_in_the_words_of_the_service(server, token):
    def refusal(path: str, shown: str) -> tuple[int, str]:
        said = post(server, path, {}, shown)[1]
        return said["code"], said["message"]

    for shown, code, why in (
        (token, 7, "permission denied"),
        ("", 3, "user name is empty"),
        ("junk.1", 16, "invalid auth token"),
    ):
        assert refusal("cluster/member/remove", shown) == (code, f"etcdserver: {why}")
        assert refusal("maintenance/hash", shown) == (2, f"auth: {why}")
        assert refusal("maintenance/defragment", shown) == (2, f"auth: {why}")
