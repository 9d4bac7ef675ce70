"""How a log entry looks, wherever it is drawn: a tile in the color of its term.

    t1 (x=1)     t1 x=1      t1 x=1 ✓     t1 x=1 ✗
    in memory    on disk     committed    conflicts

The rest is in the marks and the weight, so an entry has one color on all members. Where there is a
row for it, a tile has a *foot*, which repeats the color of its mark.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Literal

from learnetcd.view_model.model.palette import term_color
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, fit
from learnetcd_tui.painters.grid import center_text, clip_text

TileState = Literal["memory", "disk", "committed", "doomed"]

FOOT = "▀"
MISSING = " missing "


MARKS: dict[TileState, str] = {"memory": "", "disk": "", "committed": "✓", "doomed": "✗"}
MARK_STYLES = {"✓": "tile-commit", "✗": "tile-fault"}
MAX_LEGEND_TERMS = 4


def style_of(term: int, *, is_subject: bool = False) -> str:
    """The entry that the caption is about is bold."""
    return term_color(term) + (" strong" if is_subject else "")


def foot_style(term: int, state: TileState) -> str:
    """Without a mark, the foot is just the lower part of its tile."""
    return {"committed": "past-committed", "doomed": "cut"}.get(state, f"{term_color(term)}-foot")


def draw_tile(text: str, mark: str, width: int, style: str, target: Target | None) -> Line:
    """One row of a tile, whose text may end in a mark."""
    text = fit(text, width)
    if mark not in MARK_STYLES or mark not in text:
        return Line(text, style, target)
    before, _, after = text.rpartition(mark)
    line = Line(before, style, target).add(mark, f"{style} {MARK_STYLES[mark]}", target)
    return line.add(after, style, target)


def draw_last_commit(text: str, width: int, style: str, target: Target | None) -> Line:
    """A log's last committed entry has a solid green mark, so that a commit is seen to spread."""
    before, mark, after = fit(text, width).rpartition(" ✓")
    if not mark:
        return draw_tile(text, "✓", width, style, target)
    return Line(before, style, target).add(mark, "commit-fill", target).add(after, style, target)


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
    """What the colors of the latest terms mean, and the marks that are on the screen."""
    keys = [
        Line("▆▆", foot_style(term, "disk")).add(f" term {term}", "dim")
        for term in sorted(terms)[-MAX_LEGEND_TERMS:]
    ]
    if "memory" in states:
        keys.append(Line("(in memory)", "dim"))
    if "committed" in states:
        keys.append(Line("✓", "committed").add(" committed", "dim"))
    if "doomed" in states:
        keys.append(Line("✗", "wall").add(" conflicts", "dim"))
    line = Line()
    for key in keys:
        line.add("  " if line.width else "").append(key)
    return line
