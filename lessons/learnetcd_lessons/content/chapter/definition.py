"""Build a chapter from its `exercises.py`.

The chapter's number and title, and the order in which exercises are presented, are read from
`lesson.md`. Released exercises and quizzes keep their numbers.
"""

import re
from dataclasses import replace
from importlib.resources import files
from math import inf

from learnetcd.errors import UserError
from learnetcd_lessons.checks.exercise import (
    Exercise,
    Predict,
    Quiz,
    Statement,
    with_course_defaults,
)
from learnetcd_lessons.content.chapter.chapter import Chapter, position_in_text
from learnetcd_lessons.old_files.first_edition import first_edition_chapter, is_builtin_chapter
from learnetcd_lessons.old_files.retired_questions import RETIRED_QUESTIONS

HEADING = re.compile(r"^# (\d+) (.+)$", re.M)


def read_chapter(
    module: str,
    *,
    summary: str,
    exercises: tuple[Exercise, ...],
    quizzes: tuple[Quiz, ...],
    statements: tuple[Statement, ...] = (),
    is_lettered: bool = False,
) -> Chapter:
    """Build a chapter from the values in its `exercises.py` and the adjacent `lesson.md`."""
    package = module.rpartition(".")[0]
    text = files(package).joinpath("lesson.md").read_text(encoding="utf-8")
    heading = HEADING.search(text)
    if heading is None:
        raise UserError(f"{package}: lesson.md needs a heading such as '# 3 Leader election'.")
    first_edition = first_edition_chapter(package)
    numbers = {name: number for number, name in enumerate(first_edition.exercises, 1)}

    def exercise_order(exercise: Exercise) -> tuple[float, int]:
        number: float = exercise.number or numbers.get(exercise.name, inf)
        return number, position_in_text(package, exercise)

    def quiz_order(quiz: Quiz) -> float:
        if not is_builtin_chapter(package):  # other authors' sheets follow their text
            return position_in_text(package, quiz)
        released = first_edition.quizzes  # the others follow these, in the order given
        return released.index(quiz.name) if quiz.name in released else inf

    if is_builtin_chapter(package):
        quizzes += RETIRED_QUESTIONS.get(package.rpartition(".")[2], ())
    if package.startswith("learnetcd_lessons."):  # other authors' rounds keep their meaning
        exercises = tuple(map(_with_course_defaults, exercises))
    return Chapter(
        number=int(heading[1]),
        package=package,
        title=heading[2],
        summary=summary,
        exercises=tuple(sorted(exercises, key=exercise_order)),
        quizzes=tuple(sorted(quizzes, key=quiz_order)),
        statements=statements,
        is_lettered=is_lettered,
    )


def _with_course_defaults(exercise: Exercise) -> Exercise:
    if not isinstance(exercise, Predict):
        return exercise
    rounds = (
        replace(round_, setup=with_course_defaults(round_.setup)) for round_ in exercise.rounds
    )
    return replace(exercise, rounds=tuple(rounds))
