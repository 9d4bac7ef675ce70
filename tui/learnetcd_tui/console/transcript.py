"""The commands and their output, as text that can be selected and copied."""

from __future__ import annotations

from collections.abc import Sequence

from rich.cells import chop_cells
from rich.text import Text
from textual.widgets import Static

from learnetcd.prompt import PromptLine
from learnetcd.prompt.shell.shell import PS1
from learnetcd.prompt.tables import fit_tables
from learnetcd.text import printable, shorten
from learnetcd_tui.canvas import wrap
from learnetcd_tui.theme import span_style

STYLES = {"command": "strong", "output": "", "error": "warn", "hint": "dim"}
MAX_ROWS_PER_LINE = 50


class Transcript(Static):
    """Its lines break at the edge, as in a terminal."""

    DEFAULT_CSS = "Transcript { text-wrap: nowrap; text-overflow: fold; }"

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
        self.latest_rows = count_rows(texts[latest_command(fitted) :], width)


def format_line(line: PromptLine, width: int, *, light: bool) -> Text:
    """Hints break between words. Output stays one line, so that it can be copied whole."""
    style = span_style(STYLES[line.kind], light)
    if line.kind == "hint":
        return Text("\n".join(wrap(printable(line.text), width)), style)
    text = Text(printable(shorten(line.ps1 + line.text, MAX_ROWS_PER_LINE * width)), style)
    text.stylize(span_style("key", light), 0, len(line.label))
    return text


def latest_command(lines: Sequence[PromptLine]) -> int:
    """Return the index of the latest command, or 0 if there is none."""
    return max((index for index, line in enumerate(lines) if line.ps1.endswith(PS1)), default=0)


def count_rows(texts: Sequence[Text], width: int) -> int:
    """Count the rows of texts that break at the edge."""
    lines = [line for text in texts for line in text.plain.split("\n")]
    return sum(len(chop_cells(line, width)) or 1 for line in lines)
