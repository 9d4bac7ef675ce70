"""The notebook widget in which a reader edits the tiny edition's Raft, and runs it again."""

from collections.abc import Callable
from typing import Any

from learnetcd.views.figures.svg import Markup
from learnetcd.views.widgets.base import Widget
from learnetcd.views.widgets.scripts import module
from learnetcd.views.widgets.still import HasStill, sentence
from learnetcd.views.widgets.styles import style_sheet


class RaftEditor(HasStill, Widget):
    """Passes the requests of `player/raft_editor.js` to Python."""

    _esm = module("player/raft_editor.js")
    _css = style_sheet()

    def __init__(self, handle_request: Callable[[dict[str, Any]], dict[str, object]]) -> None:
        """Open the editor. `handle_request` returns the reply to each of its requests."""
        super().__init__()
        self._handle_request = handle_request
        self.on_msg(self._receive)

    def still(self) -> list[Markup]:
        """Only a heading, because the edits are in the learner's folder."""
        return [sentence("The editor of `raft.py`")]

    def _receive(self, _widget: object, request: dict[str, Any], _buffers: object) -> None:
        if "raft" not in request:  # not one of the editor's requests
            return
        try:
            reply = self._handle_request(request)
        except OSError as error:
            reply = {"error": str(error)}
        self.send(reply | {"id": request["id"]})
