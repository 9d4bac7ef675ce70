"""The line being typed at the prompt, with its history and completions."""

from collections.abc import Sequence
from itertools import takewhile

from textual import events
from textual.suggester import Suggester

from learnetcd.util.text import printable
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.shell_input import ShellInput


class CommandLine(ShellInput):
    """The input of the console, which handles Enter and pasted text itself."""

    BINDINGS = [("up,ctrl+p", "recall(1)"), ("down,ctrl+n", "recall(-1)")]

    def __init__(self, controller: Controller) -> None:
        super().__init__(classes="-terminal")
        self.suggester = WordSuggester(controller)
        self._controller = controller
        self._recalled = 0
        """How many lines back in the history the text is."""
        self._draft = ""

    def take(self) -> str:
        """Return the text, and start a new line."""
        text = self.value
        self.set_text("")
        self._recalled = 0
        return text

    def complete(self) -> list[str]:
        """Complete the word before the cursor. If that is ambiguous, return the candidates."""
        cursor = self.cursor_position
        lines = list(self._controller.prompt.complete(self.value[:cursor]))
        if len(lines) == 1:
            (line,) = lines
            self.replace(line if line.endswith("/") else f"{line} ", 0, cursor)
            return []
        if lines:
            self.replace(common_prefix(lines), 0, cursor)
        return [printable(line.rpartition(" ")[2]) for line in lines]

    def action_recall(self, by: int) -> None:
        """Move through the history, at whose end is the unfinished line."""
        history = self._controller.prompt.history
        if not self._recalled:
            self._draft = self.value
        self._recalled = max(0, min(len(history), self._recalled + by))
        self.set_text(history[-self._recalled] if self._recalled else self._draft)

    def on_paste(self, event: events.Paste) -> None:
        """Leave it to the console, which runs each line."""
        event.prevent_default()


class WordSuggester(Suggester):
    """Shows what Tab would add to the current word."""

    def __init__(self, controller: Controller) -> None:
        super().__init__(use_cache=False, case_sensitive=True)  # each command changes the answers
        self._controller = controller

    async def get_suggestion(self, value: str) -> str | None:
        """Return the start that all completions share."""
        if value.endswith(" "):
            return None
        lines = self._controller.prompt.complete(value)
        shared = common_prefix(lines)
        return shared if shared and shared.isprintable() else None


def common_prefix(lines: Sequence[str]) -> str:
    """The longest text with which all of the lines begin."""
    columns = takewhile(lambda column: len(set(column)) == 1, zip(*lines, strict=False))
    return "".join(column[0] for column in columns)
