"""What a member's tasks do in one step: their calls, and where one task hands over to another."""

from dataclasses import dataclass, field
from inspect import currentframe
from traceback import walk_stack
from typing import Literal

from trio.lowlevel import Task, current_task

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.code import Call, call_of

Verb = Literal["runs", "resumes", "wakes", "unblocks", "starts", "sends", "waits"]


@fast_dataclass(frozen=True, slots=True)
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
    sent: dict[int, TaskEvent] = field(default_factory=dict)
    """The event that has sent each packet, by the packet's number."""

    def add(self, event: TaskEvent) -> None:
        """Record an event."""
        self.events.append(event)
        self.calls[event.call] = None

    def add_send(self, packet_number: int) -> None:
        """Record that the running line sends a packet, unless its call is not being recorded."""
        for frame, line in walk_stack(currentframe()):
            # A whole member's transport only adds an envelope to what its caller sends.
            if (call := call_of(frame)) and call.qualified_name != "Transport.send":
                event = self.sent[packet_number] = TaskEvent(current_task(), call, "sends", line)
                self.add(event)
                return
