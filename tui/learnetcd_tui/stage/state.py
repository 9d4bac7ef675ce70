"""The state of the stage at one instant of its animation.

| timers drain | messages fly, wave after wave |  the beat is complete
0          timer_animation_seconds                         duration_s
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.controller.on_call import OnCallView
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.session.views.run import GoalStatus
from learnetcd.stage import Beat, Frame, Member, StageView
from learnetcd.stage.board import group_new_arrows
from learnetcd_tui.canvas import Target

if TYPE_CHECKING:
    from learnetcd_tui.stage.console import ConsoleState

DRAIN_S = 0.8
"""The longest time for which timers are seen draining."""

WAVE_S = 0.55
"""The flight time of one message."""

ARROW_S = 0.7
"""The time in which a request or a response travels along an arrow of a board."""

NOTICEABLE_MS = 150
"""A shorter wait is not animated."""


@fast_dataclass(frozen=True, slots=True)
class StageState:
    """Everything that the stage draws, apart from the controller's view state."""

    view: StageView
    elapsed_s: float | None = None
    """The time since the beat started; None when its animation is over."""
    is_playing: bool = False
    selected: Target | None = None
    """The member or message whose actions are listed."""
    offers_loss: bool = False
    """Whether the footer offers to show a run that loses an entry."""
    shows_why: bool = False
    shows_code: bool = False
    """Whether the code pane is open even for a beat that has no code."""
    code_scroll: int = 0
    hint: str = ""
    """The next step of the tour, or another suggestion."""
    hides_future: bool = False
    """In a lesson or a lecture, nothing may reveal how the run continues."""
    is_live: bool = False
    """Real members cannot go back."""
    is_read_only: bool = False
    """Attached servers can only be watched."""
    can_play: bool = True
    """A lecture's script is only stepped through."""
    is_detour: bool = False
    """Whether a lecturer has left the script."""
    has_switched: bool = False
    """Whether the user has chosen the picture."""
    goals: tuple[GoalStatus, ...] = ()
    has_prompt: bool = False
    """Whether the cluster takes etcdctl commands."""
    console: ConsoleState | None = None
    """The etcdctl prompt, while it is open."""
    on_call: OnCallView | None = None
    """In an incident, `view` is its film."""

    @property
    def message_travel_fraction(self) -> float | None:
        """The elapsed fraction of the flight time: negative before it, None after it."""
        if self.elapsed_s is None:
            return None
        beat = self.view.beat
        traveled_s = self.elapsed_s - timer_animation_seconds(beat)
        return traveled_s / max(WAVE_S, message_travel_seconds(beat))

    @property
    def frame(self) -> Frame:
        """The members, logs and meters to draw. They change when the first message arrives."""
        beat = self.view.beat
        time = self.message_travel_fraction
        if time is None or self.elapsed_s is None:
            return beat.after
        if time < 0:  # the timers are still draining
            done = self.elapsed_s / timer_animation_seconds(beat)
            pairs = zip(beat.before.members, beat.ready.members, strict=True)
            members = tuple(_interpolate_timer(before, ready, done) for before, ready in pairs)
            return replace(beat.before, members=members)
        if beat.kind == "timeout":
            return beat.after
        arrivals = [flight.arrives for flight in beat.flights if flight.fate == "arrives"]
        return beat.ready if time < min(arrivals, default=0) else beat.after


def timer_animation_seconds(beat: Beat) -> float:
    """How long the timers drain before the cause of a beat."""
    if beat.kind == "timeout":
        return DRAIN_S
    return min(DRAIN_S, beat.waited_ms / 1000) if beat.waited_ms >= NOTICEABLE_MS else 0.0


def message_travel_seconds(beat: Beat) -> float:
    """How long the messages of a beat fly."""
    moving = [flight for flight in beat.flights if flight.start != flight.end]
    if not moving:
        return 0.0
    # A flight's times are fractions of the whole, and one flight takes `WAVE_S`.
    share_of_one_wave = moving[0].arrives - moving[0].departs
    return WAVE_S / share_of_one_wave


def duration_s(beat: Beat) -> float:
    """The length of a beat's animation."""
    if beat.board:
        groups = group_new_arrows(beat.board_before or beat.board, beat.board)
        waves = [arrows for arrows in groups if arrows]
        return ARROW_S * len(waves)
    return timer_animation_seconds(beat) + message_travel_seconds(beat)


def _interpolate_timer(before: Member, ready: Member, done: float) -> Member:
    if before.timer is None or ready.timer is None:
        return before
    return replace(before, timer=before.timer + (ready.timer - before.timer) * done)
