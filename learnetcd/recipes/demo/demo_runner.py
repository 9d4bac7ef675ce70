"""The demo runner: programs that share a cluster, and the faults that affect them.

    killed   the program exits in the middle of its work, without cleaning up
    paused   it is suspended for a while without knowing it, and sends and receives nothing
    cut      it keeps running, but is partitioned from the cluster for a while
    leader   the cluster's leader is killed; the program itself is unaffected

A demo's code decides when the fault occurs and which program it affects (`inject_fault`), while the
user chooses the kind of fault, if any. A user who steps a demo may add faults at any time, with the
methods of `Program`, so a demo never waits for a program that has one.

A program that gives up because the cluster is not responding is restarted, like any service.
"""

from collections.abc import Awaitable, Callable
from typing import Protocol

import trio

from learnetcd.client import AnyClient, ClientError
from learnetcd.errors import unwrap_exception_group
from learnetcd.recipes.demo.reports import (
    FAULT_ACTIONS,
    Action,
    DemoState,
    Report,
    faults_of,
    select,
)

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
        self._runner = runner
        self._scopes: list[trio.CancelScope] = []

    @property
    def faults(self) -> set[Action]:
        """The faults that affect it now."""
        return faults_of(self._runner.reports, self.name)

    def start(self, work: Work) -> trio.Event:
        """Run this work as a task. The event is set once it is done."""
        done = trio.Event()
        if Action.KILLED not in self.faults:
            self._scopes.append(trio.CancelScope())
            self._runner.nursery.start_soon(self._run, work, self._scopes[-1], done)
        return done

    async def run(self, work: Work) -> bool:
        """Start this work and wait for it. Return False if a fault comes first."""
        done = self.start(work)
        await self._runner.wait_until(lambda: done.is_set() or bool(self.faults))
        return done.is_set()

    async def reach(self, action: Action) -> None:
        """Wait until the program has reported an action, or has a fault."""

        def has_reported() -> bool:
            return any(one.program == self.name for one in select(self._runner.reports, action))

        await self._runner.wait_until(lambda: has_reported() or bool(self.faults))

    async def _run(self, work: Work, scope: trio.CancelScope, done: trio.Event) -> None:
        """Run the work until it ends or is killed, restarting it after each client error."""
        with scope:
            while not done.is_set():
                await self._wait_while_paused()
                try:
                    await work(self)
                    done.set()
                except* ClientError as failures:
                    self.report(Action.RESTARTS, str(unwrap_exception_group(failures)))
                    await trio.sleep(RETRY_DELAY_S)
        self._runner.notify()

    async def simulate_work(self, seconds: float) -> None:
        """Simulate this many seconds of work, which takes longer if the program is paused."""
        await trio.sleep(seconds)
        await self._wait_while_paused()

    async def _wait_while_paused(self) -> None:
        await self._runner.wait_until(lambda: Action.PAUSED not in self.faults)

    def report(self, action: Action, subject: str = "", token: int = 0) -> None:
        """Say what the program does, or what happens to it."""
        report = Report(self.name, action, subject, token)
        self._runner.reports.append(report)
        self._runner.notify()
        self._runner.log(self.name, report.text)
        if action not in FAULT_ACTIONS:  # the connection knows of those
            self.connection.record(report.text)

    def kill(self) -> None:
        """Kill the program immediately. Its last requests never reach the cluster."""
        if Action.KILLED not in self.faults:
            self.report(Action.KILLED)
            self.connection.crash()
            for scope in self._scopes:
                scope.cancel()

    def pause(self) -> None:
        """Pause the program."""
        if not self.faults & {Action.KILLED, Action.PAUSED}:
            self.report(Action.PAUSED)
            self.connection.pause()

    def resume(self) -> None:
        """End a pause."""
        if Action.PAUSED in self.faults and Action.KILLED not in self.faults:
            self.report(Action.RESUMED)
            self.connection.resume()

    def cut(self) -> None:
        """Cut the program off from the cluster."""
        if not self.faults & {Action.KILLED, Action.CUT_OFF}:
            self.report(Action.CUT_OFF)
            self.connection.cut()

    def heal(self) -> None:
        """Let it reach the cluster again."""
        if Action.CUT_OFF in self.faults and Action.KILLED not in self.faults:
            self.report(Action.RECONNECTED)
            self.connection.heal()


type Work = Callable[[Program], Awaitable[None]]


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
        self.programs: dict[str, Program] = {}
        self.reports: list[Report] = []
        self._changed = trio.Event()
        self._wait_for_recovery = wait_for_recovery
        self._kill_leader = kill_leader

    @property
    def state(self) -> DemoState:
        """A copy of what the programs have done so far."""
        return DemoState(tuple(self.programs), tuple(self.reports))

    def program(self, name: str) -> Program:
        """Add a program."""
        self.programs[name] = Program(name, self)
        return self.programs[name]

    def notify(self) -> None:
        """Wake the tasks in `wait_until`."""
        self._changed.set()
        self._changed = trio.Event()

    async def wait_until(self, condition: Callable[[], bool]) -> None:
        """Wait for a condition on the programs."""
        while not condition():
            await self._changed.wait()

    async def run_for(self, seconds: float) -> None:
        """Let the programs run for some time."""
        self.log("", f"({seconds:g} s)")
        await trio.sleep(seconds)

    async def settle(self, seconds: float) -> None:
        """Before the verdict, wait until no fault has begun or ended for some time."""
        while True:
            faults = select(self.reports, *FAULT_ACTIONS)
            await self.run_for(seconds)
            await self._wait_for_recovery()
            if faults == select(self.reports, *FAULT_ACTIONS):
                return

    async def inject_fault(self, victim: Program) -> None:
        """Inject the fault that the user selected."""
        match self.fault:
            case "killed":
                victim.kill()
            case "paused":
                victim.pause()
            case "cut":
                victim.cut()
            case "leader":
                self.log("", "the cluster's leader is killed")
                await self._kill_leader()

    def clear_fault(self, victim: Program) -> None:
        """Clear the fault, if it is temporary."""
        match self.fault:
            case "paused":
                victim.resume()
            case "cut":
                victim.heal()
