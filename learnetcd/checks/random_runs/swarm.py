"""The swarm: a series of random runs that continues until one violates an invariant.

    run(draw_plan(41))   ->  SwarmRun(steps 5231, finding None)
    run(draw_plan(42))   ->  SwarmRun(steps 817, finding "G1 election safety: S1 and S3 were both
                                      elected in term 4")

A run consists of a plan (`swarm_plans`) and random decisions (`random_scheduler`). The judge checks
every invariant after each step, and `monitor` checks leases and quorums. At the end, all faults are
repaired, and `verdict` and `watchers` check the run as a whole. A seed produces the same run on
every machine, so it is enough to reproduce a bug. Each finding is also saved as a recording, which
opens in the TUI and remains valid even if a later version generates different plans from the seeds.

A failed assertion in the code counts as a finding, too.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from learnetcd.checks.random_runs import verdict, watchers
from learnetcd.checks.random_runs.monitor import Monitor
from learnetcd.checks.random_runs.random_scheduler import RandomScheduler
from learnetcd.checks.random_runs.swarm_plans import SwarmPlan
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.member.inputs import Input
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.histories.history import ApplyRecorder
from learnetcd.stepping.simulator.invariants.checker import InvariantChecker
from learnetcd.stepping.simulator.recording import Recording, make_checkpoint
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World

ASSERTION = "assertion"
"""The name used for findings that come from a failed assertion."""

MAX_IDLE = 1_000
"""How often the scheduler may have no decision to offer before the faults end early."""


@dataclass(frozen=True, slots=True)
class SwarmFinding:
    """A finding of a random run."""

    check: str
    """The invariant ("G1 election safety") or whole-run check ("progress") that failed."""
    sentence: str
    step: int
    """The decision at which it was found."""


class CheckFailedError(Exception):
    """Ends the run. Its arguments are the `check` and the `sentence` of a `SwarmFinding`."""


class SwarmRun:
    """One random run, with everything needed to record it."""

    def __init__(self, plan: SwarmPlan) -> None:
        self.plan = plan
        self.setup: Setup = plan.setup()
        self.checker = InvariantChecker()
        self.world = World(self.setup, judge=self.checker)
        self.recorder = ApplyRecorder()
        self.world.observer = self._observe
        self.monitor: Monitor | None = None
        if plan.is_monitored:
            self.monitor = Monitor(self.world)
            self.world.set_tracer(self.monitor.after_trace_event)
        self.decisions: list[Decision] = []
        self.finding: SwarmFinding | None = None

    @property
    def steps(self) -> int:
        """The number of decisions executed."""
        return len(self.decisions)

    @property
    def committed(self) -> int:
        """The last committed index of the cluster."""
        return self.checker.history.end if self.checker.history is not None else 0

    def execute(self) -> None:
        """Run from the first decision to the verdict."""
        try:
            self._run_with_faults()
            self._settle()
        except CheckFailedError as error:
            check, sentence = error.args
            self.finding = SwarmFinding(check, sentence, self.steps)

    def _observe(self, world: World, member: int, input: Input, effects: list[Effect]) -> None:
        self.recorder(world, member, input, effects)
        if self.monitor is not None:
            self.monitor.after_input(member, input, effects)

    # -- the two halves -----------------------------------------------------------------------

    def _run_with_faults(self) -> None:
        """Execute random decisions for as many steps as the plan says."""
        scheduler = RandomScheduler(self.plan)
        idle = 0
        while self.world.step < self.plan.steps and idle < MAX_IDLE:
            decision = scheduler.next_decision(self.world)
            if decision is None:
                idle += 1
            else:
                self._execute_decision(decision)
        if problem := verdict.check_stores_equal(self.world):
            raise CheckFailedError("store convergence", problem)
        is_fault_free = self.plan.features == ("healthy",)
        if is_fault_free and (problem := verdict.check_leader_count(self.checker)):
            raise CheckFailedError("progress", problem)

    def _settle(self) -> None:
        """Repair all faults, let the cluster recover, and check the result."""
        if problem := verdict.check_disks_readable(self.world):
            raise CheckFailedError("crash recovery", problem)
        self._execute_decisions(verdict.repair_faults(self.world))
        last_request_id = self.world.clients.last_id
        self._run_until_settled(since=last_request_id)
        self._run_final_checks(since=last_request_id)
        if self.monitor is None:
            return
        if verdict.is_settled(self.world, last_request_id):
            self._run_until_expired()
        if problem := watchers.check_events(self.world, self.monitor):
            raise CheckFailedError("watch history", problem)

    def _run_until_expired(self) -> None:
        """Run until all leases and TTLs have ended, which they must, because nobody renews them."""
        world = self.world
        timeout_ms = verdict.expiry_timeout_ms(self.plan, world)
        deadline = world.now + timeout_ms
        while unexpired := verdict.find_unexpired(world):
            if verdict.is_unrecoverable(world, self.checker):
                return
            if world.now > deadline:
                sentence = f"{unexpired} has not expired after {timeout_ms} ms without any fault"
                raise CheckFailedError("missed expiry", sentence)
            # A membership change may have been in flight.
            self._execute_decisions(verdict.reconcile_members(world))
            self._execute_decisions(verdict.submit_first_writes(world))
            self._run_for(2 * self.plan.election_ms)

    def _run_for(self, duration_ms: int) -> None:
        end = self.world.now + duration_ms
        for _ in range(verdict.MAX_STEPS):
            if self.world.now >= end:
                return
            decision = self.world.next_decision()
            if decision is None:
                break
            self._execute_decision(decision)
        raise CheckFailedError("progress", f"time has stopped at {self.world.now} ms")

    def _run_until_settled(self, since: int) -> None:
        """Run until a write after the request `since` reaches all members, or time is up."""
        world = self.world
        deadline = world.now + verdict.timeout_ms(self.plan, world)
        next_round = world.now
        last_step = world.step + verdict.MAX_STEPS
        while world.now < deadline and world.step < last_step:
            if world.now >= next_round:
                if verdict.is_settled(world, since):
                    break
                next_round = world.now + 2 * self.plan.election_ms
                members = world.member_ids
                self._execute_decisions(verdict.reconcile_members(world))
                if world.member_ids != members:  # a new member has the whole log to copy
                    deadline = world.now + verdict.timeout_ms(self.plan, world)
                self._execute_decisions(verdict.submit_final_writes(world, since))
            decision = world.next_decision()
            if decision is None:
                break
            self._execute_decision(decision)

    def _run_final_checks(self, since: int) -> None:
        if not verdict.is_settled(self.world, since):
            if verdict.is_unrecoverable(self.world, self.checker):
                return
            raise CheckFailedError("progress", verdict.describe_unsettled(self.world, since))
        if problem := verdict.check_stores_equal(self.world):
            raise CheckFailedError("store convergence", problem)
        if problem := verdict.check_acknowledged_writes(self.world):
            raise CheckFailedError("acknowledged writes", problem)
        if problem := verdict.check_linearizability(self.world, self.recorder):
            raise CheckFailedError(verdict.LINEARIZABILITY, problem)

    # -- deciding -----------------------------------------------------------------------------

    def _execute_decisions(self, decisions: Iterable[Decision]) -> None:
        for decision in list(decisions):  # generate them all before the first changes the world
            self._execute_decision(decision)

    def _execute_decision(self, decision: Decision) -> None:
        try:
            self.world.decide(decision)
        except ImpossibleDecisionError as rejection:
            if decision == self.world.next_decision():
                raise CheckFailedError(
                    ASSERTION, f"a scheduled decision was impossible: {rejection}"
                ) from rejection
            return  # a random decision may be impossible, and then has no effect
        except Exception as error:
            raise CheckFailedError(
                ASSERTION, f"at {decision.text()!r}: {type(error).__name__}: {error}"
            ) from error
        self.decisions.append(decision)
        if self.checker.violations:
            violation = self.checker.violations[0]
            raise CheckFailedError(f"{violation.invariant} {violation.title}", violation.sentence)
        if self.monitor is not None:
            self.monitor.after_decision(decision)
            if self.monitor.finding is not None:
                raise CheckFailedError(*self.monitor.finding)

    # -- recording ----------------------------------------------------------------------------

    def recording(self) -> Recording:
        """The run as a recording.

        A failed assertion leaves the state partially updated, so the recording ends just before it.
        Executing the next due decision reproduces the failure.
        """
        world = self.world
        if self.finding is not None and self.finding.check == ASSERTION:
            world = World(self.setup)
            for decision in self.decisions:
                world.decide(decision)
        title = f"seed {self.plan.seed}, {', '.join(self.plan.features)}"
        if self.finding is not None:
            title += f": {self.finding.check}"
        return Recording(
            self.setup, tuple(self.decisions), (make_checkpoint(world, last=True),), title
        )


def run(plan: SwarmPlan) -> SwarmRun:
    """Run a plan from its start to the verdict."""
    swarm_run = SwarmRun(plan)
    swarm_run.execute()
    return swarm_run
