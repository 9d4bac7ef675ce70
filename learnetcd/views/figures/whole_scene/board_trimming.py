"""Trimming: which rows of a board a panel keeps. A screen shows all, but a page has no room.

Every panel drops the cards that its step does not concern. A *brief* panel drops all rows that its
step does not concern, so the reader finds them in the panel above.

What remains is adapted to paper: entries lose their ticks, a watcher's line gets a gap where it has
missed events, and in a brief panel a card's text moves onto one line.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import NamedTuple

from learnetcd.view_model.labels import Label, join_labels
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    Board,
    BoardArrow,
    BoardRow,
    ColumnBand,
    Line,
    Part,
    Text,
    Tile,
)
from learnetcd.views.figures.sequence.mentions import mentions_name
from learnetcd.views.figures.sequence.steps import Step


class Panel(NamedTuple):
    """The board after a step."""

    step: Step
    board: Board
    previous: Beat

    @property
    def changed_parts(self) -> list[Part]:
        """The parts that have appeared or changed."""
        before = self.previous.board
        old = before.parts if before and before.request == self.board.request else ()
        return [part for part in self.board.parts if part not in old]

    @property
    def subjects(self) -> set[str]:
        """The IDs of the parts that its caption is about."""
        grouped = (row for row in self.board.rows if row.group)
        named = (row.id for row in grouped if mentions_name(row.label, self.step.caption))
        return {*self.step.beat.subjects, *named}


def trim(panel: Panel, *, is_brief: bool) -> Board:
    """Return a panel's board without the rows that it does not need."""
    board = panel.board
    if board.is_map:  # its parts keep their places
        return board
    wanted = _concerned_rows(panel, board)
    if not is_brief:
        wanted |= _rows_with_content(board)
    rows = tuple(row for row in board.rows if row.id in wanted) or board.rows
    if is_brief:
        rows = tuple(_on_one_line(row, board) for row in rows)
    return _with_only(rows, board)


def _concerned_rows(panel: Panel, board: Board) -> set[str]:
    """The IDs of the rows that the caption is about, or in which something comes or goes."""
    ids = panel.subjects | {part.id for part in panel.changed_parts}
    concerned = _rows_of([part for part in board.parts if part.id in ids], board)
    if before := panel.previous.board:
        remaining = {tile.id for tile in board.tiles}
        concerned |= {tile.row for tile in before.tiles if tile.id not in remaining}
    return concerned


def _rows_with_content(board: Board) -> set[str]:
    """The IDs of all rows but those that are only a card."""
    uncarded = {row.id for row in board.rows if not row.card or row.card.ring}
    return uncarded | {tile.row for tile in board.tiles} | {line.row for line in board.lines}


def _with_only(rows: tuple[BoardRow, ...], board: Board) -> Board:
    """The board with only these rows and the parts on them, adapted to paper."""
    kept = {row.id for row in rows}
    lines = (line for line in board.lines if line.row in kept)
    return replace(
        board,
        rows=rows,
        tiles=tuple(_without_tick(tile) for tile in board.tiles if tile.row in kept),
        lines=tuple(part for line in lines for part in _with_gap(line, board)),
        markers=tuple(marker for marker in board.markers if marker.row in kept),
        arrows=tuple(arrow for arrow in board.arrows if _rows_of([arrow], board) <= kept),
    )


def _with_gap(line: Line, board: Board) -> Iterator[Line]:
    """Interrupt a watcher's line at the events that it has missed."""
    markers = [marker for marker in board.markers if marker.row == line.row]
    missed = [
        marker.column
        for marker in markers
        if marker.style == "cross" and marker.column <= line.last
    ]
    if not (line.is_cursor and missed):
        yield line
        return
    if any(marker.column < min(missed) for marker in markers):
        yield replace(line, id=f"{line.id} before", last=min(missed) - 1)
    yield replace(line, first=max(missed))


def _without_tick(tile: Tile) -> Tile:
    """Remove an entry's tick. Only some steps have it, so panels would seem to differ."""
    if not tile.text.endswith(COMMITTED_MARK):
        return tile
    words = tile.text.removesuffix(COMMITTED_MARK)
    return replace(tile, text=Label(words, verb=Label(tile.text).verb))


def _on_one_line(row: BoardRow, board: Board) -> BoardRow:
    """Move a card's text beside its title, if nothing else is there."""
    is_occupied = row.notes or board.end_columns(row) or board.lane_arrows(row)
    if not (row.card and row.card.lines) or row.card.ring or is_occupied:
        return row
    row_ids = {other.id for other in board.rows}
    may_be_crossed = any(arrow.target in row_ids for arrow in board.arrows)
    if may_be_crossed or row.card.tone == "muted":  # a muted card's lines are one sentence
        return row
    words = join_labels((line.text for line in row.card.lines), "; ")
    return replace(row, card=replace(row.card, lines=()), notes=(Text(words, row.card.tone),))


def _rows_of(parts: Collection[Part], board: Board) -> set[str]:
    """The IDs of the rows that some parts touch."""
    homes = {tile.id: tile.row for tile in board.tiles}
    rows: set[str] = set()
    for part in parts:
        match part:
            case BoardRow():
                rows.add(part.id)
            case BoardArrow():
                rows.update(homes.get(end, end) for end in (part.source, part.target))
            case ColumnBand():
                rows.update(
                    tile.row for tile in board.tiles if part.first <= tile.first <= part.last
                )
            case _:
                rows.add(part.row)
    return rows
