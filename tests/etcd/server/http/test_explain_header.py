"""A client can ask what its request made the member do; other clients do not notice it."""

import json
from pathlib import Path
from typing import Any
from urllib.parse import quote

import trio

from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.gates import Gates
from learnetcd.etcd.server.http import explain_header
from learnetcd.etcd.tracing import discard
from tests.etcd.server.test_server import connect, with_server
from tests.support.waiting import TIMEOUT_S, eventually

EXPLAIN = "X-Learnetcd-Explain: yes\r\n"


def put(key: str, headers: str = EXPLAIN) -> bytes:
    head = f"PUT /v2/keys/{key} HTTP/1.1\r\nHost: h\r\n{headers}Content-Length: 7\r\n\r\n"
    return head.encode() + b"value=1"


async def response_headers(server: Server, request: bytes) -> dict[str, str]:
    """The headers of the answer."""
    async with await connect(server) as client:
        await client.send_all(request)
        with trio.fail_after(TIMEOUT_S):
            response = b""
            while b"\r\n\r\n" not in response:
                response += await client.receive_some()
    lines = response.partition(b"\r\n\r\n")[0].decode().split("\r\n")[1:]
    return dict(line.split(": ", 1) for line in lines)


def trace_kinds(headers: dict[str, str]) -> list[str]:
    trace: list[dict[str, Any]] = json.loads(headers["X-Learnetcd-Trace"])
    return [event["kind"] for event in trace]


def is_tracing(server: Server) -> bool:
    return server.driver.member.tracer is not discard


def test_trace_covers_request_to_response_and_tracing_then_stops(
    tmp_path: Path,
):
    async def test(server: Server) -> None:
        assert not is_tracing(server)
        assert trace_kinds(await response_headers(server, put("x"))) == [
            "RequestReceived",
            "LeaderAppended",
            "LogWritten",
            "EntriesDurable",
            "MatchAdvanced",
            "EntryCommitted",
            "EntryApplied",
            "RequestAnswered",
        ]
        local = f"GET /v2/keys/x HTTP/1.1\r\nHost: h\r\n{EXPLAIN}\r\n".encode()
        assert trace_kinds(await response_headers(server, local)) == [
            "RequestReceived",
            "LocalReadAnswered",
        ]
        assert not is_tracing(server)

    with_server(tmp_path, test)


def call(path: str, body: str) -> bytes:
    head = f"POST /v3/{path} HTTP/1.1\r\nHost: h\r\n{EXPLAIN}Content-Length: {len(body)}\r\n\r\n"
    return (head + body).encode()


def test_v3_call_trace_covers_each_underlying_request(tmp_path: Path):
    async def test(server: Server) -> None:
        txn = '{"compare":[{"key":"YQ=="}],"success":[{"request_put":{"key":"YQ=="}}]}'
        write_events = [
            *("RequestReceived", "LeaderAppended", "LogWritten", "EntriesDurable"),
            *("MatchAdvanced", "EntryCommitted", "EntryApplied", "BranchTaken", "RequestAnswered"),
        ]
        assert trace_kinds(await response_headers(server, call("kv/txn", txn))) == write_events
        lease_events = [kind for kind in write_events if kind != "BranchTaken"]
        assert trace_kinds(
            await response_headers(server, call("lock/lock", '{"name":"YQ=="}'))
        ) == [
            *lease_events,
            *write_events,
        ]
        assert trace_kinds(await response_headers(server, call("kv/put", "{}"))) == [
            "RequestReceived",
            "RequestAnswered",
        ]
        assert not is_tracing(server)

    with_server(tmp_path, test)


def test_request_without_the_header_or_a_watch_gets_no_trace(tmp_path: Path):
    async def test(server: Server) -> None:
        assert "X-Learnetcd-Trace" not in await response_headers(server, put("x", headers=""))
        watch = f"GET /v2/keys/x?wait=true HTTP/1.1\r\nHost: h\r\n{EXPLAIN}\r\n".encode()
        assert "X-Learnetcd-Trace" not in await response_headers(server, watch)
        assert not is_tracing(server)

    with_server(tmp_path, test)


def test_concurrent_writes_get_separate_traces(tmp_path: Path):
    gates = Gates()

    async def test(server: Server) -> None:
        found: dict[str, dict[str, str]] = {}

        async def write(key: str) -> None:
            found[key] = await response_headers(server, put(key))

        gates.synced.hold()
        async with trio.open_nursery() as nursery:
            for key in "abc":
                nursery.start_soon(write, key)
            await eventually(lambda: len(server.driver._clients) == 3)
            gates.synced.release()
        for key, headers in found.items():
            trace = headers["X-Learnetcd-Trace"]
            assert f"put /{key}=" in trace
            assert not any(f"/{other}=" in trace for other in "abc" if other != key)

    with_server(tmp_path, test, gates)


def test_traces_of_disconnected_clients_are_bounded(tmp_path: Path):
    gates = Gates()

    async def test(server: Server) -> None:
        gates.received.hold()
        for number in range(1, explain_header.MAX_TRACES * 2):
            async with await connect(server) as client:
                await client.send_all(put("x"))
                await eventually(lambda number=number: len(gates.received.waiting) == number)
        gates.received.release()
        handler = server.clients_server.handle.__self__  # type: ignore[attr-defined]
        assert len(handler._traces) == explain_header.MAX_TRACES
        # Those that are left hear what others do, and don't take it for theirs.
        assert "RequestAnswered" in trace_kinds(await response_headers(server, put("y")))

    with_server(tmp_path, test, gates)


def test_trace_header_stays_below_client_header_limits(tmp_path: Path):
    """Python's own client breaks off at 65,536 bytes: a write that was done would look broken."""
    value = quote("\N{GRINNING FACE}" * 3000)
    head = f"PUT /v2/keys/x HTTP/1.1\r\nHost: h\r\n{EXPLAIN}Content-Length: {len(value) + 6}\r\n"
    form = "Content-Type: application/x-www-form-urlencoded\r\n\r\n"

    async def test(server: Server) -> None:
        headers = await response_headers(server, f"{head}{form}value={value}".encode())
        assert len(headers["X-Learnetcd-Trace"]) < 40_000
        assert trace_kinds(headers)[:2] == ["RequestReceived", "LeaderAppended"]

    with_server(tmp_path, test)
