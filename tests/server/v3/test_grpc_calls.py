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

from learnetcd.core.wire.rpcpb.kv import PutRequest, PutResponse, RangeRequest
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from learnetcd.etcd.v3.frames import framed
from learnetcd.server.v3.call import LARGE, read_aside
from tests.processes import TIMEOUT_S
from tests.server.v3.grpc_clients import PUT, RANGE, WATCH, answer_of, run


async def nothing() -> None:
    """Send nothing yet."""


# --- one call -----------------------------------------------------------------------------------


@run
async def test_a_call_is_answered_and_its_status_follows(server):
    client = await server.connect()
    number = await client.call(RANGE, RangeRequest(key=b"a", limit=3))
    messages, last = await client.answer(number)
    assert messages == [answer_of(3)]
    assert last == {"grpc-status": "0", "grpc-message": ""}
    began = await client.until(ResponseReceived, number)
    assert dict(began.headers) == {":status": "200", "content-type": "application/grpc"}


@run
async def test_an_error_is_all_that_is_said(server):
    client = await server.connect()
    messages, last = await client.answer(await client.call(RANGE, RangeRequest()))
    assert messages == []
    assert last == {
        ":status": "200",
        "content-type": "application/grpc",
        "grpc-status": "3",
        "grpc-message": "etcdserver: key is not provided",
    }


@pytest.mark.parametrize(
    ("path", "headers", "body", "code", "said"),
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
def test_a_call_that_cannot_be_read_is_refused(path, headers, body, code, said):
    @run
    async def test(server):
        client = await server.connect()
        number = await client.call(path, ends=False, **headers)
        client.h2.send_data(number, body, end_stream=True)
        await client.flush()
        _, last = await client.answer(number)
        assert last["grpc-status"] == code
        assert last["grpc-message"].startswith(said)
        assert (await client.answer(await client.call(RANGE, RangeRequest(b"a"))))[0]

    test()


@run
async def test_what_is_no_call_is_reset(server):
    client = await server.connect()
    for headers in ({"content_type": "text/plain"}, {"grpc_timeout": "soon"}):
        number = await client.call(RANGE, **headers)
        assert (await client.until(StreamReset, number)).error_code == ErrorCodes.PROTOCOL_ERROR


@run
async def test_the_answer_does_not_wait_until_the_client_has_finished(server):
    client = await server.connect()
    number = await client.call(RANGE, RangeRequest(b"a"), ends=False)
    assert (await client.answer(number))[0] == [answer_of(0)]
    assert (await client.until(StreamReset, number)).error_code == ErrorCodes.NO_ERROR


@run
async def test_the_time_of_a_call_is_limited_by_its_client(server):
    client = await server.connect()
    _, last = await client.answer(await client.call(PUT, PutRequest(b"a"), grpc_timeout="20m"))
    assert (last["grpc-status"], last["grpc-message"]) == ("4", "context deadline exceeded")
    assert server.at.cancelled.is_set()


@run
async def test_the_time_of_a_call_is_not_that_of_the_call_before(server):
    client = await server.connect()
    await client.answer(await client.call(RANGE, RangeRequest(b"a"), grpc_timeout="100m"))
    number = await client.call(PUT, PutRequest(b"a"))
    await trio.sleep(0.15)
    server.at.go_on.set()
    assert (await client.answer(number))[1]["grpc-status"] == "0"


@run
async def test_a_client_that_leaves_a_call_ends_its_handler(server):
    client = await server.connect()
    number = await client.call(PUT, PutRequest(b"a"))
    await server.at.has_begun.wait()
    client.h2.reset_stream(number, ErrorCodes.CANCEL)
    await client.flush()
    with trio.fail_after(TIMEOUT_S):
        await server.at.cancelled.wait()
    assert (await client.answer(await client.call(RANGE, RangeRequest(b"a"))))[0]


@run
async def test_a_client_may_leave_a_call_that_is_refused_just_then(server):
    client = await server.connect()
    client.flush, flush = nothing, client.flush  # all in one piece
    client.h2.reset_stream(await client.call(RANGE, RangeRequest(), ends=False))
    number = await client.call(RANGE, RangeRequest(b"a"))
    await flush()
    client.flush = flush
    assert (await client.answer(number))[0] == [answer_of(0)]


@run
async def test_a_client_may_leave_a_call_just_when_it_makes_room_for_the_answer(server):
    client = await server.connect()
    client.takes_all = False
    large = await client.call(RANGE, RangeRequest(b"a", limit=100_000))
    while len(client.body(large)) < 65_535:
        await client.listen()
    client.takes_all = True
    client.flush, flush = nothing, client.flush
    client.h2.increment_flow_control_window(1 << 20)
    client.h2.reset_stream(large)
    number = await client.call(RANGE, RangeRequest(b"a"))
    await flush()
    client.flush = flush
    assert (await client.answer(number))[0] == [answer_of(0)]


# --- many messages, and large ones --------------------------------------------------------------


@run
async def test_messages_go_both_ways_until_the_client_has_finished(server):
    client = await server.connect()
    requests = [WatchRequest(WatchCreateRequest(start_revision=number)) for number in (1, 2, 3)]
    number = await client.call(WATCH, *requests[:2], ends=False)
    await client.until(DataReceived, number)
    client.h2.send_data(number, framed(requests[2].encode()), end_stream=True)
    await client.flush()
    messages, last = await client.answer(number)
    assert [WatchResponse.decode(data).watch_id for data in messages] == [1, 2, 3]
    assert last["grpc-status"] == "0"


@run
async def test_calls_on_one_connection_do_not_wait_for_each_other(server):
    client = await server.connect()
    slow = await client.call(PUT, PutRequest(b"a"))
    assert (await client.answer(await client.call(RANGE, RangeRequest(b"a"))))[0]
    server.at.go_on.set()
    assert (await client.answer(slow))[0] == [PutResponse(ResponseHeader(revision=2)).encode()]


@run
async def test_a_large_answer_waits_for_the_clients_window(server):
    """64 KiB is what a client takes unless it says otherwise."""
    client = await server.connect()
    client.takes_all = False
    number = await client.call(RANGE, RangeRequest(b"a", limit=1_000_000))
    while len(client.body(number)) < 65_535:
        await client.listen()
    await trio.testing.wait_all_tasks_blocked(0.01)
    assert len(client.body(number)) == 65_535
    client.takes_all = True
    client.h2.increment_flow_control_window(1 << 20)
    client.h2.increment_flow_control_window(1 << 20, number)
    await client.flush()
    assert (await client.answer(number))[0] == [answer_of(1_000_000)]


@run
async def test_a_changed_setting_may_open_the_window(server):
    client = await server.connect()
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 0})
    number = await client.call(RANGE, RangeRequest(b"a", limit=10))
    await client.until(ResponseReceived, number)
    await trio.testing.wait_all_tasks_blocked(0.01)
    assert client.body(number) == b""
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 65_535})
    await client.flush()
    assert (await client.answer(number))[0] == [answer_of(10)]


def test_only_a_large_request_is_read_in_a_thread():
    def thread_for(size: int) -> threading.Thread:
        workers = trio.CapacityLimiter(1)
        return trio.run(read_aside, lambda _: threading.current_thread(), bytes(size), workers)

    assert thread_for(LARGE - 1) is threading.current_thread()
    assert thread_for(LARGE) is not threading.current_thread()


@run
async def test_a_large_request_gets_room_piece_by_piece(server):
    server.at.go_on.set()
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    number = await client.call(PUT, ends=False)
    rest = framed(PutRequest(b"a", b"y" * 1_500_000).encode())
    with trio.fail_after(TIMEOUT_S):
        while rest:
            size = min(client.h2.local_flow_control_window(number), 16_384)
            if size:
                client.h2.send_data(number, rest[:size])
                rest = rest[size:]
                await client.flush()
            else:
                await client.listen()
    assert (await client.answer(number))[1]["grpc-status"] == "0"
    assert server.at.taken == [1_500_000]


@run
async def test_a_client_that_is_not_read_has_to_wait(server):
    """The handler takes one request and then waits; others stay within the window."""
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    number = await client.call(PUT, PutRequest(b"a"), ends=False)
    await server.at.has_begun.wait()
    while size := min(client.h2.local_flow_control_window(number), 16_384):
        client.h2.send_data(number, bytes(size))
        await client.flush()
    await client.answer(await client.call(RANGE, RangeRequest(b"a")))
    assert client.h2.local_flow_control_window(number) == 0
    server.at.go_on.set()
    await client.answer(number)
