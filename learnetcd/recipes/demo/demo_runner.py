"""The demo runner: programs that share a cluster, and the faults that affect them.

    killed   the program exits in the middle of its work, without cleaning up
    paused   it is suspended for a while without knowing it, and sends and receives nothing
    cut      it keeps running, but is partitioned from the cluster for a while
    leader   the cluster's leader is killed; the program itself is unaffected

A demo's code decides when the fault occurs and which program it affects (`inject_fault`), while the
user chooses the kind of fault, if any. Every demo must therefore work with every fault.

A program that gives up because the cluster is not responding is restarted, like any service.
Requests that the demo itself depends on are retried until they get a response (`retry`).
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import TypeAlias, TypeVar

import trio

from learnetcd.client import (
    AnyClient,
    Client,
    ClientError,
    ClusterUnreachableError,
    OutcomeUnknownError,
)
from learnetcd.client.failover import Body, Transport
from learnetcd.errors import unwrap_exception_group
from learnetcd.etcd.api.http import HttpResponse
from learnetcd.net.http_client import NoResponseError, NotConnectedError

ResultT = TypeVar("ResultT")
Connect: TypeAlias = Callable[[Sequence[str], Transport], AnyClient]
FAULTS = ("killed", "paused", "cut", "leader")
RETRY_DELAY_S = 0.1
"""The delay before restarting a program that gave up."""


class Link:
    """A program's connection to the cluster, which a fault can pause or cut."""

    def __init__(self, transport: Transport) -> None:
        self.running = trio.Event()
        """Set while the program is not paused."""
        self.running.set()
        self.is_cut = False
        self._transport = transport

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes = b"",
    ) -> HttpResponse:
        """Send a request, unless the connection is cut."""
        await self._before_send(url)
        response = await self._transport.request(url, method, path, headers, body)
        await self._after_receive()
        return response

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, Body]]:
        """Send a long-running request, unless the connection is cut."""
        await self._before_send(url)
        async with self._transport.stream(url, path, headers) as (head, body):
            yield head, DelayedBody(body, self._after_receive)

    async def start_request(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Like `stream`, but for any HTTP method. The caller must close the body."""
        await self._before_send(url)
        head, rest = await self._transport.start_request(url, method, path, headers, body)
        return head, DelayedBody(rest, self._after_receive)

    async def _before_send(self, url: str) -> None:
        await self.running.wait()
        if self.is_cut:
            raise NotConnectedError(f"cannot connect to {url}")

    async def _after_receive(self) -> None:
        await self.running.wait()
        if self.is_cut:
            raise NoResponseError("the connection was lost")

    def close(self) -> None:
        """Close all connections."""
        self._transport.close()


@dataclass(frozen=True, slots=True)
class DelayedBody:
    """A response body that is held back while the program is paused."""

    body: Body
    after_receive: Callable[[], Awaitable[None]]

    async def read_chunk(self) -> bytes:
        """Return the next chunk, once the program is running."""
        chunk = await self.body.read_chunk()
        await self.after_receive()
        return chunk

    def close(self) -> None:
        """Close the underlying body."""
        self.body.close()


class Program:
    """A program that uses the cluster."""

    def __init__(self, name: str, runner: DemoRunner) -> None:
        self.name = name
        self.link = Link(runner.transport())
        self.client = runner.connect(runner.urls, self.link)
        self._runner = runner
        self._scope = trio.CancelScope()

    def start(self, work: Callable[[Program], Awaitable[None]]) -> None:
        """Run this work as a task."""
        self._runner.nursery.start_soon(self._run, work)

    async def _run(self, work: Callable[[Program], Awaitable[None]]) -> None:
        """Run the work until it ends or is killed, restarting it after each client error."""
        is_done = False
        with self._scope:
            while not is_done:
                try:
                    await work(self)
                    is_done = True
                except* ClientError as failures:
                    self.log(f"restarts: {unwrap_exception_group(failures)}")
                    await trio.sleep(RETRY_DELAY_S)

    async def simulate_work(self, seconds: float) -> None:
        """Simulate this many seconds of work, which takes longer if the program is paused."""
        await trio.sleep(seconds)
        await self.link.running.wait()

    def log(self, text: str) -> None:
        """Print a line with the name of the program."""
        self._runner.log(self.name, text)

    def kill(self) -> None:
        """Kill the program immediately. Its last requests never reach the cluster."""
        self.link.is_cut = True
        self._scope.cancel()

    def pause(self) -> None:
        """Pause the program."""
        self.link.running = trio.Event()

    def resume(self) -> None:
        """Resume the program."""
        self.link.running.set()


async def retry(send: Callable[[], Awaitable[ResultT]]) -> ResultT:
    """Retry a request until it gets a response. The request must be idempotent."""
    results: list[ResultT] = []
    while not results:
        try:
            results.append(await send())
        except* (ClusterUnreachableError, OutcomeUnknownError):
            await trio.sleep(RETRY_DELAY_S)
    return results[0]


async def skip_waiting_for_faults() -> None:
    """Return immediately, because the demo's fault is the only one in this cluster."""


class DemoRunner:
    """The programs of one demo, and the fault that hits one of them."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Callable[[], Transport],
        nursery: trio.Nursery,
        *,
        log: Callable[[str, str], None],
        kill_leader: Callable[[], Awaitable[None]],
        fault: str | None = None,
        wait_for_recovery: Callable[[], Awaitable[None]] = skip_waiting_for_faults,
        connect: Connect = Client,
    ) -> None:
        """Prepare a demo on a cluster, with an optional fault.

        `connect` creates the programs' clients for the selected API. `wait_for_recovery` is for
        clusters that have their own faults, and returns once none has occurred for a while.
        """
        self.urls = tuple(urls)
        self.transport = transport
        self.connect = connect
        self.nursery = nursery
        self.log = log
        self.fault = fault
        self._wait_for_recovery = wait_for_recovery
        self._kill_leader = kill_leader
        self._links: list[Link] = []

    def program(self, name: str) -> Program:
        """Add a program."""
        program = Program(name, self)
        self._links.append(program.link)
        return program

    def close(self) -> None:
        """Close the connections of all programs."""
        for link in self._links:
            link.close()

    async def run_for(self, seconds: float) -> None:
        """Let the programs run for some time."""
        self.log("", f"({seconds:g} s)")
        await trio.sleep(seconds)

    async def settle(self, seconds: float) -> None:
        """Before the verdict, wait for some time and until the cluster is free of faults."""
        await self.run_for(seconds)
        await self._wait_for_recovery()

    async def inject_fault(self, victim: Program) -> None:
        """Inject the fault that the user selected."""
        match self.fault:
            case "killed":
                victim.log("is killed")
                victim.kill()
            case "paused":
                victim.log("is paused in the middle of its work, without knowing it")
                victim.pause()
            case "cut":
                victim.log("is cut off from the cluster")
                victim.link.is_cut = True
            case "leader":
                self.log("", "the cluster's leader is killed")
                await self._kill_leader()

    def clear_fault(self, victim: Program) -> None:
        """Clear the fault, if it is temporary."""
        match self.fault:
            case "paused":
                victim.log("resumes")
                victim.resume()
            case "cut":
                victim.log("can reach the cluster again")
                victim.link.is_cut = False
