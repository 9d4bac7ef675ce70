"""Join the steps of a tiny run into one beat, which plays them round by round."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.runs.rounds import round_of, with_changes_since
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.focus.nouns import (
    colored,
    element_looks,
    link_words,
    names_in_frame,
    names_on_board,
)
from learnetcd.view_model.model import Beat, Flight, Waypoint


def join_moments(moments: Sequence[Moment]) -> Beat:
    """The beat has the last round's caption, and the code of the edit if that ran."""
    rounds = list(_rounds(moments))
    waypoints = list(rounds[0].waypoints)
    for beat in rounds[1:]:
        before, ready = (replace(frame, messages=()) for frame in (beat.before, beat.ready))
        waypoints += [Waypoint(before, ready), *beat.waypoints]
    edited = [moment.edited_code for moment in moments if moment.edited_code]
    return replace(
        rounds[-1],
        first=rounds[0].first,
        before=rounds[0].before,
        ready=rounds[0].ready,
        after=with_changes_since(rounds[0].before, rounds[-1].after),
        waypoints=tuple(waypoints),
        flights=_flights(rounds),
        occurrences=tuple(item for beat in rounds for item in beat.occurrences),
        code=edited[-1] if edited else rounds[-1].code,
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
