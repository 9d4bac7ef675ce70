"""What a recording holds besides commands and requests: the things that no store ever sees."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Incident, Item, Record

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

    def is_in(self, *calls: str) -> bool:
        """Whether it was last seen waiting for one of these."""
        return any(f"{call}(" in frame for call in calls for frame in self.stack)

    @property
    def is_read(self) -> bool:
        """A txn without writes waits as a read does."""
        return isinstance(self.record.message, api.Range) or self.is_in("catch_up")

    @property
    def may_be_stored(self) -> bool:
        """Whether it is a write that its member may have proposed."""
        return not (self.is_read or self.is_in("wait_for_leader", "queue.send"))


def members_after(items: Sequence[Item]) -> Members:
    """The latest state."""
    return next((one for one in reversed(items) if isinstance(one, Members)), Members(list(NAMES)))
