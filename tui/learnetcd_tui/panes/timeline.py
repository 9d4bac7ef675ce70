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
    """One line."""
    columns = width - 4
    scale = steps_per_column(picture.view.length, columns)
    symbols: dict[int, str] = {
        branch.parts_at // scale: "┬"
        for branch in picture.branches
        if branch.parent == picture.view.branch
    }
    priority = list(LANDMARKS.values())
    for landmark in picture.landmarks:
        column, symbol = landmark.step // scale, LANDMARKS.get(landmark.kind, "")
        old = symbols.get(column, "")
        if symbol and (old not in priority or priority.index(symbol) > priority.index(old)):
            symbols[column] = symbol
    line = Line("[t]" if picture.jumping else " ├", "title" if picture.jumping else "rule")
    here, end = picture.view.step // scale, picture.view.length // scale
    for column in range(line.width - 2, columns):
        target = Target("step", index=min(column * scale, picture.view.length))
        symbol = symbols.get(column, "─" if column <= end else " ")
        style = STYLES.get(symbol, "dim")
        if column > here and symbol == "─":
            symbol = "╌"
        line.add(symbol if column != here else "▲", "here key" if column == here else style, target)
    return [line.add("┤", "rule")]


def steps_per_column(length: int, columns: int) -> int:
    """Return the smallest power of two that makes the run fit."""
    scale = 1
    while length >= scale * max(1, columns):
        scale *= 2
    return scale
