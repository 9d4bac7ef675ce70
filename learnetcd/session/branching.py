"""Branching: the histories of a session, and the branches of each.

    main            0---1---2---3---4---5
    crash at 2              +---3'--4'          an act in the past opened it

A branch shares the steps before it parts. Another scene, profile or recording is another history,
with branches of its own; names are unique among all of them.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.raft.config import PROFILES
from learnetcd.errors import UserError, unknown_name
from learnetcd.session import comparing
from learnetcd.session.actions import Actions
from learnetcd.session.comparing import Comparison
from learnetcd.session.lock import locked
from learnetcd.session.run_tree import History, Position
from learnetcd.session.views import BranchView


class Branching(Actions):
    """A user's place in a run, with ways to other branches and histories."""

    def __init__(self, history: History) -> None:
        """Start with one history."""
        super().__init__(history)
        self._saved = self._branch_lengths()
        """The branches, with their lengths, as they were opened or saved."""

    @property
    def unsaved(self) -> bool:
        """Whether something happened since this was opened or saved."""
        with self.lock:
            return not self._branch_lengths() <= self._saved

    @locked
    def turn_to(self, other: Branching) -> None:
        """Go on with the run of another session; all runs of this one stay as branches.

        A new scene, a played script or an opened recording comes in this way, so `undo` and
        `switch` lead back to the run before. The other session is part of this one from then on.

            session.turn_to(Session.open("one-write"))
        """
        there, first, has_news = other._position, len(self._histories), other.unsaved
        with self._move(None):
            for history in other._histories:
                self._take_over(history)
            if not has_news:
                self._saved |= self._branch_lengths(*other._histories)
            place = first + there.history
            branch = self._histories[place].timeline.branch  # it may have another name now
            self._go_to(replace(there, history=place, branch=branch))

    def _take_over(self, history: History) -> None:
        """Add a history; its first branch gets the name of its scene, and each a free name."""
        known = set(self._branch_names())
        self._histories.append(history)
        for branch in history.timeline.branches():
            name = branch.name if branch.parent else history.beginning.title or branch.name
            if name != branch.name or name in known:
                history.rename(branch.name, self._free_name(name))

    @locked
    def set_profile(self, name: str) -> None:
        """Start the same scene again in another profile; the run so far stays as a branch."""
        if name not in PROFILES:
            raise unknown_name("profile", name, PROFILES)
        with self._move(None):
            branch = self._free_name(name)
            history = self._history.in_profile(name)
            history.rename(history.timeline.branch, branch)
            self._histories.append(history)
            self._go_to(Position(len(self._histories) - 1, branch, history.timeline.step))

    @locked
    def branches(self) -> tuple[BranchView, ...]:
        """All branches, of all histories."""
        return tuple(
            BranchView(
                name=branch.name,
                parent=branch.parent,
                parts_at=branch.parts_at,
                length=branch.length,
                current=(place, branch.name) == (self._place, self._timeline.branch),
            )
            for place, history in enumerate(self._histories)
            for branch in history.timeline.branches()
        )

    @locked
    def switch(self, name: str) -> None:
        """Go to another branch: to the same step if it has one, else to its end.

        In another scene or profile, go to the step at which the user left that branch.
        """
        place, length = self._find_branch(name)
        there = self._histories[place].timeline
        step = there.step if there.branch == name else min(self._timeline.step, length)
        with self._move(None):
            self._go_to(Position(place, name, step))

    @locked
    def rename_branch(self, old: str, new: str) -> None:
        """Give a branch a better name."""
        place, _ = self._find_branch(old)
        new = new.strip()
        if not new or new in self._branch_names():
            raise UserError(f"A branch can't be called {new!r}: the name is taken or empty.")
        self._histories[place].rename(old, new)
        for positions in (self._undo, self._redo):
            positions[:] = [_renamed(position, place, old, new) for position in positions]
        self._ran_to = None

    @locked
    def compare(self, left: str, right: str) -> Comparison:
        """Two branches side by side, with the first difference."""
        (a, _), (b, _) = self._find_branch(left), self._find_branch(right)
        here, timelines = self._position, [self._histories[place].timeline for place in {a, b}]
        places = [(timeline, timeline.branch, timeline.step) for timeline in timelines]
        try:
            return comparing.compare(self._histories[a], left, self._histories[b], right)
        finally:
            for timeline, branch, step in places:
                timeline.switch(branch, step)
            self._go_to(here)

    def _branch_names(self) -> list[str]:
        return [branch.name for branch in self.branches()]

    def _find_branch(self, name: str) -> tuple[int, int]:
        """The history that has this branch, and its length."""
        for place, history in enumerate(self._histories):
            for branch in history.timeline.branches():
                if branch.name == name:
                    return place, branch.length
        raise unknown_name("branch", name, self._branch_names())


def _renamed(position: Position, place: int, old: str, new: str) -> Position:
    if (position.history, position.branch) != (place, old):
        return position
    return Position(place, new, position.step, position.later_ms, position.follows)
