"""The code of a step: the program's own line, the recipe's, and the store's method."""

import ast
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import reduce
from pathlib import Path
from traceback import walk_stack
from types import CodeType, FrameType

from learnetcd import recipes
from learnetcd.recipes.presence import Presence
from learnetcd.recipes.system.definition import System
from learnetcd.recipes.system.history import Event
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
PLUMBING = ("presence.py", "session.py", "background.py")
MAX_VALUE_LENGTH = 40


def own_views(system: System, event: Event, frames: Sequence[FrameType]) -> list[CodeView]:
    """The lines of the system's own code in an event, or else the function that it is about."""
    owners = [event.actor or "the guarantee", system.outside]
    views = [
        _view(frame.f_code, system.texts[frame.f_code.co_filename], owner, frame)
        for owner, frame in zip(owners, frames, strict=False)
    ]
    name = system.programs[0] if event.kind == "start" else event.actor
    function = system.mains.get(name)
    if event.kind == "exit" and not name:
        function = next(iter(system.guarantees.values()))
    if not views and (code := getattr(function, "__code__", None)):
        views = [_view(code, system.texts[code.co_filename], name or owners[0], None)]
    return [view for view in views if view]


def recipe_views(program: str) -> list[CodeView]:
    """The innermost line of a recipe that the running task is at, if any."""
    for frame, _ in walk_stack(None):
        path = Path(frame.f_code.co_filename)
        is_recipe = path.parent == RECIPES and path.name not in PLUMBING
        if is_recipe and (view := _view(frame.f_code, path.read_text("utf-8"), program, frame)):
            return [view]
    return []


def _view(code: CodeType, text: str, owner: str, frame: FrameType | None) -> CodeView | None:
    source = parse_source(text)
    function = source.functions.get(code.co_firstlineno)
    if function is None:  # a lambda, or code whose text Python has not kept
        return None
    statement = source.statement_at(frame.f_lineno if frame else function.lineno)
    marked = own_lines(statement) if frame else ()
    summary = (ast.get_docstring(function) or "").partition("\n")[0]
    docstring = own_lines(function.body[0]) if summary else ()
    values = ", ".join(dict.fromkeys(_values(statement, frame))) if frame else ""
    lines = tuple(
        CodeLine(
            number,
            source.lines[number - 1][function.col_offset :],
            ran=number == function.lineno or number in marked or not marked,
            value=values if number in marked[-1:] else "",
            is_decisive=number in marked,
        )
        for number in range(function.lineno, (function.end_lineno or 0) + 1)
        if number not in docstring
    )
    return CodeView(owner, Path(code.co_filename).name, (), function.name, lines, summary)


def _values(statement: ast.AST, frame: FrameType) -> Iterator[str]:
    """The variables and attributes of a statement that hold a text, a number or a short list."""
    for node in ast.walk(statement):
        is_read = isinstance(node, ast.Name | ast.Attribute) and isinstance(node.ctx, ast.Load)
        if is_read and getattr(node, "lineno", 0) in own_lines(statement):
            variable, *attributes = ast.unparse(node).split(".")
            with suppress(KeyError, AttributeError):
                value = reduce(getattr, attributes, frame.f_locals[variable])
                is_short = isinstance(value, list) and len(repr(value)) <= MAX_VALUE_LENGTH
                if is_short or (isinstance(value, str | int) and value != ""):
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
