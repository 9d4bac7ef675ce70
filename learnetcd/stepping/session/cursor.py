"""The cursor: the user's position in a session's histories, with undo and redo.

    forward(CHANGE)     0 ------------------> 6
    back()              0 <---- 4 <---- 5 <-- 6
    crash(2) at 4       0 ----> 4 ----> 5'            a branch, "crash at 4"; the old one stays
    undo(), undo()      reverts the crash, then the step back: at 5 again

*Back* moves along the history to the previous stop. *Undo* moves along the user's own *moves*:
actions, steps, jumps, and changes of profile or scene. Both only change the position; only a
cancelled move's steps are discarded. After an undo, *forward* does not repeat the undone move, but
*redo* does.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Protocol

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard
from learnetcd.stepping.session.changes import is_intervention
from learnetcd.stepping.session.run_tree import History, Position
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.util.progress import CancelledError

MAX_UNDOS = 10_000
"""The size of the undo stack. Each item costs only a few numbers."""


class StepListener(Protocol):
    """Observes the new steps of a run, whichever view takes them, and may intervene."""

    def decide(self, timeline: Timeline, decision: Decision) -> None:
        """Execute a decision on the timeline, and note what happens."""

    def observes_replay(self, timeline: Timeline) -> bool:
        """Whether it wants the next recorded step too, because that belongs to a scene's script."""

    def react(self) -> bool:
        """React once the step is complete, and return whether that executed further decisions."""


class ListenerError(UserError):
    """A listener's reaction has failed with `__cause__`. The run stays at that step."""


class Cursor:
    """A position in one of several histories. See `Position` for `later_ms` and `follows`."""

    def __init__(self, history: History) -> None:
        """Start with one history, at its current step."""
        self.histories = [history]
        self.history_index = 0
        self.later_ms = 0
        self.follows = True
        self.undo_stack: list[Position] = []
        self.redo_stack: list[Position] = []
        self.before: World | None = None
        """The world before the last move. Views highlight what differs from it."""
        self.ran_to: Position | None = None
        """Where the last `advance` ended, so that one undo reverts consecutive free runs."""
        self.is_single_stepping = False
        """Whether the last move went forward or back by at most one message."""
        self.listener: StepListener | None = None
        self.saved = self.branch_lengths()
        """The branches and their lengths when the session was last opened or saved."""

    @property
    def history(self) -> History:
        """The current history."""
        return self.histories[self.history_index]

    @property
    def timeline(self) -> Timeline:
        """Its timeline, which is at the current branch and step."""
        return self.histories[self.history_index].timeline

    @property
    def world(self) -> World:
        """The cluster at the current step."""
        return self.timeline.world

    @property
    def position(self) -> Position:
        """The current position, as a value that `go_to` can return to."""
        timeline = self.timeline
        return Position(
            self.history_index,
            timeline.branch,
            timeline.step,
            self.later_ms,
            self.follows,
            timeline.length,
        )

    @property
    def steps_ahead(self) -> int:
        """The number of recorded steps ahead that going forward would follow."""
        return self.timeline.length - self.timeline.step if self.follows else 0

    def decisions_ahead(self) -> Iterator[Decision]:
        """The recorded decisions ahead, if they are to be followed."""
        timeline = self.timeline
        steps = range(timeline.step + 1, timeline.length + 1) if self.follows else ()
        return (timeline.decision(step) for step in steps)

    def go_to(self, position: Position) -> None:
        """Go to a position, and mark what changed since the stop before it."""
        self.is_single_stepping = False
        self.history_index = position.history
        timeline = self.timeline
        if timeline.branch != position.branch:
            timeline.switch(position.branch, 0)
        previous_stop = self.history.stop_before(position.step, StepSize.MESSAGE)
        if previous_stop < timeline.step:
            timeline.back(timeline.step - previous_stop)  # faster than `seek` when repeated
        else:
            timeline.seek(previous_stop)
        self.before = timeline.world.fork()
        timeline.seek(position.step)
        self.later_ms = position.later_ms
        self.follows = position.follows

    def record(self, decision: Decision, verb: str, tried: World | None = None) -> None:
        """Execute and record a decision. If it starts a branch, name the branch after `verb`.

        `tried` is a fork of the world that has already executed the decision, which saves the work.
        """
        timeline = self.timeline
        if self.listener is not None and timeline.is_at_end:
            self.listener.decide(timeline, decision)
            self.follows = True
            return
        branch = timeline.branch
        step = timeline.step
        is_replay = self.steps_ahead > 0 and decision == timeline.decision(step + 1)
        # A replay bypasses the listener, because its reactions are among the recorded steps.
        if self.listener is None or (is_replay and not self.listener.observes_replay(timeline)):
            timeline.decide(decision, tried)
        else:
            self.listener.decide(timeline, decision)
        if timeline.branch != branch:
            verb = verb or decision.text().removeprefix("v3 ").split(" ")[0]
            name = f"{verb} at {step}"
            self.history.rename(timeline.branch, self.unique_branch_name(name))
        if timeline.step == timeline.length:
            self.follows = True

    # -- moves --------------------------------------------------------------------------------

    @contextmanager
    def move(self, step_size: StepSize | None = None) -> Iterator[None]:
        """Make the block a single undoable move, and restore the position if it raises.

        If `step_size` is given, the resulting position becomes a stop for that step size.
        """
        start = self.position
        before = self.world.fork()
        length = self.timeline.length
        branch_count = self.timeline.branch_count
        try:
            yield
        except ListenerError:
            self.push_undo(start)
            raise
        except CancelledError:
            self.go_to(start)
            self.history.discard(length, branch_count)  # or going forward would take those steps
            raise
        except BaseException:
            if self.position != start:
                self.go_to(start)
            raise
        if self.position == start:
            return
        self.push_undo(start)
        if step_size is not None:
            self.before = before
            self.history.record_stop(step_size)

    def mark_single_step(self, start: int) -> None:
        """Note that the move from the step `start` to here delivered at most one message."""
        steps = range(start + 1, self.timeline.step + 1)
        self.history.stops(self.timeline.branch).single_steps.update(dict.fromkeys(steps, steps))
        self.is_single_stepping = True

    def push_undo(self, start: Position) -> None:
        """Record that a move began at `start`."""
        self.is_single_stepping = False
        self.undo_stack.append(start)
        del self.undo_stack[:-MAX_UNDOS]
        self.redo_stack.clear()

    def undo(self, *, resumes: bool = False) -> None:
        """Undo the last move. Nothing is lost, and `redo` restores it."""
        if not self.undo_stack:
            raise UserError("There is nothing to undo.")
        undone = self.position
        self.redo_stack.append(undone)
        start = self.undo_stack.pop()
        self.go_to(start)
        is_same_branch = (undone.history, undone.branch) == (start.history, start.branch)
        is_ahead = is_same_branch and undone.step > start.step
        if resumes and not is_ahead:
            return
        if resumes and self._has_action(start.branch_length, undone.step):
            self._branch_before_new_steps(start)
            return
        # Going forward must not repeat the undone move; only `redo` does that.
        self.follows = False

    def mark_as_played(self) -> None:
        """Note that Play made the last move."""
        self.undo_stack[-1] = replace(self.undo_stack[-1], is_played=True)

    def undo_with_played(self) -> None:
        """Undo the user's last move together with what Play has added, and `redo` them as one."""
        end = self.position
        first_played = None
        while len(self.undo_stack) > 1 and self.undo_stack[-1].is_played:
            first_played = self.undo_stack.pop()
        if first_played:
            self.go_to(first_played)
        self.undo(resumes=True)
        self.redo_stack[-1] = end

    def _has_action(self, after: int, last: int) -> bool:
        """Whether any of these steps, which lie ahead, would not have happened by itself."""
        if last <= after:
            return False
        world = self.world.fork(tracer=discard)
        for decision in self.timeline.decisions_between(world.step, last):
            if world.step >= after and is_intervention(world, decision):
                return True
            world.decide(decision)
        return False

    def _branch_before_new_steps(self, start: Position) -> None:
        """Continue on a copy of the branch as it was at `start`.

        Clearing `follows` is not enough, because the next step back or undo sets it again.
        """
        self.timeline.seek(start.branch_length)
        self.branch_here("undo")
        branch = self.timeline.branch
        for index, earlier in enumerate(self.undo_stack):
            is_same_branch = (earlier.history, earlier.branch) == (start.history, start.branch)
            if is_same_branch and earlier.step <= start.branch_length:
                self.undo_stack[index] = replace(earlier, branch=branch)
        self.go_to(replace(start, branch=branch))

    def redo(self) -> None:
        """Redo the last undone move."""
        if not self.redo_stack:
            raise UserError("There is nothing to redo.")
        self.undo_stack.append(self.position)
        self.go_to(self.redo_stack.pop())

    # -- branches -----------------------------------------------------------------------------

    @property
    def unsaved(self) -> bool:
        """Whether a branch is new or has grown since `saved`."""
        return not self.branch_lengths().issubset(self.saved)

    def branch_here(self, verb: str) -> None:
        """Continue on a new branch, named after `verb`, that has no steps ahead."""
        timeline = self.timeline
        timeline.branch_here()
        self.history.rename(timeline.branch, self.unique_branch_name(f"{verb} at {timeline.step}"))
        self.follows = True

    def branch_lengths(self, *histories: History) -> frozenset[tuple[str, int]]:
        """The branches of these histories, or of all, with their lengths."""
        return frozenset(
            (branch.name, branch.length)
            for history in histories or self.histories
            for branch in history.timeline.branches()
        )

    def unique_branch_name(self, wanted: str) -> str:
        """Return `wanted`, with a number appended if that name is taken."""
        taken = {branch for branch, _ in self.branch_lengths()}
        name = wanted
        number = 1
        while name in taken:
            number += 1
            name = f"{wanted} ({number})"
        return name
