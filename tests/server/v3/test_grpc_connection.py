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

from learnetcd.core.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.server.v3 import grpc_connection
from tests.processes import TIMEOUT_S
from tests.server.v3.grpc_clients import PUT, RANGE, WATCH, Client, run

# --- the connection -----------------------------------------------------------------------------


@run
async def test_the_port_speaks_http_1_as_well(server):
    stream = await server.open()
    await stream.send_all(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    assert b"a page" in await stream.receive_some()


@pytest.mark.parametrize("size", [1, 7, 16, 18, 24])
def test_the_first_bytes_may_come_in_pieces(size):
    @run
    async def test(server):
        client = Client(await server.open())
        client.h2.initiate_connection()
        data = client.h2.data_to_send()
        for at in range(0, len(data), size):
            await client.stream.send_all(data[at : at + size])
            await trio.testing.wait_all_tasks_blocked()
        assert (await client.answer(await client.call(RANGE, RangeRequest(b"a"))))[0]

    test()


@run
async def test_without_handlers_http_2_is_not_spoken(server):
    server.http.connect_http2 = None
    client = await server.connect()
    assert await client.is_closed()
    assert client.events == []


@run
async def test_a_client_that_breaks_the_protocol_is_told_so(server):
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    await client.call(PUT, PutRequest(b"a"))
    await server.at.has_begun.wait()
    await client.stream.send_all(b"\0\0\1\0\0\0\0\0\0x")  # data that belongs to no call
    assert await client.is_closed()
    assert client.went_away is ErrorCodes.PROTOCOL_ERROR
    assert server.at.cancelled.is_set()


@run
async def test_a_ping_is_answered(server):
    client = await server.connect()
    client.h2.ping(b"12345678")
    await client.flush()
    assert (await client.until(PingAckReceived)).ping_data == b"12345678"


@run
async def test_a_client_that_pings_too_often_is_told_so_and_left(server):
    client = await server.connect()
    call = await client.call(WATCH, ends=False)
    for _ in range(4):
        client.h2.ping(b"12345678")
    await client.flush()
    assert await client.is_closed()
    assert client.went_away is ErrorCodes.ENHANCE_YOUR_CALM
    assert call == 1
    await server.at.cancelled.wait()


@run
async def test_a_silent_client_is_asked_whether_it_is_there(server):
    client = await server.connect()
    await client.answer(await client.call(RANGE, RangeRequest(b"a")))
    (connection,) = server.http.connections
    assert connection.timeout_s == server.service.keepalive.silence_s
    connection.time_is_up()
    assert connection.timeout_s == server.service.keepalive.answer_s
    await client.until(PingReceived)
    await client.answer(await client.call(RANGE, RangeRequest(b"a")))
    assert connection.timeout_s == server.service.keepalive.silence_s
    connection.time_is_up()
    connection.time_is_up()
    assert await client.is_closed()


@run
async def test_a_client_that_asks_and_never_reads_is_left(server):
    client = await server.connect()
    await client.until(RemoteSettingsChanged)
    (connection,) = server.http.connections
    connection.transport.raw.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
    many = SettingsFrame().serialize() * 1000  # each wants an answer
    with pytest.MonkeyPatch.context() as patched, trio.fail_after(TIMEOUT_S):
        patched.setattr(grpc_connection, "MOST_UNSENT", 10_000)
        with suppress(trio.BrokenResourceError):
            while not connection.is_closed:
                await client.stream.send_all(many)


# --- stopping -----------------------------------------------------------------------------------


@run
async def test_a_server_that_stops_ends_streams_and_answers_what_has_begun(server):
    client = await server.connect()
    put = await client.call(PUT, PutRequest(b"a"))
    watch = await client.call(WATCH, ends=False)
    await server.at.has_begun.wait()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        assert (await client.answer(watch))[1]["grpc-message"] == "etcdserver: server stopped"
        server.at.go_on.set()
        assert (await client.answer(put))[1]["grpc-status"] == "0"
        assert await client.is_closed()
        assert client.went_away is ErrorCodes.NO_ERROR
        client.stream.socket.close()
    assert server.http.connections == {}


@run
async def test_an_answer_that_does_not_come_is_given_up(server):
    client = await server.connect()
    put = await client.call(PUT, PutRequest(b"a"))
    await server.at.has_begun.wait()
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        _, last = await client.answer(put)
        assert (last["grpc-status"], last["grpc-message"]) == ("14", "etcdserver: server stopped")
        client.stream.socket.close()
    assert server.http.connections == {}
