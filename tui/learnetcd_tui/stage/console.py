"""The etcdctl prompt under the stage's picture: its keys, and how it is drawn.

── Tab completes · ↑ history · Ctrl+C stops a job · Esc closes ──
$ get color --rev=4
color
blue
$ comp▏action
"""

from __future__ import annotations

from dataclasses import dataclass

from learnetcd.prompt import Prompt, PromptLine
from learnetcd.prompt.shell.shell import PS1
from learnetcd.prompt.tables import fit_tables
from learnetcd.prompt.terminals import END_OF_INPUT, INTERRUPT, SUSPEND, split_terminal
from learnetcd.text import printable
from learnetcd_tui.canvas import Line, split_to_width, width_of, wrap
from learnetcd_tui.line_editor import CURSOR, LineEditor
from learnetcd_tui.stage.file_editor import FileEditor
from learnetcd_tui.stage.grid import clip_text

KEYS = "Tab completes · ↑ history · PgUp scrolls · Ctrl+C stops a job · Esc closes"
WELCOME = PromptLine("hint", "Type an etcdctl command, such as `put x 1`, or `help`.")
STYLES = {"command": "strong", "output": "", "error": "warn", "hint": "dim"}
SCROLL_ROWS = 3
MAX_CANDIDATES = 40
MAX_ROWS_PER_LINE = 50


@dataclass(frozen=True, slots=True)
class ConsoleState:
    """What the console draws."""

    lines: tuple[PromptLine, ...]
    ps1: str
    """The prompt string. It is `PS1` whenever the shell waits for a new command."""
    before_cursor: str
    after_cursor: str
    suggestion: str
    """What Tab would add."""
    scrolled_rows: int
    file_editor: FileEditor | None = None


class Console:
    """The line being typed, with its history and completions."""

    def __init__(self) -> None:
        self.is_open = True
        self._editor = LineEditor()
        self._recalled = 0
        """How many lines back in the history the editor is."""
        self._draft = ""
        self._candidates = ""
        self._scrolled_rows = 0
        self._file_editor: FileEditor | None = None

    def _open_file_editor(self, prompt: Prompt) -> FileEditor | None:
        """Keep the editor in step with the file that the shell has open, and return it if shown."""
        file = prompt.open_file
        if file is None:
            self._file_editor = None
            return None
        if self._file_editor is None or self._file_editor.file != file:
            self._file_editor = FileEditor(file)
        return self._file_editor if self._file_editor.is_open else None

    def state(self, prompt: Prompt, step: int | None) -> ConsoleState:
        """The console at the current step, or at an earlier one that is being replayed."""
        editor = self._editor
        lines = prompt.lines_at(step) or (WELCOME,)
        if self._candidates:
            lines += (PromptLine("hint", self._candidates),)
        is_in_word = editor.before[-1:].strip() and not editor.after
        completed = _shared_start(prompt.complete(editor.text)) if is_in_word else ""
        suggestion = completed[len(editor.text) :]
        ps1 = prompt.ps1 if step is None else ""
        return ConsoleState(
            lines,
            ps1,
            editor.before,
            editor.after,
            suggestion,
            self._scrolled_rows,
            self._open_file_editor(prompt),
        )

    def handle_key(self, prompt: Prompt, pressed: str, character: str | None) -> str | None:
        """Handle a key, and return the line to run if the key has completed one."""
        if file_editor := self._open_file_editor(prompt):
            return file_editor.handle_key(pressed, character)
        text = self._editor.text
        scrolled_rows = self._scrolled_rows
        self._candidates = ""
        self._scrolled_rows = 0
        match pressed:
            case "enter":
                self._set_text("")
                self._recalled = 0
                return text if text or prompt.ps1 != PS1 else None
            case "ctrl+c":
                self._set_text("")
                return None if text else INTERRUPT
            case "ctrl+z":
                return SUSPEND
            case "ctrl+d" if not text and prompt.ps1 != PS1:
                return END_OF_INPUT
            case "ctrl+d" if not text:
                self.is_open = False
            case "escape":
                self.is_open = False
            case "ctrl+l":
                return "clear" if prompt.ps1 == PS1 else None
            case "up" | "ctrl+p":
                self._recall(prompt.history, +1)
            case "down" | "ctrl+n":
                self._recall(prompt.history, -1)
            case "pageup":
                self._scrolled_rows = min(scrolled_rows + SCROLL_ROWS, 2 * len(prompt.lines()))
            case "pagedown":
                self._scrolled_rows = max(0, scrolled_rows - SCROLL_ROWS)
            case "tab":
                self._complete(prompt)
            case _:
                self._editor.handle_key(pressed, character)
        return None

    def _set_text(self, text: str) -> None:
        self._editor.before = text
        self._editor.after = ""

    def _recall(self, history: tuple[str, ...], by: int) -> None:
        if not self._recalled:
            self._draft = self._editor.text
        self._recalled = max(0, min(len(history), self._recalled + by))
        text = history[-self._recalled] if self._recalled else self._draft
        self._set_text(text)

    def _complete(self, prompt: Prompt) -> None:
        typed = self._editor.before
        lines = prompt.complete(typed)
        if len(lines) == 1:
            completed = lines[0]
            if not completed.endswith("/"):
                completed += " "
            self._editor.before = completed
        elif lines:
            self._editor.before = _shared_start(lines)
            self._candidates = "  ".join(line.rpartition(" ")[2] for line in lines[:MAX_CANDIDATES])


def _shared_start(lines: tuple[str, ...]) -> str:
    start = min(lines, key=len, default="")
    while not all(line.startswith(start) for line in lines):
        start = start[:-1]
    return start


def draw_console(state: ConsoleState, width: int, usual_rows: int, max_rows: int) -> list[Line]:
    """A rule, the transcript and the input line. A long output may take up to `max_rows`."""
    room = width - 2
    shown = state.lines[-(max_rows + state.scrolled_rows) :]
    rows, latest_command = _draw_transcript(shown, room)
    fixed_rows = 2  # the rule and the input line
    needed_rows = len(rows) - latest_command + fixed_rows
    height = min(max_rows, max(usual_rows, needed_rows)) - fixed_rows
    end = max(min(height, len(rows)), len(rows) - state.scrolled_rows)
    rows = [*rows[max(0, end - height) : end], _draw_input(state, room)]
    rule = Line("── ", "rule").add(clip_text(KEYS, width - 5), "dim")
    rule.add(" " + "─" * (width - rule.width - 1), "rule")
    padding = [Line()] * (height + 1 - len(rows))
    return [rule, *rows, *padding]


def _draw_transcript(lines: tuple[PromptLine, ...], width: int) -> tuple[list[Line], int]:
    """Return the rows of the transcript, and the index of the latest command's first row."""
    rows: list[Line] = []
    latest_command = 0
    for line in fit_tables(lines, width):
        if line.ps1.endswith(PS1):
            latest_command = len(rows)
        first, *others = _break_line(line, width) or [""]
        style = STYLES[line.kind]
        rows.append(Line(f" {line.label}", "key").add(first.removeprefix(line.label), style))
        rows += (Line(f" {text}", style) for text in others)
    return rows, latest_command


def _break_line(line: PromptLine, width: int) -> list[str]:
    """Output breaks at the edge, as in a terminal. Hints break between words."""
    if line.kind == "hint":
        return list(wrap(line.text, width))
    text = line.ps1 + line.text
    return split_to_width(printable(text[: MAX_ROWS_PER_LINE * width]), width)


def _draw_input(state: ConsoleState, width: int) -> Line:
    before = state.before_cursor[-width:]
    terminal, _ = split_terminal(before)
    ps1 = state.ps1 if terminal is None else ""  # a line that names a terminal has its own prompt
    while before and width_of(ps1 + before) >= width:
        before = before[1:]
    line = Line(f" {ps1}", "key").add(before, "strong").add(CURSOR, "focus")
    room = width + 2 - line.width
    if state.after_cursor:
        return line.add(clip_text(state.after_cursor, room), "strong")
    return line.add(clip_text(state.suggestion, room), "dim")
