"""One stream's size or slowness does not harm other streams, nor does their number."""

from functools import partial

import pytest
import trio
import trio.testing
from h2.events import (
    DataReceived,
    PingAckReceived,
    RemoteSettingsChanged,
    ResponseReceived,
    StreamEnded,
)
from h2.settings import SettingCodes

from learnetcd.etcd.api_v3 import http2_frames as frames
from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.server.http.connection import HEADER_TIMEOUT_S
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from tests.etcd.server.v3.grpc_clients import (
    RANGE,
    WATCH,
    GrpcTestClient,
    range_response_bytes,
    run,
)
from tests.support.waiting import TIMEOUT_S, elapsed, eventually


async def assert_watch_works(client: GrpcTestClient, watch: int) -> None:
    request = WatchRequest(WatchCreateRequest(start_revision=7))
    client.h2.send_data(watch, frame_message(request.encode()), end_stream=True)
    await client.flush()
    assert (await client.read_response(watch))[0] == [WatchResponse(watch_id=7).encode()]


@pytest.mark.parametrize(
    ("path", "metadata", "status"),
    [
        (RANGE, {"large": "x" * 70_000}, "0"),
        (RANGE, {"large": "x" * 1_000_000}, "0"),
        (RANGE, {"large": "x" * 3_000_000}, "8"),
        ("/" + "%" * 900_000 + "/x", {}, "12"),  # the status message quotes the path
    ],
    ids=["70 KB", "1 MB", "3 MB", "long path"],
)
def test_large_metadata_affects_only_its_own_call(path, metadata, status):
    @run
    async def test(server):
        client = await server.connect()
        # The library's Huffman encoder takes quadratic time.
        client.h2.encoder.encode = partial(client.h2.encoder.encode, huffman=False)
        watch = await client.call(WATCH, ends=False)
        call = await client.call(path, RangeRequest(b"a"), **metadata)
        assert (await client.read_response(call))[1]["grpc-status"] == status
        await assert_watch_works(client, watch)
        call = await client.call(RANGE, RangeRequest(b"a"))
        assert (await client.read_response(call))[0] == [range_response_bytes(0)]

    test()


def test_responses_share_the_window_of_their_connection(monkeypatch):
    # Hypothesis makes trio shuffle its tasks, which would hide an unfair queue.
    monkeypatch.setattr("trio._core._run._ALLOW_DETERMINISTIC_SCHEDULING", False)

    @run
    async def test(server):
        client = await server.connect()
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 1 << 26})
        client.auto_acknowledges = False
        calls = [await client.call(RANGE, RangeRequest(b"a", limit=1_000_000)) for _ in range(3)]
        while not any(isinstance(event, StreamEnded) for event in client.events):
            client.h2.increment_flow_control_window(10_000)
            await client.flush()
            await client.receive()
        assert min(len(client.body(call)) for call in calls) > 200_000

    test()


class WokenTasks(trio.abc.Instrument):
    def __init__(self) -> None:
        self.tasks: set[trio.lowlevel.Task] = set()

    def before_task_step(self, task: trio.lowlevel.Task) -> None:
        self.tasks.add(task)


async def stall(client: GrpcTestClient, window: str) -> list[int]:
    """Start 100 responses that wait for the window of their `stream` or of the `connection`."""
    client.auto_acknowledges = False
    client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 0})
    if window == "connection":
        first = await client.call(RANGE, RangeRequest(b"a", limit=100_000))
        client.h2.increment_flow_control_window(65_535, first)
        await client.flush()
        while len(client.body(first)) < 65_535:
            await client.receive()
        client.h2.reset_stream(first)
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 1000})
    calls = [await client.call(RANGE, RangeRequest(b"a", limit=100)) for _ in range(100)]
    for call in calls:
        await client.until(ResponseReceived, call)
    await trio.testing.wait_all_tasks_blocked()
    return calls


@pytest.mark.parametrize("window", ["stream", "connection"])
def test_a_window_update_wakes_only_the_responses_that_can_proceed(window):
    @run
    async def test(server):
        client = await server.connect()
        calls = await stall(client, window)
        trio.lowlevel.add_instrument(woken := WokenTasks())
        # These open only the window that the responses are not waiting for.
        for call in calls if window == "connection" else [None]:
            client.h2.increment_flow_control_window(1000, call)
        client.h2.update_settings({SettingCodes.ENABLE_PUSH: 0})
        client.h2.ping(bytes(8))
        await client.flush()
        await client.until(PingAckReceived)
        size = len(frame_message(range_response_bytes(100)))
        client.h2.increment_flow_control_window(size, calls[50] if window == "stream" else None)
        await client.flush()
        while not any(isinstance(event, StreamEnded) for event in client.events):
            await client.receive()
        await trio.testing.wait_all_tasks_blocked()
        assert len(woken.tasks) < 10

    test()


@pytest.mark.parametrize("window", ["stream", "connection"])
def test_no_stalled_response_is_forgotten_when_others_are_reset(window):
    @run
    async def test(server):
        client = await server.connect()
        calls = await stall(client, window)
        client.h2.increment_flow_control_window(1 << 20)
        client.h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: 2000})
        for call in calls[::2]:
            client.h2.reset_stream(call)
        await client.flush()
        for call in calls[1::2]:
            assert (await client.read_response(call))[0] == [range_response_bytes(100)]

    test()


@pytest.mark.parametrize(("streams", "requests"), [(1000, 1), (1, 1000)])
def test_a_burst_of_requests_takes_turns_with_other_tasks(streams, requests):
    @run
    async def test(server):
        handled = 0

        async def slow_handler(call):
            nonlocal handled
            async for _ in call:
                handled += 1
                is_done = elapsed(0.0001)
                while not is_done():
                    pass  # stands for work that blocks the event loop

        server.service.handlers[WATCH] = slow_handler
        client = await server.connect()
        await client.read_response(await client.call(RANGE, RangeRequest(b"a")))
        headers = {":path": WATCH, "content-type": "application/grpc"}
        burst = b"".join(
            frames.frame(frames.HEADERS, frames.END_HEADERS, n, client.h2.encoder.encode(headers))
            + frames.frame(frames.DATA, 0, n, frame_message(b"") * requests)
            for n in range(3, 3 + 2 * streams, 2)
        )
        await client.stream.send_all(burst)
        with trio.fail_after(TIMEOUT_S):
            while (before := handled) < 1000:
                await trio.lowlevel.checkpoint()
                assert handled - before < 600

    test()


@pytest.mark.parametrize("departure", ["disconnect", "reset"])
def test_streams_that_leave_together_end_a_few_at_a_time(departure):
    @run
    async def test(server):
        calls = set()
        endings = []
        has_event = trio.Event()

        async def watch(call):
            calls.add(call)
            try:
                await has_event.wait()
                await call.send(WatchResponse())  # its client has left by now
                await trio.sleep_forever()
            except BaseException as error:
                endings.append(type(error))
                has_event.set()
                raise

        server.service.handlers[WATCH] = watch
        client = await server.connect()
        streams = [await client.call(WATCH, ends=False) for _ in range(200)]
        await eventually(lambda: len(calls) == len(streams))
        if departure == "reset":
            for stream in streams:
                client.h2.reset_stream(stream)
            await client.flush()
        else:
            await client.stream.aclose()
        with trio.fail_after(TIMEOUT_S):
            while (before := len(endings)) < len(streams):
                await trio.lowlevel.checkpoint()
                assert len(endings) - before <= len(streams) // 2
        assert set(endings) == {trio.Cancelled}

    test()


@run
async def test_a_response_that_is_not_read_does_not_delay_others(server):
    client = await server.connect()
    client.h2.increment_flow_control_window(1 << 20)
    client.auto_acknowledges = False
    watch = await client.call(WATCH, ends=False)
    await client.until(DataReceived, await client.call(RANGE, RangeRequest(b"a", limit=500_000)))
    await assert_watch_works(client, watch)


@run
async def test_headers_that_never_end_have_a_timeout(server):
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    await client.stream.send_all(frames.frame(frames.HEADERS, 0, 1, b"\x82"))
    (connection,) = server.http.connections
    await eventually(lambda: connection.timeout_s == HEADER_TIMEOUT_S)
    connection.on_timeout()
    assert await client.is_closed()
