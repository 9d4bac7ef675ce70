"""A process: one start of a system's program, with all the tasks that it has started."""

import sys
from collections.abc import Callable, Collection, Iterator
from contextvars import ContextVar
from traceback import walk_stack
from types import FrameType
from typing import Any, Protocol

import trio

from learnetcd.hooks.freezer import Freezer

current_process: ContextVar[Process | None] = ContextVar("current_process", default=None)
is_in_outside = ContextVar("is_in_outside", default=False)
"""Whether a process's task runs a method of the outside, which no fault of the process stops."""


class Connection(Protocol):
    """A process's client, on a real or a simulated cluster."""

    client: Any

    def disturb(self, verb: str) -> None:
        """Do what a fault of the process means for its connection."""


class Process:
    """Its tasks are those in whose context it is `current_process`."""

    def __init__(self, name: str, connection: Connection) -> None:
        self.name = name
        self.connection = connection
        self.task: trio.lowlevel.Task | None = None
        self.has_returned = False
        self.unfinished_line = ""
        """What it has printed since its last newline."""
        self.held_lines: list[str] = []
        """What it has printed between being frozen and its next `await`."""
        self._freezer: Freezer | None = None

    @property
    def is_frozen(self) -> bool:
        """Whether it is paused or dead."""
        return self._freezer is not None

    def freeze(self) -> None:
        """Stop all its tasks at their next `await`."""
        if self._freezer is None:
            self._freezer = Freezer(self._runs_in)

    def _runs_in(self, task: trio.lowlevel.Task) -> bool:
        return task.context.get(current_process) is self and not task.context.get(is_in_outside)

    def thaw(self) -> None:
        """Let them continue."""
        if self._freezer:
            self._freezer.thaw()
        self._freezer = None

    async def proceed(self) -> None:
        """Let a fault strike at the last moment, when not even a cancellation can stop the task."""
        await trio.lowlevel.cancel_shielded_checkpoint()
        while self.is_frozen:  # it was frozen when this task was about to run
            await trio.lowlevel.cancel_shielded_checkpoint()

    def frame(self, paths: Collection[str]) -> FrameType | None:
        """The innermost call in some files: of its running task, or else of its first one."""
        own = (frame for frame in self._frames() if frame.f_code.co_filename in paths)
        return next((frame for frame in own if frame.f_code.co_name != "<lambda>"), None)

    def _frames(self) -> Iterator[FrameType]:
        if current_process.get() is self:
            for frame, _ in walk_stack(None):
                yield frame
                if frame is trio.lowlevel.current_task().coro.cr_frame:  # trio's caller follows
                    break
        if self.task:
            yield from reversed([frame for frame, _ in self.task.iter_await_frames()])


class ProcessOutput:
    """Takes the place of `sys.stdout`, and tells the processes' output from all other."""

    def __init__(self, listener: Callable[[Process, str], None]) -> None:
        self._listener = listener
        self._original = sys.stdout

    def write(self, text: str) -> int:
        """Pass on some text."""
        process = current_process.get()
        if process is None:
            return self._original.write(text)
        *lines, process.unfinished_line = (process.unfinished_line + text).split("\n")
        for line in filter(str.strip, lines):
            self._listener(process, line.strip())
        return len(text)

    def __getattr__(self, name: str) -> object:
        return getattr(self._original, name)
