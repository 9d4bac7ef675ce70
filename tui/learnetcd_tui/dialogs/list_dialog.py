"""A list of rows, such as the profiles, the rules or the branches."""

from collections.abc import Iterable, Sequence
from itertools import zip_longest

from textual.content import Content

from learnetcd.util.search import search
from learnetcd.util.text import printable
from learnetcd.views.controller.menu.item import ListRow
from learnetcd_tui.canvas import fit, width_of, wrap
from learnetcd_tui.dialogs.picker import DialogChoice, PickerDialog

FRAME_ROWS = 4
"""The border, the search field and the gap below it."""


class ListDialog(PickerDialog[str]):
    """A list of names and descriptions. Its result is the selected name."""

    def __init__(
        self, title: str, rows: Sequence[ListRow], *, allows_free_text: bool = False
    ) -> None:
        """If `allows_free_text`, the rows are examples, and Enter submits the typed text."""
        super().__init__(title, "↑↓ move   Enter select", "type to search")
        if allows_free_text:
            self.field.placeholder = "type a command, or select one"
        self.rows = rows
        self.allows_free_text = allows_free_text
        self.status_width = max((len(row.status) + 1 for row in rows if row.status), default=0)
        self.longest_name = max((width_of(printable(row.name)) for row in rows), default=0)

    def fill(self) -> None:
        """Keep the frame's height while the list shrinks."""
        super().fill()
        if not self.typed:
            lines = sum(str(option.prompt).count("\n") + 1 for option in self.options.options)
            self.frame.styles.height = lines + FRAME_ROWS

    def find(self, typed: str) -> Sequence[ListRow]:
        """Return the rows that contain every typed word."""
        return search(typed, self.rows, lambda row: f"{row.text} {row.group}")

    def choices(self) -> Iterable[DialogChoice[str]]:
        """List any free text first, and then the rows that match."""
        if self.allows_free_text and self.typed:
            yield DialogChoice(self.typed, Content(f" {printable(self.typed)}"), "")
        for row in self.find(self.typed):
            yield DialogChoice(row.name, self._label(row), row.group)

    def _label(self, item: ListRow) -> Content:
        """Draw the status, the name and the description, each in its column."""
        name_width = min(self.name_width(), self.text_width * 2 // 5)
        text_width = self.text_width - self.status_width - name_width - len("   ")
        names = wrap(printable(item.name), name_width)
        texts = wrap(printable(item.text), max(10, text_width))
        lines = []
        for status, name, text in zip_longest([item.status], names, texts, fillvalue=""):
            head = f" {status:<{self.status_width}}{fit(name, name_width)}  "
            lines.append(Content.assemble((head, "bold"), text))
        return Content("\n").join(lines)

    def name_width(self) -> int:
        """Return the width that the names need."""
        return self.longest_name
