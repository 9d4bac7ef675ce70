"""The state of the stage at one instant of its animation.

A beat plays hop by hop. During a hop, timers drain and messages fly; then the cluster changes.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.controller.on_call import OnCallView
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.session.views.run import GoalStatus
from learnetcd.stage import Beat, Frame, Member, StageView
from learnetcd.stage.board import group_new_arrows
from learnetcd.stage.model import Hop
from learnetcd_tui.canvas import Target

if TYPE_CHECKING:
    from learnetcd_tui.stage.console import ConsoleState

DRAIN_S = 0.8
"""The longest time for which timers are seen draining."""

FLIGHT_S = 0.7
"""The flight time of one message."""

STILL_S = 0.3
"""How long a state stays in view if nothing moves before the next one."""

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
    selected_member: int = 0
    """The member that the user has selected, which stays marked from beat to beat; 0 for none."""
    target_member: int = 0
    """The member that keys act on."""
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
    def hops_played(self) -> float | None:
        """How far the animation is: 1.5 in the middle of the second hop, None after the last."""
        if self.elapsed_s is None:
            return None
        left_s = self.elapsed_s
        for number, seconds in enumerate(hop_seconds(self.view.beat)):
            if left_s < seconds:
                return number + left_s / seconds
            left_s -= seconds
        return None

    @property
    def frame(self) -> Frame:
        """The members, logs and meters to draw."""
        played = self.hops_played
        if played is None:
            return self.view.beat.after
        hop = self.view.beat.hops[int(played)]
        pairs = zip(hop.before.members, hop.ready.members, strict=True)
        members = tuple(_interpolate_timer(before, ready, played % 1) for before, ready in pairs)
        return replace(hop.before, members=members)


def hop_seconds(beat: Beat) -> list[float]:
    """The length of each hop of a beat."""
    hops = beat.hops
    if beat.after.log_grid:  # nothing flies or drains there
        return [
            STILL_S / beat.speed if hop.before.log_grid != hop.after.log_grid else 0 for hop in hops
        ]
    moving = [flight for flight in beat.flights if flight.start != flight.end]
    with_flights = {number for flight in moving for number in flight.moves_in(len(hops))}
    lengths = []
    for number, hop in enumerate(hops):
        seconds = _drain_seconds(hop)
        if number in with_flights:
            seconds = max(seconds, FLIGHT_S)
        elif number > 0:
            seconds = max(seconds, STILL_S)
        lengths.append(seconds / beat.speed)
    return lengths


def _drain_seconds(hop: Hop) -> float:
    pairs = zip(hop.before.members, hop.ready.members, strict=True)
    if any(before.timer and ready.timer == 0 for before, ready in pairs):
        return DRAIN_S
    waited_ms = hop.ready.now_ms - hop.before.now_ms
    return min(DRAIN_S, waited_ms / 1000) if waited_ms >= NOTICEABLE_MS else 0.0


def duration_s(beat: Beat) -> float:
    """The length of a beat's animation."""
    if beat.board:
        groups = group_new_arrows(beat.board_before or beat.board, beat.board)
        waves = [arrows for arrows in groups if arrows]
        return ARROW_S * len(waves)
    return sum(hop_seconds(beat))


def _interpolate_timer(before: Member, ready: Member, done: float) -> Member:
    if before.timer is None or ready.timer is None:
        return before
    return replace(before, timer=before.timer + (ready.timer - before.timer) * done)
