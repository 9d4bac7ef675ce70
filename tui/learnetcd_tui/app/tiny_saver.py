"""Saves a run of the tiny edition as its commands."""

from collections import Counter
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.replay import MOVES
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.runs.saved_run import write_run
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER
from learnetcd.util.platforms import shell_command
from learnetcd.util.run_files import save_as
from learnetcd_tui.app.saver import Saver

if TYPE_CHECKING:
    from learnetcd_tui.app.tiny_application import TinyApplication

TOUR_ACTIONS = Counter(put=2, crash=1, restart=1)


class TinySaver(Saver):
    """Only the user's own actions are worth saving."""

    app: TinyApplication

    _has_acted = False
    """Whether the user has done anything but step. A scenario or a file has actions too."""
    _saved_actions: tuple[Command, ...] = ()
    _tour_actions: tuple[Command, ...] = ()

    def follow_run(self) -> None:
        """Note whose the latest actions are."""
        self._has_acted |= self.app.controller.history.has_action
        if self.app.player.tour.is_on:
            self._tour_actions = self._actions

    @property
    def _run(self) -> TinyRun:
        controller = self.app.player.controller
        return controller.run if controller.history.has_action else self.app.own_run

    @property
    def _actions(self) -> tuple[Command, ...]:
        commands = (moment.command for moment in self._run.moments[1:])
        return tuple(command for command in commands if command.verb not in MOVES)

    @property
    def _is_unsaved(self) -> bool:
        return self._has_acted and self._actions not in ((), self._saved_actions)

    @property
    def is_only_tour(self) -> bool:
        """Whether the tour has asked for all of the run's actions."""
        verbs = Counter(action.verb for action in self._actions)
        return self._actions == self._tour_actions and verbs <= TOUR_ACTIONS

    def is_worth_saving(self) -> bool:
        """Whether the run has unsaved actions, beyond those of the tour."""
        return self._is_unsaved and not self.is_only_tour

    def save(self, name: str) -> str:
        """Save the run's commands."""
        player = self.app.player
        return player.notice if player.report_errors(partial(self._save, name)) else ""

    def _save(self, text: str) -> None:
        name = save_as(text.strip() or "tiny.run", partial(write_run, self._run))
        folder = Path(self._run.sources.paths["raft"]).parent
        options = [] if folder == FOLDER else ["--tiny", str(folder)]
        command = shell_command("learnetcd", "tui", name, *options)
        self._saved_actions = self._actions
        self.app.player.notice = f"Saved. To open it: {command}"

    def save_recovery_file(self) -> None:
        """Save the run's commands, if the user has added any."""
        if self._is_unsaved:
            self.keep_run(partial(write_run, self._run), ".run")
