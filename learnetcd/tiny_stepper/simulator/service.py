"""The service: the trio program of one world, which runs the jobs that its host hands over."""

import builtins
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future
from contextlib import ExitStack, contextmanager
from threading import local
from typing import Any, NamedTuple

import trio
from trio.testing import MockClock

from learnetcd.tiny_stepper.simulator.instrument import Tracing
from learnetcd.tiny_stepper.simulator.loading.guard import Guard
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.outside.interception import intercepting
from learnetcd.tiny_stepper.simulator.outside.log_handlers import LogHandlers
from learnetcd.tiny_stepper.simulator.system.hiding import hidden
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util.debuggers import Console, Editor
from learnetcd.view_model import code as code_view

_thread = local()


class Job(NamedTuple):
    """A coroutine for the world to run, with the debugger of its caller."""

    function: Callable[[World], Awaitable[Any]]
    future: Future[Any]
    debugger: Console | Editor | None


class Service:
    """What trio runs for one world, and with which clock and instrument."""

    def __init__(self, sources: Sources, seed: int, guard: Guard) -> None:
        self.guard = guard
        self.clock = MockClock()
        self._sources = sources
        self._seed = seed
        self._ending = ExitStack()

    @contextmanager
    def tracing(self) -> Iterator[Tracing]:
        """Yield the instrument. The trio run must begin and end in this block."""
        sources = self._sources
        # No beat shows the codec, and recording it would double the cost of a message.
        unrecorded = sources.paths["codec"], sources.paths.get("v3.api")
        texts = {path: text for path, text in sources.texts.items() if path not in unrecorded}
        with self._ending, code_view.record(texts) as calls:
            yield Tracing(sources, self.guard, calls)

    async def serve(self, next_job: Callable[[], Awaitable[Job | None]]) -> None:
        """Run the jobs. None ends the world."""
        shared_handlers = LogHandlers()
        async with trio.open_nursery() as nursery:
            world = World(self._sources, self._seed, self.guard, nursery, self.clock)
            while job := await next_job():
                await _run_job(world, shared_handlers, job)
                del job  # it may refer to the host, which could then never be freed
            self._ending.enter_context(intercepting(self.guard.debugging.breakpoints()))
            self._ending.enter_context(hidden())  # the members' `finally` blocks are about to run
            world.close()


def is_in_job() -> bool:
    """Whether the caller is running inside a world, as a hook does."""
    return getattr(_thread, "is_in_job", False)


async def _run_job(world: World, handlers: LogHandlers, job: Job) -> None:
    debugging = world.guard.debugging
    debugging.begin_job(job.debugger)
    replacements = [*debugging.breakpoints(), (builtins, "input", debugging.input)]
    _thread.is_in_job = True
    try:
        with intercepting(replacements), handlers.attached():
            result = await job.function(world)
        job.future.set_result(result)
    except Exception as error:  # the host raises it again
        job.future.set_exception(error)
    finally:
        _thread.is_in_job = False
        if not job.future.done():  # a failed task has cancelled this one
            job.future.set_exception(RuntimeError("the tiny cluster's tasks have ended"))
