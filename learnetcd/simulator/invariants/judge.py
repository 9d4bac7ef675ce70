"""The judge: it watches a run, step by step, and says which invariants still hold.

    judge = Judge()
    judge.after_start(0, member)                   # for each member, also after a restart
    judge.after_step(17, member, input, effects)   # -> the violations that this step brought
    judge.after_crash(18, 2)
    judge.violations                               # () while all is well

Drivers call it after each input to a member. It only watches: it raises nothing, changes nothing,
and costs the same in the first step and in the millionth. A violation is a value, so that a reader
can look at the broken state, step back from it, and see how it came about.

An invariant that was broken once is not checked again: after two leaders in one term all the rest
breaks as well, and the first sentence is the one to learn from.

Left out: what only a whole run can show (stores equal at the end, answers linearizable, a leader
within so many timeouts). See the package's essay.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from learnetcd.core.member.effects import Effect
from learnetcd.core.member.inputs import Input
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.invariants.commits import (
    CommittedIsDurable,
    LeaderCompleteness,
    OwnTermCommit,
    StateMachineSafety,
    VerifiedCommit,
)
from learnetcd.simulator.invariants.disk import KnownDisk
from learnetcd.simulator.invariants.elections import (
    ElectionSafety,
    MonotonicTerms,
    OneVote,
    SteadyVote,
)
from learnetcd.simulator.invariants.history import History
from learnetcd.simulator.invariants.invariant import Invariant, Violation
from learnetcd.simulator.invariants.logs import DurableLog, LeaderAppendOnly, LogMatching
from learnetcd.simulator.invariants.membership import ConfigurationFollowsLog, OneChangeAtATime
from learnetcd.simulator.invariants.promises import (
    AcknowledgementsAreDurable,
    MemoryMatchesDisk,
    VotesAreDurable,
)
from learnetcd.simulator.invariants.reads import FreshReads
from learnetcd.simulator.invariants.step import (
    BEFORE_THE_START,
    STARTED,
    Picture,
    Step,
    aspects_of,
    picture,
)
from learnetcd.simulator.invariants.stores import CompleteWatches, SameContent

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member

GLOBAL: tuple[type[Invariant], ...] = (
    ElectionSafety,
    MonotonicTerms,
    LogMatching,
    StateMachineSafety,
    LeaderCompleteness,
    CommittedIsDurable,
    OneVote,
    FreshReads,
    SameContent,
)
"""The invariants of the whole cluster: G1 to G9."""

LOCAL: tuple[type[Invariant], ...] = (
    OwnTermCommit,
    VotesAreDurable,
    AcknowledgementsAreDurable,
    DurableLog,
    SteadyVote,
    LeaderAppendOnly,
    OneChangeAtATime,
    MemoryMatchesDisk,
    VerifiedCommit,
    ConfigurationFollowsLog,
    CompleteWatches,
)
"""The rules for each member, L1 to L11: they break at once, long before a client notices."""

ALL = GLOBAL + LOCAL

PANIC = "P1"
"""The id of a violation that a member's own assertion found."""


@fast_dataclass(frozen=True, slots=True)
class Described:
    """An invariant in words, for display."""

    id: str
    name: str
    sentence: str
    citation: str


def catalogue() -> tuple[Described, ...]:
    """All invariants in words, G1 to L11."""
    return tuple(Described(kind.id, kind.name, kind.sentence, kind.citation) for kind in ALL)


class Judge:
    """All invariants with their ghosts, for one run."""

    def __init__(self, *, local: bool = True) -> None:
        """With `local=False`, check only the invariants of the whole cluster."""
        kinds = ALL if local else GLOBAL
        self.invariants: list[Invariant] = [kind() for kind in kinds]
        self._own = set(range(len(kinds)))
        """The places of the invariants that no fork of this judge shares."""
        self.violations: tuple[Violation, ...] = ()
        """The first violation of each invariant that was broken, in order."""
        self.history: History | None = None
        """None before the first start."""
        self.disks: dict[int, KnownDisk] = {}
        """What is durable at each member that was ever started."""
        self._own_disks: set[int] = set()
        """The members whose known disks no fork of this judge shares."""
        self._pictures: dict[int, Picture] = {}
        """The living members after their last step."""
        self._woken_by: dict[int, list[int]] = {}
        """By aspects: the places of the invariants to wake. Filled on demand, also by forks."""

    # -- what drivers report -------------------------------------------------------------------

    def after_start(self, at: int, member: Member) -> tuple[Violation, ...]:
        """A member was made from what its disk holds, for the first time or after a crash."""
        raft = member.raft
        disk_before = self.disks.get(member.id)
        self.disks[member.id] = KnownDisk(raft)
        if self.history is None:
            self.history = History(raft.log.applied_index, raft.configuration)
        after = picture(raft)
        self._pictures[member.id] = after
        step = Step(member, None, BEFORE_THE_START, after, self.disks, self.history)
        step.disk_before = disk_before
        step.aspects = STARTED
        self.history.commit(raft.log)
        return self._judge(at, step)

    def after_step(
        self, at: int, member: Member, input: Input, effects: Sequence[Effect]
    ) -> tuple[Violation, ...]:
        """A member was fed an input and gave these effects: the violations that this step brought.

        `at` is the driver's number for the step. The judge needs no disk: the effects and
        `WalSynced` tell what each disk holds for sure.
        """
        raft = member.raft
        if member.id not in self._own_disks:
            self.disks[member.id] = self.disks[member.id].fork()
            self._own_disks.add(member.id)
        before = self._pictures[member.id]
        after = picture(raft)
        assert self.history is not None, f"member {member.id} was never reported as started"
        step = Step(member, input, before, after, self.disks, self.history)
        step.aspects = aspects_of(step, effects)
        if not step.aspects:
            return ()
        self._pictures[member.id] = after
        if after.commit_index > self.history.end:
            self.history.commit(raft.log)
        return self._judge(at, step)

    def after_crash(self, at: int, member: int) -> None:
        """A member lost everything but its disk."""
        self._pictures.pop(member, None)
        for place, one in enumerate(self.invariants):
            if type(one).crashed is not Invariant.crashed:  # the others need no copy
                self._owned(place).crashed(member)

    def after_panic(self, at: int, member: int, found: str) -> None:
        """A member's own assertion failed: that counts as a violation, too."""
        if self.violation(PANIC) is None:
            self.violations += (Violation(PANIC, "possible states", found, member, at),)

    # -- judging -------------------------------------------------------------------------------

    def _judge(self, at: int, step: Step) -> tuple[Violation, ...]:
        found: list[Violation] = []
        for place in self._woken(step.aspects):
            invariant = self._owned(place)
            if sentence := invariant.check(step):
                kind = type(invariant)
                found.append(Violation(kind.id, kind.name, sentence, step.id, at))
        if found:
            self.violations += tuple(found)
            self._woken_by = {}
        return tuple(found)

    def _woken(self, aspects: int) -> list[int]:
        woken = self._woken_by.get(aspects)
        if woken is None:
            broken = {violation.invariant for violation in self.violations}
            woken = self._woken_by[aspects] = [
                place
                for place, one in enumerate(self.invariants)
                if one.wakes & aspects and one.id not in broken
            ]
        return woken

    def _owned(self, place: int) -> Invariant:
        """An invariant that may be asked: a copy, if a fork of this judge holds it, too."""
        if place not in self._own:
            self.invariants[place] = self.invariants[place].fork()
            self._own.add(place)
        return self.invariants[place]

    # -- looking -------------------------------------------------------------------------------

    @property
    def safe(self) -> int:
        """How many invariants hold so far."""
        return sum(self.violation(one.id) is None for one in self.invariants)

    def violation(self, invariant: str) -> Violation | None:
        """How the invariant of that id was broken, if it was."""
        return next((one for one in self.violations if one.invariant == invariant), None)

    def checked(self, invariant: str) -> int:
        """How often the invariant of that id was checked."""
        return next((one.checked for one in self.invariants if one.id == invariant), 0)

    def fork(self) -> Judge:
        """A judge that remembers the same run and goes its own way from here."""
        copy = Judge.__new__(Judge)
        # Most steps wake few of them, so an invariant is copied only before its next check.
        copy.invariants = self.invariants.copy()
        self._own, copy._own = set(), set()
        copy._woken_by = self._woken_by
        copy.violations = self.violations
        copy.history = None if self.history is None else self.history.fork()
        copy.disks = self.disks.copy()
        self._own_disks, copy._own_disks = set(), set()
        copy._pictures = self._pictures.copy()
        return copy
