"""The plan of a map: all that a renderer paints, in a terminal's cells or in pixels."""

from collections.abc import Collection, Mapping
from functools import lru_cache
from typing import Literal, NamedTuple

from learnetcd.view_model.layout.member_map.places import Places
from learnetcd.view_model.layout.member_map.wires import Area, Point
from learnetcd.view_model.layout.member_map.words import ROAD, Font, Typesetter, Word
from learnetcd.view_model.model.board import Board, BoardRow, Tone

IMAGES = {"roomy": (106, 19), "wide": (82, 19), "tall": (68, 19), "flat": (78, 15)}
"""The columns and the lines of each size. A browser takes the first that fits, and a projector
the last, which it can enlarge the most."""

# In pixels.
COLUMN = 7.8
LINE = 21
TILE_HEIGHT = 20
ITEM_MARGIN = 3
MARGIN = 4

IMAGE_FONTS: dict[Font, Font] = {"message": "label", "badge": "title"}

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
    """The corners of one wire that an arrow takes."""

    id: str
    points: list[Point]
    is_in_flight: bool


class Plan(NamedTuple):
    """A map, from back to front."""

    width: int
    height: int
    frames: list[MapFrame]
    arrows: list[MapArrow]
    words: list[Word]
    tiles: list[MapTile]
    roads: list[list[Point]]
    """The wires that are there without any request."""


def lit_rows(board: Board, subjects: Collection[str]) -> set[str]:
    """The rows whose frames stand out. If a beat is about a whole path, none does."""
    rows = {tile.row for tile in board.tiles if tile.id in subjects} or set(subjects)
    rows &= {row.id for row in board.rows if row.member}
    return rows if len(rows) <= 2 else set()


@lru_cache(maxsize=8)
def plan_map(board: Board, columns: int, lines: int) -> Plan:
    """Place a board for which `is_map` holds, in at most so many lines."""
    places = Places(board, columns, lines)
    member = places.member
    frames = [
        MapFrame("member", "member", member, "plain", places.server.member),
        MapFrame("disk", "disk", member._replace(top=places.disk_line), "plain", 0),
        _frame(places, places.clients[0]),
        *(_frame(places, row) for row in (*places.parts, *places.peers)),
    ]
    arrows = [
        MapArrow(arrow.id, places.wire(link), places.is_in_flight(link))
        for link, arrow in places.arrows.items()
    ]
    placed = (tile.id for tile in board.tiles if tile.id in places.tiles)
    tiles = [MapTile(id_, places.tiles[id_], places.texts[id_]) for id_ in placed]
    roads = [places.wire(link) for link in places.roads]
    return Plan(columns, member.bottom + 1, frames, arrows, Typesetter(places).words, tiles, roads)


def _frame(places: Places, row: BoardRow) -> MapFrame:
    area = places.frames[row.id]
    if row.card:
        return MapFrame(row.id, "peer" if row.member else "client", area, row.card.tone, row.member)
    assert row.holds is not None
    kind: FrameKind = "on-disk" if area.top > places.disk_line else "in-memory"
    if row is places.store:
        kind = "store"
    tone: Tone = "plain"
    if row.holds.if_empty.tone == "bad":
        tone = "bad"
    elif any(note.tone == "muted" for note in row.notes):  # the request skips it
        tone = "muted"
    return MapFrame(row.id, kind, area, tone, 0)


# -- images ---------------------------------------------------------------------------------------


def plan_image(board: Board, size: str = "wide") -> Plan:
    """Place a board, with everything in pixels. A frame's top is raised above its title."""
    plan = plan_map(board, *IMAGES[size])
    frames = [
        frame._replace(area=_scaled(frame.area, 0, 0 if frame.kind == "disk" else LINE // 2 + 1, 0))
        for frame in plan.frames
    ]
    half = TILE_HEIGHT // 2
    tiles = [tile._replace(area=_scaled(tile.area, 0.4, half, half)) for tile in plan.tiles]
    borders = {(frame.id, frame.area.bottom) for frame in plan.frames}
    areas = {frame.id: frame.area for frame in frames}
    words = [
        _inside(_scaled_word(word, is_on_border=(word.owner or "member", word.y) in borders), areas)
        for word in plan.words
        if word.font != "rule"
    ]

    def wire(corners: list[Point]) -> list[Point]:
        points = [(_x(x), _y(y)) for x, y in corners]
        for end, inner in ((0, 1), (-1, -2)):
            *_, box = (
                frame for frame in frames if _nearest(frame.area, points[end]) == points[end]
            )
            points[end] = _nearest(box.area, points[inner])
        return points

    arrows = [arrow._replace(points=wire(arrow.points)) for arrow in plan.arrows]
    width, height = _x(plan.width - 1) + MARGIN, _y(plan.height - 1) + LINE // 2
    return Plan(width, height, frames, arrows, words, tiles, list(map(wire, plan.roads)))


def _scaled_word(word: Word, *, is_on_border: bool) -> Word:
    """An image has no cells to interrupt a line, so a word on one is a `label`, with a backing."""
    y = _y(word.y)
    font = IMAGE_FONTS.get(word.font, word.font)
    if word.owner == ROAD or (word.font == "prose" and is_on_border):
        font = "label"
    return word._replace(font=font, x=_x(word.x - 0.5), y=y, width=int((word.width + 1) * COLUMN))


def _inside(word: Word, areas: Mapping[str, Area]) -> Word:
    """An item's outline may not cross its frame, whose edge is in the middle of a cell."""
    if word.font != "item" or not (area := areas.get(word.owner)):
        return word
    return word._replace(width=min(word.width, area.right - ITEM_MARGIN - word.x))


def _x(column: float) -> int:
    """The middle of a column."""
    return round(MARGIN + COLUMN * column)


def _y(line: int) -> int:
    return MARGIN + LINE // 2 + LINE * line


def _scaled(area: Area, columns: float, above: int, below: int) -> Area:
    """An area in pixels, enlarged on each side."""
    left, right = _x(area.left - columns), _x(area.right + columns)
    return Area(left, _y(area.top) - above, right, _y(area.bottom) + below)


def _nearest(area: Area, point: Point) -> Point:
    x, y = point
    return min(max(x, area.left), area.right), min(max(y, area.top), area.bottom)
