"""Waypoints: the frames in the middle of a beat, which come from replaying its steps."""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise

from learnetcd.etcd.tracing import discard
from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.stepping.simulator.decisions import Campaign
from learnetcd.stepping.stage.assembly.hops import HopPlan
from learnetcd.stepping.stage.assembly.observations import with_observations
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.stepping.stage.frames.changes import mark_changes
from learnetcd.stepping.stage.frames.members import with_timer
from learnetcd.stepping.stage.steps.memory import BeatPart
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.view_model.model import Beat, Frame, Waypoint

MIN_WAIT_MS = 20
"""Timers are not seen draining for less than this."""


def with_waypoints(
    beat: Beat,
    parts: Sequence[BeatPart],
    hops: Sequence[HopPlan],
    with_clients: Callable[[Frame], Frame],
) -> Beat:
    """Add the frames between `before` and `after` to a beat that has its flights."""
    replay = _Replay(parts)
    ready = _after_wait(beat.before, hops[0], replay)
    return replace(
        beat,
        ready=ready,
        waited_ms=ready.now_ms - beat.before.now_ms,
        waypoints=tuple(_waypoints(beat, hops, replay, with_clients)),
    )


class _Replay:
    """Moves forward through a beat. It executes only the parts in whose middle it stops."""

    def __init__(self, parts: Sequence[BeatPart]) -> None:
        self._parts = parts
        self._world = parts[0].span.before.fork(tracer=discard)

    def up_to(self, step: int) -> tuple[Span, BeatPart]:
        """The part that contains a step, and its span so far, valid until the next call."""
        part = next(part for part in self._parts if part.last >= step)
        if part.last == step:
            return part.span, part
        before = part.span.before
        if self._world.step < before.step:
            self._world = before.fork(tracer=discard)
        steps = part.span.steps[: step - before.step]
        for missing in steps[self._world.step - before.step :]:
            self._world.decide(missing.decision)
        return Span(before, steps, self._world), part


def _waypoints(
    beat: Beat, hops: Sequence[HopPlan], replay: _Replay, with_clients: Callable[[Frame], Frame]
) -> Iterator[Waypoint]:
    previous = beat.before
    for number, (hop, following) in enumerate(pairwise(hops), 1):
        frame = beat.after
        if hop.last < beat.last:
            span, part = replay.up_to(hop.last)
            frame = frame_from_world(span.after, diverged_at=beat.before.diverges_at)
            memory = part.memory.after(span)
            frame = memory.annotate_frame(frame, since=beat.before.step)
            if beat.after.follows_requests or beat.after.needs:
                frame = with_observations(frame, span.after, memory)
            frame = with_clients(mark_changes(frame, beat.before))
        ahead = {
            flight.message.id for flight in beat.flights if flight.departs >= number / len(hops)
        }
        frame = _before_responses(replace(frame, messages=()), previous, ahead)
        yield Waypoint(frame, ready=_after_wait(frame, following, replay))
        previous = frame


def _before_responses(frame: Frame, previous: Frame, ahead: Collection[str]) -> Frame:
    """A client is unchanged until its response arrives. `ahead` has the messages yet to leave."""
    earlier = {client.id: client for client in previous.clients}
    clients = []
    for client in frame.clients:
        if f"response-{client.id}" in ahead:
            waiting = replace(client, state="waiting", response="")
            clients.append(earlier.get(client.id, waiting))
        else:
            clients.append(client)
    return replace(frame, clients=tuple(clients))


def _after_wait(frame: Frame, hop: HopPlan, replay: _Replay) -> Frame:
    """The frame before a hop, with the timers as they are when its first step happens."""
    if not hop.steps:
        return frame
    step = hop.steps[0]
    members = {member.id: member for member in frame.members}
    if step.at_ms - frame.now_ms >= MIN_WAIT_MS:
        span, _ = replay.up_to(step.number - 1)
        for view in ClusterViewBuilder(span.after, None, step.at_ms - span.after.now).members():
            if view.id in members and members[view.id].timer is not None:
                members[view.id] = with_timer(members[view.id], view)
    if isinstance(step.decision, Campaign) and (forced := members.get(step.decision.member)):
        members[forced.id] = replace(forced, timer=0.0, timer_ms=0)
    return replace(frame, now_ms=step.at_ms, members=tuple(members.values()))
