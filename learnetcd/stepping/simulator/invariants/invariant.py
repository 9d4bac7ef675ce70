"""The base class for invariants: properties of the cluster that must hold after every step.

    class ElectionSafety(Invariant):
        id, name = "G1", "election safety"
        sentence = "At most one leader is elected in each term."
        citation = "Raft §5.2, Figure 3"
        triggers = ROLE                   # check only when a member's role changes

        leaders: Chunks[int]              # ghost state: the leader of each term so far

        def check(self, step) -> str:     # "" if it holds, otherwise a description

A predicate over a single state is not enough, because checking "at most one leader per term,
*ever*" requires the earlier leaders. An invariant keeps such history as *ghost state*, which exists
only for the judge. No member reads it, and the run would be the same without it.

Each step changes very little, so an invariant declares which aspects of a step trigger it.
Invariants that are not triggered cost nothing, however many there are.

Source: Raft Figure 3 for five of the properties. Ghost state corresponds to the history variables
in Raft's TLA+ specification (`elections`, `allLogs`).
"""

import re
from abc import ABC, abstractmethod
from dataclasses import field
from typing import TYPE_CHECKING, Any, ClassVar, Self

from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.invariants.titles import title_of
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.invariants.step import Step


@fast_dataclass(frozen=True, slots=True)
class Finding:
    """What a check returns in place of a sentence, if it can also say what that means."""

    sentence: str
    consequence: str
    """A headline in plain words: `Two leaders were elected in term 2`."""


@fast_dataclass(frozen=True, slots=True)
class Violation:
    """An invariant violation: what was found, where and when."""

    invariant: str
    """Its ID, such as "G1"."""
    name: str
    """The invariant's stable name. Display `title` instead."""
    sentence: str
    """What was found, in one sentence."""
    member: int
    """The member whose step broke it."""
    at: int
    """The step of the run, as the driver counts."""
    consequence: str = field(default="", compare=False)
    """See `Finding`; empty if the check has stated none."""

    @property
    def title(self) -> str:
        """The invariant's name for display."""
        return title_of(self.name)

    def __str__(self) -> str:
        """The sentence, with the member's name in place of "it"."""
        name = member_name(self.member)
        if self.sentence.startswith("it "):
            return name + self.sentence.removeprefix("it")
        if self.sentence.startswith("its "):
            return f"{name}'s{self.sentence.removeprefix('its')}"
        has_name = re.search(r"\bS\d", self.sentence)
        return self.sentence if has_name else f"{name}: {self.sentence}"


class Invariant(ABC):
    """One property, the code that checks it, and the ghost state that the check needs.

    Instance attributes are the ghost state. `fork` requires them to be numbers, immutable values,
    dicts of those, or `Chunks` or a `SortedMap` for state that grows with the run.
    """

    id: ClassVar[str]
    """G1 to G9 are about the whole cluster, L1 to L11 about the steps of one member."""
    name: ClassVar[str]
    """The stable name that files and programs compare. `titles` has the name for display."""
    sentence: ClassVar[str]
    """What must hold."""
    citation: ClassVar[str]
    """Where it comes from."""
    triggers: ClassVar[int]
    """The aspects of a step (see `step`) that can violate it or affect its ghost state."""

    def __init__(self) -> None:
        self.checked = 0
        """How often it was checked."""

    @abstractmethod
    def check(self, step: Step) -> Finding | str:
        """Return a description of the violation, or "" if the invariant holds."""

    def handle_crash(self, member: int) -> None:  # noqa: B027  # most have nothing to forget
        """Discard the ghost state for a member that crashed."""

    def fork(self) -> Self:
        """Return a copy with independent ghost state, suitable for storing in a frame."""
        copy = self.__class__.__new__(self.__class__)
        for name, ghost in self.__dict__.items():
            setattr(copy, name, fork_ghost_state(ghost))
        return copy


def fork_ghost_state(ghost: Any) -> Any:  # noqa: ANN401  # what comes in goes out
    """Copy a piece of ghost state for a fork, unless it is immutable."""
    if isinstance(ghost, Chunks | SortedMap):
        return ghost.fork()
    return ghost.copy() if isinstance(ghost, dict) else ghost
