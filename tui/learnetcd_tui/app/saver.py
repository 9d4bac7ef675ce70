"""Leaving without losing a run: quitting offers to save it, and a signal saves it."""

from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

from learnetcd.views.controller.keys import SAVE_PROMPT
from learnetcd_tui.recovery import write_recovery_file

if TYPE_CHECKING:
    from learnetcd_tui.app.stage_app import StageApp


class Saver:
    """Subclasses say whether there is anything to save, and save it. A film has nothing."""

    def __init__(self, app: StageApp[Any]) -> None:
        self.app = app
        self.recovery_files: list[Path] = []
        """A recovery file for each unsaved run, after a signal or a second Ctrl+C."""
        self.recovers = True
        """Whether such files may be written, which nobody has asked for."""
        self.farewell = ""
        """What to print after the exit, such as the name of the file that was saved."""
        self.quit_verb = "quit"
        """What Enter does at the offer to save."""

    def is_worth_saving(self) -> bool:
        """Whether quitting would lose more than the tour, or a few steps."""
        return False

    def warning(self) -> str:
        """What a file would leave out."""
        return ""

    def save(self, name: str) -> str:
        """Save the run under the name that was typed. Return the notice, or "" if that failed."""
        raise NotImplementedError

    def save_recovery_file(self) -> None:
        """Call `keep_run` for each unsaved run."""

    def keep_run(self, write: Callable[[Path], object], suffix: str) -> None:
        """Write a recovery file, and add it to `recovery_files`."""
        if self.recovers and (path := write_recovery_file(write, suffix)):
            self.recovery_files.append(path)

    @property
    def is_offering(self) -> bool:
        """Whether the offer to save is on the screen."""
        return self.app.question is not None and self.app.question.on_answer == self._save_and_quit

    def quit(self) -> None:
        """Quit, after an offer to save the run."""
        if self.is_worth_saving():
            self.app.ask(SAVE_PROMPT, self._save_and_quit, note=self.warning(), verb=self.quit_verb)
        else:
            self.app.exit(0)

    def _save_and_quit(self, text: str) -> None:
        name = text.strip()
        if name not in ("", "q"):  # a second q is not meant as a file name
            self.farewell = self.save(name)
            if not self.farewell:
                return
        self.app.exit(0)

    def quit_at_once(self, code: int) -> None:
        """Keep any unsaved run in a recovery file, and exit."""
        self.save_recovery_file()
        self.app.exit(code)
