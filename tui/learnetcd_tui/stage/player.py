"""The player: it moves the controller's session from beat to beat and times the animation.

A key takes effect at once. The animation only shows how the cluster got there, and the next key
cuts it short. During *play*, the beats follow each other without a key. A command at the prompt may
span many beats, and a *replay* then shows the last few of them.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.controller.acts import prediction, what_if
from learnetcd.controller.controller import CLUSTER_ACTIONS, Controller
from learnetcd.controller.keys import KEYS_BY_NAME, Key
from learnetcd.controller.on_call import OnCall
from learnetcd.errors import UserError
from learnetcd.session import table_runs
from learnetcd.session.session import Session
from learnetcd.stage import Beat, Member, Stage, StageView, Stop
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage import tour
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

SPEEDS = (0.25, 0.5, 1.0, 2.0, 4.0, 8.0)

END_OF_SCENE = "End of the scene. Press Home to replay it, → to continue, or s for another."
AT_TABLE = "Press ? for the answers, ← for the history, or J to edit the table."
LEFT_SCENE = "This run has left the scene's story. Press {}."
MORE_TIME = "To make etcdctl wait longer, add --command-timeout=1h."
PLAY_FIRST = "Press space and retry, or give etcdctl --command-timeout=1h."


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
            controller.member = self._default_member().id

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
            target_member=self._target_member(),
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
        if self.controller.session.is_live and _has_waiting_client(beat):
            return HURRIED_S * self._speed  # the same real time at every speed
        return duration_s(beat) + READING_S

    # --- hints ------------------------------------------------------------------------------------

    def _left_scene_hint(self, view: StageView) -> str:
        """The hint that the run has left its scene. It lasts two beats once the prompt closes."""
        if self._left_scene_at is None or view.number > self._left_scene_at + 1:
            return ""
        session = self.controller.session
        if session.script():
            return LEFT_SCENE.format("r to restart the scene")
        if len(session.branches()) > 1:
            return LEFT_SCENE.format("B to return to its branch")
        return ""

    def _hint(self, view: StageView) -> str:
        session = self.controller.session
        if view.beat.caption.startswith(table_runs.QUESTION):
            return AT_TABLE
        if view.title == table_runs.HEADING:
            return ""
        if self.is_touring and not session.view().scene:
            return tour.next_tour_hint(view.beat.after)
        if self._has_stepped_to_end and session.view().scene:
            return END_OF_SCENE
        if not isinstance(session, Session):
            hint = "These servers run on their own. Press I for their events."
            return hint if session.is_live else ""
        if session.is_live:
            return self._live_hint(session, view.beat)
        if view.number == 0:
            if view.at_end and session.script():
                return "Press r to load this scene's script, or → to let the cluster run."
            return "Press → to start, / to search all actions, or s for scenes and lessons."
        return ""

    def _live_hint(self, session: Session, beat: Beat) -> str:
        frame = beat.after
        if _has_waiting_client(beat):
            waiting = session.countdown or "A client is waiting."
            return waiting if self.is_playing else f"{waiting} Press → to step its request."
        if session.background:
            if not any(member.role == "leader" and member.up for member in frame.members):
                return "Without a leader, all requests wait. Press → to continue."
            if frame.clients:
                return "Press ← to step back through this write, with no time limit."
        elif session.abandoned_request:
            advice = MORE_TIME if self.is_playing else PLAY_FIRST
            return f"{session.abandoned_request}\n{advice}"
        if session.invitation and not frame.clients:
            gap = "\n" if session.background else " "  # so that the command can be copied whole
            return f"In another terminal:{gap}{session.invitation[0]}"
        return ""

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
        timeline = self.controller.session.full().history.timeline
        step = timeline.step
        started_at = timeline.world.now
        if not self.move(lambda: self.controller.prompt.enter(line)) or self.controller.on_call:
            return
        view = self.stage.view()
        self._animates_next = view.beat.first > step
        if self.animates and timeline.world.now - started_at >= MIN_REPLAYED_MS:
            beats = self.stage.beats(view.number - MAX_REPLAYED_BEATS, view.number - 1)
            self._replay = [
                beat for beat in beats if beat.first > step and beat.kind != "heartbeat"
            ]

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
        """Aim a key at a member for which it makes sense, and give its prompt a default."""
        members = self._members()
        self._aim_at_visible_target(key.action)
        name = self.stage.view().beat.after.name(self.controller.member)
        if key is KEYS_BY_NAME["P"]:
            return _with_default_write(key, name, self._highest_value_of_x() + 1)
        if key.action in ("get", "compare_reads"):
            return replace(key, prompt=key.prompt.replace("the selected member", name))
        if key is KEYS_BY_NAME["C"] and len(members) > 1:
            return _with_default_partition(key, self.controller.member, members)
        return key

    def _aim_at_visible_target(self, action: str) -> None:
        """Make the controller's selections agree with those that the stage shows."""
        controller = self.controller
        if controller.selected_packet and not self.has_selected_message:
            controller.selected = None
        if action in CLUSTER_ACTIONS:
            controller.member = self._target_member()
        suitable = _suitable_members(action, self._members())
        may_redirect = controller.follows_leader or action == "restart"  # the footer names whom
        if suitable and controller.member not in suitable and may_redirect:
            controller.member = suitable[0]
            controller.follows_leader = True

    def _target_member(self) -> int:
        """The member that keys act on, which is running unless the user has selected it."""
        running = [member.id for member in self._members() if member.up]
        if self.controller.follows_leader and self.controller.member not in running:
            return self._default_member().id
        return self.controller.member

    def _default_member(self) -> Member:
        """Return the latest leader, or else preferably a running member of the cluster."""
        members = self._members()
        return max(
            members,
            key=lambda member: (
                member.role == "leader",
                member.up,
                not member.membership,
                member.term,
            ),
        )

    def _members(self) -> tuple[Member, ...]:
        frame = (self._last_view or self.stage.view()).beat.after
        return tuple(member for member in frame.members if member.has_started)

    def _highest_value_of_x(self) -> int:
        highest = 0
        for client in self.controller.session.view().clients:
            if match := re.match(r"put x=(\d{1,9}) ", client.text):
                highest = max(highest, int(match[1]))
        return highest


def _suitable_members(action: str, members: tuple[Member, ...]) -> list[int]:
    """Return the members that an action prefers. Most actions prefer none."""
    if action == "restart":
        crashed = [member.id for member in members if member.status == "crashed"]
        return crashed or [member.id for member in members if not member.up]
    if action == "time_out":
        return [member.id for member in members if member.timer is not None]
    return []


def _with_default_write(key: Key, member_name: str, value: int) -> Key:
    write = f"x={value}"
    prompt = f"put at {member_name}: type key=value, or just Enter for {write}"
    return replace(key, argument=write, prompt=prompt)


def _with_default_partition(key: Key, isolated: int, members: tuple[Member, ...]) -> Key:
    others = "".join(str(member.id) for member in members if member.id != isolated)
    prompt = f"type groups such as 1|23, or just Enter to isolate S{isolated}"
    return replace(key, argument=f"{isolated}|{others}", prompt=prompt)


def _has_waiting_client(beat: Beat) -> bool:
    return any(client.state == "waiting" for client in beat.after.clients)
