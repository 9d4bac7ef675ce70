"""The prompt's editor, a small nano. Saving also closes it, because that types a command.

The editor never writes the file. It returns a shell command that makes the change, which the prompt
then runs like any other. For those who expect vi, Esc accepts `:wq`, `:q!` and `/text`.
"""

from collections.abc import Callable

from rich.text import Text
from textual import events
from textual.app import ComposeResult
from textual.binding import Binding
from textual.containers import HorizontalGroup
from textual.screen import Screen
from textual.widgets import Input, Label, TextArea
from textual.widgets.text_area import Document

from learnetcd.stepping.prompt.kubeadm.editing import OpenFile
from learnetcd.util.text import printable, printable_lines
from learnetcd_tui.key_events import invisible_text
from learnetcd_tui.shell_input import ShellInput, mask_controls

KEYS = "^O Save and exit   ^X Exit   ^W Search   ^K Cut line   ^U Paste   (^ is Ctrl)"
COMMAND = "This is nano. Enter returns to the text, :wq saves, :q! discards: "
SEARCH = "Search: "
QUESTION = "Save modified buffer?   Y Yes   N No   ^C Cancel"
NOT_VI = (
    "The editor on this node is nano, not vi.\n"
    "It has no modes: the arrows move, and what you type goes into the file.\n"
    "Press Enter to continue."
)
MOVES = ("up", "down", "pageup", "pagedown")
FUNCTION_KEYS = ("f1", "f2", "f3", "f4")


class FileArea(TextArea):
    """The text, with nano's keys for cutting and pasting lines."""

    BINDINGS = [
        Binding("ctrl+k", "cut_line", show=False),
        Binding("ctrl+u", "paste_lines", show=False),
        Binding("ctrl+b", "cursor_left", show=False),
        Binding("ctrl+f", "cursor_right", show=False),
    ]

    def __init__(self, text: str) -> None:
        super().__init__(
            text, soft_wrap=False, show_line_numbers=True, compact=True, classes="-terminal"
        )
        self.cursor_blink = False
        self._cut_lines = ""
        self._after_cut: tuple[int, str] | None = None
        """The row and the text after the latest cut. Another cut from there adds to it."""

    def get_line(self, line_index: int) -> Text:
        """Show a control character as `?`, so that the cursor's columns stay right."""
        line = super().get_line(line_index)
        line.plain = mask_controls(line.plain)
        return line

    def on_key(self, event: events.Key) -> None:
        """Also accept the spaces and joiners of other scripts."""
        if character := invisible_text(event):
            event.stop()
            self.replace(character, *self.selection, maintain_selection_offset=False)

    def action_cut_line(self) -> None:
        """Cut the cursor's line."""
        row, _ = self.cursor_location
        if self._after_cut != (row, self.text):
            self._cut_lines = ""
        end = min((row + 1, 0), self.document.end)
        self._cut_lines += self.delete((row, 0), end, maintain_selection_offset=False).replaced_text
        self._after_cut = (row, self.text)

    def action_paste_lines(self) -> None:
        """Insert the lines that were cut."""
        self.insert(self._cut_lines, maintain_selection_offset=False)

    def search(self, query: str) -> bool:
        """Move to the next occurrence, wrapping around at the end. Return whether there is one."""
        cursor = len(self.get_text_range((0, 0), self.cursor_location))
        index = self.text.find(query, cursor + 1)
        if index < 0:
            index = self.text.find(query)
        if index < 0:
            return False
        before = self.text[:index].split("\n")
        self.move_cursor((len(before) - 1, len(before[-1])), center=True)
        return True


class EditorStatus(Label, can_focus=True):
    """The last row. It has the focus while it waits for a single key."""


class Editor(Screen[None]):
    """Edits a file, and then calls `on_closed` with the command that saves it, or with ""."""

    AUTO_FOCUS = ""
    BINDINGS = [Binding(key, f"app.press({key!r})", show=False) for key in FUNCTION_KEYS]
    DEFAULT_CSS = """
    Editor {
        & > Label { width: 100%; padding: 0 1; text-style: bold; background: $panel; }
        & > #hint { text-style: none; background: $surface; }
        & FileArea { height: 1fr; background: $background; scrollbar-size: 1 1; }
        & FileArea { scrollbar-color: $panel; }
        & EditorStatus { padding-left: 1; text-style: bold; color: $accent; }
    }
    """

    def __init__(self, file: OpenFile, text: str, on_closed: Callable[[str], None]) -> None:
        super().__init__()
        self.file = file
        self._on_closed = on_closed
        self._area = FileArea(text)
        self._hint = Label(id="hint", markup=False)
        self._hint.display = False
        self._status = EditorStatus(markup=False, classes="-terminal")
        self._input = ShellInput(classes="-terminal")
        self._asked = KEYS
        self._query = ""

    def compose(self) -> ComposeResult:
        """The file's name, its text, and the keys."""
        yield Label(f"nano  {printable(self.file.path)}", markup=False)
        yield self._area
        yield self._hint
        yield HorizontalGroup(self._status, self._input)

    def on_mount(self) -> None:
        """Until the user has read that this is not vi, vi's keys must not change the text."""
        self._ask(KEYS if self.file.program == "nano" else NOT_VI)

    @property
    def text(self) -> str:
        """The file's text, with the changes so far."""
        return self._area.text

    def show_hint(self, text: str) -> None:
        """Show a text below the file."""
        self._hint.update(printable_lines(text))
        self._hint.display = bool(text)

    def close(self, command: str = "") -> None:
        """Return to the prompt."""
        self.dismiss()
        self._on_closed(command)

    def _ask(self, text: str) -> None:
        """Show a text in the last row, and give the focus to the widget that takes the answer."""
        self._asked = text
        self._status.update(text)
        self._status.can_focus = text in (QUESTION, NOT_VI)
        self._input.set_text("")
        self._input.display = text in (COMMAND, SEARCH)
        if self._input.display:
            self.set_focus(self._input)
        else:
            self.set_focus(self._status if self._status.can_focus else self._area)

    def on_descendant_focus(self) -> None:
        """A click on the text cancels a question."""
        if self.focused is self._area and self._asked != KEYS:
            self._ask(KEYS)

    def on_key(self, event: events.Key) -> None:
        """Handle nano's keys, before the widgets apply their own meanings."""
        if self._asked in (QUESTION, NOT_VI) and event.key not in FUNCTION_KEYS:
            self._answer(event.key)
        elif event.key in ("ctrl+o", "ctrl+s"):
            self._execute("wq")
        elif event.key in ("ctrl+c", *MOVES) and self._asked != KEYS:
            self._ask(KEYS)
        elif event.key in ("ctrl+x", "ctrl+c"):
            self._execute("q")
        elif event.key == "escape":
            self._ask(COMMAND)
        elif event.key == "ctrl+w":
            self._ask(SEARCH)
        elif event.key not in ("tab", "shift+tab"):
            return
        event.stop()
        event.prevent_default()

    def on_paste(self, event: events.Paste) -> None:
        """Take the lines that were pasted along with the command that opened the editor."""
        event.stop()
        if not event.is_forwarded and self._asked == KEYS:
            self._area.insert(event.text, maintain_selection_offset=False)

    def on_input_changed(self, event: Input.Changed) -> None:
        """After Esc, vi's `i` resumes typing."""
        event.stop()
        if self._asked == COMMAND and event.value == "i":
            self._ask(KEYS)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        """Run a search or a vi command."""
        event.stop()
        self._execute(f"/{event.value}" if self._asked == SEARCH else event.value.removeprefix(":"))

    def _answer(self, key: str) -> None:
        if self._asked == NOT_VI:
            if key in ("enter", *MOVES):
                self._ask(KEYS)
            elif key in ("ctrl+c", "ctrl+x"):
                self.close()
        elif key in ("y", "Y"):
            self._execute("wq")
        elif key in ("n", "N"):
            self.close()
        elif key in ("ctrl+c", "escape"):
            self._ask(KEYS)

    def _execute(self, command: str) -> None:
        """Run a vi command."""
        is_changed = self.text != Document(self.file.text).text  # which unifies line breaks
        change = self.file.command(self.text) if is_changed else ""
        self._ask(KEYS)
        if command in ("wq", "wq!", "x", "w"):
            self.close(change)
        elif command == "q" and change:
            self._ask(QUESTION)
        elif command in ("q", "q!"):
            self.close()
        elif command.startswith("/"):
            self._query = command.removeprefix("/") or self._query
            if not self._area.search(self._query):
                self.notify(f'"{printable(self._query)}" not found', markup=False)
