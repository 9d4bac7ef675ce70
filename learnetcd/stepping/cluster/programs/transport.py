"""The simulated network between one client and the members.

A cut link is silent, like a real partition: data waits for it to heal, until the request times out.
A member that is down refuses the connection at once.

Left out: a watch's progress notifications, authentication, and random loss, which TCP would hide.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import ExitStack, asynccontextmanager, closing
from dataclasses import replace
from typing import TYPE_CHECKING

import trio

from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.client.simulation import random_source
from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import CONNECT_TIMEOUT_SHARE, NoResponseError, NotConnectedError
from learnetcd.stepping.cluster.programs.call import Call
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.simulator.clients import ClientState

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.programs.program import Program

URL_PREFIX = "http://S"
"""A member's URL is this, followed by its ID."""


class SimulatedTransport:
    """The `Transport` of a named client."""

    def __init__(self, runner: Runner, name: str, latency_ms: tuple[int, int]) -> None:
        self.runner = runner
        self.name = name
        self._latency_ms = latency_ms
        self._earlier_crashes = runner.world.clients.state_of(name).crashes
        self._idle_connections: set[int] = set()
        """The members to which a request can be sent without connecting first."""

    @property
    def program(self) -> Program:
        """The program that is using the client."""
        if self.runner.program is None:
            raise UserError(
                f"{self.name} is a simulated client, which works only in run_program() of the "
                "cluster that created it. Call that instead of trio.run()."
            )
        return self.runner.program

    @property
    def state(self) -> ClientState:
        """The client's faults. It stays crashed even if another client takes over its name."""
        state = self.runner.world.clients.state_of(self.name)
        if state.crashes > self._earlier_crashes:
            return replace(state, status="crashed")
        return state

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request and wait for its response."""
        response, call = await self.start_request(url, method, path, headers or {}, body)
        call.close()
        self._idle_connections.add(call.member)
        return response

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, Call]]:
        """Like `start_request`, but for GET. The body is closed at the end of the block."""
        head, call = await self.start_request(url, "GET", path, headers, b"")
        with closing(call):
            yield head, call

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Call]:
        """Send a request whose response may be a stream. The caller must close the call."""
        path, _, query = path.partition("?")
        lowercase = {name.lower(): value for name, value in headers.items()}
        member = int(url.removeprefix(URL_PREFIX))
        call = Call(self, member, HttpRequest(method, path, query, lowercase, body))
        await self.wait_until_running()
        deadline = trio.current_time() + RESPONSE_TIMEOUT_S
        with ExitStack() as on_failure:
            on_failure.callback(call.close)
            await self._connect(member)
            response = await call.send(deadline)
            on_failure.pop_all()
        return response, call

    async def _connect(self, member: int) -> None:
        if member in self._idle_connections:
            # The client cannot tell whether a request on an open connection has arrived.
            self._idle_connections.remove(member)
            return
        limit_s = RESPONSE_TIMEOUT_S * CONNECT_TIMEOUT_SHARE
        try:
            await self.wait_for(lambda: self.state.can_send(member), trio.current_time() + limit_s)
        except NoResponseError:
            raise NotConnectedError(f"connection timed out after {limit_s:g} s") from None

    def close(self) -> None:
        """Close the idle connections."""
        self._idle_connections.clear()

    async def wait_for(self, predicate: Callable[[], object], deadline: float) -> None:
        """Wait until a predicate is true, or time out. A paused client does so once it resumes."""
        with trio.move_on_at(deadline):
            await self.program.wait_until(predicate)
            return
        is_running = self.state.status == "running"
        await self.wait_until_running()
        if is_running or not predicate():
            raise NoResponseError(f"no response within {RESPONSE_TIMEOUT_S:g} s")

    async def wait_until_running(self) -> None:
        """Wait while the client is paused, and forever if it has crashed."""
        await self.program.wait_until(lambda: self.state.status == "running")

    def arrival_time(self) -> float:
        """Return when a request or a response that is sent now will arrive."""
        return trio.current_time() + random_source().randint(*self._latency_ms) / 1000
