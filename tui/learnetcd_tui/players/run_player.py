"""The player of a run without a session, whose controller records each move."""

from collections.abc import Callable
from dataclasses import replace

from learnetcd.view_model.model import StageView
from learnetcd.view_model.run import Action, Run
from learnetcd.view_model.target import Target
from learnetcd.views.controller import idle_time
from learnetcd.views.controller.run_controller import RunController
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.players.player import MANY_BEATS, Player
from learnetcd_tui.players.tour import COMPLETE


class RunPlayer(Player):
    """The user's place in a film. `TinyPlayer` extends it for the tiny edition."""

    def __init__(self, run: Run, *, animates: bool = True) -> None:
        super().__init__(run, animates=animates)
        self.open(run)

    def open(self, run: Run) -> None:
        """Show a run, with nothing selected and nothing to undo."""
        self.run = run
        self.controller = self._new_controller(run)
        self.selected = None
        self._race = None
        self._scripted_stops = run.view().stops

    def _new_controller(self, run: Run) -> RunController:
        return RunController(run)

    def state(self) -> StageState:
        """Keys keep acting on the selected member after a move has ended its mark."""
        if self.selected != self.controller.selected:
            self.selected = None
        return replace(super().state(), selected_member=self.controller.selected_member)

    @property
    def offer(self) -> str:
        """The replay that Next would start, as an instruction."""
        return ""

    @property
    def tour_ending(self) -> str:
        """The tour's last hint."""
        return COMPLETE

    def _view(self) -> StageView:
        return self.controller.view()

    def _begin_beat(self, view: StageView, old: StageView | None) -> None:
        super()._begin_beat(view, old)
        if self.tour.is_on and old and view.beat.last != old.beat.last and not self.selected:
            self.controller.selected = None  # the tour's hints assume that keys act on the leader

    @property
    def _follows_script(self) -> bool:
        view = self.run.view()
        return self.controller.is_film or (not view.at_end and view.stops == self._scripted_stops)

    def _play_next(self) -> bool:
        with self.controller.history.playing():
            return self.move(lambda: idle_time.step_forward(self.run))

    def _idle_notice(self, view: StageView) -> str:
        return idle_time.pause_notice(view.stops, is_tiny=True)

    def _next_beat(self) -> None:
        self.attempt(self.controller.next)

    def perform(self, action: Action, answer: str = "") -> None:
        """Perform an action, after the end of any race. Play goes on."""
        self._finish_race()
        number = self.run.view().number
        self.report_errors(lambda: self.controller.perform(action, answer))
        if self.run.view().number > number + 1 and not self._shows_round:
            self.notice = MANY_BEATS

    @property
    def _shows_round(self) -> bool:
        """Whether the screen shows several steps as one."""
        return False

    def back(self) -> None:
        """Go to the previous call, or else to the previous beat or round."""
        self.attempt(self.controller.back)

    def move(self, action: Callable[[], object]) -> bool:
        """Pause, and make a move that can be undone."""
        return self.attempt(lambda: self.controller.move(action))

    def attempt(self, action: Callable[[], object]) -> bool:
        """Pause, and call the controller. If it objects, the notice says why."""
        return super().move(action)

    def select(self, target: Target) -> None:
        """Select a member, a row or a message, here and in the controller."""
        self.controller.selected = target
        super().select(target)
