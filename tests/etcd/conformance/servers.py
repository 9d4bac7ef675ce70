"""Servers to play the cases on: ours or the real etcd, each in a process, reached by sockets."""

import time
from collections.abc import Callable
from contextlib import closing, suppress
from typing import Any

from tests.etcd.conformance.clusters import STABLE_LEADER, wait_until_a_change_is_applied
from tests.etcd.conformance.exchange import (
    Connection,
    ConnectionClosedError,
    RawResponse,
    ReadTimeoutError,
)
from tests.etcd.conformance.normalise import named_addresses
from tests.support.openers import OPENER
from tests.support.processes import Process, free_ports
from tests.support.waiting import TIMEOUT_S, WaitTimeoutError, elapsed, wait_until

OPTIONS: dict[str, tuple[str, ...]] = {
    "main": (),
    "one": (),
    "solo": (),
    "cors": ("--cors=http://a.example:8080,http://b.example:9",),
    "nov2": ("--enable-v2=false",),
    "three": (STABLE_LEADER,),
    "noquorum": (),
    "auth": (),
    "proxy": (),
    "proxyro": (),
}
"""How the servers of the cases are started."""
PROXIES = {"proxy": "on", "proxyro": "readonly"}
"""Those before which there is a proxy, and of which kind."""


class SocketServer:
    """One process, or several that are one cluster, as the player asks it."""

    def __init__(self, *members: Process, proxy: Process | None = None) -> None:
        self.members = (*members, proxy) if proxy else members
        self.processes = [member.process for member in members]
        self.size = len(members)
        self.default_member = self.size if proxy else 0
        self.process = members[0]
        """The one that is asked."""
        self._connection: Connection | None = None
        spare = free_ports(6)
        urls = {f"peer{n}": member.peer_url for n, member in enumerate(members, 1)}
        ports = {"spare" if n == 1 else f"spare{n}": str(port) for n, port in enumerate(spare, 1)}
        self.values = urls | ports
        clients, peers = [member.url for member in members], [member.peer_url for member in members]
        self.addresses = named_addresses(clients, peers, spare)

    def select_member(self, number: int) -> None:
        self.close()
        self.process = self.members[number]

    def request(
        self,
        method: str,
        target: str,
        headers: list[tuple[str, str]],
        body: bytes | None,
        timeout_s: float,
    ) -> RawResponse:
        """The recorded `timeout_s` was that of an idle machine, and is not used."""
        try:
            if self._connection is None:
                self._connection = Connection(self.process.port)
            response = self._connection.request(method, target, headers, body, TIMEOUT_S)
        except ConnectionClosedError, ReadTimeoutError:
            self.close()
            raise
        if response.headers.get("connection") == "close":
            self.close()
        is_change = method != "GET" and target.startswith("/v2/members")
        if is_change and response.status < 300 and self.size > 1:
            wait_until_a_change_is_applied([member.url for member in self.members[: self.size]])
        if is_change and response.status == 409:
            self._wait_for_raft()
        return response

    def _wait_for_raft(self) -> None:
        """Wait until Raft knows that a rejected membership change has been applied.

        etcd responds a moment earlier, and ignores another change in that moment. A linearizable
        read passes through Raft without adding an entry.
        """
        OPENER.open(f"{self.process.url}/v3/kv/range", b'{"key": "AA=="}', TIMEOUT_S).close()

    def close(self) -> None:
        if self._connection is not None:
            self._connection.close()
        self._connection = None

    def watch(self, target: str) -> SocketWatch:
        return SocketWatch(Connection(self.process.port), target)

    def raw(self, step: dict[str, Any], texts: list[str]) -> dict[str, Any]:
        connection = Connection(self.process.port)
        try:
            return exchange_raw(connection, step, texts)
        finally:
            connection.close()

    def now(self) -> float:
        return time.time()

    def sleep(self, seconds: float) -> None:
        wait_until(elapsed(seconds))

    def settle(self, condition: Callable[[], object]) -> None:
        with suppress(WaitTimeoutError):
            wait_until(condition)


class SocketWatch:
    """A GET that is still going on."""

    def __init__(self, connection: Connection, target: str) -> None:
        self._connection = connection
        connection.send_request("GET", target, [], None)
        head = connection.head()
        assert head.is_chunked, f"a watch has a body without an end: {head}"
        self.status, self.headers = head.status, head.headers

    def read_events(self, step: dict[str, Any]) -> tuple[list[bytes], bool]:
        expected = step["expect"]
        received: list[bytes] = []
        try:
            while True:
                is_complete = len(received) >= len(expected["events"]) and not expected["ended"]
                if is_complete:  # anything more would be a mismatch
                    round_trip(self._connection.port)
                if not (chunk := self._connection.chunk(0 if is_complete else TIMEOUT_S)):
                    return received, True
                received += chunk.splitlines()
        except ReadTimeoutError:
            return received, False

    def close(self) -> None:
        self._connection.close()


def exchange_raw(connection: Connection, step: dict[str, Any], texts: list[str]) -> dict[str, Any]:
    """Send the texts one by one, read the responses, and see whether the connection is closed."""
    responses: list[RawResponse | dict[str, str]] = []
    got_100_continue = False
    methods = step.get("methods", ["GET"] * step["responses"])
    for number, text in enumerate(texts):
        connection.send(text.encode())
        if number + 1 == len(texts):
            break
        if "pause" in step:
            round_trip(connection.port)
            continue
        response = connection.response(methods[len(responses)], TIMEOUT_S)
        if response.status == 100:
            got_100_continue = True
        else:
            responses.append(response)
    while len(responses) < step["responses"]:
        try:
            responses.append(connection.response(methods[len(responses)], TIMEOUT_S))
        except ConnectionClosedError:
            responses.append({"error": "closed"})
            break
    round_trip(connection.port)
    closed = connection.is_closed_within(TIMEOUT_S if step["expect"]["closed_after"] else 0)
    return {
        "responses": responses,
        "got_100_continue": got_100_continue,
        "closed_after": closed,
    }


def round_trip(port: int) -> None:
    """A barrier: complete a request that changes nothing, on another connection."""
    with closing(Connection(port)) as connection:
        connection.request("GET", "/version", [], None, TIMEOUT_S)
