"""The tracer: records which statements each call ran, and their values.

It sees the current thread only. A coroutine is one call, however often it is suspended, unless its
frame's `f_trace` is cleared: the rest is then recorded as another call.
"""

import ast
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import lru_cache
from inspect import CO_GENERATOR, CO_OPTIMIZED, isfunction, ismethod
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, NamedTuple, Protocol

from learnetcd.util.edits import read_original
from learnetcd.util.trace_function import set_trace
from learnetcd.view_model.code.values import Reader, ValueNote, short

MAX_NOTED_RUNS = 300
"""Values are slow to read, so after this many statements in a call, a loop's rounds get none."""

Function = ast.FunctionDef | ast.AsyncFunctionDef
TraceFunction = Callable[[FrameType, str, Any], Any]
Selection = str | Callable[[CodeType], bool]
"""The name of the functions to record, or a test for them. An empty name selects all."""


class Condition(NamedTuple):
    """One condition of a rule: its expression, the values that it compared, and its outcome."""

    text: str
    value: str
    holds: bool
    reason: str
    agrees: bool
    """Whether the whole rule had the same outcome."""


class Check(Protocol):
    """An evaluation of a rule, whose conditions are written in another file."""

    def conditions(self) -> Iterable[Condition]:
        """Those that were evaluated."""


CheckFinder = Callable[[FrameType], Check | None]
"""Tells whether a function that returns has evaluated a rule."""


class TracedSource:
    """The text of a file, with its functions and statements by line number."""

    def __init__(self, text: str) -> None:
        self.lines = text.split("\n")
        self.functions: dict[int, Function] = {}
        self.statements: dict[int, ast.AST] = {}
        self._index(ast.parse(text))

    def statement_at(self, line: int) -> ast.AST:
        """The statement of a line that has run, which may continue the head of a `with`."""
        while line not in self.statements:
            line -= 1
        return self.statements[line]

    def _index(self, node: ast.AST) -> None:
        for child in ast.iter_child_nodes(node):
            if isinstance(child, Function):
                # Like `co_firstlineno`, count the decorators as part of the function.
                first_line = min(part.lineno for part in [child, *child.decorator_list])
                self.functions[first_line] = child
            if isinstance(child, ast.stmt | ast.match_case | ast.ExceptHandler):
                self._index(child)
                self.statements.update(dict.fromkeys(own_lines(child), child))


parse_source = lru_cache(maxsize=128)(TracedSource)


def own_lines(statement: ast.AST) -> range:
    """The line numbers of a statement, without those of the blocks that it contains."""
    # A `case` has no position of its own, but its pattern does.
    start: Any = statement.pattern if isinstance(statement, ast.match_case) else statement
    if not hasattr(statement, "body") and not isinstance(statement, ast.Match):
        return range(start.lineno, start.end_lineno + 1)
    head = [getattr(statement, name, None) for name in ("test", "iter", "guard", "returns")]
    ends = [part.end_lineno for part in head if part]
    return range(start.lineno, max([start.lineno, *ends]) + 1)


class CallSite(NamedTuple):
    """A function, with the name of its file."""

    file: str
    function: str


@dataclass(eq=False)
class Call:
    """One call of a function."""

    function: str
    path: str
    callers: tuple[CallSite, ...]
    """The recorded files' functions that led to it, outermost first."""
    source: TracedSource
    definition: Function
    argument_texts: dict[str, str]
    ran: dict[ast.AST, ValueNote | None] = field(default_factory=dict)
    """The statements in the order of their last runs, each with its value in that run."""
    checks: dict[ast.AST, list[Check]] = field(default_factory=dict)
    """The full edition's rules, by the statement that evaluated them."""
    raised_at: ast.AST | None = None
    resumed_at: int = 0
    """The line at which a coroutine was suspended, if this record begins there."""
    qualified_name: str = ""

    @property
    def has_advanced(self) -> bool:
        """Whether it has done more than pass control on to a call that it was awaiting."""
        return not self.resumed_at or len(self.ran) > 1

    @property
    def lines(self) -> list[int]:
        """The numbers of the lines that ran."""
        return sorted(number for statement in self.ran for number in own_lines(statement))

    def has_run(self, text: str) -> bool:
        """Whether a line that contains this text ran."""
        return any(text in self.source.lines[number - 1] for number in self.lines)


@contextmanager
def record(
    files: Iterable[str | Path] | Mapping[str, str],
    only: Selection = "",
    find_check: CheckFinder | None = None,
) -> Iterator[list[Call]]:
    """Trace the calls in some files or folders, and list them in the order of their starts.

    For code that was compiled from a string, pass `{file name: text}`. With `only`, record just the
    selected functions. An earlier tracer is restored afterward; if it is written in Python, as
    a guard against endless loops is, it also keeps running.
    """
    outer = sys.gettrace()
    chained = outer if isfunction(outer) or ismethod(outer) else None
    recorder = _Recorder(files, only, find_check, chained)
    set_trace(recorder.on_call)
    try:
        yield recorder.calls
    finally:
        set_trace(outer)
        recorder.is_open = False


def call_of(frame: FrameType) -> Call | None:
    """The call that a frame is being recorded as, if any."""
    tracer = frame.f_trace
    return tracer.call if isinstance(tracer, _FrameTracer) else None


class _Recorder:
    """The global trace function's state. It decides which frames to follow."""

    def __init__(
        self,
        files: Iterable[str | Path],
        only: Selection,
        find_check: CheckFinder | None,
        outer: TraceFunction | None,
    ) -> None:
        self.texts = dict(files) if isinstance(files, Mapping) else {}
        self.names = {str(file) for file in files}
        self.folders = tuple(f"{name}/" for name in self.names)
        self.only = only
        self.find_check = find_check
        self.outer = outer
        self.calls: list[Call] = []
        self.is_open = True

    def on_call(self, frame: FrameType, event: str, argument: object) -> TraceFunction | None:
        """Return the trace function for a frame that starts or resumes; see `sys.settrace`."""
        resumed = self._tracer_of(frame)
        outer = self.outer(frame, event, argument) if self.outer else None
        if resumed:
            return resumed
        parent = frame.f_back
        if parent and parent.f_code.co_name == "<genexpr>":  # part of its caller's statement
            parent = parent.f_back
        call = self._start_call(frame)
        caller = self._tracer_of(parent)
        if call and call.resumed_at:
            statement = call.source.statement_at(call.resumed_at)
            call.ran[statement] = None
            return _FrameTracer(self, call, caller, outer, statement)
        if call or (caller and caller.call):
            return _FrameTracer(self, call, caller, outer)
        return outer

    def _tracer_of(self, frame: FrameType | None) -> _FrameTracer | None:
        tracer = frame.f_trace if frame else None
        return tracer if isinstance(tracer, _FrameTracer) and tracer.recorder is self else None

    def _is_selected(self, code: CodeType) -> bool:
        if callable(self.only):
            return self.only(code)
        return self.only in ("", code.co_name, code.co_qualname)

    def _is_recorded(self, frame: FrameType) -> bool:
        code = frame.f_code
        if not code.co_flags & CO_OPTIMIZED or code.co_name.startswith("<"):
            return False  # a module, a class body, a lambda or a comprehension
        return code.co_filename in self.names or code.co_filename.startswith(self.folders)

    def _start_call(self, frame: FrameType) -> Call | None:
        """Add a `Call` for this frame, and return it. Return None if it is not to be recorded."""
        code = frame.f_code
        path = frame.f_code.co_filename
        if not self._is_selected(code) or not self._is_recorded(frame):
            return None
        if path not in self.texts:
            self.texts[path] = read_original(Path(path))
        source = parse_source(self.texts[path])
        definition = source.functions.get(code.co_firstlineno)
        if definition is None:  # the file has changed since it was imported
            return None
        callers = self._callers_of(frame)
        call = Call(
            code.co_name, path, callers, source, definition, {}, qualified_name=code.co_qualname
        )
        if frame.f_lineno > definition.lineno:
            call.resumed_at = frame.f_lineno
        else:
            call.argument_texts = _argument_texts(frame)
        self.calls.append(call)
        return call

    def _callers_of(self, frame: FrameType) -> tuple[CallSite, ...]:
        callers: list[CallSite] = []
        while frame.f_back:
            frame = frame.f_back
            if self._is_recorded(frame):
                file = frame.f_code.co_filename.rpartition("/")[2]
                callers.insert(0, CallSite(file, frame.f_code.co_name))
                tracer = self._tracer_of(frame)
                if tracer and tracer.call and not frame.f_code.co_flags & CO_GENERATOR:
                    return (*tracer.call.callers, *callers)
        return tuple(callers)


def _argument_texts(frame: FrameType) -> dict[str, str]:
    names = frame.f_code.co_varnames[: frame.f_code.co_argcount]
    variables = frame.f_locals
    return {name: short(variables[name]) for name in names if name in variables and name != "self"}


@dataclass(eq=False)
class _FrameTracer:
    """Follows one frame: a recorded call, or a function whose result such a call uses."""

    recorder: _Recorder
    call: Call | None
    caller: _FrameTracer | None
    outer: TraceFunction | None
    statement: ast.AST | None = None
    """The statement that is running."""
    results: dict[str, list[object]] = field(default_factory=dict)
    """What functions have returned to that statement so far, by their names."""
    runs: int = 0
    """How many statements have begun."""
    is_in_long_loop: bool = False

    def __call__(self, frame: FrameType, event: str, argument: Any) -> TraceFunction | None:  # noqa: ANN401 (as settrace passes it)
        if not self.recorder.is_open:
            return None
        if self.outer:
            self.outer(frame, event, argument)
        if self.call:
            self._follow(self.call, frame, event, argument)
        if event == "return" and self.caller:
            self.caller.take_result(frame, argument)
        return self

    def _follow(self, call: Call, frame: FrameType, event: str, argument: Any) -> None:  # noqa: ANN401
        """Update the call's record for one of Python's trace events."""
        current = self.statement
        if event == "line":
            self._advance_statement(call, frame)
        elif current and event == "exception":
            exception_type, _, _ = argument
            if exception_type is not StopIteration:  # which is how an `await` or a loop ends
                call.ran[current] = ValueNote(f"raises {exception_type.__name__}")
                call.raised_at = current
                self.statement = None
        elif current and event == "return" and not _can_suspend(current):
            # If a function ends at a condition, that condition was false.
            outcome = argument if isinstance(current, ast.Return) else False
            call.ran[current] = Reader(frame, self.results).note(current, outcome)

    def _advance_statement(self, call: Call, frame: FrameType) -> None:
        """If the frame has reached another statement, note the value of the one that it left."""
        current = self.statement
        following = call.source.statements.get(frame.f_lineno)
        if following is current or following is None:
            return
        # A `return` that is followed by a statement is still on its way through `finally`.
        if current and not (self.is_in_long_loop or isinstance(current, ast.Return)):
            is_entered = following in getattr(current, "body", ())
            call.ran[current] = Reader(frame, self.results).note(current, is_entered)
        self.runs += 1
        self.is_in_long_loop = self.runs > MAX_NOTED_RUNS and following in call.ran
        # In a loop, forget the statement's previous run, and move it to the end of the order.
        call.ran.pop(following, None)
        call.checks.pop(following, None)
        call.ran[following] = None
        self.statement = following
        self.results = {}

    def take_result(self, callee: FrameType, result: object) -> None:
        """Remember what a function returned to the current statement."""
        self.results.setdefault(callee.f_code.co_name, []).append(result)
        find_check = self.recorder.find_check
        if find_check and self.call and self.statement and (check := find_check(callee)):
            self.call.checks.setdefault(self.statement, []).append(check)


@lru_cache(maxsize=1024)
def _can_suspend(statement: ast.AST) -> bool:
    """Whether a statement awaits or yields, which Python also traces as a "return"."""
    head = getattr(statement, "test", statement)
    return any(isinstance(node, ast.Await | ast.Yield | ast.YieldFrom) for node in ast.walk(head))
