"""A run of the tiny edition on a session's screen, beside a lesson's page or a lecture's question.

    key -> Application.press -> Guest.press -> TinyPlayer -> Guest.screen_state -> the host's screen

A guest is the tiny edition's application, so its keys, menu and footer are the usual ones. It is
never started: the host has the terminal, the clock, the pane and the dialogs.
"""

from dataclasses import replace
from typing import Any

from textual.geometry import Size

from learnetcd.view_model.run import Run
from learnetcd_tui.app.stage_app import StageApp
from learnetcd_tui.app.tiny_application import TinyApplication
from learnetcd_tui.app.tiny_keys import TINY_KEYS
from learnetcd_tui.painters.state import StageState

LENT = ("pane", "main_screen", "ask", "push_screen", "working", "redraw", "toggle_theme", "quit")
"""The host's parts and methods, which take the place of the guest's."""

NO_ETCDCTL = "These members are only the core, without etcdctl. P writes a key, and G reads one."


class Guest(TinyApplication):
    """It starts at the caption that the run has reached."""

    key_table = tuple(row for row in TINY_KEYS if not row.needs_terminal)

    def __init__(self, host: StageApp[Any], run: Run) -> None:
        super().__init__(run, animates=host.player.animates)
        self._host = host
        for name in LENT:
            setattr(self, name, getattr(host, name))
        controller = self.player.controller
        controller.catch_up(controller.scene_picture)

    def screen_state(self) -> StageState:
        """Nothing reveals how the run continues, and the title has room to say whose code runs."""
        state = super().screen_state()
        if state.view.picture == self.player.controller.scene_picture:
            state = replace(state, pictures=None)
        return replace(state, hides_future=True, keeps_title=True, hides_answers=True)

    def press(self, name: str) -> None:
        """Keys act on what the host has drawn."""
        self.state = self._host.state
        super().press(name)

    def ask_for_command(self, member: int, text: str = "") -> None:
        """A scene's members cannot be replaced by whole ones, as those of a folder can."""
        if self.player.controller.run.sources.is_whole:
            super().ask_for_command(member, text)
        else:
            self.player.notice = NO_ETCDCTL

    @property
    def size(self) -> Size:
        """The size of the terminal."""
        return self._host.size
