"""The timeline: every branch of a run, with the ability to return to any step.

    step      0 ---- 250 ---- 500 ---- 730          main
                           |
                           +-- 431 ---- 500 -- 512  branch 2: another decision after step 430

A branch is a list of decisions. Going back does not undo anything. Instead, the timeline keeps a
*frame* (a fork of the world) every 250 steps, and reaches a step by replaying decisions from the
preceding frame. The result is exact because the simulation is deterministic. A seek takes a few
milliseconds, and each step costs a few hundred bytes. In very long runs the frames are spaced
further apart (see `MOST_FRAMES`).

Making a different decision at an earlier step starts a new branch, which shares the preceding steps
with its parent; nothing is discarded. Repeating the same decision just moves forward on the current
branch.

A long recording is replayed incrementally, or as far as a caller requests (see `expect`). Steps
that have not been replayed yet have decisions but no frames.

Stepping backward repeatedly would replay almost the same steps each time, so the first step back
caches the last worlds of its replay in `_trail`.

Left out: storing trace events. `events(step)` regenerates them on demand.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import field

from learnetcd.core.tracing import TraceEvent, discard
from learnetcd.errors import UserError, unknown_name
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.invariants import Judge
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.world import World

FRAME = 250
"""The number of steps between frames, except in very long runs."""

MOST_FRAMES = 800
"""The frame limit per branch. Above it, every other frame is discarded, because each frame holds
the logs of all members.
"""

TRAIL = 50
"""The number of worlds cached for stepping back. Each costs as much as replaying five steps."""


@fast_dataclass(frozen=True, slots=True)
class Branch:
    """The public description of a branch."""

    name: str
    parent: str
    """The parent's name, or empty for the first branch, "main"."""
    parts_at: int
    """The last step shared with the parent."""
    length: int
    """The total number of steps, including shared ones."""


@fast_dataclass(slots=True)
class _Path:
    """The steps that a branch does not share with its parent, and their frames."""

    name: str
    parent: _Path | None
    parts_at: int
    decisions: list[Decision] = field(default_factory=list)
    recorded: Sequence[Decision] = ()
    """All decisions of a recording that is still being replayed. `decisions` is a prefix."""
    frames: dict[int, World] = field(default_factory=dict)

    @property
    def length(self) -> int:
        return self.parts_at + max(len(self.decisions), len(self.recorded))

    def decision(self, step: int) -> Decision:
        """The decision that produced `step`, which must belong to this path."""
        at = step - self.parts_at - 1
        return self.decisions[at] if at < len(self.decisions) else self.recorded[at]

    def owner(self, step: int) -> _Path:
        """Find the branch that created `step`: either this one or an ancestor."""
        path = self
        while path.parent is not None and step <= path.parts_at:
            path = path.parent
        return path

    def all_decisions(self) -> list[Decision]:
        """The shared decisions, followed by this path's own."""
        shared = [] if self.parent is None else self.parent.all_decisions()[: self.parts_at]
        return [*shared, *self.decisions, *self.recorded[len(self.decisions) :]]


class Timeline:
    """All branches that start from one setup, and the current position among them.

    Invariant: `world` is the result of the current branch's first `step` decisions.
    """

    def __init__(self, setup: Setup, judge: Judge | None = None) -> None:
        """Start at step 0 of the branch "main". If given, `judge` checks every branch."""
        self.setup = setup
        self.world = World(setup, judge=judge)
        """The state at `step`, read-only. It changes with the position, so fork it to keep it."""
        self._path = _Path("main", None, 0, frames={0: self.world.fork()})
        self._paths = [self._path]
        self._spacing = FRAME
        self._trail: dict[int, World] = {}  # cache for stepping back on the current branch
        self._coming: Iterator[World] | None = None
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
        return self._path.length

    @property
    def branch(self) -> str:
        """The name of the current branch."""
        return self._path.name

    def decision(self, step: int) -> Decision:
        """The decision that led from `step` - 1 to `step` of the current branch."""
        if not 1 <= step <= self.length:
            raise UserError(f"There is no step {step}: {self.branch} ends at {self.length}.")
        return self._path.owner(step).decision(step)

    def decisions(self, branch: str | None = None) -> list[Decision]:
        """All decisions of a branch (by default the current one), including later ones."""
        path = self._path if branch is None else self._named(branch)
        return path.all_decisions()

    # -- a recorded run -----------------------------------------------------------------------

    def expect(self, decisions: Sequence[Decision], worlds: Iterator[World]) -> None:
        """Queue a recorded run on a new timeline.

        Each time `worlds` is advanced, it executes one decision and yields the result. If the
        replay diverges from the recording, it raises `UserError` and the branch ends there.
        """
        self._path.recorded, self._coming = decisions, worlds

    @property
    def is_played(self) -> bool:
        """Whether all recorded steps have been replayed."""
        return self._coming is None

    @property
    def played_to(self) -> int:
        """The last step of the current branch that has been executed."""
        is_recorded = self._coming is not None and self._path is self._paths[0]
        return self.recorded_to if is_recorded else self.length

    def play_to(self, step: int) -> None:
        """Replay the recording through `step`, plus one more step, which verifies it."""
        path = self._paths[0]
        while self._coming is not None and self.recorded_to <= step:
            try:
                world = next(self._coming)
            except StopIteration:
                self._coming, path.recorded = None, ()
            except UserError as difference:
                self._coming, path.recorded, self.difference = None, (), str(difference)
            else:
                self.recorded_to = world.step
                path.decisions.append(path.recorded[world.step - 1])
                self._keep(path, world)

    def make_ready(self, step: int) -> None:
        """Play a recording up to a step of the current branch, if that step is recorded."""
        if self._coming is not None and self._path.owner(step) is self._paths[0]:
            self.play_to(step)

    # -- forward ------------------------------------------------------------------------------

    def decide(self, decision: Decision, tried: World | None = None) -> None:
        """Execute a decision at the current step, or raise `Impossible` and change nothing.

        Before the end of a branch, the recorded decision moves forward and any other decision
        starts a new branch. A caller that has already executed the decision on a fork of this world
        can pass that fork as `tried` to avoid repeating the work.
        """
        step = self.step
        self.make_ready(step + 1)
        if step < self.length and decision == self.decision(step + 1):
            self.forward()
            return
        if tried is None:
            self.world.decide(decision)
        else:
            self.world = tried
        if step < self.length:
            self._begin_branch(step)
        self._path.decisions.append(decision)
        self._keep(self._path, self.world)

    def _keep(self, path: _Path, world: World) -> None:
        """Keep a frame of this world, if one is due."""
        if world.step % self._spacing:
            return
        path.frames[world.step] = world.fork(tracer=discard)
        if len(path.frames) > MOST_FRAMES:
            self._spacing *= 2
            for one in self._paths:
                kept = {at: frame for at, frame in one.frames.items() if not at % self._spacing}
                one.frames = kept

    def _begin_branch(self, step: int) -> None:
        parent = self._path.owner(step)
        names = {path.name for path in self._paths}
        number = len(self._paths) + 1
        while f"branch {number}" in names:
            number += 1
        self._path = _Path(f"branch {number}", parent, step)
        self._paths.append(self._path)
        self._trail = {at: world for at, world in self._trail.items() if at <= step}

    def forward(self) -> Decision | None:
        """Execute and return the branch's next decision, or return None at its end."""
        self.make_ready(self.step + 1)
        if self.step == self.length:
            return None
        decision = self.decision(self.step + 1)
        self.world.decide(decision)
        return decision

    # -- seeking ------------------------------------------------------------------------------

    def seek(self, step: int) -> None:
        """Go to any step of the current branch."""
        self.world = self._reach(step)

    def back(self, steps: int = 1) -> None:
        """Step back, but not past the beginning. Repeated calls are fast."""
        step = max(0, self.step - steps)
        if step not in self._trail and steps <= TRAIL:  # long jumps are not cached
            self._trail = {}
            self._reach(step, keep=True)
        self.seek(step)

    def world_at(self, step: int) -> World:
        """Return an independent copy of the world at `step`, without moving there."""
        return self._reach(step)

    def first_step(self, reached: Callable[[World], bool]) -> int | None:
        """Find the first step of the current branch at which a monotonic condition holds.

        A binary search finds the last frame before that step, and a replay finds the step itself.
        """
        self.make_ready(self.length)
        low, high = 0, self.length // self._spacing
        while low < high:
            middle = (low + high + 1) // 2
            if reached(self._frame(middle * self._spacing)):
                high = middle - 1
            else:
                low = middle
        world = self._frame(low * self._spacing).fork()
        while not reached(world):
            if world.step == self.length:
                return None
            world.decide(self.decision(world.step + 1))
        return world.step

    def events(self, step: int) -> list[tuple[int, TraceEvent]]:
        """The trace events of that step, as (member, trace event)."""
        self.decision(step)  # it must exist
        traced: list[tuple[int, TraceEvent]] = []
        before = self.world_at(step - 1)
        again = before.fork(tracer=lambda member, event: traced.append((member, event)))
        again.decide(self.decision(step))
        return traced

    def _reach(self, step: int, keep: bool = False) -> World:
        """Rebuild the world at `step` by replaying from the nearest earlier one."""
        self.make_ready(step)
        if not 0 <= step <= self.length:
            raise UserError(f"There is no step {step}: {self.branch} ends at {self.length}.")
        world = self._nearest(step).fork()
        while True:
            if keep and world.step > step - TRAIL:
                self._trail[world.step] = world.fork()
            if world.step == step:
                return world
            world.decide(self.decision(world.step + 1))

    def _nearest(self, step: int) -> World:
        if step in self._trail:
            return self._trail[step]
        frame = step - step % self._spacing
        if frame <= self.step <= step:
            return self.world
        return self._frame(frame)

    def _frame(self, step: int) -> World:
        return self._path.owner(step).frames[step]

    # -- branches -----------------------------------------------------------------------------

    def branches(self) -> list[Branch]:
        """All branches, in order of creation."""
        return [
            Branch(p.name, "" if p.parent is None else p.parent.name, p.parts_at, p.length)
            for p in self._paths
        ]

    def switch(self, branch: str, step: int | None = None) -> None:
        """Switch branches, moving to `step` or as close as possible to the current step."""
        path = self._named(branch)
        step = min(self.step, path.length) if step is None else step
        if not 0 <= step <= path.length:
            raise UserError(f"There is no step {step}: {branch} ends at {path.length}.")
        shared = _shared_steps(self._path, path)
        self._path, self._trail = path, {}
        if self.step > shared:
            self.world = path.owner(0).frames[0].fork()  # now on the other branch
        self.seek(step)

    def same_until(self, branch: str) -> int:
        """The last step that the current branch shares with `branch` before they diverge."""
        return _shared_steps(self._path, self._named(branch))

    def rename(self, branch: str, name: str) -> None:
        """Rename a branch."""
        if name in {path.name for path in self._paths}:
            raise UserError(f"A branch named {name!r} already exists.")
        self._named(branch).name = name

    def _named(self, branch: str) -> _Path:
        for path in self._paths:
            if path.name == branch:
                return path
        raise unknown_name("branch", branch, (path.name for path in self._paths))


def _shared_steps(one: _Path, other: _Path) -> int:
    """How many steps two branches have in common."""
    low, high = 0, min(one.length, other.length)
    while low < high:
        middle = (low + high + 1) // 2
        if one.owner(middle) is other.owner(middle):
            low = middle
        else:
            high = middle - 1
    return low


def replay(setup: Setup, decisions: Iterable[Decision], judge: Judge | None = None) -> World:
    """Execute decisions from the initial state, without keeping any frames."""
    world = World(setup, judge=judge)
    for decision in decisions:
        world.decide(decision)
    return world
