"""How a log entry looks, wherever it is drawn: a tag in its term's color, and then its command.

    t1 (x=1)     t1 x=1      t1 x=1 ✓     t1 x=1 ✗
    in memory    on disk     committed    conflicts
    no fill      blue        green        red

Where there is a row for it, a tile has a *foot*, which repeats the color of its command.
"""

from collections.abc import Collection
from typing import Literal

from learnetcd.view_model.model.palette import term_color
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line
from learnetcd_tui.painters.grid import center_text, clip_text

TileState = Literal["memory", "disk", "committed", "doomed"]

FOOT = "▀"
MISSING = " missing "

MARKS: dict[TileState, str] = {"memory": "", "disk": "", "committed": "✓", "doomed": "✗"}
FILLS: dict[TileState, tuple[str, str]] = {
    "memory": ("", "strong"),
    "disk": ("tile-disk", "entry-fill"),
    "committed": ("tile-committed", "commit-fill"),
    "doomed": ("tile-doomed", "bad"),
}
"""Usually, and if the caption is about the entry: one row has no room for an outline."""
FEET: dict[TileState, str] = {
    "memory": "rule",
    "disk": "past-entry",
    "committed": "past-committed",
    "doomed": "cut",
}
LEGEND: dict[TileState, str] = {
    "disk": " on disk ",
    "committed": " committed ✓ ",
    "doomed": " conflicts ✗ ",
}


def draw_tag(text: str, term: int, target: Target | None, *, is_subject: bool = False) -> Line:
    """The part of a tile that names its term."""
    return Line(text, term_color(term) + (" strong" if is_subject else ""), target)


def draw_command(text: str, state: TileState, target: Target, *, is_subject: bool) -> Line:
    """The part of a tile that has its command and its mark."""
    return Line(text, FILLS[state][is_subject], target)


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
    word = next(word for word in (MISSING, MISSING.strip(), "") if len(word) <= width)
    return center_text(word, width, "╌")


def draw_legend(states: Collection[TileState], terms: Collection[int]) -> Line:
    """What the latest tag means, and the looks that are on the screen."""
    line = Line()
    if terms:
        term = max(terms)
        line.append(draw_tag(f"t{term}", term, None)).add(f" term {term}", "dim")
    if "memory" in states:
        line.add("  " if line.width else "").add("(in memory)", "dim")
    for state, meaning in LEGEND.items():
        if state in states:
            line.add("  " if line.width else "").add(meaning, FILLS[state][0])
    return line
