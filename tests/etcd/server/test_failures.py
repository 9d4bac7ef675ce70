"""A bug in a request handler fails that request; one in Raft, apply or storage stops the member."""

import json
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection, HTTPException, IncompleteRead
from pathlib import Path
from typing import Any, NoReturn

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpResponse, SlowWork
from learnetcd.etcd.raft import Config, Raft
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Snapshot, StoredState
from learnetcd.etcd.server.failures import with_advice
from learnetcd.etcd.server.http.responder import Stream
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from tests.etcd.server import http_clients
from tests.etcd.server.v3 import grpc_clients
from tests.etcd.server.v3.grpc_clients import PUT, RANGE
from tests.support.processes import Process
from tests.support.waiting import TIMEOUT_S


def raise_bug(*arguments: object) -> NoReturn:
    raise KeyError("planted")


def install_buggy_handler(server: Any, handler: Callable[[], Any]) -> list[tuple[str, Exception]]:
    """Have `handler` serve /bug; return the list that collects the reported failures."""
    failures: list[tuple[str, Exception]] = []
    server.http.handle = lambda request: (
        handler() if request.path == "/bug" else http_clients.handle(request)
    )
    server.http.on_failure = lambda path, error: failures.append((path, error))
    return failures


# -- HTTP/1.1 ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "handler",
    [
        raise_bug,
        lambda: SlowWork(raise_bug),
        lambda: SlowWork(lambda: raise_bug),
        lambda: Stream(None, raise_bug, lambda _: None),
        lambda: HttpResponse(200, (("Name", "\N{SNOWMAN} is not Latin-1"),)),
    ],
    ids=["handler", "thread", "after thread", "stream", "writer"],
)
def test_a_bug_gives_status_500_and_the_next_request_is_served(handler):
    @http_clients.run
    async def test(server):
        failures = install_buggy_handler(server, handler)
        client = await server.connect()
        await client.send_get("/bug")
        await client.send_get("/next")
        response = await client.read_until("/next ")
        assert response.startswith("HTTP/1.1 500")
        assert response.count("HTTP/1.1 200") == 1
        assert [path for path, _ in failures] == ["/bug"]

    test()


# -- gRPC -------------------------------------------------------------------------------------


async def raises(call: Call) -> None:
    raise_bug()


async def raises_in_a_task(call: Call) -> None:
    async with trio.open_nursery() as nursery:
        nursery.start_soon(raises, call)


async def returns_no_message(call: Call) -> Any:
    return object()


@pytest.mark.parametrize("handler", [raises, raises_in_a_task, returns_no_message])
def test_a_bug_gives_the_status_internal_and_other_calls_go_on(handler):
    @grpc_clients.run
    async def test(server):
        server.service.handlers[RANGE] = handler
        client = await server.connect()
        put = await client.call(PUT, PutRequest(b"a"))
        _, last = await client.read_response(await client.call(RANGE, RangeRequest(b"a")))
        assert last["grpc-status"] == "13"
        server.handlers.may_respond.set()
        assert (await client.read_response(put))[1]["grpc-status"] == "0"

    test()


# -- a whole server ---------------------------------------------------------------------------

WITH_A_BUG = """
import importlib, sys
from learnetcd.cli.serve import run
def bug(*arguments): raise KeyError("planted")
module, name = sys.argv[1].split(":")
setattr(importlib.import_module(module), name, bug)
run(sys.argv[2:])
"""


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Callable[[str], Process]]:
    with ExitStack() as started:

        def start(broken_function: str) -> Process:
            server = Process((sys.executable, "-c", WITH_A_BUG, broken_function), tmp_path / "data")
            started.callback(server.kill)
            return server

        yield start


def post(server: Process, path: str, body: str = '{"key":"YQ=="}') -> tuple[int, Any]:
    with closing(HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)) as client:
        client.request("POST", path, body)
        with client.getresponse() as response:
            return response.status, json.load(response)


def test_a_bug_behind_the_gateway_is_logged_and_the_member_goes_on(start):
    server = start("learnetcd.etcd.api_v3.state:status").wait_until_ready()
    status, body = post(server, "/v3/maintenance/status")
    assert (status, body["code"]) == (500, 13)
    assert post(server, "/v3/kv/put")[0] == 200
    (line,) = server.error_lines()
    assert "Maintenance/Status" in line
    assert "KeyError: 'planted'" in line


def test_a_bug_in_building_a_v2_response_fails_only_that_request(start):
    server = start("learnetcd.etcd.api_v2.key_responses:format_event").wait_until_ready()
    assert server.put("/x", "1") == {"message": "Internal Server Error"}
    assert server.get("/nope")["errorCode"] == 100
    (line,) = server.error_lines()
    assert "/v2/keys/x" in line


def test_a_bug_in_a_v2_watch_disconnects_only_its_client(start):
    server = start("learnetcd.etcd.store_v2.event_json:encode_event").wait_until_ready()
    with closing(HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S)) as client:
        client.request("GET", "/v2/keys/x?wait=true")
        with client.getresponse() as response:
            assert server.put("/x", "1", noValueOnSuccess="true") == {"action": "set"}
            with pytest.raises(IncompleteRead):
                response.read()
    assert server.get("/nope")["errorCode"] == 100


def test_a_bug_in_a_v3_watcher_ends_only_its_stream(start):
    server = start("learnetcd.etcd.server.v3.watch:unwrap_response").wait_until_ready()
    status, body = post(server, "/v3/watch", '{"create_request":{"key":"YQ=="}}')
    assert (status, body["code"]) == (500, 13)
    assert post(server, "/v3/kv/put")[0] == 200


def test_a_bug_in_apply_stops_the_member_and_is_named(start):
    server = start("learnetcd.etcd.member.api_v3.v3_apply:apply").wait_until_ready()
    with suppress(OSError, HTTPException):
        post(server, "/v3/kv/put")
    assert server.exit_code() != 0
    assert "stopped by KeyError: 'planted'" in server.server_log()


def test_a_failed_background_task_is_named_instead_of_its_exception_group(start):
    server = start("learnetcd.etcd.server.bootstrap.attributes:publish")
    assert server.exit_code() != 0
    assert "stopped by KeyError: 'planted'" in server.server_log()


def test_a_lost_log_is_reported_with_advice_and_any_other_failure_as_a_bug():
    raft = Raft(1, Config(), StoredState(Snapshot(0, 0, Configuration((1, 2, 3)))), seed=1)
    with pytest.raises(AssertionError) as failure:
        raft.log.commit_to(5)
    advice = with_advice(failure.value)
    assert isinstance(advice, UserError)
    assert str(advice).startswith(str(failure.value))
    bug = AssertionError("only a leader appends proposals")
    assert with_advice(bug) is bug
