"""The goal of an exercise on the stage, which grades the run whenever it has changed."""

from __future__ import annotations

from collections.abc import Callable

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views.run import GoalStatus
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.util.text import count
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.run_grader import grade_run, matching_initial_run


class ExerciseGoal:
    """Grades one session's run, and saves each solution that is shorter than the last one."""

    def __init__(
        self,
        chapter: Chapter,
        exercise: MakeIt | BreakIt,
        session: Session,
        save: Callable[[ExerciseResult, Session], str],
    ) -> None:
        """`save` stores a solution, and returns a warning if it could not."""
        self._chapter = chapter
        self._exercise = exercise
        self._session = session
        self._save = save
        self._run = Run(session.history.timeline.setup, ())
        self._best: ExerciseResult | None = None
        self._status: GoalStatus | None = None
        self._earlier: dict[int, GoalStatus] = {}
        """The status at earlier steps of that run."""

    def __call__(self) -> GoalStatus:
        """Grade the run, save it if it is the best so far, and return the goal's status.

        A goal stays reached when the learner goes back or plays on.
        """
        timeline = self._session.history.timeline
        status = self._grade(tuple(timeline.decisions()))
        if status.is_reached or timeline.step == len(self._run.decisions):
            return status
        if timeline.step not in self._earlier:
            self._earlier[timeline.step] = self._feedback_at(timeline.step) or status
        return self._earlier[timeline.step]

    def _feedback_at(self, step: int) -> GoalStatus | None:
        """What is missing at a step to which the learner has gone back, if anything is."""
        opening = matching_initial_run(self._chapter, self._exercise, self._run)
        run = Run(self._run.setup, self._run.decisions[: max(step, len(opening.decisions))])
        result = grade_run(self._chapter, self._exercise, run)
        if result.passed:
            return None
        return GoalStatus(self._exercise.title, False, self._progress(result, run))

    def _grade(self, decisions: tuple[Decision, ...]) -> GoalStatus:
        if self._status and decisions == self._run.decisions:
            return self._status
        self._replay(decisions)
        self._earlier.clear()
        result = grade_run(self._chapter, self._exercise, self._run)
        title = self._exercise.title
        if result.passed and self._is_shortest(result):
            self._best = result
            warning = self._save(result, self._session)
            self._status = GoalStatus(title, True, f"{result.sentence} {warning}".strip())
        elif self._status is None or self._best is None:
            self._status = GoalStatus(title, False, self._progress(result, self._run))
        return self._status

    def resume(self, acts: int) -> None:
        """Count the goal as reached in an earlier sitting, with this many commands."""
        self._best = ExerciseResult(True, f"You solved this with {count(acts, 'command')}.", acts)
        self._status = GoalStatus(self._exercise.title, True, self._best.sentence)

    def _replay(self, decisions: tuple[Decision, ...]) -> None:
        """Bring our copy of the run up to date. It starts over if the learner has gone back."""
        if decisions[: len(self._run.decisions)] != self._run.decisions:
            self._run = Run(self._run.setup, ())
        self._run.extend(decisions[len(self._run.decisions) :])

    def _is_shortest(self, result: ExerciseResult) -> bool:
        if self._best is None:
            return True
        return (result.acts or 0) < (self._best.acts or 0)

    def _progress(self, result: ExerciseResult, run: Run) -> str:
        """The grader's feedback, or plainer words while there is no violation to discuss."""
        # `run_grader.check_invariant_violated` uses these words until the invariant is violated.
        if isinstance(self._exercise, BreakIt) and " still hold" in result.sentence:
            used = result.acts or 0
            limit = self._exercise.max_commands
            state = "Nothing is broken yet."
            if violation := frame_from_world(run.world).violation:
                state = f"{violation}. Can you use that to reach the goal?"
            advice = " Go back to find a shorter way." if used >= limit else ""
            return f"{state} You have used {used} of {limit} commands.{advice}"
        return result.sentence
