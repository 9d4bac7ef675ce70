"""Grade a learner's file and produce the feedback.

    grade(Path("raft"), "3.2")          judges raft/03_leader_election/2_split_vote.txt

Answers and runs are graded in this process, because simulating them is harmless. A learner's code
runs in a separate process (`grader_process`) so that it can be stopped.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import cache
from pathlib import Path

from learnetcd.core.raft.broken_rules import BROKEN_RULES
from learnetcd.errors import UserError
from learnetcd.simulator.decisions import SetRule
from learnetcd.simulator.invariants import catalogue, name_of, title_of
from learnetcd.simulator.language.scene_file import parse
from learnetcd.simulator.setup import HOLD_PROPOSALS
from learnetcd.text import read_text
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Commands,
    Exercise,
    LabStage,
    MakeIt,
    OwnMember,
    Predict,
    Right,
)
from learnetcd_lessons.checks.fairness import find_violation_with_all_rules
from learnetcd_lessons.checks.run import REJECTIONS_HEADING, CommandFailedError, Run
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.checks.typed_commands import read_run
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import (
    LAB_FILE,
    MEMBER_FILE,
    QUIZ,
    Chapter,
    chapter_by_id,
    exercise_by_id,
    label_of,
)
from learnetcd_lessons.grading import answer_sheet, explanations, grader_process
from learnetcd_lessons.grading.folder import path_of, stub, subfolder_name

RECORDING_SUFFIX = ".recording"

CodeGrader = Callable[[Chapter, Code, Path], ExerciseResult]


def grade(
    folder: Path, id_: str, grade_code: CodeGrader = grader_process.grade_code
) -> ExerciseResult:
    """Judge an exercise or a quiz in a learner's folder; an unreadable file gets a result, too."""
    path = path_of(folder, id_)
    if path == folder / MEMBER_FILE and not path.is_file():
        return ExerciseResult(
            False,
            f"{MEMBER_FILE} does not exist yet. Run `learnetcd lesson assemble` to create it.",
        )
    if path.match(LAB_FILE) and not path.is_file():
        return ExerciseResult(
            False, f"{LAB_FILE} is missing. To add it, run `learnetcd lesson start {folder}`."
        )
    if not path.is_file():
        return ExerciseResult(
            False,
            f"{path.name} is missing. Run `learnetcd lesson reset {label_of(id_)}` to create it.",
        )
    try:
        if id_.endswith(QUIZ):
            return grade_quizzes(chapter_by_id(id_), path)
        chapter, exercise = exercise_by_id(id_)
        if isinstance(exercise, Code | Commands) and read_text(path, "answer") == stub(
            chapter, exercise
        ):
            return ExerciseResult(
                False, f"{path.name} is unchanged. Write your solution there, then check again."
            )
        return grade_exercise(chapter, exercise, path, grade_code)
    except UserError as error:
        return result_from_error(path, error)


def result_from_error(path: Path, error: UserError) -> ExerciseResult:
    """The result for a file that cannot be judged; it names the file once."""
    message = str(error).replace(str(path), path.name)
    is_named = message.startswith(path.name)
    return ExerciseResult(False, message if is_named else f"{path.name}: {message}")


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
            from learnetcd.raft_lab.servers import check_servers  # it needs trio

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
        servers = Servers(text, exercise.before, exercise.corrupt_files, exercise.prepare)
    except UserError as error:
        return ExerciseResult(False, str(error))
    with servers:
        mistake = servers.error or exercise.check_servers(servers)
    sentence = mistake or "The servers respond as expected."
    return ExerciseResult(not mistake, sentence, printed=servers.transcript)


# --- runs -----------------------------------------------------------------------------------------


def grade_best_run(chapter: Chapter, exercise: MakeIt | BreakIt, path: Path) -> ExerciseResult:
    """Grade the commands in the file and the adjacent recording, and return the better result.

    The recording is a run saved in the TUI, under the same name with the extension `.recording`.
    """
    recording = path.with_suffix(RECORDING_SUFFIX)
    verdicts = [grade_run_file(chapter, exercise, path)]
    if recording.is_file():
        verdicts.append(grade_run_file(chapter, exercise, recording))
    # Prefer passing to failing, fewer commands to more, and a recording to an unchanged stub.
    return min(
        reversed(verdicts),
        key=lambda result: (not result.passed, result.acts or 0 if result.passed else 0),
    )


def grade_run_file(chapter: Chapter, exercise: MakeIt | BreakIt, path: Path) -> ExerciseResult:
    """Grade one run. A failure names the rules that blocked progress."""
    try:
        run = read_run(path, exercise.hidden_rule)
    except CommandFailedError as error:
        verdict = grade_run(chapter, exercise, error.run)
        return verdict if verdict.passed else result_from_error(path, error)
    except UserError as error:
        return result_from_error(path, error)
    verdict = replace(grade_run(chapter, exercise, run), printed=run.printed)
    if verdict.passed or not run.decisions:
        return verdict
    feedback = feedback_with_reasons(verdict, run)
    if not exercise.hidden_rule:  # the TUI would reveal it
        if run.scene is None and path.suffix != RECORDING_SUFFIX:  # the file is not a scene
            path = path.with_name(f"{path.stem}.attempt{RECORDING_SUFFIX}")
            run.save(path, exercise.title)
        feedback += f"\n{open_in_tui_command(path)}"
    return replace(verdict, sentence=feedback)


def feedback_with_reasons(verdict: ExerciseResult, run: Run) -> str:
    """Return the feedback, adding commands that had no effect and, on failure, rejections."""
    rejections = [] if verdict.passed else run.recent_rejections()
    heading = [REJECTIONS_HEADING] if rejections else []
    return "\n".join([verdict.sentence, *run.remarks, *heading, *rejections])


def grade_run(chapter: Chapter, exercise: MakeIt | BreakIt, run: Run) -> ExerciseResult:
    """Grade a run from a file, the TUI or a notebook. It passes once it has reached the goal."""
    start_run = matching_initial_run(chapter, exercise, run)
    if changed := describe_setup_change(run, start_run):
        return ExerciseResult(False, changed, run.command_count - start_run.command_count)
    result = grade_final_state(exercise, run, start_run)
    if result.passed:
        return result
    so_far = Run(run.setup, start_run.decisions)
    so_far.scene = run.scene
    for stop in sorted(run.stops):
        if len(start_run.decisions) < stop < len(run.decisions):
            so_far.extend(run.decisions[len(so_far.decisions) : stop])
            if (earlier := grade_final_state(exercise, so_far, start_run)).passed:
                return earlier
    return result


def grade_final_state(exercise: MakeIt | BreakIt, run: Run, start_run: Run) -> ExerciseResult:
    """Grade a run as it is at its end. `start_run` is the part that the exercise provided."""
    run.start_step, command_count = (
        start_run.world.step,
        run.command_count - start_run.command_count,
    )
    if isinstance(exercise, MakeIt):
        missing = check_disabled_rules(run, "") or exercise.goal(run)
    else:
        missing = check_disabled_rules(run, exercise.disabled_rule) or check_invariant_violated(
            exercise, run, command_count
        )
    if missing:
        return ExerciseResult(False, missing, command_count)
    feedback = f"You reached the goal with {format_command_count(command_count)}."
    if exercise.hidden_rule:
        feedback = f"{reveal_hidden_rule(exercise.hidden_rule, run)}\n{feedback}"
    return ExerciseResult(True, feedback, command_count)


def reveal_hidden_rule(rule: str, run: Run) -> str:
    """Reveal the hidden rule, once the learner has exposed its absence."""
    violation = run.checker.violations[0]
    description = BROKEN_RULES[rule].sentence
    return (
        f"You violated {violation.title}. {violation}.\nThe missing rule is {rule}. {description}"
    )


def format_command_count(command_count: int) -> str:
    """Format a number of commands: `1 command`, `3 commands`."""
    return "1 command" if command_count == 1 else f"{command_count} commands"


@cache
def initial_run(
    chapter: Chapter, exercise: MakeIt | BreakIt, seed: int | None = None, api: str = ""
) -> Run:
    """Return the run up to where the learner takes over. Its commands are not counted."""
    stub = parse("stub", chapter.text(f"{exercise.name}/stub.txt"))
    stub = replace(stub, setup=replace(stub.setup, api=api or stub.setup.api))
    if seed is not None:
        stub = replace(stub, setup=replace(stub.setup, seed=seed))
    return Run.from_scene(stub, exercise.hidden_rule)


def matching_initial_run(chapter: Chapter, exercise: MakeIt | BreakIt, run: Run) -> Run:
    """Return the exercise's start as the learner's run has it, or else as the stub has it.

    The learner may change the seed, and a file from an earlier version may start with v2 requests.
    """
    for api in ("", run.setup.api):
        with suppress(UserError):  # the start commands fail with this seed or API
            start_run = initial_run(chapter, exercise, run.setup.seed, api)
            if run.decisions[: len(start_run.decisions)] == start_run.decisions:
                return start_run
    return initial_run(chapter, exercise)


def describe_setup_change(actual: Run, expected: Run) -> str:
    """Describe how a run's start differs from the exercise's."""
    setup = actual.setup
    if HOLD_PROPOSALS not in expected.setup.knobs:  # the TUI adds it to the runs that it opens
        setup = replace(
            setup, knobs=tuple(setting for setting in setup.knobs if setting != HOLD_PROPOSALS)
        )
    for name in ("members", "learners", "profile", "knobs", "member_knobs", "disks"):
        if getattr(setup, name) != getattr(expected.setup, name):
            return f"Keep the exercise's setup: you changed its {name.replace('_', ' ')}."
    if actual.decisions[: len(expected.decisions)] != expected.decisions:
        return "Keep the exercise's setup: you changed its 'start' commands."
    return ""


def check_disabled_rules(run: Run, allowed: str) -> str:
    """Return a message if a rule that must stay enabled was disabled."""
    switched = {*run.setup.broken_rules}
    switched |= {d.rule for d in run.decisions_of_type(SetRule) if not d.on}
    wrong = sorted(switched - {allowed})
    return f"The rule {wrong[0]} must stay on." if wrong else ""


def check_invariant_violated(exercise: BreakIt, run: Run, command_count: int) -> str:
    """Return a message if the invariant still holds, or took too many commands to violate."""
    if exercise.is_rule_hidden and not run.violated_invariants():
        return f"All {len(catalogue())} invariants still hold. Try another fault."
    if name_of(exercise.invariant) not in run.violated_invariants() and not exercise.is_rule_hidden:
        others = ", ".join(map(title_of, run.violated_invariants()))
        also = f" Other invariants violated: {others}." if others else ""
        description = next(
            invariant.sentence
            for invariant in catalogue()
            if invariant.name == name_of(exercise.invariant)
        )
        name = title_of(exercise.invariant).capitalize()
        return (
            f"{name} still holds after {format_command_count(command_count)}. The invariant says: "
            f"{description}{also}"
        )
    if command_count > exercise.max_commands:
        return (
            f"You violated it, but with {command_count} commands; {exercise.max_commands} are "
            "enough."
        )
    if also_violated := find_violation_with_all_rules(run):
        return (
            f"These commands also break a correct build: they violate {also_violated} even with "
            "all rules on. Find a failure that the missing rule would have prevented."
        )
    return ""


def open_in_tui_command(path: Path) -> str:
    """Return the command that opens a learner's scene or recording in the TUI."""
    kind = "recording" if path.suffix == RECORDING_SUFFIX else "scene"
    return f"Watch it: learnetcd tui --{kind} {path.parent.name}/{path.name}"


def open_scene_command(chapter: Chapter, scene: str, folder: Path | None = None) -> str:
    """The command that opens a scene; a chapter's own scenes are files in the learner's folder."""
    is_chapter_scene = scene in chapter.scene_names()
    path = f"{subfolder_name(folder, chapter)}/scenes/{scene}.txt" if is_chapter_scene else scene
    return f"learnetcd tui --scene {path}"


# --- questions ------------------------------------------------------------------------------------


def grade_predictions(chapter: Chapter, exercise: Predict, path: Path) -> ExerciseResult:
    """Play the run of each answered question."""
    text, count = read_text(path, "answer"), len(exercise.rounds)
    released = chapter.released.rounds.get(exercise.name) or count
    new, excused = new_questions(chapter.id_of(exercise), text, count)
    omitted = {*answer_sheet.questions_added_since_release(text, released, count), *excused}
    sizes = [len(round_.options) for round_ in exercise.rounds]
    given = answer_sheet.parse_answers(text, sizes, {*omitted, *new})
    right, unanswered, wrong = 0, list[str](), list[str]()
    for number, (answer, round_) in enumerate(zip(given, exercise.rounds, strict=True), 1):
        if answer is None:
            unanswered += [] if number in omitted else [str(number)]
            continue
        run, asked_at = answer_sheet.play_round(round_)
        correct = answer_sheet.correct_option_index(round_, run.world)
        if answer == correct:
            right += 1
            continue
        decided_at = answer_sheet.deciding_step(round_.options[correct], run, asked_at)
        narration = "\n".join(run.narrate_decisive_events(asked_at, decided_at))
        file = path.with_name(f"{path.stem}.question-{number}{RECORDING_SUFFIX}")
        run.save(file, f"{exercise.title} ({number})")
        watch = f"learnetcd tui --recording {path.parent.name}/{file.name} --step {asked_at}"
        feedback = (
            f"Question {number}: incorrect. "
            f"{explanations.explain_prediction(round_, answer, correct)}"
        )
        wrong.append(f"{feedback}\n{narration}\nWatch it: {watch}")
    blocks = {n: answer_sheet.format_prediction(n, exercise.rounds[n - 1]) for n in new}
    return append_new_questions(sheet_result(right, unanswered, wrong), blocks)


def grade_quizzes(chapter: Chapter, path: Path) -> ExerciseResult:
    """Grade a chapter's quizzes. A wrong answer gets its misconception and a refuting run."""
    text, quizzes = read_text(path, "answer"), chapter.quizzes
    released = len(chapter.released.quizzes) or len(quizzes)
    new, excused = new_questions(f"{chapter.number}.{QUIZ}", text, len(quizzes))
    omitted = {*answer_sheet.questions_added_since_release(text, released, len(quizzes)), *excused}
    if not answer_sheet.is_first_edition(text):  # where every question counted
        omitted |= {number for number, quiz in enumerate(quizzes, 1) if quiz.optional}
    given = answer_sheet.parse_answers(
        text, [len(quiz.options) for quiz in quizzes], {*omitted, *new}
    )
    right, unanswered, wrong = 0, list[str](), list[str]()
    for number, (answer, quiz) in enumerate(zip(given, quizzes, strict=True), 1):
        match None if answer is None else answer_sheet.shuffled_options(quiz)[answer]:
            case None:
                unanswered += [] if number in omitted else [str(number)]
            case Right():
                right += 1
            case option:
                wrong.append(
                    f"Question {number}: incorrect. {explanations.explain_quiz(quiz, option)}\n"
                    "Watch it: "
                    f"{open_scene_command(chapter, option.refuted_by, path.parent.parent)}"
                )
    blocks = {
        n: answer_sheet.quiz_text(n, quizzes[n - 1]) for n in new if not quizzes[n - 1].optional
    }
    return append_new_questions(sheet_result(right, unanswered, wrong), blocks)


def new_questions(id_: str, text: str, count: int) -> tuple[list[int], list[int]]:
    """Return the questions added since a sheet was created, and those that it can pass without."""
    if answer_sheet.is_first_edition(text):
        return [], []
    released = answer_sheet.SECOND_EDITION.get(id_, 0)
    new = [number for number in answer_sheet.missing_questions(text, count) if number > released]
    return new, new if released else []


def append_new_questions(result: ExerciseResult, blocks: dict[int, str]) -> ExerciseResult:
    """Add the text of the questions that are newer than the sheet to its feedback."""
    notes = [
        f"Question {number} is new, and still open. Add its answer line to your sheet:\n\n{block}"
        for number, block in blocks.items()
    ]
    return replace(result, sentence="\n\n".join([result.sentence, *map(str.rstrip, notes)]))


def sheet_result(right: int, unanswered: list[str], wrong: list[str]) -> ExerciseResult:
    """Return the result for a sheet of questions."""
    count = right + len(unanswered) + len(wrong)
    sentences = [*wrong]
    if unanswered:
        sentences.append(f"Unanswered questions: {', '.join(unanswered)}.")
    if not count:
        return ExerciseResult(False, "No question has been answered yet.")
    success_message = (
        "Your answer is correct." if count == 1 else f"All {count} answers are correct."
    )
    return ExerciseResult(
        right == count,
        "\n\n".join(sentences) or success_message,
        score=f"{right} of {count}",
        unanswered=len(unanswered),
    )
