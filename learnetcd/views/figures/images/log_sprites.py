"""Draws a log grid (`learnetcd.view_model.model.log_grid`) as separate SVG shapes."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from learnetcd.view_model.labels import fit_label, width_in_cells
from learnetcd.view_model.model.log_grid import UNDERLINE, LogCell, LogGrid, LogRow
from learnetcd.views.figures.images import colors
from learnetcd.views.figures.images.colors import DIM, INK
from learnetcd.views.figures.images.stage_layout import (
    CHARACTER_WIDTH,
    PixelBox,
    cells_in,
    prose_width,
)
from learnetcd.views.figures.images.stage_sprites import (
    BOLD,
    MONO,
    ROLE_COLORS,
    Layer,
    Sprite,
    draw_rectangle,
    text,
)
from learnetcd.views.figures.svg import Markup

# Sizes, in pixels.
MARGIN = 14
INDEX_HEIGHT = 32
ROW_HEIGHT = 60
CELL_HEIGHT = 40
LINE_HEIGHT = 20
SIDE_WIDTH = 160
MIN_COLUMN = 24
ROOMY_COLUMN = 84
MIN_COMMAND_WIDTH = 30
GAP = 4

TONES = {"active": colors.VOTE, "bad": colors.FAULT, "muted": DIM}
MARK_COLORS = {UNDERLINE: colors.COMMITTED, "✗": colors.FAULT}


@dataclass(frozen=True, slots=True)
class LogLayout:
    """The sizes that a series of grids share."""

    width: float
    height: float
    name_width: float
    left: float
    """Where the first column starts."""
    column_width: float
    columns: int
    labels: Collection[str]


def lay_out_logs(grids: Sequence[LogGrid], width: float) -> LogLayout:
    """Choose the widest columns with which all grids fit."""
    names = {row.name for grid in grids for row in grid.rows}
    name_width = max(prose_width(name, 15, is_bold=True) for name in names) + MARGIN
    room = width - name_width - SIDE_WIDTH - 3 * MARGIN
    columns = max(1, min(max(len(grid.indexes) for grid in grids), int(room // MIN_COLUMN)))
    labels = {label for grid in grids for label in grid.labels}
    commands = {cell.text for grid in grids for row in grid.rows for cell in row.cells}
    longest = CHARACTER_WIDTH * max(map(width_in_cells, commands), default=0)
    column_width = min(max(ROOMY_COLUMN, longest + 3 * GAP), room / columns)
    left = 1.5 * MARGIN + name_width + (room - columns * column_width) / 2
    height = INDEX_HEIGHT + ROW_HEIGHT * max(len(grid.rows) for grid in grids) + 2.5 * LINE_HEIGHT
    return LogLayout(width, height, name_width, left, column_width, columns, labels)


def log_sprites(grid: LogGrid, layout: LogLayout, subjects: Collection[str]) -> Iterator[Sprite]:
    """The indexes, the rows, the legend and the summary."""
    columns = enumerate(grid.columns(layout.columns))
    xs = {index: layout.left + (column + 0.5) * layout.column_width for column, index in columns}
    for index, x in xs.items():
        label = str(index) if index == 1 or index - 1 in xs else f"…{index}"
        yield Sprite(Layer.BACKDROP, text(x, INDEX_HEIGHT - 12, label, DIM))
    for number, row in enumerate(grid.rows):
        y = INDEX_HEIGHT + number * ROW_HEIGHT + CELL_HEIGHT / 2
        yield from _label_sprites(row, y, layout)
        for cell in row.cells:
            if cell.index in xs:
                box = PixelBox(xs[cell.index], y, layout.column_width - GAP, CELL_HEIGHT)
                is_subject = f"entry-{row.member}-{cell.index}" in subjects
                fitted = replace(
                    cell, text=fit_label(cell.text, cells_in(box.width), layout.labels)
                )
                yield from _cell_sprites(fitted, box, is_outlined=cell.is_outlined or is_subject)
    yield from _legend_sprites(grid, layout)


def _label_sprites(row: LogRow, y: float, layout: LogLayout) -> Iterator[Sprite]:
    box = PixelBox(layout.left - (MARGIN + layout.name_width) / 2, y, layout.name_width, 26)
    fill, ink = ROLE_COLORS.get(row.role, (colors.GROUND, INK))
    name = text(0, 0, row.name, ink, font_size=15, font_weight=BOLD)
    yield Sprite(Layer.MEMBER, Markup(draw_rectangle(box, 13, fill) + name), box)
    x = layout.left + layout.columns * layout.column_width + MARGIN
    color = TONES.get(row.tone, INK)
    yield Sprite(Layer.NOTE, text(x, y, row.status, color, text_anchor="start", font_weight=BOLD))
    if row.note:
        note = fit_label(row.note, cells_in(layout.width - x), layout.labels)
        yield Sprite(Layer.NOTE, text(x, y + 17, note, DIM, text_anchor="start"))


def _cell_sprites(cell: LogCell, box: PixelBox, *, is_outlined: bool) -> Iterator[Sprite]:
    yield Sprite(Layer.TILE, _draw_cell(cell, box, is_outlined=is_outlined), box)
    bottom = box.y + box.height / 2
    if cell.is_underlined:
        line = PixelBox(box.x, bottom + 4, box.width + GAP, 4)
        yield Sprite(Layer.NOTE, draw_rectangle(line, 0, colors.COMMITTED), line)
    if cell.marks:
        color = MARK_COLORS.get(cell.marks, INK)
        yield Sprite(Layer.METER, text(box.x, bottom + 11, cell.marks, color, font_weight=BOLD))


def _draw_cell(cell: LogCell, box: PixelBox, *, is_outlined: bool) -> Markup:
    if cell.state == "snapshot":
        label = text(0, 0, fit_label("snapshot", cells_in(box.width)), DIM)
        return Markup(draw_rectangle(box, 5, colors.BAND) + label)
    if not cell.term:
        return draw_rectangle(box, 5, "none", colors.RULE)
    fill = colors.WHITE if cell.state == "memory" else colors.term_fill(cell.term)
    face = draw_rectangle(box, 5, fill, INK if is_outlined else colors.WIRE)
    weight = BOLD if is_outlined else None
    if not cell.text or box.width < MIN_COMMAND_WIDTH:
        return Markup(face + text(0, 0, str(cell.term), font_size=17, font_weight=weight))
    term = text(0, -9, str(cell.term), font_size=17, font_weight=weight)
    command = text(0, 10, cell.text, font_family=MONO)
    return Markup(face + term + command)


def _legend_sprites(grid: LogGrid, layout: LogLayout) -> Iterator[Sprite]:
    x = layout.left
    y = layout.height - 2 * LINE_HEIGHT
    for symbol, meaning in grid.legend:
        words = f"{symbol} {meaning}".strip()
        color = MARK_COLORS.get(symbol, DIM)
        yield Sprite(Layer.NOTE, text(x, y, words, color, text_anchor="start"))
        x += prose_width(words, 13) + 1.5 * MARGIN
    summary = fit_label(grid.summary, cells_in(layout.width - layout.left), layout.labels)
    yield Sprite(Layer.NOTE, text(layout.left, y + LINE_HEIGHT, summary, text_anchor="start"))
