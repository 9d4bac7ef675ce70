"""The goal of an exercise on the stage, which grades the run whenever it has changed."""

from collections.abc import Callable

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.util.text import count
from learnetcd.view_model.model.tasks import GoalStatus
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading.run_feedback import describe_attempt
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
        self._has_passed = False
        """Whether that run has reached the goal, which no later step can change."""
        self._fewest: int | None = None
        """The number of commands in the shortest solution so far."""
        self._warning = ""
        self._status: GoalStatus | None = None
        self._earlier: dict[int, GoalStatus] = {}
        """The status at earlier steps of that run."""

    def __call__(self) -> GoalStatus:
        """Grade the run, save it if it is the best so far, and return the goal's status.

        A goal stays reached when the learner goes back or plays on.
        """
        timeline = self._session.history.timeline
        status = self._grade(tuple(timeline.decisions()))
        if self._has_passed or timeline.step == len(self._run.decisions):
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
        return self._status_of_attempt(result, run)

    def _grade(self, decisions: tuple[Decision, ...]) -> GoalStatus:
        if self._status and decisions == self._run.decisions:
            return self._status
        self._replay(decisions)
        self._earlier.clear()
        if self._status and self._has_passed:
            return self._status
        result = grade_run(self._chapter, self._exercise, self._run)
        self._has_passed = result.passed
        if result.passed:
            self._save_if_shortest(result)
            self._status = self._reached(result.sentence)
        else:
            self._status = self._status_of_attempt(result, self._run)
        return self._status

    def resume(self, acts: int) -> None:
        """Count the goal as reached in an earlier sitting, with this many commands."""
        self._fewest = acts
        self._status = None

    def _replay(self, decisions: tuple[Decision, ...]) -> None:
        """Bring our copy of the run up to date. It starts over if the learner has gone back."""
        if decisions[: len(self._run.decisions)] != self._run.decisions:
            self._run = Run(self._run.setup, ())
            self._has_passed = False
        self._run.extend(decisions[len(self._run.decisions) :])

    def _save_if_shortest(self, result: ExerciseResult) -> None:
        used = result.acts or 0
        if self._fewest is None or used < self._fewest:
            self._fewest = used
            self._warning = self._save(result, self._session)

    def _status_of_attempt(self, result: ExerciseResult, run: Run) -> GoalStatus:
        """The status of a run that does not pass, although an earlier one may have."""
        feedback = describe_attempt(self._chapter, self._exercise, run, result)
        if self._fewest is None:
            return GoalStatus(self._exercise.title, False, feedback)
        if result.acts:
            return GoalStatus(self._exercise.title, True, f"Solved earlier. This time: {feedback}")
        return self._reached(f"You solved this with {count(self._fewest, 'command')}.")

    def _reached(self, sentence: str) -> GoalStatus:
        return GoalStatus(self._exercise.title, True, f"{sentence} {self._warning}".strip())
