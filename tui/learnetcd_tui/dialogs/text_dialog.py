"""A text that scrolls, such as the help or the comparison of two branches."""

from collections.abc import Callable
from functools import partial

from textual.app import ComposeResult
from textual.binding import Binding

from learnetcd_tui.canvas import Line, prose
from learnetcd_tui.dialogs.dialog import Dialog
from learnetcd_tui.drawing import TextView, turn_page

DEFINITION_WIDTH = 76


class TextDialog(Dialog[bool]):
    """Its result is True if the user closes it with Enter."""

    DEFAULT_CSS = "TextDialog TextView { height: auto; text-wrap: nowrap; }"
    BINDINGS = [
        Binding("enter", "dismiss(True)"),
        # B, the comma and the full stop are what a presentation clicker sends.
        Binding("q,f1,B", "dismiss"),
        Binding("comma", "turn_page(-1)"),
        Binding("full_stop,space", "turn_page(1)"),
    ]

    def __init__(
        self, title: str, draw: Callable[[int], list[Line]], hint: str = "", max_width: int = 136
    ) -> None:
        """Show the lines that `draw` returns for a width. `hint` says what Enter does."""
        super().__init__(title, hint, max_width)
        self.draw = draw
        self.page = TextView()

    def compose(self) -> ComposeResult:
        """The text in its frame."""
        with self.frame:
            yield self.page

    def on_mount(self) -> None:
        """Show the text."""
        self._fill()

    def on_resize(self) -> None:
        """Wrap the text for the new width."""
        self._fill()

    def _fill(self) -> None:
        self.page.set_lines(self.draw(self.text_width))
        self.page.styles.max_height = max(1, self.app.size.height - 2)

    def action_turn_page(self, by: int) -> None:
        """Scroll by whole pages."""
        turn_page(self.page, by)


def definition_dialog(term: str, meaning: str) -> TextDialog:
    """The dialog for an entry of the glossary."""
    return TextDialog(term, partial(prose, meaning), max_width=DEFINITION_WIDTH)
