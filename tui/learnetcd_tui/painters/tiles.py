"""How a log entry looks, wherever it is drawn: a tile in the color of its term.

    t1 (x=1)     t1 x=1      t1 x=1 ✓     t1 x=1 ✗
    ▀▀▀▀▀▀▀▀     ▀▀▀▀▀▀▀▀    ▀▀▀▀▀▀▀▀     ▀▀▀▀▀▀▀▀
    in memory    on disk     committed    conflicts

The command and the *foot*, if there is a row for one, have the color of the entry's state.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Literal, NamedTuple

from learnetcd.view_model.model.palette import term_color
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.grid import center_text, clip_text

TileState = Literal["memory", "disk", "committed", "doomed"]

FOOT = "▀"
MISSING = " missing "


class Look(NamedTuple):
    """The styles of an entry in one state."""

    text: str
    subject: str
    """For the entry that the caption is about."""
    foot: str
    mark: str = ""


LOOKS: dict[TileState, Look] = {
    "memory": Look("", "here", "frame"),
    "disk": Look("tile-entry", "entry-fill", "past-entry"),
    "committed": Look("tile-commit", "commit-fill", "past-committed", "✓"),
    "doomed": Look("tile-fault", "bad", "cut", "✗"),
}


def styles(
    term: int, state: TileState, *, is_subject: bool, is_shaded: bool = False
) -> tuple[str, str]:
    """Those of a tile's tag and of its command. Shading keeps tiles that touch apart."""
    look = LOOKS[state]
    suffix = "-shaded" if is_shaded else ""
    if is_subject:
        return f"{look.subject}{suffix} plain", look.subject + suffix
    fill = term_color(term) + suffix
    return fill, f"{fill} {look.text}"


def command_text(
    command: str, state: TileState, mark: str, room: int, neighbors: Collection[str]
) -> str:
    """`(x=1)` in memory, and otherwise `x=1`, with its mark."""
    if state == "memory":
        return f"({clip_text(command, room - len(f'(){mark}'), neighbors)}){mark}"
    # There is always room for a mark, so that all copies read the same.
    return f" {clip_text(command, room - len('  ✓'), neighbors)} {mark}"


def missing_text(width: int) -> str:
    """What is in the place of a committed entry that a lagging member lacks."""
    return center_text(MISSING if width >= len(MISSING) else "", width, "╌")


def draw_legend(states: Collection[TileState], term: int) -> Line:
    """What the feet mean, and the tags and colors, by the example of the latest term."""
    line = Line(f"t{term}", term_color(term)).add(f": term {term}", "dim")
    meanings: dict[TileState, str] = {
        "memory": "(in memory)",
        "disk": "on disk",
        "committed": "committed ✓",
        "doomed": "conflicts ✗",
    }
    for state, meaning in meanings.items():
        if state in states or state in ("disk", "committed"):
            line.add("  ■ ", LOOKS[state].foot).add(meaning, "dim")
    return line
