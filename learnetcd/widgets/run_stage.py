"""The stage of a `stage.run.Run`, such as a `TinyCluster`'s: its beats, actions and details.

    {"do": "next"}                                        one beat further than the browser knows
    {"do": "seek", "step": 12}                            the browser has moved to this beat
    {"do": "act", "target": "Write to S1", "words": "x=1"}

A click changes the program's cluster, and the stage catches up when a cell ends.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import redirect_stdout
from io import StringIO
from typing import Any, get_args

import traitlets

from learnetcd.cluster import notebook
from learnetcd.errors import UserError
from learnetcd.figures.stage.stage_still import WIDE, captioned_frame
from learnetcd.figures.svg import Markup
from learnetcd.stage import to_json
from learnetcd.stage.run import Action, Run, Topic
from learnetcd.widgets.base import Widget
from learnetcd.widgets.scripts import module
from learnetcd.widgets.stage_bridge import PRELOADED_BEATS
from learnetcd.widgets.still import HasStill, picture, sentence
from learnetcd.widgets.styles import style_sheet

MAX_PRINTED_LINES = 8


class RunStage(HasStill, Widget):
    """A widget for a run that belongs to a program."""

    _esm = module("stage/run_widget.js")
    _css = style_sheet()
    shown = traitlets.Dict().tag(sync=True)
    """The state that the browser displays; assigning to it sends a message."""

    def __init__(self, run: Run, describe: Callable[[], str]) -> None:
        """`describe` returns the run's current state as text."""
        self._run = run
        self._describe = describe
        self._cell = notebook.running_cell()
        super().__init__(shown=self._state())
        self.on_msg(self._handle_message)
        self._shell = notebook.running_shell()
        if self._shell:
            self._shell.events.register("post_execute", self._follow_program)
            self._shell.events.register("pre_run_cell", self._close_if_replaced)

    def still(self) -> list[Markup]:
        """The current beat."""
        view = self._run.view()
        drawing = picture(captioned_frame(view.beat, WIDE), view.beat.caption)
        return [sentence(view.title), drawing]

    def __repr__(self) -> str:
        return self._describe()

    def _follow_program(self) -> None:
        """Show what a cell or another stage has done, if anything."""
        if self._run.view().beat is not self._beat:
            self._show()

    def _close_if_replaced(self, about_to_run: object) -> None:
        """Let go of the run when its cell runs again."""
        if notebook.runs_again(self._cell, about_to_run):
            self._shell.events.unregister("post_execute", self._follow_program)
            self._shell.events.unregister("pre_run_cell", self._close_if_replaced)
            self.close()

    def _handle_message(self, _widget: object, message: dict[str, Any], _buffers: object) -> None:
        if message.get("resend"):
            self.send_state("shown")
            return
        notice = ""
        output = StringIO()  # no cell would display it
        try:
            with redirect_stdout(output):
                self._execute(message.get("stage"))
        except UserError as error:
            notice = str(error)
        except Exception as error:  # it is a hook's, and no cell would display it
            notice = f"{type(error).__name__}: {error}"
        printed = output.getvalue().splitlines()[-MAX_PRINTED_LINES:]
        self._show(notice, responds_to=message.get("id", ""), printed="\n".join(printed))

    def _execute(self, command: object) -> None:
        match command:
            case {"do": "next"}:
                self._run.next()
            case {"do": "seek", "step": int(number)}:
                self._run.seek(number)
            case {"do": "act", "target": str(target), "words": str(answer)}:
                actions = {_id_of(action): action for action in self._run.actions()}
                if target not in actions:
                    raise UserError("That is not possible at this step.")
                actions[target].perform(answer)

    def _show(self, notice: str = "", **response: str) -> None:
        self.shown = self._state(notice) | response
        self.update_still()

    def _state(self, notice: str = "") -> dict[str, Any]:
        run = self._run
        view = run.view()
        self._beat = view.beat
        first = max(0, view.number - PRELOADED_BEATS)
        script = {
            "title": view.title,
            "layers": view.layers,
            "stops": to_json(view.stops),
            "number": view.number,
            "first": first,
            "counts_from": 0,
            "beats": to_json(run.beats(first, view.number + PRELOADED_BEATS)),
            "is_live": False,
            "interactive": True,
            "notice": notice,
        }
        members = view.beat.after.members
        return {
            "stage": script,
            "actions": [_offer(action) for action in run.actions()],
            "details": {
                topic: [list(run.details(topic, member.id)) for member in members]
                for topic in get_args(Topic)
            },
        }


def _id_of(action: Action) -> str:
    return f"{action.message} {action.text}".strip()


def _offer(action: Action) -> dict[str, object]:
    """An action without its function; `Offer` in `stage/run_widget.js`."""
    names = ("verb", "text", "member", "message", "question", "default")
    return {"id": _id_of(action)} | {name: getattr(action, name) for name in names}
