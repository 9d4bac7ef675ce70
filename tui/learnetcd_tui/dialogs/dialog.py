"""The frame that all dialogs share: a title above, the keys below, and Esc to close it."""

from textual import events
from textual.binding import Binding
from textual.containers import Vertical
from textual.content import Content
from textual.screen import ModalScreen

from learnetcd.util.text import printable
from learnetcd_tui.canvas import width_of
from learnetcd_tui.terminal import FULL_HEIGHT

FRAME_COLUMNS = 6
"""What the border, the padding and a scroll bar take of a dialog's width."""

GAP = "   "
HINT_COLUMN = 3
KEY_NAMES = {"Esc": "escape", "Enter": "enter", "Tab": "tab", "↑↓": "down"}


class Dialog[Result](ModalScreen[Result | None]):
    """A frame in the middle of the screen. Its result is None if the user closes it.

    With the class `-floating`, it leaves the title and the cards in sight.
    """

    DEFAULT_CSS = """
    Dialog {
        align: center middle;
        background: $background;  /* to dim the screen behind would double the cost */
        &.-floating { align: center bottom; background: $background 30%; }
        &.-floating > #frame { max-height: 80%; }
        &.-floating.-panel > #frame { max-height: 100%; }
        &.-panel #detail { display: none; }
        & > #frame {
            height: auto;
            max-height: 100%;
            padding: 0 1;
            background: $background;
            border: round $primary;
            border-title-color: $foreground;
            border-title-style: bold;
            border-subtitle-color: $accent;
            border-subtitle-align: left;
        }
        * { scrollbar-size-vertical: 1; }
    }
    """
    VERTICAL_BREAKPOINTS = [(0, "-panel"), (FULL_HEIGHT, "-full")]
    BINDINGS = [Binding("escape", "dismiss")]

    def __init__(self, title: str, hint: str, max_width: int = 100) -> None:
        super().__init__()
        self.frame = Vertical(id="frame")
        self.frame.styles.max_width = max_width
        self.frame.border_title = Content(printable(title))
        self.max_width = max_width
        self.show_hint(hint)

    @property
    def text_width(self) -> int:
        """The columns that are left for the content."""
        return max(20, min(self.max_width, self.app.size.width) - FRAME_COLUMNS)

    def show_hint(self, hint: str) -> None:
        """Say which keys work."""
        self._hint = printable(f"{hint}{GAP}Esc close".strip())
        self.frame.border_subtitle = Content(self._hint)

    def on_click(self, event: events.Click) -> None:
        """Close on a click outside the frame, or press the clicked key of its lower border."""
        frame = self.frame.region
        if not self.is_active:
            return
        if not frame.contains(event.screen_x, event.screen_y):
            self.dismiss()
        elif event.screen_y == frame.bottom - 1:
            self._press_hint(event.screen_x - frame.x - HINT_COLUMN)

    def _press_hint(self, column: int) -> None:
        for hint in self._hint.split(GAP):
            label, _, _ = hint.partition(" ")
            if label in KEY_NAMES and 0 <= column < width_of(hint):
                # A key from this dialog would stop here, before the application finds its binding.
                self.app.post_message(events.Key(KEY_NAMES[label], None).set_sender(self.app))
            column -= width_of(hint + GAP)

    def on_paste(self, event: events.Paste) -> None:
        """Keep pasted text from the screen behind the dialog."""
        event.stop()
