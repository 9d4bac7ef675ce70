"""Finds the line of a student's code that is to blame for an error.

    raft.py, line 12, in tick: this loop never ends.
        while True:

`loop_guard` raises `EndlessLoop`.
"""

import ast
from collections import Counter
from collections.abc import Container, Mapping, Sequence
from inspect import CO_COROUTINE
from traceback import walk_tb
from typing import NamedTuple


class EndlessLoop(BaseException):
    """Ends a loop. It is not an `Exception`, which the loop might catch."""


class Location(NamedTuple):
    """A line in a function."""

    path: str
    line: int
    function: str
    is_coroutine: bool


def own_locations(error: BaseException, paths: Container[str]) -> list[Location]:
    """The calls in some files that have led to an error, outermost first."""
    locations = []
    for frame, line in walk_tb(error.__traceback__):
        code = frame.f_code
        if line and code.co_filename in paths:
            is_coroutine = bool(code.co_flags & CO_COROUTINE)
            locations.append(Location(code.co_filename, line, code.co_name, is_coroutine))
    if locations and isinstance(error, RecursionError):
        [(repeated, count)] = Counter(locations).most_common(1)
        if count > 1:  # the last line is only where the stack ran out
            return locations[: locations.index(repeated) + 1]
    return locations


def last_line(error: BaseException, path: str) -> int:
    """The number of the line to blame in a file, or 0 if the error has not passed through it."""
    locations = own_locations(error, [path])
    return locations[-1].line if locations else 0


def outermost_loop(locations: Sequence[Location], texts: Mapping[str, str]) -> Location | None:
    """Prefer `while` to `for`, and a plain function to a task, which may loop by design."""
    plain = [location for location in locations if not location.is_coroutine]
    for kind, candidates in (ast.While, plain), (ast.For, plain), (ast.While, locations[::-1]):
        for location in candidates:
            line = location.line
            for node in ast.walk(ast.parse(texts[location.path])):
                if isinstance(node, kind) and node.lineno <= line <= (node.end_lineno or 0):
                    return location._replace(line=node.lineno)
    return None


def error_text(error: BaseException) -> str:
    """An exception's type and message: `KeyError: 'x'`."""
    if isinstance(error, EndlessLoop):
        return "this loop never ends"
    return f"{type(error).__name__}: {error}".removesuffix(": ")
