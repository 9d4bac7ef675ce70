"""Leaving without losing a run: quitting offers to save it, and a signal saves it."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from pathlib import Path

from learnetcd.views.controller.keys import SAVE_PROMPT
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.players.player import Player
from learnetcd_tui.recovery import EXIT_CODES, write_recovery_file


class SavingApp[PlayerType: Player](StageApp[PlayerType]):
    """Subclasses say whether there is anything to save, and save it. A film has nothing."""

    recovery_files: tuple[Path, ...] = ()
    """A recovery file for each unsaved run, after a signal or a second Ctrl+C."""
    farewell = ""
    """What to print after the exit, such as the name of the file that was saved."""
    quit_verb = "quit"
    """What Enter does at the offer to save."""
    _event_loop: asyncio.AbstractEventLoop | None = None

    def on_mount(self) -> None:
        """Remember the loop for signal handlers."""
        self._event_loop = asyncio.get_running_loop()

    def is_worth_saving(self) -> bool:
        """Whether quitting would lose more than the tour, or a few steps."""
        return False

    def save_warning(self) -> str:
        """What a file would leave out."""
        return ""

    def save(self, name: str) -> str:
        """Save the run under the name that was typed. Return the notice, or "" if that failed."""
        raise NotImplementedError

    def save_recovery_file(self) -> None:
        """Call `keep_run` for each unsaved run."""

    def keep_run(self, write: Callable[[Path], object], suffix: str) -> None:
        """Write a recovery file, and add it to `recovery_files`."""
        if path := write_recovery_file(write, suffix):
            self.recovery_files += (path,)

    def quit(self) -> None:
        """Quit, after an offer to save the run."""
        if self.is_worth_saving():
            self.ask(
                SAVE_PROMPT, self._save_and_quit, note=self.save_warning(), verb=self.quit_verb
            )
        else:
            self.exit(0)

    def _save_and_quit(self, text: str) -> None:
        name = text.strip()
        if name not in ("", "q"):  # a second q is not meant as a file name
            self.farewell = self.save(name)
            if not self.farewell:
                return
        self.exit(0)

    def action_interrupt(self) -> None:
        """Quit like `q`. At the offer to save, keep the run in a recovery file."""
        if self.question and self.question.on_answer == self._save_and_quit:
            self.save_recovery_file()
            self.exit(0)
            return
        while self.screen is not self.main_screen:
            self.pop_screen()
        self.quit()
        self.redraw()

    def schedule_exit(self, number: int) -> None:
        """Schedule the exit from a signal handler, so that it interrupts nothing."""
        if self._event_loop is not None:
            self._event_loop.call_soon_threadsafe(self._exit_on_signal, number)

    def _exit_on_signal(self, number: int) -> None:
        self.save_recovery_file()
        self.exit(EXIT_CODES[number])
