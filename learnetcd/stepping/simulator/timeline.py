"""The timeline: every branch of a run, with the ability to return to any step.

    step      0 ---- 250 ---- 500 ---- 730          main
                           |
                           +-- 431 ---- 500 -- 512  branch 2: another decision after step 430

A branch is a list of decisions. Going back does not undo anything. Instead, the timeline keeps a
*frame* (a fork of the world) every 250 steps, and reaches a step by replaying decisions from the
preceding frame. The result is exact because the simulation is deterministic. A seek takes a few
milliseconds, and each step costs a few hundred bytes. In very long runs the frames are spaced
further apart (see `MAX_FRAMES`).

Making a different decision at an earlier step starts a new branch, which shares the preceding steps
with its parent; nothing is discarded. Repeating the same decision just moves forward on the current
branch.

A long recording is replayed incrementally, or as far as a caller requests (see `queue_recording`).
Steps that have not been replayed yet have decisions but no frames.

Stepping backward repeatedly would replay almost the same steps each time, so the first step back
caches the last worlds of its replay in `_back_cache`. A view also asks for several worlds near the
current one, so the latest replays leave frames that are closer together in `_recent_frames`.

Left out: storing trace events. `events(step)` regenerates them on demand.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import field

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.tracing import TraceEvent, discard
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass

FRAME_INTERVAL = 250
"""The number of steps between frames, except in very long runs."""

MAX_FRAMES = 800
"""The frame limit per branch. Above it, every other frame is discarded, because each frame holds
the logs of all members.
"""

BACK_CACHE_SIZE = 50
"""The number of worlds cached for stepping back. Each costs as much as replaying five steps."""

RECENT_FRAME_INTERVAL = 50
"""The number of steps between the temporary frames that a replay leaves behind."""
MAX_RECENT_FRAMES = 20


@fast_dataclass(frozen=True, slots=True)
class Branch:
    """The public description of a branch."""

    name: str
    parent: str
    """The parent's name, or empty for the first branch, "main"."""
    fork_step: int
    """The last step shared with the parent."""
    length: int
    """The total number of steps, including shared ones."""


@fast_dataclass(slots=True)
class _BranchSegment:
    """The steps that a branch does not share with its parent, and their frames."""

    name: str
    parent: _BranchSegment | None
    fork_step: int
    decisions: list[Decision] = field(default_factory=list)
    recorded: Sequence[Decision] = ()
    """All decisions of a recording that is still being replayed. `decisions` is a prefix."""
    frames: dict[int, World] = field(default_factory=dict)

    @property
    def length(self) -> int:
        return self.fork_step + max(len(self.decisions), len(self.recorded))

    def decision(self, step: int) -> Decision:
        """The decision that produced `step`, which must belong to this segment."""
        at = step - self.fork_step - 1
        return self.decisions[at] if at < len(self.decisions) else self.recorded[at]

    def owner(self, step: int) -> _BranchSegment:
        """Find the branch that created `step`: either this one or an ancestor."""
        segment = self
        while segment.parent is not None and step <= segment.fork_step:
            segment = segment.parent
        return segment

    def all_decisions(self) -> list[Decision]:
        """The shared decisions, followed by this segment's own."""
        shared = [] if self.parent is None else self.parent.all_decisions()[: self.fork_step]
        return [*shared, *self.decisions, *self.recorded[len(self.decisions) :]]

    def decisions_between(self, start: int, end: int) -> list[Decision]:
        """The slice `[start:end]` of `all_decisions`, without building that list."""
        fork = self.fork_step
        parent = self.parent
        shared: list[Decision] = []
        if parent is not None and start < fork:
            shared = parent.decisions_between(start, min(end, fork))
        own = self.recorded if len(self.recorded) > len(self.decisions) else self.decisions
        return [*shared, *own[max(0, start - fork) : max(0, end - fork)]]


class Timeline:
    """All branches that start from one setup, and the current position among them.

    Invariant: `world` is the result of the current branch's first `step` decisions.
    """

    def __init__(self, setup: Setup, checker: InvariantChecker | None = None) -> None:
        """Start at step 0 of the branch "main". If given, `checker` checks every branch."""
        self.setup = setup
        self.world = World(setup, judge=checker)
        """The state at `step`, read-only. It changes with the position, so fork it to keep it."""
        self._segment = _BranchSegment("main", parent=None, fork_step=0)
        self._segment.frames[0] = self.world.fork()
        self._segments = [self._segment]
        self._spacing = FRAME_INTERVAL
        self._back_cache: dict[int, World] = {}  # cache for stepping back on the current branch
        self._recent_frames: dict[tuple[int, int], World] = {}  # by `_frame_key`, oldest first
        self._replay: Iterator[World] | None = None
        self.recorded_to = 0
        """The last step of the recording that has been replayed so far."""
        self.difference = ""
        """Why the recording could not be replayed to its end, or empty if it could."""

    @property
    def step(self) -> int:
        """The number of decisions executed on the current branch."""
        return self.world.step

    @property
    def length(self) -> int:
        """The number of steps in the current branch, including those after the current one."""
        return self._segment.length

    @property
    def is_at_end(self) -> bool:
        """Whether no steps lie ahead, and no recording is still being replayed."""
        segment = self._segment
        last_step = segment.fork_step + len(segment.decisions)
        return not segment.recorded and self.world.step == last_step

    @property
    def branch(self) -> str:
        """The name of the current branch."""
        return self._segment.name

    def decision(self, step: int) -> Decision:
        """The decision that led from `step` - 1 to `step` of the current branch."""
        if not 1 <= step <= self.length:
            raise UserError(f"There is no step {step}: {self.branch} ends at {self.length}.")
        return self._segment.owner(step).decision(step)

    def decisions(self, branch: str | None = None) -> list[Decision]:
        """All decisions of a branch (by default the current one), including later ones."""
        segment = self._segment if branch is None else self._find_segment(branch)
        return segment.all_decisions()

    def decisions_between(self, start: int, end: int) -> list[Decision]:
        """The decisions that lead from the step `start` to the step `end` of the current branch."""
        return self._segment.decisions_between(start, end)

    # -- a recorded run -----------------------------------------------------------------------

    def queue_recording(self, decisions: Sequence[Decision], worlds: Iterator[World]) -> None:
        """Queue a recorded run on a new timeline.

        Each time `worlds` is advanced, it executes one decision and yields the result. If the
        replay diverges from the recording, it raises `UserError` and the branch ends there.
        """
        self._segment.recorded = decisions
        self._replay = worlds

    @property
    def is_played(self) -> bool:
        """Whether all recorded steps have been replayed."""
        return self._replay is None

    @property
    def played_to(self) -> int:
        """The last step of the current branch that has been executed."""
        is_recorded = self._replay is not None and self._segment is self._segments[0]
        return self.recorded_to if is_recorded else self.length

    def play_to(self, step: int) -> None:
        """Replay the recording through `step`, plus one more step, which verifies it."""
        segment = self._segments[0]
        while self._replay is not None and self.recorded_to <= step:
            try:
                world = next(self._replay)
            except StopIteration:
                self._replay = None
                segment.recorded = ()
            except UserError as error:
                self._replay = None
                segment.recorded = ()
                self.difference = str(error)
            else:
                self.recorded_to = world.step
                segment.decisions.append(segment.recorded[world.step - 1])
                self._save_keyframe(segment, world)

    def ensure_played(self, step: int) -> None:
        """Play a recording up to a step of the current branch, if that step is recorded."""
        if self._replay is not None and self._segment.owner(step) is self._segments[0]:
            self.play_to(step)

    # -- forward ------------------------------------------------------------------------------

    def decide(self, decision: Decision, tried: World | None = None) -> None:
        """Execute a decision here, or raise `ImpossibleDecisionError` and change nothing.

        Before the end of a branch, the recorded decision moves forward and any other decision
        starts a new branch. A caller that has already executed the decision on a fork of this world
        can pass that fork as `tried` to avoid repeating the work.
        """
        step = self.world.step
        has_steps_ahead = False
        if not self.is_at_end:
            self.ensure_played(step + 1)
            has_steps_ahead = step < self.length
        if has_steps_ahead and decision == self.decision(step + 1):
            self.forward()
            return
        if tried is None:
            self.world.decide(decision)
        else:
            self.world = tried
        if has_steps_ahead:
            self._begin_branch(step)
        self._segment.decisions.append(decision)
        self._save_keyframe(self._segment, self.world)

    def _save_keyframe(self, segment: _BranchSegment, world: World) -> None:
        """Keep a frame of this world, if one is due."""
        if world.step % self._spacing:
            return
        segment.frames[world.step] = world.fork(tracer=discard)
        if len(segment.frames) > MAX_FRAMES:
            self._thin_keyframes()

    def _thin_keyframes(self) -> None:
        """Double the spacing of frames, and discard those in between on every branch."""
        self._spacing *= 2
        for segment in self._segments:
            segment.frames = {
                step: frame for step, frame in segment.frames.items() if step % self._spacing == 0
            }

    def _begin_branch(self, step: int) -> None:
        parent = self._segment.owner(step)
        names = {segment.name for segment in self._segments}
        number = len(self._segments) + 1
        while f"branch {number}" in names:
            number += 1
        self._segment = _BranchSegment(f"branch {number}", parent, step)
        self._segments.append(self._segment)
        self._back_cache = {at: world for at, world in self._back_cache.items() if at <= step}

    def forward(self) -> Decision | None:
        """Execute and return the branch's next decision, or return None at its end."""
        self.ensure_played(self.step + 1)
        if self.step == self.length:
            return None
        decision = self.decision(self.step + 1)
        self.world.decide(decision)
        return decision

    # -- seeking ------------------------------------------------------------------------------

    def seek(self, step: int) -> None:
        """Go to any step of the current branch."""
        self.world = self._rebuild_world(step)

    def back(self, steps: int = 1) -> None:
        """Step back, but not past the beginning. Repeated calls are fast."""
        step = max(0, self.step - steps)
        if step not in self._back_cache and steps <= BACK_CACHE_SIZE:  # long jumps are not cached
            self._fill_back_cache(step)
        self.seek(step)

    def _fill_back_cache(self, step: int) -> None:
        """Replace the cache with the last worlds of a replay to `step`."""
        self._back_cache = {}
        self._rebuild_world(step, fill_back_cache=True)

    def recover(self) -> None:
        """Rebuild the current world, which an interrupt may have left in the middle of a step."""
        step = min(self.step, self.length)
        self.world = self._keyframe_at(0).fork()
        self.seek(step)

    def world_at(self, step: int) -> World:
        """Return an independent copy of the world at `step`, without moving there."""
        return self._rebuild_world(step)

    def first_step(self, reached: Callable[[World], bool]) -> int | None:
        """Find the first step of the current branch at which a monotonic condition holds.

        A binary search finds the last frame before that step, and a replay finds the step itself.
        """
        self.ensure_played(self.length)
        low, high = 0, self.length // self._spacing
        while low < high:
            middle = (low + high + 1) // 2
            if reached(self._keyframe_at(middle * self._spacing)):
                high = middle - 1
            else:
                low = middle
        world = self._keyframe_at(low * self._spacing).fork()
        while not reached(world):
            if world.step == self.length:
                return None
            world.decide(self.decision(world.step + 1))
        return world.step

    def events(self, step: int) -> list[tuple[int, TraceEvent]]:
        """The trace events of that step, as (member, trace event)."""
        self.decision(step)  # it must exist
        return [(member, event) for _, member, event in self.trace(step, step)]

    def trace(self, first: int, last: int) -> Iterator[tuple[World, int, TraceEvent]]:
        """Replay some steps, and yield (world, member, trace event) after each.

        The world is the same object throughout, so it changes as the replay continues.
        """
        traced: list[tuple[int, TraceEvent]] = []
        before = self.world_at(first - 1)
        world = before.fork(tracer=lambda member, event: traced.append((member, event)))
        for step in range(first, last + 1):
            world.decide(self.decision(step))
            for member, event in traced:
                yield world, member, event
            traced.clear()

    def _rebuild_world(self, step: int, fill_back_cache: bool = False) -> World:
        """Rebuild the world at `step` by replaying from the nearest earlier one."""
        self.ensure_played(step)
        if not 0 <= step <= self.length:
            raise UserError(f"There is no step {step}: {self.branch} ends at {self.length}.")
        world = self._nearest_saved_world(step).fork()
        while True:
            if fill_back_cache and world.step > step - BACK_CACHE_SIZE:
                self._back_cache[world.step] = world.fork()
            if world.step == step:
                return world
            world.decide(self.decision(world.step + 1))
            self._save_recent_frame(world)

    def _save_recent_frame(self, world: World) -> None:
        """Keep a frame of this replayed world for a while, if one is due."""
        if world.step % RECENT_FRAME_INTERVAL:
            return
        self._recent_frames[self._frame_key(world.step)] = world.fork(tracer=discard)
        if len(self._recent_frames) > MAX_RECENT_FRAMES:
            oldest = next(iter(self._recent_frames))
            del self._recent_frames[oldest]

    def _frame_key(self, step: int) -> tuple[int, int]:
        """Identify a step of the current branch. Branches that share the step get the same key."""
        return id(self._segment.owner(step)), step

    def _nearest_saved_world(self, step: int) -> World:
        """The world from which to replay to `step`: a cached one, a frame or the current one."""
        if step in self._back_cache:
            return self._back_cache[step]
        frame = self._keyframe_at(step - step % self._spacing)
        recent = self._recent_frames.get(self._frame_key(step - step % RECENT_FRAME_INTERVAL))
        if recent is not None and recent.step > frame.step:
            frame = recent
        return self.world if frame.step <= self.step <= step else frame

    def _keyframe_at(self, step: int) -> World:
        return self._segment.owner(step).frames[step]

    # -- branches -----------------------------------------------------------------------------

    def branches(self) -> list[Branch]:
        """All branches, in order of creation."""
        branches = []
        for segment in self._segments:
            parent = "" if segment.parent is None else segment.parent.name
            branches.append(Branch(segment.name, parent, segment.fork_step, segment.length))
        return branches

    def switch(self, branch: str, step: int | None = None) -> None:
        """Switch branches, moving to `step` or as close as possible to the current step."""
        segment = self._find_segment(branch)
        if step is None:
            step = min(self.step, segment.length)
        if not 0 <= step <= segment.length:
            raise UserError(f"There is no step {step}: {branch} ends at {segment.length}.")
        shared = _count_shared_steps(self._segment, segment)
        self._segment = segment
        self._back_cache = {}
        if self.step > shared:
            # The current world is not on the new branch, so `seek` must not replay from it.
            self.world = self._keyframe_at(0).fork()
        self.seek(step)

    def branch_here(self) -> None:
        """Start a branch that ends at the current step."""
        self._begin_branch(self.step)

    def fork(self, last: int | None = None) -> Timeline:
        """Return an independent timeline whose only branch ends at a step, or the current one."""
        world = self.world if last is None or last == self.step else self.world_at(last)
        copy = Timeline(self.setup)
        copy.world = world.fork(tracer=discard)
        copy._spacing = self._spacing
        copy._segment.decisions = self.decisions_between(0, world.step)
        for step in range(0, world.step + 1, self._spacing):
            copy._segment.frames[step] = self._keyframe_at(step)
        return copy

    @property
    def branch_count(self) -> int:
        """The number of branches."""
        return len(self._segments)

    def discard(self, length: int, branch_count: int) -> None:
        """Forget the current branch's steps after `length`, and all but the oldest branches."""
        assert self.step <= length, "the current step must remain"
        del self._segments[branch_count:]
        segment = self._segment
        del segment.decisions[length - segment.fork_step :]
        segment.frames = {step: frame for step, frame in segment.frames.items() if step <= length}
        self._back_cache = {}
        self._recent_frames = {}

    def last_shared_step(self, branch: str) -> int:
        """The last step that the current branch shares with `branch` before they diverge."""
        return _count_shared_steps(self._segment, self._find_segment(branch))

    def rename(self, branch: str, name: str) -> None:
        """Rename a branch."""
        if name in {segment.name for segment in self._segments}:
            raise UserError(f"A branch named {name!r} already exists.")
        self._find_segment(branch).name = name

    def _find_segment(self, branch: str) -> _BranchSegment:
        for segment in self._segments:
            if segment.name == branch:
                return segment
        raise unknown_name_error("branch", branch, (segment.name for segment in self._segments))


def _count_shared_steps(first: _BranchSegment, other: _BranchSegment) -> int:
    """How many steps two branches have in common."""
    low, high = 0, min(first.length, other.length)
    while low < high:
        middle = (low + high + 1) // 2
        if first.owner(middle) is other.owner(middle):
            low = middle
        else:
            high = middle - 1
    return low
