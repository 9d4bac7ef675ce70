"""What the projector shows in Raft's picture, and a small still leaves out.

These are the labels "log" and "majority", a read's index, and a bar for each election timer.
"""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.view_model.facts.log_columns import named_indexes
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.model import Beat, Frame
from learnetcd.views.figures.images.colors import DIM, ENTRY, RULE, VOTE, WIRE
from learnetcd.views.figures.images.entry_sprites import choose_columns
from learnetcd.views.figures.images.stage_layout import (
    INDEX_HEIGHT,
    NAME_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
)
from learnetcd.views.figures.images.stage_sprites import (
    BOLD,
    draw_rectangle,
    measure_meter,
    stack_meters,
    text,
)
from learnetcd.views.figures.images.stage_still import timers
from learnetcd.views.figures.svg import Markup

MAJORITY_OFFSET = 31
"""From a meter's place down to the label of its mark."""
TIMER_ROW_HEIGHT = 44
BAR_HEIGHT = 16
TIME_WIDTH = 68


def with_room_for_timers(beat: Beat, layout: RingLayout) -> RingLayout:
    """Move the meters of an open election down, because the timers decide what happens next."""
    if not _has_timers(beat, layout) or not beat.after.meters:
        return layout
    area = layout.meters
    lower_half = area._replace(y=area.y + area.height / 4, height=area.height / 2)
    return replace(layout, meters=lower_half)


def _has_timers(beat: Beat, layout: RingLayout) -> bool:
    frame = beat.after
    is_decided = frame.meters and any(member.role == "leader" for member in frame.members)
    is_voting = not beat.caption  # they would suggest an answer
    return not (is_voting or is_decided or layout.first_log or frame.client)


def draw_ring_details(beat: Beat, layout: RingLayout) -> Iterator[Markup]:
    """Label the logs and the lowest meter. Without logs, show the timers in their place."""
    meters = list(stack_meters(beat.after, layout))
    if meters:
        count, at = meters[-1]
        _, _, mark_x = measure_meter(count, layout)
        yield text(at.x + mark_x, at.y + MAJORITY_OFFSET, "majority", DIM)
    if log := layout.first_log:
        x = log.x - (log.width + NAME_WIDTH) / 2
        yield text(x, log.y - (log.height + INDEX_HEIGHT) / 2, "log", DIM)
        yield from _mark_read_index(beat, layout)
    elif _has_timers(beat, layout):
        area = layout.meters
        above_meters = area._replace(y=area.y - area.height)
        yield from _draw_timer_bars(beat.after, above_meters if beat.after.meters else area)


def _mark_read_index(beat: Beat, layout: RingLayout) -> Iterator[Markup]:
    """Outline the entry that a member must apply before it responds to the client's read."""
    frame = beat.after
    need = frame.need_of(frame.client)
    if frame.client is None or need is None:
        return
    row = layout.log_row(frame.client.member)
    left = row.x - row.width / 2
    for column in choose_columns(frame, named_indexes(frame, (), beat.subject_index), row):
        slot = PixelBox(left + column.width / 2, row.y, column.width - 2, row.height - 2)
        left += column.width
        if column.first == column.last == need.read_index:
            yield draw_rectangle(slot, 7, "none", ENTRY, at=slot)


def _draw_timer_bars(frame: Frame, area: PixelBox) -> Iterator[Markup]:
    pitch = min(TIMER_ROW_HEIGHT, area.height / (len(frame.members) + 1))
    top = area.y - pitch * len(frame.members) / 2
    left = area.x - area.width / 2 + NAME_WIDTH
    length = area.width - NAME_WIDTH - TIME_WIDTH
    fractions = timers(frame, frame.timer_scale_ms)
    latest_term = max(member.term for member in frame.members)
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
        # The note is about this beat. A change from term 0 is not recorded, so term 1 keeps it.
        if (note := member.timer_note) and (member.was_term or latest_term == 1):
            yield text(left, y + BAR_HEIGHT, note, VOTE, font_size=11, text_anchor="start")
