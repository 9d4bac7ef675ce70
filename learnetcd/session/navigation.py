"""Navigation: the user's position in a history, and moving forward and backward.

    forward(CHANGE)     0 ------------------> 6
    back()              0 <---- 4 <---- 5 <-- 6
    crash(2) at 4       0 ----> 4 ----> 5'            a branch, "crash at 4"; the old one stays
    undo(), undo()      reverts the crash, then the step back: at 5 again

*Back* moves along the history to the previous stop. *Undo* moves along the user's own operations:
actions, steps, jumps, and changes of profile or scene. Both only change the position; no history is
ever modified or discarded. After an undo, *forward* does not repeat the undone operation, but
*redo* does.

When the cluster runs freely (`advance`), time also passes between decisions, so that timer bars
shrink smoothly. This extra time is part of the user's position, and is recorded as a `PassTime`
decision only when an action needs it.

Left out: acting on the cluster (`actions`) and viewing it (`queries`).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.session import changes
from learnetcd.session.lock import RLock, locked
from learnetcd.session.run_tree import History, Position
from learnetcd.session.views import Choice
from learnetcd.simulator import step_sizes
from learnetcd.simulator.decisions import Decision, PassTime
from learnetcd.simulator.language import conditions
from learnetcd.simulator.language.conditions import Condition
from learnetcd.simulator.step_sizes import StepSize
from learnetcd.simulator.timeline import Timeline
from learnetcd.simulator.world import World

SLICE_STEPS = 200
"""The number of decisions executed before other threads get a turn."""

MAX_UNDOS = 10_000
"""The size of the undo stack. Each item costs only a few numbers."""


class RunOutcome(NamedTuple):
    """The result of *run until* or *next change*."""

    came_true: bool
    """Whether the condition holds, or something changed."""
    sentence: str


STOPPED = RunOutcome(False, "Stopped: another view moved this session.")


class Navigation:
    """A position in one of several histories, with undo and redo."""

    def __init__(self, history: History) -> None:
        """Start with one history, at its current step."""
        self.lock = RLock()
        self._histories = [history]
        self._history_index = 0
        self._later_ms = 0
        self._follows = True
        self._undo: list[Position] = []
        self._redo: list[Position] = []
        self._before: World | None = None
        """The world before the last move. Views highlight what differs from it."""
        self._ran_to: Position | None = None
        """Where the last `advance` ended, so that one undo reverts consecutive free runs."""

    # -- where we are ---------------------------------------------------------------------------

    @property
    def _history(self) -> History:
        return self._histories[self._history_index]

    @property
    def _timeline(self) -> Timeline:
        return self._history.timeline

    @property
    def _world(self) -> World:
        return self._timeline.world

    @property
    def _position(self) -> Position:
        timeline = self._timeline
        return Position(
            self._history_index, timeline.branch, timeline.step, self._later_ms, self._follows
        )

    def _go_to(self, position: Position) -> None:
        """Go to a position, and mark what changed since the stop before it."""
        self._history_index = position.history
        timeline = self._timeline
        if timeline.branch != position.branch:
            timeline.switch(position.branch, 0)
        before = self._history.stop_before(position.step, StepSize.MESSAGE)
        if before < timeline.step:
            timeline.back(timeline.step - before)  # fast when repeated
        else:
            timeline.seek(before)
        self._before = timeline.world.fork()
        timeline.seek(position.step)
        self._later_ms, self._follows = position.later_ms, position.follows

    @contextmanager
    def _undoable_move(self, step_size: StepSize | None) -> Iterator[None]:
        """Make the block a single undoable move, and restore the position if it raises.

        If `step_size` is given, the resulting position becomes a stop for that step size.
        """
        start, before = self._position, self._world.fork()
        try:
            yield
            while step_size is not None and (decision := self._job_decision()):
                self._execute_decision(decision)
        except BaseException:
            if self._position != start:
                self._go_to(start)
            raise
        if self._position == start:
            return
        self._push_undo(start)
        if step_size is not None:
            self._before = before
            self._history.record_stop(step_size)

    def _push_undo(self, start: Position) -> None:
        self._undo.append(start)
        del self._undo[:-MAX_UNDOS]
        self._redo.clear()

    @locked
    def execute_each(self, decisions: Iterable[Decision]) -> None:
        """Execute decisions as one move. Each may be computed from the world before it."""
        with self._undoable_move(StepSize.CHANGE):
            self._later_ms, first = 0, self._timeline.step + 1
            for decision in decisions:
                self._execute_decision(decision)
            self._history.mark_free_run(first, self._timeline.step)

    # -- going forward and back -----------------------------------------------------------------

    @locked
    def forward(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Advance by one step of the given size."""
        with self._undoable_move(grain):
            self._later_ms = 0
            self._execute_all(self._plan_step(grain))

    @locked
    def next_change(self) -> RunOutcome:
        """Advance until a member's role, term, vote, disk or commit index changes.

        The result describes the change or the recorded action that occurred. If there was neither,
        it explains why and suggests what to try.
        """
        before, start_ms = changes.member_summaries(self._world), self._world.now
        follows_a_run = self._steps_ahead > 0
        with self._undoable_move(StepSize.CHANGE):
            self._later_ms = 0
            decisions, action_text = self._plan_change()
            self._execute_all(decisions)
        world = self._world
        if (
            found := changes.describe_changes(before, changes.member_summaries(world))
            or action_text
        ):
            return RunOutcome(True, found)
        if follows_a_run and not self._steps_ahead:
            return RunOutcome(False, changes.END_OF_SCRIPT_NOTICE)
        return RunOutcome(False, changes.explain_no_change(world, world.now - start_ms))

    @property
    def _steps_ahead(self) -> int:
        """The number of recorded steps ahead that going forward would follow."""
        return self._timeline.length - self._timeline.step if self._follows else 0

    def _plan_change(self) -> tuple[list[Decision], str]:
        """The decisions up to the next change or the recorded run's end, and any action's text."""
        decisions, action_text = changes.plan_next_change(self._world, self._decisions_ahead())
        return decisions[: self._steps_ahead or None], action_text

    def _plan_step(self, step_size: StepSize) -> list[Decision]:
        """The decisions for one key press. On recorded steps, they end by the next stop."""
        decisions = step_sizes.plan(self._world, step_size, self._decisions_ahead())
        step, length = self._timeline.step, self._timeline.length
        if self._follows and step < length:
            del decisions[self._history.stop_after(step, step_size) - step :]
        return decisions

    @locked
    def back(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Go back to the previous stop of that grain."""
        self.seek(self._history.stop_before(self._timeline.step, grain))

    @locked
    def seek(self, step: int) -> None:
        """Go to any step of this branch."""
        timeline = self._timeline
        if not 0 <= step <= timeline.length:
            raise UserError(
                f"There is no step {step}: this branch has steps 0 to {timeline.length}."
            )
        with self._undoable_move(None):
            self._go_to(Position(self._history_index, timeline.branch, step))

    @locked
    def undo(self) -> None:
        """Undo the last move. Nothing is lost, and `redo` restores it."""
        if not self._undo:
            raise UserError("There is nothing to undo.")
        self._redo.append(self._position)
        self._go_to(self._undo.pop())
        # Going forward must not repeat the undone move; only `redo` does that.
        self._follows = False

    @locked
    def redo(self) -> None:
        """Redo the last undone move."""
        if not self._redo:
            raise UserError("There is nothing to redo.")
        self._undo.append(self._position)
        self._go_to(self._redo.pop())

    @locked
    def choose(self, choice: Choice | Decision) -> None:
        """Execute exactly this decision next."""
        decision = choice.decision if isinstance(choice, Choice) else choice
        if not isinstance(decision, Decision):
            raise UserError("Select one of the events that can happen next.")
        with self._undoable_move(StepSize.CHANGE):
            self._later_ms = 0
            self._execute_decision(decision)

    def run_until(self, condition_text: str, limit_ms: int = 60_000) -> RunOutcome:
        """Run until a condition holds, for at most `limit_ms` of cluster time.

        For example: `S2 leads or time 3 s`, `S1.term > 3 and not leader` (`language.conditions`).

        Other threads can run between slices. If one of them moves the session, the run stops.
        """
        with self.lock:
            condition = conditions.parse_for_world(self._world, condition_text)
        return self._run_to(condition, limit_ms)

    @locked
    def holds(self, condition_text: str) -> bool:
        """Evaluate a condition at the current position, without advancing."""
        return conditions.parse_for_world(self._world, condition_text).holds(self._world)

    def _run_to(self, condition: Condition, limit_ms: int) -> RunOutcome:
        with self.lock:
            start, before, until = self._position, self._world.fork(), self._world.now + limit_ms
            self._later_ms = 0
            here = self._position
        while True:
            with self.lock:
                if self._position != here:
                    return STOPPED
                ended = self._run_slice(condition, until)
                here = self._position
                if ended is not None:
                    self._history.record_stop(StepSize.CHANGE)
                    if here != start:
                        self._push_undo(start)
                        self._before = before
                    return ended

    def _run_slice(self, condition: Condition, until: int) -> RunOutcome | None:
        """Run one slice; None if the run is not over."""
        first = self._timeline.step + 1
        for _ in range(SLICE_STEPS):
            world = self._world
            if condition.holds(world):
                self._history.mark_free_run(first, self._timeline.step)
                return RunOutcome(
                    True, f"{condition.text}: true at {world.now:,} ms, step {world.step}."
                )
            decision = self._next_decision()
            if decision is None or world.now >= until:
                self._history.mark_free_run(first, self._timeline.step)
                why_ended = (
                    "nothing more can happen"
                    if decision is None
                    else ("the time limit was reached")
                )
                return RunOutcome(
                    False, f"{condition.text}: not true at {world.now:,} ms; {why_ended}."
                )
            self._execute_decision(decision)
        self._history.mark_free_run(first, self._timeline.step)
        self._history.narrator.landmarks()  # computed per slice to keep the next view fast
        return None

    @locked
    def advance(self, ms: int) -> None:
        """Run the cluster for `ms` of its time. One undo reverts all consecutive calls.

        Time also passes between decisions, but is not recorded until something happens.
        """
        start, before = self._position, self._world.fork()
        until = self._world.now + self._later_ms + ms
        first = self._timeline.step + 1
        for _ in range(SLICE_STEPS):
            due = self._next_due()
            if due is None or due[0] > until:
                self._later_ms = max(0, until - self._world.now)
                break
            self._later_ms = 0
            self._execute_decision(due[1])
        self._history.mark_free_run(first, self._timeline.step)
        if self._timeline.step >= first:
            self._before = before
        if start != self._ran_to:
            self._push_undo(start)
        self._ran_to = self._position

    def _next_decision(self) -> Decision | None:
        """The next recorded decision, or else the one that is due first."""
        ahead = next(iter(self._decisions_ahead()), None)
        return ahead or self._job_decision() or self._world.next_decision()

    def _job_decision(self) -> Decision | None:
        """What a job of the prompt does now, such as renewing its lease, unless steps lie ahead."""
        jobs = self._history.jobs
        return jobs.wanted_decision(self._history) if jobs and not self._steps_ahead else None

    def _next_due(self) -> tuple[int, Decision] | None:
        """The next decision and its time. A recorded user action is due immediately."""
        decision = self._next_decision()
        if decision is None:
            return None
        for due in self._world.choices():
            if due.decision == decision:
                return due.at, decision
        return (decision.ms if isinstance(decision, PassTime) else self._world.now), decision

    def _decisions_ahead(self) -> Iterator[Decision]:
        """The recorded decisions ahead, if they are to be followed."""
        timeline = self._timeline
        steps = range(timeline.step + 1, timeline.length + 1) if self._follows else ()
        return (timeline.decision(step) for step in steps)

    def _execute_all(self, decisions: list[Decision]) -> None:
        for decision in decisions:
            self._execute_decision(decision)

    def _execute_decision(self, decision: Decision, verb: str = "") -> None:
        """Execute one decision. `verb` names the action that it belongs to."""
        self._record_decision(decision, verb)

    def _record_decision(self, decision: Decision, verb: str, tried: World | None = None) -> None:
        """Record a decision. If it starts a branch, name the branch after the action."""
        timeline = self._timeline
        branch, step = timeline.branch, timeline.step
        timeline.decide(decision, tried)
        if timeline.branch != branch:
            name = f"{verb or decision.text().split(' ')[0]} at {step}"
            self._history.rename(timeline.branch, self._unique_branch_name(name))
        if timeline.step == timeline.length:
            self._follows = True

    # -- names of branches ----------------------------------------------------------------------

    def _branch_lengths(self, *histories: History) -> frozenset[tuple[str, int]]:
        """The branches of these histories, or of all, with their lengths."""
        return frozenset(
            (branch.name, branch.length)
            for history in histories or self._histories
            for branch in history.timeline.branches()
        )

    def _unique_branch_name(self, wanted: str) -> str:
        """Return `wanted`, with a number appended if that name is taken."""
        taken, name, number = {branch for branch, _ in self._branch_lengths()}, wanted, 1
        while name in taken:
            number += 1
            name = f"{wanted} ({number})"
        return name
