"""Focus: which pane receives the arrow keys, which tabs are in front, and scroll positions."""

from __future__ import annotations

from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.layout import PaneLayout
from learnetcd_tui.panes import start

FOLLOWS_SELECTION = ("disk", "wire", "http", "v3", "story", "clients", "members")
"""The panes that scroll to the selection, regardless of their previous position."""

BOTTOM_ANCHORED = ("story", "clients", "members", "space")
"""The panes that are anchored at their end and scroll backward from there."""


MAX_SCROLL = 1_000_000
"""An effectively unlimited scroll range; each pane clamps it to its own length."""


class FocusState:
    """The focus, the front tabs, the scroll positions and the state of jump mode."""

    def __init__(self) -> None:
        self.recent: tuple[str, ...] = ()
        """The panes that have been brought to the front, most recent first."""
        self.focus = "next"
        self.jumping = False
        """Whether each pane is showing its letter, so that the next key selects a pane."""
        self.scroll: dict[str, int] = {}
        self.plan = PaneLayout({}, ((),))
        """The current layout."""

    def focus_pane(self, name: str) -> None:
        """Bring a pane to the front and focus it; an empty name restores the initial layout."""
        is_tab = any(name in group for group in self.plan.groups)
        # In the narrow layout, the story is not a tab of its own, but shares that of `next`.
        name_of_tab = "next" if name == "story" and not is_tab else name
        others = tuple(other for other in self.recent if other != name_of_tab)
        self.recent = (name_of_tab, *others) if name else ()
        self.focus = name or "next"

    def send_to_back(self, name: str) -> None:
        """Send a pane to the back, if it was brought to the front."""
        self.recent = tuple(other for other in self.recent if other != name)
        if self.focus == name:
            self.focus = "next"

    def jump(self, letter: str) -> None:
        """Focus the pane with this letter; any other key just leaves jump mode."""
        self.jumping = False
        for content in CONTENTS.values():
            if content.letter == letter:
                self.focus_pane(content.name)

    def cycle_focus(self, by: int) -> None:
        """Focus the next or previous visible pane."""
        visible = [
            name for name, content in CONTENTS.items() if content.letter and name in self.plan.rects
        ]
        index = visible.index(self.focus) if self.focus in visible else 0
        self.focus = visible[(index + by) % len(visible)]

    def scroll_to_selection(self) -> None:
        """Reset the scroll positions of the panes that follow the selection."""
        for name in FOLLOWS_SELECTION:
            self.scroll[name] = 0

    def scroll_pane(self, name: str, lines: int) -> None:
        """Scroll a pane."""
        lines = -lines if name in BOTTOM_ANCHORED else lines
        # The start pane's scroll position is the index of its selected row.
        last = len(start.ROWS) - 1 if name == "start" else MAX_SCROLL
        self.scroll[name] = max(0, min(last, self.scroll.get(name, 0) + lines))
