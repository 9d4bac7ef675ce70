"""The methods that Code does not show, because they answer exercises that a student has yet to do.

The lessons list them in a file in `my_etcd/`, each with the sentence to show instead:

    {"raft.py": {"Raft.handle_append": "You write this method in ..."}}
"""

import ast
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from learnetcd.tiny_stepper.simulator.loading.imports import module_name
from learnetcd.util.edits import read_original
from learnetcd.util.source_lookup import find_module_file
from learnetcd.view_model.code import CodeView

FOLDS_FILE = ".folded.json"
Function = ast.FunctionDef | ast.AsyncFunctionDef


@dataclass(frozen=True)
class Fold:
    """One folded method."""

    file_name: str
    line: int
    note: str
    edited_lines: tuple[int, ...] = ()
    """The lines that an edit has put into it. They are not the answer, so they stay visible."""
    remark: str = ""
    """What stands beside those."""


def read_notes(folder: Path) -> dict[str, dict[str, str]]:
    """Return the notes of the unsolved exercises' methods, by file. Most folders have none."""
    try:
        notes = json.loads((folder / FOLDS_FILE).read_bytes())
        return {name: dict(methods) for name, methods in notes.items()}
    except OSError, ValueError, TypeError, AttributeError:
        return {}


def read_folds(folder: Path, texts: Mapping[str, str]) -> tuple[Fold, ...]:
    """Return a folder's folds, given the text of each file by its path. Most folders have none."""
    notes = read_notes(folder)
    try:
        own = {path: text for path, text in texts.items() if folder in Path(path).parents}
        by_name = {Path(path).relative_to(folder).as_posix(): text for path, text in own.items()}
        names = [name for name in notes if name in by_name]  # `v3/` may not be running
        return tuple(fold for name in names for fold in folds_in(name, by_name[name], notes[name]))
    except OSError, ValueError, LookupError, TypeError:
        return ()


def folds_in(file_name: str, text: str, notes: Mapping[str, str]) -> Iterator[Fold]:
    """Yield a fold for each of these methods, unless the student has changed its code."""
    path = find_module_file(f"learnetcd.tiny.{module_name(file_name)}")
    ours = methods_in(read_original(path))
    for name, method in methods_in(text).items():
        if name in notes and _statements(method) == _statements(ours[name]):
            yield Fold(file_name, method.lineno, str(notes[name]))


def apply_folds(view: CodeView, folds: Sequence[Fold]) -> CodeView:
    """Reduce the view of a folded method to its first line, and the lines of any edit."""
    for fold in folds:
        if Path(view.path).match(fold.file_name) and view.lines[0].number == fold.line:
            edited = (
                replace(line, edit="+", value=fold.remark, is_decisive=line.ran)
                for line in view.lines[1:]
                if line.number in fold.edited_lines
            )
            return replace(
                view, lines=(view.lines[0], *edited), whole_lines=(), method="", summary=fold.note
            )
    return view


def methods_in(text: str) -> dict[str, Function]:
    """A module's methods, by names such as `Raft.step`."""
    classes = [node for node in ast.parse(text).body if isinstance(node, ast.ClassDef)]
    return {
        f"{class_.name}.{member.name}": member
        for class_ in classes
        for member in class_.body
        if isinstance(member, Function)
    }


def _statements(method: Function) -> list[str]:
    body = method.body[1:] if ast.get_docstring(method) else method.body
    return [ast.dump(statement) for statement in body]
