"""The player: it moves the controller's session from beat to beat and times the animation.

A key takes effect at once. The animation only shows how the cluster got there, and the next key
cuts it short. During *play*, the beats follow each other without a key. A command may span
many beats, and a *replay* then shows a few of them.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.controller.acts import prediction, what_if
from learnetcd.controller.controller import Controller
from learnetcd.controller.keys import Key
from learnetcd.controller.on_call import OnCall
from learnetcd.errors import UserError
from learnetcd.session.session import Session
from learnetcd.session.views import ClusterView
from learnetcd.stage import Beat, Member, Stage, StageView, Stop
from learnetcd.stage.steps import MINOR_KINDS
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage import hints, key_defaults
from learnetcd_tui.stage.code import scrolled
from learnetcd_tui.stage.state import StageState, duration_s

if TYPE_CHECKING:
    from learnetcd_tui.stage.console import Console

READING_S = 1.6
"""During play, a finished beat stays this long."""

HURRIED_S = 0.2
"""The whole length of a beat while a real client waits. etcdctl gives up after 5 s."""

MIN_REPLAYED_MS = 1000
"""A command is replayed if it takes this much of the cluster's time."""

REPLAY_READING_S = 1.0
MAX_REPLAYED_BEATS = 4

DETAILS = MINOR_KINDS | {"vote", "stored", "sync", "lost"}
"""The kinds of beat that a replay leaves out first."""

SPEEDS = (0.25, 0.5, 1.0, 2.0, 4.0, 8.0)


class Player:
    """The stage of a controller's session, and what the user has opened on it."""

    def __init__(self, controller: Controller, *, animates: bool = True) -> None:
        self.controller = controller
        self.animates = animates

        # What the user has opened.
        self.is_touring = False
        self.shows_why = False
        self.shows_code = False
        self.code_scroll = 0
        self.selected: Target | None = None
        """Whose actions are listed: a member until the next move, or a message while it flies."""
        self.console: Console | None = None
        """The etcdctl prompt, once it has been opened."""
        self.film_position = 0
        """In an incident: the beat of its film."""

        # Timing.
        self.is_playing = False
        self._speed = 1.0
        self._elapsed_s = 0.0
        """The time since the beat began, multiplied by the speed."""
        self._is_animating = False
        self._animates_next = False
        """Whether to animate the next beat even if it does not directly follow this one."""
        self._replay: list[Beat] = []
        """The beats of the latest command that remain to be shown before its last one."""

        # What has been shown, so that a change can be noticed.
        self._stage: Stage | None = None
        self._on_call: OnCall | None = None
        self._last_view: StageView | None = None
        self._has_stepped_to_end = False
        self._has_switched_picture = False
        self._left_scene_at: int | None = None
        """The beat at which the user was told that the run has left the scene."""

    @property
    def open_console(self) -> Console | None:
        """The etcdctl prompt, if it is open."""
        if self.console is None or not self.console.is_open or not self._has_prompt:
            return None
        on_call = self.controller.on_call
        if on_call and on_call.is_revealed:  # the film covers the prompt
            return None
        return self.console

    @property
    def _has_prompt(self) -> bool:
        session = self.controller.session
        return isinstance(session, Session) and session.has_prompt

    @property
    def stage(self) -> Stage:
        """The stage of the current session. A new stage makes the player forget its last view."""
        if self._stage is not self.controller.stage:
            self._stage = self.controller.stage
            self._last_view = None
            self._has_switched_picture = False
        return self.controller.stage

    # --- drawing --------------------------------------------------------------------------------

    def state(self, *, is_guided: bool = False) -> StageState:
        """Catch up with the session, and return what to draw. Only a step forward is animated.

        `is_guided`: a lesson or a lecture gives the instructions, and may ask what comes next.
        """
        if on_call := self.controller.on_call:
            return self._catch_up_with_incident(on_call, is_guided=is_guided)
        view = self._update_view()
        self._update_selection(is_guided=is_guided)
        self._update_left_scene_at(view)
        return self.animated_state(self._build_state(view, is_guided=is_guided))

    def _update_view(self) -> StageView:
        """Remember and return the view to show, which lags behind the session during a replay."""
        view = self.stage.view()
        if self._replay:
            view = replace(view, beat=self._replay[0])
        self._start_beat_if_new(view)
        if self.shows_code:
            view = replace(view, beat=replace(view.beat, code=self.stage.code(view.beat)))
        self._last_view = view
        return view

    def _start_beat_if_new(self, view: StageView) -> None:
        """Restart the animation, and close what the user opened on the previous beat."""
        old = self._last_view
        if old and (view.beat.last, view.beat.kind) == (old.beat.last, old.beat.kind):
            return
        should_animate = self._animates_next
        self._has_stepped_to_end = False
        if old and view.beat.first == old.beat.last + 1:
            should_animate = True
            self._has_stepped_to_end = view.at_end and not old.at_end and view.stops == old.stops
        self._is_animating = self.animates and should_animate and not self.controller.running
        self._animates_next = False
        self._elapsed_s = 0.0
        self._end_outdated_selection(view, old)
        self.shows_why = False
        self.code_scroll = 0

    def _end_outdated_selection(self, view: StageView, old: StageView | None) -> None:
        """Deselect a message that has gone, and a member that is still down after a move."""
        frame = view.beat.after
        in_flight = [Target("flight", name=message.id) for message in frame.messages]
        if self.selected not in in_flight or self.is_playing:
            self.selected = None
        members = frame.members + (old.beat.after.members if old else ())
        if not any(member.up for member in members if member.id == self.controller.member):
            self.controller.follows_leader = True

    def _update_selection(self, *, is_guided: bool) -> None:
        controller = self.controller
        if controller.follows_leader and controller.selected is None:
            self.selected = None  # it belonged to another run
        if self.has_selected_message and not controller.selected_packet:
            self.selected = None  # the user has asked about something else
        if self.is_touring and self.selected is None:
            controller.follows_leader = True  # as the tour's hints assume
        if controller.follows_leader and not is_guided:
            controller.member = key_defaults.default_member(self._members())

    def _update_left_scene_at(self, view: StageView) -> None:
        if not view.has_left_scene or self.open_console:  # the prompt covers the hint
            self._left_scene_at = None
        elif self._left_scene_at is None:
            self._left_scene_at = view.number

    def _build_state(self, view: StageView, *, is_guided: bool) -> StageState:
        hint = self._left_scene_hint(view)
        if not hint and not is_guided:
            hint = self._hint(view)
        session = self.controller.session
        state = StageState(
            view,
            hint=hint,
            selected_member=0 if self.controller.follows_leader else self.controller.member,
            target_member=key_defaults.target_member(self.controller, self._members()),
            hides_future=is_guided,
            is_live=session.is_live,
            is_read_only=not isinstance(session, Session),
            has_switched=self._has_switched_picture,
            goals=self.stage.goals(),
            has_prompt=self._has_prompt,
            offers_loss=self.shows_why and what_if.offers_loss(self.controller),
        )
        if console := self.open_console:
            step = view.beat.last if self._replay else None
            state = replace(state, console=console.state(self.controller.prompt, step))
        return state

    def _catch_up_with_incident(self, on_call: OnCall, *, is_guided: bool) -> StageState:
        """Return an incident's state. A new one opens the prompt, unless a lesson has the keys."""
        from learnetcd_tui.stage.console import Console  # lazy: it needs `ctl`

        if self.console is None or on_call is not self._on_call:
            self.console = Console()
            self._on_call = on_call
            self.console.is_open = not is_guided
        beats = on_call.film()
        self.film_position = max(0, min(self.film_position, len(beats) - 1))
        view = StageView(
            title="",
            layers=("timers", "logs"),
            beat=beats[self.film_position],
            number=self.film_position,
            stops=tuple(Stop(beat.last, beat.label) for beat in beats),
            can_go_back=False,
            at_end=False,
        )
        console = self.console.state(self.controller.prompt, step=None)
        is_typing = self.console.is_open
        return StageState(view, console=console, has_prompt=is_typing, on_call=on_call.view())

    # --- timing -----------------------------------------------------------------------------------

    def animated_state(self, state: StageState) -> StageState:
        """Return the state at the current instant, and end the animation if its time is up."""
        if self._elapsed_s >= duration_s(state.view.beat):
            self._is_animating = False
        elapsed_s = self._elapsed_s if self._is_animating else None
        return replace(
            state,
            elapsed_s=elapsed_s,
            is_playing=self.is_playing or self.controller.running,
            selected=self.selected,
            shows_why=self.shows_why,
            shows_code=self.shows_code,
            code_scroll=self.code_scroll,
        )

    def tick(self, seconds: float) -> bool:
        """Let time pass, and return whether play has moved on to another beat."""
        self._elapsed_s += seconds * self._speed
        if self._replay and self._elapsed_s >= duration_s(self._replay[0]) + REPLAY_READING_S:
            del self._replay[0]
            self._elapsed_s = 0.0
            self._animates_next = True
            return True
        if not self.is_playing or self._last_view is None:
            return False
        if self._elapsed_s < self._play_duration_s(self._last_view.beat):
            return False
        self._play_beat()
        return True

    def _play_duration_s(self, beat: Beat) -> float:
        """How long play stays on a beat, as measured by `_elapsed_s`."""
        if self.controller.session.is_live and hints.has_waiting_client(beat):
            return HURRIED_S * self._speed  # the same real time at every speed
        return duration_s(beat) + READING_S

    # --- hints ------------------------------------------------------------------------------------

    def _left_scene_hint(self, view: StageView) -> str:
        """The hint that the run has left its scene. It lasts two beats once the prompt closes."""
        if self._left_scene_at is None or view.number > self._left_scene_at + 1:
            return ""
        return hints.left_scene_hint(self.controller.session)

    def _hint(self, view: StageView) -> str:
        return hints.next_action_hint(
            self.controller.session,
            view,
            is_touring=self.is_touring,
            is_playing=self.is_playing,
            has_stepped_to_end=self._has_stepped_to_end,
        )

    # --- moving ---------------------------------------------------------------------------------

    def next(self) -> None:
        """Go to the next beat."""
        self.is_playing = False
        self.controller.do("next_beat")

    def back(self) -> None:
        """Go to the previous beat. For real members with a filter, that opens their past."""
        session = self.controller.session
        if isinstance(session, Session) and session.background:
            self.controller.do("past")
            notice = self.controller.notice
            self.move(self.stage.back)
            self.controller.notice = self.controller.notice or notice
            return
        self.move(self.stage.back)

    def first(self) -> None:
        """Go to the opening."""
        self.move(lambda: self.stage.seek(0))

    def switch_picture(self) -> None:
        """Show the same step in the other picture: Raft's, or the run's own."""
        switch = self.stage.view().switch
        if switch is None:
            self.controller.notice = "This run has only the picture of Raft so far."
        else:
            self.show_picture(switch.picture)

    def show_picture(self, name: str) -> None:
        """Show the same step in this picture."""
        if self.move(lambda: self.stage.show(name)):
            self._has_switched_picture = True
            self._last_view = None

    def run_line(self, line: str) -> None:
        """Type a line at the prompt. If it waits for a second or more, replay that wait."""
        before = self.controller.session.view()
        if self.move(lambda: self.controller.prompt.enter(line)) and not self.controller.on_call:
            self._replay_since(before)
            self._report_hidden_crash(before.step)

    def _report_hidden_crash(self, since: int) -> None:
        """Say that a member stopped in the middle of a command that is not replayed."""
        if self._replay:
            return
        view = self.stage.view()
        for number, stop in enumerate(view.stops[: view.number]):
            if stop.step > since and stop.kind == "crash":
                (beat,) = self.stage.beats(number, number)
                self.controller.notice = f"During that command: {beat.caption}"

    def run_command(self, command: str) -> None:
        """Run a command from the menu. If it spans several beats, replay them, and say so."""
        controller = self.controller
        before = controller.session.view()
        controller.do("more", command)
        if controller.was_rejected or controller.on_call or controller.session.is_live:
            return
        self._replay_since(before)
        view = self.stage.view()
        earlier = [stop for stop in view.stops[: view.number] if stop.step > before.step]
        if earlier and not controller.notice:
            controller.notice = hints.MANY_BEATS

    def _replay_since(self, before: ClusterView) -> None:
        """Queue the main beats of a command, if it has taken a while."""
        view = self.stage.view()
        self._animates_next = view.beat.first > before.step
        if not self.animates or view.beat.after.now_ms - before.now_ms < MIN_REPLAYED_MS:
            return
        stops = view.stops
        numbers = [
            number
            for number in range(1, view.number)
            if stops[number - 1].step >= before.step and stops[number].kind != "heartbeat"
        ]
        numbers.sort(key=lambda number: stops[number].kind not in DETAILS)
        self._replay = []
        for number in sorted(numbers[-MAX_REPLAYED_BEATS:]):
            self._replay += self.stage.beats(number, number)

    def skip_replay(self) -> None:
        """Show the end of the latest command at once."""
        self._replay = []

    def toggle_play(self) -> None:
        """Play, starting with the next beat right away, or pause."""
        if self.is_playing or self.controller.running:
            self.is_playing = False
            self.controller.pause()
        else:
            self._play_beat()

    def scroll_code(self, key: str) -> None:
        """Move the code pane `up` or `down`."""
        code = self._last_view.beat.code if self._last_view else None
        self.code_scroll = scrolled(code, self.code_scroll, key)

    def change_speed(self, by: int) -> None:
        """Animate and play faster or slower."""
        index = SPEEDS.index(self._speed) + by
        self._speed = SPEEDS[max(0, min(len(SPEEDS) - 1, index))]
        self.controller.notice = f"Speed: {self._speed:g}x."

    def move(self, action: Callable[[], object]) -> bool:
        """Pause and run an action on the stage. If it is impossible, the notice says why."""
        controller = self.controller
        self.is_playing = False
        controller.pause()
        controller.notice = ""
        controller.pending_seek = None
        before = controller.session.view()
        try:
            action()
        except UserError as error:
            controller.notice = str(error)
            return False
        controller.highlight_new_sentences(before)
        if controller.predictions_enabled:
            prediction.show_next_question(controller)
        controller.refresh_explanation()
        return True

    def _play_beat(self) -> None:
        """Go to the next beat. Play stops at a question, and at the end of the recorded steps."""
        was_recorded = not self.stage.view().at_end
        self.next()
        has_moved = not self.controller.was_rejected
        is_over = was_recorded and self.stage.view().at_end
        self.is_playing = has_moved and not is_over and self.controller.card is None
        self._elapsed_s = 0.0

    # --- selecting ------------------------------------------------------------------------------

    @property
    def has_selected_message(self) -> bool:
        """Whether Enter delivers a message, instead of playing the next beat."""
        return self.selected is not None and self.selected.kind == "flight"

    def select(self, target: Target) -> None:
        """Select a member or a message, so that the next key acts on it."""
        self.is_playing = False
        self.shows_why = False
        self.controller.notice = ""
        if target.kind == "member":
            self.controller.select(target)
            self.controller.follows_leader = False
        else:
            try:
                packet = self.stage.packet(target.name)
            except UserError as error:
                self.controller.notice = str(error)
                return
            self.controller.select(Target.of_packet(packet))
            self.controller.follows_leader = True
        self.selected = target

    def select_neighbor(self, by: int) -> None:
        """Select the next or the previous member or message."""
        beat = self.stage.view().beat
        frame = beat.after
        started = [member for member in frame.members if member.has_started]
        targets = [Target("member", member=member.id) for member in started]
        if beat.board is None:
            targets += [Target("flight", name=message.id) for message in frame.messages]
        # With nothing selected, forward starts at the first target, and backward at the last.
        index = targets.index(self.selected) + by if self.selected in targets else min(0, by)
        self.select(targets[index % len(targets)])

    def prepare_key_defaults(self, key: Key) -> Key:
        """Aim a key at what the stage shows as selected, and give its prompt a default."""
        controller = self.controller
        if controller.selected_packet and not self.has_selected_message:
            controller.selected = None
        key_defaults.aim(controller, key.action, self._members())
        return key_defaults.with_default(key, controller, self._members())

    def _members(self) -> tuple[Member, ...]:
        frame = (self._last_view or self.stage.view()).beat.after
        return tuple(member for member in frame.members if member.has_started)
