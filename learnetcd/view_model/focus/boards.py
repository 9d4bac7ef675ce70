"""The subjects of a board: the parts that are drawn with a heavy outline.

One rule serves every picture: a beat is about the parts that say something new, and those that its
caption names. They bring their context with them, such as the row of a tile. Evidence that did not
change, such as the version that makes a belief stale, comes in through `BoardRow.evidence`.
"""

from collections.abc import Hashable, Iterable
from dataclasses import replace

from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import (
    Board,
    BoardArrow,
    BoardRow,
    ColumnBand,
    Line,
    Marker,
    Part,
    Tile,
)
from learnetcd.view_model.model.sentence import Noun, Sentence


def with_boards(beat: Beat, before: Board, after: Board) -> Beat:
    """Show a beat as the change from one board to the next."""
    after = replace(after, rows=tuple(_with_refill(row, before) for row in after.rows))
    caption = Sentence(*(_link_to_board(part, after) for part in beat.sentence))
    known = {part.id: _facts(part, before) for part in before.parts}
    if after.request > before.request:  # its boxes look like those of the previous request
        known |= {tile.id: set() for tile in after.tiles}
    changed = [part.id for part in after.parts if _facts(part, after) - known.get(part.id, set())]
    ids = [*after.subjects, *changed, *caption.elements]
    if not ids:  # only time has passed, which shows on the countdowns
        ids = [row.id for row in after.rows if row.card and row.card.ring]
    subjects = with_context(after, ids)
    return replace(beat, caption=caption, board=after, board_before=before, subjects=subjects)


def with_context(board: Board, ids: Iterable[str]) -> tuple[str, ...]:
    """These parts, their arrows' ends, their rows, the rows' evidence, and what joins them."""
    subjects = set(ids)
    for arrow in [arrow for arrow in board.arrows if arrow.id in subjects]:
        subjects |= {arrow.source, arrow.target}
    subjects |= _rows_of(board, subjects)
    for row in [row for row in board.rows if row.id in subjects]:
        subjects.update(row.evidence)
    subjects |= {line.id for line in board.lines if line.is_cursor and line.row in subjects}
    subjects |= {arrow.id for arrow in board.arrows if {arrow.source, arrow.target} <= subjects}
    subjects |= _markers_on_tiles(board, subjects)
    subjects |= _rows_of(board, subjects)
    return tuple(part.id for part in board.parts if part.id in subjects)


def _rows_of(board: Board, ids: set[str]) -> set[str]:
    """The rows that hold any of these parts."""
    on_rows = [part for part in board.parts if isinstance(part, Tile | Line | Marker)]
    return {part.row for part in on_rows if part.id in ids}


def _markers_on_tiles(board: Board, ids: set[str]) -> set[str]:
    """The dots and crosses that lie on any of these tiles."""
    cells: set[tuple[str, int]] = set()
    for tile in board.tiles:
        if tile.id in ids:
            cells |= {(tile.row, column) for column in range(tile.first, tile.last + 1)}
    markers = [marker for marker in board.markers if marker.style != "divider"]
    return {marker.id for marker in markers if (marker.row, marker.column) in cells}


def _facts(part: Part, board: Board) -> set[Hashable]:
    """What a part says. It says nothing new when it scrolls, fades or is superseded."""
    match part:
        case BoardRow():
            return {line.text for line in part.texts if line.tone != "muted"}
        case Tile(text=text, tone=tone, style=style):
            emphasis = {tone, style} - {"muted", "outline", "dashed"}
            return {("text", text), *emphasis}
        case ColumnBand(style="hatched" | "framed"):
            return {board.columns[part.last]}
        case Marker():
            return {(part.label, board.columns[part.column])}
        case BoardArrow() if part.tone != "muted":
            return {(part.source, part.target)}
    return set()


def _with_refill(row: BoardRow, before: Board) -> BoardRow:
    """If a row's countdown has gone up in this beat, mark on its ring where it was before."""
    if row.card is None or row.card.ring is None:
        return row
    old_rings = {other.id: other.card.ring for other in before.rows if other.card}
    old = old_rings.get(row.id)
    if old is None or old.fraction >= row.card.ring.fraction:
        return row
    ring = replace(row.card.ring, was=old.fraction)
    return replace(row, card=replace(row.card, ring=ring))


def _link_to_board(part: str | Noun, board: Board) -> str | Noun:
    """Keep a noun's links to the parts on this board. If it has none, it becomes plain text."""
    if isinstance(part, str):
        return part
    elements = tuple(other.id for other in board.parts if other.id in part.elements)
    return replace(part, elements=elements) if elements else part.text
