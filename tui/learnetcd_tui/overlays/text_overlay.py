"""A scrollable text overlay, such as the key help or a comparison of two branches."""

from __future__ import annotations

from collections.abc import Callable

from learnetcd_tui.canvas import Line
from learnetcd_tui.overlays.overlay import Overlay, OverlayClosed, draw_frame

MAX_WIDTH = 132
"""Wide enough for two columns of text."""

CLOSE_KEYS = ("escape", "q", "f1", "B")
LINES = {"up": -1, "down": 1}
PAGES = {"pageup": -1, "comma": -1, "pagedown": 1, "full_stop": 1, "space": 1}
"""The keys that scroll by a page, including those that a presentation clicker sends."""


class TextOverlay:
    """A text that scrolls."""

    def __init__(
        self,
        title: str,
        text: Callable[[int], list[Line]],
        hint: str = "Esc close",
        enter: Callable[[], None] = lambda: None,
    ) -> None:
        """Show the lines that `text` returns for a width; `hint` should say what Enter does."""
        self.title = title
        self.text = text
        self.hint = hint
        self.enter = enter
        self.top = 0
        """The first visible line."""
        self.page = 0
        """The number of lines that were visible when last drawn."""

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Handle a key by closing or scrolling."""
        if pressed == "enter":
            return OverlayClosed(picked="")  # unlike None, this leads to `handle_selection`
        if pressed in CLOSE_KEYS:
            return OverlayClosed()
        if pressed in LINES:
            self.top += LINES[pressed]
        elif pressed in PAGES:
            self.top += PAGES[pressed] * self.page
        return None

    def handle_selection(self, picked: str) -> Overlay | None:
        """Handle Enter, which never opens another overlay."""
        self.enter()
        return None

    def draw(self, width: int, height: int) -> list[Line]:
        """Draw the visible text, and limit the scroll position now that the size is known."""
        inner = min(MAX_WIDTH, width - 4)
        lines = self.text(inner)
        if not self.page:  # the first time, scroll to the highlighted line, if there is one
            marked = next((y for y, line in enumerate(lines) if is_highlighted(line)), 0)
            self.top = marked - height // 3 if marked > height * 2 // 3 else 0
        self.page = min(len(lines), height - 2)
        self.top = max(0, min(self.top, len(lines) - self.page))
        visible = lines[self.top : self.top + self.page]
        below = len(lines) - self.top - self.page
        return draw_frame(self.title, self.hint, visible, below, inner, (width, height))


def is_highlighted(line: Line) -> bool:
    """Whether a line is highlighted, like the first difference between two branches."""
    return any(span.style == "focus" for span in line.spans)
