"""Undo and redo for a run without a session. `session/cursor.py` does the same for a session.

A *move* is what one key or click does: a step, a jump, or an *action* such as a crash. Whatever a
notebook's cells do to the run between two moves counts as one more.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.util.progress import CancelledError
from learnetcd.view_model.run import Bookmark, Run


class Move(NamedTuple):
    """The run before and after a move."""

    start: Bookmark
    end: Bookmark
    is_action: bool


class UndoHistory:
    """The moves that have been made, and those that have been undone."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._here = run.bookmark()
        self._done: list[Move] = []
        self._undone: list[Move] = []

    @property
    def has_action(self) -> bool:
        """Whether `undo_action` is possible."""
        return any(move.is_action for move in self._done)

    def require_undo(self) -> None:
        """Raise `UserError` unless there is a move to undo. It records nothing: a menu asks."""
        if not self._done and self._run.bookmark() == self._here:
            raise UserError("There is nothing to undo.")

    def require_redo(self) -> None:
        """Raise `UserError` unless there is a move to redo. Any later move has discarded them."""
        if not self._undone or self._run.bookmark() != self._here:
            raise UserError("There is nothing to redo.")

    @contextmanager
    def recording(self, *, is_action: bool) -> Iterator[None]:
        """Make the block one move. If the user cancels it, its steps are discarded."""
        self._record()
        try:
            yield
        except CancelledError:
            self._go_to(self._here)
            raise
        finally:
            self._record(is_action=is_action)

    @contextmanager
    def playing(self) -> Iterator[None]:
        """Join the beat that the block adds to the previous move, so that one undo reverts both."""
        self._record()
        count = len(self._done)
        was_at_end = self._run.view().at_end
        yield
        self._record()
        if was_at_end and count:
            self._done[count - 1 :] = [self._done[count - 1]._replace(end=self._here)]

    def undo(self) -> None:
        """Undo the last move."""
        self._record()
        self.require_undo()
        move = self._done.pop()
        self._undone.append(move)
        self._go_to(move.start)

    def undo_action(self) -> None:
        """Undo the last action, and the moves since."""
        if not self.has_action:
            raise UserError("There is nothing to undo.")
        self.undo()
        while not self._undone[-1].is_action:
            self.undo()

    def forget_actions(self) -> None:
        """Disable `undo_action`, because it would also take back someone else's moves."""
        self._done = [move._replace(is_action=False) for move in self._done]

    def redo(self) -> None:
        """Redo the last undone move."""
        self._record()
        self.require_redo()
        move = self._undone.pop()
        self._done.append(move)
        self._go_to(move.end)

    def _record(self, *, is_action: bool = False) -> None:
        end = self._run.bookmark()
        if end != self._here:
            self._done.append(Move(self._here, end, is_action))
            self._undone.clear()
            self._here = end

    def _go_to(self, bookmark: Bookmark) -> None:
        self._run.return_to(bookmark)
        self._here = bookmark
