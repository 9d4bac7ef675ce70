"""The player: it moves a run from beat to beat, times the animation, and holds the selection.

A key takes effect at once. The animation only shows how the cluster got there, and the next key
cuts it short. During *play*, the beats follow each other without a key. An action does not stop
that, but a move does.
"""

from collections.abc import Callable
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.view_model.facts.race import Race, race_of
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.layout.diagram.rows import pending_messages
from learnetcd.view_model.layout.idle_beats import IDLE_KINDS
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.pictures import is_memory
from learnetcd.view_model.run import Beats
from learnetcd.view_model.target import Target
from learnetcd.views.controller import idle_time
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.timing import duration_s, landing_s
from learnetcd_tui.players.play_state import Play, PlayState
from learnetcd_tui.players.race import ShownRace
from learnetcd_tui.players.tour import Tour, awaits_no_op

READING_S = 1.6
"""During play, a finished beat stays this long."""

NOTICE_S = 4.0
"""During play, a notice stays at least this long, at every speed."""

NO_OP_BEATS = 3
"""The followers save it, the leader commits it, and the followers learn that."""

SPEEDS = (0.25, 0.5, 1.0, 2.0, 4.0, 8.0)

END_OF_RUN = "Paused at the end of the recorded run."
MANY_BEATS = "Several things happened. Press ← to step back through them."


class Player:
    """The user's place in a run."""

    notice = ""
    """The result of the last key, or the reason why it was rejected."""

    def __init__(self, run: Beats, *, animates: bool = True) -> None:
        self.run = run
        self.animates = animates
        self.tour = Tour()
        self._play = Play()
        self.is_asking = False
        """Whether a prompt or a dialog is open."""
        self.selected: Target | None = None
        """A member or a row until the next move, or a message while it is under way."""
        self.scrolled: int | None = None
        """See `StageState.scrolled`."""
        self._speed = 1.0
        self._elapsed_s = 0.0
        """The time since the beat began, multiplied by the speed."""
        self._is_animating = False
        self._outlasts_caption = False
        """Whether the cluster goes on changing after the beat's caption has appeared."""
        self._is_in_flight = False
        self._animates_next = False
        """Whether to animate the next beat even if it does not directly follow this one."""
        self._last_view: StageView | None = None
        self._race: ShownRace | None = None
        self._pause_reason = ""
        """Why Play cannot go on after the current beat. It first shows that beat's race."""
        self._timed_notice = ""
        self._notice_s = 0.0
        """How long that notice has been on the screen during play."""

    # --- drawing --------------------------------------------------------------------------------

    def state(self) -> StageState:
        """Catch up with the run, and return what to draw. Only a step forward is animated."""
        self._follow_race()
        return self._state_of(self._view())

    @property
    def shows_boxes(self) -> bool:
        """Whether the picture is about boxes, whose code comes before Why."""
        board = self._last_view.beat.board if self._last_view else None
        return board is not None and board.is_map

    def _view(self) -> StageView:
        """What the picture shows."""
        return self.run.view()

    def _state_of(self, view: StageView) -> StageState:
        old = self._last_view
        is_new = old is None or _identity(view.beat) != _identity(old.beat)
        if is_new and not self._race:
            self._begin_beat(view, old)
        self._last_view = view
        history = History(self.run, view)
        state = StageState(view, history, selected=self.selected, scrolled=self.scrolled)
        if self.selected and self.selected.kind == "row":
            state = replace(state, row_caption=self.run.beat_at(self.selected.index).caption)
        member = self.selected.member if self.selected else 0
        return self.animated_state(replace(state, selected_member=member, notice=self.notice))

    def _begin_beat(self, view: StageView, old: StageView | None) -> None:
        """Restart the animation, and end the selection unless it is a message that still flies."""
        is_next = old is not None and view.beat.first == old.beat.last + 1
        self._is_animating = self.animates and (is_next or self._animates_next)
        self._animates_next = False
        self._is_in_flight = True
        self._outlasts_caption = view.beat.caption_step > 0
        if old and self.is_playing and self._is_routine(old.beat) and self._is_routine(view.beat):
            self._is_in_flight = False  # with no pause between them, the caption would stay dim
        self._elapsed_s = 0.0
        self.scrolled = None
        in_flight = [Target("flight", name=message.id) for message in view.beat.after.messages]
        if self.selected not in in_flight or self.is_playing:
            self.selected = None

    def animated_state(self, state: StageState) -> StageState:
        """Return the state at the current instant, and end the animation if its time is up."""
        if self._elapsed_s >= duration_s(state.view.beat):
            self._is_animating = False
        if not self._is_animating or self._elapsed_s >= landing_s(state.view.beat):
            self._is_in_flight = False
        elapsed_s = self._elapsed_s if self._is_animating else None
        self._follow_waiting()
        return replace(
            state,
            view=self._race.shown(state.view) if self._race else state.view,
            elapsed_s=elapsed_s,
            is_in_flight=self._is_in_flight,
            is_playing=self.is_playing,
            is_waiting=self._play.state is PlayState.WAITING,
            is_touring=self.tour.is_on,
            speed=self._speed,
            racers=self._race.racers if self._race else (),
        )

    def land(self) -> None:
        """Skip the rest of a flight, so that a key acts on what the screen shows."""
        if self._is_in_flight or self._outlasts_caption:
            self._is_animating = False

    # --- timing ---------------------------------------------------------------------------------

    @property
    def needs_clock(self) -> bool:
        """Whether anything happens without a key."""
        return self._is_animating or self.is_playing

    def _follow_waiting(self) -> None:
        self._play.handle("wait" if self.is_asking or self.selected else "resume")

    def tick(self, seconds: float) -> bool:
        """Let time pass, and return whether more has changed than the animation's instant."""
        self._elapsed_s += seconds * self._speed
        self._follow_waiting()
        if self._play.state is not PlayState.PLAYING or self._last_view is None:
            return False
        self._time_notice(seconds)
        if race := self._race:
            is_due = race.advance(seconds * self._speed)
            if race.is_over:
                self._finish_race()
                self._pause_if_due()
            return is_due or race.is_over
        if self._elapsed_s < self._play_duration_s(self._last_view.beat):
            return False
        self._play_beat()
        return True

    def _time_notice(self, seconds: float) -> None:
        if self.notice != self._timed_notice:
            self._timed_notice = self.notice
            self._notice_s = 0.0
        self._notice_s += seconds

    def _play_duration_s(self, beat: Beat) -> float:
        """How long play stays on a beat, as measured by `_elapsed_s`."""
        seconds = duration_s(beat)
        needs_no_pause = self._is_routine(beat) and self.animates and seconds
        return seconds if needs_no_pause else seconds + READING_S

    def _is_routine(self, beat: Beat) -> bool:
        return beat.kind in IDLE_KINDS and not self._follows_script

    def change_speed(self, by: int) -> None:
        """Animate and play faster or slower. During play, the title shows the speed."""
        index = SPEEDS.index(self._speed) + by
        self._speed = SPEEDS[max(0, min(len(SPEEDS) - 1, index))]
        self.notice = "" if self.is_playing else f"Speed: {self._speed:g}x."

    # --- playing --------------------------------------------------------------------------------

    @property
    def is_playing(self) -> bool:
        """Whether Play is on, even if it is waiting."""
        return self._play.state is not PlayState.PAUSED

    def pause(self) -> None:
        """Stop Play. An animation still runs to its end, and a race freezes."""
        self._play.handle("pause")

    def toggle_play(self) -> None:
        """Pause, or else resume the race or play the next beat right away."""
        if self.is_playing and not self.selected:
            self.pause()
            return
        self.notice = ""
        self.selected = None
        self._play.handle("start")
        if not self._race:
            self._play_beat()

    def _play_beat(self) -> None:
        """Go to the next beat. If play cannot go on from there, the notice says why."""
        unread = self.notice if self._notice_s < NOTICE_S else ""
        before = self.run.view()
        was_scripted = self._follows_script
        may_race = self.animates and not self._keeps_authors_pace
        with self._play.acting():
            has_moved = self._play_next()
        self._elapsed_s = 0.0
        if not has_moved:
            self.pause()
            return
        view = self.run.view()
        self._pause_reason = self._reason_to_pause(before, view, was_scripted=was_scripted)
        self.notice = self.notice or unread
        is_next = view.beat.first == before.beat.last + 1
        if is_next and may_race and (race := race_of(view.beat)):
            self._start_race(race)
        if not self._race:
            self._pause_if_due()

    def _pause_if_due(self) -> None:
        if self._pause_reason:
            self.pause()
            self.notice = self._pause_reason

    def _play_next(self) -> bool:
        """Move on for play, and return False if something on the screen stands in its way."""
        return self.move(self.run.next)

    @property
    def _follows_script(self) -> bool:
        """Whether the beats ahead are a scene or a recording, at whose end Play pauses."""
        return True

    @property
    def _keeps_authors_pace(self) -> bool:
        """Whether the beats ahead are those of a scene or a lecture, which Play does not slow."""
        return False

    def _reason_to_pause(self, before: StageView, view: StageView, *, was_scripted: bool) -> str:
        if was_scripted:
            return self._end_notice() if view.at_end else ""
        return self._idle_notice(view) if before.at_end else ""

    def _end_notice(self) -> str:
        return END_OF_RUN

    def _idle_notice(self, view: StageView) -> str:
        return idle_time.pause_notice(view.stops)

    def _start_race(self, race: Race) -> None:
        self._race = self._show_race(race)
        if self._race:
            self._is_animating = False
            self._race.hold()

    def _show_race(self, race: Race) -> ShownRace | None:
        return ShownRace(race, self.run)

    def _follow_race(self) -> None:
        """Bring the run to the time shown, unless something else has moved it."""
        if self._race and self._race.is_held:
            self._race.hold()
        else:
            self._race = None

    def _finish_race(self) -> None:
        """Continue with the timeout, if a race is on the screen."""
        race, self._race = self._race, None
        if race and race.is_held:
            race.release()
            view = self._view()
            self._animates_next = True
            self._begin_beat(view, self._last_view)
            self._last_view = view
            self._elapsed_s = race.animated_s

    # --- moving ---------------------------------------------------------------------------------

    def next(self) -> None:
        """Finish the race, or else go to the next beat."""
        if self._race:
            self.move(self._finish_race)
            return
        skips_no_op = self._awaits_no_op
        self._next_beat()
        for _ in range(NO_OP_BEATS - 1):
            if skips_no_op and self._awaits_no_op:
                self._next_beat()

    @property
    def _awaits_no_op(self) -> bool:
        if not self.tour.is_on or self.selected:
            return False
        beat = self._view().beat
        return beat.board is None and awaits_no_op(beat.after)

    def _next_beat(self) -> None:
        self.move(self.run.next)

    def back(self) -> None:
        """Go to the previous beat."""
        self.move(self.run.back)

    def rewind(self) -> None:
        """Go to the beginning."""
        self.seek(0)

    def seek(self, number: int) -> None:
        """Go to a beat."""
        self.move(lambda: self.run.seek(number))

    def move(self, action: Callable[[], object]) -> bool:
        """Pause and run an action, from the end of the beat."""
        self.pause()
        self._finish_race()
        return self.report_errors(action)

    def report_errors(self, action: Callable[[], object]) -> bool:
        """Run an action. If it is impossible, the notice says why."""
        self.notice = ""
        try:
            action()
        except UserError as error:
            self.notice = str(error)
            return False
        return True

    # --- selecting ------------------------------------------------------------------------------

    @property
    def has_selected_message(self) -> bool:
        """Whether Enter delivers a message, instead of playing the next beat."""
        return self.selected is not None and self.selected.kind == "flight"

    def select(self, target: Target) -> None:
        """Select a member or a message, so that the next key acts on it. Play waits."""
        self.notice = ""
        self.selected = target

    def select_neighbor(self, by: int) -> None:
        """Select the next or the previous member, row or message."""
        view = self._view()
        beat = view.beat
        started = [member for member in beat.after.members if member.has_started]
        targets = [Target("member", member=member.id) for member in started]
        if beat.board is None and beat.after.log_grid is None:
            # The history has no top, so the way down from the members skips it.
            if by < 0 or self.selected not in targets:
                targets += self._row_targets(view)
            messages = pending_messages(beat.after)
            targets += [Target("flight", name=message.id) for message in messages]
        # With nothing selected, forward starts at the first target, and backward at the last.
        index = targets.index(self.selected) + by if self.selected in targets else min(0, by)
        self.scrolled = None
        if targets:
            self.select(targets[index % len(targets)])

    def _row_targets(self, view: StageView) -> list[Target]:
        """The marks of the diagram, from well above the selected one to the latest."""
        step = view.beat.last
        if self.selected and self.selected.kind == "row":
            step = self.selected.index
        rows = History(self.run, view).diagram(0, step).rows
        return [Target.of_mark(mark) for row in rows for mark in row.marks]


def _identity(beat: Beat) -> tuple[object, ...]:
    """The boxes of one beat differ in their subjects."""
    has_boxes = beat.board and (beat.board.request or is_memory(beat.board))
    return beat.last, beat.kind, beat.subjects if has_boxes else ()
