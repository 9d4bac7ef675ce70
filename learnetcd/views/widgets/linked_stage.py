"""The stage of a `learnetcd.Cluster`, which stays in step with the program's object.

Both use one session, so a click moves the cluster and calls its hooks. In the other direction,
drawing costs more than a hundred steps do. A stage is therefore redrawn when a cell ends, and
during a cell only after a pause, such as a `time.sleep` in an animation.
"""

from __future__ import annotations

from contextlib import redirect_stdout
from io import StringIO
from time import monotonic
from typing import Any

from learnetcd.stepping.cluster import notebook
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.views.widgets.cluster import Cluster

PAUSE_S = 0.1
MAX_PRINTED_LINES = 4
"""How much of the hooks' output fits into the stage's notice."""


class LinkedStage(Cluster):
    """A widget for a cluster that belongs to a program."""

    def __init__(self, runner: Runner, picture: str | None) -> None:
        super().__init__(session=runner.session)
        self.lock = runner.session.lock  # two locks could be taken in opposite orders
        self.runner = runner
        self.cell = notebook.running_cell()
        self._drawn_position = runner.cursor.position
        self._moved_at = monotonic()
        self._choose_first_view(picture)
        runner.on_move.append(self._redraw_after_pause)
        OPEN_STAGES.append(self)
        shell = notebook.running_shell()
        if shell is None:  # marimo does not report the end of a cell
            return
        # IPython keeps each callback only once, however many stages register it.
        shell.events.register("post_execute", redraw_stages)
        shell.events.register("pre_run_cell", close_stages_of_cell)

    def _choose_first_view(self, picture: str | None) -> None:
        """Open on a picture or on a scene's poster. An exercise opens with its prompt."""
        bridge = self.bridge.stage
        bridge.prompt.is_open = self.session.history.check_goal is not None
        if picture is None:
            bridge.shows_poster = self._has_preview() and not self.runner.opens_at_start
        else:
            bridge.stage.show(picture)
        if picture or bridge.shows_poster or bridge.prompt.is_open:
            self.show()

    def _has_preview(self) -> bool:
        return self.runner.poster_at == self.runner.cursor.position

    def _still_shows_poster(self) -> bool:
        if self.runner.opens_at_start:
            return self._has_preview()
        return super()._still_shows_poster()

    def show(self) -> None:
        """Send the current state to the browser."""
        with self.lock:
            super().show()
            self._drawn_position = self.runner.cursor.position

    def redraw(self) -> None:
        """Show what the program or another stage has done, if anything."""
        with self.lock:
            if self._drawn_position != self.runner.cursor.position:
                self.bridge.stage.shows_poster = False
                self.bridge.stage.undo.clear()
                self._refresh(self.view())

    def _redraw_after_pause(self) -> None:
        if monotonic() - self._moved_at >= PAUSE_S:
            self.redraw()
        self._moved_at = monotonic()

    def _handle_message(self, widget: object, message: dict[str, Any], buffers: object) -> None:
        """Handle a click, and show what the hooks print, which no cell would display."""
        if "paused_ms" in message:  # the session goes to what is drawn already
            with self.lock:
                is_drawn = self._drawn_position == self.runner.cursor.position
                if is_drawn:
                    self.bridge.handle_message(message)
                    self._drawn_position = self.runner.cursor.position
            return
        if message.get("resend") or not self.runner.hooks.wanted:
            super()._handle_message(widget, message, buffers)
            return
        with self.lock:
            with redirect_stdout(StringIO()) as output:
                has_changed = self.bridge.handle_message(message)
            controller = self.bridge.controller
            if lines := output.getvalue().splitlines():
                print(*lines, sep="\n")  # for JupyterLab's log console
                if not controller.notice:
                    controller.notice = " · ".join(lines[-MAX_PRINTED_LINES:])
            if has_changed:
                self.show()

    def _close_session(self) -> None:
        """Let go of the cluster, which the program may still use."""
        if self in OPEN_STAGES:
            OPEN_STAGES.remove(self)
            self.runner.on_move.remove(self._redraw_after_pause)


OPEN_STAGES: list[LinkedStage] = []


def redraw_stages() -> None:
    """Bring every stage up to date. IPython calls this after each cell and each click."""
    for stage in OPEN_STAGES:
        stage.redraw()


def close_stages_of_cell(about_to_run: object) -> None:
    """Free the stages, and so the runs, whose output a cell is about to replace."""
    for stage in list(OPEN_STAGES):
        if notebook.runs_again(stage.cell, about_to_run):
            stage.close()
