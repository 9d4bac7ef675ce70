"""Clients that write, read, compare and delete, each with one request in flight at a time.

    c1   put /trial/7/b=c1-318     get /trial/7/a (quorum)     put ... if it holds c2-57     ...

Each request goes to a random member. All clients share a few keys, so that they conflict, and
periodically move to new keys so that no history becomes too long to check.

Clients never retry. If the outcome of a write is unknown, the history records that.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass, field
from random import Random
from urllib.parse import urlencode

import trio

from learnetcd.checks.fault_injection.client_history import (
    WRITES,
    ClientHistory,
    Json,
    parse_response,
    to_key_response,
)
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError, NotConnectedError
from learnetcd.stepping.simulator.histories.history import Operation

ROOT = "/trial"
KEYS = "abcd"
EPOCH_S = 5.0
"""How long a set of keys is used."""
RESPONSE_TIMEOUT_S = 2.0
PAUSE_S = 0.04
"""The pause between two requests of a client, which keeps the load low."""
RECONNECT_PAUSE_S = 0.1
"""The pause after a refused connection."""
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


@dataclass(slots=True)
class TestClient:
    """A client that sends requests sequentially and records them in the history."""

    name: str
    urls: Sequence[str]
    history: ClientHistory
    rng: Random
    written: int = 0

    def new_value(self) -> str:
        """A value that no other request writes."""
        self.written += 1
        return f"{self.name}-{self.written}"

    async def send(self, client: HttpClient, request: KeyRequest) -> Json | None:
        """Send a request once to a random member. Record and return the response, if any."""
        while self.history.are_watchers_lagging:  # noqa: ASYNC110  # there is no event to wait for
            await trio.sleep(PAUSE_S)
        called = trio.current_time()
        url = self.rng.choice(self.urls)
        method, path, body = to_http_request(request)
        try:
            response = await client.request(url, method, path, FORM, body)
        except NotConnectedError:
            await trio.sleep(RECONNECT_PAUSE_S)
            return None
        except NoResponseError:
            response = None
        if response is None or response.status >= 500:
            self.record_no_response(request, called)
            return None
        data: Json = json.loads(response.body)
        self.history.record_response(
            parse_response(self.name, url, request, called, response, data)
        )
        self.record_response(request, called, data)
        return data

    def record_no_response(self, request: KeyRequest, called: float) -> None:
        """Record a request that got no response."""
        if request.method in WRITES:
            self.history.unknown_outcomes += 1

    def record_response(self, request: KeyRequest, called: float, data: Json) -> None:
        """Do nothing. A subclass can record more about a response than `send` does."""


@dataclass(slots=True)
class KeyClient(TestClient):
    """A client of independent keys."""

    last_seen: dict[str, str] = field(default_factory=dict)
    """The value of each key in its latest successful response, for the next comparison."""

    async def run(self, began: float) -> None:
        """Send requests until the history is closed."""
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            while not self.history.is_closed:
                path = f"{ROOT}/{epoch(began)}/{self.rng.choice(KEYS)}"
                await self.send(client, self.random_request(path))
                await trio.sleep(self.rng.uniform(0.5, 1.5) * PAUSE_S)

    def random_request(self, path: str) -> KeyRequest:
        """Generate a random request for a key."""
        known = self.last_seen.get(path, "")
        roll = self.rng.random()
        if roll < 0.25:
            return KeyRequest(Method.GET, path, read=ReadKind.QUORUM)
        if roll < 0.3:
            return KeyRequest(Method.DELETE, path, prev_value=self.rng.choice(["", known]))
        value = self.new_value()
        if roll < 0.35:
            return KeyRequest(Method.PUT, path, value, prev_exist=False)
        if roll < 0.6 and known:
            return KeyRequest(Method.PUT, path, value, prev_value=known)
        return KeyRequest(Method.PUT, path, value)

    def record_no_response(self, request: KeyRequest, called: float) -> None:
        """Record that the request may still take effect at any time."""
        # A bare `super()` fails in a dataclass with slots.
        TestClient.record_no_response(self, request, called)
        if request.method in WRITES:
            operation = Operation(self.name, called, returned=None, asked=request, told=None)
            self.history.record_operation(operation)

    def record_response(self, request: KeyRequest, called: float, data: Json) -> None:
        """Record the response and the key's value."""
        now = trio.current_time()
        self.history.record_operation(
            Operation(self.name, called, now, request, to_key_response(data))
        )
        if "action" in data:
            self.last_seen[request.key] = data["node"].get("value", "")


def epoch(began: float) -> int:
    """Which set of keys is used now."""
    return int((trio.current_time() - began) / EPOCH_S)


def to_http_request(request: KeyRequest) -> tuple[str, str, bytes]:
    """Return the HTTP method, path and body of a request."""
    params: dict[str, str] = {}
    if request.read is ReadKind.QUORUM:
        params["quorum"] = "true"
    if request.recursive:
        params |= {"recursive": "true", "sorted": "true"}
    if request.prev_exist is not None:
        params["prevExist"] = str(request.prev_exist).lower()
    if request.prev_value:
        params["prevValue"] = request.prev_value
    if request.ttl is not None:
        params["ttl"] = str(request.ttl)
    if request.refresh:
        params["refresh"] = "true"
    path = f"/v2/keys{request.key}?{urlencode(params)}"
    has_value = request.method in {Method.PUT, Method.POST} and not request.refresh
    body = urlencode({"value": request.value}).encode() if has_value else b""
    return request.method.value, path, body
