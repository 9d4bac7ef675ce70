"""The commands and their output, as text that can be selected and copied."""

from collections.abc import Sequence

from rich.text import Text
from textual.content import Content
from textual.widgets import Static

from learnetcd.stepping.prompt import PromptLine
from learnetcd.stepping.prompt.shell.shell import PS1
from learnetcd.stepping.prompt.tables import fit_tables
from learnetcd.util.text import printable, shorten
from learnetcd_tui.theme import span_style

STYLES = {"command": "strong", "output": "", "error": "warn", "hint": "dim"}
MAX_ROWS_PER_LINE = 50


class TranscriptView(Static):
    """Textual wraps its lines, so a long one is copied whole."""

    def __init__(self) -> None:
        super().__init__()
        self.latest_rows = 0
        """The height of the latest command and its output."""
        self._drawn: tuple[object, ...] = ()

    def show(self, lines: Sequence[PromptLine], width: int) -> None:
        """Draw lines, with their tables fitted to a width."""
        light = not self.app.current_theme.dark
        if (lines, width, light) == self._drawn:
            return
        self._drawn = (lines, width, light)
        fitted = fit_tables(lines, width)
        texts = [format_line(line, width, light=light) for line in fitted]
        self.update(Text("\n").join(texts))
        commands = [index for index, line in enumerate(fitted) if line.ps1.endswith(PS1)]
        latest = Content("\n".join(text.plain for text in texts[max(commands, default=0) :]))
        self.latest_rows = latest.get_height({}, width)


def format_line(line: PromptLine, width: int, *, light: bool) -> Text:
    """Color a line by its kind, and the name of its terminal like a key."""
    style = span_style(STYLES[line.kind], light)
    text = Text(printable(shorten(line.ps1 + line.text, MAX_ROWS_PER_LINE * width)), style)
    text.stylize(span_style("key", light), 0, len(line.label))
    return text
