"""A filterable list of scenes, rules, profiles or branches. Enter selects, and Esc closes.

A row is shown if every typed word appears in its name, description, group or keywords. Rows whose
name starts with the typed text come first.

    › lead cut▏       cut-leader   A leader that is cut off cannot commit ...

Textual's command palette matches letters in order, rather than words in any order. See `overlay`
for the other reasons not to use it.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from learnetcd.controller.lists import Row
from learnetcd.search import search
from learnetcd_tui.canvas import Line, Target, fit, wrap
from learnetcd_tui.line_editor import CURSOR, LineEditor
from learnetcd_tui.overlays.overlay import Overlay, OverlayClosed, draw_frame

MAX_WIDTH = 96
"""The maximum width; longer lines are hard to read."""

MOVES = {"up": -1, "down": 1, "pageup": -8, "pagedown": 8, "home": -1_000_000, "end": 1_000_000}
"""How many rows each navigation key moves; these keys leave the search text unchanged."""

FREE_TEXT_HINT = "Enter submits what you typed."

HINT = "↑↓ move   Enter select   Esc close"


class ListOverlay:
    """A list over the panes."""

    def __init__(
        self,
        title: str,
        rows: Sequence[Row],
        handle_selection: Callable[[str], Overlay | None],
        is_free: bool = False,
        *,
        more_rows: Sequence[Row] = (),
    ) -> None:
        """Show these rows; if `is_free`, the typed text may also be submitted as is."""
        self.title = title
        self.rows = rows
        listed = {row.name for row in rows}
        self.more_rows = [row for row in more_rows if row.name not in listed]
        """Rows that appear only as search results."""
        self.handle_selection = handle_selection
        """The callback that receives the selected name."""
        self.is_free = is_free
        self.editor = LineEditor()
        self.cursor = 0
        """The index of the highlighted row among the matching rows."""
        self.has_moved = False
        """Whether the user has moved the highlight since the text last changed."""

    @property
    def typed(self) -> str:
        """The text of the search line."""
        return self.editor.text

    @property
    def available_rows(self) -> Sequence[Row]:
        """The listed rows and, during a search, all others."""
        return [*self.rows, *self.more_rows] if self.typed else self.rows

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Handle a key by selecting, closing, moving or editing."""
        match pressed:
            case "enter":
                return self.submit()
            case "escape":
                return OverlayClosed()
            case "home" | "end" if self.is_free and self.typed:  # the text is a command to edit
                self.editor.handle_key(pressed, character)
            case _ if pressed in MOVES:
                last = len(self.matching_rows()) - 1
                self.cursor = max(0, min(last, self.cursor + MOVES[pressed]))
                self.has_moved = True
            case _:
                before = self.typed
                self.editor.handle_key(pressed, character)
                if self.typed != before:
                    self.cursor = 0
                    self.has_moved = False
        return None

    def submit(self) -> OverlayClosed | None:
        """Handle Enter: submit the typed text if free text is allowed, or the highlighted row."""
        if self.is_free and self.typed.strip() and not self.has_moved:
            return OverlayClosed(self.typed.strip())
        matches = self.matching_rows()
        return OverlayClosed(matches[self.cursor].name) if matches else None

    def matching_rows(self) -> list[Row]:
        """Return the rows that contain every typed word, best matches first."""
        return search(self.typed, self.available_rows, lambda row: f"{row.text} {row.group}")

    # --- drawing --------------------------------------------------------------------------------

    def draw(self, width: int, height: int) -> list[Line]:
        """Draw the frame, the search field, and as many rows as fit around the highlighted one."""
        inner = min(MAX_WIDTH, width - 6)
        room = min(height - 6, self.full_height(inner))
        matches = self.matching_rows()
        lines, highlighted = self.row_lines(matches, inner)
        top = max(0, min(highlighted - room // 2, len(lines) - room))
        visible = lines[top : top + room]
        if not visible:
            message = FREE_TEXT_HINT if self.is_free else "No matches."
            visible = [Line(f"   {message}", "dim")]
        visible += [Line()] * (room - len(visible))  # keep the frame's size constant while typing
        below = max(0, len(lines) - top - room)
        title = f"{self.title} ({self.count(len(matches))})"
        body = [draw_search_field(self.editor, self.placeholder()), Line(), *visible]
        return draw_frame(title, HINT, body, below, inner, (width, height))

    def full_height(self, width: int) -> int:
        """Return the number of lines to reserve for the rows."""
        lines, _ = self.row_lines(self.rows, width)
        return len(lines)

    def name_width(self, width: int) -> int:
        """Return the width of the column of names."""
        return max((len(row.name) for row in self.available_rows), default=0)

    def count(self, matches: int) -> str:
        """Return the number of rows, for the title."""
        total = len(self.rows) + len(self.more_rows)
        return f"{matches} of {total}" if self.typed or self.more_rows else f"{total}"

    def placeholder(self) -> str:
        """Return the text of the empty search field."""
        return " type a command, or select one" if self.is_free else " type to search"

    def row_lines(self, rows: Sequence[Row], width: int) -> tuple[list[Line], int]:
        """Return the rows under their group headings, and the highlighted row's first line."""
        symbol_width = max((len(row.status) for row in self.rows), default=0)
        name_width = self.name_width(width)
        lines: list[Line] = []
        group = ""
        highlighted = 0
        for index, row in enumerate(rows):
            if row.group != group and not self.typed:
                group = row.group
                lines.append(Line(f" {group}", "title"))
            is_highlighted = index == self.cursor
            if is_highlighted:
                highlighted = len(lines)
            pointer = "▸" if is_highlighted else " "
            head = f" {pointer} {row.status:<{symbol_width}}"
            if symbol_width:
                head += " "
            lines += draw_row(row, f"{head}{fit(row.name, name_width)}  ", width, is_highlighted)
        return lines, highlighted


def draw_search_field(editor: LineEditor, placeholder: str) -> Line:
    """Draw the typed text and its cursor, or else the placeholder."""
    line = Line(" › ", "key").add(editor.before, "strong").add(CURSOR, "focus")
    line.add(editor.after, "strong")
    if not editor.text:
        line.add(placeholder, "dim")
    return line


def draw_row(row: Row, head: str, width: int, is_highlighted: bool) -> list[Line]:
    """Draw a row's status, name and description, wrapping the description in its column."""
    target = Target("row", name=row.name)
    first, *others = wrap(row.text, max(20, width - len(head) - 1)) or [""]
    head_style = "focus" if is_highlighted else "strong"
    style = "focus" if is_highlighted else ""
    lines = [Line(head, head_style, target).add(first, style, target)]
    lines += [Line(" " * len(head) + other, style, target) for other in others]
    return [line.add(" " * (width - line.width), style, target) for line in lines]
