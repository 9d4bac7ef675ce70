"""Paints the map of a member, which `learnetcd.stepping.stage.model.member_map` has planned."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from learnetcd.stepping.stage.model.board import Board, BoardArrow, Tile
from learnetcd.stepping.stage.model.member_map.formats import LOW, TERMINAL
from learnetcd.stepping.stage.model.member_map.places import (
    MAX_COLUMNS,
    MIN_COLUMNS,
    NORMAL_COLUMNS,
)
from learnetcd.stepping.stage.model.member_map.plan import MapFrame, MapTile, lit_rows, plan_map
from learnetcd.stepping.stage.model.member_map.words import Word
from learnetcd.stepping.stage.pictures.request_path import WAL, stage_id
from learnetcd_tui.canvas import Line, Target, width_of
from learnetcd_tui.stage.board_arrows import draw_arrows, path_cells
from learnetcd_tui.stage.board_styles import FILLS, TONES
from learnetcd_tui.stage.grid import Grid, center_text

FRAMES = {"client": "", "member": "in-member"}
FONTS = {"title": "strong", "heading": "title"}
ON_FILL = TONES | {"muted": "past"}
ITEMS = {"plain": "held", "muted": "past", "good": "held good", "active": "held durable"}
PASSED = {"active": "passed-entry", "good": "passed-commit"}
"""The tiles before the lit one keep their colors, so that the path can be traced."""


def draw_map(
    board: Board,
    shown: Board,
    traveled: Mapping[BoardArrow, float],
    size: tuple[int, int],
    subjects: Collection[str],
) -> list[Line]:
    """Draw the arrows of `board` as far as they have traveled, and all else as in `shown`."""
    width, height = size
    has_room = width >= NORMAL_COLUMNS and height > TERMINAL.member.bottom
    form = TERMINAL if has_room else LOW
    columns = max(MIN_COLUMNS, min(width, MAX_COLUMNS))
    plan = plan_map(shown, form, columns)
    grid = Grid(columns, plan.height)
    member, disk, *frames = plan.frames
    grid.put(disk.area.left, disk.area.top, "╌" * disk.area.width, "faint")
    for word in plan.words:
        if not word.owner:  # it may interrupt a line
            grid.put(word.x - 1, word.y, " " * (1 + min(width_of(word.text) + 1, word.width)))

    routes = dict(zip(board.arrows, plan_map(board, form, columns).arrows, strict=True))
    started = [arrow for arrow in routes if traveled.get(arrow, 1) >= 0]
    # The arrow to the disk is on top, because a gap in a vertical line would look like its end.
    started.sort(key=lambda arrow: (arrow.target == stage_id(WAL, "fsync"), arrow.id in subjects))
    arrows = []
    for arrow in started:
        style = "trail" if subjects and arrow.id not in subjects else "entry"
        arrows.append((grid, path_cells(routes[arrow].points), style, traveled.get(arrow, 1)))
    draw_arrows(arrows)

    for word in plan.words:
        _draw_word(grid, word)
    for tile, place in zip(shown.tiles_in_focus(subjects), plan.tiles, strict=True):
        _draw_tile(grid, tile, place, is_passed=bool(subjects) and tile.id not in subjects)
    lit = lit_rows(shown, subjects)
    for frame in (*frames, member):  # each fill goes beneath the earlier ones
        _fill(grid, frame, is_lit=frame.id in lit)
    indent = " " * ((width - columns) // 2)
    above = [Line()] * ((height - form.member.bottom + 1) // 3)
    return [*above, *(Line(indent).append(line) for line in grid.lines())][:height]


def _fill(grid: Grid, frame: MapFrame, *, is_lit: bool) -> None:
    """The frames are filled, because borders would be hard to tell from the arrows."""
    style = "lit-part" if is_lit else FRAMES.get(frame.kind, "part")
    if frame.tone == "bad":
        style = "cut-off"
    area = frame.area
    for y in range(area.top, area.bottom + 1):
        grid.tint(y, range(area.left, area.right + 1), style)


def _draw_word(grid: Grid, word: Word) -> None:
    if word.font == "item":
        grid.put(word.x, word.y, f" {word.text} ", ITEMS[word.tone])
    else:
        tones = ON_FILL if word.owner else TONES
        grid.put(word.x, word.y, word.text, FONTS.get(word.font, tones[word.tone]))


def _draw_tile(grid: Grid, tile: Tile, place: MapTile, *, is_passed: bool) -> None:
    style = TONES[tile.tone]
    if tile.style == "filled":
        style = (PASSED if is_passed else FILLS).get(tile.tone, style)
    text = center_text(place.text, place.area.width)
    if tile.style != "filled":
        text = center_text(f"({place.text})", place.area.width)
    grid.put(place.area.left, place.area.top, text, style, Target("stage", name=tile.id))
