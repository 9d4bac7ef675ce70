"""Gates: the points at which a running member can be paused and inspected.

    due        a timer has expired                       | the member does not know yet
    received   a request has arrived                     | the member does not know yet
    proposed   its entry is in the in-memory log         | it is not written yet
    written    the entry is in the WAL's buffer          | no sync has been requested yet
    synced     the entry is durable                      | the member does not know yet
    sent       a message was sent                        | the next effect is waiting
    delivered  a peer's message has arrived              | the member does not know yet
    committed  a quorum has the entry                    | it is not applied yet
    applied    the store has been updated                | no response has been sent yet
    answered   a response was sent                       | the next effect is waiting

Every gate except the first comes immediately after one stage of the write path. The stages are
worth distinguishing because a crash has a different outcome after each one. Five gates hold back a
member's inputs (due, received, synced, delivered, committed); while they are all held, the member
is frozen.

    gates.synced.hold()               a client writes: its entry is on disk, and it waits
    gates.synced.release_first()      advance by one step
    gates.synced.release()            run all waiting actions, in order of arrival

An open gate costs only a check of `held`. A held gate queues the next action as a function rather
than a task, so actions run in the same order whether or not it is held. The holder can inspect each
waiting action's subject and release a specific one.
"""

from collections import deque
from collections.abc import Callable
from dataclasses import field

from learnetcd.util.fast_dataclass import fast_dataclass

Action = Callable[[], None]


@fast_dataclass(frozen=True, slots=True, eq=False)
class WaitingAction:
    """An action waiting at a gate. Instances are compared by identity."""

    action: Action
    """Called when the gate lets it through."""
    subject: object = None
    """The subject: a message, a request, a synced batch ..."""


@fast_dataclass(slots=True)
class Gate:
    """One gate."""

    name: str
    held: bool = False
    waiting: deque[WaitingAction] = field(default_factory=deque)
    """In order of arrival."""

    def hold(self) -> None:
        """Close the gate."""
        self.held = True

    def release(self) -> None:
        """Open the gate and run all waiting actions."""
        self.held = False
        while self.waiting and not self.held:
            self.waiting.popleft().action()

    def release_first(self) -> bool:
        """Run only the first waiting action. Return False if there is none."""
        if not self.waiting:
            return False
        self.release_action(self.waiting[0])
        return True

    def release_action(self, waiting: WaitingAction) -> None:
        """Run this action, even if others are ahead of it."""
        self.waiting.remove(waiting)
        waiting.action()

    def run_or_queue(self, action: Action, subject: object = None) -> None:
        """Run an action now if the gate is open, or queue it until the gate opens."""
        if self.held:
            self.waiting.append(WaitingAction(action, subject))
        else:
            action()


class Gates:
    """All gates of one member."""

    __slots__ = (
        "answered",
        "applied",
        "committed",
        "delivered",
        "due",
        "proposed",
        "received",
        "sent",
        "synced",
        "written",
    )

    def __init__(self) -> None:
        self.due = Gate("due")
        self.received = Gate("received")
        self.proposed = Gate("proposed")
        self.written = Gate("written")
        self.synced = Gate("synced")
        self.sent = Gate("sent")
        self.delivered = Gate("delivered")
        self.committed = Gate("committed")
        self.applied = Gate("applied")
        self.answered = Gate("answered")
