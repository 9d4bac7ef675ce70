"""The base classes of all Textual applications."""

from __future__ import annotations

from typing import TypeVar

from textual.app import App, ComposeResult
from textual.driver import Driver

from learnetcd_tui.canvas import Line
from learnetcd_tui.layout import Rect
from learnetcd_tui.pane import Pane, PaneSpec

Result = TypeVar("Result")


class TerminalApp(App[Result]):
    """An application that uses `TolerantDriver` in a terminal."""

    TITLE = "learnetcd"
    ENABLE_COMMAND_PALETTE = False

    def get_driver_class(self) -> type[Driver]:
        """Keep any driver that `TEXTUAL_DRIVER` names, such as the browser's."""
        driver = super().get_driver_class()
        if driver.__name__ != "LinuxDriver":  # Windows cannot import that class
            return driver
        try:
            from learnetcd_tui.tolerant_driver import TolerantDriver
        except ImportError:  # it needs a private module, which a later Textual may rename
            return driver
        return TolerantDriver


class SinglePaneApp(TerminalApp[int]):
    """An application whose only pane fills the terminal."""

    CSS = "Screen { overflow: hidden; }"

    def __init__(self, *, light: bool, ascii_only: bool) -> None:
        super().__init__()
        # `redraw` sets the lines, so the pane's own drawing function is never used.
        spec = PaneSpec("stage", title="", letter="", draw=lambda *_: [])
        self.pane = Pane(spec, contents={})
        self.pane.light = light
        self.pane.ascii = ascii_only

    def compose(self) -> ComposeResult:
        """Mount the pane."""
        yield self.pane

    def draw(self, width: int, height: int) -> list[Line]:
        """Return all rows of the screen. Subclasses implement this."""
        raise NotImplementedError

    def redraw(self) -> None:
        """Show the rows for the terminal's size."""
        width, height = self.size
        self.pane.move(Rect(0, 0, width, height))
        self.pane.lines = [Line().append(line).fit(width) for line in self.draw(width, height)]
        self.pane.refresh()

    def on_resize(self) -> None:
        """Draw for the new size."""
        self.call_after_refresh(self.redraw)
