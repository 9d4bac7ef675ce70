"""Finds the step in which a member made a decision, so that it is explained with the facts of then.

Evaluating a rule again can give other reasons: a leader that needed two votes would need three
after a fourth member has joined.
"""

from collections.abc import Callable, Iterator

from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

LOOKBACK_STEPS = 100
"""Most causes lie within this many steps of their effect."""


def first_step_in_role(
    timeline: Timeline, raft: Raft, holds: Callable[[Raft], bool] = lambda _: True
) -> int:
    """The step since which a member has had its role and term, and a lasting condition has held."""

    def is_reached(world: World) -> bool:
        if world.step >= timeline.step:
            return True  # after a rewind, the recorded future may differ
        if not world.alive(raft.id):
            return False
        then = world.member(raft.id).raft
        return then.term == raft.term and type(then.role) is type(raft.role) and holds(then)

    return timeline.first_step(is_reached) or 0


def recent_events[Event: TraceEvent](
    narrator: TimelineNarrator, member: int, kind: type[Event]
) -> Iterator[Event]:
    """A member's recent events of one kind, the latest first."""
    now = narrator.timeline.step
    narrator.prefetch(now - LOOKBACK_STEPS, now)
    for step in range(now, max(0, now - LOOKBACK_STEPS), -1):
        for emitter, event in narrator.trace_events(step):
            if emitter == member and isinstance(event, kind):
                yield event
