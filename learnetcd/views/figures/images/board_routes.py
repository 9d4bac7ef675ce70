"""The routes of a board's arrows in an image, and free places for the labels on a board."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from learnetcd.view_model.model.board import Board, BoardArrow, Marker
from learnetcd.views.figures.images.board_layout import (
    AXIS_Y,
    GUTTER,
    ON_PAPER,
    TILE_GAP,
    SvgBoardLayout,
    between,
    text_width,
)
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.svg import Point

LABEL_HEIGHT = 22


class Route(NamedTuple):
    """The corners of an arrow, from its source to its target."""

    arrow: BoardArrow
    points: tuple[Point, ...]
    is_dashed: bool = False


def route_arrows(board: Board, layout: SvgBoardLayout) -> list[Route]:
    """The routes of the arrows whose ends are both on the board."""
    if plan := layout.plan:
        wires = [(BoardArrow("", "", "", tone="muted"), points, False) for points in plan.roads]
        wires += [(BoardArrow(id_, "", ""), points, flies) for id_, points, flies in plan.arrows]
        return [
            Route(arrow, tuple((layout.plan_left + x, y) for x, y in points), is_dashed)
            for arrow, points, is_dashed in wires
        ]
    tiles = {tile.id: layout.tile(tile) for tile in board.tiles}
    known = tiles.keys() | layout.rows.keys()
    arrows = [arrow for arrow in board.arrows if {arrow.source, arrow.target} <= known]
    return [Route(arrow, tuple(_route(board, layout, arrow, tiles))) for arrow in arrows]


def _route(
    board: Board, layout: SvgBoardLayout, arrow: BoardArrow, tiles: dict[str, PixelBox]
) -> list[Point]:
    if arrow.source in layout.rows and arrow.target in layout.rows:
        return _route_between_rows(layout, arrow)
    if arrow.source in tiles and arrow.target in tiles:
        source = tiles[arrow.source]
        target = tiles[arrow.target]
        if layout.spacing is ON_PAPER and (detour := _detour(source, target, tiles.values())):
            return detour
        if arrow.starts_vertically:  # the opposite route ends vertically, so follow it backward
            return _route_between_tiles(target, source)[::-1]
        return _route_between_tiles(source, target)
    points = _route_tile_to_row(board, layout, arrow, tiles)
    return points if arrow.source in tiles else points[::-1]


def _detour(source: PixelBox, target: PixelBox, tiles: Iterable[PixelBox]) -> list[Point]:
    """Go around the right of any tiles that lie between two of one column."""
    straight = between(source.x - 1, source.y, source.x + 1, target.y)
    passed = [tile for tile in tiles if tile.overlaps(straight)]
    if target not in passed or len(passed) <= 2:
        return []
    x = max(tile.x + tile.width / 2 for tile in passed) + GUTTER
    start, end = (tile.x + tile.width / 2 for tile in (source, target))
    return [(start, source.y), (x, source.y), (x, target.y), (end + 2, target.y)]


def _route_between_rows(layout: SvgBoardLayout, arrow: BoardArrow) -> list[Point]:
    """Go from the head of one row into the gutter, and back to the head of the other."""
    start = layout.rows[arrow.source].lanes[arrow.id]
    end = layout.rows[arrow.target].lanes[arrow.id]
    near = layout.head_right + 2
    far = layout.head_right + GUTTER - 6
    return [(near, start), (far, start), (far, end), (near, end)]


def _route_between_tiles(source: PixelBox, target: PixelBox) -> list[Point]:
    """Go straight if the tiles are in line, or else sideways and then up or down."""
    right = 1 if target.x > source.x else -1
    down = 1 if target.y > source.y else -1
    side = source.x + right * source.width / 2
    top = target.y - down * (target.height / 2 + 2)
    if source.y == target.y:
        return [(side, source.y), (target.x - right * (target.width / 2 + 2), target.y)]
    if abs(source.x - target.x) < (source.width + target.width) / 2:
        x = min(source, target, key=lambda box: box.width).x
        return [(x, source.y + down * source.height / 2), (x, top)]
    return [(side, source.y), (target.x, source.y), (target.x, top)]


def _route_tile_to_row(
    board: Board, layout: SvgBoardLayout, arrow: BoardArrow, tiles: dict[str, PixelBox]
) -> list[Point]:
    """Go vertically from a tile to a row, and then left to the row's head or cursor."""
    if arrow.source in tiles:
        tile_id, row_id = arrow.source, arrow.target
    else:
        tile_id, row_id = arrow.target, arrow.source
    tile = tiles[tile_id]
    row = layout.rows[row_id]
    y = row.lanes.get(arrow.id, row.y)
    down = 1 if y > tile.y else -1
    siblings = board.tile_arrows(tile_id)
    spacing = min(16, tile.width / len(siblings))
    shift = spacing * (siblings.index(arrow) - (len(siblings) - 1) / 2)
    x = tile.x + shift
    edge = tile.y + down * (tile.height / 2 + 2)
    points = [(x, edge)]
    if any(between(x - 1, edge, x + 1, y).overlaps(other) for other in tiles.values()):
        x = tile.x + tile.width / 2 + TILE_GAP / 2  # around the tiles that are in its way
        bend = edge + down * 9
        points = [(x - 26, edge), (x - 26, bend), (x, bend)]
        if layout.spacing.padding < 9:  # there is no room between the rows
            points = [(tile.x + tile.width / 2, tile.y), (x, tile.y)]
    if not board.ends_at_cursor(arrow):
        return [*points, (x, y), (layout.head_right + 2, y)]
    last = max(line.last for line in board.lines if line.is_cursor and line.row == row_id)
    _, cursor = layout.span(0, last)
    if x > cursor + 20:
        return [*points, (x, y), (cursor + 2, y)]
    return [*points, (x, y - down * 7)]


def marker_x(marker: Marker, layout: SvgBoardLayout) -> float:
    """Return the middle of a marker's column, or the right edge for a divider."""
    left, right = layout.span(marker.column, marker.column)
    return right if marker.style == "divider" else (left + right) / 2


def place_labels(
    board: Board, layout: SvgBoardLayout, routes: Sequence[Route]
) -> dict[str, PixelBox]:
    """The place of the label of each band, marker and arrow, by ID: where it hides the least."""
    taken = [layout.tile(tile) for tile in board.tiles]
    taken += [box for row in layout.rows.values() for box in (row.head, row.notes) if box]
    taken.append(between(0, AXIS_Y - 8, layout.width, AXIS_Y + 8))
    strokes = {
        route.arrow.id: [_segment_box(start, end) for start, end in pairwise(route.points)]
        for route in routes
    }
    placed: dict[str, PixelBox] = {}
    for part, candidates in _labels_to_place(board, layout, routes):
        lines = [box for owner, boxes in strokes.items() if owner != part for box in boxes]
        if layout.spacing is ON_PAPER:  # a label would hide all of a short vertical arrow
            lines += (box for box in strokes.get(part, ()) if box.height > box.width)
        inside = [_keep_inside(box, layout.width) for box in candidates]
        placed[part] = _least_overlapping(inside, taken, lines)
        taken.append(placed[part])
    return placed


def _keep_inside(box: PixelBox, width: float) -> PixelBox:
    min_x = box.width / 2 + 4
    max_x = width - box.width / 2 - 4
    return box._replace(x=max(min_x, min(box.x, max_x)))


def _least_overlapping(
    candidates: list[PixelBox], shapes: list[PixelBox], lines: list[PixelBox]
) -> PixelBox:
    """Return the first candidate that covers the fewest shapes, and then the fewest lines."""

    def cost(box: PixelBox) -> tuple[int, int]:
        return sum(map(box.overlaps, shapes)), sum(map(box.overlaps, lines))

    return min(candidates, key=cost)


def _labels_to_place(
    board: Board, layout: SvgBoardLayout, routes: Sequence[Route]
) -> Iterator[tuple[str, Iterator[PixelBox]]]:
    """Yield the ID of each part that has a label, and the possible places for the label."""
    for band in board.bands:
        if band.label:
            x = layout.middle(band.first, band.last)
            box = PixelBox(x, layout.axis_top - 11, text_width(band.label, is_code=False) + 6, 16)
            yield band.id, _horizontal_candidates(box)
    for marker in board.markers:
        if marker.label:
            has_tiles = any(tile.row == marker.row for tile in board.tiles)
            row_height = layout.spacing.tile if has_tiles else layout.spacing.marker
            y = layout.rows[marker.row].y + row_height / 2 + 11
            box = PixelBox(
                marker_x(marker, layout), y, text_width(marker.label, is_code=False) + 6, 16
            )
            yield marker.id, _horizontal_candidates(box)
    for arrow, points, _ in routes:
        if arrow.label:
            size = PixelBox(0, 0, text_width(arrow.label) + 16, LABEL_HEIGHT)
            yield arrow.id, _label_candidates(points, size)


def _segment_box(start: Point, end: Point) -> PixelBox:
    box = between(*start, *end)
    return box._replace(width=box.width + 6, height=box.height + 6)


def _horizontal_candidates(box: PixelBox) -> Iterator[PixelBox]:
    """A box, and then the places to its left and right, from near to far."""
    for shift in sorted(range(-200, 201, 8), key=abs):
        yield box._replace(x=box.x + shift)


def _label_candidates(points: Sequence[Point], size: PixelBox) -> Iterator[PixelBox]:
    """The places for a label, best first: on a horizontal part, or else next to a vertical one."""
    segments = [between(*start, *end) for start, end in pairwise(points)]
    for segment in segments:
        if not segment.height:
            room = int(segment.width - size.width - 30) // 2
            for shift in sorted(range(-room, room + 1, 8), key=abs):
                yield size._replace(x=segment.x + shift, y=segment.y)
    for distance in range(0, 200, 24):
        for segment in segments:
            reach = int(segment.height) // 2
            levels = [segment.y + shift for shift in sorted(range(-reach, reach + 1, 4), key=abs)]
            for side in (1, -1):
                x = segment.x + side * ((segment.width + size.width) / 2 + 5 + distance)
                yield from (size._replace(x=x, y=y) for y in levels)
