"""The base classes of all Textual applications."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

from rich.segment import Segment
from textual import events
from textual.app import App, ComposeResult
from textual.color import Color
from textual.driver import Driver
from textual.filter import LineFilter
from textual.theme import Theme

from learnetcd_tui.canvas import Line
from learnetcd_tui.layout import Rect
from learnetcd_tui.pane import Pane, PaneSpec
from learnetcd_tui.theme import ASCII, COLORS
from learnetcd_tui.type_ahead import TypeAhead

Result = TypeVar("Result")


class TerminalApp(App[Result]):
    """An application with our colors, which takes its keys in order and tolerates any terminal."""

    TITLE = "learnetcd"
    ENABLE_COMMAND_PALETTE = False

    def __init__(self, *, light: bool = False, ascii_only: bool = False) -> None:
        self._ascii_filters = [AsciiFilter()] if ascii_only else []
        super().__init__()
        self.type_ahead = TypeAhead(self, super().on_event)
        self.register_theme(build_theme("light"))
        self.register_theme(build_theme("dark"))
        self.theme = "light" if light else "dark"
        self.animation_level = "none"  # of scrolling and tabs; the pictures have their own

    @property
    def is_light(self) -> bool:
        """Whether the light theme is in use."""
        return not self.current_theme.dark

    def on_mount(self) -> None:
        """Begin to take keys."""
        self.run_worker(self.type_ahead.keep_delivering)

    async def on_event(self, event: events.Event) -> None:
        """Queue input from the terminal."""
        if isinstance(event, events.Key | events.Paste) and not event.is_forwarded:
            self.type_ahead.add(event)
        else:
            await super().on_event(event)

    def get_line_filters(self) -> Sequence[LineFilter]:
        """Also limit the output to ASCII, if the terminal requires it."""
        return [*super().get_line_filters(), *self._ascii_filters]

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


class AsciiFilter(LineFilter):
    """Replaces our glyphs, and those of Textual's borders and scroll bars."""

    def apply(self, segments: list[Segment], background: Color) -> list[Segment]:
        """Translate one row."""
        return [segment._replace(text=segment.text.translate(ASCII)) for segment in segments]


def build_theme(name: str) -> Theme:
    """Make the theme "light" or "dark" from the palette."""
    colors = {key: getattr(color, name) for key, color in COLORS.items()}
    return Theme(
        name,
        dark=name == "dark",
        primary=colors["entry"],
        secondary=colors["vote"],
        accent=colors["leader-text"],
        success=colors["commit"],
        warning=colors["warning"],
        error=colors["fault"],
        foreground=colors["ink"],
        background=colors["ground"],
        surface=colors["surface"],
        panel=colors["rule"],
        variables={
            "footer-background": colors["ground"],
            "block-cursor-background": colors["title"],
            "block-cursor-foreground": colors["ground"],
            "scrollbar": colors["wire"],
            "scrollbar-background": colors["surface"],
        },
    )


class SinglePaneApp(TerminalApp[int]):
    """An application whose only pane fills the terminal."""

    CSS = "Screen { overflow: hidden; }"

    def __init__(self, *, light: bool, ascii_only: bool) -> None:
        super().__init__(light=light)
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
