"""What a recording holds besides commands and requests: the things that no store ever sees."""

from dataclasses import dataclass
from functools import cached_property

from learnetcd.tiny_judge.recording import Incident, Record

NAMES = ("m1", "m2", "m3")
QUORUM = 2


@dataclass(frozen=True)
class Members(Incident):
    """The members that run from now on."""

    up: list[str]
    leader: str = ""

    @property
    def can_commit(self) -> bool:
        """A leader that has lost its quorum takes a few seconds to notice."""
        return bool(self.leader) and len(self.up) >= QUORUM


@dataclass(frozen=True)
class Stall(Incident):
    """A request that waits at a member, or has failed there."""

    request: str
    member: str
    actor: str
    stack: list[str]
    """The `await`s that it is in, outermost first, each as `FILE:FUNCTION:TEXT`."""
    ticket: int = 0
    """If a store executes this write after all, its `Record` has the same ticket."""
    error: str = ""
    """Empty while it waits."""

    @cached_property
    def record(self) -> Record:
        """The request, as a store would get it."""
        return Record(self.request, actor=self.actor)

    def is_in(self, function: str) -> bool:
        """Whether it was last seen waiting in a function."""
        return any(f":{function}:" in frame for frame in self.stack)
