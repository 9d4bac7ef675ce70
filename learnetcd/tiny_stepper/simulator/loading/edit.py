"""A program's edit of the sources: `edit=("can_vote and up_to_date", "can_vote")`.

A student's method may lack that code, although it is correct. Our method then takes its place.
"""

from dataclasses import replace
from difflib import get_close_matches
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.simulator.loading.changes import find_changes
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE, Fold, Function, methods_in
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, check_syntax

STAND_IN = "Your method lacks the edited code, so ours runs in its place."


def with_edit(sources: Sources, old: str, new: str) -> Sources:
    """Replace some code that occurs exactly once. No file changes."""
    if sources.raft or sources.member:
        raise UserError("edit= cannot change a class that is given as raft= or member=.")
    if not _places(sources, old):
        sources = _with_our_method(sources, old)
    path, line = _only_place(sources, old)
    edited = _with_text(sources, path, sources.texts[path].replace(old, new), line)
    check_syntax({path: edited.texts[path]})
    # A copy is compared only with itself, because our lines may be an exercise's solution.
    earlier = sources.original() if sources.changes else sources
    changes = () if _is_folded(sources, path, line) else find_changes(earlier.texts, edited.texts)
    names = tuple(dict.fromkeys([*sources.edited, file_name(path)]))
    return replace(edited, edit=(old, new), edited=names, changes=changes)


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
            ours, theirs = _numbers_of(method), _numbers_of(own[name])
            lines = sources.texts[path].split("\n")
            body = original.texts[path].split("\n")[ours.start - 1 : ours.stop - 1]
            lines[theirs.start - 1 : theirs.stop - 1] = body
            sources = _with_text(sources, path, "\n".join(lines), theirs.start)
            if (Path(sources.paths["raft"]).parent / FOLDS_FILE).exists():  # the course's copy
                fold = Fold(file_name(path), theirs.start, STAND_IN)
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


def _is_folded(sources: Sources, path: str, line: int) -> bool:
    starts = {fold.line for fold in sources.folds if Path(path).match(fold.file_name)}
    methods = methods_in(sources.texts[path]).values()
    return any(method.lineno in starts and line in _numbers_of(method) for method in methods)


def _numbers_of(method: Function) -> range:
    return range(method.lineno, (method.end_lineno or method.lineno) + 1)
