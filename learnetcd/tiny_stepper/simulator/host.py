"""The host: runs trio for one world, and only while its caller waits.

    host = Host(sources, seed=1)
    host.call(World.load)

A notebook and the TUI have event loops of their own, and a run must stand still between two
presses of a key, so it gets a thread. A browser has no threads, so the site brings its own runner.
"""

import builtins
import sys
import weakref
from collections.abc import Awaitable, Callable, Mapping
from concurrent.futures import Future
from contextlib import redirect_stderr, redirect_stdout, suppress
from importlib import import_module
from queue import Empty, SimpleQueue
from threading import Thread
from typing import Any, Protocol

import trio

from learnetcd.hooks.determinism import ordered_scheduling
from learnetcd.tiny_stepper.simulator.loading.guard import Guard, Place
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.outside.debugging import Debugging, Question
from learnetcd.tiny_stepper.simulator.outside.interception import original_of
from learnetcd.tiny_stepper.simulator.outside.log_handlers import remove_handlers_of
from learnetcd.tiny_stepper.simulator.service import Job, Service
from learnetcd.tiny_stepper.simulator.system.hiding import Output
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util import platforms
from learnetcd.util.debuggers import (
    find_editor,
    honoring_breakpoints,
    is_in_debugger,
    lending_console,
)

THREAD_NAME = "tiny cluster"
BROWSER_RUNNER = "learnetcd_book.threadless"
"""A module with a `GuestRunner`. It is only named here, because the site is a layer above."""
POLL_S = 0.1
IDLE_POLLS = 20
"""After this many polls without a new line, the code is blocked. A frozen computer uses up one."""


class BlockedError(Exception):
    """The student's code has blocked the thread, so the host is of no further use."""

    def __init__(self, place: Place, total_lines: int) -> None:
        self.place = place
        self.total_lines = total_lines


class Caller:
    """Where the caller of one job prints and reads."""

    def __init__(self, stdout: Output, stderr: Output) -> None:
        self.stdout = sys.stdout
        self.stderr = sys.stderr
        self.printed = ""
        self._routes = (stdout, self.stdout), (stderr, self.stderr)

    def print_output(self) -> None:
        """Print what the world has written. From its thread, that would reach the wrong cell."""
        for output, stream in self._routes:
            if text := output.take():
                print(text, end="", file=stream, flush=True)
                self.printed += text

    def ask(self, question: Question) -> None:
        """Answer a call of `input`."""
        self.print_output()
        try:
            with redirect_stdout(self.stdout), redirect_stderr(self.stderr):
                answer = original_of(builtins, "input")(question.prompt)
        except BaseException as error:  # Ctrl+C and the end of the input are for the debugger
            question.answer.set_exception(error)
        else:
            question.answer.set_result(str(answer))


class Runner(Protocol):
    """A way to run a service."""

    def run(self, job: Job, caller: Caller) -> None:
        """Return once the job's future is done."""

    def release(self) -> None:
        """Let the world end. The garbage collector calls this, so it must not run the world."""

    def join(self) -> None:
        """Return once the released world has ended."""


class Host:
    """The caller's side of a world, which ends when this object is closed or freed."""

    def __init__(
        self, sources: Sources, seed: int, blocking: Mapping[Place, int] | None = None
    ) -> None:
        self._debugging = Debugging()
        self._guard = Guard(sources, blocking or {}, self._debugging)
        self._runner = _make_runner(Service(sources, seed, self._guard))
        self._finalize = weakref.finalize(self, self._runner.release)
        self._finalize.atexit = False
        self.output = ""
        """What the last call printed, to either stream."""
        self._stdout = Output()
        self._stderr = Output()

    def call[Result](self, function: Callable[[World], Awaitable[Result]]) -> Result:
        """Run a coroutine in the world, and return its result."""
        future: Future[Result] = Future()
        caller = Caller(self._stdout, self._stderr)
        self.output = ""
        editor = find_editor()
        # An editor's debugger pauses this thread too, which then could not print.
        self._stdout.destination = caller.stdout if editor else None
        self._stderr.destination = caller.stderr if editor else None
        with (
            lending_console() as console,
            honoring_breakpoints(),
            ordered_scheduling(),
            redirect_stdout(self._stdout),
            redirect_stderr(self._stderr),
        ):
            try:
                self._runner.run(Job(function, future, editor or console), caller)
            finally:
                if not future.done():  # it is blocked, or the user has pressed Ctrl+C
                    self._guard.is_abandoned = True
                    self._finalize()
        caller.print_output()
        self.output = caller.printed
        if self._debugging.exit:
            raise self._debugging.exit
        return future.result()

    def close(self) -> None:
        """End the world, and wait for that."""
        self._finalize()
        self._runner.join()


def _make_runner(service: Service) -> Runner:
    if not platforms.IS_BROWSER:
        return ThreadRunner(service)
    runner: Runner = import_module(BROWSER_RUNNER).GuestRunner(service)
    return runner


class ThreadRunner:
    """Runs a service in a thread of its own, and notices if the student's code blocks that."""

    def __init__(self, service: Service) -> None:
        self._service = service
        self._jobs: SimpleQueue[Job | None] = SimpleQueue()
        self._thread = Thread(target=self._main, name=THREAD_NAME, daemon=True)

    def run(self, job: Job, caller: Caller) -> None:
        """Return once the job's future is done."""
        if self._thread.ident is None:
            self._thread.start()
        inbox = self._service.guard.debugging.inbox
        job.future.add_done_callback(lambda _: inbox.put(None))
        self._jobs.put(job)
        try:
            self._wait_for(job.future, caller)
        finally:
            if not job.future.done():
                remove_handlers_of(self._thread)

    def release(self) -> None:
        """Let the thread end."""
        self._jobs.put(None)

    def join(self) -> None:
        """Wait for the thread."""
        self._thread.join()

    def _wait_for(self, future: Future[Any], caller: Caller) -> None:
        guard = self._service.guard
        idle_polls = 0
        total_lines = guard.total_lines
        while not future.done():
            with suppress(Empty):
                if question := guard.debugging.inbox.get(timeout=POLL_S):
                    caller.ask(question)
                continue
            if not self._thread.is_alive():
                raise RuntimeError("the tiny cluster's thread has ended")
            is_paused = is_in_debugger(sys._current_frames().get(self._thread.ident or 0))
            if is_paused:
                caller.print_output()
            is_idle = guard.debugging.is_guarded and guard.total_lines == total_lines
            idle_polls = idle_polls + 1 if is_idle and not is_paused else 0
            total_lines = guard.total_lines
            if idle_polls == IDLE_POLLS:
                raise BlockedError(guard.place, total_lines)

    def _main(self) -> None:
        service = self._service
        with service.guard.loops, service.tracing() as instrument:
            trio.run(service.serve, self._next_job, clock=service.clock, instruments=[instrument])

    async def _next_job(self) -> Job | None:
        return self._jobs.get()  # this blocks all tasks, which is the point
