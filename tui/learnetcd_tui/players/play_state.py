"""The states of Play, and the events that lead from one to another.

    PAUSED ── start ─▶ PLAYING ── wait ─▶ WAITING       and back, with pause and resume
                        │   ▲
                      act   finish
                        ▼   │
                        ACTING

The beats follow each other, and a race of the timers advances, only in `PLAYING`. In every other
state, a race stays frozen on the screen.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from enum import Enum, auto
from typing import Literal


class PlayState(Enum):
    """What Play is doing."""

    PAUSED = auto()
    """Only a key moves the run."""
    PLAYING = auto()
    WAITING = auto()
    """Play goes on when a prompt or a dialog closes, or a selection ends."""
    ACTING = auto()
    """Play itself, or an action on the cluster, moves the run. Unlike a user's move, that does
    not pause."""


PlayEvent = Literal["start", "pause", "wait", "resume", "act", "finish"]

TRANSITIONS: dict[tuple[PlayState, PlayEvent], PlayState] = {
    (PlayState.PAUSED, "start"): PlayState.PLAYING,
    (PlayState.PLAYING, "pause"): PlayState.PAUSED,
    (PlayState.PLAYING, "wait"): PlayState.WAITING,
    (PlayState.PLAYING, "act"): PlayState.ACTING,
    (PlayState.WAITING, "pause"): PlayState.PAUSED,
    (PlayState.WAITING, "resume"): PlayState.PLAYING,
    (PlayState.WAITING, "act"): PlayState.ACTING,
    (PlayState.ACTING, "finish"): PlayState.PLAYING,
}
"""Any other event leaves the state as it is."""


class Play:
    """The state machine."""

    def __init__(self) -> None:
        self.state = PlayState.PAUSED

    def handle(self, event: PlayEvent) -> None:
        """Make the transition for an event."""
        self.state = TRANSITIONS.get((self.state, event), self.state)

    @contextmanager
    def acting(self) -> Iterator[None]:
        """Let the block move the run without pausing."""
        is_nested = self.state is PlayState.ACTING
        self.handle("act")
        try:
            yield
        finally:
            if not is_nested:
                self.handle("finish")
