"""The player of a controller's session, which may be running, loading, or live.

A command may span many beats, and a *replay* then shows a few of them.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from time import monotonic

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClusterView
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.frames.messages import packet_target
from learnetcd.stepping.stage.pictures.hidden_events import (
    SHOWS_EFFECT,
    SHOWS_ELECTION,
    SHOWS_FAULTS,
    hides_next_election,
)
from learnetcd.stepping.stage.steps.step import MINOR_KINDS
from learnetcd.view_model.facts.race import Race
from learnetcd.view_model.model import Beat, Member, StageView
from learnetcd.view_model.pictures import MEMORY, RAFT, TITLES
from learnetcd.view_model.target import Target
from learnetcd.views.controller import key_defaults, play
from learnetcd.views.controller.acts import prediction, stepping
from learnetcd.views.controller.controller import CLUSTER_ACTIONS, Controller
from learnetcd.views.controller.default_members import default_member
from learnetcd.views.controller.keys import Key
from learnetcd_tui.painters.state import StageState
from learnetcd_tui.painters.timing import duration_s
from learnetcd_tui.players import hints
from learnetcd_tui.players.player import MANY_BEATS, Player
from learnetcd_tui.players.session_race import SessionRace

HURRIED_S = 0.2
"""The whole length of a beat while a real client waits. etcdctl gives up after 5 s."""

MAX_WORK_S = 0.03
"""The time per frame that is spent on loading a recording."""

MIN_REPLAYED_MS = 1000
"""A command is replayed if it takes this much of the cluster's time."""

REPLAY_READING_S = 1.0
MAX_REPLAYED_BEATS = 4

DETAILS = MINOR_KINDS | {"vote", "stored", "sync", "lost"}
"""The kinds of beat that a replay leaves out first."""


class SessionPlayer(Player):
    """The user's place in the controller's current session."""

    _race: SessionRace | None

    def __init__(self, controller: Controller, *, animates: bool = True) -> None:
        super().__init__(controller.stage, animates=animates)
        self.controller = controller
        controller.boxes.is_enabled = True
        self.hints = hints.Hints(self.tour)
        self.is_guided = False
        """Whether a lesson or a lecture gives the instructions, and may ask what comes next."""
        self.shows_races = True
        """False if other screens follow the session, which a race would move back and forth."""
        self._has_left_own_picture = False
        """Whether a fault or election has displaced the picture for typed commands."""
        self._replay: list[int] = []
        """The numbers of the latest command's beats that remain to be shown before its last one."""

    @property
    def notice(self) -> str:
        """The controller's notice."""
        return self.controller.notice

    @notice.setter
    def notice(self, text: str) -> None:
        self.controller.notice = text

    @property
    def stage(self) -> Stage:
        """The stage of the current session. A new stage makes the player forget its last view."""
        if self.run is not self.controller.stage:
            self.run = self.controller.stage
            self._last_view = None
            self._replay = []
        return self.controller.stage

    @property
    def replayed_step(self) -> int | None:
        """The step that is shown while a replay lags behind the session."""
        return self._last_view.beat.last if self._replay and self._last_view else None

    def target_of(self, action: str) -> int:
        """The member that the key for an action acts on."""
        return key_defaults.aimed_member(self.controller, action, self._members())

    @property
    def shows_boxes(self) -> bool:
        """Memory has boxes too, except as a scene's own picture."""
        is_memory = self.stage.chosen_picture == MEMORY
        return super().shows_boxes or (is_memory and self.stage.pictures().main != MEMORY)

    @property
    def _is_attached(self) -> bool:
        session = self.controller.session
        return session.is_live and not isinstance(session, Session)

    # --- drawing --------------------------------------------------------------------------------

    def state(self) -> StageState:
        """Catch up with the session, and return what to draw."""
        controller = self.controller
        self._follow_race()
        if controller.card:
            self.pause()
        self._reveal_fault_or_election()
        view = controller.boxes.view()
        pictures = self.stage.pictures()
        names_pictures = not self.is_guided or view.picture != pictures.main
        if self._replay:
            number = self._replay[0]
            (beat,) = self.stage.beats(number, number)
            view = replace(view, beat=beat, number=number)
        state = replace(self._state_of(view), pictures=pictures if names_pictures else None)
        self._update_selection()
        offer = controller.boxes.offer
        hint = self.hints.hint(controller.session, state, is_guided=self.is_guided, offer=offer)
        aside = controller.boxes.aside
        is_asked = self.is_guided or controller.card is not None
        return replace(
            state,
            selected=self.selected,
            selected_member=0 if controller.follows_leader else controller.member,
            hides_future=is_asked,
            hides_answers=is_asked,
            marks=controller.marks,
            goals=self.stage.goals(),
            aside=aside or controller.boxes.remark,
            hint="" if aside else hint,
            has_instruction=bool(hint) and (self.tour.is_on or self.shows_boxes),
            can_play=not self._is_attached,
            card=controller.card,
        )

    def _begin_beat(self, view: StageView, old: StageView | None) -> None:
        super()._begin_beat(view, old)
        self.hints.begin_beat(view, old)
        if self.controller.goal or not isinstance(self.controller.session, Session):
            self._is_animating = False
        if old is None:
            return
        if self._is_attached:
            self.notice = ""  # no key ends it, and it would hide the hint
        key_defaults.follow_move(self.controller, old.beat.after, view.beat.after)
        # Selecting a member in Inside redraws the same steps without their lit box.
        has_moved = (view.beat.first, view.beat.last) != (old.beat.first, old.beat.last)
        if has_moved and self.tour.is_on and not self.controller.follows_leader:
            self.controller.deselect()  # the tour's hints assume that keys act on the leader

    def _update_selection(self) -> None:
        """Keep the mark in the picture only on what the controller has selected."""
        controller = self.controller
        is_same_message = self.has_selected_message and controller.selected_packet
        if self.selected != controller.selected and not is_same_message:
            self.selected = None
        if controller.follows_leader and not self.is_guided:
            controller.member = default_member(self._members())

    # --- timing ---------------------------------------------------------------------------------

    @property
    def needs_clock(self) -> bool:
        """Whether anything happens without a key, as it does with real members."""
        controller = self.controller
        is_busy = bool(controller.goal or controller.is_loading or self._replay)
        is_real = controller.session.is_live or not isinstance(controller.session, Session)
        return super().needs_clock or is_busy or is_real

    def tick(self, seconds: float) -> bool:
        """Load, run, replay or play for one frame, and return whether the session has changed."""
        controller = self.controller
        if controller.is_loading:
            deadline = monotonic() + MAX_WORK_S
            while monotonic() < deadline and controller.is_loading:
                controller.continue_loading()
            return True
        if controller.goal:
            stepping.run_toward_goal(controller)
            return True
        if self._replay:
            return self._continue_replay(seconds)
        return super().tick(seconds) or controller.poll_updates()

    def _continue_replay(self, seconds: float) -> bool:
        self._elapsed_s += seconds * self._speed
        if self._last_view is None:
            return False
        if self._elapsed_s < duration_s(self._last_view.beat) + REPLAY_READING_S:
            return False
        del self._replay[0]
        self._elapsed_s = 0.0
        self._animates_next = True
        return True

    def _play_duration_s(self, beat: Beat) -> float:
        if self.controller.session.is_live and hints.has_waiting_client(beat):
            return HURRIED_S * self._speed  # the same real time at every speed
        return super()._play_duration_s(beat)

    # --- playing --------------------------------------------------------------------------------

    def toggle_play(self) -> None:
        """Play or pause. This also stops real members that run until a condition holds."""
        if self.controller.goal:
            self.controller.pause()
            return
        if self._race:
            self._race.uncover()
        super().toggle_play()

    def _play_next(self) -> bool:
        """Play stops at a question, but goes on while real members have nothing to do."""
        controller = self.controller
        with play.playing(controller):
            self._advance()
        return not (controller.was_rejected or controller.card)

    @property
    def _follows_script(self) -> bool:
        """Whether the rest of a scene lies ahead, or that of an unchanged recording."""
        session = self.controller.session
        if not isinstance(session, Session):
            return not session.is_live
        return self._keeps_authors_pace or (session.steps_ahead > 0 and not session.unsaved)

    @property
    def _keeps_authors_pace(self) -> bool:
        session = self.controller.session
        if not isinstance(session, Session) or not session.steps_ahead:
            return False
        return bool(session.history.origin.title) or self.is_guided

    def _end_notice(self) -> str:
        is_scene = self.controller.session.view().scene and not self.is_guided
        return hints.END_OF_SCENE if is_scene else super()._end_notice()

    def _idle_notice(self, view: StageView) -> str:
        return "" if self.controller.session.is_live else super()._idle_notice(view)

    def _show_race(self, race: Race) -> SessionRace | None:
        """Real clients would give up during a slow race."""
        if play.cursor_of(self.controller) is None or not self.shows_races:
            return None
        return SessionRace(race, self.controller)

    # --- acting ---------------------------------------------------------------------------------

    def do(self, action: str, text: str = "") -> None:
        """Perform an action of the controller. Play goes on only after one on the cluster."""
        if action in CLUSTER_ACTIONS:
            with self.acting():
                self.controller.do(action, text)
        else:
            self.pause()
            self.controller.do(action, text)

    @contextmanager
    def acting(self) -> Iterator[None]:
        """Let the block change the cluster at the time that is shown, without stopping play."""
        self._follow_race()
        race, self._race = self._race, None
        with self._play.acting(), race.interrupting() if race else nullcontext():
            yield
        if race and race.is_held:
            self._race = race
        elif race:
            self._animates_next = True

    # --- moving ---------------------------------------------------------------------------------

    def _next_beat(self) -> None:
        self.pause()
        self._advance()

    def _advance(self) -> None:
        """Show the next box or beat. A board gives way if its beat would span a whole election."""
        controller = self.controller
        if gives_way := self._hides_next_election():
            self._uncover_cluster()
        self._animates_next = controller.boxes.is_offered
        controller.next()
        if gives_way:
            self._announce(SHOWS_ELECTION)

    def back(self) -> None:
        """Go to the previous beat. For real members that do not wait, that opens their past."""
        session = self.controller.session
        notice = ""
        if self._is_attached or (isinstance(session, Session) and session.background):
            self.controller.do("past")
            notice = self.notice
        self.move(self.controller.boxes.back)
        self.notice = self.notice or notice

    def rewind(self) -> None:
        """Go to the beginning, which in a long run lies before the known beats."""
        session = self.controller.session
        if not isinstance(session, Session):
            super().rewind()
            return
        here = session.view().step

        def jump() -> None:
            session.seek(min(self.stage.opening_step(), here))
            self.stage.view()  # the slow part, which the user can cancel here but not in a redraw

        if not self.move(jump):
            session.seek(here)

    def move(self, action: Callable[[], object]) -> bool:
        """Pause and run an action on the stage, and let the controller follow it."""
        controller = self.controller
        controller.pause()
        controller.pending_seek = None
        before = controller.session.view()
        if not super().move(action):
            return False
        controller.highlight_new_sentences(before)
        if controller.predictions_enabled:
            prediction.show_next_question(controller)
        controller.refresh_explanation()
        return True

    def run_line(self, line: str) -> None:
        """Type a line at the prompt. If it waits for a second or more, replay that wait."""
        with self.acting():
            before = self.controller.session.view()
            picture = self.stage.view().picture
            has_run = self.move(lambda: self.controller.prompt.enter(line))
        if has_run and not self.controller.on_call:
            self._return_to_own_picture(before.step)
            self._replay_since(before)
            self._report_hidden_crash(before.step)
            if (shown := self.stage.view().picture) not in (picture, RAFT):
                self._announce(f"{SHOWS_EFFECT.format(TITLES[shown])} Tab changes it.")

    def _report_hidden_crash(self, since: int) -> None:
        """Say that a member stopped in the middle of a command that is not replayed."""
        if self._replay:
            return
        view = self.stage.view()
        for number, stop in enumerate(view.stops[: view.number]):
            if stop.step > since and stop.kind == "crash":
                (beat,) = self.stage.beats(number, number)
                self.notice = f"During that command: {beat.caption}"

    def run_command(self, command: str) -> None:
        """Run a command from the menu. If it spans several beats, replay them, and say so."""
        controller = self.controller
        with self.acting():
            before = controller.session.view()
            controller.do("more", command)
        if controller.was_rejected or controller.on_call or controller.session.is_live:
            return
        self._replay_since(before)
        view = self.stage.view()
        earlier = [stop for stop in view.stops[: view.number] if stop.step > before.step]
        if earlier and not self.notice:
            self.notice = MANY_BEATS

    def _replay_since(self, before: ClusterView) -> None:
        """Queue the main beats of a command, if it has taken a while."""
        self._reveal_fault_or_election()  # each picture has beats of its own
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
        self._replay = sorted(numbers[-MAX_REPLAYED_BEATS:])

    def skip_replay(self) -> None:
        """Show the end of the latest command at once."""
        self._replay = []

    # --- pictures -------------------------------------------------------------------------------

    def switch_picture(self, by: int = +1) -> None:
        """Show the same step in the next or the previous picture."""
        pictures = self.stage.pictures()
        self.show_picture(pictures.neighbor(self.stage.view().picture, by))

    def show_picture(self, name: str) -> None:
        """Show the same step in this picture. Play goes on, unless that would hide a race."""
        self._has_left_own_picture = False
        if self.report_errors(lambda: key_defaults.show_picture(self.controller, name)):
            self._last_view = None
        if self._race and name != RAFT:
            self.pause()

    def show_main_picture(self) -> None:
        """Return to the cluster, or to a scene's own picture."""
        key_defaults.keep_caption(self.controller)
        self.stage.show_main()
        self._last_view = None

    def _covering_view(self) -> StageView | None:
        """The view on the screen, if its board covers the cluster in free play."""
        stage = self.stage
        view = self._last_view
        if view is None or view.beat.board is None or self.is_guided:
            return None
        is_free_play = not self.controller.session.view().scene and stage.pictures().main == RAFT
        return view if is_free_play else None

    def _reveal_fault_or_election(self) -> None:
        boxes = self.controller.boxes
        view = self._covering_view()
        if view is None or not self.stage.hides_fault_or_election(since=view.beat.last):
            return
        is_kept = boxes.is_at_fault or boxes.follows_recovery or boxes.offer
        if self.stage.view().beat.board and not is_kept:
            self._uncover_cluster()
            self._announce(SHOWS_FAULTS)

    def _hides_next_election(self) -> bool:
        session = self.controller.session
        if not (isinstance(session, Session) and self._covering_view()):
            return False
        view = self.stage.view()  # an action may have changed the picture since it was drawn
        with session.lock:
            world = session.history.timeline.world
            if view.beat.board is None or view.beat.board.is_recovery:
                return False
            return hides_next_election(world, view.picture)

    def _announce(self, text: str) -> None:
        """Say why the picture has changed, after any other notice."""
        self.notice = f"{self.notice} {text}".lstrip()

    def _uncover_cluster(self) -> None:
        self._has_left_own_picture |= not self.stage.chosen_picture
        self.stage.show_main()

    def _return_to_own_picture(self, since: int) -> None:
        """Let a typed command without a fault or election show its effect on the store again."""
        if self._has_left_own_picture and not self.stage.hides_fault_or_election(since):
            self._has_left_own_picture = False
            self.stage.chosen_picture = ""

    # --- selecting ------------------------------------------------------------------------------

    def select(self, target: Target) -> None:
        """Select a member, a row or a message, here and in the controller."""
        if target.kind != "flight":
            self.controller.select(target)
        else:
            try:
                self.controller.select(packet_target(self.stage.packet(target.name)))
            except UserError as error:
                self.notice = str(error)
                return
        if target.kind == "member" and self.stage.chosen_picture:
            key_defaults.show_picture(self.controller, self.stage.chosen_picture)
        super().select(target)

    def prepare_key_defaults(self, key: Key) -> Key:
        """Aim a key at what the picture shows as selected, and give its prompt a default."""
        controller = self.controller
        if controller.selected_packet and not self.has_selected_message:
            controller.selected = None
        return key_defaults.prepare(controller, key, self._members())

    def _members(self) -> tuple[Member, ...]:
        return key_defaults.started_members((self._last_view or self.stage.view()).beat.after)
