"""Wraps a page for a width. Consecutive lines with the same target can be selected together."""

import re
from dataclasses import dataclass, field
from typing import assert_never

from learnetcd.util.text import printable
from learnetcd.view_model.target import Target
from learnetcd.views.pages.code import unabridged, without_comments
from learnetcd.views.pages.page import (
    Block,
    Bytes,
    Clause,
    Code,
    Command,
    Heading,
    Listing,
    Page,
    PageDivider,
    Paragraph,
    Table,
    TableRow,
)
from learnetcd_tui.canvas import Line, code_lines, fit, item, prose, split_to_width, width_of
from learnetcd_tui.tabs.code import draw_code
from learnetcd_tui.tabs.dump import hex_dump

MIN_WHOLE_ROWS = 10
"""With less room, a function is never tried whole."""
PLAIN_WIDTH = 120
PADDING = re.compile(" {3,}")


@dataclass(slots=True)
class PageLayout:
    """The lines of a page."""

    width: int
    lines: list[Line] = field(default_factory=list)
    anchor: int | None = None
    """The line to bring into sight when the run moves. Without one, the page stays where it is."""
    is_anchor_at_top: bool = False
    decisive: set[int] = field(default_factory=set)
    """In code, the rows that must be in sight."""
    ran: set[int] = field(default_factory=set)
    continued: set[int] = field(default_factory=set)
    added: set[int] = field(default_factory=set)

    def first_visible_row(self, height: int) -> int:
        """Where to scroll to: the anchor goes near the top, or else three quarters down."""
        if self.ran:
            return self._first_row_of_code(height)
        line = self.anchor or 0
        if self.is_anchor_at_top:
            return max(0, line - height // 4)
        return 0 if line < height - 1 else line - height * 3 // 4

    def _first_row_of_code(self, height: int) -> int:
        """Show the decisive rows and the next one, with as many rows that ran as possible."""

        def count_visible(rows: set[int], top: int) -> int:
            return len(rows.intersection(range(top, top + height)))

        def count_ran(top: int) -> int:
            return count_visible(self.ran, top)

        def rank(top: int) -> tuple[int, int, int]:
            following = {min(max(self.decisive) + 1, len(self.lines) - 1)}
            return count_visible(self.decisive, top), count_visible(following, top), count_ran(top)

        tops = [top for top in range(len(self.lines)) if top not in self.continued]
        if self.decisive:
            tops = [top for top in tops if top <= max(self.decisive)]
            return max([top for top in tops if count_visible(self.added, top)] or tops, key=rank)
        if 3 * count_ran(0) >= 2 * len(self.ran):
            return 0  # the summary is worth more than the last few lines
        return max(tops, key=count_ran)


def as_plain_text(page: Page) -> list[str]:
    """The lines of a page for `--narrate`, without their alignment and rules."""
    texts = (printable(page.heading), *(line.text for line in lay_out(page, PLAIN_WIDTH).lines))
    return [words for text in texts if (words := PADDING.sub("  ", text).strip("─ "))]


def lay_out(page: Page, width: int) -> PageLayout:
    """Wrap a page."""
    layout = PageLayout(width)
    for block in page.blocks:
        _add_block(block, layout, page)
    if page.starts_over and layout.anchor is None:
        layout.anchor = 0
    return layout


def lay_out_most(page: Page, width: int, rows: int) -> PageLayout:
    """Show a whole function if it fits, if need be without its comments, and else its excerpt."""
    if rows >= MIN_WHOLE_ROWS and any(isinstance(block, Code) for block in page.blocks):
        whole = unabridged(page)
        for form in (whole, without_comments(whole)):
            if len((layout := lay_out(form, width)).lines) <= rows:
                return layout
    return lay_out(page, width)


def target_of(line: Line) -> Target | None:
    """The target of the row that a line belongs to."""
    return line.spans[0].target if line.spans else None


def _add_block(block: Block, layout: PageLayout, page: Page) -> None:
    lines = layout.lines
    width = layout.width
    match block:
        case Heading():
            if lines:
                lines.append(Line())
            lines += prose(block.text, width, "title")
        case Paragraph():
            lines += prose(block.text, width, block.style)
        case Clause():
            symbol, style = ("✓ ", "good") if block.holds else ("✗ ", "warn")
            lines += item(symbol, block.text, width, style)
        case PageDivider():
            lines.append(Line(f"── {block.text} ".ljust(width, "─"), "durable"))
        case Command():  # without its prompt, so that it can be copied whole
            rows = code_lines(f"$ {block.text}", width)
            lines += (Line(row.removeprefix("$ "), "good") for row in rows)
        case Listing():
            for text in block.lines:
                lines += _draw_listed(text, width)
            layout.anchor = len(lines) - 1 if block.shows_end else None
        case Bytes():
            lines += hex_dump(block, width)
        case Code():
            is_placed = page.outline or page.note or block.code.whole_lines
            code = draw_code(block.code, width, shows_callers=not is_placed)
            top = len(lines)
            if not layout.ran:  # do not start in the middle of the summary
                layout.continued.update(range(1, top))
            layout.decisive.update(top + row for row in code.decisive)
            layout.ran.update(top + row for row in code.ran)
            layout.continued.update(top + row for row in code.continued)
            layout.added.update(top + row for row in code.added)
            lines += code.lines
        case Table():
            _add_table(block, layout)
        case _:
            assert_never(block)


def _draw_listed(text: str, width: int) -> list[Line]:
    """A line that is too long wraps, and keeps its indentation."""
    if width_of(text) <= width:
        return [Line(text)]
    words = text.lstrip(" ")
    return item(text.removesuffix(words), words, width)


def _add_table(table: Table, layout: PageLayout) -> None:
    widths = [width_of(row.label) + 1 for row in table.rows if row.label]
    margin = max((width for width in widths if width <= layout.width // 2), default=0)
    for row in table.rows:
        start = len(layout.lines)
        layout.lines += _draw_row(row, margin, layout.width)
        if row.anchor:
            layout.is_anchor_at_top = row.anchor == "top"
            layout.anchor = start if layout.is_anchor_at_top else len(layout.lines) - 1


def _draw_row(row: TableRow, margin: int, width: int) -> list[Line]:
    """A label that is too long for its column goes above the text, and such a note below it."""
    lines = []
    label = row.label
    if label and width_of(label) >= margin:
        lines = [Line(part, row.label_style, row.target) for part in split_to_width(label, width)]
        label = ""
    label = fit(label, margin) + "  " * row.depth
    room = width - width_of(label)
    text = fit(row.text, room * row.max_lines) if row.max_lines else row.text
    if text or not lines:
        lines += item(label, text, width, row.style, row.target, label_style=row.label_style)
    if row.note and lines[-1].width + 2 + width_of(row.note) <= width:
        lines[-1].right(row.note, width, row.note_style, row.target)
    elif row.note:
        lines += item(" " * max(2, width_of(label)), row.note, width, row.note_style, row.target)
    return lines
