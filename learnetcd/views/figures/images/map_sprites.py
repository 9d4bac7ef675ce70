"""The frames, words and tiles of a member's map as SVG shapes. `member_map` has placed them."""

from learnetcd.view_model.inside import WAL
from learnetcd.view_model.layout.member_map.plan import MapFrame, MapTile
from learnetcd.view_model.layout.member_map.wires import Area
from learnetcd.view_model.layout.member_map.words import Word
from learnetcd.view_model.model.board import Tile
from learnetcd.views.figures.images.board_layout import between
from learnetcd.views.figures.images.colors import (
    COMMITTED,
    ENTRY,
    ENTRY_FILLS,
    FAULT,
    FOLLOWER,
    TONES,
    WHITE,
    WIRE,
)
from learnetcd.views.figures.images.stage_layout import prose_width
from learnetcd.views.figures.images.stage_sprites import BOLD, MONO, draw_rectangle, text
from learnetcd.views.figures.svg import Markup, element

RADIUS = 8
TINTS = {"in-memory": ENTRY, "store": COMMITTED}
"""The store is green, because it holds only what is committed."""


def draw_frame(frame: MapFrame, *, is_lit: bool) -> Markup:
    """A frame never recedes. If its row is the subject, it gets a heavier edge."""
    area = frame.area
    if frame.kind == "disk":  # only its lower corners are round
        path = f"M{area.left},{area.top}H{area.right}V{area.bottom - RADIUS}"
        path += f"q0,{RADIUS} -{RADIUS},{RADIUS}H{area.left + RADIUS}"
        path += f"q-{RADIUS},0 -{RADIUS},-{RADIUS}Z"
        return element("path", d=path, fill=FOLLOWER, stroke=WIRE, stroke_width=0.8)
    edge = TONES["plain"] if is_lit else WIRE
    tint = TINTS.get(frame.kind)
    if frame.tone == "bad":
        edge = tint = FAULT
    shape = _rectangle(area, RADIUS, WHITE, edge)
    if tint and frame.tone != "muted":
        shape = Markup(shape + element("g", _rectangle(area, RADIUS, tint), fill_opacity="0.08"))
    return element("g", shape, stroke_width=1.5 if is_lit else 0.8)


def draw_word(word: Word) -> Markup:
    """A text, or an item that a part holds."""
    color = TONES[word.tone]
    if word.font == "item":
        area = Area(word.x, word.y - 9, word.x + word.width, word.y + 9)
        edge = "" if word.tone == "muted" else color
        fill = WHITE
        if word.term and edge:  # an entry, which is drawn as in the logs
            color = edge = TONES["plain"]
            if (word.owner, word.tone) != (WAL, "active"):
                fill = ENTRY_FILLS["committed" if word.tone == "good" else "disk"]
        label = text(area.middle, word.y, word.text, color, font_family=MONO, font_size=12.5)
        shape = _rectangle(area, 3, fill, edge)
        return Markup(element("g", shape, stroke_width=1, stroke_opacity=0.3) + label)
    if word.font == "label":
        half = min(word.width, round(prose_width(word.text, 12)) + 6) // 2
        middle = word.x + word.width // 2
        backing = _rectangle(Area(middle - half, word.y - 8, middle + half, word.y + 8), 4, WHITE)
        font = _font(word.text, 12, word.width - 4, is_bold=False)
        return Markup(backing + text(middle, word.y, word.text, color, **font))
    if word.font == "code":
        return text(word.x, word.y, word.text, color, font_family=MONO, text_anchor="start")
    size = 15 if word.font == "title" else 13
    font = _font(word.text, size, word.width, is_bold=word.font != "prose")
    return text(word.x, word.y, word.text, color, text_anchor="start", **font)


def draw_step(tile: Tile, place: MapTile) -> Markup:
    """A tile, with round ends that tell it from an item."""
    color = TONES[tile.tone]
    fill, ink = (color, WHITE) if tile.style == "filled" else (WHITE, color)
    box = between(*place.area)
    dashes = "4 3" if tile.style == "dashed" else None
    shape = _rectangle(place.area, box.height / 2, fill, color)
    label = text(
        box.x, box.y, place.text, ink, **_font(place.text, 13, box.width - 6, is_bold=True)
    )
    return Markup(element("g", shape, stroke_width=1.4, stroke_dasharray=dashes) + label)


def _font(words: str, size: float, room: float, *, is_bold: bool) -> dict[str, float | None]:
    """The plan only estimates widths, so a text with wide letters may have to shrink."""
    scale = min(1, room / max(1, prose_width(words, size, is_bold=is_bold)))
    return {"font_size": size * scale, "font_weight": BOLD if is_bold else None}


def _rectangle(area: Area, radius: float, fill: str, edge: str = "") -> Markup:
    box = between(*area)
    return draw_rectangle(box, radius, fill, edge, at=box)
