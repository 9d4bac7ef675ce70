"""Load a student's `raft.py`, and turn its exceptions, loops and deadlocks into line numbers.

A call may compute for a second before it counts as endless. That is too slow for the many replays
of shrinking, and a browser cannot measure it, so those only count iterations. A call that waits
uses no CPU, so a thread interrupts it, and does so sooner at a line that is already known to wait.
"""

import ast
import re
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from itertools import count
from pathlib import Path
from types import CodeType, FrameType, ModuleType
from typing import Any, NamedTuple

from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.errors import UserError
from learnetcd.util.blame import EndlessLoop, error_text, outermost_loop, own_locations
from learnetcd.util.debuggers import is_in_debugger
from learnetcd.util.loop_guard import LoopGuard
from learnetcd.util.platforms import wall_clock_alarms
from learnetcd.util.text import read_text

ENDLESS_LOOP = "Endless loop"
DEADLOCK = "Deadlock"
TIMER_S = 0.5
WAITING_ALARMS = 5
"""How many alarms in a row must find the code waiting at one line."""
REPLAY_TIMER_S = 0.002
BUSY_S = 0.01
"""More CPU time than this between two alarms is work, not waiting."""
CLOCK_CALL = re.compile(r"(\w+\.)*(time|monotonic|perf_counter|process_time)(_ns)?|.*datetime\.now")
OUTPUT_CALL = re.compile(r"print|.*\.(debug|info|warning|write)")
MIN_ITERATIONS = 5_000
"""The iterations that one call may always run."""
MAX_ITERATIONS = 100_000
"""The same, for code that may run in a browser."""
GRACE_S = 1
MAX_CALLERS = 3
"""How many callers the report of an exception lists."""
NAMES = ("Raft", "Message", "HardState", "Entry", "Snapshot")

_module_numbers = count()


class Blocked(BaseException):
    """Ends a call that waits, for example for a lock."""


class _Wait(NamedTuple):
    """Where an alarm found the student's code waiting."""

    call: int
    line: int


class Program:
    """A student's module. Every call into it goes through `call`."""

    def __init__(self, module: ModuleType, source: str | None = None) -> None:
        """By default, the source is that of the module's file."""
        self.module: Any = module
        self.path = Path(str(module.__file__))
        self.source = read_text(self.path, "Python file") if source is None else source
        self._loops = LoopGuard([self.path], MIN_ITERATIONS, GRACE_S)
        self.around_call: Callable[[], AbstractContextManager[object]] = nullcontext
        """Entered around each call. A film uses it to record which lines run."""
        self._calls = 0
        self._is_running = False
        self._waits: list[_Wait] = []
        """One item for each consecutive alarm that found the same wait."""
        self._blocking_lines: set[int] = set()
        """The lines that have already been reported as blocked."""
        self._cpu_s = 0.0
        self._code: CodeType | None = None

    @staticmethod
    def load(path: Path, *, limits_loops: bool = False, names: tuple[str, ...] = NAMES) -> Program:
        """Import a file; raise `UserError` if that fails."""
        module = ModuleType(f"lab_raft_{next(_module_numbers)}")
        module.__file__ = str(path)
        sys.modules[module.__name__] = module  # `dataclass` looks it up
        program = Program(module)
        if limits_loops:
            program._loops = LoopGuard([program.path], MAX_ITERATIONS)
        try:
            program._code = compile(program.source, str(path), "exec")
            with program.watchdog():
                program.reset()
        except SyntaxError as error:
            raise UserError(f"{path.name}, line {error.lineno}: {error.msg}.") from None
        except PropertyError as error:
            raise UserError(error.detail) from None
        for name in names:
            if not hasattr(module, name):
                raise UserError(f"{path.name} has no class {name}. Keep the classes of the stub.")
        return program

    def reset(self) -> None:
        """Run a loaded file from the top, which resets its globals and class attributes."""
        assert self._code
        self.call(exec, self._code, vars(self.module))

    def expect_endless_loop(self, is_expected: bool) -> None:
        """Stop a loop sooner, for the replays of a run that has ended in one."""
        grace_s = 0 if is_expected else GRACE_S
        self._loops = LoopGuard([self.path], MIN_ITERATIONS, grace_s)

    def call[Result](self, function: Callable[..., Result], *arguments: object) -> Result:
        """Call a function that runs the student's code."""
        self._calls += 1
        self._is_running = True
        try:
            with self._loops, self.around_call():
                return function(*arguments)
        except PropertyError:
            raise
        except EndlessLoop as error:
            raise PropertyError(ENDLESS_LOOP, self._describe_loop(error)) from None
        except Blocked as error:
            raise PropertyError(DEADLOCK, self._describe_wait(error)) from None
        except (Exception, SystemExit) as error:  # a student's code may raise anything
            raise PropertyError(type(error).__name__, self._describe_exception(error)) from None
        finally:
            self._is_running = False

    @contextmanager
    def watchdog(self) -> Iterator[None]:
        """Interrupt any call that waits without end."""
        is_main = threading.current_thread() is threading.main_thread()
        if sys.platform == "emscripten" or not is_main:  # no signals
            yield
            return
        with wall_clock_alarms(self._on_wall_clock_alarm, self._alarm_interval_s):
            yield

    def find_clock(self) -> str:
        """Quote the first line that reads a clock, other than to print it, if there is one."""
        for function in ast.walk(ast.parse(self.source)):
            if not isinstance(function, ast.FunctionDef):
                continue
            if lines := list(_clock_lines(function)):
                return self._quote(lines[0], function.name, "this reads the real clock.")
        return ""

    # -- detecting a call that waits -----------------------------------------------------------

    def _alarm_interval_s(self) -> float:
        return REPLAY_TIMER_S if self._blocking_lines else TIMER_S

    def _on_wall_clock_alarm(self, _: int, frame: FrameType | None) -> None:
        """Raise `Blocked` once enough alarms in a row have found the code idle at one line."""
        line = self._current_line(frame)
        cpu_s = time.thread_time()
        is_busy = cpu_s - self._cpu_s > BUSY_S
        self._cpu_s = cpu_s
        if not line or is_busy or is_in_debugger(frame):
            self._waits = []
            return
        text = self._source_line(line)
        call = 0 if "sleep(" in text else self._calls  # many short sleeps are one wait
        wait = _Wait(call, line)
        if wait not in self._waits:
            self._waits = []
        self._waits.append(wait)
        if "print(" in text:  # a pager may hold the output
            return
        if len(self._waits) >= self._alarm_limit(line):
            self._blocking_lines.add(line)
            self._waits = []
            raise Blocked

    def _current_line(self, innermost: FrameType | None) -> int:
        """Return the line of the student's file that is running, or 0."""
        if innermost and self._is_running:
            for frame, line in traceback.walk_stack(innermost):
                if frame.f_code.co_filename == str(self.path):
                    return line
        return 0

    def _alarm_limit(self, line: int) -> float:
        """Return the number of alarms after which a line counts as blocked."""
        if self._blocking_lines and line not in self._blocking_lines:
            # Alarms come faster in a replay, but a new line still gets the full time.
            return WAITING_ALARMS * TIMER_S / REPLAY_TIMER_S
        return WAITING_ALARMS

    # -- describing a failure ------------------------------------------------------------------

    def _source_line(self, line: int) -> str:
        return self.source.split("\n")[line - 1]

    def _quote(self, line: int, function: str, problem: str) -> str:
        text = self._source_line(line).strip()
        return f"{self.path.name}, line {line}, in {function}: {problem}\n    {text}"

    def _describe_exception(self, error: BaseException) -> str:
        problem = error_text(error)
        callers = own_locations(error, [str(self.path)])
        if not callers:
            return f"{problem}. Keep the attributes and the signatures of the stub."
        if isinstance(error, NotImplementedError):
            problem = "this is not written yet."
        last = callers.pop()
        report = [self._quote(last.line, last.function, problem)]
        for caller in reversed(callers[-MAX_CALLERS:]):
            report.append(f"called from line {caller.line}, in {caller.function}")
        return "\n    ".join(report)

    def _describe_wait(self, error: Blocked) -> str:
        advice = "A member's methods are called one at a time, so it needs no lock and no sleep."
        last = own_locations(error, [str(self.path)])[-1]
        return self._quote(last.line, last.function, "this blocks.") + f"\n{advice}"

    def _describe_loop(self, error: EndlessLoop) -> str:
        locations = own_locations(error, [str(self.path)])
        if loop := outermost_loop(locations, {str(self.path): self.source}):
            return self._quote(loop.line, loop.function, "this loop never ends.")
        return self._quote(locations[-1].line, locations[-1].function, "this never returns.")


def _clock_lines(node: ast.AST) -> Iterator[int]:
    """Yield the lines that read a clock, except in the arguments of an output call."""
    if isinstance(node, ast.Call):
        called = ast.unparse(node.func)
        if CLOCK_CALL.fullmatch(called) and "self." not in called:
            yield node.lineno
            return
        if OUTPUT_CALL.fullmatch(called):
            return
    for child in ast.iter_child_nodes(node):
        yield from _clock_lines(child)
