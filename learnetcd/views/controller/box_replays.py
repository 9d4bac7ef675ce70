"""What Inside offers to a user who arrives there: the first box of something that they have missed.

A change of picture never moves the run. The line below the caption makes the offer, and the next
press of Next takes it up (`box_walk`).
"""

from typing import NamedTuple

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.inside import waiting
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.stepping.stage.steps.spans import REPETITION_WINDOW_MS
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.pictures import INSIDE

FOLLOW = "Press → to follow {} from its first box."
REPLAY = "Press → to replay {}, one box at a time."
REQUEST_WIDTH = 36


class Offer(NamedTuple):
    """A request or a recovery that the walk can go back to."""

    text: str
    step: int
    """That of its first box."""
    request: int = 0
    is_replay: bool = False
    """Whether it is over, so that the walk returns to the present afterward."""


def offer_recovery(stage: Stage, boxes: list[TracedStage]) -> Offer | None:
    """A recovery that began so recently that Cluster shows it in the same beat."""
    starts = [box for box in boxes if box.name in recovery.FIRST_BOXES]
    if not starts:
        return None
    timeline = stage.session.full().history.timeline
    start = starts[-1]
    if timeline.world.now - timeline.world_at(start.step).now > REPETITION_WINDOW_MS:
        return None
    return Offer(FOLLOW.format(f"{member_name(start.member)}'s recovery"), start.step)


def offer_request(stage: Stage, *, is_new: bool) -> Offer | None:
    """The user's latest request, if it `is_new`, or is over and nothing else is going on."""
    session = stage.session.full()
    world = session.history.timeline.world
    record = world.clients.get(world.clients.last_id)
    if record is None or session.steps_ahead or not _has_boxes(stage, record):
        return None
    request = fit_label(contents.request_label(record, world), REQUEST_WIDTH)
    if record.answer is None:
        return Offer(FOLLOW.format(request), record.asked_in, record.request_id) if is_new else None
    if record.outcome != "done" or not (is_new or _is_at_rest(stage)):
        return None
    if any(other.answered_in > record.answered_in for other in contents.recent_requests(world)):
        return None  # an older request has ended since, so the map is about that one
    return Offer(REPLAY.format(request), record.asked_in, record.request_id, is_replay=True)


def _has_boxes(stage: Stage, record: ClientRecord) -> bool:
    """A script has its own pace, and requests that overlap go by beat."""
    history = stage.session.full().history
    if stage.view().picture != INSIDE or not contents.is_plain_request(record):
        return False
    is_alone = len(waiting.overlapping(history.timeline.world, record)) == 1
    return is_alone and record.asked_in > len(history.storyboard.decisions)


def _is_at_rest(stage: Stage) -> bool:
    """Whether Next would show only heartbeats, or followers that learn of a commit."""
    context = stage.context()
    world = context.world
    if world.clients.pending or not world_queries.can_commit(world):
        return False
    start = recovery.latest_recovery(context) if context.member else None
    return start is None or world.member(context.member).applied_index >= start.goal
