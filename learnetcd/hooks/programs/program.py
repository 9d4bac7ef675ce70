"""A trio program that takes turns with a cluster, on the cluster's clock.

The program's code takes no time. Once all of its tasks wait, the cluster runs until one of them can
continue: a response has arrived, a sleep or a timeout has ended, or a hook has woken it.
"""

from abc import abstractmethod
from collections.abc import Awaitable, Callable, Iterator
from contextlib import ExitStack, contextmanager
from inspect import isawaitable
from math import ceil, inf
from random import Random

import trio
from trio.testing import wait_all_tasks_blocked

from learnetcd.errors import RequestError, TimeLimitError, UserError
from learnetcd.hooks.determinism import ordered_scheduling
from learnetcd.hooks.programs.processes import Owner, Processes
from learnetcd.util.seeded_random import seeded_random

MAX_STEPS_AT_ONE_TIME = 100_000
STEPS_PER_TURN = 100
"""After this many steps, trio gets a turn even if no task is ready, so that it notices Ctrl+C."""
ROUNDING_MS = 1e-6
"""A deadline may exceed a whole millisecond by this much, as 0.1 + 0.2 exceeds 0.3."""


class CommonProgram(trio.abc.Clock, trio.abc.Instrument):
    """One call of `run_program`. It is also the clock of its trio run."""

    def __init__(self, limit_ms: int) -> None:
        self.has_ended = False
        """Once this is true, the cluster stays as it is, even if tasks are still cleaning up."""
        self.processes = Processes()
        self._is_cluster_running = False
        self._limit_ms = limit_ms
        self._ends_at_ms = self.now_ms + limit_ms
        self._scheduling = ExitStack()
        self._scope = trio.CancelScope()
        self._failure: BaseException | None = None
        self._waiters: dict[trio.Event, Callable[[], object]] = {}
        self._reached_deadline = 0.0
        self._turns_at_this_time = 0

    @property
    @abstractmethod
    def now_ms(self) -> int:
        """The time on the cluster's clock."""

    @abstractmethod
    def step(self, until_ms: int) -> bool:
        """Let the cluster take a step. Return False if it has none left before this time."""

    @abstractmethod
    def describe_obstacles(self) -> list[str]:
        """Sentences about what may keep the program from ending."""

    def run_seeded[Value](self, function: Callable[[], Awaitable[Value]], seed: str) -> Value:
        """Run the function, and return its result."""
        if trio.lowlevel.in_trio_run():
            raise UserError("run_program() replaces trio.run(), so call it outside of trio.")
        with self._scheduling, seeded_random.set(Random(seed)):
            self._scheduling.enter_context(ordered_scheduling())
            return trio.run(self._main, function, clock=self, instruments=[self])

    @contextmanager
    def suspended(self) -> Iterator[None]:
        """Let other threads run their programs while this one stands still."""
        self._scheduling.close()
        yield
        self._scheduling.enter_context(ordered_scheduling())

    async def _main[Value](self, function: Callable[[], Awaitable[Value]]) -> Value:
        # A system task is not cancelled with the program, whose cleanup still needs the cluster.
        trio.lowlevel.spawn_system_task(self._run_cluster)
        try:
            with self._scope:
                coroutine = function()
                if not isawaitable(coroutine):
                    raise UserError("run_program() needs a function defined with `async def`.")
                result = await coroutine
        except Exception:
            if self._failure is None:  # otherwise, it is only a consequence of being stopped
                raise
        finally:
            self.end()
        if self._failure is not None:
            raise self._failure
        return result

    def end(self, failure: BaseException | None = None) -> None:
        """Stop the cluster, and cancel whatever remains of the program."""
        if self.has_ended:
            return
        self.has_ended = True
        self._failure = failure
        self._scope.cancel()
        self.processes.release(everything=True)
        for event in self._waiters:
            event.set()

    # -- for the transport ------------------------------------------------------------------------

    async def wait_until(self, predicate: Callable[[], object]) -> None:
        """Wait until something is true of the cluster."""
        await trio.lowlevel.checkpoint_if_cancelled()
        while not self.has_ended and not predicate():
            event = trio.Event()
            self._waiters[event] = predicate
            try:
                await event.wait()
            finally:
                del self._waiters[event]
        if self.has_ended:
            raise RequestError("The program has ended.")

    @contextmanager
    def ending_on_failure(self) -> Iterator[None]:
        """Pass a hook's exception to the caller of `run_program`, past the program's handlers."""
        was_running, self._is_cluster_running = self._is_cluster_running, True
        try:
            yield
        except BaseException as error:  # `pytest.fail` and `sys.exit` raise no `Exception`
            self.end(error)
        finally:
            self._is_cluster_running = was_running

    def stop_tasks(self, owner: Owner) -> None:
        """Stop the tasks of a client that has just been paused, or has crashed."""
        # A hook runs in whichever task has made the cluster take its step.
        caller = None if self._is_cluster_running else trio.lowlevel.current_task()
        if not self.has_ended:
            self.processes.stop(owner, caller)

    # -- running the cluster ----------------------------------------------------------------------

    async def _run_cluster(self) -> None:
        while not self.has_ended:
            await wait_all_tasks_blocked()
            with self.ending_on_failure():
                self._take_turn()

    @trio.lowlevel.disable_ki_protection  # or Ctrl+C could not interrupt a hook
    def _take_turn(self) -> None:
        """Take steps until a task can continue."""
        for _ in range(STEPS_PER_TURN):
            self.processes.release()
            for event, predicate in self._waiters.items():
                if predicate():
                    event.set()
            tasks = trio.lowlevel.current_statistics()
            if tasks.tasks_runnable or self.has_ended:
                return
            deadline = self.current_time() + max(0, tasks.seconds_to_next_deadline)
            deadline_ms = deadline * 1000 - ROUNDING_MS
            now_ms = self.now_ms
            if deadline_ms <= now_ms:
                self._reached_deadline = deadline
                return
            if not self.step(ceil(min(deadline_ms, self._ends_at_ms))):
                raise self._time_limit_error()
            self._count_turn()
            if self.now_ms != now_ms:
                self._turns_at_this_time = 0

    def _time_limit_error(self) -> TimeLimitError:
        sentences = [
            f"The program did not end within {self._limit_ms:,} ms.",
            *self.describe_obstacles(),
            "Cancel the tasks that never end, or raise limit_ms.",
        ]
        return TimeLimitError(" ".join(sentences))

    def _count_turn(self) -> None:
        """End a program that keeps the clock from advancing, which its time limit cannot do."""
        self._turns_at_this_time += 1
        if self._turns_at_this_time > MAX_STEPS_AT_ONE_TIME:
            message = (
                f"The program keeps running at {self.now_ms:,} ms, and no time passes. "
                "A loop must wait for something, as in `await trio.sleep(0.01)`."
            )
            self.end(TimeLimitError(message))

    # -- called by trio ---------------------------------------------------------------------------

    def before_io_wait(self, timeout: float) -> None:
        """Count one round of trio's scheduler."""
        self._count_turn()

    def start_clock(self) -> None:
        """Do nothing: the cluster's clock has already started."""

    def current_time(self) -> float:
        """Return the cluster's time in seconds."""
        return max(self.now_ms / 1000, self._reached_deadline)

    def deadline_to_sleep_time(self, deadline: float) -> float:
        """Say how long to wait in real time, which never brings a deadline closer."""
        if self.has_ended and deadline < inf:  # let the cleanup finish without the cluster
            self._reached_deadline = max(self._reached_deadline, deadline)
        return 0 if deadline <= self.current_time() else inf
