"""The rows of the diagram, independent of its size. They are immutable, so they can be cached.

A *mark* is what the user can select: an arrow, a note or a divider. It has the ID of an occurrence.
"""

from typing import Literal, NamedTuple

from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model.occurrences import (
    NO_CONTENT,
    ChangeKind,
    Content,
    MessageKind,
    Party,
)

Ending = Literal["arrives", "lost", "travels", "held", "doomed"]
"""A doomed message has no way to its receiver."""

UNDER_WAY = ("travels", "held", "doomed")

Origin = Literal["dot", "late", "duplicate"]
"""With the last two, its sender did not send it on this row, so its dot is hollow."""

Tone = Literal["plain", "vote", "leader", "entry", "committed", "fault"]


class Arrow(NamedTuple):
    """A message."""

    id: str
    step: int
    kind: MessageKind
    sender: Party
    receiver: Party
    label: str
    ending: Ending
    origin: Origin = "dot"
    delay: str = ""
    """Why it is late: `held`, `sent before S1 crashed`. Empty if it cannot arrive anyway."""
    repeats: int = 1
    """How many idle heartbeats it stands for. The ID and the step are those of one of them."""
    sent_at_ms: int = 0
    obstacle: str = "blocked"
    """Why it cannot arrive, if it is doomed."""
    content: Content = NO_CONTENT
    is_lost_at_once: bool = False
    """Whether it is lost as it leaves. It has then never been drawn as doomed."""

    @property
    def remark(self) -> str:
        """What follows its label: `×4`, `(blocked)`; usually nothing."""
        if self.repeats > 1:
            return f"×{self.repeats}"
        if self.origin == "duplicate":
            return "(copy)"
        return f"({self.obstacle})" if self.ending == "doomed" or self.is_lost_at_once else ""

    def with_ending(self, ending: Ending) -> Arrow:
        """The arrow with its fate."""
        delay = self.delay if ending in ("arrives", "travels") else ""
        return self._replace(ending=ending, delay=delay)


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
    """What a caption calls its object (see `learnetcd.view_model.model.sentence`)."""

    @property
    def text(self) -> str:
        """All of it."""
        return Label(self.words, " ", self.object) if self.object else self.words


class Divider(NamedTuple):
    """A change of the network, across all lifelines."""

    id: str
    step: int
    change: str
    is_fault: bool
    heals: bool = False
    """Whether some link works again."""
    remark: str = ""
    """What the change has led to, if no row shows that."""

    @property
    def text(self) -> str:
        """The change, with the remark in parentheses."""
        return f"{self.change} ({self.remark})" if self.remark else self.change


Mark = Arrow | Note | Divider


class DiagramRow(NamedTuple):
    """One row. It has marks of one class, or a wait, or else only lifelines."""

    backdrop: Backdrop
    step: int = 0
    """The latest step that it shows."""
    marks: tuple[Mark, ...] = ()
    waited_ms: int = 0

    @property
    def arrows(self) -> list[Arrow]:
        """Its messages."""
        return [mark for mark in self.marks if isinstance(mark, Arrow)]

    @property
    def delay(self) -> str:
        """Why its arrows are late. They share a row only if they share that."""
        return next((arrow.delay for arrow in self.arrows), "")
