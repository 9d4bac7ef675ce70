"""The lines at which a request waits, in the user's copy of the code."""

import ast
from contextlib import suppress
from pathlib import Path
from textwrap import dedent

from learnetcd.tiny_stepper.frontends.kubectl.incidents import Stall
from learnetcd.util.edits import released_texts
from learnetcd.view_model.code import CodeLine, CodeView


def waiting_views(stall: Stall, folder: Path) -> list[CodeView]:
    """One view for each `await` that the code still has, innermost first."""
    views = []
    for frame in reversed(stall.stack):
        file, _, place = frame.partition(":")
        if file in released_texts():  # a recording must not make us read any other file
            with suppress(OSError, ValueError, SyntaxError):  # it may be in the middle of an edit
                views.append(_find((folder / file).read_text("utf-8"), file, place, stall.member))
    return [view for view in views if view]


def _find(source: str, file: str, place: str, member: str) -> CodeView | None:
    """Look for a line by its text, because an edit moves it."""
    function, _, awaited = place.partition(":")
    for node in ast.walk(ast.parse(source)):
        if not (isinstance(node, ast.AsyncFunctionDef) and node.name == function):
            continue
        texts = dedent("\n".join(source.splitlines()[node.lineno - 1 : node.end_lineno]))
        lines = []
        for number, text in enumerate(texts.splitlines(), node.lineno):
            waits = text.strip() == awaited
            lines.append(CodeLine(number, text, waits, "waits here" if waits else "", waits))
        if any(line.is_decisive for line in lines):
            return CodeView(member, file, (), function, tuple(lines))
    return None
