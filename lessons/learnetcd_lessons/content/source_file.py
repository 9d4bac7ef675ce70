"""The text of a module, edited by whole lines, so that all other lines stay as they are."""

import ast
import io
import re
from collections.abc import Sequence
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd_lessons.content.merge_sources import statement_line_numbers
from learnetcd_lessons.content.syntax import definitions_in


class Line(NamedTuple):
    """One line of code."""

    text: str
    origin: int = 0
    """Its number in the student's answer, if it comes from there."""


BLANK = Line("")
COMMENT = "#(?! learnetcd lesson check)"
"""The start of any comment but the one that ends the task, at the top of an exercise's file."""


def split_lines(text: str) -> list[str]:
    """Split as Python's parser does. `str.splitlines` also splits at a form feed or U+2028."""
    return io.StringIO(text, newline="").readlines()


def span_of(statement: ast.stmt) -> slice:
    """Return the positions of a statement's lines, with its decorators."""
    return slice(statement_line_numbers(statement).start - 1, statement.end_lineno)


def shares_a_line(statement: ast.stmt, body: list[ast.stmt]) -> bool:
    """Whether a semicolon joins a statement to another."""
    return statement in body and any(
        other.lineno == statement.end_lineno or other.end_lineno == statement.lineno
        for other in body
        if other is not statement
    )


class SourceFile:
    """A module, and the one class in it that is of interest."""

    def __init__(self, text: str, class_name: str) -> None:
        self.class_name = class_name
        self.lines = [Line(line) for line in split_lines(text)]
        self.tree = ast.parse(text)

    @property
    def text(self) -> str:
        """The module, as edited so far."""
        return self.text_at(slice(None))

    def text_at(self, span: slice) -> str:
        """Return some of its lines."""
        return "".join(line.text for line in self.lines[span])

    @property
    def class_(self) -> ast.ClassDef:
        """The class. Raise `UserError` if there is none."""
        for statement in reversed(self.tree.body):
            if isinstance(statement, ast.ClassDef) and statement.name == self.class_name:
                return statement
        raise UserError(f"The class `{self.class_name}` is missing. Put it back.")

    @property
    def globals(self) -> dict[str, ast.stmt]:
        """The module's definitions, by name."""
        return definitions_in(self.tree.body)

    @property
    def members(self) -> dict[str, ast.stmt]:
        """The class's definitions, by name."""
        return definitions_in(self.class_.body)

    @property
    def late_names(self) -> set[str]:
        """The globals that do not exist yet while the class is being defined."""
        body = self.tree.body
        return self.globals.keys() - definitions_in(body[: body.index(self.class_)]).keys()

    def margin_of(self, statement: ast.stmt) -> str:
        """Return a statement's indentation."""
        return self.lines[statement.lineno - 1].text[: statement.col_offset]

    def span_with_comments(self, statement: ast.stmt) -> slice:
        """Extend a statement's lines by the comments just above it, and those that end its body."""
        span = span_of(statement)
        margin = re.escape(self.margin_of(statement))
        ends = (each.end_lineno or 0 for each in ast.walk(self.tree) if isinstance(each, ast.stmt))
        previous_end = max((end for end in ends if end <= span.start), default=0)
        start = span.start
        while start > previous_end and re.match(margin + COMMENT, self.lines[start - 1].text):
            start -= 1
        stop = span.stop
        for number, line in enumerate(self.lines[span.stop :], span.stop + 1):
            if re.match(rf"{margin}[ \t]+#", line.text):
                stop = number
            elif line.text.strip():
                break
        return slice(start, stop)

    def comments_around(self, statement: ast.stmt) -> tuple[tuple[str, ...], tuple[str, ...]]:
        """Return those lines above a statement, and those below it, without their line endings."""
        inner = span_of(statement)
        outer = self.span_with_comments(statement)
        texts = tuple(line.text.rstrip("\n") for line in self.lines)
        return texts[outer.start : inner.start], texts[inner.stop : outer.stop]

    def insert(self, position: int, lines: Sequence[Line]) -> None:
        """Add lines after the first `position` lines."""
        self.replace(slice(position, position), lines)

    def replace(self, span: slice, lines: Sequence[Line]) -> None:
        """Replace lines with new ones, which have no line endings yet."""
        ended = [Line(line.text + "\n", line.origin) for line in lines]
        if span.start == len(self.lines) and not self.text.endswith("\n"):
            self.lines[-1] = Line(self.lines[-1].text + "\n")
        self.lines[span] = ended
        self.tree = ast.parse(self.text)
