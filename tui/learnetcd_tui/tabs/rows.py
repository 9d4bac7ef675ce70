"""The widget for a page whose rows can be selected."""

from collections.abc import Sequence
from itertools import groupby

from textual import events
from textual.widgets import OptionList
from textual.widgets.option_list import Option

from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line
from learnetcd_tui.drawing import to_text
from learnetcd_tui.tabs.layout import target_of


class RowList(OptionList):
    """Rows, of which a click highlights one and a second click selects it."""

    BINDINGS = [("up", "move(-1)"), ("down", "move(1)")]

    def __init__(self) -> None:
        super().__init__(markup=False)
        self.targets: list[Target | None] = []
        self.starts_at_end = False
        """Whether the first arrow key highlights the last row, which is then the newest."""

    @property
    def target(self) -> Target | None:
        """The target of the highlighted row."""
        return None if self.highlighted is None else self.targets[self.highlighted]

    def set_lines(self, lines: Sequence[Line]) -> None:
        """Replace the rows, without scrolling. Those without a target cannot be highlighted."""
        light = not self.app.current_theme.dark
        rows = [(target, to_text(row, light=light)) for target, row in groupby(lines, target_of)]
        self.targets = [target for target, _ in rows]
        position = self.scroll_y
        self.set_options(Option(text, disabled=target is None) for target, text in rows)
        self.scroll_to(y=position, animate=False, immediate=True)

    def action_move(self, by: int) -> None:
        """Highlight the adjacent row. Beyond the first and the last one, scroll the text."""
        indexes = [index for index, target in enumerate(self.targets) if target]
        if self.highlighted is None:
            self.highlighted = indexes[-1] if self.starts_at_end or by < 0 else indexes[0]
        elif 0 <= (position := indexes.index(self.highlighted) + by) < len(indexes):
            self.highlighted = indexes[position]
        else:
            self.scroll_relative(y=by, animate=False, immediate=True)

    def on_click(self, event: events.Click) -> None:
        """Only highlight a row on its first click, unless it merely opens a section."""
        index = event.style.meta.get("option")
        if index is None or index == self.highlighted:
            return
        target = self.targets[index]
        if target is not None and target.kind != "section":
            event.prevent_default()
            self.highlighted = index
