"""A page: what a tab, or a section of More, shows at one moment.

Consecutive lines with the same target form one row, which the user can select. A page without
targets is plain text.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from learnetcd_tui.canvas import Line, Target, width_of, wrap


@dataclass(frozen=True, slots=True)
class Page:
    """Lines that scroll, below a heading that does not."""

    heading: str
    lines: Sequence[Line]
    anchor: int | None = None
    """The line to bring into sight when the run moves. Without one, the page stays where it is."""
    cursor: Target | None = None
    """The row to highlight, if that is not the user's selection."""


def target_of(line: Line) -> Target | None:
    """The target of the row that a line belongs to."""
    return line.spans[0].target if line.spans else None


def prose(text: str, width: int, style: str = "", target: Target | None = None) -> list[Line]:
    """Wrap text."""
    return [Line(row, style, target) for row in wrap(text, width)]


def item(
    label: str,
    text: str,
    width: int,
    style: str = "",
    target: Target | None = None,
    *,
    label_style: str = "",
) -> list[Line]:
    """Wrap text to the right of a label, such as a bullet or a name."""
    margin = label
    lines = []
    for row in wrap(text, max(10, width - width_of(label))) or [""]:
        lines.append(Line(margin, label_style or style, target).add(row, style, target))
        margin = " " * width_of(label)
    return lines


def shortened(lines: list[Line], limit: int, selected: Target | None = None) -> list[Line]:
    """Cut off a long row, unless it is selected."""
    target = target_of(lines[0])
    if len(lines) <= limit or (target is not None and target == selected):
        return lines
    return [*lines[: limit - 1], Line("  …", "dim", target)]


def with_note(lines: list[Line], note: str, width: int, style: str = "dim") -> list[Line]:
    """Add a note at the right edge of a row's last line, or below it if there is no room."""
    if not note:
        return lines
    last = lines[-1]
    target = target_of(last)
    if last.width + 2 + width_of(note) <= width:
        last.right(note, width, style, target)
        return lines
    return lines + item("  ", note, width, style, target)


def clause(holds: bool, text: str, width: int) -> list[Line]:
    """A condition that holds or fails."""
    if holds:
        return item("✓ ", text, width, "good")
    return item("✗ ", text, width, "warn")


def subheading(text: str) -> list[Line]:
    """A heading within a page, after an empty line."""
    return [Line(), Line(text, "title")]


def with_arrows(text: str) -> str:
    """Replace the `->` of a recording's syntax."""
    return text.replace("->", "→")
