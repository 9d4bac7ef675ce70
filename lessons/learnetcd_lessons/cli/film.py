"""`learnetcd lesson film`: step through a failing run of a method or a lab, or the walk.

A *film* is a recorded run, and a *beat* is one of its steps, with a picture and a caption. The lab
and the TUI are imported only when needed, so that the other commands start quickly.
"""

import sys
from argparse import Namespace
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import LabStage, Method
from learnetcd_lessons.cli import store_lab
from learnetcd_lessons.content import walk
from learnetcd_lessons.content.chapter import (
    chapters,
    exercise_or_none,
    find_id,
    name_of,
    parse_id,
)
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.late_files import add_late_files
from learnetcd_lessons.terminal.messages import walk_text
from learnetcd_lessons.terminal.wrap import wrap_feedback

if TYPE_CHECKING:
    from learnetcd.checks.raft_lab.film import Film
    from learnetcd.view_model.model import Beat
    from learnetcd_lessons.grading.methods.mistake import Mistake


def run_film(args: Namespace) -> int:
    """Show the first failure of one stage, or of any. Without a terminal, print its beats."""
    if args.id == "walk":
        return play_walk(light=args.light)
    lessons_dir = folder.find(Path())
    id_ = parse_id(args.id, ["walk", "store"]) if args.id and args.id != "store" else ""
    exercise = exercise_or_none(id_) if id_ else None
    film: Film | Mistake | None
    opening = 0
    if args.id == "store":
        film = store_lab.film_first_failure()
        opening = [bool(beat.label) for beat in film.beats].index(True) if film else 0
    elif isinstance(exercise, Method):
        add_late_files(lessons_dir, [id_])
        film, opening = _film_method(exercise, folder.path_of(lessons_dir, id_))
    else:
        film = _film_first_failure(lessons_dir, args.id)
    if film is None:
        print("The tests pass, so there is no failure to show.")
        return 0
    if not has_terminal():
        for number, beat in enumerate(film.beats):
            print(wrap_feedback(f"{number}. {beat.caption}\n    {beat.why}".rstrip()))
        return 0
    return _show_beats(film.title, film.beats, light=args.light, opening=opening)


def _film_method(exercise: Method, path: Path) -> tuple[Mistake | None, int]:
    """Return the failure, and the step on which its film opens."""
    from learnetcd_lessons.grading.methods.check import find_mistake, opening_step

    with muted():
        mistake = find_mistake(exercise, path)
    if mistake and not mistake.beats:
        raise UserError(
            "This failure has no film. To step through it, add `breakpoint()` to your method, and "
            f"check it again.\n{mistake.text}"
        )
    return mistake, opening_step(mistake, path.name) if mistake else 0


def _film_first_failure(lessons_dir: Path, requested: str | None) -> Film | None:
    """Test the requested stage, or each one in turn, and return the film of the first failure."""
    from learnetcd_lessons.checks.lab import film_failure

    for id_, stage in _select_stages(requested).items():
        if requested is None and stage.has_own_file and folder.is_untouched(lessons_dir, id_):
            continue  # the learner has not begun it
        with muted():
            filmed = film_failure(stage, folder.path_of(lessons_dir, id_))
        if filmed:
            _, film = filmed
            return film
    return None


def _select_stages(requested: str | None) -> dict[str, LabStage]:
    """Return the simulated stages by ID: all of them, or the requested one."""
    stages = {
        chapter.id_of(exercise): exercise
        for chapter in chapters()
        for exercise in chapter.exercises
        if isinstance(exercise, LabStage) and not exercise.starts_servers
    }
    if requested is None:
        return stages
    for id_, stage in stages.items():
        if find_id(requested) == id_:
            return {id_: stage}
    names = ", ".join(map(name_of, stages))
    raise UserError(
        f"Expected a stage of the Raft lab ({names}) or a method of your etcd, such as vote, "
        f"but got {requested!r}."
    )


def play_walk(*, light: bool) -> int:
    """Show the guided walk through the tiny edition. Without a terminal, print it."""
    if not has_terminal():
        print(walk_text())
        return 0
    return _show_beats(walk.TITLE, walk.beats(), light=light)


def _show_beats(title: str, beats: Sequence[Beat], *, light: bool, opening: int = 0) -> int:
    from learnetcd.view_model import run
    from learnetcd_tui.main import show_run  # the TUI takes a while to import

    return show_run(run.Film(title, beats, opening), light=light)


def has_terminal() -> bool:
    """Whether a person can press keys and see the result."""
    return sys.stdin.isatty() and sys.stdout.isatty()
