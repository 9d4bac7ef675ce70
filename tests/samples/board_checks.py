"""What every renderer may assume about a board, whichever picture drew it."""

from collections import Counter
from collections.abc import Iterator

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model.board import Board


def defects(board: Board) -> Iterator[str]:
    """Describe each duplicate ID, and each reference to a row, tile or column that is missing."""
    for part_id, uses in Counter(part.id for part in board.parts).items():
        if uses > 1:
            yield f"the ID {part_id!r} is used {uses} times"
    rows, width = {row.id for row in board.rows}, len(board.columns)
    for part in (*board.tiles, *board.lines, *board.markers):
        if part.row not in rows:
            yield f"{part.id!r} is on the missing row {part.row!r}"
    spans = [(part.id, part.first, part.last) for part in (*board.tiles, *board.bands)]
    spans += [(line.id, max(0, line.first), max(0, line.last)) for line in board.lines]
    spans += [(marker.id, marker.column, marker.column) for marker in board.markers]
    for part_id, first, last in spans:
        if not 0 <= first <= last < width:
            yield f"{part_id!r} covers the columns {first} to {last} of {width}"
    ends = rows | {tile.id for tile in board.tiles}
    for arrow in board.arrows:
        for end in {arrow.source, arrow.target} - ends:
            yield f"{arrow.id!r} ends at the missing {end!r}"
    for row in board.rows:
        if len(row.notes) > 3 or (row.card and len(row.card.lines) > 2):
            yield f"{row.id!r} has too many lines"
        if row.card and row.card.ring and not 0 <= row.card.ring.fraction <= 1:
            yield f"the ring of {row.id!r} is out of range"
    if not board.description:
        yield "it has no description for screen readers"


def defects_of_run(stage: Stage) -> list[str]:
    """The defects of every board of a run, in the picture that the stage is showing."""
    return [
        f"beat {number}: {defect}"
        for number, beat in enumerate(stage.beats())
        if beat.board
        for defect in defects(beat.board)
    ]
