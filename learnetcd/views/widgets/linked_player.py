"""The player of a program's cluster, in either edition, which stays in step with that object.

Both use one run, so a click moves the cluster and calls its hooks. In the other direction, drawing
costs more than a hundred steps do. A player is therefore redrawn when a cell ends, and during a
cell only after a pause, such as a `time.sleep` in an animation.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, redirect_stdout
from io import StringIO
from time import monotonic
from typing import Any, NamedTuple

from learnetcd.hooks import notebook
from learnetcd.views.widgets.bridge import Bridge
from learnetcd.views.widgets.player_widget import Player

PAUSE_S = 0.1
MAX_PRINTED_LINES = 8


class Link(NamedTuple):
    """What a player needs to know about a program's cluster."""

    position: Callable[[], object]
    """Its place in the run, which differs after every move."""
    may_print: Callable[[], bool]
    """Whether a click can run the program's code."""
    on_move: list[Callable[[], None]]
    """What it calls after each move, if it reports them."""


class LinkedPlayer(Player):
    """A widget for a cluster that belongs to a program."""

    def __init__(
        self,
        bridge: Bridge,
        describe: Callable[[], str],
        link: Link,
        lock: AbstractContextManager[object] | None = None,
    ) -> None:
        super().__init__(bridge, describe, lock)
        self.cell = notebook.running_cell()
        self._link = link
        self._drawn_position = link.position()
        self._moved_at = monotonic()
        link.on_move.append(self._redraw_after_pause)
        OPEN_PLAYERS.append(self)
        shell = notebook.running_shell()
        if shell is None:  # marimo does not report the end of a cell
            return
        # IPython keeps each callback only once, however many players register it.
        shell.events.register("post_execute", redraw_players)
        shell.events.register("pre_run_cell", close_players_of_cell)

    def show(self) -> None:
        """Send the current state to the browser."""
        with self.lock:
            super().show()
            self._drawn_position = self._link.position()

    def redraw(self) -> None:
        """Show what the program or another player has done, if anything."""
        with self.lock:
            if self._drawn_position != self._link.position():
                self.bridge.catch_up()
                self._printed = ""
                self.show()

    def _redraw_after_pause(self) -> None:
        if monotonic() - self._moved_at >= PAUSE_S:
            self.redraw()
        self._moved_at = monotonic()

    def _respond(self, message: dict[str, Any]) -> None:
        """Handle a click, and show what the hooks print, which no cell would display."""
        if "paused_ms" in message:  # the run goes to what is drawn already
            if self._drawn_position == self._link.position():
                self.bridge.handle_message(message)
                self._drawn_position = self._link.position()
            return
        if "stage" in message:
            self._printed = ""
        if not self._link.may_print():  # a cell that is running keeps its output
            super()._respond(message)
            return
        with redirect_stdout(StringIO()) as output:
            has_changed = self.bridge.handle_message(message)
        if lines := output.getvalue().splitlines():
            print(*lines, sep="\n")  # for JupyterLab's log console
            self._printed = "\n".join(lines[-MAX_PRINTED_LINES:])
        if has_changed:
            self.show()

    def close(self) -> None:
        """Let go of the cluster, which the program may still use."""
        if self in OPEN_PLAYERS:
            OPEN_PLAYERS.remove(self)
            self._link.on_move.remove(self._redraw_after_pause)
        super().close()


OPEN_PLAYERS: list[LinkedPlayer] = []


def redraw_players() -> None:
    """Bring every player up to date. IPython calls this after each cell and each click."""
    for player in OPEN_PLAYERS:
        player.redraw()


def close_players_of_cell(about_to_run: object) -> None:
    """Free the players, and so the runs, whose output a cell is about to replace."""
    for player in list(OPEN_PLAYERS):
        if notebook.runs_again(player.cell, about_to_run):
            player.close()
