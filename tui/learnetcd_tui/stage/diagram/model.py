"""The rows of the diagram, independent of its size. They are immutable, so they can be cached."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal, NamedTuple

from learnetcd.stage import Frame
from learnetcd.stage.model import MessageKind

Party = int | str
"""The ID of a member, or the name of a client."""

Ending = Literal["arrives", "lost", "travels", "held", "doomed"]
"""The last three are for a message that is under way. A doomed one has no way to its receiver."""


class Lifeline(NamedTuple):
    """A member, and its `status`."""

    member: int
    status: str


class Backdrop(NamedTuple):
    """What is behind a row: the lifelines, and the sides of any partition."""

    lifelines: tuple[Lifeline, ...]
    sides: tuple[tuple[int, ...], ...]

    @staticmethod
    def of(frame: Frame) -> Backdrop:
        """The backdrop of the rows that follow a frame."""
        lifelines = tuple(Lifeline(member.id, member.status) for member in frame.members)
        return Backdrop(lifelines, frame.groups)

    def side_of(self, party: Party) -> tuple[int, ...]:
        """The members on this one's side of the partition; none for a client."""
        return next((side for side in self.sides if party in side), ())

    def is_cut_off(self, member: int) -> bool:
        """Whether a member's side is outnumbered by, or as large as, the others together."""
        side = self.side_of(member)
        return bool(side) and 2 * len(side) <= sum(map(len, self.sides))


class Arrow(NamedTuple):
    """One message."""

    id: str
    kind: MessageKind
    sender: Party
    receiver: Party
    label: str
    ending: Ending


class Note(NamedTuple):
    """Something that happened inside a member."""

    member: int
    text: str
    short_text: str
    """For a narrow lane. It leaves out the entry, which the log shows."""
    style: str
    element: str
    """What a caption calls its object (see `learnetcd.stage.sentence`)."""
    is_first: bool = True
    """Of several notes about one object at one moment, only the first can be filled."""


@dataclass(frozen=True, slots=True)
class Row:
    """One row. It has arrows, notes, a change of the network or a wait, or else only lifelines."""

    backdrop: Backdrop
    hop: int = 0
    """The part of its beat's animation in which it appears."""
    arrows: tuple[Arrow, ...] = ()
    repeats: int = 1
    """How many rounds of heartbeats the arrows stand for."""
    notes: tuple[Note, ...] = ()
    network: str = ""
    is_fault: bool = False
    waited_ms: int = 0

    @property
    def is_heartbeat(self) -> bool:
        """Whether it is a round of heartbeats."""
        return bool(self.arrows) and self.arrows[0].kind == "heartbeat"
