"""Beats with an author's caption, each of which plays several rounds one after another."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain, pairwise

from learnetcd.tiny_stepper.narration.beats.moment import Moment, Written
from learnetcd.tiny_stepper.narration.captions.reasons import describe_edit
from learnetcd.tiny_stepper.runs.rounds import Round, merge, round_of, with_changes_since
from learnetcd.view_model.code import CodeView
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
    clients = tuple(request.client for request in moments[-1].requests)
    for number, moment in enumerate(moments):
        if moment.written:
            moments[number] = replace(moment, written=moment.written._replace(clients=clients))


def shown_round(moments: Sequence[Moment]) -> Round:
    """Like `round_of`, but a whole round of a scene has its caption."""
    written, first = moments[-1].written, moments[0].beat.last
    if written is None or written.starts[0] != first:
        return round_of(moments)
    if first == 0:
        main, beat = moments[-1], _still(moments[-1].beat)
    else:
        bounds = [*(start - first for start in written.starts), len(moments)]
        parts = [moments[start:end] for start, end in pairwise(bounds)]
        rounds = [round_of(part) for part in parts]
        _, main, told = _round_about(written, parts) or _last_event(rounds)
        beat = _with_evidence(_join([one.beat for one in rounds], told), main, moments)
    beat = replace(beat, caption=written.caption, written_caption=written.caption)
    if written.why:
        beat = replace(beat, why=written.why, citation="")
    elif main.edited_code:  # the scene itself says what it has changed
        beat = replace(
            beat, why=beat.why.replace(describe_edit(main.edited_code.function), "").strip()
        )
    return Round(first, main, beat)


def _round_about(written: Written, parts: Sequence[Sequence[Moment]]) -> Round | None:
    """The last step that has called a caption's function, with its round. A copy may lack that."""
    function = written.about
    if not function:
        return None
    steps = [(step, part) for part in reversed(parts) for step in reversed(part)]
    # If the picture shows one member, the caption is about that one, unless only others call it.
    shown = [
        (one, part) for one, part in steps if one.outline and one.outline.member == written.member
    ]
    helper = None  # a copy may have moved the function's work into one of its own
    for step, part, code in chain(_calls_in(shown), _calls_in(steps)):
        if code.function == function:
            return _round_with(code, step, part)
        if not helper and function in (caller.function for caller in code.callers[-1:]):
            helper = code, step, part
    return _round_with(*helper) if helper else None


def _calls_in(
    steps: Sequence[tuple[Moment, Sequence[Moment]]],
) -> Iterator[tuple[Moment, Sequence[Moment], CodeView]]:
    """Each step's own call, and then the others in their outlines."""
    yield from ((step, part, step.beat.code) for step, part in steps if step.beat.code)
    yield from ((step, part, code) for step, part in steps for code in _outlined_calls(step))


def _round_with(code: CodeView, step: Moment, part: Sequence[Moment]) -> Round:
    """A view with room for the tasks shows the outline's selected call, so that must agree."""
    beat = replace(merge(part, step), code=code)
    calls = _outlined_calls(step)
    alike = [at for at, call in enumerate(calls) if call.function == code.function]
    if alike and (outline := step.outline):
        position = max(alike, key=lambda at: (calls[at] == code, at == outline.position))
        step = replace(step, outline=replace(outline, position=position))
    return Round(part[0].beat.last, step, beat)


def _outlined_calls(step: Moment) -> list[CodeView]:
    return [item.view() for item in step.outline.items] if step.outline else []


def _last_event(rounds: Sequence[Round]) -> Round:
    return next((one for one in reversed(rounds) if one.beat.kind not in ASIDES), rounds[-1])


def _with_evidence(beat: Beat, main: Moment, moments: Sequence[Moment]) -> Beat:
    """Restore what each step has left out for its own caption, so that the author's can choose."""
    steps = [moment.beat for moment in moments]
    alike = (step for step in steps if (step.kind, step.topic) == (main.beat.kind, main.beat.topic))
    subjects = [*beat.subjects, *(subject for step in alike for subject in step.subjects)]
    sent = [flight for flight in beat.flights if flight.start == 0]
    kinds = {one.message.kind for one in sent if f"message-{one.message.id}" in subjects}
    traveling = (one.message for one in sent if one.fate == "travels")
    subjects += (f"message-{message.id}" for message in traveling if message.kind in kinds)

    # A count ends with its decision, and a step that is about a client has none of the copies.
    reads = (meter for moment in moments for meter in moment.meters if meter.kind == "read")
    decided = (meter for meter in (*reads, *main.meters) if meter.reached)
    meters = {meter.id: meter for meter in (*decided, *moments[-1].meters)}
    frames = [beat.before, *(step.after for step in steps)]
    copies = {one.id: one.copies for frame in frames for one in frame.members if one.copies}
    members = (
        replace(one, copies=copies.get(one.id)) if one.role == "leader" else one
        for one in beat.after.members
    )
    # Several losses on one link would only cover each other.
    lost = {(one.sender, one.receiver, one.kind): one for step in steps for one in step.after.lost}
    after = replace(
        beat.after,
        members=tuple(members),
        meters=tuple(meters.values()),
        lost=tuple(lost.values()),
        shows_client=any(step.after.shows_client for step in steps),
    )
    return replace(beat, after=after, subjects=tuple(dict.fromkeys(subjects)))


def join_moments(moments: Sequence[Moment]) -> Beat:
    """The beat has the last round's caption, and the code of the edit if that ran."""
    rounds = list(_rounds(moments))
    beat = _join(rounds, rounds[-1])
    edited = [moment.edited_code for moment in moments if moment.edited_code]
    return replace(beat, code=edited[-1]) if edited else beat


def _still(beat: Beat) -> Beat:
    """The cluster on which a scene opens, without what has led to it."""
    frame = replace(beat.after, arrived=(), lost=())
    still = replace(beat, before=frame, ready=frame, after=frame, waypoints=(), flights=())
    still = replace(still, why="", citation="", label="", code=None, occurrences=())
    return replace(still, first=0, kind="start", focus=(), subjects=(), waited_ms=0)


def _join(rounds: Sequence[Beat], told: Beat) -> Beat:
    """Play the rounds one after another, with the words and the code of one of them."""
    waypoints = list(rounds[0].waypoints)
    for beat in rounds[1:]:
        before, ready = (replace(frame, messages=()) for frame in (beat.before, beat.ready))
        waypoints += [Waypoint(before, ready), *beat.waypoints]
    return replace(
        told,
        first=rounds[0].first,
        last=rounds[-1].last,
        before=rounds[0].before,
        ready=rounds[0].ready,
        after=with_changes_since(rounds[0].before, rounds[-1].after),
        waypoints=tuple(waypoints),
        flights=_flights(rounds),
        occurrences=tuple(item for beat in rounds for item in beat.occurrences),
    )


def with_caption(beat: Beat, text: str) -> Beat:
    """Give a beat an author's caption, and point out only what that names."""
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
