"""A user's debugger, in the thread of a run.

The Code tab needs the thread's trace function, and so does a debugger, which takes precedence.
It is switched off in hidden runs, so a replay does not stop again. A console's prompt is shown by
the caller's thread, which has the terminal or the notebook's cell, and receives Ctrl+C.

Left out: after a breakpoint, nothing detects an endless loop until that task's next `await`.
"""

import sys
from bdb import Bdb
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from queue import SimpleQueue
from types import FrameType
from typing import NamedTuple

from learnetcd.tiny_stepper.simulator.outside.interception import Replacement, original_of
from learnetcd.tiny_stepper.simulator.system.hiding import is_hidden, unless_hidden
from learnetcd.tiny_stepper.simulator.system.threads import Blocked
from learnetcd.util.debuggers import Console, Editor
from learnetcd.util.trace_function import set_trace

ENGINE = (
    "trio.*",
    "outcome.*",
    "bdb",
    "contextlib",
    "learnetcd.tiny_stepper.*",
    "learnetcd.hooks.*",
    "learnetcd.util.*",
)
"""A console steps over these modules. Quitting inside trio's scheduler would end the thread."""


class Question(NamedTuple):
    """A call of `input`, for the caller's thread to make."""

    prompt: object
    answer: Future[str]


class Debugging:
    """The debugger of one run, if it has one."""

    def __init__(self) -> None:
        self.debugger: Console | Editor | None = None
        self.exit: BaseException | None = None
        """What the debugger has raised in order to end the program."""
        self.inbox: SimpleQueue[Question | None] = SimpleQueue()
        """Wakes up the caller's thread. None means that its call may have finished."""
        self.deliver: Callable[[Question], None] = self.inbox.put
        """Hands a question to the caller."""
        self.is_guarded = False
        """Whether the guard is watching the student's code."""
        self.has_traced = False
        """Whether a debugger has taken the guard's place during the current job."""
        self._enabled: Console | Editor | None = None

    @property
    def is_attached(self) -> bool:
        """Whether a debugger may stop in the code that is not hidden."""
        return self.debugger is not None and self.debugger.is_attached and not self.exit

    def begin_job(self, debugger: Console | Editor | None) -> None:
        """Use the caller's debugger, or else keep the one that a breakpoint has started."""
        if isinstance(debugger, Editor):
            debugger.disable()  # it starts to trace every thread by itself
        elif debugger:
            debugger.skip(ENGINE)
        self.debugger = debugger or self.debugger
        self.has_traced = False

    def switch(self, *, is_own_code: bool) -> bool:
        """Let the debugger trace the student's code, and nothing else. Return whether it does."""
        if isinstance(self._enabled, Console) and not self._enabled.is_enabled:
            if self._enabled.is_attached:
                # It has raised an exception, as `quit` does. Waiting tasks still
                # refer to it, so it would stop in them as soon as the thread is traced again.
                self._enabled.bdb.set_quit()
            self.debugger = None
        wanted = self.debugger if is_own_code and self.is_attached and not is_hidden() else None
        if wanted is not self._enabled:
            if self._enabled:
                self._enabled.disable()
            if wanted:
                set_trace(None)
                wanted.enable()
                self.has_traced = True
                _leave_scheduler()
            self._enabled = wanted
        return wanted is not None

    def breakpoints(self) -> Iterator[Replacement]:
        """Replace the functions to which `breakpoint()` leads."""
        yield Bdb, "set_trace", self._start_console
        if pydevd := sys.modules.get("pydevd"):
            yield pydevd, "settrace", unless_hidden(original_of(pydevd, "settrace"))

    def input(self, prompt: object = "") -> str:
        """`input`, for a debugger or a hook. A member has no keyboard."""
        if self.is_guarded:
            raise Blocked
        question = Question(prompt, Future())
        self.deliver(question)
        return question.answer.result()

    def _start_console(self, bdb: Bdb, frame: FrameType | None = None) -> None:
        if is_hidden() or self.exit:
            return
        self.switch(is_own_code=False)
        self.is_guarded = False
        self.has_traced = True
        self.debugger = self._enabled = Console(bdb)
        self.debugger.skip(ENGINE)
        set_trace(None)
        original_of(Bdb, "set_trace")(bdb, frame or sys._getframe(2))
        _leave_scheduler()


def _leave_scheduler() -> None:
    """Otherwise, pdb's `next` over an `await` would stop in trio as soon as any task ends."""
    frame: FrameType | None = sys._getframe()
    while frame:
        if frame.f_code.co_name == "unrolled_run":
            frame.f_trace = None
        frame = frame.f_back
