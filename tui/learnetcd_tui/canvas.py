"""The canvas: lines made of text spans that each have a style and a click target, and wrapping.

    Line().add(" S1 ", "leader", Target("member", member=1)).pad_to(12).add("term 2")

Pictures and pages are functions that return lines, which tests and `--narrate` can read as text.

Left out: combining and double-width characters in our own text. User-supplied values may contain
them, so `width_of` gets their width from the terminal library.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import groupby, zip_longest

from rich.cells import cell_len

from learnetcd.util.graphemes import graphemes
from learnetcd.util.text import printable, split_at_spaces
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.target import Target
from learnetcd.view_model.transcript_format import COMMAND

COMMAND_WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|\S)+\s*""")
"""Matches a word of a command and its trailing spaces; quoted spaces are part of the word."""

CODE_WORD = re.compile(r"(?:[^\s,]|,\d)*,?\s*")
"""The same for code and output, which may also break after a comma, since JSON has no spaces."""


@dataclass(frozen=True, slots=True)
class Span:
    """A run of text in a single style."""

    text: str
    style: str
    target: Target | None


class Line:
    """A line that is built from left to right, and finally fitted to its pane's width."""

    __slots__ = ("spans", "width")

    def __init__(self, text: str = "", style: str = "", target: Target | None = None) -> None:
        """Start a line, optionally with some text."""
        self.spans: list[Span] = []
        self.width = 0
        if text:
            self.add(text, style, target)

    def __eq__(self, other: object) -> bool:
        """Lines are equal if they look the same and have the same click targets."""
        return isinstance(other, Line) and self.spans == other.spans

    __hash__ = None  # type: ignore[assignment]

    @property
    def text(self) -> str:
        """The line's text, without styles."""
        return "".join(span.text for span in self.spans)

    def add(self, text: str, style: str = "", target: Target | None = None) -> Line:
        """Append text."""
        if text := printable(text):
            self.spans.append(Span(text, style, target))
            self.width += width_of(text)
        return self

    def cell(self, text: str, width: int, style: str = "", target: Target | None = None) -> Line:
        """Append text in a fixed-width column, truncating it if necessary."""
        return self.add(fit(text, width), style, target)

    def pad_to(self, column: int, style: str = "") -> Line:
        """Pad with spaces up to a column."""
        return self.add(" " * (column - self.width), style)

    def right(self, text: str, width: int, style: str = "", target: Target | None = None) -> Line:
        """Append right-aligned text that ends at column `width`, if it fits."""
        if self.width + width_of(text) < width:
            self.pad_to(width - width_of(text)).add(text, style, target)
        return self

    def append(self, other: Line) -> Line:
        """Append another line to this one."""
        self.spans += other.spans
        self.width += other.width
        return self

    def joined(self) -> Line:
        """The same line in as few spans as possible, which is cheaper to paint."""
        line = Line()
        for (style, target), spans in groupby(self.spans, lambda span: (span.style, span.target)):
            line.spans.append(Span("".join(span.text for span in spans), style, target))
        line.width = self.width
        return line

    def trim(self) -> Line:
        """Remove the blank spans at the end."""
        while self.spans and not self.spans[-1].text.strip():
            self.width -= width_of(self.spans.pop().text)
        return self

    def fit(self, width: int) -> Line:
        """Pad or truncate the line to exactly `width` columns."""
        if self.width <= width:
            return self.pad_to(width)
        spans = self.spans
        self.spans = []
        self.width = 0
        for span in spans:
            room = min(width - self.width, width_of(span.text))
            self.add(fit(span.text, room), span.style, span.target)
        return self

    def target_at(self, column: int) -> Target | None:
        """Return the click target at a column."""
        end = 0
        for span in self.spans:
            end += width_of(span.text)
            if column < end:
                return span.target
        return None


def width_of(text: str) -> int:
    """Return the number of columns that a string occupies."""
    return len(text) if text.isascii() else cell_len(text)


def fit(text: str, width: int) -> str:
    """Pad or truncate text to exactly `width` columns, marking truncation with an ellipsis."""
    if width <= 0:
        return ""
    fitted = fit_label(str(text), width, measure=width_of)
    return fitted + " " * (width - width_of(fitted))


def wrap(text: str, width: int) -> list[str]:
    """Wrap text to `width` columns, breaking a word only if it is longer than a line."""
    lines: list[str] = []
    for word in split_at_spaces(text):
        if lines and width_of(lines[-1]) + 1 + width_of(word) <= width:
            lines[-1] += " " + word
        else:
            lines += split_to_width(word, width)
    return lines


def prose(text: str, width: int, style: str = "", target: Target | None = None) -> list[Line]:
    """Wrap text."""
    return [Line(row, style, target) for row in wrap(text, width)]


def item(
    label: str,
    text: str,
    width: int,
    style: str = "",
    target: Target | None = None,
    *,
    label_style: str = "",
) -> list[Line]:
    """Wrap text to the right of a label, such as a bullet or a name."""
    margin = label
    lines = []
    for row in wrap(text, max(10, width - width_of(label))) or [""]:
        lines.append(Line(margin, label_style or style, target).add(row, style, target))
        margin = " " * width_of(label)
    return lines


def side_by_side(left: Iterable[Line], right: Iterable[Line], column: int) -> list[Line]:
    """Join two blocks of lines, of which the second starts at a column."""
    pairs = zip_longest(left, right, fillvalue=Line())
    return [Line().append(first).pad_to(column).append(second) for first, second in pairs]


def code_lines(row: str, room: int) -> list[str]:
    """Wrap a line of code or terminal output with a hanging indent, and never within a word.

    Commands are continued with a backslash, so that they can still be copied.
    """
    code = row.lstrip()
    if COMMAND.match(row):
        word_pattern = COMMAND_WORD
        continuation = " \\"
    else:
        word_pattern = CODE_WORD
        continuation = ""
    words = word_pattern.findall(code) or [""]
    longest = max(width_of(word.rstrip()) for word in words)
    # Keep the indentation, as far as it leaves room for the longest word.
    margin = " " * min(len(row) - len(code), room // 2, max(0, room - longest))
    lines = [margin]
    for word in words:
        has_words = bool(lines[-1].strip(" $"))  # more than the margin and the prompt
        if has_words and width_of(lines[-1] + word.rstrip() + continuation) > room:
            lines[-1] = lines[-1].rstrip() + continuation
            lines.append(f"{margin}  ")
        lines[-1] += word
    return [line.rstrip() for line in lines]


def preformatted(text: str, width: int, style: str = "") -> list[Line]:
    """Keep a text's own layout, and wrap only the rows that are too long."""
    rows = (row for line in text.split("\n") for row in code_lines(printable(line), width))
    return [Line(part, style) for row in rows for part in split_to_width(row, width)]


def tabular(text: str, width: int) -> list[Line]:
    """Like `preformatted`, but a row with columns wraps within its last one."""
    lines = []
    for row in map(printable, text.split("\n")):
        columns, gap, last = row.rpartition("  ")
        if columns.strip() and width_of(columns) < 2 * width / 3:
            lines += item(columns + gap, last, width)
        else:
            lines += preformatted(row, width)
    return lines


def split_to_width(text: str, width: int) -> list[str]:
    """Split text into pieces of at most `width` columns."""
    if width_of(text) <= width:
        return [text]
    pieces = [""]
    used = 0
    for grapheme in graphemes(text):
        needed = width_of(grapheme)
        if used and used + needed > width:
            pieces.append("")
            used = 0
        pieces[-1] += grapheme
        used += needed
    return pieces


def fill(lines: list[Line], height: int) -> list[Line]:
    """Pad or truncate to exactly `height` lines."""
    return lines[:height] + [Line()] * (height - len(lines))
