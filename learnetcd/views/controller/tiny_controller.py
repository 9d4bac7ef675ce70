"""The terminal's controller of the tiny edition, which adds whole rounds, Inside and Logs.

    steps     put | append  fsync | append  append  fsync  fsync | commit | respond |
    Next      ----> ------------> ----------------------------> -------> -------->

The run is always at one step. After Next, the screen shows the round that led there as one beat,
and after any other move, only that step. Inside has a box for almost every step, so there Next
takes single steps. A replay of a request moves the run itself, so the picture, the caption and the
code are all of that time.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from learnetcd.stepping.tiny_cluster import inside
from learnetcd.stepping.tiny_cluster.moment import Moment
from learnetcd.stepping.tiny_cluster.rounds import Round, power_round, round_of
from learnetcd.stepping.tiny_cluster.run import TinyRun
from learnetcd.view_model.code.task_outline import TaskOutline
from learnetcd.view_model.focus.logs import with_log_grid
from learnetcd.view_model.model import StageView
from learnetcd.view_model.model.beat import map_frames
from learnetcd.view_model.pictures import INSIDE, LOGS, RAFT, PictureCycle
from learnetcd.view_model.run import Action, Topic
from learnetcd.view_model.target import Target
from learnetcd.views.controller import idle_time
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.run_controller import RunController

PICTURES = PictureCycle((RAFT, INSIDE, LOGS))
PICTURE_KEYS = {"switch_picture": +1, "previous_picture": -1}


class Replay(NamedTuple):
    """A request that is over, and that Inside shows again."""

    label: str
    steps: range
    present: int
    """The step to return to."""
    round: Round | None
    """What was shown there."""


class TinyController(RunController):
    """A run of the tiny edition, with the picture and the round that the screen shows."""

    run: TinyRun

    def __init__(self, run: TinyRun) -> None:
        super().__init__(run)
        self.picture = RAFT
        self.round: Round | None = None
        """What is shown in place of the current step."""
        self.offer: Replay | None = None
        """What Next will replay, if the user has just come to Inside."""
        self.replay: Replay | None = None
        self._watched: Moment | None = None
        """The latest response that Inside has shown. Its request needs no replay."""
        self._power_rounds: list[tuple[Moment, Round]] = []
        """Each crash or restart of several members at once, with its last step."""

    # -- looking -----------------------------------------------------------------------------------

    def view(self) -> StageView:
        """The current round, step or call, in the chosen picture."""
        view = replace(self.run.view(), beat=self.round.beat) if self.round else self.walk.view()
        beat = view.beat
        if self.picture == LOGS:
            beat = map_frames(beat, with_log_grid)
        elif self.picture == INSIDE:
            outline = self.outline if self.walk.is_active else None
            beat = inside.with_inside(beat, self._moments, self._selected_name, outline)
            assert beat.board
            beat = replace(beat, board=replace(beat.board, is_replay=self.replay is not None))
        return replace(view, beat=beat, picture=self.picture)

    @property
    def outline(self) -> TaskOutline | None:
        """A round has the outline of the step that its caption is about."""
        has_row = self.selected and self.selected.kind == "row"
        return self.round.main.outline if self.round and not has_row else super().outline

    @property
    def remark(self) -> str:
        """The line below the caption offers any replay."""
        if self.offer:
            return f"Press → to replay {self.offer.label}, one step at a time."
        return super().remark

    @property
    def _moments(self) -> list[Moment]:
        return self.run.moments[: self.run.number + 1]

    @property
    def _selected_name(self) -> str:
        return self.run.names[self.selected_member - 1] if self.selected_member else ""

    # -- keys and clicks ---------------------------------------------------------------------------

    def has_key(self, key: Key) -> bool:
        """Tab works too."""
        return key.action in PICTURE_KEYS or super().has_key(key)

    def press(self, key: Key) -> Action | Topic | None:
        """Handle a key. Undo, redo and End show a whole round if they arrive at the end of one."""
        if key.action in PICTURE_KEYS:
            self.show(PICTURES.neighbor(self.picture, PICTURE_KEYS[key.action]))
            return None
        result = super().press(key)
        if key.action == "choose_member" and not self.replay:
            self.show(self.picture)  # each member has its own requests
        if key.action in ("undo", "redo", "last") and self.run.moment.ends_round:
            self.show_round()
        return result

    def select(self, target: Target) -> None:
        """A call belongs to one step of a round, so go back to that."""
        if target.kind == "picture":
            self.show(target.name)
            return
        if target.kind == "call" and self.round:
            self.move(partial(self.run.seek, self.round.main.beat.last))
            self.round = None
        super().select(target)

    def select_next_call(self) -> None:
        """Go on from the end of a round, or from the call that is shown."""
        shown, self.round = self.round, None
        if shown and shown.main is not self.run.moment:
            self.walk.next_step()
        else:
            super().select_next_call()

    # -- rounds ------------------------------------------------------------------------------------

    def next(self) -> None:
        """Start or end a replay, or else play to the end of a round."""
        if offer := self.offer:
            self.move(partial(self.run.seek, offer.steps.start))
            self.replay = offer
        elif (replay := self.replay) and self.run.number == replay.steps[-1]:
            self.move(partial(self.run.seek, replay.present))
            self.replay = None
            self.round = replay.round
        else:
            self._next_round()

    def perform(self, action: Action, answer: str = "") -> None:
        """Members that crash or restart together do so in one round."""
        start = self.run.number + 1
        super().perform(action, answer)
        if moments := self._moments[start:]:
            self.round = power_round(moments)
            if self.round:
                self._power_rounds.append((moments[-1], self.round))

    def _next_round(self) -> None:
        start = self.run.number + 1

        def play() -> None:
            idle_time.step_forward(self.run)
            self._finish_round()

        self.move(play)
        self.show_round(start)

    def finish_round(self) -> None:
        """Play what is left of the current round."""
        self.move(self._finish_round)
        self.show_round()

    def _finish_round(self) -> None:
        while self.picture != INSIDE and not self.run.moment.ends_round:
            self.run.next()

    def back(self) -> None:
        """Undo `next`, or else go to the previous call."""
        was_walking = self.walk.is_active
        if self.round and self.round.start < self.run.number and self.picture != INSIDE:
            self.move(partial(self.run.seek, self.round.start - 1))
        else:
            self.walk.back()
        if self.run.moment.ends_round and not was_walking:
            self.show_round()

    def show_round(self, since: int = 0) -> None:
        """Show the round so far as one beat, without any steps before `since`."""
        start = max(since, self.run.moment.round_start)
        moments = self.run.moments[start : self.run.number + 1]
        self.round = round_of(moments) if moments and self.picture != INSIDE else None
        for last, whole in self._power_rounds:
            if last is self.run.moment and since <= whole.start:
                self.round = whole

    def _travel(self, change: Callable[[], object]) -> None:
        before = self.run.moment
        last = self.run.moments[-1]
        try:
            super()._travel(change)
        finally:  # a step may fail after others have been taken
            if self.run.moment is not before:
                self.round = self.offer = None
        is_replayed = self.replay and self.run.number in self.replay.steps
        if not is_replayed or self.run.moments[-1] is not last:
            self.replay = None
        if self.picture == INSIDE and self.run.moment.beat.kind == "response":
            self._watched = self.run.moment

    # -- pictures ----------------------------------------------------------------------------------

    def show(self, picture: str) -> None:
        """Change only the picture. Inside offers to replay a request that has ended unwatched."""
        self.picture = picture
        self.offer = None
        if picture != INSIDE:
            self.replay = None
        elif self.run.view().at_end:
            self.offer = self._unwatched_request()

    def _unwatched_request(self) -> Replay | None:
        request = inside.latest_request(self.run.moment, self._selected_name)
        if request is None or not inside.is_answered(request):
            return None
        steps = inside.steps_of(request, self._moments)
        if self.run.moments[steps[-1]] is self._watched:
            return None
        return Replay(request.label, steps, self.run.number, self.round)
