"""A panel: sections side by side in one border, which has their titles."""

from collections.abc import Sequence
from typing import NamedTuple

from learnetcd_tui.canvas import Line

BORDER_ROWS = 2
PADDED_BORDER_COLUMNS = len("│  │")


class Section(NamedTuple):
    """A title, and the lines below it. Any section but the first brings its own left border."""

    lines: list[Line]
    width: int


def draw_panel(sections: Sequence[Section]) -> list[Line]:
    """Draw sections of equal height."""
    upper = Line("╭", "frame")
    rows = [Line("│", "frame") for _ in sections[0].lines[1:]]
    lower = "╰"
    for number, ((title, *lines), width) in enumerate(sections):
        upper.append(title.add("─" * (width - title.width), "frame").fit(width))
        for row, line in zip(rows, lines, strict=True):
            row.append(line.fit(width))
        lower += ("┴" if number else "").ljust(width, "─")
    body = (row.add("│", "frame") for row in rows)
    return [upper.add("╮", "frame"), *body, Line(f"{lower}╯", "frame")]


def draw_frame(title: Line, lines: Sequence[Line], note: Line, width: int) -> list[Line]:
    """Draw one padded section, with a note in its lower border if that fits."""
    inner = width - len("││")
    heading = Line(" ").append(title.fit(min(title.width, inner - 2))).add(" ")
    padded = (Line(" ").append(line) for line in lines)
    *rows, lower = draw_panel([Section([heading, *padded], inner)])
    return [*rows, with_note(lower, note, (width - note.width) // 2 - 1)]


def with_note(border: Line, note: Line, x: int) -> Line:
    """Write into a lower border from a column on, if there is room."""
    end = x + note.width + len("  ")
    if not note.width or x < 1 or end >= border.width:
        return border
    return Line(f"{border.text[:x]} ", "frame").append(note).add(f" {border.text[end:]}", "frame")
