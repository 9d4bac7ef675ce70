"""What clients of gRPC see of their calls, over real sockets."""

import threading

import pytest
import trio
import trio.testing
from h2.errors import ErrorCodes
from h2.events import (
    DataReceived,
    RemoteSettingsChanged,
    ResponseReceived,
    StreamReset,
)
from h2.settings import SettingCodes

from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.server.v3.call import LARGE_REQUEST_BYTES, parse_without_blocking
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, PutResponse, RangeRequest
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from tests.etcd.server.v3.grpc_clients import PUT, RANGE, WATCH, range_response_bytes, run
from tests.support.waiting import TIMEOUT_S, elapsed, eventually


async def skip_flush() -> None:
    """Send nothing yet."""


# --- one call -----------------------------------------------------------------------------------


@run
async def test_call_gets_a_response_followed_by_its_status(server):
    client = await server.connect()
    stream_id = await client.call(RANGE, RangeRequest(key=b"a", limit=3))
    messages, trailers = await client.read_response(stream_id)
    assert messages == [range_response_bytes(3)]
    assert trailers == {"grpc-status": "0", "grpc-message": ""}
    head = await client.until(ResponseReceived, stream_id)
    assert dict(head.headers) == {":status": "200", "content-type": "application/grpc"}


@run
async def test_error_is_sent_as_a_trailers_only_response(server):
    client = await server.connect()
    messages, trailers = await client.read_response(await client.call(RANGE, RangeRequest()))
    assert messages == []
    assert trailers == {
        ":status": "200",
        "content-type": "application/grpc",
        "grpc-status": "3",
        "grpc-message": "etcdserver: key is not provided",
    }


@pytest.mark.parametrize(
    ("path", "headers", "body", "code", "message"),
    [
        ("/etcdserverpb.KV/Nope", {}, b"", "12", "unknown method Nope for service etcdserverpb.KV"),
        (RANGE, {}, b"", "2", "EOF"),
        (RANGE, {}, b"\0\0\0\0\5\x0a", "2", "unexpected EOF"),
        (RANGE, {}, b"\0\0\0\0\1\x0a", "13", "grpc: error unmarshalling request: Range"),
        (RANGE, {}, b"\0\xff\0\0\0", "8", "grpc: received message larger than max"),
        (RANGE, {"grpc_encoding": "gzip"}, b"\1\0\0\0\1x", "12", "grpc: Decompressor is not"),
        (RANGE, {}, b"\1\0\0\0\1x", "13", "grpc: compressed flag set with identity"),
    ],
)
def test_malformed_call_is_rejected(path, headers, body, code, message):
    @run
    async def test(server):
        client = await server.connect()
        stream_id = await client.call(path, ends=False, **headers)
        client.h2.send_data(stream_id, body, end_stream=True)
        await client.flush()
        _, trailers = await client.read_response(stream_id)
        assert trailers["grpc-status"] == code
        assert trailers["grpc-message"].startswith(message)
        assert (await client.read_response(await client.call(RANGE, RangeRequest(b"a"))))[0]

    test()


@run
async def test_non_grpc_request_is_reset(server):
    client = await server.connect()
    for headers in ({"content_type": "text/plain"}, {"grpc_timeout": "soon"}):
        stream_id = await client.call(RANGE, **headers)
        assert (await client.until(StreamReset, stream_id)).error_code == ErrorCodes.PROTOCOL_ERROR


@run
async def test_response_does_not_wait_for_the_end_of_the_request_stream(server):
    client = await server.connect()
    stream_id = await client.call(RANGE, RangeRequest(b"a"), ends=False)
    assert (await client.read_response(stream_id))[0] == [range_response_bytes(0)]
    assert (await client.until(StreamReset, stream_id)).error_code == ErrorCodes.NO_ERROR


@run
async def test_grpc_timeout_header_limits_the_call(server):
    client = await server.connect()
    _, trailers = await client.read_response(
        await client.call(PUT, PutRequest(b"a"), grpc_timeout="20m")
    )
    assert (trailers["grpc-status"], trailers["grpc-message"]) == ("4", "context deadline exceeded")
    assert server.handlers.cancelled.is_set()


@run
async def test_deadline_does_not_carry_over_to_the_next_call(server):
    client = await server.connect()
    await client.read_response(await client.call(RANGE, RangeRequest(b"a"), grpc_timeout="100m"))
    stream_id = await client.call(PUT, PutRequest(b"a"))
    await eventually(elapsed(0.1))
    server.handlers.may_respond.set()
    assert (await client.read_response(stream_id))[1]["grpc-status"] == "0"


@run
async def test_cancelling_a_call_cancels_its_handler(server):
    client = await server.connect()
    stream_id = await client.call(PUT, PutRequest(b"a"))
    await server.handlers.started.wait()
    client.h2.reset_stream(stream_id, ErrorCodes.CANCEL)
    await client.flush()
    with trio.fail_after(TIMEOUT_S):
        await server.handlers.cancelled.wait()
    assert (await client.read_response(await client.call(RANGE, RangeRequest(b"a"))))[0]


@run
async def test_reset_racing_with_a_rejection_is_harmless(server):
    client = await server.connect()
    client.flush, flush = skip_flush, client.flush  # all in one piece
    client.h2.reset_stream(await client.call(RANGE, RangeRequest(), ends=False))
    stream_id = await client.call(RANGE, RangeRequest(b"a"))
    await flush()
    client.flush = flush
    assert (await client.read_response(stream_id))[0] == [range_response_bytes(0)]


@run
async def test_reset_racing_with_a_window_update_is_harmless(server):
    client = await server.connect()
    client.auto_acknowledges = False
    large = await client.call(RANGE, RangeRequest(b"a", limit=100_000))
    while len(client.body(large)) < 65_535:
        await client.receive()
    client.auto_acknowledges = True
    client.flush, flush = skip_flush, client.flush
    client.h2.increment_flow_control_window(1 << 20)
    client.h2.reset_stream(large)
    stream_id = await client.call(RANGE, RangeRequest(b"a"))
    await flush()
    client.flush = flush
    assert (await client.read_response(stream_id))[0] == [range_response_bytes(0)]


# --- many messages, and large ones --------------------------------------------------------------


@run
async def test_messages_go_both_ways_until_the_client_has_finished(server):
    client = await server.connect()
    requests = [WatchRequest(WatchCreateRequest(start_revision=revision)) for revision in (1, 2, 3)]
    stream_id = await client.call(WATCH, *requests[:2], ends=False)
    await client.until(DataReceived, stream_id)
    client.h2.send_data(stream_id, frame_message(requests[2].encode()), end_stream=True)
    await client.flush()
    messages, trailers = await client.read_response(stream_id)
    assert [WatchResponse.decode(data).watch_id for data in messages] == [1, 2, 3]
    assert trailers["grpc-status"] == "0"


@run
async def test_calls_on_one_connection_do_not_wait_for_each_other(server):
    client = await server.connect()
    slow = await client.call(PUT, PutRequest(b"a"))
    assert (await client.read_response(await client.call(RANGE, RangeRequest(b"a"))))[0]
    server.handlers.may_respond.set()
    assert (await client.read_response(slow))[0] == [
        PutResponse(ResponseHeader(revision=2)).encode()
    ]


@run
async def test_large_response_waits_for_the_client_window(server):
    """64 KiB is what a client takes unless it says otherwise."""
    client = await server.connect()
    client.auto_acknowledges = False
    stream_id = await client.call(RANGE, RangeRequest(b"a", limit=1_000_000))
    while len(client.body(stream_id)) < 65_535:
        await client.receive()
    await trio.testing.wait_all_tasks_blocked(0.01)
    assert len(client.body(stream_id)) == 65_535
    client.auto_acknowledges = True
    client.h2.increment_flow_control_window(1 << 20)
    client.h2.increment_flow_control_window(1 << 20, stream_id)
    await client.flush()
    assert (await client.read_response(stream_id))[0] == [range_response_bytes(1_000_000)]


@run
async def test_a_changed_setting_may_open_the_window(server):
    client = await server.connect()
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 0})
    stream_id = await client.call(RANGE, RangeRequest(b"a", limit=10))
    await client.until(ResponseReceived, stream_id)
    await trio.testing.wait_all_tasks_blocked(0.01)
    assert client.body(stream_id) == b""
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 65_535})
    await client.flush()
    assert (await client.read_response(stream_id))[0] == [range_response_bytes(10)]


def test_only_a_large_request_is_read_in_a_thread():
    def thread_for(size: int) -> threading.Thread:
        workers = trio.CapacityLimiter(1)
        return trio.run(
            parse_without_blocking, lambda _: threading.current_thread(), bytes(size), workers
        )

    assert thread_for(LARGE_REQUEST_BYTES - 1) is threading.current_thread()
    assert thread_for(LARGE_REQUEST_BYTES) is not threading.current_thread()


@run
async def test_large_request_gets_incremental_window_updates(server):
    server.handlers.may_respond.set()
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    stream_id = await client.call(PUT, ends=False)
    rest = frame_message(PutRequest(b"a", b"y" * 1_500_000).encode())
    with trio.fail_after(TIMEOUT_S):
        while rest:
            size = min(client.h2.local_flow_control_window(stream_id), 16_384)
            if size:
                client.h2.send_data(stream_id, rest[:size])
                rest = rest[size:]
                await client.flush()
            else:
                await client.receive()
    assert (await client.read_response(stream_id))[1]["grpc-status"] == "0"
    assert server.handlers.value_sizes == [1_500_000]


@run
async def test_unread_request_stream_gets_no_window_updates(server):
    """The handler takes one request and then waits; others stay within the window."""
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    stream_id = await client.call(PUT, PutRequest(b"a"), ends=False)
    await server.handlers.started.wait()
    while size := min(client.h2.local_flow_control_window(stream_id), 16_384):
        client.h2.send_data(stream_id, bytes(size))
        await client.flush()
    await client.read_response(await client.call(RANGE, RangeRequest(b"a")))
    assert client.h2.local_flow_control_window(stream_id) == 0
    server.handlers.may_respond.set()
    await client.read_response(stream_id)
