"""The outline of a step: a line for each task that ran, with the calls that are worth reading.

    1 peer handler    handle_peer() wakes the loop
    2 member's loop   advance_commit(), put(), execute() wakes the client handler, waits in run()
    3 client handler  resumes in submit(), waits in send()

Only the tiny edition runs its tasks in the simulator, so other runs have no outlines.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from learnetcd.view_model.code.view import CodeView


@dataclass(frozen=True, slots=True)
class OutlineItem:
    """One thing that a task did."""

    task: str
    """The task's number and name: `3 client handler`."""
    label: str
    sentence: str
    view: Callable[[], CodeView] = field(compare=False, repr=False)
    """Builds the code, which most items never need."""
    has_changed: bool = True
    """Whether the picture shows the members as they are after the step."""
    unsent: frozenset[str] = frozenset()
    """The IDs of the messages that the step sends only later."""

    @property
    def shows_whole_step(self) -> bool:
        """Whether the later items add nothing to the picture."""
        return self.has_changed and not self.unsent


class WaitingTask(NamedTuple):
    """A task that has not run in the step: `client handler`, `waits in submit()`."""

    task: str
    label: str


@dataclass(frozen=True, slots=True)
class TaskOutline:
    """The items of one member, task by task."""

    member: str
    items: tuple[OutlineItem, ...]
    position: int
    """That of the selected item, which at first is the one that the caption is about."""
    stops: range
    """The positions that "next call" visits. The others would repeat an earlier step."""
    waiting: tuple[WaitingTask, ...] = ()

    @property
    def selected(self) -> OutlineItem:
        """The item whose code is shown."""
        return self.items[self.position]
