"""The demo runner: programs that use one cluster, and the faults that hit them.

    killed   the program ends in the middle of its work, and removes nothing
    paused   it stands still for a while without knowing it; it sends and receives nothing
    cut      it runs on, but reaches no member of the cluster for a while
    leader   the cluster's leader is killed; the program itself has no fault

The code of a demo decides when the fault comes, and which program it hits (`inject_fault`). The
user decides which fault it is, if any. So each demo must work with each fault.

A program that gives up because the cluster does not answer is started again, as any service is. A
request that the demo itself depends on is repeated until there is an answer (`retry`).
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import TypeAlias, TypeVar

import trio

from learnetcd.client import AnyClient, Client, ClientError, NobodyAnswered, Unknown
from learnetcd.client.failover import Body, Transport
from learnetcd.etcd.api.http import HttpResponse
from learnetcd.server.http.client import NoAnswer, NotAsked

Answer = TypeVar("Answer")
Connect: TypeAlias = Callable[[Sequence[str], Transport], AnyClient]
FAULTS = ("killed", "paused", "cut", "leader")
MOMENT_S = 0.1
"""The pause before a program that gave up is started again."""


class Link:
    """The connection of one program to the cluster, which a fault can stop or cut."""

    def __init__(self, transport: Transport) -> None:
        """Begin with a connection that works."""
        self.moves = trio.Event()
        """Set while the program is not paused."""
        self.moves.set()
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
        await self._leave(url)
        answer = await self._transport.request(url, method, path, headers, body)
        await self._arrive()
        return answer

    @asynccontextmanager
    async def opened(
        self, url: str, path: str, headers: Mapping[str, str]
    ) -> AsyncIterator[tuple[HttpResponse, Body]]:
        """Send a request whose answer may take long, unless the connection is cut."""
        await self._leave(url)
        async with self._transport.opened(url, path, headers) as (head, body):
            yield head, DelayedBody(body, self._arrive)

    async def begin(
        self, url: str, method: str, path: str, headers: Mapping[str, str], body: bytes
    ) -> tuple[HttpResponse, Body]:
        """Do the same with any method, and let the caller close the body."""
        await self._leave(url)
        head, rest = await self._transport.begin(url, method, path, headers, body)
        return head, DelayedBody(rest, self._arrive)

    async def _leave(self, url: str) -> None:
        await self.moves.wait()
        if self.is_cut:
            raise NotAsked(f"no connection to {url}")

    async def _arrive(self) -> None:
        await self.moves.wait()
        if self.is_cut:
            raise NoAnswer("the connection was cut")

    def close(self) -> None:
        """Close all connections."""
        self._transport.close()


@dataclass(frozen=True, slots=True)
class DelayedBody:
    """The body of an answer; its pieces wait while the program is paused."""

    body: Body
    arrive: Callable[[], Awaitable[None]]

    async def piece(self) -> bytes:
        """Return the next piece, as soon as the program runs."""
        piece = await self.body.piece()
        await self.arrive()
        return piece

    def close(self) -> None:
        """Pass it on."""
        self.body.close()


class Program:
    """A program that uses the cluster."""

    def __init__(self, name: str, runner: DemoRunner) -> None:
        """Create a program that does nothing yet."""
        self.name = name
        self.link = Link(runner.transport())
        self.client = runner.connect(runner.urls, self.link)
        self._runner = runner
        self._scope = trio.CancelScope()

    def start(self, work: Callable[[Program], Awaitable[None]]) -> None:
        """Run this work as a task."""
        self._runner.nursery.start_soon(self._run, work)

    async def _run(self, work: Callable[[Program], Awaitable[None]]) -> None:
        is_done = False
        with self._scope:
            while not is_done:
                try:
                    await work(self)
                    is_done = True
                except* ClientError as failures:
                    self.says(f"is started again: {first_of(failures)}")
                    await trio.sleep(MOMENT_S)

    async def works(self, seconds: float) -> None:
        """Work for so many seconds; longer if the program is paused."""
        await trio.sleep(seconds)
        await self.link.moves.wait()

    def says(self, words: str) -> None:
        """Print a line with the name of the program."""
        self._runner.say(self.name, words)

    def kill(self) -> None:
        """End the program at once; its last requests do not reach the cluster."""
        self.link.is_cut = True
        self._scope.cancel()

    def pause(self) -> None:
        """Stop the program where it is."""
        self.link.moves = trio.Event()

    def go_on(self) -> None:
        """Let the program go on where it stopped."""
        self.link.moves.set()


def first_of(failures: BaseException) -> BaseException:
    """Return the first failure; each nursery has wrapped it in a group."""
    while isinstance(failures, BaseExceptionGroup):
        failures = failures.exceptions[0]
    return failures


async def retry(ask: Callable[[], Awaitable[Answer]]) -> Answer:
    """Repeat a request until there is an answer; it must be safe to do twice."""
    answers: list[Answer] = []
    while not answers:
        try:
            answers.append(await ask())
        except* (NobodyAnswered, Unknown):
            await trio.sleep(MOMENT_S)
    return answers[0]


async def is_calm() -> None:
    """Return at once: this cluster has no faults except that of the demo."""


class DemoRunner:
    """The programs of one demo, and the fault that hits one of them."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Callable[[], Transport],
        nursery: trio.Nursery,
        *,
        say: Callable[[str, str], None],
        kill_leader: Callable[[], Awaitable[None]],
        fault: str | None = None,
        calm: Callable[[], Awaitable[None]] = is_calm,
        connect: Connect = Client,
    ) -> None:
        """Prepare a demo at a cluster, with this fault or with none.

        `connect`: makes the clients of the programs, for the API that they use.
        `calm`: for clusters with faults of their own; it returns after a while without any.
        """
        self.urls = tuple(urls)
        self.transport = transport
        self.connect = connect
        self.nursery = nursery
        self.say = say
        self.fault = fault
        self._calm = calm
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

    async def let_pass(self, seconds: float) -> None:
        """Let the programs run for some time."""
        self.say("", f"({seconds:g} s)")
        await trio.sleep(seconds)

    async def settle(self, seconds: float) -> None:
        """Wait for some time, and until the cluster has no faults: then comes the verdict."""
        await self.let_pass(seconds)
        await self._calm()

    async def inject_fault(self, victim: Program) -> None:
        """Begin the fault that the user has chosen."""
        match self.fault:
            case "killed":
                victim.says("is killed")
                victim.kill()
            case "paused":
                victim.says("is paused, in the middle of its work, and does not know it")
                victim.pause()
            case "cut":
                victim.says("can't reach the cluster any more")
                victim.link.is_cut = True
            case "leader":
                self.say("", "the cluster's leader is killed")
                await self._kill_leader()

    def clear_fault(self, victim: Program) -> None:
        """End the fault, if it is one that ends."""
        match self.fault:
            case "paused":
                victim.says("goes on")
                victim.go_on()
            case "cut":
                victim.says("can reach the cluster again")
                victim.link.is_cut = False
