"""The host: a thread that runs trio for one world, and only while its caller waits.

    host = Host(sources, seed=1)
    host.call(World.load)

A notebook and the TUI have event loops of their own, and a run must stand still between two
presses of a key, so it cannot share their thread.
"""

import builtins
import sys
import weakref
from collections.abc import Awaitable, Callable, Mapping
from concurrent.futures import Future
from contextlib import ExitStack, redirect_stderr, redirect_stdout, suppress
from queue import Empty, SimpleQueue
from threading import Thread
from typing import Any, NamedTuple, TextIO

import trio
from trio.testing import MockClock

from learnetcd.hooks.determinism import ordered_scheduling
from learnetcd.tiny_stepper.simulator.instrument import Tracing
from learnetcd.tiny_stepper.simulator.loading.guard import Guard, Place
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.outside.debugging import Debugging, Question
from learnetcd.tiny_stepper.simulator.outside.interception import intercepting
from learnetcd.tiny_stepper.simulator.outside.log_handlers import LogHandlers, remove_handlers_of
from learnetcd.tiny_stepper.simulator.system.hiding import Output, hidden
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util.debuggers import (
    Console,
    Editor,
    find_editor,
    honoring_breakpoints,
    is_in_debugger,
    lending_console,
)
from learnetcd.view_model import code as code_view

THREAD_NAME = "tiny cluster"
POLL_S = 0.1
IDLE_POLLS = 20
"""After this many polls without a new line, the code is blocked. A frozen computer uses up one."""


class Job(NamedTuple):
    """A coroutine for the thread to run, with the debugger of its caller."""

    function: Callable[[World], Awaitable[Any]]
    future: Future[Any]
    debugger: Console | Editor | None


class Streams(NamedTuple):
    """Where the caller prints."""

    stdout: TextIO
    stderr: TextIO


class BlockedError(Exception):
    """The student's code has blocked the thread, so the host is of no further use."""

    def __init__(self, place: Place, total_lines: int) -> None:
        self.place = place
        self.total_lines = total_lines


class Host:
    """The caller's side of the thread, which ends when this object is closed or freed."""

    def __init__(
        self, sources: Sources, seed: int, blocking: Mapping[Place, int] | None = None
    ) -> None:
        self._debugging = Debugging()
        self._guard = Guard(sources, blocking or {}, self._debugging)
        self._jobs: SimpleQueue[Job | None] = SimpleQueue()
        arguments = (sources, seed, self._guard, self._jobs)
        self._thread = Thread(target=_run, args=arguments, name=THREAD_NAME, daemon=True)
        self._finalize = weakref.finalize(self, self._jobs.put, None)
        self._finalize.atexit = False
        self.output = ""
        """What the last call printed, to either stream."""
        self._stdout = Output()
        self._stderr = Output()

    def call[Result](self, function: Callable[[World], Awaitable[Result]]) -> Result:
        """Run a coroutine in the thread, and return its result."""
        future: Future[Result] = Future()
        streams = Streams(sys.stdout, sys.stderr)
        self.output = ""
        editor = find_editor()
        # An editor's debugger pauses this thread too, which then could not print.
        self._stdout.destination, self._stderr.destination = streams if editor else (None, None)
        with (
            lending_console() as console,
            honoring_breakpoints(),
            ordered_scheduling(),
            redirect_stdout(self._stdout),
            redirect_stderr(self._stderr),
        ):
            if self._thread.ident is None:
                self._thread.start()
            self._jobs.put(Job(function, future, editor or console))
            try:
                self._wait_for(future, streams)
            finally:
                if not future.done():  # it is blocked, or the user has pressed Ctrl+C
                    self._guard.is_abandoned = True
                    remove_handlers_of(self._thread)
                    self._finalize()
        self._print_output(streams)
        if self._debugging.exit:
            raise self._debugging.exit
        return future.result()

    def close(self) -> None:
        """End the thread, and wait for it."""
        self._finalize()
        self._thread.join()

    def _print_output(self, streams: Streams) -> None:
        """From the thread, it would reach the wrong notebook cell."""
        for output, stream in (self._stdout, streams.stdout), (self._stderr, streams.stderr):
            if text := output.take():
                print(text, end="", file=stream, flush=True)
                self.output += text

    def _wait_for(self, future: Future[Any], streams: Streams) -> None:
        guard = self._guard
        idle_polls = 0
        total_lines = guard.total_lines
        while not future.done():
            with suppress(Empty):
                if question := self._debugging.inbox.get(timeout=POLL_S):
                    self._ask(question, streams)
                continue
            if not self._thread.is_alive():
                raise RuntimeError("the tiny cluster's thread has ended")
            is_paused = is_in_debugger(sys._current_frames().get(self._thread.ident or 0))
            if is_paused:
                self._print_output(streams)
            is_idle = self._debugging.is_guarded and guard.total_lines == total_lines
            idle_polls = idle_polls + 1 if is_idle and not is_paused else 0
            total_lines = guard.total_lines
            if idle_polls == IDLE_POLLS:
                raise BlockedError(guard.place, total_lines)

    def _ask(self, question: Question, streams: Streams) -> None:
        self._print_output(streams)
        try:
            with redirect_stdout(streams.stdout), redirect_stderr(streams.stderr):
                answer = input(question.prompt)
        except BaseException as error:  # Ctrl+C and the end of the input are for the debugger
            question.answer.set_exception(error)
        else:
            question.answer.set_result(answer)


def _run(sources: Sources, seed: int, guard: Guard, jobs: SimpleQueue[Job | None]) -> None:
    clock = MockClock()
    shared_handlers = LogHandlers()
    ending = ExitStack()

    async def serve() -> None:
        async with trio.open_nursery() as nursery:
            world = World(sources, seed, guard, nursery, clock)
            while job := jobs.get():  # this blocks all tasks, which is the point
                await _run_job(world, shared_handlers, job)
                del job  # it may refer to the host, which could then never be freed
            ending.enter_context(intercepting(guard.debugging.breakpoints()))
            ending.enter_context(hidden())  # the members' `finally` blocks are about to run
            world.close()

    # No beat shows the codec, and recording it would double the cost of a message.
    unrecorded = sources.paths["codec"], sources.paths.get("v3.api")
    texts = {path: text for path, text in sources.texts.items() if path not in unrecorded}
    with guard.loops, ending, code_view.record(texts) as calls:
        trio.run(serve, clock=clock, instruments=[Tracing(sources, guard, calls)])


async def _run_job(world: World, handlers: LogHandlers, job: Job) -> None:
    debugging = world.guard.debugging
    debugging.begin_job(job.debugger)
    replacements = [*debugging.breakpoints(), (builtins, "input", debugging.input)]
    try:
        with intercepting(replacements), handlers.attached():
            result = await job.function(world)
        job.future.set_result(result)
    except Exception as error:  # the caller's thread raises it again
        job.future.set_exception(error)
    finally:
        if not job.future.done():  # a failed task has cancelled this one
            job.future.set_exception(RuntimeError("the tiny cluster's tasks have ended"))
        debugging.inbox.put(None)
