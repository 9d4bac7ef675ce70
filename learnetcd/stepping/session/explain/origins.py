"""Origins: all the steps that led to a given step, back to the actions that started them.

    step 1  S2 campaigns  -->  step 2  its vote is synced  . . . . . . . . . . . counted  .
                          -->  step 3  S1 votes  -->  step 4  its sync  -->  step 5  S2 leads

Each step has one direct cause, and `causes` follows that chain. But an election winner has also
counted votes from earlier steps, and a leader that commits has counted earlier acknowledgments.
This module follows both kinds of link to build a graph.
"""

from collections.abc import Iterator

from learnetcd.etcd.tracing.elections import BecameLeader, ElectionStarted, VoteCounted
from learnetcd.etcd.tracing.replication import (
    EntriesDurable,
    EntryCommitted,
    LeaderAppended,
    MatchAdvanced,
)
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.explain.causes import drop_routine_sentences, find_step
from learnetcd.stepping.session.explain.past import LOOKBACK_STEPS
from learnetcd.stepping.session.views import CauseView
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import ApplyCommitted, Deliver, FireTimer, Sync
from learnetcd.stepping.simulator.timeline import Timeline

MAX_CAUSES = 24
"""The maximum number of steps in the graph. The nearest ones are kept."""


def origins(
    timeline: Timeline, narrator: TimelineNarrator, event_id: tuple[int, int, int]
) -> tuple[CauseView, ...]:
    """The steps that led to a trace event, in order, ending with the event's own step."""
    event_step = find_step(timeline, narrator, event_id)
    narrator.prefetch(event_step - LOOKBACK_STEPS, event_step)
    causes: dict[int, CauseView] = {}
    pending = {event_step}
    while pending and len(causes) < MAX_CAUSES:
        step = max(pending)  # latest first, so the oldest steps are the ones omitted
        pending.remove(step)
        cause = _cause_view(timeline, narrator, step)
        causes[step] = cause
        for earlier in (cause.follows, *cause.counts):
            if earlier and earlier not in causes:  # 0 means that an outside action has no cause
                pending.add(earlier)
    return tuple(causes[step] for step in sorted(causes))


INPUT_KINDS = {Deliver: "message", Sync: "disk", FireTimer: "timer", ApplyCommitted: "apply"}
"""The kind of input of each kind of decision."""


def _cause_view(timeline: Timeline, narrator: TimelineNarrator, step: int) -> CauseView:
    decision = timeline.decision(step)
    narrated = drop_routine_sentences(narrator.narration(step, step))
    return CauseView(
        step=step,
        at_ms=narrated[0].at_ms,
        member=world_queries.member_of(decision),
        how=INPUT_KINDS.get(type(decision), "act"),
        sentences=tuple(sentence.text for sentence in narrated),
        follows=narrator.cause(step),
        counts=_quorum_steps(narrator, step),
    )


def _quorum_steps(narrator: TimelineNarrator, step: int) -> tuple[int, ...]:
    """The earlier steps that delivered the votes or acknowledgments counted in this one."""
    for member, event in narrator.trace_events(step):
        if isinstance(event, BecameLeader | EntryCommitted):
            narrator.prefetch(step - LOOKBACK_STEPS, step)
        if isinstance(event, BecameLeader):
            return tuple(dict.fromkeys(_vote_steps(narrator, step, member)))
        if isinstance(event, EntryCommitted):
            return tuple(dict.fromkeys(_acknowledgment_steps(narrator, step, member, event.last)))
    return ()


def _vote_steps(narrator: TimelineNarrator, step: int, candidate: int) -> Iterator[int]:
    """The steps in which the candidate received a vote, back to the start of its election."""
    for earlier in range(step - 1, max(0, step - LOOKBACK_STEPS), -1):
        for member, event in narrator.trace_events(earlier):
            if member == candidate and isinstance(event, VoteCounted) and event.granted:
                yield earlier
            if member == candidate and isinstance(event, ElectionStarted):
                return


def _acknowledgment_steps(
    narrator: TimelineNarrator, step: int, leader: int, index: int
) -> Iterator[int]:
    """The steps in which the leader learned that a peer or its own disk has entry `index`."""
    for earlier in range(step - 1, max(0, step - LOOKBACK_STEPS), -1):
        for member, event in narrator.trace_events(earlier):
            if member != leader:
                continue
            if isinstance(event, MatchAdvanced) and event.match_index >= index:
                yield earlier
            if isinstance(event, EntriesDurable) and event.last >= index:
                yield earlier
            if isinstance(event, LeaderAppended) and event.first <= index <= event.last:
                return
