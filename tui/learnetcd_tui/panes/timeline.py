"""The timeline: this branch's steps from left to right, with a letter for each landmark.

    ├──e─L───c──c──f───e─L──▲╌╌╌╌╌╌╌╌┤

`e` marks an election, `L` a new leader, `c` a commit, `f` a fault, `!` a violation, `?` a question
put to a class, and `┬` the start of another branch.

Each column represents one step until the run outgrows the line, and then two, four, eight, and so
on. Landmarks therefore stay in place as the run grows, except when the scale doubles.
"""

from __future__ import annotations

from learnetcd.figures.symbols import LANDMARKS
from learnetcd_tui.canvas import Line, Target
from learnetcd_tui.picture import Picture

STYLES = {
    "c": "good",
    "e": "candidate",
    "L": "leader",
    "f": "warn",
    "!": "bad",
    "?": "key",
    "┬": "word",
}


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the timeline as one line, on which a click seeks to that step."""
    columns = width - 4
    scale = steps_per_column(picture.view.length, columns)
    symbols = _symbols_by_column(picture, scale)
    current = picture.view.step // scale
    end = picture.view.length // scale
    line = Line("[t]", "title") if picture.jumping else Line(" ├", "rule")
    first_column = 1 if picture.jumping else 0  # the jump letter covers one column
    for column in range(first_column, columns):
        target = Target("step", index=min(column * scale, picture.view.length))
        if column == current:
            line.add("▲", "here key", target)
        elif symbol := symbols.get(column):
            line.add(symbol, STYLES.get(symbol, "dim"), target)
        elif column > end:
            line.add(" ", "dim", target)
        elif column > current:
            line.add("╌", "dim", target)
        else:
            line.add("─", "dim", target)
    return [line.add("┤", "rule")]


def _symbols_by_column(picture: Picture, scale: int) -> dict[int, str]:
    """Mark the forks and the landmarks. Where several share a column, the most important wins."""
    symbols: dict[int, str] = {
        branch.parts_at // scale: "┬"
        for branch in picture.branches
        if branch.parent == picture.view.branch
    }
    priority = list(LANDMARKS.values())
    for landmark in picture.landmarks:
        column = landmark.step // scale
        symbol = LANDMARKS.get(landmark.kind, "")
        old = symbols.get(column, "")
        if symbol and (old not in priority or priority.index(symbol) > priority.index(old)):
            symbols[column] = symbol
    return symbols


def steps_per_column(length: int, columns: int) -> int:
    """Return the smallest power of two that makes the run fit."""
    scale = 1
    while length >= scale * max(1, columns):
        scale *= 2
    return scale
