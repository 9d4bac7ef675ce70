"""The judge, which observes each step of a run and tracks which invariants still hold.

    judge = InvariantChecker()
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

from collections.abc import Sequence
from typing import TYPE_CHECKING

from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.member.inputs import Input
from learnetcd.stepping.simulator.invariants.commits import (
    CommittedIsDurable,
    LeaderCompleteness,
    OwnTermCommit,
    StateMachineSafety,
    VerifiedCommit,
)
from learnetcd.stepping.simulator.invariants.disk import ShadowDisk
from learnetcd.stepping.simulator.invariants.durability import (
    AcknowledgementsAreDurable,
    MemoryMatchesDisk,
    VotesAreDurable,
)
from learnetcd.stepping.simulator.invariants.elections import (
    ElectionSafety,
    MonotonicTerms,
    OneVotePerTerm,
    VoteStability,
)
from learnetcd.stepping.simulator.invariants.history import History
from learnetcd.stepping.simulator.invariants.invariant import Finding, Invariant, Violation
from learnetcd.stepping.simulator.invariants.logs import DurableLog, LeaderAppendOnly, LogMatching
from learnetcd.stepping.simulator.invariants.membership import (
    ConfigurationFollowsLog,
    OneChangeAtATime,
)
from learnetcd.stepping.simulator.invariants.reads import LinearizableReads
from learnetcd.stepping.simulator.invariants.step import (
    INITIAL_SUMMARY,
    STARTED,
    RaftSummary,
    Step,
    classify_step,
    summarize_raft,
)
from learnetcd.stepping.simulator.invariants.stores import CompleteWatches, StoreConsistency
from learnetcd.stepping.simulator.invariants.titles import title_of
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member

GLOBAL: tuple[type[Invariant], ...] = (
    ElectionSafety,
    MonotonicTerms,
    LogMatching,
    StateMachineSafety,
    LeaderCompleteness,
    CommittedIsDurable,
    OneVotePerTerm,
    LinearizableReads,
    StoreConsistency,
)
"""The invariants of the whole cluster: G1 to G9."""

LOCAL: tuple[type[Invariant], ...] = (
    OwnTermCommit,
    VotesAreDurable,
    AcknowledgementsAreDurable,
    DurableLog,
    VoteStability,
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
class InvariantInfo:
    """A description of an invariant, for display."""

    id: str
    name: str
    sentence: str
    citation: str

    @property
    def title(self) -> str:
        """The name for display."""
        return title_of(self.name)


def catalogue() -> tuple[InvariantInfo, ...]:
    """Descriptions of all invariants, G1 to L11."""
    return tuple(InvariantInfo(kind.id, kind.name, kind.sentence, kind.citation) for kind in ALL)


class InvariantChecker:
    """All invariants and their ghost state, for one run."""

    def __init__(self, *, local: bool = True) -> None:
        """With `local=False`, check only the invariants of the whole cluster."""
        kinds = ALL if local else GLOBAL
        self.invariants: list[Invariant] = [kind() for kind in kinds]
        self._unshared = set(range(len(kinds)))
        """The positions of the invariants that are not shared with a fork."""
        self.violations: tuple[Violation, ...] = ()
        """The first violation of each invariant that was broken, in order."""
        self.is_suspended = False
        """Set once an operator has replaced a member's data, which voids Raft's guarantees."""
        self.history: History | None = None
        """None before the first start."""
        self.disks: dict[int, ShadowDisk] = {}
        """What is durable at each member that was ever started."""
        self._unshared_disks: set[int] = set()
        """The members whose shadow disks no fork of this judge shares."""
        self._summaries: dict[int, RaftSummary] = {}
        """The state of each running member after its latest step."""
        self._triggered_by: dict[int, list[int]] = {}
        """A cache from aspects to the positions of the triggered invariants. Forks share it."""

    # -- what drivers report -------------------------------------------------------------------

    def after_start(self, at: int, member: Member) -> tuple[Violation, ...]:
        """Report that a member started from its disk, for the first time or after a crash."""
        if self.is_suspended:
            return ()
        raft = member.raft
        disk_before = self.disks.get(member.id)
        self.disks[member.id] = ShadowDisk(raft)
        if self.history is None:
            self.history = History(raft.log.applied_index, raft.configuration)
        after = summarize_raft(raft)
        self._summaries[member.id] = after
        step = Step(member, None, INITIAL_SUMMARY, after, self.disks, self.history)
        step.disk_before = disk_before
        step.aspects = STARTED
        self.history.commit(raft.log)
        return self._check_step(at, step)

    def after_step(
        self, at: int, member: Member, input: Input, effects: Sequence[Effect]
    ) -> tuple[Violation, ...]:
        """Report a member's input and effects, and return the violations that the step caused.

        `at` is the driver's step number. The judge does not need access to the disks, because the
        effects and `WalSynced` determine what is durable.
        """
        if self.is_suspended:
            return ()
        raft = member.raft
        if member.id not in self._unshared_disks:
            self.disks[member.id] = self.disks[member.id].fork()
            self._unshared_disks.add(member.id)
        before = self._summaries[member.id]
        after = summarize_raft(raft)
        assert self.history is not None, f"member {member.id} was never reported as started"
        step = Step(member, input, before, after, self.disks, self.history)
        step.aspects = classify_step(step, effects)
        if not step.aspects:
            return ()
        self._summaries[member.id] = after
        if after.commit_index > self.history.end:
            self.history.commit(raft.log)
        return self._check_step(at, step)

    def after_crash(self, at: int, member: int) -> None:
        """Report that a member crashed, losing everything except its disk."""
        self._summaries.pop(member, None)
        for position, invariant in enumerate(self.invariants):
            # Skip the invariants that do not override `handle_crash`, which saves copying them.
            if type(invariant).handle_crash is not Invariant.handle_crash:
                self._writable_invariant(position).handle_crash(member)

    def after_panic(self, at: int, member: int, found: str) -> None:
        """Record a member's failed assertion as a violation."""
        if self.violation(PANIC) is None and not self.is_suspended:
            self.violations += (Violation(PANIC, "possible states", found, member, at),)

    # -- judging -------------------------------------------------------------------------------

    def _check_step(self, at: int, step: Step) -> tuple[Violation, ...]:
        violations: list[Violation] = []
        for position in self._triggered_invariant_indexes(step.aspects):
            invariant = self._writable_invariant(position)
            if result := invariant.check(step):
                kind = type(invariant)
                found = Finding(result, "") if isinstance(result, str) else result
                violations.append(
                    Violation(kind.id, kind.name, found.sentence, step.id, at, found.consequence)
                )
        if violations:
            self.violations += tuple(violations)
            self._triggered_by = {}  # the cached lists include the invariants just violated
        return tuple(violations)

    def _triggered_invariant_indexes(self, aspects: int) -> list[int]:
        """The positions of the invariants that these aspects trigger and that still hold."""
        positions = self._triggered_by.get(aspects)
        if positions is None:
            broken = {violation.invariant for violation in self.violations}
            positions = self._triggered_by[aspects] = [
                position
                for position, invariant in enumerate(self.invariants)
                if invariant.triggers & aspects and invariant.id not in broken
            ]
        return positions

    def _writable_invariant(self, position: int) -> Invariant:
        """Return a writable invariant, copying it first if it is shared with a fork."""
        if position not in self._unshared:
            self.invariants[position] = self.invariants[position].fork()
            self._unshared.add(position)
        return self.invariants[position]

    # -- inspection ----------------------------------------------------------------------------

    @property
    def holding_count(self) -> int:
        """How many invariants hold so far."""
        return sum(self.violation(invariant.id) is None for invariant in self.invariants)

    def violation(self, invariant: str) -> Violation | None:
        """The first violation of the invariant with this id, or None."""
        for violation in self.violations:
            if violation.invariant == invariant:
                return violation
        return None

    def check_count(self, invariant: str) -> int:
        """How often the invariant with this id was checked."""
        for candidate in self.invariants:
            if candidate.id == invariant:
                return candidate.checked
        return 0

    def fork(self) -> InvariantChecker:
        """Return an independent judge with the same history."""
        copy = InvariantChecker.__new__(InvariantChecker)
        # Most steps trigger few invariants, so each is copied lazily, before its next check.
        copy.invariants = self.invariants.copy()
        self._unshared = set()
        copy._unshared = set()
        copy._triggered_by = self._triggered_by
        copy.violations = self.violations
        copy.is_suspended = self.is_suspended
        copy.history = None if self.history is None else self.history.fork()
        copy.disks = self.disks.copy()
        self._unshared_disks = set()
        copy._unshared_disks = set()
        copy._summaries = self._summaries.copy()
        return copy
