"""The editor for a table of logs, such as Figure 7 of the Raft paper."""

from functools import partial

from rich.text import Text
from textual import events, on
from textual.app import ComposeResult
from textual.binding import Binding
from textual.content import Content
from textual.widgets import Static, TextArea

from learnetcd.stepping.simulator.log_tables.table import is_table
from learnetcd.util.text import printable
from learnetcd.view_model.model.log_grid import LogGrid
from learnetcd_tui.dialogs.dialog import Dialog
from learnetcd_tui.drawing import Drawing
from learnetcd_tui.painters.log_grid import draw_log_grid
from learnetcd_tui.shell_input import mask_controls

INSTRUCTIONS = (
    "Type or paste one row for each member, with the term of each entry, such as 1 1 2. "
    "Write - for an empty log, and (down) after a member that is down."
)
MAX_GRID_ROWS = 10
"""With the editor and the problem, this much fits on 24 rows."""


class TableEditor(TextArea):
    """A text area in which a pasted table replaces one that was rejected."""

    is_rejected = False

    def get_line(self, line_index: int) -> Text:
        """Hide control characters only when a line is drawn."""
        return Text(mask_controls(self.document.get_line(line_index)), end="", no_wrap=True)

    def on_paste(self, event: events.Paste) -> None:
        """Clean the text before `TextArea` inserts it."""
        event.text = _as_rows(event.text)
        if self.is_rejected and "\n" in event.text:
            self.select_all()


class TableDialog(Dialog[str]):
    """Its result is the table. If the last one was rejected, it shows why."""

    DEFAULT_CSS = """
    TableDialog #instructions { color: $text-muted; margin-bottom: 1; }
    TableDialog TextArea { height: 8; }
    TableDialog #problem { color: $warning; }
    """
    BINDINGS = [
        Binding("enter", "enter", priority=True),
        Binding("tab", "space"),
    ]

    def __init__(
        self, draft: str, pasted: str = "", *, problem: str = "", grid: LogGrid | None = None
    ) -> None:
        """`grid` is what could be read of a rejected table."""
        super().__init__("Start from a table of logs", "")
        self.problem = problem
        self.grid = grid
        self.starts_selected = not (pasted or problem)
        text = _as_rows(pasted) or draft
        self.editor = TableEditor(text, compact=True, soft_wrap=False, highlight_cursor_line=False)
        self.editor.is_rejected = bool(problem)
        self.editor.cursor_blink = False

    def compose(self) -> ComposeResult:
        """The instructions or the rejected logs, the problem, and the editor."""
        with self.frame:
            if self.grid is None:
                yield Static(INSTRUCTIONS, id="instructions")
            else:
                drawing = Drawing()
                drawing.styles.height = min(MAX_GRID_ROWS, 2 * len(self.grid.rows) + 2)
                drawing.show(partial(draw_log_grid, self.grid))
                yield drawing
            if self.problem:
                yield Static(Content(printable(self.problem)), id="problem")
            yield self.editor

    def on_mount(self) -> None:
        """Select an earlier table, so that typing replaces it."""
        self.editor.move_cursor(self.editor.document.end)
        if self.starts_selected:
            self.editor.select_all()
        self._show_keys()

    @on(TextArea.Changed)
    @on(TextArea.SelectionChanged)
    def _show_keys(self) -> None:
        """What Enter does depends on the text, and on the cursor's row."""
        if self.editor.text and self.editor.selected_text == self.editor.text:
            self.show_hint("type a new table   ↑↓←→ edit this one   Enter start")
        elif self._is_complete():
            self.show_hint("Enter start")
        else:
            self.show_hint("Enter next row   Enter twice start")

    def action_enter(self) -> None:
        """Submit the table, or begin its next row."""
        if self._is_complete():
            self.dismiss(self.editor.text.strip("\n"))
        else:
            self.editor.move_cursor(self.editor.document.end)
            self.editor.insert("\n")

    def action_space(self) -> None:
        """Tab separates cells, as in a spreadsheet."""
        self.editor.insert(" ")

    def _is_complete(self) -> bool:
        text = self.editor.text
        rows = text.split("\n")
        if not text.strip():
            return False
        if self.editor.selected_text == text:
            return True
        if len(rows) == 1:  # one line may hold the whole table, with slashes between the logs
            return "/" in text[:-1] or is_table(text)
        row, _ = self.editor.cursor_location
        return row < len(rows) - 1 or not rows[row].strip()


def _as_rows(text: str) -> str:
    """Normalize the line endings."""
    rows = text.splitlines()
    if len(rows) > 1:
        rows.append("")  # on an empty row, Enter submits the table
    return "\n".join(rows)
