"""Grade a learner's file and produce the feedback.

    grade(Path("raft"), "3.2")          judges raft/03_leader_election/2_split_vote.txt

Answers (`sheet_grader`) and runs (`run_grader`) are graded in this process, because simulating them
is harmless. A learner's code runs in a separate process (`grader_process`), which can be stopped.
"""

import sys
from collections.abc import Callable
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.platforms import shell_command
from learnetcd.util.text import read_text
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Commands,
    Exercise,
    LabStage,
    MakeIt,
    Method,
    OwnMember,
    Predict,
)
from learnetcd_lessons.checks.servers import TIMED_OUT, Servers, SetupError
from learnetcd_lessons.checks.verdict import (
    ExerciseResult,
    result_from_error,
    result_from_timeout,
    unchecked_result,
)
from learnetcd_lessons.content.chapter import (
    LAB_FILE,
    MEMBER_FILE,
    QUIZ,
    Chapter,
    chapter_by_id,
    exercise_by_id,
    name_of,
)
from learnetcd_lessons.grading import grader_process
from learnetcd_lessons.grading.folder import is_untouched, path_of, stub
from learnetcd_lessons.grading.run_grader import grade_best_run
from learnetcd_lessons.grading.sheet_grader import grade_predictions, grade_quizzes

CodeGrader = Callable[[Chapter, Code, Path], ExerciseResult]


def grade(
    folder: Path,
    id_: str,
    grade_code: CodeGrader = grader_process.grade_code,
    *,
    is_assigned: bool = False,
) -> ExerciseResult:
    """Judge an exercise or a quiz in a learner's folder; an unreadable file gets a result, too."""
    path = path_of(folder, id_)
    if not path.is_file():
        return ExerciseResult(False, describe_missing_file(folder, id_))
    try:
        if id_.endswith(QUIZ):
            return grade_quizzes(chapter_by_id(id_), path, is_assigned=is_assigned)
        chapter, exercise = exercise_by_id(id_)
        # A method's stub is a first attempt, whose failure is worth watching.
        is_program = isinstance(exercise, Code | Commands) and not isinstance(exercise, Method)
        if is_program and is_unchanged(folder, id_):
            advice = "Write your solution there, then check again."
            return ExerciseResult(False, f"{path.name} is unchanged. {advice}")
        return grade_exercise(chapter, exercise, path, grade_code)
    except UserError as error:
        return result_from_error(path, error)


def is_unchanged(folder: Path, id_: str) -> bool:
    """Whether a file is a stub of any release, or today's after an editor has saved it again."""
    text = read_text(path_of(folder, id_), "answer")
    return text == stub(*exercise_by_id(id_)) or is_untouched(folder, id_)


def describe_missing_file(folder: Path, id_: str) -> str:
    """Say how to create an exercise's file."""
    path = path_of(folder, id_)
    if path == folder / MEMBER_FILE:
        return f"{MEMBER_FILE} does not exist yet. Run `learnetcd lesson assemble` to create it."
    if path.match(LAB_FILE):
        command = shell_command("learnetcd", "lesson", "start", folder)
        return f"{LAB_FILE} is missing. To add it, run `{command}`."
    return f"{path.name} is missing. Run `learnetcd lesson reset {name_of(id_)}` to create it."


def grade_exercise(
    chapter: Chapter,
    exercise: Exercise,
    path: Path,
    grade_code: CodeGrader = grader_process.grade_code,
) -> ExerciseResult:
    """Judge a file by the kind of its exercise."""
    match exercise:
        case OwnMember(run_servers=run_servers) if run_servers is not None:
            return run_servers(path)
        case LabStage(starts_servers=True) if sys.platform == "emscripten":
            return ExerciseResult(False, "This exercise starts processes, which a browser cannot.")
        case LabStage(starts_servers=True):
            from learnetcd.checks.raft_lab.servers import check_servers  # it needs trio

            return ExerciseResult(*check_servers(path))
        case Code():
            return grade_code(chapter, exercise, path)
        case Predict():
            return grade_predictions(chapter, exercise, path)
        case Commands():
            return grade_commands(exercise, path)
        case MakeIt() | BreakIt():
            return grade_best_run(chapter, exercise, path)
        case _:
            raise AssertionError(f"{type(exercise).__name__} can't be judged")


def grade_commands(exercise: Commands, path: Path) -> ExerciseResult:
    """Execute a file's commands, and query the servers."""
    try:
        text = read_text(path, "command file")
        servers = Servers(
            text,
            exercise.before,
            exercise.corrupt_files,
            exercise.prepare,
            exercise.must_keep_quorum,
        )
    except UserError as error:
        return unchecked_result(str(error))
    try:
        with servers:
            mistake = servers.error or servers.restore_ports(exercise.check_servers(servers))
    except SetupError as error:
        return result_from_timeout(str(error))
    if any(excerpt in mistake for excerpt in TIMED_OUT):
        return result_from_timeout(mistake, servers.transcript)
    sentence = mistake or "The servers respond as expected."
    if servers.warning:
        sentence += f"\nWarning: {servers.warning}"
    return ExerciseResult(not mistake, sentence, printed=servers.transcript)
