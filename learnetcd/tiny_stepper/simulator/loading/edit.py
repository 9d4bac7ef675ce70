"""A program's edit of the sources: `edit=("can_vote and up_to_date", "can_vote")`.

A student's method may lack that code, although it is correct. Our method then takes its place.
"""

from dataclasses import replace
from difflib import get_close_matches
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.simulator.loading.changes import SCENES_EDIT, find_changes
from learnetcd.tiny_stepper.simulator.loading.folds import Fold, Function, methods_in, read_notes
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, check_syntax

STAND_IN = "The edit was written for our version of this method, so ours runs here."


def with_edit(sources: Sources, old: str, new: str, *, is_scenes: bool = False) -> Sources:
    """Replace some code that occurs exactly once. No file changes."""
    if sources.raft or sources.member:
        raise UserError("edit= cannot change a class that is given as raft= or member=.")
    needs_ours = not _places(sources, old)
    if needs_ours:
        sources = _with_our_method(sources, old)
    path, line = _only_place(sources, old)
    edited = _with_text(sources, path, sources.texts[path].replace(old, new), line)
    check_syntax({path: edited.texts[path]})
    names = tuple(dict.fromkeys([*sources.edited, file_name(path)]))
    edited = replace(edited, edit=(old, new), edited=names)
    new_lines = tuple(range(line, line + new.count("\n") + 1))
    if fold := _fold_around(sources, path, line):  # the deleted line is the exercise's answer
        remark = SCENES_EDIT if is_scenes else "the edit"
        opened = replace(fold, edited_lines=new_lines if new.strip() else (), remark=remark)
        folds = tuple(opened if one == fold else one for one in edited.folds)
        return replace(edited, folds=folds, changes=())
    # A copy is compared only with itself, because our lines may be an exercise's solution.
    earlier = sources.original() if sources.changes and not needs_ours else sources
    changes = [
        change._replace(is_scenes=is_scenes, note=STAND_IN if needs_ours else "")
        if earlier is sources or (change.path == path and line in change.added)
        else change
        for change in find_changes(earlier.texts, edited.texts)
    ]
    if needs_ours:
        changes += (one for one in sources.changes if one.path != path or one.line < line)
    return replace(edited, changes=tuple(changes))


def _places(sources: Sources, code: str) -> list[tuple[str, int]]:
    """The path and the line of each occurrence."""
    places = []
    for path, text in sources.texts.items():
        line = 1
        for before in text.split(code)[:-1]:
            line += before.count("\n")
            places.append((path, line))
            line += code.count("\n")
    return places


def _only_place(sources: Sources, code: str) -> tuple[str, int]:
    places = _places(sources, code)
    if not places:
        lines = [line.strip() for text in sources.texts.values() for line in text.split("\n")]
        (nearest,) = get_close_matches(code, lines, n=1, cutoff=0)
        raise UserError(f"The code that runs has no `{code}`. The nearest line is `{nearest}`.")
    if len(places) > 1:
        first = "; ".join(f"{file_name(path)}, line {line}" for path, line in places[:3])
        raise UserError(f"`{code}` occurs {len(places)} times, as in {first}. Quote more of it.")
    return places[0]


def _with_our_method(sources: Sources, code: str) -> Sources:
    """Put back our method that has some code, if there is exactly one."""
    original = sources.original()
    places = _places(original, code)
    if len(places) != 1:
        return sources
    ((path, line),) = places
    own = methods_in(sources.texts[path])
    for name, method in methods_in(original.texts[path]).items():
        if name in own and line in _numbers_of(method):
            first = min(part.lineno for part in (method, *method.decorator_list))
            body = original.texts[path].split("\n")[first - 1 : method.end_lineno]
            # Ours overrides theirs from the end of the class, so their lines keep their numbers.
            prefix = name.partition(".")[0] + "."
            end = max(_numbers_of(own[other])[-1] for other in own if other.startswith(prefix))
            lines = sources.texts[path].split("\n")
            lines[end:end] = body
            sources = _with_text(sources, path, "\n".join(lines), end)
            notes = read_notes(Path(sources.paths["raft"]).parent).get(file_name(path), {})
            if name in notes:  # its exercise is unsolved
                fold = Fold(file_name(path), end + 1 + method.lineno - first, notes[name])
                sources = replace(sources, folds=(*sources.folds, fold))
    return sources


def _with_text(sources: Sources, path: str, text: str, line: int) -> Sources:
    """Change a file from a line on. The folds below that move with their methods."""
    shift = text.count("\n") - sources.texts[path].count("\n")
    folds = []
    for fold in sources.folds:
        is_below = Path(path).match(fold.file_name) and fold.line > line
        folds.append(replace(fold, line=fold.line + shift) if is_below else fold)
    return replace(sources, texts={**sources.texts, path: text}, folds=tuple(folds))


def _fold_around(sources: Sources, path: str, line: int) -> Fold | None:
    methods = methods_in(sources.texts[path]).values()
    starts = [method.lineno for method in methods if line in _numbers_of(method)]
    folds = (fold for fold in sources.folds if Path(path).match(fold.file_name))
    return next((fold for fold in folds if fold.line in starts), None)


def _numbers_of(method: Function) -> range:
    return range(method.lineno, (method.end_lineno or method.lineno) + 1)
