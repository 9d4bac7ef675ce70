"""The etcdctl prompt: a transcript, and the line being typed.

$ get color --rev=4
color
blue
$ comp▏action
"""

from collections.abc import Callable
from typing import TYPE_CHECKING

from textual import events
from textual.app import ComposeResult
from textual.containers import HorizontalGroup, VerticalScroll
from textual.message import Message
from textual.widgets import Input, Label, Static

from learnetcd.stepping.prompt import PromptLine
from learnetcd.stepping.prompt.shell.shell import PS1
from learnetcd.stepping.prompt.terminals import END_OF_INPUT, INTERRUPT, SUSPEND, split_terminal
from learnetcd.util.progress import checkpoint
from learnetcd.util.shell.pasted import without_txn_headings
from learnetcd.util.text import normalize_newlines, printable
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.console.command_line import CommandLine
from learnetcd_tui.console.transcript import TranscriptView
from learnetcd_tui.drawing import turn_page
from learnetcd_tui.long_work import LongWork
from learnetcd_tui.terminal_app import TerminalApp

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.kubeadm.editing import OpenFile
    from learnetcd_tui.console.editor import Editor

WELCOME = "Type an etcdctl command, such as `put x 1`, or `help`."
EXERCISE_INVITATION = "Type a command, or: help, hint, undo, start over"
MAX_CANDIDATES = 40
SCROLLBACK_LINES = 200
"""The transcript grows by this many lines whenever the user has scrolled to its top."""
FIXED_ROWS = 2
"""The rule and the input."""
FIXED_COLUMNS = 2
"""The padding and the scroll bar."""


class Console(VerticalScroll, can_focus=False, inherit_bindings=False):
    """Shows the prompt of a controller's session, and passes each entered line to `run_line`."""

    DEFAULT_CSS = """
    Console {
        padding-left: 1;
        border-top: solid $panel;
        scrollbar-size-vertical: 1;
        scrollbar-gutter: stable;
        & #candidates { color: $text-muted; display: none; }
        & Label { text-style: bold; color: $accent; }
    }
    """
    BINDINGS = [
        ("tab", "complete"),
        ("escape", "close"),
        ("pageup", "turn_page(-1)"),
        ("pagedown", "turn_page(1)"),
    ]

    class Closed(Message):
        """The user has left the prompt."""

    class Pasted(Message):
        """The lines of a paste have run."""

    class PagedPastEnd(Message):
        """The user pressed PgDn at the end of the transcript."""

    def __init__(self, controller: Controller, run_line: Callable[[str], None]) -> None:
        super().__init__()
        self._controller = controller
        self._run_line = run_line
        self._transcript = TranscriptView()
        self._candidates = Static(id="candidates", markup=False)
        self._ps1_label = Label(markup=False)
        self._input = CommandLine(controller)
        self._lines: tuple[PromptLine, ...] = ()
        self._ps1 = ""
        self._completed = ""
        """The text for which the candidates are listed."""
        self._scrollback = SCROLLBACK_LINES
        self._editor: Editor | None = None
        self.has_more_lines = False
        """Whether another pasted line follows the one that is running."""

    def compose(self) -> ComposeResult:
        """The input follows the last line of output, as in a terminal."""
        yield self._transcript
        yield self._candidates
        yield HorizontalGroup(self._ps1_label, self._input)

    @property
    def wanted_rows(self) -> int:
        """The height that the latest command and its output need."""
        return FIXED_ROWS + self._transcript.latest_rows

    def focus_input(self) -> None:
        """Take the keys, from the next one on. An editor that was put aside comes back."""
        self.screen.set_focus(self._input, scroll_visible=False)
        if self._editor and self._editor not in self.app.screen_stack:
            self._open_editor(self._editor.file._replace(program="nano"), self._editor.text)

    def show(self, step: int | None = None, welcome: str = "") -> None:
        """Show the current step, or an earlier one that is being replayed."""
        prompt = self._controller.prompt
        lines = prompt.lines_at(step)
        if welcome or not lines:
            lines = (PromptLine("hint", welcome or WELCOME), *lines)
        self._ps1 = prompt.ps1 if step is None else ""
        is_invited = self._controller.briefing is not None and self._ps1 == PS1
        self._input.placeholder = EXERCISE_INVITATION if is_invited else ""
        self._draw_ps1()
        if lines != self._lines:
            self._lines = lines
            self._scrollback = SCROLLBACK_LINES
            self._scroll_to_input()
        self._draw_transcript()
        if self._editor:
            self._update_editor(self._editor)

    # --- drawing --------------------------------------------------------------------------------

    def on_resize(self) -> None:
        """Fit the tables to the new width, and keep the input in sight."""
        self._draw_transcript()
        self._scroll_to_input()

    def _draw_transcript(self) -> None:
        width = (self.outer_size.width or self.app.size.width) - FIXED_COLUMNS
        self._transcript.show(self._lines[-self._scrollback :], width)

    def _draw_ps1(self) -> None:
        terminal, _ = split_terminal(self._input.value)
        ps1 = printable(self._ps1) if terminal is None else ""  # `Ann$ ` is its own prompt
        if ps1 != self._ps1_label.content:
            self._ps1_label.update(ps1)

    def _scroll_to_input(self) -> None:
        self.scroll_end(animate=False)

    def watch_scroll_y(self, old_value: float, new_value: float) -> None:
        """At the top, add earlier lines, which would slow down every command if always drawn."""
        super().watch_scroll_y(old_value, new_value)
        if new_value == 0 and self._scrollback < len(self._lines):
            rows_below = self.max_scroll_y
            self._scrollback += SCROLLBACK_LINES
            self._draw_transcript()
            self.call_after_refresh(lambda: self.scroll_to(y=self.max_scroll_y - rows_below))

    # --- input ----------------------------------------------------------------------------------

    def on_key(self, event: events.Key) -> None:
        """Handle Enter and a terminal's control keys, before `Input` applies its own meanings."""
        text = self._input.value
        is_reading = self._controller.prompt.ps1 != PS1
        match event.key:
            case "enter":
                self._enter()
            case "ctrl+c" if selected := self.screen.get_selected_text():
                self.app.copy_to_clipboard(selected)
                self.screen.clear_selection()
            case "ctrl+c" if text:
                self._input.take()
            case "ctrl+c":
                self._run_line(INTERRUPT)
            case "ctrl+z":
                self._run_line(SUSPEND)
            case "ctrl+d" if not text and is_reading:
                self._run_line(END_OF_INPUT)
            case "ctrl+d" if not text:
                self.action_close()
            case "ctrl+l" if not is_reading:
                self._run_line("clear")
            case _:
                return
        event.stop()

    def on_paste(self, event: events.Paste) -> None:
        """Type each line, and press Enter for each line break."""
        event.stop()
        assert isinstance(self.app, TerminalApp)
        text = without_txn_headings(normalize_newlines(event.text))
        with self.app.working():
            self._type_lines(text.split("\n"), self.app.long_work)
        self.has_more_lines = False
        self.post_message(self.Pasted())

    def _type_lines(self, lines: list[str], work: LongWork) -> None:
        for number, line in enumerate(lines):
            if number > 0:
                self.has_more_lines = number < len(lines) - 1
                self._enter()
            if work.was_cancelled:
                return
            checkpoint("Running the pasted lines", number, len(lines))
            if self._editor:  # the previous line has opened it
                self._editor.post_message(events.Paste("\n".join(lines[number:])))
                return
            self._input.insert_text_at_cursor(line)

    def on_input_changed(self, event: Input.Changed) -> None:
        """Typing returns to the end of the transcript."""
        event.stop()
        self._draw_ps1()
        self._candidates.display &= self._completed == event.value
        if not self.is_vertical_scroll_end:
            self._scroll_to_input()

    def on_click(self) -> None:
        """A click anywhere selects the input."""
        self.focus_input()

    def action_complete(self) -> None:
        """Complete a word, or list the candidates."""
        if candidates := self._input.complete():
            self._completed = self._input.value
            self._candidates.update("  ".join(candidates[:MAX_CANDIDATES]))
            self._scroll_to_input()
        self._candidates.display = bool(candidates)

    def action_turn_page(self, by: int) -> None:
        """Scroll, or else offer PgDn to the application."""
        if not turn_page(self, by) and by > 0:
            self.post_message(self.PagedPastEnd())

    def action_close(self) -> None:
        """Return the keys to the application."""
        self.post_message(self.Closed())

    def _enter(self) -> None:
        text = self._input.take()
        is_reading = self._controller.prompt.ps1 != PS1
        if text.strip() in ("exit", "quit", "logout") and not is_reading:
            self.action_close()
        elif text or is_reading:
            self._run(text)

    # --- the editor -----------------------------------------------------------------------------

    def _run(self, line: str) -> None:
        """Run a line, and edit the file that it opens. An undo back to that line opens nothing."""
        before = self._controller.prompt.open_file
        self._run_line(line)
        file = self._controller.prompt.open_file
        if file and file != before:
            self._open_editor(file, file.text)

    def _open_editor(self, file: OpenFile, text: str) -> None:
        from learnetcd_tui.console.editor import Editor  # `TextArea` takes a while to import

        self._editor = Editor(file, text, self._on_editor_closed)
        self._editor.show_hint(self._latest_hint())
        self.app.push_screen(self._editor)

    def _update_editor(self, editor: Editor) -> None:
        """Close the editor if the line that opened it has been undone."""
        file = self._controller.prompt.open_file
        if file and (file.step, file.path) == (editor.file.step, editor.file.path):
            editor.show_hint(self._latest_hint())
            return
        self._editor = None
        if editor.is_active:
            editor.dismiss()

    def _latest_hint(self) -> str:
        """The editor covers an incident's hints, which often say what to change."""
        on_call = self._controller.on_call
        notes = on_call.view().notes if on_call else ()
        hints = [f"{label} {text}" for _, label, text in notes if label.startswith("Hint")]
        return hints[-1] if hints else ""

    def _on_editor_closed(self, command: str) -> None:
        self._editor = None
        if command:
            self._run_line(command)
