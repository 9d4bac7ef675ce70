"""Departures: the arrows that begin where their messages were sent, above their own rows.

    level      S1        S2          slanted    S1        S2
               │  crashes│                      ●╲ crashes│
               ●────────▶│                      │  ╲─────▶│

A row shows a message's arrival, and most arrows are level. One slants only if a level arrow would
tell a wrong story, such as that S1 sent it after S2 had crashed. Such a message is *late*, and
`_Traffic.is_late` lists the cases. A leader's entry that stays level may move up instead, above the
fsync during which it traveled (`put_sends_before_saves`).

In this module, `sent` and `end` are a message's departure and its arrival or loss. Their `step` is
the simulator's, which orders them.
"""

from collections.abc import Mapping, Sequence
from functools import partial
from itertools import takewhile
from operator import attrgetter

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.causes import ENDS
from learnetcd.view_model.layout.diagram.delays import LONG_FLIGHT_MS, reasons_for_delay
from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow, Note
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.figures.any_run.passes.rows import present_frame
from learnetcd.views.figures.sequence.steps import Band, occurrences_of, sent_in

PROMPT_FLIGHT_MS = 25
"""A link is faster than this, unless the user has slowed it."""
SIMULTANEOUS_MS = 10
"""What happens within this time of a slow message's departure or arrival seems part of it."""


def late_messages(bands: Sequence[Band]) -> list[Transit]:
    """The departures that a level arrow would misplace, given all that is drawn."""
    traffic = _Traffic(bands)
    # A level arrow would cross the slanted ones of its own broadcast.
    broadcast = attrgetter("sender", "step", "kind")
    late = {broadcast(sent) for sent in traffic.departures if traffic.is_late(sent)}
    return [sent for sent in traffic.departures if broadcast(sent) in late]


def put_sends_before_saves(bands: Sequence[Band], late: Sequence[Transit]) -> None:
    """Move the level arrows of a leader's entry above its fsync, since they have left before it.

    The fsync usually ends before they arrive, so the leader would seem to wait for its disk.
    This changes the rows of `bands` in place.
    """
    departures = sent_in(*(band.step.beat for band in bands))
    level = {sent.id: sent for sent in departures if sent not in late}
    places = [(band, row) for band in bands for row in band.rows]
    for position, (band, row) in enumerate(places):
        save = row.marks[0]
        if not isinstance(save, Note) or save.kind != "saved" or band.step.is_current:
            continue
        below = places[position + 1 :]
        for entry_band, entry_row in takewhile(partial(_has_left_before, save, level), below):
            # An arrow that left during the flight would have to begin above the fsync too.
            if not any(save.step <= sent.step < entry_row.marks[0].step for sent in late):
                entry_band.rows.remove(entry_row)
                band.rows.insert(band.rows.index(row), entry_row)


def _has_left_before(
    save: Note, level: Mapping[str, Transit], place: tuple[Band, DiagramRow]
) -> bool:
    """Whether a row may move, and has an entry that the saver sent before its fsync ended."""
    band, row = place
    sent = level.get(row.marks[0].id)
    if sent is None or band.step.is_current or band.step.fold:
        return False
    if band.step.beat.kind == "lost":  # its caption is about that arrow
        return False
    return (sent.kind, sent.sender) == ("entry", save.party) and sent.step < save.step


class _Traffic:
    """The messages and notes that are drawn."""

    def __init__(self, bands: Sequence[Band]) -> None:
        beats = [band.step.beat for band in bands]
        arrows = (mark for band in bands for mark in band.marks if isinstance(mark, Arrow))
        drawn = {arrow.id for arrow in arrows if arrow.repeats == 1}
        items = occurrences_of(*beats)
        visible = [item for item in items if item.id in drawn or not isinstance(item, Transit)]
        self.departures = [sent for sent in sent_in(*beats) if sent.id in drawn]
        self._ends = {
            item.id: item for item in visible if isinstance(item, Transit) and item.phase in ENDS
        }
        self._delayed = reasons_for_delay(visible, Backdrop.of(beats[0].before))
        """The IDs of the messages that the terminal's diagram marks as late."""
        self._notes = [note for band in bands for note in band.notes]
        with_rows = {note.id for note in self._notes}.union(self._ends)
        self._row_times_ms = [item.at_ms for item in visible if item.id in with_rows]
        self._now_ms = present_frame([band.step for band in bands]).now_ms

    def is_late(self, sent: Transit) -> bool:
        """Whether a message's arrow must begin above its row."""
        is_delayed = sent.id in self._delayed
        end = self._ends.get(sent.id)
        if end is None:  # still in flight
            return is_delayed or self._now_ms - sent.at_ms >= LONG_FLIGHT_MS
        if end.at_ms - sent.at_ms >= PROMPT_FLIGHT_MS:  # slow
            return is_delayed or self._spans_a_row(sent, end) or self._is_overtaken(sent, end)
        return self._is_late_though_prompt(sent, end)

    def _is_late_though_prompt(self, sent: Transit, end: Transit) -> bool:
        """Whether a fast message must slant all the same, which depends on its kind."""
        is_delayed = sent.id in self._delayed
        match sent.kind:
            case "heartbeat" if end.phase == "arrived":
                # Slanted, one that left just before a heal would seem to pass through the wall.
                return is_delayed and self._has_sender_changed(sent, end)
            case "snapshot":  # its departure has a caption of its own
                return is_delayed or self._is_overtaken(sent, end)
            case "other" if sent.causes:  # level, it would look like a reply to what it crossed
                return is_delayed or self._crosses_a_message(sent, end)
            case "other":  # an unprompted one, such as "take over", explains why a request waits
                return is_delayed or self._precedes_a_request(sent, end)
            case _:
                return is_delayed

    def _has_sender_changed(self, sent: Transit, end: Transit) -> bool:
        """Whether its sender gets a note, such as a crash, during the flight."""
        notes = (note for note in self._notes if sent.step < note.step < end.step)
        return any(note.party == sent.sender for note in notes)

    def _spans_a_row(self, sent: Transit, end: Transit) -> bool:
        """Whether another row happens during the flight, and not just at either end of it."""
        during_ms = range(sent.at_ms + SIMULTANEOUS_MS, end.at_ms - SIMULTANEOUS_MS + 1)
        return any(at_ms in during_ms for at_ms in self._row_times_ms)

    def _is_overtaken(self, sent: Transit, end: Transit) -> bool:
        """Whether a message that leaves later, on any link, ends sooner."""
        ends = (self._ends[other.id] for other in self._sent_meanwhile(sent, end))
        return any(sent.step < other.step < end.step for other in ends)

    def _precedes_a_request(self, sent: Transit, end: Transit) -> bool:
        """Whether a client sends something during the flight. Only clients have names as IDs."""
        return any(isinstance(other.sender, str) for other in self._sent_meanwhile(sent, end))

    def _crosses_a_message(self, sent: Transit, end: Transit) -> bool:
        """Whether a message in the opposite direction ends during the flight."""
        opposite = (sent.receiver, sent.sender)
        crossed = (other for other in self._ends.values() if other.link == opposite)
        return any(sent.step < other.step < end.step for other in crossed)

    def _sent_meanwhile(self, sent: Transit, end: Transit) -> list[Transit]:
        """The drawn messages that leave during the flight, and whose ends are known."""
        later = (other for other in self.departures if sent.step < other.step < end.step)
        return [other for other in later if other.id in self._ends]
