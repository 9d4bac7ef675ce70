"""Plain HTTP requests over HTTP/2 reach the same handlers as over HTTP/1.1."""

from functools import partial

import pytest
import trio
from h2.errors import ErrorCodes
from h2.events import (
    DataReceived,
    InformationalResponseReceived,
    ResponseReceived,
    StreamEnded,
    StreamReset,
)
from h2.settings import SettingCodes

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.server.http.pending_request import MAX_UNSENT_EVENTS, STOPPED
from learnetcd.etcd.server.v3 import http_stream
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from tests.etcd.server import in_process
from tests.etcd.server.http_clients import FakeDriver, handle
from tests.etcd.server.v3.grpc_clients import (
    RANGE,
    GrpcInProcess,
    GrpcTestClient,
    range_response_bytes,
)
from tests.support.waiting import eventually

EVENT = object()


class Server(GrpcInProcess):
    """Serves gRPC, and the plain handlers of the HTTP/1.1 tests."""

    def __init__(self, nursery: trio.Nursery) -> None:
        super().__init__(nursery)
        self.http.driver = self.driver = FakeDriver()
        self.http.handle = self.handle
        self.requests: list[HttpRequest] = []

    def handle(self, request: HttpRequest):
        self.requests.append(request)
        return handle(request)

    async def watch(self, client: GrpcTestClient):
        """Start a watch. Return its stream ID, and the member's end of it."""
        stream_id = await client.request("GET", "/later")
        await eventually(lambda: self.driver.clients)
        (pending,) = self.driver.clients.values()
        pending.on_reply(MemberResponse(Outcome.WAITING))
        await client.until(ResponseReceived, stream_id)
        return stream_id, pending


run = in_process.server_test_decorator(Server)


async def read_http_response(
    client: GrpcTestClient, stream_id: int
) -> tuple[dict[str, str], bytes]:
    await client.until(StreamEnded, stream_id)
    head = await client.until(ResponseReceived, stream_id)
    return dict(head.headers), client.body(stream_id)


async def upload(client: GrpcTestClient, stream_id: int, body: bytes) -> None:
    for offset in range(0, len(body), 10_000):
        while client.h2.local_flow_control_window(stream_id) < len(body[offset : offset + 10_000]):
            await client.receive()
        client.h2.send_data(
            stream_id, body[offset : offset + 10_000], end_stream=offset + 10_000 >= len(body)
        )
        await client.flush()


async def assert_connection_works(client: GrpcTestClient) -> None:
    assert (await read_http_response(client, await client.request("GET", "/ok")))[1] == b"/ok "
    assert (await client.read_response(await client.call(RANGE, RangeRequest(b"a"))))[0] == [
        range_response_bytes(0)
    ]


@run
async def test_a_request_reaches_the_handler_whole(server):
    client, body = await server.connect(), b"v" * 300_000
    stream_id = await client.request("PUT", "/a%20b?c=d", ends=False, expect="100-continue")
    await client.until(InformationalResponseReceived, stream_id)
    await upload(client, stream_id, body)
    headers, text = await read_http_response(client, stream_id)
    assert (headers[":status"], headers["content-length"]) == ("200", str(len(text)))
    assert server.requests == [
        HttpRequest("PUT", "/a%20b", "c=d", {"expect": "100-continue", "host": "x"}, body)
    ]
    await assert_connection_works(client)


@run
async def test_head_gets_a_length_and_no_body(server):
    client = await server.connect()
    headers, body = await read_http_response(client, await client.request("HEAD", "/abc"))
    assert (headers["content-length"], body) == ("5", b"")


@run
async def test_an_oversized_body_is_cut_off(server):
    server.http.max_body_bytes = 100
    client = await server.connect()
    stream_id = await client.request("PUT", "/", ends=False, content_length="99999")
    client.h2.send_data(stream_id, bytes(101))
    await client.flush()
    assert (await client.until(StreamReset, stream_id)).error_code == ErrorCodes.NO_ERROR
    assert len(server.requests[0].body) == 101
    await assert_connection_works(client)


@pytest.mark.parametrize(
    ("method", "path", "headers"),
    [
        ("GET", "/a b", {}),
        ("", "/", {}),
        ("GET", "", {}),
        ("GET", "/", {"origin": "a\r\nb: c"}),
        ("PUT", "/", {"content_length": "5"}),
    ],
)
def test_a_malformed_request_is_reset_before_its_handler(method, path, headers):
    @run
    async def test(server):
        client = await server.connect()
        client.h2.config.validate_outbound_headers = False
        stream_id = await client.request(method, path, **headers)
        assert (await client.until(StreamReset, stream_id)).error_code == ErrorCodes.PROTOCOL_ERROR
        assert server.requests == []
        await assert_connection_works(client)

    test()


@run
async def test_oversized_headers_in_either_direction_fail_only_their_request(server):
    client = await server.connect()
    client.h2.encoder.encode = partial(client.h2.encoder.encode, huffman=False)
    stream_id = await client.request("GET", "/", large="x" * 2_000_000)
    assert (await read_http_response(client, stream_id))[0][":status"] == "431"
    server.http.handle = lambda request: HttpResponse(301, (("Location", request.path),))
    await client.until(StreamReset, await client.request("GET", "/" * 900_000))
    server.http.handle = handle
    await assert_connection_works(client)


@run
async def test_a_bug_in_a_handler_gives_status_500(server):
    failures = []
    server.http.on_failure = lambda path, error: failures.append(path)
    server.http.handle = lambda request: 1 / 0
    client = await server.connect()
    assert (await read_http_response(client, await client.request("GET", "/bug")))[0][
        ":status"
    ] == "500"
    assert failures == ["/bug"]


@run
async def test_a_watch_gets_a_burst_of_events_and_stays_open(server):
    client = await server.connect()
    stream_id, pending = await server.watch(client)
    pending.on_event(EVENT, False)
    await client.until(DataReceived, stream_id)
    for _ in range(3 * MAX_UNSENT_EVENTS):
        pending.on_event(EVENT, False)
    await assert_connection_works(client)
    pending.on_event(EVENT, True)
    assert (await read_http_response(client, stream_id))[1] == b"piece\n" * (
        3 * MAX_UNSENT_EVENTS + 2
    )
    assert server.driver.cancelled == []


@run
async def test_a_watch_that_is_not_read_is_ended(server):
    client = await server.connect()
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 1})
    client.auto_acknowledges = False
    stream_id, pending = await server.watch(client)
    pending.on_event(EVENT, False)
    await client.until(DataReceived, stream_id)
    for _ in range(MAX_UNSENT_EVENTS - 1):
        pending.on_event(EVENT, False)
    assert server.driver.cancelled == [pending.id]


@pytest.mark.parametrize("how", ["reset", "disconnect"])
def test_a_client_that_leaves_cancels_its_watch(how):
    @run
    async def test(server):
        client = await server.connect()
        stream_id, pending = await server.watch(client)
        if how == "reset":
            client.h2.reset_stream(stream_id)
            await assert_connection_works(client)
        else:
            await client.stream.aclose()
        await eventually(lambda: server.driver.cancelled == [pending.id])

    test()


@pytest.mark.parametrize("timeout", ["BODY_TIMEOUT_S", "WRITE_TIMEOUT_S"])
def test_request_timeout_resets_its_stream_and_keeps_the_connection(timeout, monkeypatch):
    @run
    async def test(server):
        client = await server.connect()
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 0})
        with monkeypatch.context() as patch:
            patch.setattr(http_stream, timeout, 0.01)
            stream_id = await client.request("PUT", "/", ends=timeout == "WRITE_TIMEOUT_S")
            assert (await client.until(StreamReset, stream_id)).error_code == ErrorCodes.CANCEL
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 1000})
        await assert_connection_works(client)

    test()


@run
async def test_a_server_that_stops_ends_watches_and_fails_waiting_requests(server):
    client = await server.connect()
    watch, pending = await server.watch(client)
    waiting = await client.request("PUT", "/later")
    await server.driver.client(pending.id + 1)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        assert (await read_http_response(client, watch))[1] == b""
        assert (await read_http_response(client, waiting))[1] == STOPPED.encode()
        assert await client.is_closed()
        client.stream.socket.close()
    assert server.http.connections == {}
