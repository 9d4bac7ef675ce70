"""The logs on the whole stage (see `learnetcd.view_model.model.log_grid`).

Each log has its cells in one row, and its underline and marks in the next. A taller stage makes the
cells taller. A lower one underlines the cells themselves, and puts a mark after each.

Entries with commands are the same tiles as beside the cluster (see `tiles`). A table that has only
terms looks as it does in the Raft paper.
"""

from collections.abc import Collection
from dataclasses import dataclass
from functools import partial

from learnetcd.view_model.focus.logs import CONFLICT, TERM_LEGEND
from learnetcd.view_model.model.log_grid import UNDERLINE, LogCell, LogGrid, LogRow
from learnetcd.view_model.model.palette import term_color
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, fill, fit, width_of
from learnetcd_tui.painters import tiles
from learnetcd_tui.painters.grid import Grid, center_text, clip_text

SIDE_WIDTH = 22
MIN_SIDE_WIDTH = 18
MIN_COMMAND_WIDTH = 3
READABLE_COMMAND_WIDTH = 8
TALL_TILE_ROWS = 4
SPACIOUS_LOG_ROWS = (TALL_TILE_ROWS + 2, 4)
"""With this many rows for each log, its marks are below the feet of its tiles."""
ROWS_AROUND_LOGS = 8
"""The logs move apart only if they leave this much for the indexes, the legend and the summary."""
ROOMY_HEIGHT = 20
ROOMY_CELL_WIDTH = 17

NAME_STYLES = {"leader": "leader-fill", "candidate": "vote-fill", "down": "down"}
TONE_STYLES = {"active": "vote", "bad": "wall", "muted": "dim"}
MARK_STYLES = {UNDERLINE: "committed", "✗": "wall"}


@dataclass(frozen=True, slots=True)
class _Layout:
    """The first column of the names, of each index's cell, and of the text beside the logs."""

    names_x: int
    cells_x: dict[int, int]
    side_x: int
    cell_width: int
    rows_per_log: int
    labels: Collection[str]
    has_tiles: bool


def draw_log_grid(
    logs: LogGrid, width: int, height: int, subjects: Collection[str] = (), selected: int = 0
) -> list[Line]:
    """The indexes, the logs and, as far as they fit, the legend and the summary."""
    layout = _lay_out(logs, width, height)
    pitch = max(layout.rows_per_log, min(layout.rows_per_log + 2, _rows_for_each(logs, height)))
    logs_height = 1 + pitch * len(logs.rows)
    grid = Grid(width, logs_height)
    _draw_indexes(grid, layout)
    for number, row in enumerate(logs.rows):
        y = 1 + number * pitch
        _draw_labels(grid, y, row, layout, is_selected=row.member == selected)
        for cell in row.cells:
            if cell.index in layout.cells_x:
                draw = _draw_tile if layout.has_tiles and cell.term else _draw_cell
                draw(grid, y, cell, row, layout, subjects)
        if layout.has_tiles:
            _draw_missing(grid, y, row, logs, layout)
    summary = center_text(clip_text(logs.summary, width, layout.labels), width)
    below = [_draw_legend(logs, width, layout), Line(summary)]
    if height - logs_height > len(below):
        below.insert(0, Line())
    above = [Line()] * ((height - logs_height - len(below)) // 2)
    return fill([*above, *grid.lines(), *below], height)


def _rows_for_each(logs: LogGrid, height: int) -> int:
    return (height - ROWS_AROUND_LOGS) // len(logs.rows)


def _lay_out(logs: LogGrid, width: int, height: int) -> _Layout:
    cells = [cell for row in logs.rows for cell in row.cells]
    name_width = max(width_of(row.name) for row in logs.rows) + len("▸◂ ")
    digits = max(len(str(cell.term)) for cell in cells)
    narrowest = max(2, digits, len(str(max(logs.indexes))))
    side_width = max(MIN_SIDE_WIDTH, *(width_of(row.status) + 1 for row in logs.rows))
    room = width - name_width - side_width
    longest = max(width_of(cell.text) for cell in cells)
    rows_per_log = max(1, min(3 if longest else 2, (height - 2) // len(logs.rows)))
    if longest and not logs.is_table:  # fewer tiles, rather than tiles without their keys
        tag_width = len("t") + digits if rows_per_log < 3 else 0
        narrowest = tag_width + min(longest, READABLE_COMMAND_WIDTH) + len("  ✓")
    indexes = logs.columns(room // (narrowest + 1))
    wanted = max(ROOMY_CELL_WIDTH if height >= ROOMY_HEIGHT else 5, digits + longest + len("t  ✓"))
    cell_width = max(narrowest, min(wanted, room // len(indexes) - 1))
    if cell_width == digits + 3:  # too narrow for a command, and it would not center the term
        cell_width -= 1
    logs_width = len(indexes) * (cell_width + 1)
    left = max(0, (width - name_width - logs_width - SIDE_WIDTH) // 2)
    first_x = left + name_width
    cells_x = {index: first_x + column * (cell_width + 1) for column, index in enumerate(indexes)}
    has_tiles = longest > 0 and not logs.is_table and cell_width > digits + len("t ✓")
    if has_tiles:
        spacious = (rows for rows in SPACIOUS_LOG_ROWS if rows < _rows_for_each(logs, height))
        rows_per_log = next(spacious, rows_per_log)
    side_x = first_x + logs_width + 1
    return _Layout(left, cells_x, side_x, cell_width, rows_per_log, logs.labels, has_tiles)


def _draw_indexes(grid: Grid, layout: _Layout) -> None:
    for index, x in layout.cells_x.items():
        grid.put(x, 0, center_text(str(index), layout.cell_width), "dim")
        if index > 1 and index - 1 not in layout.cells_x:
            grid.put(x - 1, 0, "…", "strong")


def _draw_labels(grid: Grid, y: int, row: LogRow, layout: _Layout, *, is_selected: bool) -> None:
    target = Target("member", member=row.member)
    y += layout.rows_per_log > TALL_TILE_ROWS
    if is_selected:
        grid.put(layout.names_x, y, f"▸{row.name}◂", "focus", target)
    else:
        grid.put(layout.names_x, y, f" {row.name} ", NAME_STYLES.get(row.role, "strong"), target)
    style = "leader" if row.role == "leader" else TONE_STYLES.get(row.tone, "")
    x = grid.put(layout.side_x, y, row.status, style, target) + 2
    if layout.rows_per_log > 1:
        x = layout.side_x
        y += 1
    if x < grid.width:
        grid.put(x, y, clip_text(row.note, grid.width - x, layout.labels), "warn", target)


def _draw_tile(
    grid: Grid, y: int, cell: LogCell, row: LogRow, layout: _Layout, subjects: Collection[str]
) -> None:
    x = layout.cells_x[cell.index]
    width = layout.cell_width
    target = Target("entry", member=row.member, index=cell.index)
    state = _state(cell)
    is_subject = cell.is_outlined or f"entry-{row.member}-{cell.index}" in subjects
    mark = tiles.MARKS["committed" if cell.is_underlined else state]
    tag = f"t{cell.term}"
    room = width if layout.rows_per_log > 2 else width - len(tag)
    text = mark
    if room > len("  ✓"):
        text = tiles.command_text(cell.text, state, mark, room, layout.labels)
    draw_command = partial(tiles.draw_command, state=state, target=target, is_subject=is_subject)
    if layout.rows_per_log > 2:
        texts = ["", text.strip(), ""] if layout.rows_per_log > TALL_TILE_ROWS else [text.strip()]
        rows = [tiles.draw_tag(center_text(tag, width), cell.term, target)]
        rows += [draw_command(center_text(text, width)) for text in texts]
    else:
        rows = [tiles.draw_tag(tag, cell.term, target).append(draw_command(fit(text, room)))]
    grid.paste(x, y, rows)
    marks = cell.marks.replace(CONFLICT, "")
    if layout.rows_per_log == 1:
        _draw_marks(grid, x + width, y, marks[:1])
        return
    grid.put(x, y + len(rows), tiles.FOOT * width, tiles.FEET[state], target)
    _draw_marks(grid, x + (width - len(marks)) // 2, y + layout.rows_per_log - 1, marks)


def _draw_missing(grid: Grid, y: int, row: LogRow, logs: LogGrid, layout: _Layout) -> None:
    committed = {cell.index for other in logs.rows for cell in other.cells if cell.is_underlined}
    for cell in row.cells:
        if cell.state == "empty" and cell.index in committed.intersection(layout.cells_x):
            text = tiles.missing_text(layout.cell_width)
            grid.put(layout.cells_x[cell.index], y + (layout.rows_per_log - 1) // 2, text, "warn")


def _state(cell: LogCell) -> tiles.TileState:
    if CONFLICT in cell.marks:
        return "doomed"
    if cell.state == "memory":
        return "memory"
    return "committed" if cell.is_underlined else "disk"


def _draw_cell(
    grid: Grid, y: int, cell: LogCell, row: LogRow, layout: _Layout, subjects: Collection[str]
) -> None:
    x = layout.cells_x[cell.index]
    target = Target("entry", member=row.member, index=cell.index) if cell.term else None
    style = term_color(cell.term) if cell.term else "dim"
    if cell.is_outlined or f"entry-{row.member}-{cell.index}" in subjects:
        style += " strong"
    if layout.rows_per_log == 1 and cell.is_underlined:
        style += " underlined"
    for offset, text in enumerate(_cell_rows(cell, layout)):
        grid.put(x, y + offset, center_text(text, layout.cell_width), style, target)
    if layout.rows_per_log == 1:
        _draw_marks(grid, x + layout.cell_width, y, cell.marks[:1])
        return
    y += layout.rows_per_log - 1
    if cell.is_underlined and not layout.has_tiles:
        gap = 0 if cell.index == min(layout.cells_x) else 1
        grid.put(x - gap, y, UNDERLINE * (layout.cell_width + gap), "committed")
    _draw_marks(grid, x + (layout.cell_width - len(cell.marks)) // 2, y, cell.marks)


def _cell_rows(cell: LogCell, layout: _Layout) -> list[str]:
    """`[4 x=1]` on disk and `(4 x=1)` in memory, or as much of that as fits."""
    if cell.state == "snapshot":
        return [center_text("snap" if layout.cell_width > 3 else "", layout.cell_width, "▒")]
    if not cell.term:
        return []
    text = str(cell.term)
    inner = layout.cell_width - len("[]")
    if layout.rows_per_log < 3 and cell.text:
        room = inner - len(f"{text} ")
        if room >= min(MIN_COMMAND_WIDTH, width_of(cell.text)):
            text += f" {clip_text(cell.text, room, layout.labels)}"
    if width_of(text) <= inner:
        text = center_text(text, inner)
        text = f"({text})" if cell.state == "memory" else f"[{text}]"
    if layout.rows_per_log == 3:
        return [text, clip_text(cell.text, layout.cell_width, layout.labels)]
    return [text]


def _draw_marks(grid: Grid, x: int, y: int, marks: str) -> None:
    for mark in marks:
        x = grid.put(x, y, mark, MARK_STYLES.get(mark, "strong"))


def _draw_legend(logs: LogGrid, width: int, layout: _Layout) -> Line:
    line = Line()
    symbols = dict(logs.legend)
    if layout.has_tiles:
        cells = [cell for row in logs.rows for cell in row.cells if cell.term]
        legend = tiles.draw_legend({_state(cell) for cell in cells}, {cell.term for cell in cells})
        line.append(legend).add("   ")
        for symbol in (TERM_LEGEND[0], UNDERLINE, CONFLICT):
            symbols.pop(symbol, None)
    for symbol, meaning in symbols.items():
        line.add(symbol, MARK_STYLES.get(symbol, "strong")).add(f" {meaning}   ", "dim")
    return Line(" " * max(0, (width - line.width) // 2)).append(line)
