"""`learnetcd tui --recording PATH` for a real data directory, WAL or snapshot.

There is no cluster to run or to break, so this is a small application of its own around the stage's
board renderer.
"""

from __future__ import annotations

import argparse
import asyncio
import signal
import sys
from collections.abc import Iterable

from textual import events

from learnetcd.data_files.browser import Browser
from learnetcd.data_files.contents import read_data_files
from learnetcd.data_files.findings import Progress
from learnetcd.data_files.paths import DataPaths
from learnetcd.data_files.redaction import Redaction
from learnetcd.errors import UserError
from learnetcd.platforms import IS_WINDOWS
from learnetcd.progress import show_elapsed
from learnetcd.text import printable
from learnetcd_tui.canvas import Line
from learnetcd_tui.options import flag_for_attribute, reject_conflicting_options
from learnetcd_tui.pane import Pane
from learnetcd_tui.recovery import EXIT_CODES, INTERNAL_ERROR_EXIT_CODE
from learnetcd_tui.stage.data_files import DataFilesScreen
from learnetcd_tui.terminal import is_ascii_only
from learnetcd_tui.terminal_app import SinglePaneApp


def run_data_files(paths: DataPaths, args: argparse.Namespace) -> int:
    """Step through a real data directory, WAL or snapshot."""
    reject_conflicting_options(args)
    for name in ("scene", "own", "members", "profile", "seed"):
        if getattr(args, name) is not None:
            raise UserError(f"{flag_for_attribute(name)} cannot be used with etcd's files.")
    progress = Progress()
    with show_elapsed(progress.describe):
        files = read_data_files(paths, progress)
    browser = Browser(files, Redaction(shows_keys=True, shows_values=args.show_secrets))
    if args.step is not None and browser.pictures:
        browser.go_to(args.step)
    screen = DataFilesScreen(browser)
    if args.narrate:
        narrate_data_files(screen, sys.stdin)
        return 0
    application = DataFilesApplication(screen, light=args.light, ascii_only=is_ascii_only())
    if code := application.run():
        return code
    # Textual sets `return_code` after an unhandled exception.
    return INTERNAL_ERROR_EXIT_CODE if application.return_code else 0


class DataFilesApplication(SinglePaneApp):
    """The TUI for a member's files."""

    def __init__(self, screen: DataFilesScreen, *, light: bool, ascii_only: bool) -> None:
        super().__init__(light=light, ascii_only=ascii_only)
        self._content = screen

    def draw(self, width: int, height: int) -> list[Line]:
        """All rows."""
        return self._content.draw(width, height)

    def press(self, *keys: str) -> None:
        """Handle keys, and draw the result."""
        for key in keys:
            self._content.press(key)
        if self._content.has_quit:
            self.exit(0)
        self.redraw()

    def on_mount(self) -> None:
        """Restore the terminal if a signal ends the program. There is nothing to save."""
        if IS_WINDOWS:  # its event loop handles no signals
            return
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, self.exit, EXIT_CODES[number])

    async def on_event(self, event: events.Event) -> None:
        """Handle keys immediately and in order, and leave all other events to Textual."""
        if not isinstance(event, events.Key):
            await super().on_event(event)
        elif event.key in ("ctrl+c", "ctrl+q"):
            self.exit(0)
        elif event.is_printable and event.character:
            self.press(event.character)
        else:
            self.press(event.key)

    def on_paste(self, event: events.Paste) -> None:
        """Type pasted text if a prompt is open."""
        if self._content.prompt:
            self.press(*event.text.strip())

    def on_pane_clicked(self, event: Pane.Clicked) -> None:
        """Press a key that was clicked in the footer."""
        if event.target and event.target.kind == "press":
            self.press(event.target.name)

    def on_pane_scrolled(self, event: Pane.Scrolled) -> None:
        """Step or scroll with the mouse wheel."""
        key = "right" if event.lines > 0 else "left"
        self.press(key)


def narrate_data_files(screen: DataFilesScreen, lines: Iterable[str]) -> None:
    """`--narrate`: read one key per line, such as `left`, `g 40` or `/ pods`, and print text."""
    _print_state(screen)
    for line in lines:
        key, _, argument = line.strip().partition(" ")
        if not screen.browser.pictures:
            return
        screen.page = []  # it has been printed, and would otherwise receive the key
        if len(key) > 1:  # a key's name, such as `Enter`
            key = key.lower()
        screen.press(key or "right")
        if screen.prompt:
            screen.typed = argument
            screen.press("enter")
        if screen.has_quit:
            return
        _print_state(screen)


def _print_state(screen: DataFilesScreen) -> None:
    """Print the open page, or else the notice, or else the current step's caption."""
    browser = screen.browser
    lines = screen.page or [screen.notice]
    if not any(lines):
        caption = browser.picture.caption(browser.item)
        note = browser.picture.note(browser.item)
        lines = [f"{caption} {note}"]
    print("\n".join(printable(line.rstrip()) for line in lines), flush=True)
