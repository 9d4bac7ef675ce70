"""The subjects of a board: the parts that are drawn at full strength while the rest recedes.

One rule serves every picture. A beat is about what it added or changed, and about the rows and
tiles that those parts touch. Where the evidence is something that did not change, such as a stale
belief, the picture lists it in `Board.subjects` itself.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from dataclasses import replace

from learnetcd.stage.board import Arrow, Board, ColumnBand, Line, Marker, Row, Tile
from learnetcd.stage.model import Beat
from learnetcd.stage.sentence import Sentence

Part = Row | Tile | Line | ColumnBand | Marker | Arrow


def with_boards(beat: Beat, before: Board | None, after: Board | None) -> Beat:
    """Show a beat as the change from one board to the next."""
    assert before is not None
    assert after is not None
    old = {part.id: _news(part, before) for part in _parts(before)}
    changed = (part.id for part in _parts(after) if _news(part, after) != old.get(part.id))
    named = Sentence(beat.caption).elements
    subjects = with_context(after, (*after.subjects, *changed, *named))
    return replace(beat, flights=(), board=after, board_before=before, subjects=subjects)


def with_context(board: Board, ids: Iterable[str]) -> tuple[str, ...]:
    """These parts, the ends of those that are arrows, and the rows that they are on."""
    found = set(ids)
    found |= {end for a in board.arrows if a.id in found for end in (a.source, a.target)}
    on_rows: tuple[Tile | Line | Marker, ...] = (*board.tiles, *board.lines, *board.markers)
    found |= {part.row for part in on_rows if part.id in found}
    return tuple(part.id for part in _parts(board) if part.id in found)


def _parts(board: Board) -> tuple[Part, ...]:
    return (*board.rows, *board.tiles, *board.lines, *board.bands, *board.markers, *board.arrows)


def _news(part: Part, board: Board) -> Hashable:
    """What a part says. It is no news that it has scrolled, faded or been superseded."""
    match part:
        case Row(card=card, notes=notes):
            lines = (*(card.lines if card else ()), *notes)
            return tuple(line.text for line in lines if line.tone != "muted") or None
        case Tile():
            return part.text, part.tone == "bad", part.tone == "active", part.style == "dashed"
        case Line(is_cursor=True) | ColumnBand(style="hatched" | "framed"):
            return board.columns[max(0, part.last)]
        case Marker():
            return part.label, board.columns[part.column]
        case Arrow():
            return (part.source, part.target) if part.tone != "muted" else None
    return None
