"""The notebook widget in which a reader edits the tiny edition's Raft, and runs it again."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from uuid import uuid4

import anywidget
import traitlets

from learnetcd.widgets.scripts import module
from learnetcd.widgets.styles import style_sheet


class RaftEditor(anywidget.AnyWidget):
    """Passes the requests of `stage/raft_editor.js` to Python."""

    _esm = module("stage/raft_editor.js")
    _css = style_sheet()
    _comm_id = traitlets.Unicode().tag(sync=True)
    """Lets the browser find Jupyter's model of this widget (`stage/kernel.js`)."""

    def __init__(self, handle_request: Callable[[dict[str, Any]], dict[str, object]]) -> None:
        """`handle_request` returns the reply to a request."""
        comm_id = uuid4().hex
        super().__init__(model_id=comm_id, _comm_id=comm_id)
        self._handle_request = handle_request
        self.on_msg(self._receive)

    def _receive(self, _widget: object, request: dict[str, Any], _buffers: object) -> None:
        if "raft" not in request:
            return
        try:
            reply = self._handle_request(request)
        except OSError as error:
            reply = {"error": str(error)}
        self.send(reply | {"id": request["id"]})
