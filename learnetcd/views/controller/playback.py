"""Playback: a cluster that runs by itself, one frame of the user interface at a time."""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.views import ClusterView
from learnetcd.views.controller.acts import (
    prediction,
)

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

MAX_SPEED_FRAME_MS = 10_000
"""The cluster time that passes per frame at the highest speed."""

GOAL_FRAME_MS = 500
"""The cluster time that passes per frame while real members run until a condition holds."""


def pass_time(controller: Controller, seconds: float) -> None:
    """Run the cluster for `seconds` of wall-clock time."""
    if controller.goal:
        _run_toward_goal(controller)
        return
    before = controller.session.view()
    if controller.pace.is_unlimited:
        cluster_ms = MAX_SPEED_FRAME_MS
    else:
        cluster_ms = controller.pace.cluster_ms_for(seconds, _idle_ms(controller, before))
    if cluster_ms > 0:
        try:
            controller.session.advance(cluster_ms)
        except UserError as error:  # a real member may fail
            controller.pause()
            controller.notice = str(error)
            return
        controller.highlight_new_sentences(before)
    if controller.predictions_enabled:
        prediction.show_next_question(controller)
    if not controller.session.choices():
        controller.pause()
        controller.notice = "Nothing can happen, because all members are down."


def _idle_ms(controller: Controller, view: ClusterView) -> int:
    """Return the time until the next event, or 0 while a message is in flight."""
    choices = () if view.packets else controller.session.choices()
    return choices[0].in_ms if choices else 0


def _run_toward_goal(controller: Controller) -> None:
    """Run for one frame toward the `goal` condition."""
    before = controller.session.view()
    try:
        outcome = run_until(
            controller, controller.goal, min(GOAL_FRAME_MS, controller.goal_left_ms)
        )
    except UserError as error:  # a real member may fail
        controller.pause()
        controller.notice = str(error)
        return
    controller.highlight_new_sentences(before)
    controller.goal_left_ms -= GOAL_FRAME_MS
    if outcome.came_true or controller.goal_left_ms <= 0 or not controller.session.choices():
        controller.pause()
        controller.notice = outcome.sentence


def run_until(controller: Controller, goal: str, limit_ms: int) -> RunOutcome:
    """Run until a condition holds, or an event such as `VoteRejected` occurs."""
    from learnetcd.stepping.cluster import breakpoints  # lazy: the events would delay every start

    return breakpoints.run_until(controller.session.full(), goal, limit_ms)
