"""Goals: what the reader is asked to do on the stage, and how much of it they have done.

    Try it
    ✓ Write web twice
    ○ Make that read fail

A scene or a transcript states its goals as conditions (`GoalTracker`). An exercise brings its own
check (`History.check_goal`). A goal that has been reached stays reached when the reader goes back,
unless its condition begins with `now`.
"""

from collections.abc import Mapping, Sequence
from functools import cache

from learnetcd.stepping.simulator.incidents.problem import Problem
from learnetcd.stepping.simulator.language import conditions
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.model.tasks import GoalStatus

_parse_condition = cache(conditions.parse)


def holds(goal: Goal, world: World) -> bool:
    """Whether the condition of a goal, or of another sentence, is true."""
    return _parse_condition(goal.condition).holds(world)


def why_open(goal: Goal, world: World) -> Problem:
    """Why a goal is not reached, as its author explains it, or else as a health check does."""
    problem = conditions.why_not(goal.condition, world) or Problem("")
    symptom = _first_true(goal.why, world) or problem.symptom
    cause = _first_true(goal.causes, world) or problem.cause
    return Problem(symptom, cause)


def _first_true(sentences: Sequence[Goal], world: World) -> str:
    for sentence in sentences:
        if holds(sentence, world):
            return sentence.text
    return ""


def list_statuses(goals: Sequence[Goal], reasons: Mapping[Goal, str]) -> tuple[GoalStatus, ...]:
    """The goals, of which those in `reasons` are open. Only the first reason is shown."""
    explained = next((goal for goal, reason in reasons.items() if reason), None)
    statuses = []
    for goal in goals:
        why = reasons[goal] if goal == explained else ""
        statuses.append(GoalStatus(goal.text, goal not in reasons, why=why))
    return tuple(statuses)


class GoalTracker:
    """Tests the conditions of some goals at every step that the reader passes."""

    def __init__(self, goals: Sequence[Goal], timeline: Timeline, opening: int) -> None:
        """Follow a timeline. The steps up to `opening` only set the scene, and reach no goal."""
        self._goals = goals
        self._timeline = timeline
        self._opening = opening
        self._open = [goal for goal in goals if not goal.can_reopen]
        self._tested_branch = timeline.branch
        self._tested_step = opening

    def statuses(self) -> tuple[GoalStatus, ...]:
        """The goals, after testing the steps that are new since the last call."""
        if self._open:
            self._test_new_steps()
        world = self._timeline.world
        unmet = [goal for goal in self._goals if goal.can_reopen and not holds(goal, world)]
        reasons = {goal: "" for goal in self._goals if goal in self._open or goal in unmet}
        if self._timeline.step > self._opening:
            for goal in reasons:
                reasons[goal] = why_open(goal, world).symptom
        return list_statuses(self._goals, reasons)

    def _test_new_steps(self) -> None:
        timeline = self._timeline
        # If the tested branch has since been renamed, test again from the opening.
        is_known = any(branch.name == self._tested_branch for branch in timeline.branches())
        shared = timeline.last_shared_step(self._tested_branch) if is_known else 0
        first = max(self._opening, min(shared, self._tested_step))
        if timeline.step <= first:
            return
        world = timeline.world_at(first)
        while world.step < timeline.step and self._open:
            world.decide(timeline.decision(world.step + 1))
            self._open = [goal for goal in self._open if not holds(goal, world)]
        self._tested_branch = timeline.branch
        self._tested_step = timeline.step
