"""A beat of Inside, cut off after one box, which is lit and has its data."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.focus.boards import with_context
from learnetcd.view_model.inside import HTTP, NOT_SYNCED, RAFT, RESULT, STORE, WAL, stage_id
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import Board, BoardRow, Card, Item, Text, Tile


def with_lit_box(beat: Beat, boxes: Sequence[TracedStage], data: str, *, is_cut: bool) -> Beat:
    """Light the last of the beat's boxes so far. If `is_cut`, its board has later ones to hide."""
    assert beat.board is not None
    before = _board_before(beat, boxes)
    board = _settled(_board_until(before, beat.board, boxes) if is_cut else beat.board, boxes)
    lit = _lit_tiles(board, boxes[-1])
    rows = {row.id for row in board.rows}
    arrows = [arrow.id for arrow in board.arrows if arrow.target in lit]
    arrows += [arrow.id for arrow in board.arrows if arrow.source in lit and arrow.target in rows]
    subjects = {*with_context(board, lit), *arrows}
    return replace(
        beat,
        board=_with_data(board, lit[-1], data),
        board_before=_settled(_board_until(before, beat.board, boxes[:-1]), boxes),
        subjects=tuple(part.id for part in board.parts if part.id in subjects),
    )


def _lit_tiles(board: Board, box: TracedStage) -> list[str]:
    """The box, and then what it has sent."""
    row = next((tile.row for tile in board.tiles if tile.id == box.tile), "")
    sent = {"respond": RESULT, "fsync": stage_id(row, "ack")}.get(box.name)
    return [box.tile, *(tile.id for tile in board.tiles if tile.id == sent)]


def _settled(board: Board, boxes: Sequence[TracedStage]) -> Board:
    """The board without the boxes that are only in progress, unless a fault holds them up."""
    reached = {box.tile for box in boxes}
    for arrow in reversed(board.arrows):  # a read's `ask` is still in progress at its `confirm`
        if arrow.target in reached:
            reached.add(arrow.source)
    has_fault = any(text.tone == "bad" for row in board.rows for text in row.texts)
    peers = {row.id for row in board.rows if row.card}  # or their messages would vanish
    tiles = []
    for tile in board.tiles:
        is_in_progress = (tile.tone, tile.style) == ("active", "outline")
        if is_in_progress and tile.id in reached:
            tiles.append(replace(tile, style="filled"))
        elif has_fault or tile.row in peers or not is_in_progress:
            tiles.append(tile)
    rows = (replace(row, evidence=()) for row in board.rows)
    settled = build_board(board.axis, board.columns, [*rows, *tiles, *board.arrows])
    return replace(settled, request=board.request)


def _with_data(board: Board, lit: str, data: str) -> Board:
    """Put data next to a tile, in its color."""
    tile = next((tile for tile in board.tiles if tile.id == lit), None)
    if tile is None or not data:
        return board
    notes = (Text(data, tile.tone, "code"),)
    rows = (replace(row, notes=notes) if row.id == tile.row else row for row in board.rows)
    return replace(board, rows=tuple(rows))


def _board_before(beat: Beat, boxes: Sequence[TracedStage]) -> Board:
    """The previous beat's board, or a substitute if that was about another request."""
    assert beat.board is not None
    if beat.board_before and beat.board_before.request == beat.board.request:
        return beat.board_before
    board = _before_request(beat.board)
    if any(box.name == "receive" for box in boxes):
        return board
    # The server has held the request since an earlier beat.
    rows = (_with_request(row, board.rows[0]) if row.id == HTTP else row for row in board.rows)
    return replace(board, rows=tuple(rows))


def _board_until(before: Board, after: Board, boxes: Sequence[TracedStage]) -> Board:
    """The previous beat's board, with some of this beat's tiles."""
    ids = {box.tile for box in boxes} | {RESULT for box in boxes if box.name == "respond"}
    ids |= _acks_of(after, ids)
    tiles = [tile for tile in after.tiles if tile.id in ids]
    remaining = {tile.id for tile in after.tiles}
    commits = {stage_id(row.id, "commit") for row in after.rows} & remaining
    if commits - ids - {tile.id for tile in before.tiles}:  # an ack stays until it is counted
        remaining |= _acks_of(before, remaining)
    earlier = [tile for tile in before.tiles if tile.id in remaining or not boxes]
    rows = _rows_until(before, after, tiles)
    # A message in flight ends at a row, and is there as soon as the box that has sent it.
    row_ids = {row.id for row in after.rows}
    arrows = [arrow for arrow in before.arrows if arrow.target not in row_ids or not boxes]
    arrows += [arrow for arrow in after.arrows if arrow.target in ids | row_ids]
    if boxes and boxes[-1].name == "confirm":  # the leader has the answer, a box before it acts
        answers = (arrow for arrow in after.arrows if arrow.source == boxes[-1].tile)
        arrows += [replace(arrow, target=stage_id(RAFT, "ask")) for arrow in answers]
    board = build_board(after.axis, after.columns, [*rows, *earlier, *tiles, *arrows])
    return replace(board, request=after.request)


def _rows_until(before: Board, after: Board, tiles: Collection[Tile]) -> list[BoardRow]:
    """A part changes only once the request has reached it."""
    reached = {tile.row for tile in tiles}
    ids = {tile.id for tile in tiles}
    changed = {row.id: replace(row, notes=()) for row in after.rows if row.id in reached}
    if HTTP in changed and RESULT not in ids:
        changed[HTTP] = _with_request(changed[HTTP], client=after.rows[0])
    if WAL in changed:  # a follower's Raft has no box for receiving the entry
        raft = changed.get(RAFT) or next(row for row in before.rows if row.id == RAFT)
        changed[RAFT] = _with_entry(replace(raft, notes=()), wal=changed[WAL])
    elif stage_id(RAFT, "append") in ids:
        changed[WAL] = _before_fsync(next(row for row in after.rows if row.id == WAL))
    # A peer moves on without the request, so only a box that is still hidden holds it back.
    held_back = {tile.row for tile in after.tiles if tile not in (*before.tiles, *tiles)}
    peers = (row for row in after.rows[1:] if row.card and row.id not in held_back)
    changed = {row.id: row for row in peers} | changed
    client, *others = (changed.get(row.id, row) for row in before.rows)
    if tiles and _is_waiting(client):  # the previous beat's card has the time of that beat
        client = after.rows[0] if _is_waiting(after.rows[0]) else _as_waiting(client)
    return [client, *others]


def _is_waiting(client: BoardRow) -> bool:
    return client.card is not None and client.card.lines[-1].tone == "active"


def _as_waiting(client: BoardRow) -> BoardRow:
    assert client.card is not None
    return replace(client, card=Card((client.card.lines[0], Text("waiting", "active"))))


def _before_fsync(wal: BoardRow) -> BoardRow:
    """The step that appends an entry also writes it to the WAL."""
    holds = wal.holds
    if holds and any(item.is_own for item in holds.items):
        items = (replace(item, tone="active") if item.is_own else item for item in holds.items)
        holds = replace(holds, items=tuple(items), remark=NOT_SYNCED)
    return replace(wal, notes=(), holds=holds)


def _acks_of(board: Board, tiles: Collection[str]) -> set[str]:
    return {stage_id(tile.row, "ack") for tile in board.tiles if tile.id in tiles}


def _before_request(board: Board) -> Board:
    """The rows alone, with a client that waits."""
    client, *others = map(_without_request, board.rows)
    return replace(board, rows=(_as_waiting(client), *others), tiles=(), arrows=())


def _without_request(row: BoardRow) -> BoardRow:
    """One step receives a write and appends it, but the first box must not show the entry."""
    holds = row.holds
    if holds and row.id != STORE and any(item.is_own for item in holds.items):
        others = tuple(item for item in holds.items if not item.is_own)
        holds = replace(holds, items=others, remark=None)
    return replace(row, notes=(), holds=holds)


def _with_entry(raft: BoardRow, wal: BoardRow) -> BoardRow:
    """The request's entry is in the log by the time that it is in the WAL."""
    if not (raft.holds and wal.holds) or any(item.is_own for item in raft.holds.items):
        return raft
    own = (item for item in wal.holds.items if item.is_own and item.tone != "muted")
    items = (*raft.holds.items, *(replace(item, tone="active") for item in own))
    return replace(raft, holds=replace(raft.holds, items=items))


def _with_request(server: BoardRow, client: BoardRow) -> BoardRow:
    """One step may serve a whole request, but the server holds it until the last box."""
    holds = _without_request(server).holds
    assert holds is not None
    request = Item(client.texts[0].text, "active", is_own=True)
    return replace(server, holds=replace(holds, items=(*holds.items, request)))
