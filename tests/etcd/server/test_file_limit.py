"""A member keeps a reserve of file descriptors that its clients cannot take."""

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path

import pytest

from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S

PUT = json.dumps({"key": "YQ==", "value": "MQ=="})
USER = json.dumps({"user": "root", "password": "secret"})


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Callable[..., Process]]:
    with ExitStack() as started:

        def start(*command: str) -> Process:
            server = Process(command, tmp_path / "data")
            started.callback(server.kill)
            return server.wait_until_ready()

        yield start


def client_of(server: Process) -> closing[HTTPConnection]:
    return closing(HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT_S))


def status(client: HTTPConnection, method: str, path: str, body: str = "") -> int:
    client.request(method, path, body, {"Content-Type": "application/json"})
    with client.getresponse() as response:
        response.read()
        return response.status


def test_member_reserves_file_descriptors_and_extra_clients_wait(start):
    server = start("sh", "-c", 'ulimit -n 80 && exec "$@"', "sh", *OURS)
    with client_of(server) as early, client_of(server) as late:
        assert status(early, "GET", "/version") == 200
        with ExitStack() as connections:
            for _ in range(100):
                connections.enter_context(server.connect())
            server.wait_for_log("failed to accept a connection")
            late.request("GET", "/version")
            assert status(early, "POST", "/v3/kv/put", PUT) == 200
            assert status(early, "PUT", "/v2/auth/users/root", USER) == 201
        with late.getresponse() as response:
            assert response.status == 200
    assert server.error_lines() == []
