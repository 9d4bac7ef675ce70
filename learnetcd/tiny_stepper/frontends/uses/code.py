"""The code of a step: the line of the program that sent a request, and the store's method."""

import ast
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import reduce
from inspect import getsourcelines
from itertools import product
from pathlib import Path
from traceback import walk_stack
from types import FrameType

from learnetcd import recipes
from learnetcd.recipes import lock
from learnetcd.recipes.demo.reports import Action, Report, select
from learnetcd.recipes.presence import Presence
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_stepper.simulator.loading.folds import Fold, apply_folds
from learnetcd.view_model.code import CodeLine, CodeView, record, view_of
from learnetcd.view_model.code.tracer import own_lines, parse_source

RECIPES = Path(recipes.__file__).parent
METHODS: dict[type, dict[str, str]] = {
    api.Range: {"range": "found ="},
    api.Txn: {"txn": "succeeded =", "holds": "RELATIONS"},
    api.Put: {"put": "history.append"},
    api.Delete: {"delete": "history.append"},
    api.Revoke: {"revoke": "history.append"},
}
"""What is worth reading for each request, with some text from the line that matters most."""
PLUMBING = ("demo_runner.py", "presence.py", "session.py")
LINES = {
    Action.FINDS: "mirror.changed(",
    Action.CALLS: "balancer.choose(",
    Action.CALLS_IN_VAIN: "balancer.choose(",
    Action.RECEIVES: "async for",
    Action.AWAITS_SIGNAL: "wait_until(",
    Action.STARTS: "wait_until(",
    Action.AWAITS_LOCK: "locked(",
    Action.AWAITS_JOB: "claimed(",
    Action.CAMPAIGNS: "leading(",
    Action.STEPS_DOWN: "seconds_left",
    Action.COMMANDS_LATE: "seconds_left",
}
"""For a report that follows no request, some text from the program's line that matters."""
WRITES = (Action.WRITES, Action.OVERWRITES, Action.IS_REJECTED)


def calling_line(program: str) -> CodeView | None:
    """The innermost line of a recipe or a demo that the running task is at, unless it renews."""
    if any(frame.f_code.co_qualname == "Renewal.run" for frame, _ in walk_stack(None)):
        return None
    return next((_view_of_line(frame, frame.f_lineno, program) for frame in _frames()), None)


def reported_code(reports: Sequence[Report], *, naive: bool) -> list[CodeView]:
    """The code behind the latest report, which the running task is making, if it sent nothing."""
    report = reports[-1]
    if report.action in WRITES:  # repeat the write, on a storage that has had the same ones
        storage = lock.Storage()
        for earlier in select(reports[:-1], Action.WRITES, Action.OVERWRITES):
            storage.write_naively(earlier.program, earlier.token)
        with record([lock.__file__]) as calls, suppress(lock.StaleTokenError):
            (storage.write_naively if naive else storage.write)(report.program, report.token)
        return [view_of(calls[0], "the storage", "self.fence =" if naive else "if fence <")]
    if report.action in LINES:
        texts = ["_naively(", LINES[report.action]] if naive else [LINES[report.action]]
        for frame, text in product(_frames(), texts):
            lines, first = getsourcelines(frame)
            if numbers := [at for at, line in enumerate(lines[1:], first + 1) if text in line]:
                return [_view_of_line(frame, numbers[0], report.program)]
    return []


def _frames() -> Iterator[FrameType]:
    """The running task's calls of the recipes' and the demos' own functions, innermost first."""
    for frame, _ in walk_stack(None):
        path = Path(frame.f_code.co_filename)
        is_function = not frame.f_code.co_name.startswith("<")
        if is_function and RECIPES in path.parents and path.name not in PLUMBING:
            yield frame


def _view_of_line(frame: FrameType, line: int, program: str) -> CodeView:
    path = Path(frame.f_code.co_filename)
    source = parse_source(path.read_text("utf-8"))
    function = source.functions[frame.f_code.co_firstlineno]
    statement = source.statement_at(line)
    marked = own_lines(statement)
    summary = (ast.get_docstring(function) or "").partition("\n")[0]
    docstring = own_lines(function.body[0]) if summary else ()
    values = ", ".join(dict.fromkeys(_values(statement, frame)))
    lines = tuple(
        CodeLine(
            number,
            source.lines[number - 1][function.col_offset :],
            ran=number == function.lineno or number in marked,
            value=values if number == marked[-1] else "",
            is_decisive=number in marked,
        )
        for number in range(function.lineno, (function.end_lineno or 0) + 1)
        if number not in docstring
    )
    name = path.relative_to(RECIPES.parent).as_posix()
    return CodeView(program, name, (), function.name, lines, summary)


def _values(statement: ast.AST, frame: FrameType) -> Iterator[str]:
    """The variables and attributes of a statement that hold a text or a number."""
    for node in ast.walk(statement):
        is_read = isinstance(node, ast.Name | ast.Attribute) and isinstance(node.ctx, ast.Load)
        if is_read and getattr(node, "lineno", 0) in own_lines(statement):
            variable, *attributes = ast.unparse(node).split(".")
            with suppress(KeyError, AttributeError):
                value = reduce(getattr, attributes, frame.f_locals[variable])
                if isinstance(value, str | int) and value != "":
                    yield f"{ast.unparse(node)} = {value!r}"
                elif isinstance(value, float):
                    yield f"{ast.unparse(node)} = {value:.1f}"
                elif isinstance(owner := getattr(value, "__self__", None), Presence):
                    yield f"{variable}.key = {owner.key!r}, {variable}.ttl_s = {owner.ttl_s}"


def store_views(
    code: Implementation,
    folds: Sequence[Fold],
    log: Sequence[api.Request],
    request: object,
    revision: int,
) -> list[CodeView]:
    """Serve a request again, on a store that has applied the same log, and record its methods.

    A write is the latest of its kind in the log. A read has seen the given revision.
    """
    store = code.store()
    end = max((at for at, logged in enumerate(log) if logged == request), default=None)
    wanted = METHODS.get(type(request), {})
    for logged in log[:end]:
        if end is None and store.revision >= revision:
            break
        with suppress(code.api.RequestError):
            store.apply(code.api.decode(api.encode(logged)))
    with record(code.texts, only=lambda method: method.co_name in wanted) as calls:
        store.apply(code.api.decode(api.encode(request)))
    first_calls = {call.function: call for call in reversed(calls)}
    shown = (first_calls[name] for name in wanted if name in first_calls)
    return [apply_folds(view_of(call, "etcd", wanted[call.function]), folds) for call in shown]
