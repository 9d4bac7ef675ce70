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

from collections.abc import Awaitable, Callable
from typing import Protocol

import trio

from learnetcd.client import (
    AnyClient,
    ClientError,
    ClusterUnreachableError,
    OutcomeUnknownError,
)
from learnetcd.errors import unwrap_exception_group

FAULTS = ("killed", "paused", "cut", "leader")
RETRY_DELAY_S = 0.1
"""The delay before restarting a program that gave up."""


class Connection(Protocol):
    """A program's client, and its faults, on a real or a simulated cluster."""

    client: AnyClient

    def pause(self) -> None:
        """Send and receive nothing for now."""

    def resume(self) -> None:
        """End a pause."""

    def cut(self) -> None:
        """Cut the links to all members."""

    def heal(self) -> None:
        """Restore those links."""

    def crash(self) -> None:
        """Send nothing ever again."""

    def record(self, text: str) -> None:
        """Add what the program does to the run, if that is recorded."""


class Program:
    """A program that uses the cluster."""

    def __init__(self, name: str, runner: DemoRunner) -> None:
        self.name = name
        self.connection = runner.connect(name)
        self.client = self.connection.client
        self._running = trio.Event()
        """Set while the program is not paused."""
        self._running.set()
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
        await self._running.wait()

    def log(self, text: str) -> None:
        """Print a line with the name of the program."""
        self._runner.log(self.name, text)
        self.connection.record(text)

    def kill(self) -> None:
        """Kill the program immediately. Its last requests never reach the cluster."""
        self.connection.crash()
        self._scope.cancel()

    def pause(self) -> None:
        """Pause the program."""
        self._running = trio.Event()
        self.connection.pause()

    def resume(self) -> None:
        """Resume the program."""
        self._running.set()
        self.connection.resume()


async def retry[ResultT](send: Callable[[], Awaitable[ResultT]]) -> ResultT:
    """Retry a request until it gets a response. The request must be idempotent."""
    results: list[ResultT] = []
    while not results:
        try:
            results.append(await send())
        except* ClusterUnreachableError, OutcomeUnknownError:
            await trio.sleep(RETRY_DELAY_S)
    return results[0]


async def skip_waiting_for_faults() -> None:
    """Return immediately, because the demo's fault is the only one in this cluster."""


class DemoRunner:
    """The programs of one demo, and the fault that hits one of them."""

    def __init__(
        self,
        connect: Callable[[str], Connection],
        nursery: trio.Nursery,
        *,
        log: Callable[[str, str], None],
        kill_leader: Callable[[], Awaitable[None]],
        fault: str | None = None,
        wait_for_recovery: Callable[[], Awaitable[None]] = skip_waiting_for_faults,
    ) -> None:
        """Prepare a demo on a cluster, with an optional fault.

        `connect` creates a program's connection, given its name. `wait_for_recovery` is for
        clusters that have their own faults, and returns once none has occurred for a while.
        """
        self.connect = connect
        self.nursery = nursery
        self.log = log
        self.fault = fault
        self._wait_for_recovery = wait_for_recovery
        self._kill_leader = kill_leader

    def program(self, name: str) -> Program:
        """Add a program."""
        return Program(name, self)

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
                self.log(victim.name, "is killed")
                victim.kill()
            case "paused":
                self.log(victim.name, "is paused in the middle of its work, without knowing it")
                victim.pause()
            case "cut":
                self.log(victim.name, "is cut off from the cluster")
                victim.connection.cut()
            case "leader":
                self.log("", "the cluster's leader is killed")
                await self._kill_leader()

    def clear_fault(self, victim: Program) -> None:
        """Clear the fault, if it is temporary."""
        match self.fault:
            case "paused":
                self.log(victim.name, "resumes")
                victim.resume()
            case "cut":
                self.log(victim.name, "can reach the cluster again")
                victim.connection.heal()
