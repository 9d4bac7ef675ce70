"""Grade a run: whether a learner's commands reach the goal, or violate the invariant.

The run may come from a file, the TUI or a notebook. It must keep the exercise's setup and rules.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.simulator.decisions import ChangeSettings, Decision, Note, SetRule
from learnetcd.stepping.simulator.incidents import data_loss
from learnetcd.stepping.simulator.invariants import catalogue, name_of, title_of
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.log_tables.history import FIRST_NOTE
from learnetcd.stepping.simulator.setup import SettingValue, Setup
from learnetcd.util.text import count
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.fairness import find_violation_with_all_rules
from learnetcd_lessons.checks.goals import DeadEnd
from learnetcd_lessons.checks.run import REJECTIONS_HEADING, CommandFailedError, Run
from learnetcd_lessons.checks.typed_commands import read_run, run_lines
from learnetcd_lessons.checks.verdict import ExerciseResult, describe_error, result_from_error
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.folder import RECORDING_SUFFIX, open_in_tui_command
from learnetcd_lessons.old_files.earlier_runs import earlier_readings


def grade_best_run(chapter: Chapter, exercise: MakeIt | BreakIt, path: Path) -> ExerciseResult:
    """Grade the commands in the file and the adjacent recording, and return the better result.

    The recording is a run saved in the TUI, under the same name with the extension `.recording`.
    """
    recording = path.with_suffix(RECORDING_SUFFIX)
    verdicts = [grade_run_file(chapter, exercise, path)]
    if recording.is_file():
        # The recording comes first, so that it wins a tie with an unchanged stub.
        verdicts.insert(0, grade_run_file(chapter, exercise, recording))
    passing = [verdict for verdict in verdicts if verdict.passed]
    if not passing:
        # The solution may be in the file that could not be read.
        return next((verdict for verdict in verdicts if verdict.unchecked), verdicts[0])
    return min(passing, key=lambda verdict: verdict.acts or 0)


def grade_run_file(chapter: Chapter, exercise: MakeIt | BreakIt, path: Path) -> ExerciseResult:
    """Grade one run. A file from an earlier release may also pass with the meaning it had then."""
    for lines in earlier_readings(path):
        earlier = _grade_reading(chapter, exercise, path, partial(run_lines, path.stem, lines))
        if earlier.passed:
            return earlier
    return _grade_reading(chapter, exercise, path, partial(read_run, path))


def _grade_reading(
    chapter: Chapter, exercise: MakeIt | BreakIt, path: Path, read: Callable[[str], Run]
) -> ExerciseResult:
    """Grade the run that `read` finds in a file. A failure names the rules that blocked it."""
    try:
        run = read(exercise.hidden_rule)
    except CommandFailedError as error:
        verdict = grade_run(chapter, exercise, error.run)
        return verdict if verdict.passed else ExerciseResult(False, describe_error(path, error))
    except UserError as error:
        return result_from_error(path, error)
    verdict = replace(grade_run(chapter, exercise, run), printed=run.printed)
    if verdict.passed or not run.decisions:
        return verdict
    if isinstance(exercise, BreakIt) and exercise.progress and not run.violated_invariants():
        verdict = replace(verdict, sentence=f"{verdict.sentence}\n{exercise.progress(run)}".strip())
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
    warnings = [] if verdict.passed else data_loss_warnings(run)
    return "\n".join([verdict.sentence, *warnings, *run.remarks, *heading, *rejections])


def data_loss_warnings(run: Run) -> list[str]:
    """Return a warning if the learner has destroyed the only copy of a key, or else nothing."""
    own = run.decisions[run.start_step :]
    if not data_loss.may_destroy_data(own):
        return []
    opening = Run(run.setup, run.decisions[: run.start_step])
    warning = data_loss.find_data_loss(opening.world, own)
    return [f"Warning: {warning}"] if warning else []


def grade_run(chapter: Chapter, exercise: MakeIt | BreakIt, run: Run) -> ExerciseResult:
    """Grade a run from a file, the TUI or a notebook. It passes once it has reached the goal."""
    start_run = matching_initial_run(chapter, exercise, run)
    if changed := describe_setup_change(run, start_run):
        return ExerciseResult(False, changed, run.command_count - start_run.command_count)
    result = grade_final_state(exercise, run, start_run)
    if result.passed:
        return replace(result, sentence=" ".join([result.sentence, *data_loss_warnings(run)]))
    return _earlier_success(exercise, run, start_run) or result


def _earlier_success(exercise: MakeIt | BreakIt, run: Run, start_run: Run) -> ExerciseResult | None:
    """Return the first passing result among the places where the learner could have stopped."""
    so_far = Run(run.setup, start_run.decisions)
    so_far.scene = run.scene
    for stop in sorted(run.stops):
        if len(start_run.decisions) < stop < len(run.decisions):
            so_far.extend(run.decisions[len(so_far.decisions) : stop])
            earlier = grade_final_state(exercise, so_far, start_run)
            if earlier.passed:
                return earlier
    return None


def grade_final_state(exercise: MakeIt | BreakIt, run: Run, start_run: Run) -> ExerciseResult:
    """Grade a run as it is at its end. `start_run` is the part that the exercise provided."""
    run.start_step = start_run.world.step  # tells the goal which steps are the learner's
    command_count = run.command_count - start_run.command_count
    missing: str
    if any(map(is_from_log_table, run.decisions[len(start_run.decisions) :])):
        missing = DeadEnd(
            "Finding the history is the exercise, so solve it without a table of logs."
        )
    elif isinstance(exercise, MakeIt):
        missing = check_disabled_rules(run, allowed="") or exercise.goal(run)
    else:
        missing = check_disabled_rules(run, exercise.disabled_rule)
        if not missing:
            missing = check_invariant_violated(exercise, run, command_count)
    if missing:
        return ExerciseResult(False, missing, command_count)
    feedback = f"You reached the goal with {count(command_count, 'command')}."
    if exercise.hidden_rule:
        feedback = f"{reveal_hidden_rule(exercise.hidden_rule, run)}\n{feedback}"
    return ExerciseResult(True, feedback, command_count)


def is_from_log_table(decision: Decision) -> bool:
    """Whether a decision belongs to a run that learnetcd has planned for the learner."""
    if isinstance(decision, Note):
        return decision.sentence.startswith(FIRST_NOTE)
    return isinstance(decision, ChangeSettings)


def reveal_hidden_rule(rule: str, run: Run) -> str:
    """Reveal the hidden rule, once the learner has exposed its absence."""
    violation = run.checker.violations[0]
    description = BROKEN_RULES[rule].sentence
    return (
        f"You violated {violation.title}. {violation}.\nThe missing rule is {rule}. {description}"
    )


@cache
def initial_run(chapter: Chapter, exercise: MakeIt | BreakIt, setup: Setup | None = None) -> Run:
    """Return the run up to where the learner takes over. Its commands are not counted."""
    stub = parse("stub", chapter.text(f"{exercise.name}/stub.txt"))
    return Run.from_scene(replace(stub, setup=setup or stub.setup), exercise.hidden_rule)


def matching_initial_run(chapter: Chapter, exercise: MakeIt | BreakIt, run: Run) -> Run:
    """Return the exercise's start as the learner's run has it, or else as the stub has it.

    The learner may change the seed. A file from an earlier version has an earlier engine, and may
    start with v2 requests.
    """
    original = initial_run(chapter, exercise)
    setup = replace(original.setup, seed=run.setup.seed, engine=run.setup.engine)
    if _settings_of(run.setup) == _settings_of(setup):
        setup = replace(setup, knobs=run.setup.knobs)
    for api in (setup.api, run.setup.api):
        with suppress(UserError):  # the start commands fail with this seed or API
            start_run = initial_run(chapter, exercise, replace(setup, api=api))
            if run.decisions[: len(start_run.decisions)] == start_run.decisions:
                return start_run
    return original


def _settings_of(setup: Setup) -> dict[str, SettingValue]:
    """The settings by which setups are compared. In engine 1, its corrections were optional."""
    if setup.engine == 1:
        from learnetcd.old_files import engine_1

        setup = engine_1.with_corrections(setup)
    return dict(setup.knobs)


def describe_setup_change(actual: Run, expected: Run) -> str:
    """Describe how a run's start differs from the exercise's."""
    for name in ("members", "learners", "profile", "member_knobs", "disks"):
        if getattr(actual.setup, name) != getattr(expected.setup, name):
            return f"Keep the exercise's setup: you changed its {name.replace('_', ' ')}."
    if _settings_of(actual.setup) != _settings_of(expected.setup):
        return "Keep the exercise's setup: you changed its knobs."
    if actual.decisions[: len(expected.decisions)] != expected.decisions:
        return "Keep the exercise's setup: you changed its 'start' commands."
    return ""


def check_disabled_rules(run: Run, allowed: str) -> str:
    """Return a message if a rule that must stay enabled was disabled."""
    disabled = set(run.setup.broken_rules)
    disabled |= {decision.rule for decision in run.decisions_of_type(SetRule) if not decision.on}
    wrong = sorted(disabled - {allowed})
    return DeadEnd(f"The rule {wrong[0]} must stay on.") if wrong else ""


def check_invariant_violated(exercise: BreakIt, run: Run, command_count: int) -> str:
    """Return a message if the invariant still holds, or took too many commands to violate."""
    violated = run.violated_invariants()
    name = name_of(exercise.invariant)
    if exercise.is_rule_hidden and not violated:
        return f"All {len(catalogue())} invariants still hold. Try another fault."
    if name not in violated and not exercise.is_rule_hidden:
        others = ", ".join(map(title_of, violated))
        also = f" Other invariants violated: {others}." if others else ""
        (statement,) = (each.sentence for each in catalogue() if each.name == name)
        return (
            f"{title_of(name).capitalize()} still holds after {count(command_count, 'command')}. "
            f"The invariant says: {statement}{also}"
        )
    if command_count > exercise.max_commands:
        return DeadEnd(
            f"You violated it, but with {command_count} commands; {exercise.max_commands} are "
            "enough."
        )
    if also_violated := find_violation_with_all_rules(run):
        return DeadEnd(
            f"These commands also break a correct build: they violate {also_violated} even with "
            "all rules on. Find a failure that the missing rule would have prevented."
        )
    return ""
