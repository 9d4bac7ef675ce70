"""A server that stops, and what its clients hear."""

import errno
import socket
from typing import Any

import pytest
import trio
import trio.testing
from trio.testing import wait_all_tasks_blocked

from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.http import server as http_server
from tests.etcd.server.http_clients import (
    DONE,
    WAITING,
    run,
)
from tests.support.waiting import TIMEOUT_S, eventually

# -- stopping ----------------------------------------------------------------------------------


@run
async def test_stopping_server_finishes_requests_in_flight(server):
    idle, pending, watcher = [await server.connect() for _ in range(3)]
    await idle.send_get("/a")
    await idle.read_until("/a ")
    await pending.send_get("/later")
    await watcher.send_get("/later")
    (await server.driver.client(2)).on_reply(WAITING)
    await watcher.read_until("\r\n\r\n")
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        assert await idle.read_to_end() == ""
        assert await watcher.read_to_end() == "0\r\n\r\n"
        (await server.driver.client(1)).on_reply(DONE)
        response = await pending.read_to_end()
        assert response.endswith("answer")
        assert "Connection: close\r\n" in response
        for client in (idle, pending, watcher):
            client.stream.socket.close()
    with pytest.raises(OSError, match="all attempts to connect"):
        await server.connect()


def test_a_server_that_stops_does_not_wait_for_idle_clients(monkeypatch):
    monkeypatch.setattr(http_server, "SHUTDOWN_GRACE_S", 1000)

    @run
    async def check_stop(server):
        silent, idle, partial_client = [await server.connect() for _ in range(3)]
        await idle.send_get("/a")
        await idle.read_until("/a ")
        await partial_client.send("GET /b HT")
        await eventually(
            lambda: any(
                not connection.reader.is_between_requests for connection in server.http.connections
            )
        )
        with trio.fail_after(TIMEOUT_S):  # the two others are still open on their side
            async with trio.open_nursery() as nursery:
                nursery.start_soon(server.http.stop, [server.listener])
                assert await partial_client.read_to_end() == ""
                partial_client.stream.socket.close()
        assert await silent.read_to_end() == await idle.read_to_end() == ""

    check_stop()


def test_a_client_that_still_waits_when_a_server_stops_gets_an_error(monkeypatch):
    """The request may be done or not: so says etcd, too (tests/oracle/test_in_flight.py)."""
    monkeypatch.setattr(http_server, "SHUTDOWN_GRACE_S", 0.1)

    @run
    async def check_stop(server):
        waiting, served = await server.connect(), await server.connect()
        await waiting.send_get("/later")
        await server.driver.client(1)
        await served.send_get("/later")
        other = await server.driver.client(2)

        async def reply_in_the_grace_period():
            assert server.http.is_stopping
            other.on_reply(DONE)

        async with trio.open_nursery() as nursery:
            nursery.start_soon(reply_in_the_grace_period)  # it runs as soon as `stop` waits
            await server.http.stop([server.listener])
        assert (await waiting.read_to_end()).endswith("etcdserver: server stopped")
        assert (await served.read_to_end()).endswith("answer")

    check_stop()


def test_stopping_server_gives_up_after_a_timeout(monkeypatch):
    monkeypatch.setattr(http_server, "SHUTDOWN_GRACE_S", 0.1)
    monkeypatch.setattr(http_server, "SHUTDOWN_DRAIN_S", 0.1)

    @run
    async def check_stop(server):
        client = await server.connect()
        await client.send_get("/later")
        await server.driver.client(1)
        monkeypatch.setattr(server.driver, "give_up", lambda *_: None)
        with trio.fail_after(TIMEOUT_S):
            await server.http.stop([server.listener])

    check_stop()


@run
async def test_server_warns_when_out_of_file_descriptors(server):
    warnings: list[str] = []
    accept = socket.socket.accept

    def fail_once(listener: socket.socket) -> Any:
        patch.setattr(socket.socket, "accept", accept)
        raise OSError(errno.EMFILE, "Too many open files")

    def warn(message: str, reason: str) -> None:
        warnings.append(f"{message}: {reason}")

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket.socket, "accept", fail_once)
        patch.setattr(server_log, "warn_rarely", warn)
        client = await server.connect()
        await client.send_get("/x")
        assert "200 OK" in await client.read_until("/x ")
    assert warnings == ["failed to accept a connection: Too many open files"]


def test_a_client_that_connects_while_a_server_stops_does_no_harm():
    """Chance decides whether accepting or closing comes first, so it is tried often."""

    @run
    async def check_stop(server):
        await wait_all_tasks_blocked()
        with socket.create_connection(server.address):
            await trio.lowlevel.checkpoint()
            with trio.move_on_after(0.05):  # it would wait for an accepted client
                await server.http.stop([server.listener])
        assert server.http.is_stopping  # and nothing was raised

    for _ in range(12):
        check_stop()
