"""The stores as sprites: a box at the end of each log row."""

from collections.abc import Iterator, Mapping, Sequence

from learnetcd.view_model.labels import wrap_label
from learnetcd.view_model.model.stores import StoreRow, Stores
from learnetcd.views.figures.images.colors import DIM, FAULT, GROUND, INK, WHITE, WIRE
from learnetcd.views.figures.images.stage_layout import (
    CHARACTER_WIDTH,
    STORE_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
)
from learnetcd.views.figures.images.stage_sprites import (
    CORNER_RADIUS,
    MONO,
    ROW_HEIGHT,
    SLOT_GAP,
    Layer,
    Sprite,
    draw_rectangle,
    text,
)
from learnetcd.views.figures.svg import Markup

HEADING_CLEARANCE = 12
MIN_HEIGHT = 27
"""Two lines just fit."""


def store_sprites(stores: Stores | None, layout: RingLayout) -> Iterator[Sprite]:
    """The boxes below their heading, if the layout has room for them."""
    if not (stores and layout.first_log and layout.has_stores):
        return
    first = layout.first_log
    x = first.x + (first.width + STORE_WIDTH + SLOT_GAP) / 2
    box = PixelBox(x, 0, STORE_WIDTH - SLOT_GAP, max(MIN_HEIGHT, first.height - SLOT_GAP))
    lines = _divide_keys(stores, cells_in(box.width - SLOT_GAP))
    above = PixelBox(x, first.y - first.height / 2 - HEADING_CLEARANCE)
    yield Sprite(Layer.BACKDROP, text(0, 0, stores.headings[sum(map(len, lines))], DIM), above)
    for row in stores.rows:
        at = box._replace(y=layout.log_row(row.member).y)
        yield Sprite(Layer.TILE, _draw_store(row, lines, stores, box), at, row.member)


def _divide_keys(stores: Stores, room: int) -> list[dict[int, int]]:
    """The widths of the keys on each line. Short keys get a second one, unless a note needs it."""
    widths = stores.fit(room)
    more = list(stores.fit(2 * room).items())
    middle = (len(more) + 1) // 2
    halves = [dict(more[:middle]), dict(more[middle:])]
    do_fit = all(sum(half.values()) + len(half) - 1 <= room for half in halves)
    has_notes = any(row.notes for row in stores.rows if row.cells)
    return halves if len(more) > len(widths) and do_fit and not has_notes else [widths]


def _draw_store(
    row: StoreRow, key_lines: Sequence[Mapping[int, int]], stores: Stores, box: PixelBox
) -> Markup:
    is_current = row.state == "current"
    fill, outline = (WHITE, WIRE) if is_current else (GROUND, FAULT)
    parts = [draw_rectangle(box, CORNER_RADIUS, fill, outline)]
    pitch = min(ROW_HEIGHT, box.height / 2 - 1)
    offset = pitch / 2 if row.cells and row.notes else 0
    max_lines = 1 if row.notes or len(key_lines) > 1 else 2
    for line, widths in enumerate(key_lines if row.cells else ()):
        left = (1 - len(widths) - sum(widths.values())) / 2
        for position, width in widths.items():
            lines = wrap_label(row.cells[position], width, max_lines, stores.cells_at(position))
            ink = FAULT if row.stale[position] else INK
            x = (left + width / 2) * CHARACTER_WIDTH
            top = pitch * (line - (len(lines) + len(key_lines) - 2) / 2) - offset
            for number, words in enumerate(lines):
                parts.append(text(x, top + pitch * number, words, ink, font_family=MONO))
            left += width + 1
    if row.notes:
        parts.append(text(0, offset, ", ".join(row.notes), DIM if is_current else FAULT))
    return Markup("".join(parts))
