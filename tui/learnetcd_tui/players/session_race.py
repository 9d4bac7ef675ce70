"""A race of the election timers in a session."""

from collections.abc import Iterator
from contextlib import contextmanager

from learnetcd.stepping.session.session import stepper_of
from learnetcd.stepping.stage.pictures.hidden_events import SHOWS_TIMERS
from learnetcd.view_model.facts.race import Race
from learnetcd.view_model.pictures import RAFT
from learnetcd.views.controller import play
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.players.race import ShownRace


class SessionRace(ShownRace):
    """A race in the simulator, which can be held at the very time that is shown."""

    def __init__(self, race: Race, controller: Controller) -> None:
        super().__init__(race, controller.stage)
        self._controller = controller
        self._cursor = stepper_of(controller.session.full()).cursor
        self._end = self._cursor.position
        self._held = self._end

    @property
    def is_held(self) -> bool:
        """Whether the session is still where `hold` has left it."""
        return self._controller.stage is self._run and self._cursor.position == self._held

    def hold(self) -> None:
        """Put the session at the time shown."""
        play.go_to_time(self._controller, self._view.beat.first - 1, self.now_ms)
        self._held = self._cursor.position

    def release(self) -> None:
        """Put the session at the end of the beat."""
        self.uncover()
        self._cursor.go_to(self._end)

    def uncover(self) -> None:
        """Return to the picture that has the timers."""
        stage = self._controller.stage
        if stage.view().picture != RAFT:
            stage.show(RAFT)
            self._controller.notice = SHOWS_TIMERS

    @contextmanager
    def interrupting(self) -> Iterator[None]:
        """Act at the time shown. If the block changes nothing, the race goes on."""
        self.release()
        try:
            with play.acting_at(self._controller, self.now_ms):
                yield
        finally:
            if self._cursor.position == self._end:
                self.hold()
