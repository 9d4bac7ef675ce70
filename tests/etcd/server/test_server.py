"""A whole server inside the test, so that its gates are at hand."""

import json
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from learnetcd.etcd.api_v2.credentials import CATCH_UP_READ
from learnetcd.etcd.member.inputs import Input, RequestSubmitted, WallClockRead, WalSynced
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.server.assembly import Server
from learnetcd.etcd.server.gates import Gates
from learnetcd.etcd.server.observe.trace_stream import Formatters
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.server import serve
from learnetcd.etcd.server.waiting_client import LocalClient
from tests.support.processes import free_url
from tests.support.waiting import TIMEOUT_S, eventually

PUT = b"PUT /v2/keys/x HTTP/1.1\r\nHost: h\r\nContent-Length: 7\r\n\r\nvalue=1"


def with_server(
    folder: Path,
    test: Callable[[Server], Awaitable[None]],
    gates: Gates | None = None,
    observer: Callable[[Input], None] | None = None,
    formatters: Formatters | None = None,
    **overrides: Any,
) -> None:
    """Run a test beside a server, with more settings."""
    url = free_url()
    settings = Settings(
        data_dir=str(folder / "data"),
        listen_client_urls=(url,),
        advertise_client_urls=(url,),
        listen_peer_urls=(free_url(),),
        **overrides,
    )

    async def main() -> None:
        servers: list[Server] = []
        started = trio.Event()

        def on_start(server: Server) -> None:
            servers.append(server)
            started.set()

        watch = {} if observer is None else {"record": lambda _: observer}
        async with trio.open_nursery() as nursery:
            started_with = {"gates": gates, "started": on_start, "formatters": formatters, **watch}
            nursery.start_soon(partial(serve, settings, **started_with))
            with trio.fail_after(TIMEOUT_S):
                await started.wait()
            await test(servers[0])
            nursery.cancel_scope.cancel()

    trio.run(main)


async def connect(server: Server) -> trio.SocketStream:
    return await trio.open_tcp_stream(*server.ports.clients[0].getsockname())


@pytest.mark.parametrize("name", ["received", "proposed", "written", "synced", "committed"])
def test_write_blocks_while_a_gate_before_its_response_is_held(tmp_path: Path, name: str):
    gates = Gates()
    gate = getattr(gates, name)

    async def test(server: Server) -> None:
        gate.hold()
        async with await connect(server) as client:
            await client.send_all(PUT)
            await eventually(lambda: gate.waiting)
            async with await connect(server) as other:
                await other.send_all(b"GET /version HTTP/1.1\r\nHost: h\r\n\r\n")
                await other.receive_some()
            assert not client.socket.is_readable()
            gate.release()
            with trio.fail_after(TIMEOUT_S):
                assert b" 201 Created\r\n" in await client.receive_some()

    with_server(tmp_path, test, gates)


def test_a_member_publishes_itself_before_it_accepts_clients(tmp_path: Path):
    inputs: list[Input] = []

    async def test(server: Server) -> None:
        requests = [input_.request for input_ in inputs if isinstance(input_, RequestSubmitted)]
        assert [type(request) for request in requests] == [ClusterRequest, ClusterRequest]
        assert requests[0].path.endswith("/attributes")
        assert requests[1] == ClusterRequest("/0/version", "3.4.0")
        # So the first write of a client has the index that it has in etcd.
        assert server.driver.member.store.etcd_index == 3

    with_server(tmp_path, test, observer=inputs.append)
    assert isinstance(inputs[0], WallClockRead)
    assert any(isinstance(input_, WalSynced) for input_ in inputs)


def test_observer_sees_every_input_in_order(tmp_path: Path):
    inputs: list[Input] = []

    async def test(server: Server) -> None:
        async with await connect(server) as client:
            before = len(inputs)
            await client.send_all(PUT)
            await client.receive_some()
            kinds = [type(input_).__name__ for input_ in inputs[before:]]
            kinds = [kind for kind in kinds if kind != "TimerFired"]
            assert kinds == ["RequestSubmitted", "WalSynced", "ApplyDue"]

    with_server(tmp_path, test, observer=inputs.append)


def test_the_limits_of_v3_requests_are_those_of_the_flags(tmp_path: Path):
    put = {"key": "YQ==", "value": "YQ=="}
    large = {"key": "YQ==", "value": "YWFh" * 100}
    two = {"success": [{"requestPut": put}, {"requestPut": {**put, "key": "Yg=="}}]}
    bodies: list[str] = []

    async def test(server: Server) -> None:
        url = server.settings.listen_client_urls[0]
        async with HttpClient(TIMEOUT_S) as client:
            for call, request in (("put", put), ("put", large), ("txn", two)):
                body = json.dumps(request).encode()
                response = await client.request(url, "POST", f"/v3/kv/{call}", body=body)
                bodies.append(response.body.decode())

    with_server(tmp_path, test, max_request_bytes=200, max_txn_ops=1)
    assert "revision" in bodies[0]
    assert "etcdserver: request is too large" in bodies[1]
    assert "etcdserver: too many operations in txn request" in bodies[2]


def test_server_raises_its_open_file_limit(tmp_path: Path):
    """A client is a file for the machine, and most shells let a program have 1024."""
    import resource

    async def test(server: Server) -> None:
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        assert soft == hard

    with_server(tmp_path, test)


def test_requests_that_arrive_together_catch_up_with_one_read(tmp_path: Path):
    inputs: list[Input] = []

    async def test(server: Server) -> None:
        inputs.clear()
        clients = [LocalClient() for _ in range(5)]
        for client in clients:
            server.driver.submit(server.driver.next_request_id(), CATCH_UP_READ, client)
        await eventually(lambda: all(client.response for client in clients))
        assert sum(isinstance(input_, RequestSubmitted) for input_ in inputs) == 1

    with_server(tmp_path, test, observer=inputs.append)
