"""Landmarks: the marks on a branch's timeline, collected as its steps are replayed."""

from collections.abc import Iterator
from dataclasses import field

from learnetcd.stepping.session.build_views.elections import (
    BALLOTS,
    ElectionEvent,
    terms_without_leader,
)
from learnetcd.stepping.session.build_views.step_narration import StepNarration, StepNarrator
from learnetcd.stepping.session.views import LandmarkView
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(slots=True)
class BranchLandmarks:
    """The marks of one branch, up to the step `replayed_to`."""

    replayed_to: int = 0
    stops: list[int] = field(default_factory=list)
    """The steps at which something happened that is worth a stop."""
    marks: list[LandmarkView] = field(default_factory=list)
    ballots: list[ElectionEvent] = field(default_factory=list)
    times: dict[int, int] = field(default_factory=dict)
    """The times at which other branches diverge, by step."""
    cached_marks: tuple[object, tuple[LandmarkView, ...]] = (None, ())
    """The cache key and the result of the latest call of `all_marks`."""
    narrator: StepNarrator | None = None
    """The narrator that has replayed the branch up to `replayed_to`."""

    def record_step(self, narrated: StepNarration, world: World) -> None:
        """Keep the marks of the next step; the world is the one after it."""
        self.replayed_to = world.step
        if narrated.landmarks:
            self.stops.append(world.step)
            self.marks += [mark for mark in narrated.landmarks if mark.kind]
        for member, event in narrated.events:
            if isinstance(event, BALLOTS):
                self.ballots.append(ElectionEvent(world.step, world.now, member, event))

    def record_next(self, decision: Decision) -> None:
        """Execute a recording's next decision and keep its marks."""
        assert self.narrator is not None, "it plays the recording"
        self.record_step(self.narrator.find_landmarks(decision), self.narrator.world)

    def up_to(self, fork_step: int) -> BranchLandmarks:
        """The marks inherited by a branch that diverges at this step."""
        last = min(fork_step, self.replayed_to)
        return BranchLandmarks(
            replayed_to=last,
            stops=[step for step in self.stops if step <= last],
            marks=[mark for mark in self.marks if mark.step <= last],
            ballots=[ballot for ballot in self.ballots if ballot.step <= last],
        )

    def all_marks(self, timeline: Timeline) -> tuple[LandmarkView, ...]:
        """The marks in order, with leaderless terms and forks. `timeline` is on this branch."""
        key = (self.replayed_to, [branch.name for branch in timeline.branches()])
        cached_key, marks = self.cached_marks
        if key != cached_key:
            unsorted = (*self.marks, *terms_without_leader(self.ballots), *self._forks(timeline))
            marks = tuple(sorted(unsorted, key=lambda mark: mark.step))
            self.cached_marks = (key, marks)
        return marks

    def _forks(self, timeline: Timeline) -> Iterator[LandmarkView]:
        """A mark for each other branch, at the last step that it shares with the current one."""
        for other in timeline.branches():
            if other.name != timeline.branch:
                step = timeline.last_shared_step(other.name)
                if step not in self.times:
                    self.times[step] = timeline.world_at(step).now
                text = f"The branch {other.name!r} forks here."
                yield LandmarkView(step, self.times[step], "branch", text)
