"""A connection for gRPC: how it begins, who may keep it, and how it ends."""

import socket
from contextlib import suppress

import pytest
import trio
import trio.testing
from h2.errors import ErrorCodes
from h2.events import (
    PingAckReceived,
    PingReceived,
    RemoteSettingsChanged,
)
from hyperframe.frame import SettingsFrame

from learnetcd.etcd.server.v3 import grpc_connection
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from tests.etcd.server.v3.grpc_clients import PUT, RANGE, WATCH, GrpcTestClient, run
from tests.support.waiting import TIMEOUT_S

# --- the connection -----------------------------------------------------------------------------


@run
async def test_the_port_speaks_http_1_as_well(server):
    stream = await server.open()
    await stream.send_all(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    assert b"a page" in await stream.receive_some()


@pytest.mark.parametrize("size", [1, 7, 16, 18, 24])
def test_connection_preface_may_arrive_in_fragments(size):
    @run
    async def test(server):
        client = GrpcTestClient(await server.open())
        client.h2.initiate_connection()
        data = client.h2.data_to_send()
        for offset in range(0, len(data), size):
            await client.stream.send_all(data[offset : offset + size])
            await trio.testing.wait_all_tasks_blocked()
        assert (await client.read_response(await client.call(RANGE, RangeRequest(b"a"))))[0]

    test()


@run
async def test_http_2_is_rejected_without_grpc_handlers(server):
    server.http.connect_http2 = None
    client = await server.connect()
    assert await client.is_closed()
    assert client.events == []


@run
async def test_protocol_violation_gets_goaway(server):
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    await client.call(PUT, PutRequest(b"a"))
    await server.handlers.started.wait()
    await client.stream.send_all(b"\0\0\1\0\0\0\0\0\0x")  # data that belongs to no call
    assert await client.is_closed()
    assert client.goaway_code is ErrorCodes.PROTOCOL_ERROR
    assert server.handlers.cancelled.is_set()


@run
async def test_ping_is_acknowledged(server):
    client = await server.connect()
    client.h2.ping(b"12345678")
    await client.flush()
    assert (await client.until(PingAckReceived)).ping_data == b"12345678"


@run
async def test_client_that_pings_too_often_gets_goaway(server):
    client = await server.connect()
    call = await client.call(WATCH, ends=False)
    for _ in range(4):
        client.h2.ping(b"12345678")
    await client.flush()
    assert await client.is_closed()
    assert client.goaway_code is ErrorCodes.ENHANCE_YOUR_CALM
    assert call == 1
    await server.handlers.cancelled.wait()


@run
async def test_idle_client_gets_a_keepalive_ping(server):
    client = await server.connect()
    await client.read_response(await client.call(RANGE, RangeRequest(b"a")))
    (connection,) = server.http.connections
    assert connection.timeout_s == server.service.keepalive.interval_s
    connection.on_timeout()
    assert connection.timeout_s == server.service.keepalive.timeout_s
    await client.until(PingReceived)
    await client.read_response(await client.call(RANGE, RangeRequest(b"a")))
    assert connection.timeout_s == server.service.keepalive.interval_s
    connection.on_timeout()
    connection.on_timeout()
    assert await client.is_closed()


@run
async def test_client_that_sends_but_never_reads_is_disconnected(server):
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    (connection,) = server.http.connections
    connection.transport.raw.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
    settings_frames = SettingsFrame().serialize() * 1000  # each wants an answer
    with pytest.MonkeyPatch.context() as patched, trio.fail_after(TIMEOUT_S):
        patched.setattr(grpc_connection, "MAX_UNSENT_BYTES", 10_000)
        with suppress(trio.BrokenResourceError):
            while not connection.is_closed:
                await client.stream.send_all(settings_frames)


# --- stopping -----------------------------------------------------------------------------------


@run
async def test_stopping_server_ends_streams_and_finishes_unary_calls(server):
    client = await server.connect()
    put = await client.call(PUT, PutRequest(b"a"))
    watch = await client.call(WATCH, ends=False)
    await server.handlers.started.wait()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        assert (await client.read_response(watch))[1][
            "grpc-message"
        ] == "etcdserver: server stopped"
        server.handlers.may_respond.set()
        assert (await client.read_response(put))[1]["grpc-status"] == "0"
        assert await client.is_closed()
        assert client.goaway_code is ErrorCodes.NO_ERROR
        client.stream.socket.close()
    assert server.http.connections == {}


@run
async def test_stopping_server_fails_calls_that_do_not_finish(server):
    client = await server.connect()
    put = await client.call(PUT, PutRequest(b"a"))
    await server.handlers.started.wait()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        _, trailers = await client.read_response(put)
        assert (trailers["grpc-status"], trailers["grpc-message"]) == (
            "14",
            "etcdserver: server stopped",
        )
        client.stream.socket.close()
    assert server.http.connections == {}
