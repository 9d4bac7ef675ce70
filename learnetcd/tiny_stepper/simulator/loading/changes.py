"""The lines in which a folder differs from the released tiny edition, and their marks in Code.

268      if granted:
-               self.save(HardState(self.term, voted_for=candidate))
269          self.reset_election_timer()
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from itertools import takewhile
from textwrap import dedent
from typing import NamedTuple

from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.util.edits import code_lines
from learnetcd.view_model.code import Call, CodeLine, CodeView

CONTEXT_LINES = 3
SCENES_EDIT = "the scene's edit"
BEFORE_SCENES_EDIT = "without the edit"


class Change(NamedTuple):
    """Adjacent lines that were deleted, added or replaced."""

    path: str
    line: int
    """The first added line, or else the last line of code before the deleted ones."""
    position: int
    """The line after which the deleted ones belong."""
    deleted: tuple[str, ...]
    added: tuple[int, ...]
    is_scenes: bool = False
    """Whether a scene has made it, and not the user."""
    note: str = ""
    """What replaces the summary of its function."""

    def is_in(self, call: Call) -> bool:
        """Whether it lies in a call's function."""
        first, last = call.definition.lineno, call.definition.end_lineno or 0
        return call.path == self.path and first <= self.line <= last


def find_changes(old: Mapping[str, str], new: Mapping[str, str]) -> tuple[Change, ...]:
    """Compare two versions of some files, given their texts by path."""
    paths = sorted(path for path in new if old.get(path, new[path]) != new[path])
    return tuple(change for path in paths for change in _compare(path, old[path], new[path]))


def _compare(path: str, original: str, text: str) -> Iterator[Change]:
    old, new = code_lines(original), code_lines(text)
    lines = original.splitlines()
    old_numbers, new_numbers = [0, *old], [0, *new]
    matcher = SequenceMatcher(None, [*old.values()], [*new.values()], autojunk=False)
    for kind, old_start, old_end, start, end in matcher.get_opcodes():
        if kind == "equal":
            continue
        deleted = old_numbers[old_start + 1 : old_end + 1]
        added = tuple(new_numbers[start + 1 : end + 1])
        if added:
            line, position = added[0], added[0] - 1
        else:  # it stays below its comment
            line = new_numbers[start]
            position = line + deleted[0] - old_numbers[old_start] - 1
        yield Change(path, line, position, tuple(lines[number - 1] for number in deleted), added)


def with_marks(view: CodeView, call: Call | None, changes: Sequence[Change]) -> CodeView:
    """Mark the added lines of a call's function, and put back the deleted ones."""
    for change in changes:
        if call and change.is_in(call):
            view = _split_comment(view, call.source.lines, change.position)
            view = _marked(view, change, call.definition.col_offset)
            view = replace(view, summary=change.note or view.summary)
    return view


def view_of_changes(changes: Sequence[Change], texts: Mapping[str, str]) -> CodeView:
    """The changes in the first file, for a step that only depends on them, as on a constant."""
    path = changes[0].path
    changes = [change for change in changes if change.path == path]
    lines = [CodeLine(number, text) for number, text in enumerate(texts[path].split("\n"), 1)]
    near = {
        number
        for change in changes
        for number in range(
            change.position + 1 - CONTEXT_LINES, change.position + len(change.added) + CONTEXT_LINES
        )
    }
    shown = tuple(line for line in lines if line.number in near and line.text)
    title = SCENES_EDIT.capitalize() if changes[0].is_scenes else "Your edit"
    view = CodeView("", file_name(path), (), title, shown)
    for change in changes:
        view = _marked(view, change, indent=0)
    dedented = dedent("\n".join(line.text for line in view.lines)).split("\n")
    pairs = zip(view.lines, dedented, strict=True)
    return replace(view, lines=tuple(replace(line, text=text) for line, text in pairs))


def as_previous(view: CodeView) -> CodeView:
    """Say that the deleted lines are those of the previous save, and not the original."""
    lines = (replace(one, value="before") if one.edit == "-" else one for one in view.lines)
    return replace(view, lines=tuple(lines))


def _split_comment(view: CodeView, source: Sequence[str], position: int) -> CodeView:
    """A view joins adjacent comments, but a deleted line may have stood between two."""
    below = takewhile(lambda text: text.startswith("# "), map(str.strip, source[position:]))
    second = "".join(text.removeprefix("#") for text in below)
    lines = []
    for line in view.lines:
        if second and line.is_comment and line.number <= position and line.text.endswith(second):
            lines.append(replace(line, text=line.text.removesuffix(second)))
            lines.append(CodeLine(position + 1, f"{line.text.partition('#')[0]}#{second}"))
        else:
            lines.append(line)
    return replace(view, lines=tuple(lines))


def _marked(view: CodeView, change: Change, indent: int) -> CodeView:
    added, deleted = (SCENES_EDIT, BEFORE_SCENES_EDIT) if change.is_scenes else ("", "")
    lines = [
        replace(one, edit="+", value=added or one.value) if one.number in change.added else one
        for one in view.lines
    ]
    place = next((at for at, one in enumerate(lines) if one.number > change.position), len(lines))
    lines[place:place] = [
        CodeLine(0, text[indent:], value=deleted, edit="-") for text in change.deleted
    ]
    return replace(view, lines=tuple(lines))
