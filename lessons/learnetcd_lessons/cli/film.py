"""`learnetcd lesson film`: step through the run in which a stage of the Raft lab fails."""

from __future__ import annotations

import io
import sys
from argparse import Namespace
from contextlib import redirect_stdout
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.checks.exercise import LabStage
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.terminal.wrap import wrap_feedback


def run_film(args: Namespace) -> int:
    """Show the first failure of one stage, or of any. Without a terminal, print its beats."""
    from learnetcd_lessons.checks.lab import film_failure

    lessons_dir = folder.find(Path())
    stages = {
        (chapter.label_of(exercise), chapter.id_of(exercise)): exercise
        for chapter in chapters()
        for exercise in chapter.exercises
        if isinstance(exercise, LabStage) and not exercise.starts_servers
    }
    selected = {names: stage for names, stage in stages.items() if args.id in (None, *names)}
    if not selected:
        labels = ", ".join(label for label, _ in stages)
        raise UserError(f"Expected a stage of the Raft lab ({labels}), but got {args.id!r}.")
    for (_, id_), stage in selected.items():
        with redirect_stdout(io.StringIO()):  # the learner's code may print
            found = film_failure(stage, folder.path_of(lessons_dir, id_))
        if found:
            break
    else:
        print("The tests pass, so there is no failure to show.")
        return 0
    _, film = found
    if not all(stream.isatty() for stream in (sys.stdin, sys.stdout)):
        for number, beat in enumerate(film.beats):
            print(wrap_feedback(f"{number}. {beat.caption}\n    {beat.why}".rstrip()))
        return 0
    from learnetcd_tui.stage.film import FilmApplication

    FilmApplication(film.title, film.beats, light=args.light).run()
    return 0
