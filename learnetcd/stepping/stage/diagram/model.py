"""The rows of the diagram, independent of its size. They are immutable, so they can be cached.

A *mark* is what the user can select: an arrow, a note or a divider. It has the ID of an occurrence.
"""

from __future__ import annotations

from typing import Literal, NamedTuple

from learnetcd.stepping.labels import Label
from learnetcd.stepping.stage.diagram.backdrop import Backdrop
from learnetcd.stepping.stage.model import MessageKind
from learnetcd.stepping.stage.occurrences import ChangeKind, Party

Ending = Literal["arrives", "lost", "bends", "travels", "held", "doomed"]
"""With "bends", it continues on a later row. A doomed message has no way to its receiver."""

UNDER_WAY = ("travels", "held", "doomed")

Origin = Literal["dot", "track", "sent earlier", "duplicate"]
"""Where an arrow begins. With the last two, it has no dot, and says this instead."""

Tone = Literal["plain", "vote", "leader", "entry", "committed", "fault"]


class Track(NamedTuple):
    """The column in which a bent arrow runs downward: beside its receiver, toward its sender."""

    message: str
    sender: Party
    receiver: Party
    number: int
    """0 is the nearest to the receiver."""


class Arrow(NamedTuple):
    """A message, or one of the two horizontal parts of a bent one."""

    id: str
    step: int
    kind: MessageKind
    sender: Party
    receiver: Party
    label: str
    ending: Ending
    origin: Origin = "dot"
    track: Track | None = None
    repeats: int = 1
    """How many idle heartbeats it stands for. The ID and the step are those of one of them."""
    was_held: bool = False
    sent_at_ms: int = 0

    @property
    def remark(self) -> str:
        """What follows its label: `×4`, `(sent earlier)`; usually nothing."""
        parts = []
        if self.repeats > 1:
            parts.append(f"×{self.repeats}")
        if self.origin in ("sent earlier", "duplicate"):
            parts.append(f"({self.origin})")
        elif self.was_held and self.origin == "track":
            parts.append("(held)")
        elif self.ending == "doomed":
            parts.append("(blocked)")
        return " ".join(parts)

    @property
    def short_remark(self) -> str:
        """The same for a narrow lane."""
        if self.repeats > 1:
            return f"×{self.repeats}"
        return {"sent earlier": "(earlier)", "duplicate": "(copy)"}.get(self.origin, self.remark)


class Note(NamedTuple):
    """Something that happened inside a member or a client: `saves` `x=1`."""

    id: str
    step: int
    kind: ChangeKind
    party: Party
    words: str
    object: str
    """It may be the user's text, so views must escape it and fit it."""
    short_text: str
    """For a lane that has no room for the object."""
    tone: Tone
    element: str
    """What a caption calls its object (see `learnetcd.stepping.stage.sentence`)."""

    @property
    def text(self) -> str:
        """All of it."""
        return Label(self.words, " ", self.object) if self.object else self.words


class Divider(NamedTuple):
    """A change of the network, across all lifelines."""

    id: str
    step: int
    text: str
    is_fault: bool


Mark = Arrow | Note | Divider


class DiagramRow(NamedTuple):
    """One row. It has marks of one class, or a wait, or else only lifelines."""

    backdrop: Backdrop
    step: int = 0
    """The latest step that it shows."""
    marks: tuple[Mark, ...] = ()
    waited_ms: int = 0
    tracks: tuple[Track, ...] = ()
    """The bent arrows that pass through it, or end in it."""
