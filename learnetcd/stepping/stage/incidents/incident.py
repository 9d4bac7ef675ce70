"""An incident as its reader sees it: the alert, the goals, and a review of their commands.

    session = Session.open("on-call-slow-writes")
    Prompt(session).run("etcdctl move-leader 2")
    incident_view(session).review[0].effect        # "helped"

Unlike a scene's other goals, these judge the present state, so they can be lost again. One whose
`never:` condition has been true stays open until the reader undoes that. An open goal states
only its symptom, and leaves the diagnosis to the reader.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.incidents.problem import Problem
from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd.stepping.simulator.language.stage_lines import Goal
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.incidents.goals import holds, list_statuses, why_open
from learnetcd.stepping.stage.incidents.review import ReviewedCommand, review_commands
from learnetcd.view_model.model.tasks import GoalStatus

__all__ = ["INCIDENTS", "IncidentView", "ReviewedCommand", "incident_view"]


@dataclass(frozen=True, slots=True)
class IncidentView:
    """An incident at one step. `cause`, `obstacle`, `prevention` and `repair` are spoilers."""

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
    obstacle: str = ""
    """The cause of the symptom that the goals show."""
    is_obstacle_new: bool = False
    """Whether it differs from the one at the alert, to which the hints lead."""


def incident_view(session: ReadableSession) -> IncidentView | None:
    """The session's incident at the current step, or None if its scene is not one."""
    if not isinstance(session, Session):
        return None
    with session.lock:
        history = session.history
        scene = history.origin.scene
        if scene is None or scene.incident is None:
            return None
        incident = scene.incident
        world = history.timeline.world
        review = review_commands(history, incident)
        problems = _find_problems(scene.goals, review, world)
        symptoms = {goal: problem.symptom for goal, problem in problems.items()}
        goals = list_statuses(scene.goals, symptoms)
        obstacle = _find_obstacle(problems)
        is_obstacle_new = bool(obstacle) and not _was_cause_at_alert(obstacle, scene.goals, history)
        is_solved = world.step > history.setup_steps and not problems
        return IncidentView(
            title=scene.title,
            alert_title=incident.alert_title,
            alert_text=incident.alert_text,
            goals=goals,
            hints=incident.hints,
            is_solved=is_solved,
            cause=scene.claim,
            prevention=incident.prevention,
            review=tuple(review),
            repair=incident.repair,
            name=scene.name,
            opening_step=history.setup_steps,
            obstacle=obstacle,
            is_obstacle_new=is_obstacle_new,
        )


def _find_problems(
    goals: Sequence[Goal], review: Sequence[ReviewedCommand], world: World
) -> dict[Goal, Problem]:
    """Return the problem of each open goal, starting with the goals that need an undo."""
    problems: dict[Goal, Problem] = {}
    harms = {harm for command in review for harm in command.harms}
    for goal in goals:
        for harm in goal.never:
            if harm in harms:
                problems.setdefault(goal, Problem(f"{harm.text} Undo that."))
    # Until the reader has changed something, the alert already describes the problem.
    has_tried = any(command.is_change for command in review)
    for goal in goals:
        if goal not in problems and not holds(goal, world):
            problems[goal] = why_open(goal, world) if has_tried else Problem("")
    return problems


def _find_obstacle(problems: dict[Goal, Problem]) -> str:
    """Return the cause of the first problem that has any explanation."""
    for problem in problems.values():
        if problem.symptom or problem.cause:
            return problem.cause
    return ""


def _was_cause_at_alert(cause: str, goals: Sequence[Goal], history: History) -> bool:
    alert = history.timeline.world_at(history.setup_steps)
    return any(why_open(goal, alert).cause == cause for goal in goals)
