"""What the pane tells the application about its rows.

Textual evaluates a handler's annotations, so these must be loaded even while the pane is not.
"""

from dataclasses import dataclass

from textual.message import Message

from learnetcd.view_model.target import Target


@dataclass
class RowSelected(Message):
    """The user highlighted a row."""

    target: Target


@dataclass
class RowActivated(Message):
    """The user pressed Enter on a row, or clicked on it again."""

    target: Target
