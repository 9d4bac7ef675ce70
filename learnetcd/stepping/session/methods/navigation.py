"""Moving through a session's run: forward, back, and between branches."""

from collections.abc import Iterable

from learnetcd.errors import UserError
from learnetcd.stepping.session import branching, free_run
from learnetcd.stepping.session.comparison import Comparison
from learnetcd.stepping.session.free_run import RunOutcome
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.methods.state import SessionState
from learnetcd.stepping.session.run_tree import Position
from learnetcd.stepping.session.views import BranchView, Choice
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language import conditions
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util.progress import checkpoint


class NavigationMethods(SessionState):
    """The methods that change the position."""

    # -- stepping ---------------------------------------------------------------------------------

    @property
    def steps_ahead(self) -> int:
        """The number of recorded steps that going forward would repeat."""
        return self._cursor.steps_ahead

    @locked
    def forward(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Advance by one step of the given size."""
        start = self._timeline.step
        with self._stepper.move(grain):
            self._cursor.later_ms = 0
            self._stepper.execute_all(self._stepper.plan_step(grain))
        if grain <= StepSize.MESSAGE:
            self._cursor.mark_single_step(start)

    @property
    def is_single_stepping(self) -> bool:
        """Whether the last move went forward or back by at most one message."""
        return self._cursor.is_single_stepping

    @locked
    def next_change(self) -> RunOutcome:
        """Advance until a member's role, term, vote, disk or commit index changes.

        The result describes the change or the recorded action that occurred. If there was neither,
        it explains why and suggests what to try.
        """
        return free_run.run_to_next_change(self._stepper)

    def run_until(self, condition_text: str, limit_ms: int = 60_000) -> RunOutcome:
        """Run until a condition holds, for at most `limit_ms` of cluster time.

        For example: `S2 leads or time 3 s`, `S1.term > 3 and not leader` (`language.conditions`).

        Other threads can run between slices. If one of them moves the session, the run stops.
        """
        with self.lock:
            condition = conditions.parse_for_world(self._world, condition_text)
        return free_run.run_until(self._stepper, self.lock, condition, limit_ms)

    @locked
    def advance(self, ms: int) -> None:
        """Run the cluster for `ms` of its time. One undo reverts all consecutive calls."""
        free_run.advance(self._stepper, ms)

    @locked
    def choose(self, choice: Choice | Decision) -> None:
        """Execute exactly this step of the simulator next."""
        decision = choice.decision if isinstance(choice, Choice) else choice
        if not isinstance(decision, Decision):
            raise UserError("Select one of the events that can happen next.")
        self.execute([decision])

    @locked
    def execute(self, decisions: Iterable[Decision], *, yields_to_jobs: bool = False) -> None:
        """Execute some steps as one move, which `back` or `undo` takes back as a whole.

        With `yields_to_jobs`, it ends early if a job of the prompt acts, as to renew a lease.
        """
        with self._stepper.move(StepSize.CHANGE):
            self._cursor.later_ms = 0
            if yields_to_jobs:
                decisions = self._stepper.until_a_job_acts(decisions)
            self._stepper.execute_all(decisions)

    @locked
    def execute_each(self, decisions: Iterable[Decision]) -> None:
        """Execute steps as one move. Each may be computed from the world before it."""
        with self._stepper.move(StepSize.CHANGE):
            self._cursor.later_ms = 0
            first = self._timeline.step + 1
            for decision in decisions:
                checkpoint("Running the cluster", self._timeline.step)
                self._stepper.execute(decision)
            self.history.mark_free_run(first, self._timeline.step)

    @locked
    def back(self, grain: StepSize = StepSize.MESSAGE) -> None:
        """Go back to the previous stop of that grain."""
        self.seek(self.history.stop_before(self._timeline.step, grain))
        self._cursor.is_single_stepping = grain <= StepSize.MESSAGE

    @locked
    def seek(self, step: int) -> None:
        """Go to any step of this branch."""
        timeline = self._timeline
        if not 0 <= step <= timeline.length:
            raise UserError(
                f"There is no step {step}: this branch has steps 0 to {timeline.length}."
            )
        with self._cursor.move():
            self._cursor.go_to(Position(self._cursor.history_index, timeline.branch, step))

    @locked
    def undo(self, *, resumes: bool = False) -> None:
        """Undo the last move. Nothing is lost, and `redo` restores it.

        With `resumes`, going forward follows the recorded steps that the move had left. An
        undone action is then left on another branch, where no `seek` can reach it.
        """
        self._cursor.undo(resumes=resumes)

    @locked
    def redo(self) -> None:
        """Redo the last undone move."""
        self._cursor.redo()

    @property
    def can_undo(self) -> bool:
        """Whether there is a move to undo."""
        return bool(self._cursor.undo_stack)

    @property
    def can_redo(self) -> bool:
        """Whether there is an undone move."""
        return bool(self._cursor.redo_stack)

    # -- branches ---------------------------------------------------------------------------------

    @locked
    def branches(self) -> tuple[BranchView, ...]:
        """All branches, of all histories."""
        return branching.branch_views(self._cursor)

    @locked
    def switch(self, name: str) -> None:
        """Switch to another branch, at the current step if it has one and otherwise at its end.

        For a branch of another scene or profile, return to the step where the user left it.
        """
        branching.switch(self._cursor, name)

    @locked
    def rename_branch(self, old: str, new: str) -> None:
        """Rename a branch."""
        branching.rename(self._cursor, old, new)

    @locked
    def copy_branch(self, name: str) -> Timeline:
        """An independent timeline that has only this branch, and is at its end."""
        return branching.copy_branch(self._cursor, name)

    @locked
    def compare(self, left: str, right: str) -> Comparison:
        """Two branches side by side, with the first difference."""
        return branching.compare(self._cursor, left, right)

    @locked
    def set_profile(self, name: str) -> None:
        """Restart the scene with another profile, keeping the current run as a branch."""
        branching.set_profile(self._cursor, name)
