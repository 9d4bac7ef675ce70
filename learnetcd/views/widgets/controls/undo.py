"""The Undo button: it takes back the last action, together with the steps that followed it.

The key `z` takes back one move of any kind, which with a mouse is what Back is for.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.run_tree import Position
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.play import cursor_of


class _Action(NamedTuple):
    """Where an action was taken."""

    cursor: Cursor
    start: Position
    was_at_end: bool


class UndoButton:
    """The actions that one player has performed on a simulated cluster."""

    def __init__(self, controller: Controller) -> None:
        self._controller = controller
        self._actions: list[_Action] = []

    @property
    def is_enabled(self) -> bool:
        """Whether there is an action to take back."""
        return bool(self._actions) and self._actions[-1].cursor is cursor_of(self._controller)

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Count the block as an action if it adds steps to the run, or starts another run."""
        cursor = cursor_of(self._controller)
        if cursor is None:
            yield
            return
        start = cursor.position
        was_at_end = not cursor.steps_ahead
        lengths = cursor.branch_lengths()
        yield
        if cursor.branch_lengths() != lengths:
            self._actions.append(_Action(cursor, start, was_at_end))

    def press(self) -> None:
        """Return to the run as it was before the last action, which is kept as a branch."""
        if not self.is_enabled:
            raise UserError("There is nothing to undo.")
        cursor, start, was_at_end = self._actions.pop()
        session = self._controller.session.full()
        with session.lock, cursor.move():
            cursor.go_to(start)
            if was_at_end and not cursor.timeline.is_at_end:  # Next would repeat the action
                cursor.branch_here("undo")
        self._controller.set_session(session)  # the selection may no longer exist
        self._controller.notice = ""

    def follow_key(self) -> None:
        """Forget the last action if `z` has returned to where it was taken."""
        if self.is_enabled:
            cursor, start, was_at_end = self._actions[-1]
            here = cursor.position
            if was_at_end:  # `z` may have started a branch, whereas Back leaves the action ahead
                is_at_start = (here.history, here.step) == (start.history, start.step)
                is_undone = is_at_start and not cursor.steps_ahead
            else:
                is_undone = here in (start, replace(start, follows=False))
            if is_undone:
                self._actions.pop()

    def clear(self) -> None:
        """Forget the actions, because taking one back would also take back someone else's."""
        self._actions.clear()
