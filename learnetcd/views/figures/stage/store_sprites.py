"""The stores as sprites: a box at the end of each log row."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from learnetcd.stepping.labels import wrap_label
from learnetcd.stepping.stage.model.stores import StoreRow, Stores
from learnetcd.views.figures.stage.colors import DIM, FAULT, GROUND, INK, WHITE, WIRE
from learnetcd.views.figures.stage.stage_layout import (
    CHARACTER_WIDTH,
    STORE_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
)
from learnetcd.views.figures.stage.stage_sprites import (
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
    widths = stores.fit(cells_in(box.width - SLOT_GAP))
    above = PixelBox(x, first.y - first.height / 2 - HEADING_CLEARANCE)
    yield Sprite(Layer.BACKDROP, text(0, 0, stores.headings[len(widths)], DIM), above)
    for row in stores.rows:
        at = box._replace(y=layout.log_row(row.member).y)
        yield Sprite(Layer.TILE, _draw_store(row, widths, stores, box), at, row.member)


def _draw_store(row: StoreRow, widths: Mapping[int, int], stores: Stores, box: PixelBox) -> Markup:
    is_current = row.state == "current"
    fill, outline = (WHITE, WIRE) if is_current else (GROUND, FAULT)
    parts = [draw_rectangle(box, CORNER_RADIUS, fill, outline)]
    pitch = min(ROW_HEIGHT, box.height / 2 - 1)
    offset = pitch / 2 if row.cells and row.notes else 0
    max_lines = 1 if row.notes else 2
    if row.cells:
        left = (1 - len(widths) - sum(widths.values())) / 2
        for position, width in widths.items():
            lines = wrap_label(row.cells[position], width, max_lines, stores.cells_at(position))
            ink = FAULT if row.stale[position] else INK
            x = (left + width / 2) * CHARACTER_WIDTH
            top = -offset - pitch * (len(lines) - 1) / 2
            for number, words in enumerate(lines):
                parts.append(text(x, top + pitch * number, words, ink, font_family=MONO))
            left += width + 1
    if row.notes:
        parts.append(text(0, offset, ", ".join(row.notes), DIM if is_current else FAULT))
    return Markup("".join(parts))
