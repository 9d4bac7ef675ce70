"""A server that stops, and what its clients hear."""

import errno
import socket
from typing import Any

import pytest
import trio
import trio.testing

from learnetcd.server import journal
from learnetcd.server.http import server as http_server
from tests.processes import TIMEOUT_S
from tests.server.http_clients import (
    DONE,
    WAITING,
    run,
)
from tests.server.in_process import eventually

# -- stopping ----------------------------------------------------------------------------------


@run
async def test_a_server_that_stops_finishes_what_it_has_begun(server):
    idle, asking, watching = [await server.connect() for _ in range(3)]
    await idle.ask("/a")
    await idle.until("/a ")
    await asking.ask("/later")
    await watching.ask("/later")
    (await server.driver.client(2)).replied(WAITING)
    await watching.until("\r\n\r\n")
    async with trio.open_nursery() as nursery:
        nursery.start_soon(server.http.stop, [server.listener])
        assert await idle.rest() == ""
        assert await watching.rest() == "0\r\n\r\n"
        (await server.driver.client(1)).replied(DONE)
        said = await asking.rest()
        assert said.endswith("answer")
        assert "Connection: close\r\n" in said
        for client in (idle, asking, watching):
            client.stream.socket.close()
    with pytest.raises(OSError, match="all attempts to connect"):
        await server.connect()


def test_a_server_that_stops_does_not_wait_for_idle_clients(monkeypatch):
    monkeypatch.setattr(http_server, "ANSWERS_S", 1000)

    @run
    async def stopped(server):
        silent, idle, begun = [await server.connect() for _ in range(3)]
        await idle.ask("/a")
        await idle.until("/a ")
        await begun.send("GET /b HT")
        await eventually(
            lambda: any(not one.reader.is_between_requests for one in server.http.connections)
        )
        with trio.fail_after(TIMEOUT_S):  # the two others are still open on their side
            async with trio.open_nursery() as nursery:
                nursery.start_soon(server.http.stop, [server.listener])
                assert await begun.rest() == ""
                begun.stream.socket.close()
        assert await silent.rest() == await idle.rest() == ""

    stopped()


def test_a_client_that_still_waits_when_a_server_stops_gets_an_error(monkeypatch):
    """The request may be done or not: so says etcd, too (tests/oracle/test_in_flight.py)."""
    monkeypatch.setattr(http_server, "ANSWERS_S", 0.1)

    @run
    async def stopped(server):
        waiting, answered = await server.connect(), await server.connect()
        await waiting.ask("/later")
        await server.driver.client(1)
        await answered.ask("/later")
        other = await server.driver.client(2)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(server.http.stop, [server.listener])
            await eventually(lambda: server.http.is_stopping)
            other.replied(DONE)
        assert (await waiting.rest()).endswith("etcdserver: server stopped")
        assert (await answered.rest()).endswith("answer")

    stopped()


def test_a_server_that_stops_does_not_wait_for_ever(monkeypatch):
    monkeypatch.setattr(http_server, "ANSWERS_S", 0.1)
    monkeypatch.setattr(http_server, "STOPPING_S", 0.1)

    @run
    async def stopped(server):
        client = await server.connect()
        await client.ask("/later")
        await server.driver.client(1)
        monkeypatch.setattr(server.driver, "give_up", lambda *_: None)
        with trio.fail_after(TIMEOUT_S):
            await server.http.stop([server.listener])

    stopped()


@run
async def test_a_server_without_file_descriptors_says_why_clients_wait(server):
    warned: list[str] = []
    accept = socket.socket.accept

    def fail_once(listener: socket.socket) -> Any:
        patch.setattr(socket.socket, "accept", accept)
        raise OSError(errno.EMFILE, "Too many open files")

    def warn(message: str, reason: str) -> None:
        warned.append(f"{message}: {reason}")

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(socket.socket, "accept", fail_once)
        patch.setattr(journal, "warn_rarely", warn)
        client = await server.connect()
        await client.ask("/x")
        assert "200 OK" in await client.until("/x ")
    assert warned == ["failed to accept a connection: Too many open files"]


def test_a_client_that_connects_while_a_server_stops_does_no_harm():
    """Chance decides whether accepting or closing comes first, so it is tried often."""

    @run
    async def stopped(server):
        await trio.sleep(0.01)
        with socket.create_connection(server.address):
            await trio.lowlevel.checkpoint()
            with trio.move_on_after(0.05):  # it would wait for an accepted client
                await server.http.stop([server.listener])
        assert server.http.is_stopping  # and nothing was raised

    for _ in range(12):
        stopped()
