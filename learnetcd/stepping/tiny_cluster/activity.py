"""What a member's tasks do in one step: their calls, and where one task hands over to another."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from trio.lowlevel import Task

from learnetcd.stepping.code_view import Call

Verb = Literal["runs", "resumes", "wakes", "unblocks", "starts", "awaits", "waits"]
"""A task "waits" in its innermost call, and each call around that one "awaits" its result."""


@dataclass(frozen=True, slots=True)
class TaskEvent:
    """Something that a task does in a call."""

    task: Task
    call: Call
    verb: Verb = "runs"
    line: int = 0
    other: Task | None = None
    """The task that it wakes, unblocks or starts."""
    is_in_worker: bool = False
    """Whether a worker thread does it on behalf of the task."""


@dataclass
class Activity:
    """The events of one member in one step."""

    events: list[TaskEvent] = field(default_factory=list)
    calls: dict[Call, None] = field(default_factory=dict)
    """The calls that have begun or resumed, in order."""

    def add(self, event: TaskEvent) -> None:
        """Record an event."""
        self.events.append(event)
        self.calls[event.call] = None
