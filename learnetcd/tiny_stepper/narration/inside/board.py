"""Inside's board for one beat. It shows a single moment, with the roles of that moment."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.inside.parts import rows
from learnetcd.tiny_stepper.narration.inside.recovery import (
    recovery_route,
    recovery_start,
    snapshot_route,
)
from learnetcd.tiny_stepper.narration.inside.route import (
    Route,
    is_answered,
    latest_request,
    steps_of,
)
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.facts.routes import turned, without_past_steps
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.inside import COLUMNS
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board

MAX_FOLLOWED = 3
"""Finding a request's route takes time, so only the latest ones are compared."""


def with_inside(
    beat: Beat, moments: Sequence[Moment], member: str, outline: TaskOutline | None = None
) -> Beat:
    """Give a beat the board of the last of these moments, and light the boxes that are new.

    Without a `member`, it shows the one that the caption is about. With an outline, the board
    goes only as far as its selected call.
    """
    request = _current_request(moments, member, beat.first)
    if unrequested := _without_request(beat, moments, member, request):
        return unrequested
    draw = partial(_draw, member=member, request_id=request.id if request else 0)
    earlier = moments[: beat.first] or moments
    before = draw(moments if member and member not in earlier[-1].states else earlier)
    board = before
    if outline is None:
        board = draw(moments)
    elif outline.selected.has_changed:
        board = draw(_until_call(moments, outline))
        if _is_in_store(outline, outline.position):  # the commit has been lit by an earlier call
            before = draw(_before_applying(moments, outline.member))
    beat = _with_boards(beat, before, board)
    if request and request.response.state != "waiting":
        is_over = steps_of(request, moments)[-1] < beat.first
        beat = without_past_steps(beat) if is_over else beat
    # A scene stays inside the member that has the request.
    if member or beat.written_caption or not beat.focus or board.member in beat.focus:
        return beat
    name = list(moments[-1].states)[beat.focus[0] - 1]
    has_effect = outline is None or outline.selected.has_changed
    shown = moments if has_effect else moments[: beat.first] or moments
    own = _current_request(moments, name, beat.first)
    is_waiting = own is not None and own.response.state == "waiting"
    return turned(beat, _draw(shown, name, own.id if own and is_waiting else 0))


def _with_boards(beat: Beat, before: Board, board: Board) -> Beat:
    new = [tile.id for tile in board.tiles if tile not in before.tiles]
    arrows = [arrow.id for arrow in board.arrows if arrow.target in new]
    subjects = (*with_context(board, new), *arrows)
    return replace(beat, board=board, board_before=before, subjects=subjects)


def _without_request(
    beat: Beat, moments: Sequence[Moment], member: str, request: Request | None
) -> Beat | None:
    """Show a recovery or a snapshot that the beat concerns, unless it belongs to a request."""
    names = list(moments[-1].states)
    concerned = [names[id_ - 1] for id_ in beat.focus[:1]]
    earlier = moments[: beat.first] or moments
    is_open = request is not None and steps_of(request, moments)[-1] >= beat.first
    if not is_open:
        concerned += (names[message.receiver - 1] for message in beat.after.messages)
        if earlier[-1].states == moments[-1].states:  # nothing else is worth the picture
            concerned += names
    for name in [member] if member else concerned:
        start = recovery_start(moments, name, beat.first)
        if start is not None and not (is_open and request and request.name == name):
            before = Route(name, earlier[-1])
            if start < len(earlier):
                before = recovery_route(earlier, name, start)
            route = recovery_route(moments, name, start)
        elif not is_open and (snapshot := snapshot_route(moments, name, beat.first)):
            before = Route(name, earlier[-1])
            route = snapshot
        else:
            continue
        board = replace(_board(moments[-1], route, None), is_recovery=start is not None)
        return _with_boards(beat, _board(earlier[-1], before, None), board)
    return None


def _current_request(moments: Sequence[Moment], member: str, since: int) -> Request | None:
    """Of the requests that are open at a step or later, the one that has moved last."""
    now = moments[-1]
    earlier = moments[since - 1].requests if since else ()
    ended = {sent.id for sent in earlier if sent.response.state != "waiting"}
    sent = (sent for sent in now.requests if member in ("", sent.name) and sent.id not in ended)
    requests = [request for request in sent if request.verb != "watch"][-MAX_FOLLOWED:]
    if len(requests) < 2:
        return requests[0] if requests else latest_request(now, member)

    def last_move(request: Request) -> int:
        route = _route_of(request, moments)
        steps = route.changed_in.values() if route else ()
        return max([steps_of(request, moments).start, *steps])

    return max(requests, key=last_move)


def _draw(moments: Sequence[Moment], member: str, request_id: int) -> Board:
    """Draw a member, by default the request's, or else the leader."""
    now = moments[-1]
    request = next((sent for sent in now.requests if sent.id == request_id), None)
    route = _route_of(request, moments) if request else None
    if route is None:
        request = None
        route = Route(member or now.leader or next(iter(now.states)), now)
    return _board(now, route, request)


def _board(now: Moment, route: Route, request: Request | None) -> Board:
    columns = ("",) * max(len(COLUMNS), len(route.tiles) + 1)
    board = build_board(
        "", columns, [*rows(now, route, request), *route.tiles.values(), *route.arrows]
    )
    return replace(board, request=request.id if request else 0)


def _route_of(request: Request, moments: Sequence[Moment]) -> Route | None:
    """None if the request is over, and only a replay could show it with the roles of its time."""
    now = moments[-1]
    steps = steps_of(request, moments)
    since = moments[steps.start :]
    route = Route(request.name, now)
    later = moments[steps.stop :]
    if any(moment.command.verb in ("restart", "snapshot") for moment in later):
        return None  # its result would pass for a current one
    if not all(moment.states[request.name].is_up for moment in since):
        is_lost = not (is_answered(request) or now.states[request.name].is_up)
        return route if is_lost else None
    route.follow(request, since)
    if route.has_roles_of(now):
        route.add_messages(now)
        route.omit_crashed_peers(now)
        return route
    if is_answered(request) and steps[-1] < len(moments) - 1:
        return None
    route.keep_only_own_part(now)
    return route


def _until_call(moments: Sequence[Moment], outline: TaskOutline) -> Sequence[Moment]:
    """One step both commits and applies, but the store changes only in a call of `store.py`."""
    later = range(outline.position + 1, len(outline.items))
    is_ahead = any(_is_in_store(outline, position) for position in later)
    return _before_applying(moments, outline.member) if is_ahead else moments


def _is_in_store(outline: TaskOutline, position: int) -> bool:
    return Path(outline.items[position].view().path).name == "store.py"


def _before_applying(moments: Sequence[Moment], member: str) -> Sequence[Moment]:
    """The same moments, but a member's store has not changed in the last."""
    if len(moments) < 2:
        return moments
    *earlier, now = moments
    old = earlier[-1].states[member]
    state = replace(
        now.states[member], store=old.store, keyspace=old.keyspace, applied_index=old.applied_index
    )
    return [*earlier, replace(now, states={**now.states, member: state})]
