"""The plan of a map: all that a renderer paints, in a terminal's cells or in pixels."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import lru_cache
from itertools import pairwise
from typing import Literal, NamedTuple

from learnetcd.stepping.labels import fit_label
from learnetcd.stepping.stage.model.board import Board, BoardRow, Tone
from learnetcd.stepping.stage.model.member_map.formats import TALL, WIDE, Format
from learnetcd.stepping.stage.model.member_map.places import Area, Places, Point, verb_of
from learnetcd.stepping.stage.model.member_map.words import Typesetter, Word

IMAGES = {"roomy": (WIDE, 106), "wide": (WIDE, 80), "tall": (TALL, 60)}
"""The format and the columns of each size. A browser takes the first that fits."""

# In pixels.
COLUMN = 7.8
TILE_HEIGHT = 22
MARGIN = 4
BRIDGE = 6

FrameKind = Literal["client", "member", "disk", "in-memory", "store", "on-disk", "peer"]


class MapFrame(NamedTuple):
    """The outline of a row, of the member, or of its disk."""

    id: str
    kind: FrameKind
    area: Area
    tone: Tone
    member: int


class MapTile(NamedTuple):
    """A tile's place, and the text that fits there."""

    id: str
    area: Area
    text: str


class MapArrow(NamedTuple):
    """An arrow's corners."""

    id: str
    points: list[Point]


class Plan(NamedTuple):
    """A map, from back to front. The tiles and the arrows are in the order of the board's."""

    width: int
    height: int
    frames: list[MapFrame]
    arrows: list[MapArrow]
    words: list[Word]
    tiles: list[MapTile]


def lit_rows(board: Board, subjects: Collection[str]) -> set[str]:
    """The rows whose frames stand out. If a beat is about a whole path, none does."""
    rows = {tile.row for tile in board.tiles if tile.id in subjects} or set(subjects)
    rows &= {row.id for row in board.rows if row.member}
    return rows if len(rows) <= 2 else set()


@lru_cache(maxsize=8)
def plan_map(board: Board, form: Format, columns: int) -> Plan:
    """Place a board for which `is_map` holds, with widths in columns."""
    places = Places(board, form, columns)
    words = Typesetter(places).words
    below_footnote = form.member.bottom - form.member.texts[0]
    bottom = max(word.y for word in words) + below_footnote
    member = places.member._replace(bottom=bottom)
    frames = [
        MapFrame("member", "member", member, "plain", places.server.member),
        MapFrame("disk", "disk", member._replace(top=form.disk_line), "plain", 0),
        *(_frame(places, row) for row in board.rows if row.id in places.frames),
    ]
    arrows = [MapArrow(arrow.id, route) for arrow, route in places.routes.items()]
    return Plan(columns, bottom + 1, frames, arrows, words, list(_tiles(places)))


def _frame(places: Places, row: BoardRow) -> MapFrame:
    area = places.frames[row.id]
    if row.card:
        return MapFrame(row.id, "peer" if row.member else "client", area, row.card.tone, row.member)
    assert row.holds is not None
    kind: FrameKind = "on-disk" if area.top > places.form.disk_line else "in-memory"
    if row is places.store:
        kind = "store"
    tone: Tone = "plain"
    if row.holds.if_empty.tone == "bad":
        tone = "bad"
    elif any(note.tone == "muted" for note in row.notes):  # the request skips it
        tone = "muted"
    return MapFrame(row.id, kind, area, tone, 0)


def _tiles(places: Places) -> Iterator[MapTile]:
    """Number the tiles, except those that are off the request's path."""
    for tile in places.board.tiles:
        area = places.tiles[tile.id]
        verb = verb_of(tile)
        if tile.text != verb:  # a response, or a lost entry
            text = fit_label(tile.text, area.width - 2, places.board.labels)
        elif verb == "ack":
            text = "ack sent"
        elif verb == "save":
            text = tile.text
        else:
            text = f"{tile.first + 1} {tile.text}"
        yield MapTile(tile.id, area, text)


# -- images ---------------------------------------------------------------------------------------


def plan_image(board: Board, size: str = "wide") -> Plan:
    """Place a board, with everything in pixels."""
    plan = plan_map(board, *IMAGES[size])
    frames = [one._replace(area=_scaled(one.area, 0, 0)) for one in plan.frames]
    tiles = [one._replace(area=_scaled(one.area, 0.4, TILE_HEIGHT // 2)) for one in plan.tiles]
    words = [one._replace(x=_x(one.x - 0.5), width=int(one.width * COLUMN)) for one in plan.words]
    ends = {frame.id: frame.area for frame in frames} | {tile.id: tile.area for tile in tiles}
    routes = [[(_x(x), y) for x, y in arrow.points] for arrow in plan.arrows]
    for route in routes:
        for end, inner in ((0, 1), (-1, -2)):
            *_, area = (one for one in ends.values() if _nearest(one, route[end]) == route[end])
            route[end] = _nearest(area, route[inner])
    arrows = [
        MapArrow(arrow.id, list(_with_bridges(route, routes)))
        for arrow, route in zip(plan.arrows, routes, strict=True)
    ]
    return Plan(_x(plan.width - 1) + MARGIN, plan.height + MARGIN, frames, arrows, words, tiles)


def _x(column: float) -> int:
    """The middle of a column."""
    return round(MARGIN + COLUMN * column)


def _scaled(area: Area, columns: float, pixels: int) -> Area:
    """An area in pixels, enlarged on each side."""
    left = _x(area.left - columns)
    return Area(left, area.top - pixels, _x(area.right + columns), area.bottom + pixels)


def _nearest(area: Area, point: Point) -> Point:
    x, y = point
    return min(max(x, area.left), area.right), min(max(y, area.top), area.bottom)


def _with_bridges(route: list[Point], routes: list[list[Point]]) -> Iterator[Point]:
    """Hop over each vertical arrow, so that a crossing does not look like a junction."""
    yield route[0]
    for (start, y), end in pairwise(route):
        left, right = sorted((start, end[0]))
        crossed = {
            x
            for other in routes
            for (x, y1), (_, y2) in pairwise(other)
            if left < x < right and min(y1, y2) < y < max(y1, y2)
        }
        half = BRIDGE if start == left else -BRIDGE
        for x in sorted(crossed, reverse=start == right):
            yield from (
                (x - half, y),
                (x - half, y - BRIDGE),
                (x + half, y - BRIDGE),
                (x + half, y),
            )
        yield end
