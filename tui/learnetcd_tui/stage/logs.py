"""The panel beside the cluster: the logs, and the meters that count toward a majority.

log    1       2
S1  [a=7 ✓] [ x=1 ]
S2  [a=7 ✓] [x=1 ✓]

S2 counts copies
[S2] [S1] ┃ [  ]
2 of 3 confirm x=1: committed
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from learnetcd.stage import Frame, Member, Meter, Tile
from learnetcd.stage.labels import OBJECT_WRITE, abbreviate
from learnetcd_tui.canvas import Line, Target, fit, wrap
from learnetcd_tui.stage.grid import center_text, clip_text
from learnetcd_tui.stage.state import StageState
from learnetcd_tui.theme import emphasis

TILE_STYLES = {"memory": "entry", "disk": "entry-fill", "committed": "commit-fill"}

METER_ROWS = 5
"""The rows that the logs leave for a meter."""

MIN_WIDE_WIDTH = 96
WIDE_TILES = 8
"""Logs of that width show at least this many entries."""

TIMER_LEGEND = "A leader's heartbeat refills it. If it runs out, the member starts an election."


def draw_panel(state: StageState, width: int, height: int, *, with_logs: bool = True) -> list[Line]:
    """The logs if the run has any, and the meters; before either, what the timer bars mean."""
    frame = state.frame
    subjects = state.view.beat.subjects
    has_logs = "logs" in state.view.layers
    lines = []
    if has_logs and with_logs:
        lines = draw_logs(frame, subjects, width, height - METER_ROWS)
    meters = sorted(frame.meters, key=lambda meter: meter.kind != "votes")
    if not has_logs and not meters:
        legend = [Line(row, "dim") for row in wrap(TIMER_LEGEND, width)]
        lines = [Line("▇▇▇▇▁▁", "timer").add(" election timer"), *legend]
        meters = [frame.empty_meter] if frame.empty_meter and "votes" in state.view.layers else []
    room = (height - len(lines)) // max(1, len(meters))
    for meter in meters:
        weight = emphasis(f"meter-{meter.kind}-{meter.owner}", subjects)
        lines += _draw_meter(meter, frame, weight, width, room)
    if has_logs and with_logs:
        tallest = 1 + 3 * len(frame.members) + 2 * METER_ROWS  # so that the logs never move
        return [Line()] * ((height - tallest) // 2) + lines
    return [Line()] * ((height - len(lines)) // 2) + lines


def _tile_width(frame: Frame, width: int, name_width: int) -> int:
    """Return a width that suits the longest entry, but leaves room for enough tiles."""
    longest = max((len(tile.text) for member in frame.members for tile in member.log), default=3)
    count = WIDE_TILES if width >= MIN_WIDE_WIDTH else 2
    preferred = max(7, longest + len("[ ✓]"))
    return min(preferred, (width - name_width) // count - 1, 16)


def draw_logs(frame: Frame, subjects: Collection[str], width: int, height: int) -> list[Line]:
    """Draw a header of indexes, and below it each member's log in one to three rows."""
    longest_name = max(len(member.name) for member in frame.members)
    name_width = min(8, max(3, longest_name)) + 1
    tile_width = _tile_width(frame, width, name_width)
    fitting = (width - name_width + 1) // (tile_width + 1)
    count = min(fitting, max(WIDE_TILES, frame.last_index - frame.first_index + 2))
    indexes = frame.columns(count)
    gaps = [_gap_after(index, indexes) for index in indexes]
    rows = min(3, max(1, (height - 1) // len(frame.members)))
    header = Line(fit("log", name_width), "dim")
    for index, gap in zip(indexes, gaps, strict=True):
        header.add(center_text(str(index), tile_width) + gap.replace("╎", "…"), "dim")
    lines = [header]
    for member in frame.members:
        style = _name_style(member) + emphasis(f"member-{member.id}", subjects)
        member_lines = [Line(fit(member.name, name_width - 1) + " ", style)]
        member_lines += [Line(" " * name_width) for _ in range(rows - 1)]
        for index, gap in zip(indexes, gaps, strict=True):
            cell = _log_cell(member, index, tile_width, shows_term=frame.shows_terms)
            if len(cell) > rows > 1:
                del cell[1]  # the change matters more than the term
            target = Target("entry", member=member.id, index=index) if member.has_started else None
            weight = emphasis(f"entry-{member.id}-{index}", subjects)
            cell += [("", "")] * (rows - len(cell))
            for line, (text, style) in zip(member_lines, cell[:rows], strict=True):
                line.add(center_text(text, tile_width), style + weight, target).add(gap)
        lines += member_lines
    return lines


def _gap_after(index: int, indexes: Collection[int]) -> str:
    """A dashed line shows where entries are left out."""
    return " " if index + 1 in indexes or index == max(indexes) else "╎"


def _name_style(member: Member) -> str:
    if member.role == "leader":
        return "leader"
    return "strong" if member.up else "dim"


def _mark(tile: Tile) -> str:
    if tile.conflicts:
        return " ✗"
    return " ✓" if tile.state == "committed" else ""


def _log_cell(member: Member, index: int, width: int, *, shows_term: bool) -> list[tuple[str, str]]:
    """The rows of one place in a log, with their styles: the entry, its term, what it replaced."""
    tile = next((tile for tile in member.log if tile.index == index), None)
    if tile is None:
        if index <= member.snapshot_index:
            return [(center_text("snap", width, "▒"), "good")]
        return [("╌", "rule")]
    style = "conflict" if tile.conflicts else TILE_STYLES[tile.state]
    below = f"term {tile.term}" if shows_term else ""
    if OBJECT_WRITE.match(tile.text):  # the object's name takes the place of the term
        kind, name = abbreviate(tile.text).split(" ", 1)
        tile = replace(tile, text=kind)
        below = name if len(name) <= width else f"…{name[1 - width :]}"
    rows = [(text, style) for text in (_tile_text(tile, width), below) if text]
    if tile.was:
        rows.append((f"was {tile.was}", "comment"))
    return rows


def _tile_text(tile: Tile, width: int) -> str:
    """`(x=1)` in memory, `[x=1]` on disk, `[x=1 ✓]` committed, `[x=1 ✗]` to be overwritten."""
    mark = _mark(tile)
    inside = center_text(clip_text(tile.text, width - 2 - len(mark)) + mark, width - 2)
    return f"({inside})" if tile.state == "memory" else f"[{inside}]"


def _meter_slots(meter: Meter, frame: Frame) -> list[tuple[str, str]]:
    """The text and style of each slot: first yes, then pending, then no."""
    if meter.kind == "votes":
        fill = "vote-fill"
    elif meter.reached:
        fill = "commit-fill"
    else:
        fill = "entry-fill"
    slots = []
    for name in map(frame.name, meter.yes):
        text = name if len(name) == 2 else "✓ "
        slots.append((text, fill))
    slots += [("  ", "dim")] * (meter.slots - len(meter.yes) - len(meter.no))
    slots += [("✗ ", "")] * len(meter.no)
    return slots


def _draw_meter(meter: Meter, frame: Frame, weight: str, width: int, room: int) -> list[Line]:
    """Draw a meter in at most `room` rows. `weight` is the suffix from `theme.emphasis`."""
    gap = " " if meter.slots * 5 + 2 <= width else ""
    padding = " " * min(2, max(0, (width // meter.slots - 9) // 2))
    line = Line()
    majority_x = 0
    for position, (text, style) in enumerate(_meter_slots(meter, frame), 1):
        line.add(f"[{padding}{text}{padding}]", style + weight).add(gap)
        if position == meter.needed:
            majority_x = line.width
            line.add("┃", "strong" + weight).add(gap)
    heading = Line(meter.heading, "strong" + weight)
    result_style = ""
    if meter.reached:
        result_style = "vote" if meter.kind == "votes" else "committed"
    result = Line(meter.wording(width), result_style + weight)
    majority = Line(" " * max(0, majority_x - 4)).add("majority", "dim")
    brief = result if meter.kind == "commit" else heading  # only the result names the entry
    layouts = [[line], [brief, line], [heading, line, result], [heading, majority, line, result]]
    rows = layouts[max(0, min(room, len(layouts)) - 1)]
    return [*rows, Line()] if room > len(rows) else rows
