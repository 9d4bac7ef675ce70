"""The narration of a whole timeline: the sentences of any steps, and the marks of each branch.

User interfaces request both after every step, so recent sentences and all marks are cached.
"""

from collections.abc import Sequence

from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.session.build_views.elections import Election, tally
from learnetcd.stepping.session.build_views.landmarks import BranchLandmarks
from learnetcd.stepping.session.build_views.step_narration import StepNarration, StepNarrator
from learnetcd.stepping.session.views import LandmarkView, Narration
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util.progress import checkpoint

CACHED_STEPS = 512
"""The longest range of steps whose sentences are cached. The cache holds several such ranges."""


class TimelineNarrator:
    """A cached narration of a timeline."""

    def __init__(self, timeline: Timeline) -> None:
        self.timeline = timeline
        self._branches: dict[str, BranchLandmarks] = {}
        self._step_cache: dict[tuple[str, int], StepNarration] = {}

    def queue_recording(self, recording: Recording) -> None:
        """Queue a recording on a new timeline, collecting its marks as it is replayed."""
        branch_marks = self._landmarks_of(self.timeline.branch)
        branch_marks.narrator = StepNarrator(self.timeline.world)
        worlds = recording.worlds(branch_marks.narrator.world, branch_marks.record_next)
        self.timeline.queue_recording(recording.decisions, worlds)

    def narration(self, first: int, last: int) -> tuple[Narration, ...]:
        """The sentences of steps first to last of the current branch."""
        first = max(1, first)
        last = min(last, self.timeline.length)
        return tuple(
            sentence for narrated in self._replay(first, last) for sentence in narrated.sentences
        )

    def prefetch(self, first: int, last: int) -> None:
        """Cache these steps in one replay, so that asking for them one by one is fast."""
        self.narration(first, last)

    def cause(self, step: int) -> int:
        """The step that caused this step of the current branch, or 0 for an outside action."""
        return self._replay(step, step)[0].cause

    def trace_events(self, step: int) -> tuple[tuple[int, TraceEvent], ...]:
        """The trace events of a step of the current branch, as (member, event)."""
        return self._replay(step, step)[0].events

    def landmarks(self) -> tuple[LandmarkView, ...]:
        """The marks of the current branch in order, those ahead included."""
        return self._current_branch_landmarks().all_marks(self.timeline)

    def stops(self) -> Sequence[int]:
        """The steps of the current branch at which something happened that is worth a stop."""
        return self._current_branch_landmarks().stops

    def _current_branch_landmarks(self) -> BranchLandmarks:
        """Bring the current branch's marks up to its last played step, and return them."""
        branch_marks = self._landmarks_of(self.timeline.branch)
        last = self.timeline.played_to
        if branch_marks.replayed_to < last:
            self._replay_to(branch_marks, last)
        return branch_marks

    def election(self, term: int) -> Election:
        """The election of a term, up to the current step."""
        return tally(self._current_branch_landmarks().ballots, term, self.timeline.step)

    def step_of(self, event_id: tuple[int, int, int]) -> int | None:
        """The step of an event of the current branch, if it is in the cache."""
        for (branch, step), narrated in self._step_cache.items():
            if branch != self.timeline.branch:
                continue
            if any(sentence.event_id == event_id for sentence in narrated.sentences):
                return step
        return None

    def rename_branch(self, old: str, new: str) -> None:
        """Update the cache after a branch is renamed."""
        if old in self._branches:
            self._branches[new] = self._branches.pop(old)
        self._step_cache.clear()

    def forget_discarded_steps(self) -> None:
        """Update the cache after the timeline has discarded steps or branches."""
        lengths = {branch.name: branch.length for branch in self.timeline.branches()}
        self._branches = {
            name: marks
            for name, marks in self._branches.items()
            if name in lengths and marks.replayed_to <= lengths[name]
        }
        self._step_cache.clear()

    def _landmarks_of(self, branch: str) -> BranchLandmarks:
        """The marks of a branch; a new branch starts with what it shares with its parent."""
        if branch not in self._branches:
            record = next(other for other in self.timeline.branches() if other.name == branch)
            parent = self._landmarks_of(record.parent) if record.parent else BranchLandmarks()
            self._branches[branch] = parent.up_to(record.fork_step)
        return self._branches[branch]

    def _replay_to(self, branch_marks: BranchLandmarks, last: int) -> None:
        """Replay a branch from `replayed_to` to the step `last`, and note the marks."""
        if branch_marks.narrator is None:
            world = self.timeline.world_at(branch_marks.replayed_to)
            branch_marks.times[world.step] = world.now  # a new branch diverges here
            branch_marks.narrator = StepNarrator(world)
        for step in range(branch_marks.replayed_to + 1, last + 1):
            checkpoint("Going through the run", step)
            decision = self.timeline.decision(step)
            if last - step < CACHED_STEPS:
                narrated = branch_marks.narrator.narrate(decision)
                self._cache_step(step, narrated)
            else:
                narrated = branch_marks.narrator.find_landmarks(decision)
            branch_marks.record_step(narrated, branch_marks.narrator.world)

    def _replay(self, first: int, last: int) -> list[StepNarration]:
        """Narrate a range of steps, from the cache or by replaying them."""
        if last - first >= CACHED_STEPS:  # too many to cache
            narrator = StepNarrator(self.timeline.world_at(first - 1))
            return [narrator.narrate(self.timeline.decision(n)) for n in range(first, last + 1)]
        branch = self.timeline.branch
        branch_marks = self._landmarks_of(branch)
        self.timeline.ensure_played(last)
        if first - CACHED_STEPS <= branch_marks.replayed_to < last:
            self._replay_to(branch_marks, last)  # the marks need this replay anyway
        steps = range(first, last + 1)
        cache = self._step_cache
        # Take the cached steps first, because caching the missing ones may evict them.
        by_step = {step: cache[branch, step] for step in steps if (branch, step) in cache}
        missing = [step for step in steps if step not in by_step]
        if missing:
            narrator = StepNarrator(self.timeline.world_at(missing[0] - 1))
            for step in range(missing[0], missing[-1] + 1):
                by_step[step] = narrator.narrate(self.timeline.decision(step))
                self._cache_step(step, by_step[step])
        return [by_step[step] for step in steps]

    def _cache_step(self, step: int, narrated: StepNarration) -> None:
        self._step_cache[self.timeline.branch, step] = narrated
        if len(self._step_cache) > 4 * CACHED_STEPS:  # more than any one question needs
            for old in list(self._step_cache)[:CACHED_STEPS]:
                del self._step_cache[old]
