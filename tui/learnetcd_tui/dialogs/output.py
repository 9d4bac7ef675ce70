"""What etcdctl has printed, if that does not fit below the caption."""

from collections.abc import Callable, Iterator
from functools import partial
from itertools import groupby

from textual import events
from textual.binding import Binding

from learnetcd.tiny_stepper.narration.captions.output import MAX_OUTPUT_LINES
from learnetcd_tui.canvas import Line, width_of, wrap
from learnetcd_tui.dialogs.text_dialog import TextDialog

MARGINS = 2
FRAME = 6
MIN_WIDTH = 30
"""The keys in the lower border need this much."""


class OutputDialog(TextDialog):
    """All of the output. A new command, typed or pasted, takes its place."""

    BINDINGS = [Binding("dollar_sign", "prompt('')")]

    def __init__(self, output: str, open_prompt: Callable[[str], None]) -> None:
        lines = output.split("\n")
        width = max(MIN_WIDTH, *map(width_of, lines)) + FRAME
        super().__init__("etcdctl", partial(_draw, lines), "$ next command", max_width=width)
        self._open_prompt = open_prompt

    def action_prompt(self, text: str) -> None:
        """Close, and begin a command."""
        self.dismiss()
        self._open_prompt(text)

    def on_paste(self, event: events.Paste) -> None:
        """A paste begins a command, as on the main screen."""
        self.action_prompt(event.text)


def fits_below_caption(output: str, screen_width: int) -> bool:
    """Whether the output needs few rows, and no table in it would be wrapped."""
    lines = output.split("\n")
    room = screen_width - MARGINS
    has_wide_table = any(_is_in_table(line) and width_of(line) > room for line in lines)
    return not has_wide_table and len(list(_rows(lines, room))) <= MAX_OUTPUT_LINES


def _draw(lines: list[str], width: int) -> list[Line]:
    return [Line(row) for row in _rows(lines, width)]


def _rows(lines: list[str], width: int) -> Iterator[str]:
    for is_table, group in groupby(lines, _is_in_table):
        if is_table:
            yield from _bands(list(group), width)
            continue
        for line in group:
            yield from [line] if width_of(line) <= width else wrap(line, width)


def _is_in_table(line: str) -> bool:
    return line.startswith(("+-", "| ")) and line.endswith(("-+", " |"))


def _bands(table: list[str], width: int) -> Iterator[str]:
    """The columns that do not fit go below the others, because a wrapped table is unreadable."""
    while len(table[0]) > width and (edge := table[0].rfind("+", 1, width)) > 0:
        yield from (line[: edge + 1] for line in table)
        table = [line[edge:] for line in table]
    for line in table:  # only a column that is wider than the screen is wrapped
        yield from (line[start : start + width] for start in range(0, len(line), width))
