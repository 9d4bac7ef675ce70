"""Departures: the arrows that begin where their messages were sent, above their own rows."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter

from learnetcd.stepping.stage import Beat, Frame
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.diagram.causes import ENDS
from learnetcd.stepping.stage.diagram.delays import LONG_FLIGHT_MS, reasons_for_delay
from learnetcd.stepping.stage.diagram.model import Arrow, Mark, Note
from learnetcd.stepping.stage.model.occurrences import Transit
from learnetcd.views.figures.whole_scene.thinning import sent_in

PROMPT_FLIGHT_MS = 25
"""A link is faster than this, unless the user has slowed it."""
SIMULTANEOUS_MS = 10
"""What happens within this time of a slow message's departure or arrival seems part of it."""


def late_messages(beats: Sequence[Beat], marks: Sequence[Mark], now: Frame) -> list[Transit]:
    """The departures that a level arrow would misplace, given all that is drawn."""
    drawn = {mark.id for mark in marks if isinstance(mark, Arrow) and mark.repeats == 1}
    items = (item for beat in beats for item in beat.occurrences)
    visible = [item for item in items if item.id in drawn or not isinstance(item, Transit)]
    reasons = reasons_for_delay(visible, Backdrop.of(beats[0].before))
    departures = [message for message in sent_in(*beats) if message.id in drawn]
    ends = {one.id: one for one in visible if isinstance(one, Transit) and one.phase in ENDS}

    noted = {mark.id for mark in marks if isinstance(mark, Note)}
    times_ms = [one.at_ms for one in visible if one.id in noted or one.id in ends]

    def is_late(sent: Transit) -> bool:
        end = ends.get(sent.id)
        if end is None:
            return sent.id in reasons or now.now_ms - sent.at_ms >= LONG_FLIGHT_MS
        meanwhile = range(sent.step + 1, end.step)
        is_prompt = end.at_ms - sent.at_ms < PROMPT_FLIGHT_MS
        if is_prompt and (sent.kind, end.phase) == ("heartbeat", "arrived"):
            # One that left a moment before a heal would seem to pass through the partition.
            notes = (one for one in marks if isinstance(one, Note) and one.step in meanwhile)
            return sent.id in reasons and any(note.party == sent.sender for note in notes)
        if sent.id in reasons:
            return True
        during_ms = range(sent.at_ms + SIMULTANEOUS_MS, end.at_ms - SIMULTANEOUS_MS + 1)
        if not is_prompt and any(at_ms in during_ms for at_ms in times_ms):
            return True
        later = (one for one in departures if one.step in meanwhile and one.id in ends)
        # However prompt a snapshot is, its departure has a caption of its own.
        if not is_prompt or sent.kind == "snapshot":
            return any(ends[one.id].step in meanwhile for one in later)
        if sent.kind != "other":
            return False
        if not sent.causes:  # such as "take over", which explains why the next request waits
            return any(isinstance(one.sender, str) for one in later)
        # Below the message that it has crossed, it would look like the reply.
        opposite = (sent.receiver, sent.sender)
        return any(one.link == opposite and one.step in meanwhile for one in ends.values())

    # A level arrow would cross the slanted ones of its own broadcast.
    broadcast = attrgetter("sender", "step", "kind")
    late_broadcasts = {broadcast(sent) for sent in departures if is_late(sent)}
    return [sent for sent in departures if broadcast(sent) in late_broadcasts]
