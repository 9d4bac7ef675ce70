"""Compute the output of a chapter's code cells.

    outputs(chapter)[cell]      Output(printed="1 members stop at ...", shown=Figure(...))

The cells run once, in order, in this process, and share a namespace as they would in a notebook.
They contain only our own code, and their runs are deterministic. If a cell needs the `lab` extra
and it is not installed, that cell and all later ones have no output.
"""

from __future__ import annotations

import ast
from contextlib import redirect_stdout
from dataclasses import dataclass
from functools import cache
from io import StringIO

from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.lesson import Cell


@dataclass(frozen=True, slots=True)
class Output:
    """A cell's output."""

    printed: str
    shown: object = None
    """The value of the last line."""

    @property
    def text(self) -> str:
        """The whole output, formatted for a terminal."""
        value = "" if self.shown is None else getattr(self.shown, "text", repr(self.shown))
        return "\n".join(filter(None, (self.printed.rstrip(), value.rstrip())))


def outputs(chapter: Chapter) -> dict[Cell, Output]:
    """The output of each cell that can run here."""
    return _outputs(chapter.number)


@cache
def _outputs(number: int) -> dict[Cell, Output]:
    names: dict[str, object] = {}
    found = {}
    for part in chapter_by_number(number).parts():
        if isinstance(part, Cell):
            try:
                found[part] = run(part.code, names)
            except ImportError:
                break
    return found


def run(code: str, names: dict[str, object]) -> Output:
    """Run a cell; the value of its last line is shown if that is an expression."""
    value = None
    with redirect_stdout(StringIO()) as printed:
        for statement in ast.parse(code).body:
            if isinstance(statement, ast.Expr):
                value = eval(compile(ast.Expression(statement.value), "<cell>", "eval"), names)
            else:
                exec(compile(ast.Module([statement], []), "<cell>", "exec"), names)
                value = None
    return Output(printed.getvalue(), value)
