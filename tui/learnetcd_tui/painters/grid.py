"""A grid of character cells on which text can be placed anywhere, later text on top."""

from collections.abc import Collection, Iterable, Mapping
from copy import copy
from functools import lru_cache
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

from learnetcd.util.graphemes import graphemes
from learnetcd.util.text import printable
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.theme import emphasis

Point = tuple[float, float]


class Cell(NamedTuple):
    """One character. The second cell of a wide character has no text."""

    text: str
    style: str
    target: Target | None


BLANK = Cell(" ", "", None)

LIGHT = "╭╮╰╯─│"
DASHED = "╭╮╰╯╌╎"
"""Borders for `Grid.box`."""


class Box(NamedTuple):
    """A rectangle of cells."""

    x: int
    y: int
    width: int
    height: int

    @property
    def right(self) -> int:
        """Its last column."""
        return self.x + self.width - 1

    @property
    def bottom(self) -> int:
        """Its last row."""
        return self.y + self.height - 1

    @property
    def center(self) -> Point:
        """Its middle."""
        return self.x + self.width / 2, self.y + self.height / 2

    def overlaps(self, other: Box) -> bool:
        """Whether two boxes share a cell."""
        return (
            self.x < other.x + other.width
            and other.x < self.x + self.width
            and self.y < other.y + other.height
            and other.y < self.y + self.height
        )


class Grid:
    """Cells of a fixed width and height. Anything outside is clipped."""

    def __init__(self, width: int, height: int, subjects: Collection[str] = ()) -> None:
        self.width = width
        self.height = height
        self._rows = [[BLANK] * width for _ in range(height)]
        self._subjects = subjects
        self._emphasis = ""

    def of(self, element: str) -> Grid:
        """Return a view of the same cells that draws with the emphasis of this element."""
        grid = copy(self)
        grid._emphasis = emphasis(element, self._subjects)
        return grid

    def put(self, x: int, y: int, text: str, style: str = "", target: Target | None = None) -> int:
        """Write text, and return the column after it."""
        cells = _text_to_cells(text, style + self._emphasis, target)
        first = max(0, x)
        end = min(self.width, x + len(cells))
        if 0 <= y < self.height and first < end:
            row = self._rows[y]
            # Erase the other half of any wide character that is partly overwritten.
            if not row[first].text:
                row[first - 1] = BLANK
            if end < self.width and not row[end].text:
                row[end] = BLANK
            row[first:end] = cells[first - x : end - x]
            # Likewise for a new one that the edge of the grid has cut in two.
            if not row[first].text:
                row[first] = BLANK
            if end - x < len(cells) and not cells[end - x].text:
                row[end - 1] = BLANK
        return x + len(cells)

    def paste(self, x: int, y: int, lines: Iterable[Line]) -> None:
        """Write finished lines."""
        for row, line in enumerate(lines, y):
            column = x
            for span in line.spans:
                column = self.put(column, row, span.text, span.style, span.target)

    def tint(self, y: int, columns: range, style: str) -> None:
        """Put a style, such as a background, beneath the styles of some cells."""
        row = self._rows[y]
        for x in columns:
            row[x] = row[x]._replace(style=f"{style} {row[x].style}")

    def translate(self, x: int, y: int, table: Mapping[str, str]) -> None:
        """If a cell's character is in a table, replace it, and keep its style."""
        if (cell := self._rows[y][x]).text in table:
            self._rows[y][x] = cell._replace(text=table[cell.text])

    def box(
        self, box: Box, border: str, edge: str, fill: str, target: Target | None = None
    ) -> None:
        """Draw an empty box with a border such as `╭╮╰╯─│`. `edge` and `fill` are styles."""
        inner = box.width - 2
        top_left, top_right, bottom_left, bottom_right, horizontal, vertical = tuple(border)
        self.put(box.x, box.y, top_left + horizontal * inner + top_right, edge, target)
        self.put(box.x, box.bottom, bottom_left + horizontal * inner + bottom_right, edge, target)
        for y in range(box.y + 1, box.bottom):
            x = self.put(box.x, y, vertical, edge, target)
            x = self.put(x, y, " " * inner, fill, target)
            self.put(x, y, vertical, edge, target)

    def slab(self, box: Box, color: str) -> None:
        """Fill a box. Like a border, a tall one ends in the middle of its first and last rows."""
        for y in range(box.y, box.bottom + 1):
            self.put(box.x, y, "█" * box.width, color)
        if box.height > 2:  # in many fonts, "▄" would leave a seam below it
            self.put(box.x, box.y, "▀" * box.width, f"{color} chosen")
            self.put(box.x, box.bottom, "▀" * box.width, color)

    def lines(self) -> list[Line]:
        """The rows, with neighboring cells of the same style joined."""
        lines = []
        for row in self._rows:
            line = Line()
            for (style, target), cells in groupby(row, key=attrgetter("style", "target")):
                line.add("".join([cell.text for cell in cells]), style, target)
            lines.append(line)
        return lines


def clip_text(text: str, width: int, neighbors: Iterable[str] = ()) -> str:
    """`fit_label`, measured in the terminal's columns."""
    return fit_label(text, width, neighbors, width_of)


def center_text(text: str, width: int, fill: str = " ") -> str:
    """The text in the middle of exactly this many columns."""
    text = clip_text(text, width)
    spare = width - width_of(text)
    return fill * (spare // 2) + text + fill * (spare - spare // 2)


@lru_cache(maxsize=2048)
def _text_to_cells(text: str, style: str, target: Target | None) -> tuple[Cell, ...]:
    cells = []
    for grapheme in graphemes(printable(text)):
        if width := width_of(grapheme):
            cells.append(Cell(grapheme, style, target))
            cells += [Cell("", style, target)] * (width - 1)
    return tuple(cells)
