"""What Inside keeps of a request's route, at another time or in another member.

A step keeps its ID and its number wherever it is drawn.
"""

from dataclasses import replace

from learnetcd.util.text import member_name
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.inside import RAFT, RESULT, WAL
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board, Card, Part, StepVerb, Text, Tile

LATE_STEPS: tuple[StepVerb, ...] = ("fsync", "save")
"""A response does not wait for these."""


def without_past_steps(beat: Beat) -> Beat:
    """A beat after its request has ended. Only the result stays, and steps that come late."""
    assert beat.board is not None
    before = beat.board_before or beat.board
    done = {tile.id for tile in before.tiles if tile.style == "filled"}
    late = {tile.id for tile in beat.board.tiles if tile.verb in LATE_STEPS} - done
    steps = (tile for tile in (*before.tiles, *beat.board.tiles) if tile.style != "dashed")
    past = {tile.id: tile.row for tile in steps if tile.id not in {*late, RESULT}}

    def present(board: Board) -> Board:
        tiles = (tile for tile in board.tiles if tile.id not in past)
        leading = (arrow for arrow in board.arrows if arrow.target not in (*past, RESULT))
        arrows = (replace(arrow, source=past.get(arrow.source, arrow.source)) for arrow in leading)
        built = build_board(board.axis, board.columns, [*board.rows, *tiles, *arrows])
        return replace(built, request=board.request)

    board = present(beat.board)
    subjects = with_context(board, beat.subjects)
    return replace(beat, board=board, board_before=present(before), subjects=subjects)


def turned(beat: Beat, other: Board) -> Beat:
    """A beat inside another member, given that member's own board."""
    assert beat.board is not None
    board = _seen_from(beat.board, other)
    subjects = beat.subjects if board.request == beat.board.request else ()
    steps = [part.id for part in board.parts if part.id in subjects and part not in board.rows]
    if beat.board.subjects:  # overlapping requests share their steps' IDs, so none seems new
        steps += [tile.id for tile in board.tiles if tile.row in (RAFT, WAL)]
    old = beat.board_before.arrows if beat.board_before else ()
    before = replace(board, arrows=tuple(arrow for arrow in board.arrows if arrow in old))
    return replace(beat, board=board, board_before=before, subjects=with_context(board, steps))


def _seen_from(board: Board, other: Board) -> Board:
    """Another member's board, with the route of `board` if that member has a part in it."""
    old, new = member_name(board.member), member_name(other.member)
    ends = {tile.row for tile in board.tiles} | {arrow.target for arrow in board.arrows}
    client = board.rows[0]
    if client.texts[0].style != "code" or (other.request and new not in ends):
        return other
    card = Card((client.texts[0], Text(f"sent to {old}", "muted")), "muted")
    rows = [replace(client, card=card), *(row for row in other.rows if row.member or row.holds)]
    if new not in ends:
        return build_board(other.axis, other.columns, rows)
    moved = {RAFT: old, WAL: old, new: RAFT}
    leads = {member_name(row.member) for row in rows if row.role == "leader"}
    tiles = []
    for tile in board.tiles:
        row = moved.get(tile.row, tile.row)
        if row == RAFT and tile.verb in ("fsync", "ack"):
            row = WAL
        if tile.row == new or _suits_a_peer(tile, is_leader=row in leads):
            tiles.append(replace(tile, row=row))
    known = {row.id for row in rows}
    arrows = (
        replace(
            arrow,
            source=moved.get(arrow.source, arrow.source),
            target=moved.get(arrow.target, arrow.target),
        )
        for arrow in board.arrows
    )
    parts: list[Part] = [*rows, *(tile for tile in tiles if tile.row in known), *arrows]
    return replace(build_board(other.axis, board.columns, parts), request=board.request)


def _suits_a_peer(tile: Tile, *, is_leader: bool) -> bool:
    """A peer shows only what it does for the other members."""
    if tile.verb in ("append", "commit"):
        return is_leader
    return tile.verb in ("forward", "fsync", "ack", "ask", "confirm")
