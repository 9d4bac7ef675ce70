"""What one press of Next shows in each picture: which steps, and how they are drawn.

A press takes a round, in Data a request, and in a scene the steps up to its next caption.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.data import with_data
from learnetcd.tiny_stepper.narration.beats.frames import client_of
from learnetcd.tiny_stepper.narration.beats.moment import Moment, Written
from learnetcd.tiny_stepper.narration.inside import with_inside
from learnetcd.tiny_stepper.runs.long_beats import shown_round, with_caption
from learnetcd.tiny_stepper.runs.request_rounds import ends_request, request_so_far
from learnetcd.tiny_stepper.runs.rounds import Round
from learnetcd.view_model.focus.author_notes import with_labels
from learnetcd.view_model.focus.hidden import without
from learnetcd.view_model.focus.logs import with_log_grid
from learnetcd.view_model.focus.order import with_focus
from learnetcd.view_model.focus.subjects import Focus, named_entries
from learnetcd.view_model.model import Beat, Frame, map_frames
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.view_model.pictures import DATA, INSIDE, LOGS, MEMORY, RAFT, REQUESTS

OK = "OK"


def ends_press(moments: Sequence[Moment], number: int, picture: str) -> bool:
    """Whether a press ends with a step. `moments` includes those that are recorded ahead."""
    moment = moments[number]
    if moment.is_scripted:
        is_left = not all(later.is_scripted for later in moments[number + 1 : number + 2])
        return moment.ends_round or is_left
    return ends_request(moments, number) if picture == DATA else moment.ends_round


def press_so_far(moments: Sequence[Moment], number: int, picture: str, since: int = 0) -> Round:
    """Merge the steps of the press that has led to a step, without any before `since`."""
    moment = moments[number]
    if picture == DATA and not moment.is_scripted:
        scripted = (at for at in range(number, since - 1, -1) if moments[at].is_scripted)
        return request_so_far(moments, number, next(scripted, since - 1) + 1)
    return shown_round(moments[max(since, moment.round_start) : number + 1])


def latest_caption(moments: Sequence[Moment]) -> Written | None:
    """The last caption that a scene has given to any of these steps."""
    return next((moment.written for moment in reversed(moments) if moment.written), None)


def in_picture(beat: Beat, moments: Sequence[Moment], picture: str, member: str = "") -> Beat:
    """Draw the beat that ends with the last of these moments. Some pictures show one member."""
    written = moments[-1].written if beat.written_caption else None
    if written and picture in (RAFT, LOGS):
        beat = _focused(without(beat, written.hides if picture == RAFT else ()), moments[-1])
    if picture == DATA:
        beat = with_data(beat, moments, member)
    elif picture == REQUESTS:
        from learnetcd.tiny_stepper.narration.beats import requests  # lazy: few runs show it

        beat = requests.with_requests(beat, moments)
    elif picture == INSIDE:
        beat = with_inside(beat, moments, member)
    elif picture == MEMORY:
        from learnetcd.tiny_stepper.narration.inside import memory  # lazy, as above

        beat = memory.with_memory(beat, moments, member)
    if written and written.labels and _is_scenes_view(beat, written, picture, member):
        beat = with_labels(beat, written.labels)
    if picture == LOGS:  # its rows take the members' labels
        beat = map_frames(beat, with_log_grid)
    if written is None:
        return beat
    if beat.board:
        beat = with_caption(beat, written.caption)
    return replace(beat, aside=written.note)


def _is_scenes_view(beat: Beat, written: Written, picture: str, member: str) -> bool:
    """A label such as "slow disk" would be false on another member's row, or on another board."""
    is_its_member = member == written.member or not (member and written.member)
    return beat.board is None or (picture == written.picture and is_its_member)


def _focused(beat: Beat, moment: Moment) -> Beat:
    """Show the evidence for an author's caption."""
    clients = [client_of(request) for request in moment.requests]
    entries = named_entries(beat, listed=())
    focus = Focus(entries=entries, is_written=True, recent_requests=lambda: clients)
    return _with_plain_ok(with_focus(beat, focus), moment)


def _with_plain_ok(beat: Beat, moment: Moment) -> Beat:
    """A scene is not about HTTP, so the response to a write is `OK` instead of `201 Created`."""
    writes = (one for one in moment.requests if one.verb == "put" and not one.v3)
    texts = {one.response.text for one in writes if one.response.state == "ok"}

    def on_cards(frame: Frame) -> Frame:
        cards = (
            replace(one, response=OK) if one.response in texts else one for one in frame.clients
        )
        return replace(frame, clients=tuple(cards))

    flights = (
        replace(one, message=replace(one.message, label=OK)) if one.message.detail in texts else one
        for one in beat.flights
    )
    occurrences = (
        one._replace(label=OK) if isinstance(one, Transit) and one.content.result in texts else one
        for one in beat.occurrences
    )
    beat = replace(beat, flights=tuple(flights), occurrences=tuple(occurrences))
    return map_frames(beat, on_cards)
