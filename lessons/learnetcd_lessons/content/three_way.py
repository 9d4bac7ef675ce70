"""Move a student's edits from one release of a module to another: a three-way merge.

    edits = find_edits(old, edited)
    text, left = apply_edits(edits, old, new)

An edit moves if the lines that it replaces are unchanged, and the result still defines the names
that it uses. All changes to one function count as one edit, since half of them would make no sense.
"""

import ast
import builtins
import re
from collections.abc import Sequence
from difflib import SequenceMatcher
from typing import NamedTuple

from learnetcd_lessons.content.source_file import span_of, split_lines
from learnetcd_lessons.content.syntax import (
    Function,
    attributes_of_self,
    bound_names,
    defined_and_used_names,
)


class Hunk(NamedTuple):
    """New lines, in place of those from position `start` up to `stop`."""

    start: int
    stop: int
    lines: list[str]


class Edit(NamedTuple):
    """The changes to one definition, or one change outside all definitions."""

    name: str
    """Such as `Raft.tick`, or ""."""
    line: int
    """Where it begins in the edited text."""
    hunks: list[Hunk]
    result: list[str]
    """The definition's lines in the edited text, if it has any."""

    @property
    def added_text(self) -> str:
        """What the student has written."""
        return "".join(line for hunk in self.hunks for line in hunk.lines)


def find_edits(old: str, edited: str) -> list[Edit]:
    """Compare two valid modules."""
    before, after = _lines(old), _lines(edited)
    old_names, names = _names_by_line(old), _names_by_line(edited)
    edits: dict[str | int, Edit] = {}
    for tag, start, stop, first, last in _matcher(before, after).get_opcodes():
        hunk = Hunk(start, stop, after[first:last])
        if tag == "equal" or "".join(before[start:stop] + hunk.lines).isspace():
            continue
        name = next(filter(None, names[first:last] + old_names[start:stop]), "")
        line = next((n for n in range(first, last) if after[n].strip()), first) + 1
        edit = Edit(name, line, [], _definition(edited, name))
        edits.setdefault(name or line, edit).hunks.append(hunk)
    return list(edits.values())


def apply_edits(edits: Sequence[Edit], old: str, new: str) -> tuple[str, list[Edit]]:
    """Return the new text with the edits that fit it, and those that do not."""
    before, after = _lines(old), _lines(new)
    blocks = _matcher(before, after).get_matching_blocks()
    positions = {a + n: b + n for a, b, size in blocks for n in range(size)}
    positions |= {-1: -1, len(before): len(after)}  # the two ends of the text
    # The student may have made a change that we have since made too.
    edits = [
        each for each in edits if not each.result or each.result != _definition(new, each.name)
    ]
    old_names = set(_names_by_line(old))
    moved: list[tuple[Edit, list[Hunk]]] = []
    for edit in edits:
        is_inside = bool(edit.name) and edit.name in old_names
        hunks = [found for hunk in edit.hunks if (found := _move(hunk, positions, is_inside))]
        if len(hunks) == len(edit.hunks) and _fits(edit, _patch(after, [*moved, (edit, hunks)])):
            moved.append((edit, hunks))
    while undefined := _undefined(_patch(after, moved)) - _undefined(new):
        uses = re.compile(rf"\b({'|'.join(undefined)})\b")
        rest = [(edit, hunks) for edit, hunks in moved if not uses.search(edit.added_text)]
        # If no edit uses the name, one has deleted what our new code needs.
        moved = rest if len(rest) < len(moved) else []
    fitting = [edit for edit, _ in moved]
    return _patch(after, moved), [edit for edit in edits if edit not in fitting]


def _move(hunk: Hunk, positions: dict[int, int], is_inside: bool) -> Hunk | None:
    """Find a hunk's place in the new text. Inside a definition, one neighbor must confirm it."""
    start = positions.get(hunk.start)
    if start is None:
        return None
    size = hunk.stop - hunk.start
    previous, *replaced, following = (
        positions.get(hunk.start + offset) == start + offset for offset in range(-1, size + 1)
    )
    is_confirmed = previous or following if size else previous
    if all(replaced) and (is_confirmed or not is_inside):
        return Hunk(start, start + size, hunk.lines)
    return None


def _patch(lines: list[str], moved: list[tuple[Edit, list[Hunk]]]) -> str:
    patched = list(lines)
    for hunk in sorted((hunk for _, hunks in moved for hunk in hunks), reverse=True):
        patched[hunk.start : hunk.stop] = hunk.lines
    return "".join(patched)


def _fits(edit: Edit, text: str) -> bool:
    """Whether a text is valid, and a new method has landed in its class."""
    try:
        compile(text, "merged", "exec", dont_inherit=True)
    except SyntaxError:
        return False
    return not edit.result or bool(_definition(text, edit.name))


def _undefined(text: str) -> set[str]:
    """The globals and the attributes of `self` that a module uses, but does not define."""
    defined, used = defined_and_used_names(text)
    tree = ast.parse(text)
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(attr=name, ctx=ast.Store()) | ast.Name(name, ast.Store()):
                defined.add(name)
            case ast.FunctionDef(name) | ast.AsyncFunctionDef(name):
                defined.add(name)
    return (used | attributes_of_self(tree)) - defined - vars(builtins).keys()


def _names_by_line(text: str) -> list[str]:
    """For each line, the name of the global or the class's member that it belongs to, or ""."""
    names = [""] * len(_lines(text))

    def label(body: list[ast.stmt], prefix: str) -> None:
        for statement in body:
            if isinstance(statement, Function | ast.ClassDef | ast.Assign | ast.AnnAssign):
                span = span_of(statement)
                name = prefix + "".join(bound_names(statement)[:1])
                names[span] = [name.rstrip(".")] * len(names[span])
            if isinstance(statement, ast.ClassDef):
                label(statement.body, f"{prefix}{statement.name}.")

    label(ast.parse(text).body, "")
    return [name if line.strip() else "" for name, line in zip(names, _lines(text), strict=True)]


def _definition(text: str, name: str) -> list[str]:
    pairs = zip(_names_by_line(text), _lines(text), strict=True)
    return [line for owner, line in pairs if name and owner == name]


def _lines(text: str) -> list[str]:
    return [line.rstrip("\n") + "\n" for line in split_lines(text)]


def _matcher(first: list[str], second: list[str]) -> SequenceMatcher[str]:
    return SequenceMatcher(None, first, second, autojunk=False)
