"""`learnetcd lesson check` in an assignment's folder.

Programs and runs are checked as they will be graded. An answer sheet only has to be complete, so
that checking it reveals nothing about its answers.
"""

import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import read_text
from learnetcd_lessons.assignments.assignment import exercise_heading
from learnetcd_lessons.assignments.handout import file_of, is_sheet, read_handout
from learnetcd_lessons.assignments.originality import review_program
from learnetcd_lessons.checks import fault_seeds
from learnetcd_lessons.checks.exercise import Code
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id, find_id
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.old_files.changed_tests import handout_note
from learnetcd_lessons.terminal import file_watch
from learnetcd_lessons.terminal.messages import format_result

MAX_QUESTIONS = 99
OPTION = re.compile(r"^  [A-Z]   ", re.MULTILINE)


def assigned_ids(lessons_dir: Path, requested_id: str | None) -> list[str]:
    """Return the requested exercise if it is assigned, or all assigned ones if there is none."""
    handout = read_handout(lessons_dir)
    ids = handout.points if handout else {}
    if requested_id is None:
        return list(ids)
    id_ = find_id(requested_id) or requested_id
    return [id_] if id_ in ids else []


def describe_assignment(lessons_dir: Path | None) -> str:
    """Return what to do in an assignment's folder, or "" for any other place."""
    handout = read_handout(lessons_dir) if lessons_dir else None
    if not handout:
        return ""
    return (
        f"{handout.title} for {handout.student}:\n{format_list(handout.points)}\n"
        "README.md lists the files and their points.\n"
        "  learnetcd lesson check           check everything that counts"
    )


def format_list(ids: Iterable[str]) -> str:
    """List exercises, one to a line."""
    return "\n".join(f"  {exercise_heading(id_)}" for id_ in ids)


def check_assignment(lessons_dir: Path, progress: Progress, ids: Sequence[str]) -> int:
    """Check assigned exercises and print their results. Return the exit code."""
    handout = read_handout(lessons_dir)
    unfinished = []
    for id_ in ids:
        if is_sheet(id_):
            result = check_sheet_is_complete(file_of(lessons_dir, id_))
            state = "Answered" if result.passed else "Not yet"
            print(f"\n{state}: {exercise_heading(id_)}\n{result.sentence}", flush=True)
        else:
            result = check_work(lessons_dir, id_)
            progress.record(id_, result)
            print(f"\n{format_result(id_, result, lessons_dir)}", flush=True)
            if handout and (note := handout_note(result, handout.version)):
                print(f"Note: {note}.", flush=True)
        if not result.passed:
            unfinished.append(id_)
    if len(ids) > 1:
        summary = f"Still to do:\n{format_list(unfinished)}" if unfinished else "Ready to hand in."
        print(f"\n{summary}")
    return 1 if unfinished else 0


def watch_assignment(lessons_dir: Path, progress: Progress, ids: Sequence[str]) -> int:
    """Check one exercise after another, each whenever its file is saved."""
    for id_ in ids:
        path = file_of(lessons_dir, id_)
        while True:
            before = file_watch.file_signature(path)
            if check_assignment(lessons_dir, progress, [id_]) == 0:
                break
            keys = "[Enter] check again   [n] next   [q] quit"
            print(f"\nWatching {path.relative_to(lessons_dir)}.   {keys}", flush=True)
            key = file_watch.wait(path, before)
            if key == "q":
                return 0
            if key == "n":
                break
    return 0


def check_work(lessons_dir: Path, id_: str) -> ExerciseResult:
    """Check a program or a run, with the student's own fault schedules."""
    _, exercise = exercise_by_id(id_)
    if isinstance(exercise, Code):
        review = review_program(id_, file_of(lessons_dir, id_))
        if review.rejection:
            return ExerciseResult(False, review.rejection)
    handout = read_handout(lessons_dir)
    # Code is checked in a child process, which inherits the seed through the environment.
    os.environ[fault_seeds.VARIABLE] = handout.fault_seed if handout else ""
    try:
        return grade(lessons_dir, id_)
    finally:
        del os.environ[fault_seeds.VARIABLE]


def check_sheet_is_complete(path: Path) -> ExerciseResult:
    """Check that each question on a sheet has a valid answer, without looking at which one."""
    if not path.is_file():
        return ExerciseResult(False, f"{path.name} is missing. Restore the file that you received.")
    try:
        text = read_text(path, "answer sheet")
        option_counts = count_options(text)
        unanswered = _unanswered_questions(text, option_counts)
    except UserError as error:
        return ExerciseResult(False, f"{path.name}: {error}")
    if not option_counts:
        return ExerciseResult(False, f"{path.name} has no questions. Restore the original file.")
    if unanswered:
        numbers = ", ".join(map(str, unanswered))
        return ExerciseResult(False, f"Unanswered questions in {path.name}: {numbers}.")
    return ExerciseResult(True, "Every question has an answer. They are graded when you hand in.")


def _unanswered_questions(sheet: str, option_counts: dict[int, int]) -> list[int]:
    """Return the numbers of the unanswered questions; raise `UserError` for an invalid answer."""
    last_number = min(max(option_counts, default=0), MAX_QUESTIONS)
    numbers = range(1, last_number + 1)
    # A question that was retired from the course leaves a gap in the numbers.
    retired = [number for number in numbers if number not in option_counts]
    counts = [option_counts.get(number, 0) for number in numbers]
    answers = answer_sheet.parse_answers(sheet, counts, retired)
    return [number for number in numbers if number not in retired and answers[number - 1] is None]


def count_options(sheet: str) -> dict[int, int]:
    """Return how many options each question on a sheet has, by its number."""
    questions = answer_sheet.printed_questions(sheet)
    return {number: len(OPTION.findall(text)) for number, text in questions.items()}
