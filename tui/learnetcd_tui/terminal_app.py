"""The bases of all Textual applications, which no input from the terminal can end.

Textual's driver raises an exception for a byte that is not UTF-8, which a Latin-1 terminal sends
for é, and for an escape sequence with an impossible number in it.
"""

from __future__ import annotations

import os
from codecs import getincrementaldecoder
from select import select
from typing import TypeVar

from textual._xterm_parser import XTermParser
from textual.app import App, ComposeResult
from textual.driver import Driver
from textual.drivers.linux_driver import LinuxDriver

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
        return TolerantDriver if driver is LinuxDriver else driver


class SinglePaneApp(TerminalApp[int]):
    """An application whose only pane fills the terminal."""

    CSS = "Screen { overflow: hidden; }"

    def __init__(self, *, light: bool, ascii_only: bool) -> None:
        super().__init__()
        self.pane = Pane(PaneSpec("stage", "", "", lambda *_: []), {})
        self.pane.light, self.pane.ascii = light, ascii_only

    def compose(self) -> ComposeResult:
        """Mount the pane."""
        yield self.pane

    def draw(self, width: int, height: int) -> list[Line]:
        """All rows."""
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


class TolerantDriver(LinuxDriver):
    """Replaces invalid bytes with U+FFFD, and drops malformed escape sequences."""

    _is_suspended = False

    def suspend_application_mode(self) -> None:
        """Give the terminal back to the shell, as after Ctrl+Z."""
        self._is_suspended = True
        super().suspend_application_mode()

    def resume_application_mode(self) -> None:
        """Ignore a SIGCONT that ends no suspension: a second input thread would block the exit."""
        if self._is_suspended:
            self._is_suspended = False
            super().resume_application_mode()

    def run_input_thread(self) -> None:
        """Turn the terminal's input into events, until the application ends."""
        decoder, parser = getincrementaldecoder("utf-8")(errors="replace"), XTermParser()
        while not self.exit_event.is_set():
            is_ready = select([self.fileno], [], [], 0.1)[0]
            for character in decoder.decode(os.read(self.fileno, 4096)) if is_ready else "":
                try:
                    for event in parser.feed(character):
                        self.process_message(event)
                except (ValueError, ArithmeticError):
                    parser = XTermParser()
            for event in parser.tick():  # a lone Esc is a key only after a delay
                self.process_message(event)
