"""A page: what a tab, or a section of More, shows at one moment.

Consecutive lines with the same target form one row, which the user can select. A page without
targets is plain text.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from learnetcd_tui.canvas import Line, Target, item, width_of


@dataclass(slots=True)
class Page:
    """Lines that scroll, below a heading that does not."""

    width: int
    heading: str = ""
    lines: list[Line] = field(default_factory=list)
    anchor: int | None = None
    """The line to bring into sight when the run moves. Without one, the page stays where it is."""
    cursor: Target | None = None
    """The row to highlight, if that is not the user's selection."""

    def add(
        self,
        text: str,
        style: str = "",
        target: Target | None = None,
        *,
        label: str = "",
        label_style: str = "",
        max_lines: int | None = None,
    ) -> None:
        """Wrap text to the right of a label, such as a bullet or a name."""
        lines = item(label, text, self.width, style, target, label_style=label_style)
        if max_lines is not None and len(lines) > max_lines:
            lines[max_lines - 1 :] = [Line("  …", "dim", target)]
        if text or label:
            self.lines += lines

    def note(self, text: str, style: str = "dim") -> None:
        """Add a note at the right edge of the last line, or below it if there is no room."""
        last = self.lines[-1]
        if text and last.width + 2 + width_of(text) <= self.width:
            last.right(text, self.width, style, target_of(last))
        elif text:
            self.add(text, style, target_of(last), label="  ")

    def clause(self, holds: bool, text: str) -> None:
        """Add a condition that holds or fails."""
        self.add(text, "good" if holds else "warn", label="✓ " if holds else "✗ ")

    def begin_part(self, title: str = "") -> None:
        """Set what follows apart from any earlier lines."""
        if self.lines:
            self.lines.append(Line())
        self.add(title, "title")

    def anchor_here(self) -> None:
        """Make the last line the anchor."""
        self.anchor = len(self.lines) - 1


def target_of(line: Line) -> Target | None:
    """The target of the row that a line belongs to."""
    return line.spans[0].target if line.spans else None


def with_arrows(text: str) -> str:
    """Replace the `->` of a recording's syntax."""
    return text.replace("->", "→")
