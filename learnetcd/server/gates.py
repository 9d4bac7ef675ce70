"""Gates: the points at which a running member can be stopped and looked at.

    due        a timer has run out                      | the member is not told yet
    received   a request has arrived                    | the member is not told yet
    proposed   its entry is in the log, in memory       | it is not written yet
    written    the entry was handed to the disk         | no sync is requested yet
    synced     the disk has it                          | the member is not told yet
    sent       a message has left                       | the next effect waits
    delivered  another member's message has arrived     | the member is not told yet
    committed  a quorum has the entry                   | the member does not apply it yet
    applied    the store has its effect                 | no client is answered yet
    answered   a client was answered                    | the next effect waits

Each name but the first is a moment in the life of a write, and its gate stands right after that
moment. The moments differ: a crash between two of them has another result for each pair. Five gates
hold back the inputs of a member (due, received, synced, delivered, committed). While these are
held, nothing happens to it.

    gates.synced.hold()               a client writes: its entry is on the disk, and it waits
    gates.synced.let_one_through()    one step further
    gates.synced.release()            everything that waits goes on, in order of arrival

An open gate costs one look at `held`. At a held gate the next action waits as a function, not as a
task, so the order of actions is the same whether a gate is held or not. The holder sees what each
waiting action is about, and may let a certain one through.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from dataclasses import field

from learnetcd.fast_dataclass import fast_dataclass

Action = Callable[[], None]


@fast_dataclass(frozen=True, slots=True, eq=False)
class Waiting:
    """An action that waits at a gate. Two equal ones are still two."""

    action: Action
    """Called when the gate lets it through."""
    about: object = None
    """The subject: a message, a request, a synced batch ..."""


@fast_dataclass(slots=True)
class Gate:
    """One gate."""

    name: str
    held: bool = False
    waiting: deque[Waiting] = field(default_factory=deque)
    """In order of arrival."""

    def hold(self) -> None:
        """Let nothing through from now on."""
        self.held = True

    def release(self) -> None:
        """Open the gate, and let everything through that waits."""
        self.held = False
        while self.waiting and not self.held:
            self.waiting.popleft().action()

    def let_one_through(self) -> bool:
        """Let only the first waiting action through; False if none waits."""
        if not self.waiting:
            return False
        self.let_through(self.waiting[0])
        return True

    def let_through(self, waiting: Waiting) -> None:
        """Let this action through, even if others wait before it."""
        self.waiting.remove(waiting)
        waiting.action()

    def then(self, action: Action, about: object = None) -> None:
        """Do this behind the gate: now if it is open, else when it opens."""
        if self.held:
            self.waiting.append(Waiting(action, about))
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
        """All gates are open."""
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
