"""The pane's second page in a large window: Code below Why, or Why below Code.

It is only for reading along, so it never has the focus.
"""

from importlib import import_module

from rich.text import Text
from textual.geometry import clamp

from learnetcd.util.text import printable
from learnetcd.views.pages.catalog import SECTIONS
from learnetcd.views.pages.code import TINY
from learnetcd.views.pages.page import Page
from learnetcd_tui.canvas import Line, prose
from learnetcd_tui.drawing import Drawing
from learnetcd_tui.tabs.layout import PageLayout, lay_out_most

WHY_ROWS = 13
"""Enough for most reasons, with the row above them. The code gets the rest."""
IDLE_S = 0.5
SCROLL_ROWS = 2


class Companion(Drawing):
    """A page that starts at its decisive lines, and says how much of it is out of sight."""

    DEFAULT_CSS = """
    Companion {
        display: none;
        dock: bottom;
        padding: 0 1;
        border-top: solid $frame;
        border-title-color: $foreground;
        border-title-style: bold;
    }
    """

    def __init__(self) -> None:
        super().__init__()
        self._page = Page()
        self._title = ""
        self._top: int | None = None
        """The first row in sight; None until the page has been laid out."""
        self._is_prepared = False

    def show_page(self, name: str, page: Page, pane_rows: int) -> None:
        """Show the page of a tab, in its share of the pane's rows."""
        if not self._is_prepared:  # or else the first write would wait for what repeats it
            self._is_prepared = True
            self.set_timer(IDLE_S, _import_for_repeats)
        self.set_class(name == "why", "-why")
        self.styles.height = WHY_ROWS if name == "why" else max(0, pane_rows - WHY_ROWS)
        heading = printable(page.heading).removesuffix(f", {TINY}")
        if page.method:  # the border has no room for the whole heading
            heading = heading.replace(" in ", ", repeated in ")
        title = " · ".join(filter(None, (SECTIONS[name].title, heading)))
        if title != self._title:  # a new title repaints every row
            self._title = title
            self.border_title = Text(f" {title} ")
        if page != self._page:
            self._page = page
            self._top = None
        self.show(self._draw_page)

    def _draw_page(self, width: int, height: int) -> list[Line]:
        note = prose(self._page.note, width, "dim")
        room = height - len(note)
        layout = lay_out_most(self._page, width, room)
        return [*note, *(layout.lines if len(layout.lines) <= room else self._cut(layout, room))]

    def _cut(self, layout: PageLayout, room: int) -> list[Line]:
        rows = room - 1
        wanted = layout.first_visible_row(rows) if self._top is None else self._top
        self._top = top = clamp(wanted, 0, len(layout.lines) - rows)
        counts = {"↑": top, "↓": len(layout.lines) - top - rows}
        more = " ".join(f"{arrow}{count}" for arrow, count in counts.items() if count)
        hint = "" if self.has_class("-why") else "; ?? enlarges the code"
        return [*layout.lines[top : top + rows], Line(f"{more} more lines{hint}", "dim")]

    def on_drawing_scrolled(self, event: Drawing.Scrolled) -> None:
        """Scroll the page, and not the diagram."""
        event.stop()
        if self._top is not None:
            self._top -= event.notches * SCROLL_ROWS
            self.show(self._draw_page)


def _import_for_repeats() -> None:
    """Leave out the tiny edition itself, which the reader may have edited."""
    for name in ("h11", "trio.testing"):
        import_module(name)
