"""Runs the worlds of the tiny edition without threads, which a browser lacks.

In trio's *guest mode*, another loop calls trio's scheduler, one *tick* at a time. Here that loop is
the caller of a job, so a world stands still between two jobs, as it does in a thread.

trio allows one run per thread, but a page has many worlds. Each keeps its own copy of what trio
stores in the thread, which takes one private name. Left out: nothing interrupts code that blocks.
"""

import signal
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from contextvars import Context
from typing import Any, NamedTuple

import trio
from outcome import Outcome
from trio._core._run import GLOBAL_RUN_CONTEXT

from learnetcd.hooks.determinism import ordered_scheduling
from learnetcd.tiny_stepper.simulator.host import Caller
from learnetcd.tiny_stepper.simulator.service import Job, Service
from learnetcd.util.trace_function import set_trace

_released: deque[GuestRunner] = deque()
"""The worlds that have yet to end. One may be freed while another runs, and then has to wait."""


class ThreadState(NamedTuple):
    """What a world would keep in its thread."""

    run_context: dict[str, object]
    generator_hooks: tuple[Any, ...]
    tracer: Any

    def install(self) -> ThreadState:
        """Make this the thread's state, and return the previous one."""
        context = vars(GLOBAL_RUN_CONTEXT)
        previous = ThreadState(dict(context), sys.get_asyncgen_hooks(), sys.gettrace())
        context.clear()
        context.update(self.run_context)
        sys.set_asyncgen_hooks(*self.generator_hooks)
        set_trace(self.tracer)
        return previous


class GuestRunner:
    """Runs a service in the thread of its caller. It is a `Runner` for `simulator/host.py`."""

    def __init__(self, service: Service) -> None:
        self._service = service
        self._jobs: deque[Job | None] = deque()
        self._ticks: deque[Callable[[], object]] = deque()
        self._state = ThreadState({}, (None, None), None)
        self._tracing = ExitStack()
        self._has_started = False
        self._outcome: Outcome[None] | None = None

    def run(self, job: Job, caller: Caller) -> None:
        """Return once the job's future is done."""
        _end_released_worlds()
        self._service.guard.debugging.deliver = caller.ask
        self._jobs.append(job)
        with self._as_own_thread():
            if not self._has_started:
                Context().run(self._start)  # a thread would not inherit the caller's variables
            self._tick_until(job.future.done)
        if not job.future.done():
            if self._outcome:
                self._outcome.unwrap()
            raise RuntimeError("the tiny cluster has ended")

    def release(self) -> None:
        """Let the world end before the next job of any other."""
        self._jobs.append(None)
        _released.append(self)

    def join(self) -> None:
        """End the world now."""
        with ordered_scheduling():
            _end_released_worlds()

    def end(self) -> None:
        """Run a released world until its last task has ended."""
        # Nobody waits for this world, so its error must not fail the job of another.
        with suppress(Exception), self._as_own_thread(), self._tracing:
            self._tick_until(lambda: False)

    def _start(self) -> None:
        self._has_started = True
        service = self._service
        on_interrupt = signal.getsignal(signal.SIGINT)
        trio.lowlevel.start_guest_run(
            service.serve,
            self._next_job,
            run_sync_soon_threadsafe=self._ticks.append,
            done_callback=self._finish,
            host_uses_signal_set_wakeup_fd=True,
            clock=service.clock,
            instruments=[self._tracing.enter_context(service.tracing())],
        )
        # trio would hold an interrupt back until this world's next job.
        if signal.getsignal(signal.SIGINT) is not on_interrupt:
            signal.signal(signal.SIGINT, on_interrupt)

    def _finish(self, outcome: Outcome[None]) -> None:
        self._outcome = outcome

    async def _next_job(self) -> Job | None:
        while not self._jobs:
            # If every task waited, trio would start a thread to wait in.
            await trio.lowlevel.checkpoint()
        return self._jobs.popleft()

    def _tick_until(self, is_done: Callable[[], bool]) -> None:
        while self._ticks and not is_done():
            self._ticks.popleft()()

    @contextmanager
    def _as_own_thread(self) -> Iterator[None]:
        outer = self._state.install()
        try:
            with self._service.guard.loops:
                yield
        finally:
            self._state = outer.install()


def _end_released_worlds() -> None:
    while _released:
        _released.popleft().end()
