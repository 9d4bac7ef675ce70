"""A page of a lecture's words: a slide, a question below the picture, or the notes."""

from collections.abc import Callable

from rich.text import Text
from textual.app import ComposeResult
from textual.containers import Vertical, VerticalScroll
from textual.geometry import Size
from textual.widget import Widget

from learnetcd_tui.canvas import Line
from learnetcd_tui.drawing import to_text

Wrap = Callable[[int], list[Line]]
"""A function from a width to lines."""


def no_lines(width: int) -> list[Line]:
    """Leave a part of the page empty."""
    return []


class Words(Widget):
    """Lines that are wrapped for the room that there is."""

    DEFAULT_CSS = "Words { height: auto; }"

    def __init__(self, *, classes: str) -> None:
        super().__init__(classes=classes)
        self._wrap: Wrap = no_lines
        self._lines: list[Line] = []

    def show(self, wrap: Wrap) -> None:
        """Show these lines from now on."""
        self._wrap = wrap
        lines = wrap(self.app.size.width)
        if lines != self._lines:
            self._lines = lines
            self.refresh(layout=True)

    def get_content_width(self, container: Size, viewport: Size) -> int:
        """The width of the longest line."""
        return max((line.width for line in self._wrap(container.width)), default=0)

    def get_content_height(self, container: Size, viewport: Size, width: int) -> int:
        """The number of lines."""
        return len(self._wrap(width)) if width else 0

    def render(self) -> Text:
        """Wrap and color the lines."""
        lines = self._wrap(self.size.width) if self.size.width else []
        return to_text(lines, light=not self.app.current_theme.dark)


class Page(Vertical):
    """A body that scrolls if it must, and a few lines that stay below it."""

    DEFAULT_CSS = """
    Page {
        height: 1fr;
        padding: 0 1;
        background: $background;
        & VerticalScroll { scrollbar-size-vertical: 1; }
        &.-brief { border-top: solid $panel; }
        &.-brief VerticalScroll { height: auto; max-height: 100%; }
        &.centered VerticalScroll { align: center middle; }
        &.centered .body { width: auto; }
    }
    """

    def __init__(self, *, classes: str = "") -> None:
        super().__init__(classes=classes)
        self._body = Words(classes="body")
        self.scroller = VerticalScroll(self._body, can_focus=False)
        self._footer = Words(classes="footer")

    def compose(self) -> ComposeResult:
        """The body and the footer."""
        yield self.scroller
        yield self._footer

    def show(self, body: Wrap, footer: Wrap = no_lines, *, is_centered: bool = False) -> None:
        """Replace the words."""
        self.set_class(is_centered, "centered")
        self._body.show(body)
        self._footer.show(footer)
