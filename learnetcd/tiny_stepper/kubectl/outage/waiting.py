"""The lines at which a request waits, in the user's copy of the code."""

import ast
from pathlib import Path
from textwrap import dedent

from learnetcd.tiny_stepper.kubectl.incidents import Stall
from learnetcd.util.edits import released_texts
from learnetcd.view_model.code import CodeLine, CodeView


def waiting_views(stall: Stall, folder: Path) -> list[CodeView]:
    """One view for each `await`, innermost first. Ours stands in for a line that a copy lacks."""
    originals = released_texts()
    views = []
    for frame in reversed(stall.stack):
        file, _, place = frame.partition(":")
        if file in originals:  # a recording must not make us read any other file
            texts = _read(folder / file), originals[file]
            found = (_find(text, file, place, stall.member) for text in texts)
            views += [view for view in found if view][:1]
    return views


def _read(path: Path) -> str:
    """A file that is missing, or in the middle of an edit, has no lines."""
    try:
        text = path.read_text("utf-8")
        ast.parse(text)
    except OSError, ValueError, SyntaxError:
        return ""
    return text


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
