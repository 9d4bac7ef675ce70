"""The key to the symbols on a board. Paper has no help to ask for, so a figure explains them all.

What a color means depends on the kind of board, which its axis reveals: green is a committed entry
in a log, but the current version in a store.
"""

from collections.abc import Iterator

from learnetcd.stepping.stage.pictures.kubernetes.cards import CACHE_ROW
from learnetcd.view_model.inside import RAFT, stage_id
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import (
    RECORD_AXIS,
    RESOURCE_VERSION_AXIS,
    REVISION_AXIS,
    TIME_AXIS,
    Board,
)
from learnetcd.view_model.pictures import AXIS as LOG_AXIS
from learnetcd.views.figures.images.colors import COMMITTED, DIM, ENTRY, INK, WHITE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.glosses import Gloss, entry_glosses
from learnetcd.views.figures.sequence.shapes import line, rectangle
from learnetcd.views.figures.svg import Markup, element

Key = Iterator[tuple[str, Markup]]
"""Some symbols, each after its meaning. A remark has an empty symbol."""

SAMPLE = PixelBox(0, 0, 10, 7)
VERSION_AXES = (REVISION_AXIS, RESOURCE_VERSION_AXIS)
PART_GLOSSES = {
    stage_id(RAFT, "catch up"): Gloss.CATCH_UP,
    CACHE_ROW: Gloss.WATCH_CACHE,
    "consistent index": Gloss.CONSISTENT_INDEX,
}
"""By the ID of a part."""


def board_glosses(board: Board) -> Iterator[Gloss]:
    """The glosses for the labels on a board."""
    yield from (PART_GLOSSES[part.id] for part in board.parts if part.id in PART_GLOSSES)
    for tile in board.tiles:
        yield from entry_glosses(tile.text)
    if any(row.shows_image for row in board.rows):
        yield Gloss.DEPLOYMENT
    if board.axis in VERSION_AXES and any(band.style == "hatched" for band in board.bands):
        yield Gloss.COMPACTED
    if board.axis == RECORD_AXIS:
        if board.markers:
            yield Gloss.QUOTA
        if any(Label(label).verb == "compact" for label in board.labels):
            yield Gloss.RECORD_NUMBER


def board_key(board: Board) -> Key:
    """The symbols on a board."""
    yield from _colors(board)
    if any(tile.style == "dashed" and tile.verb != "ack" for tile in board.tiles):
        yield "no longer stored", rectangle(SAMPLE, WHITE, DIM, stroke_dasharray="2 1.5")
    yield from _cursors_and_dots(board)
    yield from _rings(board)
    if _has_empty_column(board):
        yield "an empty column is a write to a key that is not drawn", Markup()


def _colors(board: Board) -> Key:
    if board.axis == LOG_AXIS:
        yield from _log_colors(board)
    elif board.is_map:
        yield from _request_colors(board)
    elif board.axis == TIME_AXIS:
        yield "the key's current value", rectangle(SAMPLE, WHITE, COMMITTED)
        yield "a request under way", rectangle(SAMPLE, WHITE, ENTRY)
        yield "a request, from sending to response", rectangle(SAMPLE, COMMITTED)
        if board.arrows:
            yield "an arrow leads from an old value to the read that returned it", Markup()
    elif board.axis in (*VERSION_AXES, RECORD_AXIS):
        yield "current version", rectangle(SAMPLE, COMMITTED)
        yield "earlier version", rectangle(SAMPLE, WHITE, COMMITTED)


def _log_colors(board: Board) -> Key:
    yield "known to be committed", rectangle(SAMPLE, COMMITTED)
    yield "not known yet, or not since a crash", rectangle(SAMPLE, ENTRY)
    yield "hollow: not on disk, or the store in memory", rectangle(SAMPLE, WHITE, INK)
    rows_with_entries = {tile.row for tile in board.tiles if tile.first == tile.last}
    if rows_with_entries & {row.id for row in board.rows if row.card}:
        yield "beside a member: its log", Markup()


def _request_colors(board: Board) -> Key:
    yield "done", rectangle(SAMPLE, ENTRY)
    if any((tile.tone, tile.style) == ("active", "outline") for tile in board.tiles):
        yield "under way", rectangle(SAMPLE, WHITE, ENTRY)
    if any(tile.tone == "good" for tile in board.tiles):
        yield "done, and committed", rectangle(SAMPLE, COMMITTED)
    rows = {row.id for row in board.rows}
    if any(arrow.target in rows for arrow in board.arrows):
        yield "a dashed arrow is a message in flight", Markup()
    yield "boxes with the same number happen in parallel", Markup()
    yield "✓: a committed entry", Markup()


def _cursors_and_dots(board: Board) -> Key:
    with_cursors = {cursor.row for cursor in board.lines if cursor.is_cursor}
    symbol = Markup(line((-5, 0), (5, 0), INK, 2) + line((5, -3.5), (5, 3.5), INK, 2))
    for row in (row for row in board.rows if row.id in with_cursors):
        if board.axis == LOG_AXIS:
            yield "acknowledged up to here", symbol
        else:
            yield "watched up to here" if row.card else "applied up to here", symbol
    for marker in (marker for marker in board.markers if marker.style == "dot"):
        meaning = "an event arrives" if marker.row in with_cursors else "the request takes effect"
        yield meaning, element("circle", cx=2, r=3, fill=DIM)


def _rings(board: Board) -> Key:
    for ring in (row.card.ring for row in board.rows if row.card and row.card.ring):
        if ring.measures == "time":
            yield "time left", element("circle", cx=2, r=3, fill="none", stroke=ENTRY)
        if ring.measures == "stopped-time":
            yield "?: no leader is counting down", Markup()
        if ring.measures == "amount":
            yield "a ring shows a share, such as that of the quota in use", Markup()
        elif ring.was is not None:
            yield "a tick on a ring: the time left just before it was reset", Markup()


def _has_empty_column(board: Board) -> bool:
    """Whether some revision up to the present one has no tile."""
    used = {tile.first for tile in board.tiles}
    if board.axis not in VERSION_AXES or not used:
        return False
    present = max(filter(board.is_present, range(len(board.columns))), default=0)
    return not used.issuperset(range(min(used), present + 1))
