"""What goes into a run of a system, and what comes out: faults, events and a verdict."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from math import inf
from typing import Literal, NamedTuple

type Verb = Literal["kill", "pause", "cut", "resume", "heal", "lose", "compact"]
"""`resume` also restarts what was killed, and `lose` loses the response to a request."""

type Kind = Literal[
    "start",
    "print",
    "request",
    "response",
    "notice",
    "call",
    "result",
    "exit",
    "fault",
    "expiry",
    "election",
]
"""A `request` is about to go to etcd, and a `call` to the outside, which gives it a `result`.

A `notice` is what a watch delivers.
"""

ENDINGS: dict[Verb, Verb] = {"kill": "resume", "pause": "resume", "cut": "heal"}
LEADER = "etcd's leader"
"""As a fault's target: whichever member leads at the time."""


class Fault(NamedTuple):
    """Something that happens to a program or a member, once a certain event has occurred."""

    verb: Verb
    target: str
    after: str
    """How that event's text begins. Unlike a time, it means the same on any cluster."""
    occurrence: int = 1
    delay_s: float = 0
    lasts_s: float = inf
    is_users: bool = False
    """Once a user has acted on a target, the other faults leave it alone."""
    insists: bool = False
    """It strikes even then, as a use's fault did in the saved runs of version 1."""


class Place(NamedTuple):
    """A line of a system's own code."""

    path: str
    line: int


@dataclass(frozen=True, slots=True)
class Event:
    """One thing that has happened."""

    kind: Kind
    actor: str
    text: str
    """A sentence, without its full stop."""
    label: str = ""
    """The same in a word or two."""
    outcome: str = ""
    """What etcd or the outside has responded, just as briefly."""
    has_failed: bool = False
    is_routine: bool = False
    """A fault can strike here, but a story leaves it out."""
    is_write: bool = False
    is_serializable: bool = False
    """Whether it is a read that a lagging member may answer."""
    intent: str = ""
    """What its actor is about to do, if it is a `request` or a `call`."""
    fault: Fault | None = None
    time_s: float = 0
    place: Place | None = None

    @property
    def action(self) -> str:
        """The text without the actor's name."""
        return self.text.removeprefix(f"{self.actor} ")

    @property
    def opening(self) -> str:
        """How the text begins in every run, even if a key or an argument is random."""
        if self.kind in ("response", "print"):
            return f"{self.actor} {self.action.partition(' ')[0]}"
        return re.split(r"[(,]", self.text)[0]


def about_to(kind: Kind, name: str, intent: str, label: str = "") -> Event:
    """The last moment at which a fault can prevent a request or a call."""
    return Event(kind, name, f"{name} is about to {intent}", label, is_routine=True, intent=intent)


def missed_writes(events: Sequence[Event]) -> list[int]:
    """The positions of the writes that a program or a member may have missed through a fault."""
    suffering: set[str] = set()
    positions = []
    for at, event in enumerate(events):
        if event.fault and event.fault.verb in ENDINGS:
            suffering.add(event.actor)
        elif event.fault and event.fault.verb in ENDINGS.values():
            suffering.discard(event.actor)
        elif event.is_write and not event.has_failed and suffering:
            positions.append(at)
    return positions


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether a system has kept its guarantees in one run."""

    held: bool | None
    """None if nothing had failed, but etcd was not available for the final guarantee."""
    guarantee: str
    observed: str
    """What happened, as a sentence without its full stop."""
    place: Place | None = None
    """The line that has failed."""
    is_final: bool = False
    """Whether it is the final guarantee that has failed."""

    def __str__(self) -> str:
        """Format the verdict as two sentences."""
        word = {True: "KEPT", False: "BROKEN", None: "NOT CHECKED"}[self.held]
        return f"{word}: {self.guarantee}. {self.observed}."
