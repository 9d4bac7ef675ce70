"""The points and flags of a submission, from a new check of its files.

A sheet earns points for each correct answer. With `partial_credit`, a stage of the lab earns points
for each test. Any other exercise earns all of its points or none. Work that could not be checked
gets no points at all, rather than zero.

Checks run in `copy`, a temporary folder with the submitted files. A *flag* asks the teacher to look
at something, and changes no points.
"""

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import combinations
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.errors import UserError
from learnetcd.util.text import read_text
from learnetcd.util.versions import release_numbers
from learnetcd_lessons.assignments import handout, originality, predictions, submission
from learnetcd_lessons.assignments.assignment import Assignment, exercise_label
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.runner import CheckedExercise, check_exercises
from learnetcd_lessons.assignments.sandbox import Sandbox
from learnetcd_lessons.assignments.sender import Sender, identify_sender
from learnetcd_lessons.assignments.unpacking import Files, read_files
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import (
    LAB_FILE,
    QUIZ,
    all_ids,
    chapter_by_id,
    exercise_by_id,
)
from learnetcd_lessons.grading import grader
from learnetcd_lessons.grading.answer_sheet import printed_questions
from learnetcd_lessons.grading.folder import PROGRESS_FILE, path_of, validate, write
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress
from learnetcd_lessons.old_files.changed_tests import handout_note
from learnetcd_lessons.old_files.retired_questions import RETIRED_IN


@dataclass(frozen=True, slots=True)
class ExerciseGrade:
    """One student's points for one exercise."""

    id: str
    result: ExerciseResult
    points: float | None
    """None if the exercise was not graded."""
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
    """Why the submission could not be graded at all."""
    lab: tuple[str, bytes] | None = None
    """The ID of an assigned stage of the lab, and the student's file."""

    @property
    def total(self) -> float | None:
        """The sum of the points, or None instead of a zero that includes ungraded work."""
        total = round(sum(grade.points or 0 for grade in self.grades), 2)
        is_complete = not self.error and all(grade.points is not None for grade in self.grades)
        return total if total or is_complete else None

    @property
    def all_flags(self) -> list[str]:
        """The flags of the submission and of its exercises."""
        own = (
            f"{exercise_label(grade.id)}: {flag}" for grade in self.grades for flag in grade.flags
        )
        return [*self.flags, *own]


def grade_submission(
    paths: Sequence[Path], sandbox: Sandbox, assignment: Assignment | None, label: str = ""
) -> Report:
    """Grade one student's folders and files, however broken.

    `label` says who handed them in, if their names do not. Without an assignment, each exercise of
    a lessons folder is worth one point.
    """
    name = paths[0].resolve().name
    label = label or name
    sender = Sender(name=label, handout=label)
    try:
        with TemporaryDirectory(prefix="learnetcd-submission-") as copy:
            if assignment is None:
                files = read_files([validate(paths[0])])
                return grade_lessons_folder(files, Path(copy), sandbox, name, sender)
            with suppress(UserError):  # an unreadable submission still has a sender
                sender = identify_sender(assignment, label, handouts=())
            files = read_files(paths)
            owners = submission.handout_owners(files).values()
            sender = identify_sender(assignment, label, list(owners))
            files = submission.without_other_handouts(files, sender.handout)
            return grade_assignment(files, Path(copy), sandbox, assignment, name, sender)
    except Exception as error:  # whatever a submission causes, the others are still graded
        reason = str(error) if isinstance(error, UserError) else repr(error)
        flags = (f"not graded: {reason}",)
        return Report(name, sender.name, ungraded(assignment, reason), flags, reason)


def ungraded(assignment: Assignment | None, reason: str) -> tuple[ExerciseGrade, ...]:
    """Return a grade without points for each exercise."""
    weights = assignment.points if assignment else {}
    result = ExerciseResult(False, f"Not graded: {reason}")
    return tuple(ExerciseGrade(id_, result, None, weight) for id_, weight in weights.items())


def grade_lessons_folder(
    files: Files, copy: Path, sandbox: Sandbox, name: str, sender: Sender
) -> Report:
    """Grade every exercise of the course."""
    for path, data in files.items():
        if data is not None:
            write(copy / path, data)
    progress = saved_progress(copy)
    ids = all_ids()
    checked = check_exercises(sandbox, copy, ids)
    unread = [str(path) for path, data in files.items() if data is None]
    grades = []
    for id_ in ids:
        name_in_folder = path_of(copy, id_).relative_to(copy).as_posix()
        if skipped := [path for path in unread if path.startswith(name_in_folder)]:
            checked[id_] = CheckedExercise.not_graded(f"{skipped[0]} could not be read")
        grade = award(id_, checked[id_], weight=1, progress=progress)
        if grade.result.passed:
            grade = replace(grade, points=1)
        grades.append(grade)
    return Report(name, sender.name, tuple(grades))


def grade_assignment(
    files: Files, copy: Path, sandbox: Sandbox, assignment: Assignment, name: str, sender: Sender
) -> Report:
    """Find and grade the work.

    Personal sheets are graded here, so the seed enters no sandbox. Quizzes need none.
    """
    work_by_id = submission.stage_work(files, list(assignment.points), copy)
    _require_some_work(files, work_by_id)
    problems = _grading_problems(work_by_id, sender)
    sandboxed_ids = [
        id_ for id_ in work_by_id if not (id_ in TOPICS or id_.endswith(QUIZ) or id_ in problems)
    ]
    fault_seed = assignment.fault_seed(sender.handout)
    checked = check_exercises(
        sandbox, copy, sandboxed_ids, fault_seed, partial_credit=assignment.partial_credit
    )
    progress = saved_progress(copy)
    grades = []
    for id_, weight in assignment.points.items():
        if id_ in problems:
            checked[id_] = CheckedExercise.not_graded(problems[id_])
        elif id_ in TOPICS:
            checked[id_] = _check_personal_sheet(copy, id_, assignment, sender.handout)
        elif id_.endswith(QUIZ):
            checked[id_] = _check_quiz(copy, id_, submission.handout_version(files) or "")
        grade = award(id_, checked[id_], weight, progress)
        flags = (*grade.flags, *work_by_id[id_].flags, *_version_flags(grade, files))
        grades.append(replace(grade, flags=flags))
    lab = _read_lab(copy, sandboxed_ids)
    return Report(name, sender.name, tuple(grades), sender.flags, lab=lab)


def _check_personal_sheet(
    copy: Path, id_: str, assignment: Assignment, student: str
) -> CheckedExercise:
    """Grade a sheet, unless it is from another assignment, and would score by chance."""
    path = predictions.sheet_path(copy, id_)
    sheet = read_text(path, "answer sheet")
    questions = handout.personal_questions(assignment, student, id_)
    # A copy of a classmate's sheet is no mix-up, and counts as answers to the student's questions.
    heading = submission.SHEET_OWNER.match(sheet)
    is_copy = heading is not None and heading[1] != student and heading[1] in assignment.students
    if not is_copy and predictions.has_other_questions(sheet, questions):
        reason = "the sheet has the questions of another assignment"
        return CheckedExercise.not_graded(reason)
    return CheckedExercise.from_result(predictions.grade_sheet(path, questions))


def _check_quiz(copy: Path, id_: str, version: str) -> CheckedExercise:
    """Grade the questions that `version` handed out. If it is unknown, flag those in doubt."""
    result = grader.grade(copy, id_, is_assigned=True)
    if not result.score:
        return CheckedExercise.from_result(result)
    missing = _missing_questions(id_, read_text(path_of(copy, id_), "answer"), version)
    if not missing:
        return CheckedExercise.from_result(result)
    flag = f"the sheet lacks question {' and '.join(map(str, missing))}"
    if release_numbers(version):
        flag += ", which was handed out"
        correct, count = map(int, result.score.split(" of "))
        score = f"{correct} of {count + len(missing)}"
        result = ExerciseResult(False, f"{score} correct: {flag}.", score=score)
    else:
        flag += ", which older versions hand out"
    return replace(CheckedExercise.from_result(result), flags=(flag,))


def _missing_questions(id_: str, sheet: str, version: str) -> list[int]:
    """The retired questions that a sheet lacks, although `version` may have handed them out."""
    return [
        number
        for number, retired_in in RETIRED_IN.get(id_, {}).items()
        if release_numbers(version) < release_numbers(retired_in)
        and number not in printed_questions(sheet)
    ]


def _version_flags(grade: ExerciseGrade, files: Files) -> list[str]:
    """Flag a failure that the student's own version of the tests may not have shown."""
    version = submission.handout_version(files)
    if version is None or grade.points is None or handout.is_sheet(grade.id):
        return []
    note = handout_note(grade.result, version)
    return [note] if note else []


def _require_some_work(files: Files, work_by_id: dict[str, submission.Work]) -> None:
    """Raise `UserError` if a submission has nothing to do with the assignment."""
    is_lessons_folder = any(path.name == PROGRESS_FILE for path in files)
    if not is_lessons_folder and all(work.is_missing for work in work_by_id.values()):
        contents = submission.list_paths(list(files)) or "nothing"
        raise UserError(f"It has no file of this assignment. It contains {contents}.")


def _grading_problems(work_by_id: dict[str, submission.Work], sender: Sender) -> dict[str, str]:
    """Map each exercise that cannot be graded to the reason."""
    problems = {}
    for id_, work in work_by_id.items():
        if id_ in TOPICS and not sender.handout:
            problems[id_] = "it is not known whose questions these are"
        elif work.problem:
            problems[id_] = work.problem
    return problems


def _read_lab(copy: Path, ids: Sequence[str]) -> tuple[str, bytes] | None:
    """Return the first stage of the lab among `ids`, and the file that all stages share."""
    for id_ in ids:
        if submission.slot_of(id_) == LAB_FILE:
            return id_, path_of(copy, id_).read_bytes()
    return None


def saved_progress(copy: Path) -> Progress:
    """Read the progress if possible. It only adds the hints and the tries."""
    progress = Progress(copy)
    with suppress(UserError, OSError):
        progress.refresh()
    return progress


def award(id_: str, checked: CheckedExercise, weight: float, progress: Progress) -> ExerciseGrade:
    """Turn the result of a check into points."""
    result = checked.result
    points = round(weight * earned_share(id_, result), 2) if checked.is_graded else None
    return ExerciseGrade(id_, result, points, weight, checked.flags, progress.for_exercise(id_))


def earned_share(id_: str, result: ExerciseResult) -> float:
    """Return the share of an exercise's points. Deleting a question does not excuse it."""
    if not result.score:
        return 1 if result.passed else 0
    correct, count = map(int, result.score.split(" of "))
    if id_.endswith(QUIZ):
        count = max(count, sum(not quiz.optional for quiz in chapter_by_id(id_).quizzes))
    elif id_ not in TOPICS:
        _, exercise = exercise_by_id(id_)
        if isinstance(exercise, Predict):
            count = len(exercise.rounds)
    return correct / count


def compare_submissions(reports: Sequence[Report]) -> list[Report]:
    """Flag several submissions by one student, and lab files that are nearly identical."""
    counts = Counter(report.student for report in reports)
    flagged = []
    for report, names in zip(reports, _classmates_with_similar_labs(reports), strict=True):
        flags = list(report.flags)
        if (count := counts[report.student]) > 1:
            flags.append(f"one of {count} submissions by {report.student}")
        if names:
            flags.append(f"raft.py is nearly identical to that of {', '.join(names)}")
        flagged.append(replace(report, flags=tuple(flags)))
    return flagged


def _classmates_with_similar_labs(reports: Sequence[Report]) -> list[list[str]]:
    """For each report, list the other students whose lab file is nearly identical."""
    labs = {
        position: originality.own_code(*report.lab)
        for position, report in enumerate(reports)
        if report.lab
    }
    similar = [list[str]() for _ in reports]
    for first, second in combinations(labs, 2):
        is_classmate = reports[first].student != reports[second].student
        if is_classmate and originality.is_nearly_identical(labs[first], labs[second]):
            similar[first].append(reports[second].student)
            similar[second].append(reports[first].student)
    return similar
