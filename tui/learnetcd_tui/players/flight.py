"""A beat in flight: the picture is still on its way to what the beat's words report.

    key             the arrow lands
     │── in flight ──│── messages leave ──│── reading ──
      the previous    the beat's own caption, hint, goals and pane
      caption, dim

The run is already at the end of the beat, so every text about it has to wait.
"""

from dataclasses import replace

from learnetcd.view_model.layout.idle_beats import IDLE_KINDS
from learnetcd.view_model.model import Frame, Meter
from learnetcd_tui.painters.state import StageState


def hold_back(state: StageState, drawn: StageState | None) -> StageState:
    """In flight, keep only the texts and goals that are already on the screen."""
    if drawn is None or not state.is_in_flight:
        return state
    return replace(
        state,
        earlier_caption=_earlier_caption(state, drawn),
        earlier_tally=_earlier_tally(state, drawn),
        earlier_frame=_earlier_frame(state, drawn),
        notice=state.notice if state.notice == drawn.notice else "",
        hint=state.hint if state.hint == drawn.hint else "",
        aside=state.aside if state.aside == drawn.aside else "",
        card=state.card if state.card == drawn.card else None,
        goals=drawn.goals,
        marks=drawn.marks,
    )


def _earlier_caption(state: StageState, drawn: StageState) -> str:
    """A key that cuts a flight short brings up that beat's caption, so none is ever skipped."""
    if not state.view.beat.caption:  # a lecture's slide has taken its place
        return ""
    if _is_same_flight(state, drawn):
        return drawn.earlier_caption
    if state.view.beat.lead_in and (state.is_playing or not drawn.is_in_flight):
        return state.view.beat.lead_in
    ends_idle_time = drawn.view.beat.kind in IDLE_KINDS and state.view.beat.kind not in IDLE_KINDS
    if ends_idle_time and not drawn.is_in_flight:
        return ""  # "Nothing more will happen" would stand below a request that is on its way
    return drawn.captioned_beat.caption


def _earlier_tally(state: StageState, drawn: StageState) -> tuple[Meter, ...]:
    """A majority stays with its caption.

    Beside "has 2 of 3 votes", the no-op's "needs 1 more" would seem to count votes.
    """
    if _earlier_caption(state, drawn) in ("", state.view.beat.lead_in):
        return ()
    if _is_same_flight(state, drawn):
        return drawn.earlier_tally
    tally = drawn.view.beat.after.tally
    return tuple(meter for meter in tally if meter.reached)


def _earlier_frame(state: StageState, drawn: StageState) -> Frame | None:
    """Where requests overlap, the next beat is often about another one."""
    if _earlier_caption(state, drawn) in ("", state.view.beat.lead_in):
        return None
    if not drawn.view.beat.after.follows_requests:
        return None
    return drawn.earlier_frame if _is_same_flight(state, drawn) else drawn.view.beat.after


def _is_same_flight(state: StageState, drawn: StageState) -> bool:
    return drawn.is_in_flight and drawn.view.beat == state.view.beat
