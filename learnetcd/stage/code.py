"""The code of a beat: the function that emitted its most important trace event."""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.code_view import CodeView
from learnetcd.code_view.replay import code_of_event, listing
from learnetcd.core.tracing import TraceEvent, storage, v3
from learnetcd.session.explain.causes import HOUSEKEEPING
from learnetcd.session.real.read_only import ReadableSession
from learnetcd.session.session import Session
from learnetcd.session.views import Narration
from learnetcd.simulator.timeline import Timeline
from learnetcd.stage.model import Beat
from learnetcd.stage.steps import KINDS, RANKS, Step

NO_CODE = CodeView("", "", (), "", (), "No member runs any code in this step.")

STORE_EVENTS: dict[type[TraceEvent], int] = {
    v3.BranchTaken: 0,
    v3.KeysCompacted: 0,
    v3.LeaseEnded: 0,
    storage.EntryApplied: 1,
}
"""In a picture other than Raft's, these events come first."""


def code_of_beat(timeline: Timeline, beat: Beat, steps: Iterable[Step]) -> CodeView:
    """Return the code behind a beat's most important event, with the lines that ran."""

    def rank(item: tuple[Step, int, TraceEvent]) -> tuple[int, ...]:
        """A sort key. Each element is a reason to pass over an event, the strongest first."""
        step, member, event = item
        is_cause = step.cause is not None and step.cause.event in (event, None)
        store_rank = 0
        if beat.board:
            store_rank = STORE_EVENTS.get(type(event), len(STORE_EVENTS))
        return (
            store_rank,
            KINDS.get(type(event)) != beat.kind,
            not is_cause,
            event.source in HOUSEKEEPING,
            RANKS.get(type(event), len(RANKS)),
            member not in beat.focus,
        )

    events = [
        (step, member, event)
        for step in steps
        for member, event in step.events
        if event.source.startswith("learnetcd.core")
    ]
    if not events:
        return NO_CODE
    step, member, event = min(events, key=rank)
    return code_of_event(timeline, step.number, member, event)


def code_of_sentence(session: ReadableSession, sentence: Narration) -> CodeView:
    """Return the code behind a sentence of the trace, as listed in the Inspect view."""
    if not isinstance(session, Session):
        return listing("", sentence.source, "This ran in another process, so no line is marked.")
    with session.lock:
        timeline = session.history.timeline
        events = timeline.events(sentence.step)
        own = [event for member, event in events if member == sentence.member]
        # A function may emit several events in a step, so search from the sentence's own first.
        _, _, ordinal = sentence.event_id
        for event in (*own[ordinal - 1 :], *own):
            if event.source == sentence.source:
                return code_of_event(timeline, sentence.step, sentence.member, event)
    return listing("", sentence.source, "")
