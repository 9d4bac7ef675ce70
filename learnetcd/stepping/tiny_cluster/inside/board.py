"""Inside's board for one beat. It shows a single moment, with the roles of that moment."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from learnetcd.stepping.tiny_cluster.client import Request
from learnetcd.stepping.tiny_cluster.inside.parts import rows
from learnetcd.stepping.tiny_cluster.inside.route import (
    Route,
    is_answered,
    latest_request,
    steps_of,
)
from learnetcd.stepping.tiny_cluster.moment import Moment
from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.inside import COLUMNS
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board


def with_inside(
    beat: Beat, moments: Sequence[Moment], member: str, outline: TaskOutline | None = None
) -> Beat:
    """Give a beat the board of the last of these moments, and light the boxes that are new.

    With an outline, the board goes only as far as its selected call.
    """
    before = draw(moments[: beat.first] or moments, member)
    board = before
    if outline is None:
        board = draw(moments, member)
    elif outline.selected.has_changed:
        board = draw(_until_call(moments, outline), member)
        if _is_in_store(outline, outline.position):  # the commit has been lit by an earlier call
            before = draw(_before_applying(moments, outline.member), member)
    new = [tile.id for tile in board.tiles if tile not in before.tiles]
    arrows = [arrow.id for arrow in board.arrows if arrow.target in new]
    subjects = (*with_context(board, new), *arrows)
    return replace(beat, board=board, board_before=before, subjects=subjects)


def draw(moments: Sequence[Moment], member: str = "") -> Board:
    """Draw a member, by default the one with the latest request, or else the leader."""
    now = moments[-1]
    request = latest_request(now, member)
    route = _route_of(request, moments) if request else None
    if route is None:
        request = None
        route = Route(member or now.leader or next(iter(now.states)), now)
    columns = ("",) * max(len(COLUMNS), len(route.tiles))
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
    if not all(moment.states[request.name].is_up for moment in since):
        is_lost = not (is_answered(request) or now.states[request.name].is_up)
        return route if is_lost else None
    route.follow(request, since)
    if route.has_roles_of(now):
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
    state = replace(now.states[member], store=old.store, applied_index=old.applied_index)
    return [*earlier, replace(now, states={**now.states, member: state})]
