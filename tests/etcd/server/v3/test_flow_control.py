"""Large gRPC messages arrive whole, and take few round trips."""

import socket

import pytest
import trio
from h2.events import PingAckReceived, RemoteSettingsChanged, WindowUpdated
from h2.settings import SettingCodes

from learnetcd.etcd.api_v3.frames import frame_message
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from tests.etcd.server.v3.grpc_clients import (
    PUT,
    RANGE,
    WATCH,
    GrpcTestClient,
    range_response_bytes,
    run,
)
from tests.support.waiting import TIMEOUT_S, eventually

LARGE = 3_000_000


async def slow_client_with_large_frames(server) -> GrpcTestClient:
    """Like grpcio, it allows frames of 4 MiB; like a real network, its socket takes little."""
    client = await server.connect()
    client.h2.update_settings(
        {SettingCodes.MAX_FRAME_SIZE: 1 << 22, SettingCodes.INITIAL_WINDOW_SIZE: 1 << 26}
    )
    client.h2.increment_flow_control_window(1 << 26)
    client.h2.ping(bytes(8))
    await client.flush()
    await client.until(PingAckReceived)
    (connection,) = server.http.connections
    connection.transport.raw.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 16)
    return client


@run
async def test_large_responses_reach_a_slow_client_that_allows_large_frames(server):
    client = await slow_client_with_large_frames(server)
    calls = [await client.call(RANGE, RangeRequest(b"a", limit=LARGE)) for _ in range(3)]
    (connection,) = server.http.connections
    await eventually(lambda: connection.transport.unsent_bytes or connection.is_closed)
    assert connection.transport.unsent_bytes < 1 << 18
    for call in calls:
        assert (await client.read_response(call))[0] == [range_response_bytes(LARGE)]


@run
async def test_large_stream_messages_reach_a_slow_client(server):
    message = WatchResponse(cancel_reason="x" * LARGE)

    async def send_two(call: Call) -> None:
        await call.send(message)
        await call.send(message)

    server.service.handlers[WATCH] = send_two
    client = await slow_client_with_large_frames(server)
    assert (await client.read_response(await client.call(WATCH)))[0] == [message.encode()] * 2


@pytest.mark.parametrize(
    ("path", "message"),
    [
        (PUT, PutRequest(b"a", b"x" * 1_400_000)),
        (WATCH, WatchRequest(WatchCreateRequest(b"x" * 1_400_000))),
    ],
    ids=["unary", "stream"],
)
def test_a_large_request_needs_only_one_wait_for_its_window(path, message):
    @run
    async def test(server):
        server.handlers.may_respond.set()
        client = await server.connect()
        await client.until(RemoteSettingsChanged)
        await client.until(WindowUpdated, 0)
        call = await client.call(path, ends=False)
        data = frame_message(message.encode())

        async def send_what_the_window_allows() -> None:
            nonlocal data
            while size := min(client.h2.local_flow_control_window(call), 1 << 14, len(data)):
                client.h2.send_data(call, data[:size], end_stream=size == len(data))
                data = data[size:]
                if not data:
                    break
            await client.flush()

        await send_what_the_window_allows()
        with trio.fail_after(TIMEOUT_S):
            while client.h2.local_flow_control_window(call) < len(data):
                await client.receive()
        await send_what_the_window_allows()
        assert (await client.read_response(call))[1]["grpc-status"] == "0"

    test()
