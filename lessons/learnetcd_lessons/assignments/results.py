"""A class's results, as CSV or for Gradescope.

    folder,exercise,title,done,acts,score,hints,tries,points,max_points,flags,feedback,student,label
    raft-ann,3.2,Split vote,yes,3,,1,4,2,2,,You reached the goal with 3 commands.,ann,3.2

`hints` and `tries` come from the saved progress, which a student could edit. Everything else comes
from a new check of the files.
"""

import re
from collections.abc import Iterable, Sequence
from typing import TextIO

from learnetcd_lessons.assignments import handout
from learnetcd_lessons.assignments.assignment import (
    exercise_heading,
    exercise_label,
    exercise_title,
)
from learnetcd_lessons.assignments.scoring import ExerciseGrade, Report
from learnetcd_lessons.checks.verdict import headline
from learnetcd_lessons.grading.spreadsheet import write_csv

COLUMNS = (
    "folder",
    "exercise",
    "title",
    "done",
    "acts",
    "score",
    "hints",
    "tries",
    "points",
    "max_points",
    "flags",
    "feedback",
    "student",
    "label",
)
ADVICE = re.compile(r"\nWatch it:.*| Run `learnetcd lesson reset .*| To add it, run .*", re.DOTALL)
"""The part of a check's feedback that applies only in the student's own folder."""


def write_details(reports: Iterable[Report], out: TextIO) -> None:
    """Write a row for each student and exercise."""
    rows = (detail_row(report, grade) for report in reports for grade in report.grades)
    write_csv(COLUMNS, rows, out)


def detail_row(report: Report, grade: ExerciseGrade) -> tuple[object, ...]:
    """Return the cells for `COLUMNS`."""
    result = grade.result
    done = "yes" if result.passed else "no"
    command_count = result.acts if result.passed and result.acts is not None else ""
    return (
        report.folder,
        grade.id,
        exercise_title(grade.id),
        done,
        command_count,
        result.score,
        grade.saved.hints,
        grade.saved.tries,
        format_points(grade.points),
        f"{grade.max_points:g}",
        "; ".join([*report.flags, *grade.flags]),
        headline(feedback(grade)),
        report.student,
        exercise_label(grade.id),
    )


def format_points(points: float | None) -> str:
    """Return a number, or an empty cell for work that was not graded."""
    return "" if points is None else f"{points:g}"


def feedback(grade: ExerciseGrade) -> str:
    """Return text that can be passed on to the student, because it gives away no answer."""
    score = grade.result.score
    text = ADVICE.sub("", grade.result.sentence)
    if score and handout.is_sheet(grade.id):
        return f"{score} answers are correct."
    return f"{text}\n\nIn all, {score} tests pass." if score else text


def write_totals(reports: Sequence[Report], out: TextIO) -> None:
    """Write a row for each student, with a column for each exercise."""
    ids = list(dict.fromkeys(grade.id for report in reports for grade in report.grades))
    rows = []
    for report in reports:
        points = {grade.id: format_points(grade.points) for grade in report.grades}
        maximum = sum(grade.max_points for grade in report.grades)
        rows.append(
            [
                report.student,
                report.folder,
                *(points.get(id_, "") for id_ in ids),
                format_points(report.total),
                f"{maximum:g}",
                "; ".join(report.all_flags),
            ]
        )
    labels = map(exercise_label, ids)
    write_csv(["student", "folder", *labels, "total", "max_total", "flags"], rows, out)


def gradescope_results(report: Report) -> dict[str, object]:
    """Return the contents of Gradescope's `results.json`.

    Sheets stay hidden until grades are published, or resubmitting would reveal their answers. Flags
    are not among the tests, because even a hidden test would tell a student about the flag.
    """
    skipped = [exercise_label(grade.id) for grade in report.grades if grade.points is None]
    notes = ["Answer sheets are shown once the grades are published."]
    if skipped:
        notes.insert(0, f"Not graded: {', '.join(skipped)}. Submit again, or tell your teacher.")
    output = f"Not graded: {report.error}" if report.error else "\n".join(notes)
    return {
        "score": report.total or 0,
        "output": output,
        "extra_data": {"flags": report.all_flags},
        "output_format": "text",
        "test_output_format": "text",
        "stdout_visibility": "hidden",
        "tests": [gradescope_test(grade) for grade in report.grades],
    }


def gradescope_test(grade: ExerciseGrade) -> dict[str, object]:
    """Return one exercise's entry in `results.json`."""
    status = "passed" if grade.result.passed else "failed"
    visibility = "after_published" if is_secret(grade) else "visible"
    return {
        "name": exercise_heading(grade.id),
        "score": grade.points or 0,
        "max_score": grade.max_points,
        "status": status,
        "output": feedback(grade),
        "visibility": visibility,
    }


def is_secret(grade: ExerciseGrade) -> bool:
    """Whether a grade says something about the answers of a sheet."""
    return handout.is_sheet(grade.id) and grade.points is not None
