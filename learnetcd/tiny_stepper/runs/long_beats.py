"""Beats with an author's caption, each of which plays several rounds one after another."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise

from learnetcd.tiny_stepper.narration.beats.moment import Moment, Written
from learnetcd.tiny_stepper.runs.rounds import Round, round_of, with_changes_since
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.focus.nouns import (
    colored,
    element_looks,
    link_words,
    names_in_frame,
    names_on_board,
)
from learnetcd.view_model.model import Beat, Flight, Waypoint

ASIDES = ("fsync", "action", "wait")
"""The kinds of round with which a script ends, but which its caption is not about."""


def write_caption(moments: list[Moment], written: Written) -> None:
    """Make one round of the last steps of a run: those since the previous caption."""
    start = next((at + 1 for at in reversed(range(len(moments))) if moments[at].written), 0)
    assert start < len(moments), f"nothing has happened before {written.caption!r}"
    starts = [start]
    for number in range(start + 1, len(moments)):
        # An action is a round of its own, but here the fsync that follows belongs to it.
        if moments[number].round_start == number and moments[number].beat.kind != "fsync":
            starts.append(number)
    joined = partial(replace, round_start=start, ends_round=False, is_scripted=True)
    moments[start:] = map(joined, moments[start:])
    written = written._replace(starts=tuple(starts))
    moments[-1] = replace(moments[-1], ends_round=True, written=written)


def shown_round(moments: Sequence[Moment]) -> Round:
    """Like `round_of`, but a whole round of a scene has its caption."""
    written, first = moments[-1].written, moments[0].beat.last
    if written is None or written.starts[0] != first:
        return round_of(moments)
    if first == 0:
        return Round(first, moments[-1], with_caption(_still(moments[-1].beat), written.caption))
    bounds = [*(start - first for start in written.starts), len(moments)]
    rounds = [round_of(moments[start:end]) for start, end in pairwise(bounds)]
    _, main, told = next((one for one in rounds[::-1] if one.beat.kind not in ASIDES), rounds[-1])
    beat = _join([one.beat for one in rounds])
    if told.kind in ("timeout", "elected", "message"):  # a later fsync would take these away
        after = replace(beat.after, meters=told.after.meters, arrived=told.after.arrived)
        beat = replace(beat, after=after)
    beat = replace(beat, why=told.why, citation=told.citation, code=told.code, focus=told.focus)
    beat = replace(beat, kind=told.kind, topic=told.topic, label=told.label)
    if written.why:
        beat = replace(beat, why=written.why, citation="")
    return Round(first, main, with_caption(beat, written.caption))


def join_moments(moments: Sequence[Moment]) -> Beat:
    """The beat has the last round's caption, and the code of the edit if that ran."""
    beat = _join(list(_rounds(moments)))
    edited = [moment.edited_code for moment in moments if moment.edited_code]
    return replace(beat, code=edited[-1]) if edited else beat


def _still(beat: Beat) -> Beat:
    """The cluster on which a scene opens, without what has led to it."""
    frame = replace(beat.after, arrived=(), lost=())
    still = replace(beat, before=frame, ready=frame, after=frame, waypoints=(), flights=())
    still = replace(still, why="", citation="", label="", code=None, occurrences=())
    return replace(still, first=0, kind="start", focus=(), subjects=(), waited_ms=0)


def _join(rounds: Sequence[Beat]) -> Beat:
    waypoints = list(rounds[0].waypoints)
    for beat in rounds[1:]:
        before, ready = (replace(frame, messages=()) for frame in (beat.before, beat.ready))
        waypoints += [Waypoint(before, ready), *beat.waypoints]
    return replace(
        rounds[-1],
        first=rounds[0].first,
        before=rounds[0].before,
        ready=rounds[0].ready,
        after=with_changes_since(rounds[0].before, rounds[-1].after),
        waypoints=tuple(waypoints),
        flights=_flights(rounds),
        occurrences=tuple(item for beat in rounds for item in beat.occurrences),
    )


def with_caption(beat: Beat, text: str) -> Beat:
    """Give a beat an author's caption, and point out what that names."""
    if beat.board:
        caption = link_words(text, names_on_board(beat.board))
        subjects = with_context(beat.board, [*beat.subjects, *caption.elements])
    else:
        names = names_in_frame(beat.after, beat.subjects)
        caption = colored(link_words(text, names), element_looks(beat.after))
        subjects = tuple(caption.elements)
    return replace(beat, caption=caption, written_caption=text, subjects=subjects)


def _rounds(moments: Sequence[Moment]) -> Iterator[Beat]:
    start = 0
    for end, moment in enumerate(moments, 1):
        if moment.ends_round or end == len(moments):
            yield round_of(moments[start:end]).beat
            start = end


def _flights(rounds: Sequence[Beat]) -> tuple[Flight, ...]:
    """One flight for each message, from its first movement to its last."""
    total = sum(len(beat.hops) for beat in rounds)
    flights: dict[str, Flight] = {}
    played = 0
    for beat in rounds:
        hops = len(beat.hops)
        for flight in beat.flights:
            departs = (played + flight.departs * hops) / total
            arrives = (played + flight.arrives * hops) / total
            first = flights.get(flight.message.id, replace(flight, departs=departs))
            joined = replace(flight, start=first.start, departs=first.departs, arrives=arrives)
            flights[flight.message.id] = joined
        played += hops
    return tuple(flights.values())
