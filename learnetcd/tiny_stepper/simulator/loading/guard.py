"""The guard: turns a student's exception, endless loop or blocking call into a line number.

`LoopGuard` finds a loop at the same line in every replay. Nothing can interrupt a thread that is
blocked, so this guard counts the lines that run. The host notices that the count has stopped, and
replays the run with a guard that raises `Blocked` at that line. Both stand aside for a debugger.

Left out: a call that never releases Python's global lock, such as `sum(itertools.count())`.
"""

import ast
import re
import sys
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from typing import NamedTuple

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import SERVER_MODULES, Sources
from learnetcd.tiny_stepper.simulator.outside.debugging import Debugging
from learnetcd.tiny_stepper.simulator.system.threads import Blocked
from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported
from learnetcd.util.blame import EndlessLoop, error_text, outermost_loop, own_locations
from learnetcd.util.debuggers import NoPrompt, is_from_debugger
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.trace_function import set_trace
from learnetcd.view_model.code.tracer import TraceFunction, parse_source

MAX_ITERATIONS = 25_000
"""The iterations of loops that may run in one step."""
SLEEPS = ("time.sleep", "sleep")
"""These block only in a class that was given, since the folder's modules get a simulated clock."""
NO_VERDICT = "Your code may be correct: run it as real processes, with `python -m FOLDER`."


class InterfaceError(Exception):
    """The student's code has produced something that the other modules cannot use."""


class OtherDesignError(InterfaceError):
    """The student's modules may agree with each other, but not with the simulator."""


class LoadError(UserError):
    """The modules cannot be imported."""

    def __init__(self, failure: Failure) -> None:
        super().__init__(str(failure))
        self.is_limitation = failure.is_limitation


class Place(NamedTuple):
    """A line of a file."""

    path: str
    line: int


@dataclass(frozen=True)
class Failure:
    """Why a member has stopped."""

    problem: str
    location: str = ""
    """`raft.py, line 12`; empty if no line is to blame."""
    function: str = ""
    line: int = 0
    text: str = ""
    is_limitation: bool = False
    """Whether the simulator may be to blame, and the code correct."""

    def __str__(self) -> str:
        if not self.location:
            return self.problem
        return f"{self.location}, in {self.function}: {self.problem}\n    {self.text}".rstrip()


class _Mode(NamedTuple):
    is_own_code: bool
    """Whether the thread is running the student's code or a hook, as opposed to the engine."""
    is_guarded: bool
    tracer: TraceFunction | None


class Guard:
    """Watches the code of one run."""

    def __init__(
        self, sources: Sources, blocking: Mapping[Place, int], debugging: Debugging
    ) -> None:
        """`blocking` has the lines that blocked before, each with `total_lines` at that time."""
        self._sources = sources
        self._blocking = dict.fromkeys(_blocking_lines(sources), 0) | dict(blocking)
        self.total_lines = 0
        skipped = SERVER_MODULES if sources.has_released_server else ()
        self._uncounted = {sources.paths.get(name) for name in skipped}
        """A replay must count the same lines, although its messages may skip the server."""
        self._place = "", 0
        self.debugging = debugging
        self._mode = _Mode(is_own_code=False, is_guarded=False, tracer=None)
        self.is_abandoned = False
        """Nobody waits for the thread any more, so no further line may run."""
        self.loops = LoopGuard(() if sources.is_ours else sources.texts, MAX_ITERATIONS)
        """The members' thread enters it."""
        self.loops.on_line = self._count_line
        self._is_needed = not sources.is_ours
        """Our own code neither loops forever nor blocks."""

    @property
    def place(self) -> Place:
        """The last line that has begun."""
        return Place(*self._place)

    def renew(self) -> None:
        """Allow another `MAX_ITERATIONS`."""
        self.loops.renew()

    def watch(self, tracer: TraceFunction | None = None, *, is_member: bool) -> None:
        """Guard what runs next if it is a member's code. Record it, if there is a tracer."""
        self._switch(_Mode(is_member, is_member, tracer))

    def counting(self) -> AbstractContextManager[None]:
        """Guard a block of the member's code, without recording it.

        Tracing stays on or off, because after each switch, Python instruments every function again.
        """
        tracer = _ignore if self._mode.tracer else None
        return self._in_mode(_Mode(is_own_code=True, is_guarded=True, tracer=tracer))

    def calling_hook(self) -> AbstractContextManager[None]:
        """Neither guard nor record a block. A debugger stays."""
        return self._in_mode(_Mode(is_own_code=True, is_guarded=False, tracer=None))

    @contextmanager
    def _in_mode(self, mode: _Mode) -> Iterator[None]:
        previous = self._mode
        self._switch(mode)
        try:
            yield
        finally:
            self._switch(previous)

    def _switch(self, mode: _Mode) -> None:
        self._mode = mode
        has_debugger = self.debugging.switch(is_own_code=mode.is_own_code)
        self.debugging.is_guarded = mode.is_guarded and self._is_needed and not has_debugger
        self.loops.is_paused = not self.debugging.is_guarded
        if not has_debugger and sys.gettrace() != mode.tracer:
            set_trace(mode.tracer)

    def _count_line(self, path: str, line: int) -> None:
        if path in self._uncounted:
            return
        self.total_lines += 1
        self._place = path, line
        if self._blocking or self.is_abandoned:
            self._check(self.place)

    def _check(self, place: Place) -> None:
        if place in self._blocking and self.total_lines >= self._blocking[place]:
            raise Blocked
        # A `with` line also runs at the end of its block, where raising would skip `__exit__`.
        if self.is_abandoned and not self._sources.line(*place).startswith(("with", "async with")):
            raise EndlessLoop

    def describe(self, error: BaseException) -> Failure:
        """Find the line that is to blame for an error."""
        error = unwrap_exception_group(error)
        if is_from_debugger(error):
            self.debugging.exit = error
        frames = own_locations(error, self._sources.texts)
        if not frames and isinstance(error, AttributeError) and self._is_unassigned(error):
            return Failure(_problem(error))
        if not frames and isinstance(error, AttributeError | TypeError):
            detail = re.sub(r"tiny_run_\w+:", "", str(error))
            problem = f"the simulator needs the original names and signatures.\n{detail}"
            return Failure(problem, is_limitation=True)
        if not frames:
            return Failure(_problem(error), is_limitation=_is_limitation(error, ""))
        blamed = frames[-1]
        if isinstance(error, EndlessLoop):
            loop = outermost_loop(frames, self._sources.texts) or blamed
            # A loop in C, such as `filter`, shows only in its lambda. A far `for` is not to blame.
            is_far = loop.path != blamed.path and self._sources.line(*loop[:2]).startswith("for")
            if not (is_far and blamed.function == "<lambda>"):
                blamed = loop
        path, line, function, _ = blamed
        location = f"{file_name(path)}, line {line}"
        text = self._sources.line(path, line)
        return Failure(_problem(error), location, function, line, text, _is_limitation(error, text))

    def _is_unassigned(self, error: AttributeError) -> bool:
        """Whether a class's own file still uses a missing attribute, which was thus not renamed."""
        definition = re.compile(rf"^class {type(error.obj).__name__}\b", re.MULTILINE)
        texts = filter(definition.search, self._sources.texts.values())
        return any(re.search(rf"\bself\.{error.name}\b", text) for text in texts)


def _ignore(*_: object) -> None:
    """A trace function that follows no frame."""


def _problem(error: BaseException) -> str:
    match error:
        case EndlessLoop():
            return f"this loop never ends, or exceeds {MAX_ITERATIONS:,} iterations in a step."
        case Blocked():
            return "this line blocks every task of the member."
        case Unsupported():
            return f"the simulator lacks {error}.\n{NO_VERDICT}"
        case AttributeError(obj=trio.StapledStream(), name=str(name)) if _is_of_socket(name):
            return _problem(Unsupported(f"`SocketStream.{name}`"))
        case NotImplementedError():
            return "this is not written yet."
        case InterfaceError() | NoPrompt():
            return str(error)
        case _:
            return error_text(error)


def _is_limitation(error: BaseException, line: str) -> bool:
    match error:
        case EndlessLoop():
            return not line.startswith("while")  # a `for` is more likely to be merely long
        case AttributeError(obj=trio.StapledStream(), name=str(name)):
            return _is_of_socket(name)
        case _:
            return isinstance(error, Blocked | NoPrompt | Unsupported | OtherDesignError)


def _is_of_socket(name: str) -> bool:
    return name == "socket" or hasattr(trio.SocketStream, name)


def _blocking_lines(sources: Sources) -> Iterator[Place]:
    """The lines that are known to wait. They would slow every step."""
    for path in sources.texts.keys() - sources.paths.values():
        for number, statement in parse_source(sources.texts[path]).statements.items():
            match statement:
                case ast.Expr(ast.Call(called)) | ast.Assign(value=ast.Call(called)):
                    if ast.unparse(called) in SLEEPS:
                        yield Place(path, number)
