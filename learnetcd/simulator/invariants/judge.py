"""The judge, which observes each step of a run and tracks which invariants still hold.

    judge = Judge()
    judge.after_start(0, member)                   # for each member, also after a restart
    judge.after_step(17, member, input, effects)   # -> the violations caused by this step
    judge.after_crash(18, 2)
    judge.violations                               # () while all is well

Drivers call the judge after each input to a member. It is a pure observer: it raises no exceptions,
modifies no member, and costs the same at the millionth step as at the first. A violation is a
value, so users can inspect the faulty state and step backward to see how it arose.

Once an invariant has been violated, it is not checked again. After two leaders in one term,
everything else fails too, and the first violation is the instructive one.

Left out: properties of a whole run, such as equal stores at the end, linearizable responses, or a
leader within a given number of timeouts. See the package docstring.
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
from learnetcd.simulator.invariants.titles import title_of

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
"""The per-member invariants, L1 to L11. They fail immediately, long before a client notices."""

ALL = GLOBAL + LOCAL

PANIC = "P1"
"""The id of a violation that a member's own assertion found."""


@fast_dataclass(frozen=True, slots=True)
class Described:
    """A description of an invariant, for display."""

    id: str
    name: str
    sentence: str
    citation: str

    @property
    def title(self) -> str:
        """The name for display."""
        return title_of(self.name)


def catalogue() -> tuple[Described, ...]:
    """Descriptions of all invariants, G1 to L11."""
    return tuple(Described(kind.id, kind.name, kind.sentence, kind.citation) for kind in ALL)


class Judge:
    """All invariants and their ghost state, for one run."""

    def __init__(self, *, local: bool = True) -> None:
        """With `local=False`, check only the invariants of the whole cluster."""
        kinds = ALL if local else GLOBAL
        self.invariants: list[Invariant] = [kind() for kind in kinds]
        self._own = set(range(len(kinds)))
        """The positions of the invariants that are not shared with a fork."""
        self.violations: tuple[Violation, ...] = ()
        """The first violation of each invariant that was broken, in order."""
        self.history: History | None = None
        """None before the first start."""
        self.disks: dict[int, KnownDisk] = {}
        """What is durable at each member that was ever started."""
        self._own_disks: set[int] = set()
        """The members whose known disks no fork of this judge shares."""
        self._pictures: dict[int, Picture] = {}
        """The state of each running member after its latest step."""
        self._woken_by: dict[int, list[int]] = {}
        """A cache from aspects to the positions of the triggered invariants. Forks share it."""

    # -- what drivers report -------------------------------------------------------------------

    def after_start(self, at: int, member: Member) -> tuple[Violation, ...]:
        """Report that a member started from its disk, for the first time or after a crash."""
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
        """Report a member's input and effects, and return the violations that the step caused.

        `at` is the driver's step number. The judge does not need access to the disks, because the
        effects and `WalSynced` determine what is durable.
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
        """Report that a member crashed, losing everything except its disk."""
        self._pictures.pop(member, None)
        for place, one in enumerate(self.invariants):
            if type(one).crashed is not Invariant.crashed:  # the others need no copy
                self._owned(place).crashed(member)

    def after_panic(self, at: int, member: int, found: str) -> None:
        """Record a member's failed assertion as a violation."""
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
        """Return a writable invariant, copying it first if it is shared with a fork."""
        if place not in self._own:
            self.invariants[place] = self.invariants[place].fork()
            self._own.add(place)
        return self.invariants[place]

    # -- inspection ----------------------------------------------------------------------------

    @property
    def safe(self) -> int:
        """How many invariants hold so far."""
        return sum(self.violation(one.id) is None for one in self.invariants)

    def violation(self, invariant: str) -> Violation | None:
        """The first violation of the invariant with this id, or None."""
        return next((one for one in self.violations if one.invariant == invariant), None)

    def checked(self, invariant: str) -> int:
        """How often the invariant of that id was checked."""
        return next((one.checked for one in self.invariants if one.id == invariant), 0)

    def fork(self) -> Judge:
        """Return an independent judge with the same history."""
        copy = Judge.__new__(Judge)
        # Most steps trigger few invariants, so each is copied lazily, before its next check.
        copy.invariants = self.invariants.copy()
        self._own, copy._own = set(), set()
        copy._woken_by = self._woken_by
        copy.violations = self.violations
        copy.history = None if self.history is None else self.history.fork()
        copy.disks = self.disks.copy()
        self._own_disks, copy._own_disks = set(), set()
        copy._pictures = self._pictures.copy()
        return copy
