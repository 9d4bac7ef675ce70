"""The interface answers as the real etcd did: the recorded cases, played without a socket.

A second passes here in no time. What only a connection can get wrong is not played; that, and all
the rest once more, is done in tests/etcd/conformance, on a server.
"""

import pytest

from learnetcd.etcd.api_v2.http import HttpRequest
from tests.etcd.api_v2.in_memory_server import (
    CLIENT_URL,
    START_MS,
    FakeClient,
    InMemoryServer,
    ReversingHasher,
    peer_url,
)
from tests.etcd.conformance.cases import V2_CASES
from tests.etcd.conformance.exchange import RawResponse
from tests.etcd.conformance.normalise import named_addresses
from tests.etcd.conformance.player import Case, Player, Step

FACTS: dict[str, dict[str, object]] = {
    "main": {},
    "one": {},
    "solo": {},
    "cors": {"origins": frozenset({"http://a.example:8080", "http://b.example:9"})},
    "nov2": {"enable_v2": False},
    "auth": {"passwords": ReversingHasher()},
}
SPARE_PORT = "2381"

CASES = [
    case
    for case in V2_CASES
    if case["server"] in FACTS and all(step["op"] != "raw" for step in case["steps"])
]


@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_api_responds_as_etcd_did(case: Case):
    server = DirectCallServer(InMemoryServer(**FACTS[case["server"]]))
    assert Player(server, case).play() == ""


def test_over_90_percent_of_v2_cases_run_without_a_connection():
    assert len(CASES) / len(V2_CASES) > 0.9


class DirectCallServer:
    """A server that is only called."""

    processes = ()
    size = 1
    default_member = 0

    def select_member(self, number: int) -> None:
        assert number == 0, "it is alone"

    def __init__(self, server: InMemoryServer) -> None:
        self.server = server
        self.values = {"peer1": peer_url(1), "spare": SPARE_PORT}
        self.addresses = named_addresses([CLIENT_URL], [peer_url(1)], [int(SPARE_PORT)])

    def request(
        self,
        method: str,
        target: str,
        headers: list[tuple[str, str]],
        body: bytes | None,
        timeout_s: float,
    ) -> RawResponse:
        client = self.send(method, target, headers, body or b"")
        self.wait_for(client, timeout_s)
        assert client.is_finished, "no answer in time"
        return to_response(client, client.body if method != "HEAD" else b"")

    def watch(self, target: str) -> DirectCallWatch:
        return DirectCallWatch(self, self.send("GET", target, [], b""))

    def send(
        self, method: str, target: str, headers: list[tuple[str, str]], body: bytes
    ) -> FakeClient:
        self.sleep(0.001)  # a request takes time: no two deadlines are the same
        # One byte is one character, as in what comes from a connection.
        path, _, query = target.encode().decode("iso-8859-1").partition("?")
        normalized = {name.lower(): value for name, value in headers}
        return self.server.send(HttpRequest(method, path, query, normalized, body))

    def wait_for(self, client: FakeClient, timeout_s: float, events: int = 1_000_000) -> None:
        for _ in range(int(timeout_s * 20)):
            if client.is_finished or len(client.notices) >= events:
                return
            self.sleep(0.05)

    def raw(self, step: dict[str, object], texts: list[str]) -> dict[str, object]:
        raise AssertionError("there is no connection")

    def now(self) -> float:
        return (START_MS + self.server.now_ms) / 1000

    def sleep(self, seconds: float) -> None:
        self.server.wait(int(seconds * 1000))

    def settle(self, condition: object) -> None:
        """This server is never behind."""


class DirectCallWatch:
    """A GET that is still going on."""

    def __init__(self, server: DirectCallServer, client: FakeClient) -> None:
        self._server, self._client = server, client
        response = to_response(client, b"")
        self.status, self.headers = response.status, response.headers

    def read_events(self, step: Step) -> tuple[list[bytes], bool]:
        self._server.wait_for(self._client, step["timeout"], step["events"])
        return list(self._client.notices), self._client.is_finished

    def close(self) -> None:
        if not self._client.is_finished:
            self._server.server.disconnect(self._client)


def to_response(client: FakeClient, body: bytes) -> RawResponse:
    """What a connection would have brought."""
    assert client.response is not None
    headers = {name.lower(): value for name, value in client.response.headers}
    return RawResponse(client.status, headers, body)
