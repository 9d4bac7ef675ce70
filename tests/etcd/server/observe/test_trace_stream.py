"""A running member reports its events to watchers, and no watcher can harm it."""

import json
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
import trio

from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.etcd.api_v2.trace_json import TracedEvent, describe_event
from learnetcd.etcd.member.inputs import WalSynced
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.observe import trace_stream
from learnetcd.etcd.server.observe.trace_stream import (
    MAX_UNSENT_EVENTS,
    MAX_WATCHERS,
    Formatters,
    Watcher,
    reject_browser_request,
)
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.tracing import discard
from learnetcd.etcd.tracing.storage import LogSynced
from learnetcd.stepping.session.real.member_status import status_of
from tests.etcd.api_v2.in_memory_server import InMemoryServer
from tests.etcd.server.test_server import with_server
from tests.support.waiting import TIMEOUT_S, eventually

FORM = {"Content-Type": "application/x-www-form-urlencoded"}


class DebugClient:
    """A watcher, and other clients."""

    def __init__(self, server: Server, client: HttpClient) -> None:
        self.server = server
        self.client = client
        self.url = f"http://127.0.0.1:{server.ports.clients[0].getsockname()[1]}"

    async def request(
        self, method: str, path: str, body: str = "", **headers: str
    ) -> tuple[int, Any]:
        all_headers = {"Content-Type": FORM["Content-Type"], **headers}
        response = await self.client.request(self.url, method, path, all_headers, body.encode())
        is_json = dict(response.headers).get("content-type") == "application/json"
        return response.status, json.loads(response.body) if is_json else response.body.decode()

    @asynccontextmanager
    async def stream(self) -> AsyncIterator[Callable[[], Awaitable[dict[str, Any]]]]:
        """A way to the next line of the stream."""
        async with self.client.stream(self.url, "/debug/trace", {}) as (head, connection):
            assert head.status == 200
            buffer = b""

            async def next_line() -> dict[str, Any]:
                nonlocal buffer
                with trio.fail_after(TIMEOUT_S):
                    while b"\n" not in buffer:
                        buffer += await connection.read_chunk()
                first, _, buffer = buffer.partition(b"\n")
                return dict(json.loads(first))

            yield next_line

    async def next_sentence(
        self, next_line: Callable[[], Awaitable[dict[str, Any]]], kind: str
    ) -> str:
        """The sentence of the next event of that kind."""
        while True:
            line = await next_line()
            if line.get("kind") == kind:
                return str(line["sentence"])

    async def gate(self, name: str, action: str, watcher: int) -> tuple[int, Any]:
        return await self.request("PUT", f"/debug/gates/{name}", f"watcher={watcher}&do={action}")

    @property
    def is_tracing(self) -> bool:
        return self.server.driver.member.tracer is not discard


def with_debug_client(
    folder: Path, test: Callable[[DebugClient], Awaitable[None]], **settings: bool
) -> None:
    settings = {"trace_stream": True, **settings}

    async def run_test(server: Server) -> None:
        async with HttpClient(timeout_s=TIMEOUT_S) as client:
            debug = DebugClient(server, client)
            # The cluster version is the last write of a start, and would also wait at a gate.
            with trio.fail_after(TIMEOUT_S):
                while (await debug.request("GET", "/version"))[1]["etcdcluster"] == "not_decided":
                    pass
            await test(debug)

    with_server(folder, run_test, formatters=Formatters(describe_event, status_of), **settings)


# --- watching -----------------------------------------------------------------------------------


def test_debug_endpoints_are_off_without_trace_stream(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        for path in ("/debug/trace", "/debug/member"):
            assert (await debug.request("GET", path))[0] == 404
        assert (await debug.gate("synced", "hold", 1))[0] == 404

    with_debug_client(tmp_path, test, trace_stream=False)


def test_watchers_get_events_and_after_the_last_one_the_trace_is_off(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        assert not debug.is_tracing
        async with debug.stream() as first, debug.stream() as other:
            assert [await first(), await other()] == [{"watcher": 1}, {"watcher": 2}]
            await debug.request("PUT", "/v2/keys/x", "value=1")
            for next_line in (first, other):
                assert "put /x=1" in await debug.next_sentence(next_line, "RequestReceived")
                assert "put /x=1" in await debug.next_sentence(next_line, "EntryApplied")
        await eventually(lambda: not debug.is_tracing)
        assert debug.server.driver.failure is None

    with_debug_client(tmp_path, test)


def test_debug_member_reports_the_member_state(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        await debug.request("PUT", "/v2/keys/x", "value=1")
        status, state = await debug.request("GET", "/debug/member")
        assert (status, state["role"], state["name"]) == (200, "leader", "default")
        assert state["entries"][-1][2] == "x=1"
        assert state["gates"]["synced"] == {"held": False, "waiting": 0, "first": ""}
        assert not debug.is_tracing

    with_debug_client(tmp_path, test)


def test_requests_with_an_origin_header_are_forbidden(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        origin = {"Origin": "http://127.0.0.1"}
        for path in ("/debug/trace", "/debug/member"):
            assert (await debug.request("GET", path, **origin))[0] == 403
        held = await debug.request("PUT", "/debug/gates/synced", "watcher=1&do=hold", **origin)
        assert held[0] == 403

    with_debug_client(tmp_path, test, allow_hold=True)


@pytest.mark.parametrize(
    ("host", "is_allowed"),
    [
        ("127.0.0.1:2379", True),
        ("[::1]:2379", True),
        ("localhost", True),
        ("infra0:2379", True),
        ("evil.example:2379", False),
        ("", False),
    ],
)
def test_request_with_a_foreign_host_header_is_rejected(host: str, is_allowed: bool):
    settings = Settings(host_whitelist=("infra0",))
    rejection = reject_browser_request(
        HttpRequest("GET", "/debug/trace", "", {"host": host}, b""), settings
    )
    assert (rejection is None) == is_allowed


def test_number_of_trace_watchers_is_limited(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(trace_stream, "MAX_WATCHERS", 1)

    async def test(debug: DebugClient) -> None:
        async with debug.stream() as next_line:
            await next_line()
            assert (await debug.request("GET", "/debug/trace"))[0] == 503
        await eventually(lambda: not debug.is_tracing)
        async with debug.stream() as next_line:
            assert await next_line() == {"watcher": 2}

    with_debug_client(tmp_path, test)
    assert MAX_WATCHERS > 1


class Sink:
    """A stream that is as full as the test says."""

    def __init__(self) -> None:
        self.unsent = 0
        self.written: list[dict[str, Any]] = []

    def write(self, data: bytes) -> None:
        self.written.append(json.loads(data))

    def close(self) -> None:
        raise AssertionError("a slow watcher must not be disconnected")


def test_slow_watcher_gets_a_count_of_missed_events():
    sink = Sink()
    watcher = Watcher(1, sink, describe_event, InMemoryServer().member)
    for number in range(1, 10):
        sink.unsent = MAX_UNSENT_EVENTS if 3 <= number <= 7 else 0
        watcher.send_event(TracedEvent(1, number, 1, WalSynced(0, 1), LogSynced(number)))
    assert [line.get("missed", line.get("id")) for line in sink.written] == [
        *("1.1.1", "1.2.1", 5, "1.8.1", "1.9.1")
    ]


def test_a_watcher_that_does_not_read_never_delays_the_member(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(trace_stream, "MAX_UNSENT_EVENTS", 4)

    async def test(debug: DebugClient) -> None:
        async with debug.stream() as next_line:
            await next_line()
            (stream,) = (
                connection
                for connection in debug.server.clients_server.connections
                if connection._stream
            )
            stream.transport.raw.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
            with trio.fail_after(TIMEOUT_S):
                while stream.unsent < 4:  # the sockets still hold more
                    await debug.request("PUT", "/v2/keys/x", f"value={'v' * 300}")
            await debug.request("PUT", "/v2/keys/x", "value=missed")
            assert stream.unsent <= 4
            while "missed" not in (line := await next_line()):
                pass
            assert line["missed"] > 0

    with_debug_client(tmp_path, test)


# --- holding ------------------------------------------------------------------------------------


def test_a_held_gate_holds_a_write_until_it_is_let_through(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        async with debug.stream() as next_line, trio.open_nursery() as nursery:
            number = (await next_line())["watcher"]
            assert (await debug.gate("synced", "hold", number))[1]["held"]
            nursery.start_soon(debug.request, "PUT", "/v2/keys/x", "value=1")
            gate = debug.server.driver.gates.synced
            await eventually(lambda: len(gate.waiting) == 1)
            state = (await debug.request("GET", "/debug/member"))[1]
            assert state["gates"]["synced"] == {"held": True, "waiting": 1, "first": "WalSynced"}
            assert state["durable_index"] == state["last_index"] - 1
            assert (await debug.gate("synced", "step", number))[1] == {
                "held": True,
                "waiting": 0,
                "first": "",
            }
        await eventually(lambda: not gate.held)

    with_debug_client(tmp_path, test, allow_hold=True)


def test_held_gates_open_when_their_watcher_disconnects(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        gates = debug.server.driver.gates
        async with debug.stream() as holder, debug.stream() as other:
            first, second = (await holder())["watcher"], (await other())["watcher"]
            for name in ("synced", "committed"):
                await debug.gate(name, "hold", first)
            assert await debug.gate("synced", "open", second) == (
                *(409, "Watcher 1 holds that gate.\n"),
            )
            assert gates.synced.held
        await eventually(lambda: not gates.synced.held and not gates.committed.held)
        with trio.fail_after(TIMEOUT_S):
            assert (await debug.request("PUT", "/v2/keys/x", "value=1"))[0] == 201

    with_debug_client(tmp_path, test, allow_hold=True)


def test_a_member_can_not_be_held_without_allow_hold(tmp_path: Path):
    async def test(debug: DebugClient) -> None:
        async with debug.stream() as next_line:
            number = (await next_line())["watcher"]
            status, reason = await debug.gate("synced", "hold", number)
            assert (status, reason) == (403, "This server was started without --allow-hold.\n")
        assert not debug.server.driver.gates.synced.held

    with_debug_client(tmp_path, test)


@pytest.mark.parametrize(
    ("gate", "body", "status"),
    [
        ("synced", "watcher=1&do=break", 400),
        ("synced", "watcher=1", 400),
        ("synced", "watcher=9&do=hold", 400),
        ("synced", "do=hold", 400),
        ("synced", "watcher=%zz", 400),
        ("nosuch", "watcher=1&do=hold", 404),
    ],
)
def test_invalid_gate_request_is_rejected(tmp_path: Path, gate: str, body: str, status: int):
    async def test(debug: DebugClient) -> None:
        async with debug.stream() as next_line:
            await next_line()
            assert (await debug.request("PUT", f"/debug/gates/{gate}", body))[0] == status
        assert not debug.server.driver.gates.synced.held

    with_debug_client(tmp_path, test, allow_hold=True)
