"""The player as a widget, in which a reader steps a run, injects faults and asks questions.

    browser   key, click, pulse  ->  bridge  ->  controller  ->  run
    browser   <-  the page, in one message per step

Running a cell again creates a second cluster and leaves the first unchanged.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Any

import traitlets

from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd.views.figures.svg import Markup, element
from learnetcd.views.widgets.base import Widget
from learnetcd.views.widgets.bridge import Bridge
from learnetcd.views.widgets.scripts import module
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.still import HasStill, open_diagram, picture, sentence
from learnetcd.views.widgets.styles import style_sheet

STILL_PROMPT_LINES = 12


class Player(HasStill, Widget):
    """A cluster that you can step, break, rewind and inspect."""

    _esm = module("player/widget.js")
    _css = style_sheet()
    shown = traitlets.Dict().tag(sync=True)
    """The state that the browser displays; assigning to it sends a message."""

    def __init__(
        self,
        bridge: Bridge,
        describe: Callable[[], str],
        lock: AbstractContextManager[object] | None = None,
    ) -> None:
        """`describe` gives the state as text. With a `lock`, clicks work while a cell runs."""
        self.bridge = bridge
        self.lock = lock or nullcontext()
        self._describe = describe
        self._printed = ""
        """The text below the stage."""
        bridge.has_cells = True
        super().__init__(shown=self._state())
        self.on_msg(self._handle_message)
        if lock:
            handle_clicks_during_execution(self.comm)

    @staticmethod
    def of(bridge: StageBridge) -> Player:
        """Display a session that belongs to no program."""
        return Player(bridge, bridge.describe, bridge.session.lock)

    def _state(self) -> dict[str, object]:
        return self.bridge.display_state() | {"printed": self._printed}

    def show(self) -> None:
        """Send the current state to the browser."""
        with self.lock:
            self.shown = self._state()
            if not self.shown.get("is_loading"):
                self.update_still()

    def _handle_message(self, _widget: object, message: dict[str, Any], _buffers: object) -> None:
        with self.lock:
            if message.get("resend"):
                self.send_state("shown")
            else:
                self._respond(message)

    def _respond(self, message: dict[str, Any]) -> None:
        if self.bridge.handle_message(message):
            self.show()

    def still(self) -> list[Markup]:
        """The step that the player shows, with its goals and the last lines of its prompt."""
        with self.lock:
            script = self.shown["stage"]
            if script.get("incident"):  # a picture would show the cause
                title = "On call: repaired" if script["incident"]["is_solved"] else "On call"
                blocks = [sentence(title), sentence(repr(self))]
            else:
                blocks = self._stage_still(script)
        if text := _prompt_excerpt(script.get("prompt")):
            blocks.append(element("pre", text))
        return blocks

    def _stage_still(self, script: dict[str, Any]) -> list[Markup]:
        blocks = [sentence(script["title"])]
        for goal in script.get("goals", ()):
            css_class = "right" if goal["is_reached"] else None
            blocks.append(sentence(f"{goal['text']}. {goal['note']}", css_class))
        beat = self.bridge.still_beat()
        blocks.append(open_diagram(script) or picture(captioned_frame(beat, WIDE), beat.caption))
        return blocks

    def __repr__(self) -> str:
        return self._describe()


def _prompt_excerpt(prompt: dict[str, Any] | None) -> str:
    """Return a prompt's last lines or, if it has none, the commands that it offers."""
    if not prompt:
        return ""
    if not prompt["lines"]:
        return "\n".join(prompt["commands"])
    return "\n".join(line["text"] for line in prompt["lines"][-STILL_PROMPT_LINES:])


def handle_clicks_during_execution(comm: object) -> None:
    """Handle clicks immediately while a cell runs, since the cell may be waiting for one.

    The browser sends clicks to a separate thread (a subshell). Since version 7.4, ipykernel
    forwards them to the thread that last wrote to the browser, which is the one that runs cells.
    There is no public setting to change this.
    """
    if hasattr(comm, "_reply_subshell_for"):
        comm._reply_subshell_for = lambda data, subshell: subshell
