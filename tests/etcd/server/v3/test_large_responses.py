"""A large response is encoded and sent in pieces, and arrives whole."""

import json
from base64 import b64decode
from collections.abc import Iterator
from typing import Any

import pytest
import trio

from learnetcd.checks.bench.stalls import LoadClient
from learnetcd.etcd.api_v2.meters import CallCounts
from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.api_v3.pieces import PIECE_WEIGHT
from learnetcd.etcd.api_v3.services import METHODS, path_of
from learnetcd.etcd.server import pacing
from learnetcd.etcd.server.v3.grpc_call import GrpcCall
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest
from tests.support.processes import OURS, Process

VALUE = b"x" * 20_000
KEYS = [b"k%02d" % number for number in range(30)]


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Process]:
    started = Process(OURS, tmp_path_factory.mktemp("large") / "data").wait_until_ready()
    client = LoadClient(started.port)
    for key in KEYS:
        client.post("kv/put", PutRequest(key, VALUE))
    yield started
    started.stop()


def chunks(server: Process, path: str, message: Any) -> Iterator[bytes]:
    """The HTTP chunks of a gateway response."""
    body = to_json(message)
    with server.connect() as connection, connection.makefile("rb") as response:
        head = f"POST /v3/{path} HTTP/1.1\r\nHost: x\r\nContent-Length: {len(body)}\r\n\r\n"
        connection.sendall((head + body).encode())
        assert b"Transfer-Encoding: chunked\r\n" in list(iter(response.readline, b"\r\n"))
        while size := int(response.readline(), 16):
            yield response.read(size)
            assert response.read(2) == b"\r\n"


def test_the_gateway_streams_a_large_range(server: Process):
    pieces = list(chunks(server, "kv/range", RangeRequest(b"k", b"l")))
    assert max(map(len, pieces)) < 2 * PIECE_WEIGHT
    kvs = json.loads(b"".join(pieces))["kvs"]
    assert {b64decode(kv["key"]): b64decode(kv["value"]) for kv in kvs} == dict.fromkeys(
        KEYS, VALUE
    )


def test_a_large_watch_response_is_still_one_line_in_one_chunk(server: Process):
    lines = chunks(server, "watch", WatchRequest(WatchCreateRequest(b"k", b"l", start_revision=1)))
    assert json.loads(next(lines))["result"]["created"]
    events = json.loads(next(lines))["result"]["events"]
    assert [b64decode(event["kv"]["key"]) for event in events] == KEYS


def test_other_tasks_run_while_a_large_grpc_response_is_encoded(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(pacing, "SLICE_S", 0)
    response = RangeResponse(kvs=tuple(KeyValue(key, value=VALUE) for key in KEYS))
    written: list[bytes] = []

    class Connection:
        async def write(self, stream_id: int, data: bytes) -> None:
            written.append(data)

    async def rounds_before_the_first_byte() -> int:
        connection: Any = Connection()
        call = GrpcCall(connection, 1, METHODS[path_of("KV/Range")], {}, PIECE_WEIGHT, CallCounts())
        rounds = 0
        async with trio.open_nursery() as nursery:
            nursery.start_soon(call.write, response)
            while not written:
                rounds += 1
                await trio.lowlevel.checkpoint()
        return rounds

    assert trio.run(rounds_before_the_first_byte) > 5
    assert b"".join(written) == frame_message(response.encode())
