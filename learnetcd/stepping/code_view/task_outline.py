"""The outline of a step: a line for each task that ran, with the calls that are worth reading.

    1 peer handler    handle_peer() wakes #2
    2 member's loop   advance_commit(), put(), execute() wakes #3, waits in run()
    3 client handler  resumes in submit(), waits in send()

Only the tiny edition runs its tasks in the simulator, so other runs have no outlines.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from learnetcd.stepping.code_view.view import CodeView


@dataclass(frozen=True, slots=True)
class OutlineItem:
    """One thing that a task did."""

    task: str
    """The task's number and name: `3 client handler`."""
    label: str
    sentence: str
    view: Callable[[], CodeView] = field(compare=False, repr=False)
    """Builds the code, which most items never need."""


@dataclass(frozen=True, slots=True)
class TaskOutline:
    """The items of one member, task by task."""

    items: tuple[OutlineItem, ...]
    position: int
    """That of the selected item, which at first is the one that the caption is about."""

    @property
    def selected(self) -> OutlineItem:
        """The item whose code is shown."""
        return self.items[self.position]
