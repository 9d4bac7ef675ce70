"""A meter: what one candidate or leader has counted toward a majority.

    S2 counts copies of x=1   S2  S1 | (S3)   2 of 3: committed

It has only what its owner has heard, so a copy whose acknowledgment is in flight does not count.
`facts.meters` builds and words them.
"""

from typing import Literal

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.labels import width_in_cells

MeterKind = Literal["votes", "commit", "read"]


@fast_dataclass(frozen=True, slots=True)
class Meter:
    """A count toward a majority: of votes, of an entry's copies, or of a read's confirmations."""

    kind: MeterKind
    owner: int
    """The candidate or leader that counts."""
    slots: int
    """The number of voting members."""
    needed: int
    """The majority mark comes after this many slots."""
    yes: tuple[int, ...]
    """The members that the owner has counted, the owner first."""
    no: tuple[int, ...]
    reached: bool
    """The election is won, the entry is committed, or the read may proceed."""
    text: str
    """The result: `2 of 3: elected`, `1 of 3: needs 1 more`."""
    index: int = 0
    """The log index that a commit meter counts."""
    group: str = ""
    """"old" or "new" for the two meters of a joint configuration, which are reached together."""
    heading: str = ""
    """Who counts what: `S2 counts copies of x=1`."""
    wordings: tuple[str, ...] = ()
    """Forms of the heading and the result in one line. A view shows the first that fits."""
    term: int = 0
    """The term of the election, or of the leader that counts copies; otherwise 0."""
    saving: tuple[int, ...] = ()
    """The members whose vote or copy cannot count until their fsync returns."""
    coming: tuple[int, ...] = ()
    """The members whose confirmation is in flight. Its kind of message does not tell."""
    is_split: bool = False
    """Whether all have voted, and neither its owner nor a rival has a majority."""
    voters: tuple[int, ...] = ()
    """The members of its slots; empty without an owner."""
    verdict: str = ""
    """The result without the count: `elected`, `needs 1 more`."""

    @property
    def id(self) -> str:
        """Its ID as an element. The two meters of a joint configuration share it."""
        return f"meter-{self.kind}-{self.owner}"

    @property
    def is_decided(self) -> bool:
        """Whether it has reached a majority, or has too many rejections to reach one."""
        return self.reached or self.slots - len(self.no) < self.needed

    def wording(self, length: float) -> str:
        """The first wording that has at most `length` characters, or the shortest."""
        wordings = self.wordings or (self.text,)
        return next((text for text in wordings if width_in_cells(text) <= length), wordings[-1])
