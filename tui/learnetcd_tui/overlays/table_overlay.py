"""The editor for a table of logs. It stays open, with the reason, until the table is accepted."""

from __future__ import annotations

from contextlib import suppress

from learnetcd.controller.controller import Controller
from learnetcd.errors import UserError
from learnetcd.simulator.log_tables.table import is_table, parse_table
from learnetcd.stage.log_grid import LogGrid
from learnetcd.stage.pictures.log_table import table_grid
from learnetcd.text import printable
from learnetcd_tui.canvas import Line, paragraph
from learnetcd_tui.line_editor import CURSOR, LineEditor
from learnetcd_tui.overlays.overlay import Overlay, OverlayClosed, draw_frame
from learnetcd_tui.stage.log_grid import draw_log_grid

MAX_WIDTH = 96
TITLE = "Start from a table of logs"
INSTRUCTIONS = (
    "Type or paste one row for each member, with the term of each entry, such as 1 1 2. "
    "Write - for an empty log, and (down) after a member that is down."
)


class TableOverlay:
    """Lines of text, one of which has the cursor. They are kept for the next time it opens."""

    def __init__(self, controller: Controller) -> None:
        self.controller = controller
        self.rows = [LineEditor()]
        self.current = 0
        self.problem = ""
        self.rejected: LogGrid | None = None
        """What was read of a table that has no history. It is shown until the next key."""
        self.is_selected = False
        """Whether the whole table is selected, so that typing replaces it."""

    @property
    def text(self) -> str:
        """The table."""
        return "\n".join(row.text for row in self.rows).strip("\n")

    def paste(self, text: str) -> None:
        """Insert text at the cursor. Several lines replace a table that has been rejected."""
        first, *others = map(_printable_with_tabs, text.splitlines() or [""])
        self.rejected = None
        if self.is_selected or (others and self.problem):
            self.clear()
        self.rows[self.current].before += first
        for line in others:
            self._add_row()
            self.rows[self.current].before = line
        if others:
            self._add_row()

    def clear(self) -> None:
        """Start over with one empty row."""
        self.rows = [LineEditor()]
        self.current = 0
        self.problem = ""
        self.is_selected = False

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Edit the table, submit it, or close the editor."""
        self.rejected = None
        is_edit = pressed in ("backspace", "delete") or bool(character and character.isprintable())
        if self.is_selected and is_edit:
            self.clear()
        self.is_selected = False
        row = self.rows[self.current]
        match pressed:
            case "escape":
                self.is_selected = bool(self.text)
                return OverlayClosed()
            case "enter" if self._is_complete():
                return OverlayClosed(self.text)
            case "enter":
                self._add_row()
            case "up":
                self.current = max(0, self.current - 1)
            case "down":
                self.current = min(len(self.rows) - 1, self.current + 1)
            case "backspace" if not row.text and len(self.rows) > 1:
                del self.rows[self.current]
                self.current = max(0, self.current - 1)
            case "tab":
                row.before += " "
            case _:
                row.handle_key(pressed, character)
        return None

    def handle_selection(self, picked: str) -> Overlay | None:
        """Start the cluster, or stay open."""
        self.controller.do("logs", picked)
        self.problem = self.controller.notice if self.controller.was_rejected else ""
        self.controller.notice = ""
        self.is_selected = not self.problem
        if not self.problem:
            return None
        with suppress(UserError):  # the problem may be that it cannot be read
            self.rejected = table_grid(parse_table(picked))
        return self

    def draw(self, width: int, height: int) -> list[Line]:
        """The instructions, the rows around the cursor, and any problem."""
        inner = min(MAX_WIDTH, width - 4)
        above = [*paragraph(INSTRUCTIONS, inner, "dim"), Line()]
        below = [Line(), *paragraph(self.problem, inner, "warn")] if self.problem else [Line()]
        if self.rejected:
            grid_height = min(height - 2 - len(below), 2 * len(self.rejected.rows) + 2)
            lines = [*draw_log_grid(self.rejected, inner, max(1, grid_height)), *below][
                : height - 2
            ]
            return draw_frame(
                TITLE, "↑ edit the table   Esc close", lines, 0, inner, (width, height)
            )
        room = max(1, height - 2 - len(above) - len(below))
        first = max(0, self.current + 1 - room)
        end = min(first + room, len(self.rows))
        rows = [self._draw_row(number, inner) for number in range(first, end)]
        hint = "Enter start" if self._is_complete() else "Enter next row   Enter twice start"
        if self.is_selected:
            hint = "type a new table   ↑↓←→ edit this one"
        lines = [*above, *rows, *below][: height - 2]
        return draw_frame(TITLE, f"{hint}   Esc close", lines, 0, inner, (width, height))

    def _draw_row(self, number: int, width: int) -> Line:
        row = self.rows[number]
        if self.is_selected:
            return Line("  ").add(row.text.expandtabs(), "focus")
        if number != self.current:
            return Line("  ").add(row.text.expandtabs(), "strong")
        line = Line("  ").add(row.before.expandtabs()[-(width - 4) :], "strong")
        return line.add(CURSOR, "focus").add(row.after.expandtabs(), "strong")

    def _is_complete(self) -> bool:
        """Whether Enter submits the table, instead of adding a row."""
        # A single line may hold the whole table, with slashes between the logs.
        if len(self.rows) == 1 and ("/" in self.text[:-1] or is_table(self.text)):
            return True
        is_on_blank_row = not self.rows[self.current].text.strip()
        is_on_last_row = self.current == len(self.rows) - 1
        return is_on_blank_row or not is_on_last_row

    def _add_row(self) -> None:
        self.current += 1
        self.rows.insert(self.current, LineEditor())


def _printable_with_tabs(line: str) -> str:
    """Tabs stay, because they separate the cells of a spreadsheet."""
    return "\t".join(map(printable, line.split("\t")))
