"""The logs, aligned so that each column shows the same index in every member's log.

    index 1      2      3      4
          x=1█   y=2█   x=3▣   z=4·      the entry, and its state on this member
          t1     t1     t2     t2        the term in which a leader created it
          ───────────────────┘ committed 3

Comparing two logs, which is the essence of Raft §5.3, means comparing two lines column by column.
All members therefore share one window, which scrolls by half its width at a time so that the
entries don't shift on every step.
"""

from __future__ import annotations

from learnetcd.figures.logs import first_column
from learnetcd.figures.symbols import MARKS
from learnetcd.session.views import ClusterView, EntryView, MemberView
from learnetcd.stage.labels import abbreviate
from learnetcd_tui.canvas import Line, Target, fit, width_of

CELL_WIDTHS = (7, 9, 13, 18)
"""The widths for an entry's text, mark and star; the smallest that fits is used."""


class LogWindow:
    """The visible part of the logs: `cells` columns of width `cell`, from the index `first`."""

    def __init__(self, view: ClusterView, width: int, back: int, selected: int = 0) -> None:
        """Show the end of the longest log, scrolled by `back` entries, or the selected entry."""
        self.last = max((member.last_index for member in view.members), default=0)
        self.back = back
        self.selected = selected
        # Widen the columns until the entries fit, but never to fewer than three columns.
        for cell in CELL_WIDTHS:
            if cell == CELL_WIDTHS[0] or width // cell >= 3:
                self.lay_out_columns(width, cell)
            longest = max((width_of(cell_text(entry)) for entry in self.visible(view)), default=0)
            if longest <= self.cell - 2:  # the mark and the star take one character each
                break

    def lay_out_columns(self, width: int, cell: int) -> None:
        """Make columns of this width, and find the index of the first."""
        self.cell = cell
        self.cells = width // cell
        self.first = max(1, first_column(self.last, self.cells) - self.back)
        if self.selected:
            self.first = max(min(self.first, self.selected), self.selected - self.cells + 1)

    def visible(self, view: ClusterView) -> list[EntryView]:
        """Every entry in the window, of every member."""
        last = self.first + self.cells - 1
        return [entry for member in view.members for entry in member.entries(self.first, last)]

    def draw_index_ruler(self) -> Line:
        """The indexes above the columns."""
        line = Line()
        for index in range(self.first, self.first + self.cells):
            line.cell(str(index), self.cell, "dim")
        return line


def cell_text(entry: EntryView) -> str:
    """Return an entry's text without parentheses, which it doesn't need in a cell."""
    return abbreviate(entry.text).strip("()")


def draw_log(
    member: MemberView, window: LogWindow, selected: Target | None
) -> tuple[Line, Line, Line]:
    """Draw a member's entries, their terms, and a line up to its commit index."""
    last = window.first + window.cells - 1
    entries = {entry.index: entry for entry in member.entries(window.first, last)}
    values = Line()
    terms = Line()
    for index in range(window.first, last + 1):
        target = Target("entry", member=member.id, index=index)
        if entry := entries.get(index):
            draw_entry(values, entry, window.cell, target, selected)
            terms.cell(f"t{entry.term}", window.cell, "dim", target)
        elif index <= member.snapshot_index and index < member.first_index:
            values.cell("≡" * (window.cell - 2), window.cell, "dim", target)
            terms.cell("snap", window.cell, "dim", target)
        else:
            values.cell("", window.cell)
            terms.cell("", window.cell)
    return values, terms, draw_commit_line(member, window)


def draw_entry(
    line: Line, entry: EntryView, cell: int, target: Target, selected: Target | None
) -> None:
    """One cell: the text, the mark, a star if it changed in the last step."""
    style = "conflict" if entry.conflicts else entry.mark.value
    if target == selected:
        style += " chosen"
    text = cell_text(entry)
    if entry.conflicts:
        text += "░" * (cell - 2 - width_of(text))
    text = fit(text, min(width_of(text), cell - 2)) + MARKS[entry.mark]
    line.add(text, style, target)
    star = "*" if entry.changed else " "
    line.add(star, "changed", target)
    line.add(" " * (cell - width_of(text) - 1), "", target)


def draw_commit_line(member: MemberView, window: LogWindow) -> Line:
    """Underline the committed entries, and label the line with the commit index."""
    star = "*" if "commit_index" in member.changed else ""
    style = "changed" if star else "dim"
    label = f"{star}committed {member.commit_index or 'nothing'}"
    applied = ""
    if member.applied_index != member.commit_index:
        applied = f", applied {member.applied_index}"
    columns = min(member.commit_index - window.first + 1, window.cells)
    if columns <= 0:
        return Line(label + applied, style)
    length = columns * window.cell - 2
    room = window.cells * window.cell - length - 2
    if len(label + applied) <= max(room, length - 2):
        label += applied
    if len(label) <= room:
        return Line("─" * length + "┘ ", "good").add(label, style)
    # There is no room after the corner, so put the label on the line.
    underline = "─" * (length - len(label) - 2)
    return Line(f"{underline} ", "good").add(label, style).add(" ┘", "good")
