"""The points and flags of a submission, from a new check of its files.

A sheet earns points for each correct answer, and any other exercise earns all of its points or
none.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.assignments import handout, predictions
from learnetcd_lessons.assignments.assignment import Assignment, exercise_label
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.runner import CheckedExercise, check_exercises
from learnetcd_lessons.assignments.sandbox import Sandbox
from learnetcd_lessons.assignments.submission import (
    find_lessons_folder,
    identify_student,
    staged_copy,
)
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import QUIZ, chapter_by_id, chapters, exercise_by_id
from learnetcd_lessons.grading.folder import validate
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress


@dataclass(frozen=True, slots=True)
class ExerciseGrade:
    """One student's points for one exercise."""

    id: str
    result: ExerciseResult
    points: float
    max_points: float
    flags: tuple[str, ...] = ()
    saved: ExerciseProgress = field(default_factory=ExerciseProgress)


@dataclass(frozen=True, slots=True)
class Report:
    """The grades of one submission."""

    folder: str
    student: str
    grades: tuple[ExerciseGrade, ...]
    flags: tuple[str, ...] = ()
    """The flags that concern the whole submission."""
    error: str = ""
    """Why the folder could not be graded at all."""

    @property
    def total(self) -> float:
        """The sum of the points."""
        return round(sum(grade.points for grade in self.grades), 2)

    @property
    def all_flags(self) -> list[str]:
        """The flags of the submission and of its exercises."""
        own = (
            f"{exercise_label(grade.id)}: {flag}" for grade in self.grades for flag in grade.flags
        )
        return [*self.flags, *own]


def grade_submission(
    submitted: Path, sandbox: Sandbox, assignment: Assignment | None, sender: str = ""
) -> Report:
    """Grade a folder, however broken. Without an assignment, each exercise is worth one point.

    `sender` says who handed it in, if the folder's name does not.
    """
    name = submitted.resolve().name
    try:
        lessons_dir = find_lessons_folder(submitted) if assignment else validate(submitted)
        with staged_copy(lessons_dir) as copy:
            student, flags = identify_student(copy, assignment, sender or name)
            grades = tuple(grade_exercises(copy, sandbox, assignment, student))
            return Report(name, student, grades, flags)
    except Exception as error:  # whatever a submission causes, the others are still graded
        reason = str(error) if isinstance(error, UserError) else f"{submitted}: {error!r}"
        failure = ExerciseResult(False, reason)
        weights = assignment.points if assignment else {}
        zeros = tuple(ExerciseGrade(id_, failure, 0, weight) for id_, weight in weights.items())
        student = assignment.find_student(sender or name) if assignment else ""
        return Report(name, student or name, zeros, ("not graded",), reason)


def grade_exercises(
    copy: Path, sandbox: Sandbox, assignment: Assignment | None, student: str
) -> Iterator[ExerciseGrade]:
    """Grade a staged copy. Personal sheets are graded here, so the seed enters no sandbox."""
    progress = Progress(copy)
    with suppress(UserError, OSError, RecursionError):  # it only adds the hints and the tries
        progress.refresh()
    everything = (id_ for chapter in chapters() for id_ in progress.gradable_ids(chapter))
    rules = assignment or Assignment(dict.fromkeys(everything, 1))
    shared = [id_ for id_ in rules.points if id_ not in TOPICS]
    checked = check_exercises(sandbox, copy, shared, rules.fault_seed(student))
    for id_, weight in rules.points.items():
        if id_ in TOPICS:
            questions = handout.personal_questions(rules, student, id_)
            result = predictions.grade_sheet(predictions.sheet_path(copy, id_), questions)
            checked[id_] = CheckedExercise(result)
        result, flags = checked[id_].result, checked[id_].flags
        share = 1 if result.passed and not assignment else earned_share(id_, result)
        points = round(weight * share, 2)
        yield ExerciseGrade(id_, result, points, weight, flags, progress.for_exercise(id_))


def earned_share(id_: str, result: ExerciseResult) -> float:
    """Return the share of an exercise's points. Deleting a question does not excuse it."""
    if not result.score:
        return result.passed
    correct, count = map(int, result.score.split(" of "))
    if id_.endswith(QUIZ):
        count = max(count, sum(not quiz.optional for quiz in chapter_by_id(id_).quizzes))
    elif id_ not in TOPICS and isinstance(exercise := exercise_by_id(id_)[1], Predict):
        count = len(exercise.rounds)
    return correct / count


def flag_duplicates(reports: Sequence[Report]) -> list[Report]:
    """Flag the submissions that were graded as the same student's."""
    counts = Counter(report.student for report in reports)
    return [
        replace(report, flags=(*report.flags, f"one of {count} submissions by {report.student}"))
        if (count := counts[report.student]) > 1
        else report
        for report in reports
    ]
