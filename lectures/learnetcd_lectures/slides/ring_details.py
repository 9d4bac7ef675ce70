"""What the projector shows in Raft's picture, and a small still leaves out.

These are the labels "log" and "majority", and a bar for each election timer.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.stepping.labels import fit_label
from learnetcd.stepping.stage import Beat, Frame
from learnetcd.views.figures.stage.colors import DIM, RULE, VOTE, WIRE
from learnetcd.views.figures.stage.stage_layout import (
    INDEX_HEIGHT,
    NAME_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
)
from learnetcd.views.figures.stage.stage_sprites import (
    BOLD,
    draw_rectangle,
    measure_meter,
    stack_meters,
    text,
)
from learnetcd.views.figures.stage.stage_still import timers
from learnetcd.views.figures.svg import Markup

MAJORITY_OFFSET = 31
"""From a meter's place down to the label of its mark."""
TIMER_ROW_HEIGHT = 44
BAR_HEIGHT = 16
TIME_WIDTH = 68


def draw_ring_details(beat: Beat, layout: RingLayout) -> Iterator[Markup]:
    """Label the logs and the lowest meter. Without either, show the timers in their place."""
    meters = list(stack_meters(beat.after, layout))
    if meters:
        count, at = meters[-1]
        _, _, mark_x = measure_meter(count, layout)
        yield text(at.x + mark_x, at.y + MAJORITY_OFFSET, "majority", DIM)
    if log := layout.first_log:
        x = log.x - (log.width + NAME_WIDTH) / 2
        yield text(x, log.y - (log.height + INDEX_HEIGHT) / 2, "log", DIM)
    elif beat.caption and not (meters or beat.after.client):  # in a vote, they suggest an answer
        yield from _draw_timer_bars(beat.after, layout.meters)


def _draw_timer_bars(frame: Frame, area: PixelBox) -> Iterator[Markup]:
    pitch = min(TIMER_ROW_HEIGHT, area.height / (len(frame.members) + 1))
    top = area.y - pitch * len(frame.members) / 2
    left = area.x - area.width / 2 + NAME_WIDTH
    length = area.width - NAME_WIDTH - TIME_WIDTH
    fractions = timers(frame, frame.timer_scale_ms)
    yield text(area.x, top, "Time until election timeout", DIM)
    for row, member in enumerate(frame.members, 1):
        y = top + pitch * row
        name = fit_label(member.name, cells_in(NAME_WIDTH))
        yield text(left - NAME_WIDTH / 2, y, name, font_weight=BOLD)
        if member.timer_ms is None:
            yield text(left, y, member.timer_note, DIM, text_anchor="start")
            continue
        for width, color in ((length, RULE), (length * fractions[member.id], WIRE)):
            bar = PixelBox(left + width / 2, y, width, BAR_HEIGHT)
            yield draw_rectangle(bar, 3, color, at=bar)
        yield text(left + length + TIME_WIDTH, y, f"{member.timer_ms:,} ms", text_anchor="end")
        if note := member.timer_note:
            yield text(left, y + BAR_HEIGHT, note, VOTE, font_size=11, text_anchor="start")
