"""The swarm: a series of random runs that continues until one violates an invariant.

    run(plan_of(41))   ->  Run(steps 5231, finding None)
    run(plan_of(42))   ->  Run(steps 817, finding "G1 election safety: S1 and S3 were both elected
                           in term 4")

A run consists of a plan (`swarm_plans`) and random decisions (`random_scheduler`). The judge checks
every invariant after each step. At the end, all faults are repaired and `verdict` checks the run as
a whole. A seed produces the same run on every machine, so it is enough to reproduce a bug. Each
finding is also saved as a recording, which opens in the TUI and remains valid even if a later
version generates different plans from the same seeds.

A failed assertion in the code counts as a finding, too.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.histories.history import Witness
from learnetcd.simulator.invariants.judge import Judge
from learnetcd.simulator.recording import Recording, mark_of
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import Impossible, World
from learnetcd.verification.random_runs import verdict
from learnetcd.verification.random_runs.random_scheduler import RandomScheduler
from learnetcd.verification.random_runs.swarm_plans import Plan

ASSERTION = "assertion"
"""The name used for findings that come from a failed assertion."""


@dataclass(frozen=True, slots=True)
class SwarmFinding:
    """A finding of a random run."""

    what: str
    """The invariant ("G1 election safety") or whole-run check ("progress") that failed."""
    sentence: str
    step: int
    """The decision at which it was found."""


class Broken(Exception):
    """Ends the run with a finding."""

    def __init__(self, what: str, sentence: str) -> None:
        """Store the fields of a `SwarmFinding`."""
        super().__init__(what, sentence)
        self.what = what
        self.sentence = sentence


class Run:
    """One random run, with everything needed to record it."""

    def __init__(self, plan: Plan) -> None:
        """Build the cluster."""
        self.plan = plan
        self.setup: Setup = plan.setup()
        self.judge = Judge()
        self.world = World(self.setup, judge=self.judge)
        self.witness = Witness()
        self.world.observer = self.witness
        self.decisions: list[Decision] = []
        self.finding: SwarmFinding | None = None

    @property
    def steps(self) -> int:
        """The number of decisions executed."""
        return len(self.decisions)

    @property
    def committed(self) -> int:
        """The last committed index of the cluster."""
        return self.judge.history.end if self.judge.history is not None else 0

    def go(self) -> None:
        """Run from the first decision to the verdict."""
        try:
            self._trouble()
            self._settle()
        except Broken as broken:
            self.finding = SwarmFinding(broken.what, broken.sentence, self.steps)

    # -- the two halves -----------------------------------------------------------------------

    def _trouble(self) -> None:
        scheduler = RandomScheduler(self.plan)
        idle = 0
        while self.world.step < self.plan.steps and idle < 1_000:
            decision = scheduler.next_decision(self.world)
            if decision is None:
                idle += 1
            else:
                self._decide(decision)
        if found := verdict.stores_differ(self.world):
            raise Broken("store convergence", found)
        if self.plan.features == ("healthy",) and (found := verdict.too_many_leaders(self.judge)):
            raise Broken("progress", found)

    def _settle(self) -> None:
        world, election_ms = self.world, self.plan.election_ms
        if found := verdict.unreadable_disk(world):
            raise Broken("crash recovery", found)
        self._decide_all(verdict.mending(world))
        since = world.clients.last_id
        deadline = world.now + verdict.timeout_ms(self.plan, world)
        next_round = world.now
        last_step = world.step + verdict.MOST_STEPS
        while world.now < deadline and world.step < last_step:
            if world.now >= next_round:
                if verdict.settled(world, since):
                    break
                next_round = world.now + 2 * election_ms
                self._decide_all(verdict.caring(world))
                self._decide_all(verdict.asking(world, since))
            decision = world.next_decision()
            if decision is None:
                break
            self._decide(decision)
        self._judge_as_a_whole(since)

    def _judge_as_a_whole(self, since: int) -> None:
        if not verdict.settled(self.world, since):
            if verdict.beyond_help(self.world):
                return
            raise Broken("progress", verdict.why_not_settled(self.world, since))
        if found := verdict.stores_differ(self.world):
            raise Broken("store convergence", found)
        if found := verdict.missing_write(self.world):
            raise Broken("acknowledged writes", found)
        if found := verdict.not_linearizable(self.world, self.witness):
            raise Broken(verdict.LINEARIZABILITY, found)

    # -- deciding -----------------------------------------------------------------------------

    def _decide_all(self, decisions: Iterable[Decision]) -> None:
        for decision in list(decisions):
            self._decide(decision)

    def _decide(self, decision: Decision) -> None:
        try:
            self.world.decide(decision)
        except Impossible as impossible:
            if decision == self.world.next_decision():
                raise Broken(
                    ASSERTION, f"a scheduled decision was impossible: {impossible}"
                ) from impossible
            return  # a random decision may be impossible, and then has no effect
        except Exception as error:
            raise Broken(
                "assertion", f"at {decision.text()!r}: {type(error).__name__}: {error}"
            ) from error
        self.decisions.append(decision)
        if self.judge.violations:
            violation = self.judge.violations[0]
            raise Broken(f"{violation.invariant} {violation.title}", violation.sentence)

    # -- telling ------------------------------------------------------------------------------

    def recording(self) -> Recording:
        """The run as a recording.

        A failed assertion leaves the state partially updated, so the recording ends just before it.
        Executing the next due decision reproduces the failure.
        """
        world = self.world
        if self.finding is not None and self.finding.what == ASSERTION:
            world = World(self.setup)
            for decision in self.decisions:
                world.decide(decision)
        title = f"seed {self.plan.seed}, {', '.join(self.plan.features)}"
        if self.finding is not None:
            title += f": {self.finding.what}"
        return Recording(self.setup, tuple(self.decisions), (mark_of(world, last=True),), title)


def run(plan: Plan) -> Run:
    """Run a plan from its start to the verdict."""
    one = Run(plan)
    one.go()
    return one
