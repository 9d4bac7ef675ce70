"""A text field with the editing keys of a shell (GNU Readline), whose words end at spaces."""

import re

from rich.cells import cell_len
from rich.text import Text
from textual import events
from textual.binding import Binding
from textual.widgets import Input
from textual.widgets.input import Selection

from learnetcd.util.graphemes import graphemes
from learnetcd.util.text import is_displayable, normalize_newlines
from learnetcd_tui.key_events import invisible_text


class ShellInput(Input):
    """One row without a border, whose cursor does not blink."""

    DEFAULT_CSS = """
    ShellInput { width: 1fr; background: transparent; text-style: bold; }
    ShellInput:focus { background-tint: transparent; }
    ShellInput > .input--cursor { text-style: reverse; color: $foreground; background: $background }
    ShellInput > .input--suggestion { text-style: not bold dim; color: $foreground; }
    """
    BINDINGS = [
        Binding("ctrl+b", "cursor_left", show=False),
        Binding("ctrl+f", "cursor_right", show=False),
        Binding("ctrl+h", "delete_left", show=False),
        Binding("alt+left,alt+b", "cursor_left_word", show=False),
        Binding("ctrl+right,alt+right,alt+f", "next_word", show=False),
        Binding("alt+backspace,ctrl+backspace", "delete_left_word", show=False),
        Binding("alt+d,ctrl+delete", "delete_next_word", show=False),
    ]

    def __init__(self, *, placeholder: str = "", classes: str | None = None) -> None:
        super().__init__(
            placeholder=placeholder, classes=classes, compact=True, select_on_focus=False
        )
        self.cursor_blink = False
        self.keeps_lines = False
        """Whether a paste keeps its line breaks, each drawn as ⏎."""

    def set_text(self, text: str) -> None:
        """Replace the line, and put the cursor at its end."""
        self.value = text
        self.cursor_position = len(text)

    def on_paste(self, event: events.Paste) -> None:
        """Keep or join the lines, of which `Input` would insert only the first."""
        if self.keeps_lines:
            event.prevent_default().stop()
            self.replace(normalize_newlines(event.text).removesuffix("\n"), *self.selection)
        event.text = re.sub(r"[\r\n]+", " ", event.text.strip("\r\n"))

    def on_key(self, event: events.Key) -> None:
        """Also accept the spaces and joiners of other scripts, which `Input` would ignore."""
        if character := invisible_text(event):
            event.stop()
            self.replace(character, *self.selection)

    @property
    def _value(self) -> Text:
        """What `Input` draws. The value itself stays as it was typed."""
        text = self.value.replace("\t", " ").replace("\n", "⏎")
        return Text(mask_controls(text), no_wrap=True, overflow="ignore", end="")

    def _position_to_cell(self, position: int) -> int:
        return cell_len(self._value.plain[:position])

    def action_cursor_left_word(self, select: bool = False) -> None:
        """Move to the start of the word. `Input` would also stop within `x=1`."""
        start = self._word_start()
        self.selection = Selection(self.selection.start if select else start, start)

    def action_delete_left_word(self) -> None:
        """Delete the selection, or else back to the start of the word."""
        if self.selection.is_empty:
            self.delete(self._word_start(), self.cursor_position)
        else:
            self.delete_selection()

    def action_next_word(self) -> None:
        """Move to the end of the word."""
        self.cursor_position = self._word_end()

    def action_delete_next_word(self) -> None:
        """Delete up to the end of the word."""
        self.delete(self.cursor_position, self._word_end())

    def _word_start(self) -> int:
        return self.value[: self.cursor_position].rstrip(" ").rfind(" ") + 1

    def _word_end(self) -> int:
        rest = re.sub(r"^ *[^ ]*", "", self.value[self.cursor_position :])
        return len(self.value) - len(rest)


def mask_controls(text: str) -> str:
    """Draw each control character but a tab as one `?`, so that a cursor keeps its place."""
    return "".join(map(_mask_grapheme, graphemes(text)))


def _mask_grapheme(grapheme: str) -> str:
    if grapheme == "\t" or is_displayable(grapheme):
        return grapheme
    return "".join(character if character.isprintable() else "?" for character in grapheme)
