"""What an exercise says about a run that has not reached its goal: its state, and the way back.

Most mistakes can still be repaired, even where our own solution no longer works. So only a
`DeadEnd` or an exceeded budget is called final. After a `Setback` or a detour, the feedback just
says how short the way from the start is.
"""

from functools import cache

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.invariants import name_of, title_of
from learnetcd.util.text import count
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.goals import DeadEnd, Setback
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.typed_commands import run_lines
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.run_grader import data_loss_warnings, initial_run

WAY_BACK = "`undo` or `start over`"
CANNOT_PASS = f"This run can no longer pass: type {WAY_BACK}."
MIN_DETOUR = 3
"""Fewer commands are no detour, however short the solution is."""
SOLUTION = "solution.txt"


def describe_attempt(
    chapter: Chapter, exercise: MakeIt | BreakIt, run: Run, result: ExerciseResult
) -> str:
    """Return the feedback on a run, given its failing result."""
    return " ".join([_describe_result(chapter, exercise, run, result), *data_loss_warnings(run)])


def _describe_result(
    chapter: Chapter, exercise: MakeIt | BreakIt, run: Run, result: ExerciseResult
) -> str:
    used = result.acts or 0
    state = result.sentence
    if isinstance(state, DeadEnd):
        return f"{state} {CANNOT_PASS}"
    budget = ""
    # `run_grader.check_invariant_violated` uses these words until the invariant is violated.
    if isinstance(exercise, BreakIt) and " still hold" in state:
        budget = f"You have used {used} of {exercise.max_commands} commands."
        if used > exercise.max_commands:  # exactly at the limit, waiting may still win
            return f"{budget} {CANNOT_PASS}"
        state = _describe_state(exercise, run)
    offer = _offer_way_back(chapter, exercise, used, is_setback=isinstance(state, Setback))
    return " ".join(filter(None, (state, budget, offer)))


def _describe_state(exercise: BreakIt, run: Run) -> str:
    """Other violations are left out, because their chance to do harm may have passed."""
    if exercise.progress and (state := exercise.progress(run)):
        return state
    if not run.violated_invariants():
        return "Nothing is broken yet."
    return f"{title_of(name_of(exercise.invariant)).capitalize()} still holds."


def _offer_way_back(
    chapter: Chapter, exercise: MakeIt | BreakIt, used: int, *, is_setback: bool
) -> str:
    if not is_setback and used < MIN_DETOUR:
        return ""
    enough = _solution_length(chapter, exercise)
    if not is_setback and used <= enough:
        return ""
    if not enough:
        return f"You can {WAY_BACK}."
    verb = "is" if enough == 1 else "are"
    return f"From the start, {count(enough, 'command')} {verb} enough: you can {WAY_BACK}."


@cache
def _solution_length(chapter: Chapter, exercise: MakeIt | BreakIt) -> int:
    """The commands in our solution, without waits; 0 if the author has yet to write one."""
    if not chapter.has_attempt(exercise, SOLUTION):
        return 0
    lines = chapter.attempt(exercise, SOLUTION).split("\n")
    try:
        solution = run_lines(exercise.name, lines, exercise.hidden_rule)
    except UserError:  # `lesson lint` reports it
        return 0
    return solution.command_count - initial_run(chapter, exercise).command_count
