"""The simulated network between one client and the members.

A cut link is silent, like a real partition: data waits for it to heal, until the request times out.
A member that is down refuses the connection at once.

Left out: authentication, and random loss, which TCP would hide.
"""

import re
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import ExitStack, asynccontextmanager, closing
from typing import Protocol

import trio

from learnetcd.client.client import RESPONSE_TIMEOUT_S
from learnetcd.client.failover import Body
from learnetcd.client.simulation import random_source
from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.net.http_client import CONNECT_TIMEOUT_SHARE, NoResponseError, NotConnectedError
from learnetcd.hooks import arguments
from learnetcd.hooks.programs.program import CommonProgram

URL_PREFIX = "http://S"
"""A member's URL is this, followed by its ID."""
MAX_NAME_LENGTH = 20
"""A longer name would not fit in the pictures."""
CLOCK_STEP_S = 0.001
"""A running task notices a deadline within this time."""


class SimulatedCall(Body, Protocol):
    """A request to one member. For a watch, it is also the response's `Body`."""

    member: int

    async def send(self, deadline: float) -> HttpResponse:
        """Return the response, or raise `NoResponseError` by the deadline."""


class CommonTransport(ABC):
    """The `Transport` of a named client."""

    def __init__(self, name: str, latency_ms: tuple[int, int]) -> None:
        self.name = name
        self._latency_ms = latency_ms
        self._idle_connections: set[int] = set()
        """The members to which a request can be sent without connecting first."""

    @property
    @abstractmethod
    def cluster_program(self) -> CommonProgram | None:
        """The program that the cluster is running, if any."""

    @property
    @abstractmethod
    def is_running(self) -> bool:
        """Whether the client is neither paused nor crashed."""

    @abstractmethod
    def can_send(self, member: int) -> bool:
        """Whether a request would reach a member now."""

    @abstractmethod
    def new_call(self, member: int, request: HttpRequest) -> SimulatedCall:
        """Prepare a request."""

    @property
    def program(self) -> CommonProgram:
        """The program that is using the client."""
        if self.cluster_program is None:
            raise UserError(
                f"{self.name} is a simulated client, which works only in run_program() of the "
                "cluster that created it. Call that instead of trio.run()."
            )
        return self.cluster_program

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
    ) -> AsyncIterator[tuple[HttpResponse, SimulatedCall]]:
        """Like `start_request`, but for GET. The body is closed at the end of the block."""
        head, call = await self.start_request(url, "GET", path, headers, b"")
        with closing(call):
            yield head, call

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, SimulatedCall]:
        """Send a request whose response may be a stream. The caller must close the call."""
        path, _, query = path.partition("?")
        lowercase = {name.lower(): value for name, value in headers.items()}
        member = int(url.removeprefix(URL_PREFIX))
        call = self.new_call(member, HttpRequest(method, path, query, lowercase, body))
        self.program.processes.adopt(self)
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
            await self.wait_for(lambda: self.can_send(member), trio.current_time() + limit_s)
        except NoResponseError:
            raise NotConnectedError(f"connection timed out after {limit_s:g} s") from None

    def follow_status(self) -> None:
        """If the client has stopped, so do its tasks."""
        if self.cluster_program and not self.is_running:
            self.cluster_program.stop_tasks(self)

    def close(self) -> None:
        """Close the idle connections."""
        self._idle_connections.clear()

    async def wait_for(self, predicate: Callable[[], object], deadline: float) -> None:
        """Wait until a predicate is true, or time out. A paused client does so once it resumes."""
        with trio.move_on_at(deadline):
            await self.program.wait_until(predicate)
            return
        was_paused = not self.is_running or trio.current_time() > deadline + CLOCK_STEP_S
        await self.wait_until_running()
        if not (was_paused and predicate()):
            raise NoResponseError(f"no response within {RESPONSE_TIMEOUT_S:g} s")

    async def wait_until_running(self) -> None:
        """Wait while the client is paused, and forever if it has crashed."""
        await self.program.wait_until(lambda: self.is_running)

    def arrival_time(self) -> float:
        """Return when a request or a response that is sent now will arrive."""
        return trio.current_time() + random_source().randint(*self._latency_ms) / 1000


def check_name(name: str, *reserved: str) -> str:
    """Return a client's name, if the pictures can show it and tell it from a member's."""
    arguments.text("A client's name", name)
    if not name.strip() or not name.isprintable() or len(name) > MAX_NAME_LENGTH:
        raise UserError(
            f"A client's name must have 1 to {MAX_NAME_LENGTH} printable characters, not {name!r}."
        )
    if re.fullmatch(r"[Ss]\d+", name) or name in reserved:
        raise UserError(f"The name {name!r} is reserved. Try cluster.client('Ann', 'S1').")
    return name
