"""An incident as its reader sees it: the alert, the goals, and a review of their commands.

    session = Session.open("on-call-slow-writes")
    Prompt(session).run("etcdctl move-leader 2")
    incident_view(session).review[0].effect        # "helped"

Unlike a scene's other goals, these judge the present state, so they can be lost again. The review
also looks only at states: a command helped if one of the scene's `helps:` conditions became true
before the next command, and likewise for `harms:`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from typing import Literal
from weakref import WeakKeyDictionary

from learnetcd.session.real.read_only import ReadableSession
from learnetcd.session.run_tree import History
from learnetcd.session.session import Session
from learnetcd.session.views.run import GoalStatus
from learnetcd.simulator.decisions import TypeLine
from learnetcd.simulator.language import conditions
from learnetcd.simulator.language.library import INCIDENTS
from learnetcd.simulator.language.scene_header import Incident
from learnetcd.simulator.language.stage_lines import Goal
from learnetcd.simulator.world import World

__all__ = ["INCIDENTS", "IncidentView", "ReviewedCommand", "incident_view"]

Effect = Literal["helped", "harmed", "none"]


@dataclass(frozen=True, slots=True)
class ReviewedCommand:
    """A line that the reader typed, and what came of it."""

    step: int
    at_ms: int
    line: str
    effect: Effect
    sentence: str
    """Empty if the effect is `none`."""


@dataclass(frozen=True, slots=True)
class IncidentView:
    """An incident at one step. `cause`, `prevention` and `repair` give the answer away."""

    title: str
    alert_title: str
    alert_text: str
    goals: tuple[GoalStatus, ...]
    hints: tuple[str, ...]
    is_solved: bool
    cause: str
    prevention: str
    review: tuple[ReviewedCommand, ...]
    repair: tuple[str, ...]
    """The lines of the reference repair."""
    name: str
    opening_step: int
    """The step of the alert, at which the reader takes over."""


_reviews: WeakKeyDictionary[History, dict[tuple[str, int, int], ReviewedCommand]]
_reviews = WeakKeyDictionary()
"""By branch, first step and last step, because each review replays a part of the run."""


def incident_view(session: ReadableSession) -> IncidentView | None:
    """The session's incident at the current step, or None if its scene is not one."""
    if not isinstance(session, Session):
        return None
    with session.lock:
        history = session.history
        scene, world = history.origin.scene, history.timeline.world
        if scene is None or (incident := scene.incident) is None:
            return None
        goals = tuple(GoalStatus(goal.text, _holds(goal, world)) for goal in scene.goals)
        is_solved = world.step > history.setup_steps and all(goal.is_reached for goal in goals)
        return IncidentView(
            title=scene.title,
            alert_title=incident.alert_title,
            alert_text=incident.alert_text,
            goals=goals,
            hints=incident.hints,
            is_solved=is_solved,
            cause=scene.claim,
            prevention=incident.prevention,
            review=tuple(_review(history, incident)),
            repair=incident.repair,
            name=scene.name,
            opening_step=history.setup_steps,
        )


def _review(history: History, incident: Incident) -> Iterator[ReviewedCommand]:
    timeline, known = history.timeline, _reviews.setdefault(history, {})
    decisions = timeline.decisions_between(history.setup_steps, timeline.step)
    typed = {
        step: decision
        for step, decision in enumerate(decisions, history.setup_steps + 1)
        if isinstance(decision, TypeLine)
    }
    for (step, line), end in zip(typed.items(), [*typed, timeline.step + 1][1:], strict=True):
        key = (timeline.branch, step, end)
        if key not in known:
            before = timeline.world_at(step)
            verdict = _judge(incident, before, timeline.world_at(end - 1))
            known[key] = ReviewedCommand(step, before.now, line.line, *verdict)
        if known[key].line.strip():
            yield known[key]


def _judge(incident: Incident, before: World, after: World) -> tuple[Effect, str]:
    rules: dict[Effect, tuple[Goal, ...]] = {"harmed": incident.harms, "helped": incident.helps}
    for effect, outcomes in rules.items():
        for outcome in outcomes:
            if _holds(outcome, after) and not _holds(outcome, before):
                return effect, outcome.text
    return "none", ""


_parse_condition = cache(conditions.parse)


def _holds(goal: Goal, world: World) -> bool:
    return _parse_condition(goal.condition).holds(world)
