"""A whole cluster at one step: the player's picture, with `cluster_text` as its text.

    draw_cluster(session, session.view()).svg

Above the picture are the time and any violated invariant, and below it any sentences.
A still cannot be hovered over, so it names the votes, and logs that do not fit beside the ring go
below it.
"""

import sys
from collections.abc import Sequence
from dataclasses import replace

from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.table_runs import table_of
from learnetcd.stepping.session.views import ClusterView
from learnetcd.stepping.stage.frames import frame_from_view, frame_from_world
from learnetcd.stepping.stage.frames.stores import stores_in
from learnetcd.util.text import format_ms, printable
from learnetcd.view_model.facts.log_columns import Column, fit_columns
from learnetcd.view_model.labels.wrapping import break_lines
from learnetcd.view_model.model import Frame
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.symbols import for_screen_reader
from learnetcd.views.figures.exported.cluster_text import describe_cluster, safety_status, title_of
from learnetcd.views.figures.images.board_labels import MAX_DISPLAYED_WIDTH
from learnetcd.views.figures.images.colors import DIM, FAULT, INK
from learnetcd.views.figures.images.entry_sprites import column_sprites, measure_columns
from learnetcd.views.figures.images.stage_layout import (
    NAME_WIDTH,
    STORE_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
    lay_out,
)
from learnetcd.views.figures.images.stage_sprites import text
from learnetcd.views.figures.images.stage_still import WIDE, assemble, image, picture, placed
from learnetcd.views.figures.images.store_sprites import store_sprites
from learnetcd.views.figures.svg import Markup

MARGIN = 14
LINE_HEIGHT = 20
LOG_HEIGHT = 52
LOG_HEADING_HEIGHT = 30
LOGS_LEFT = MARGIN + NAME_WIDTH


def draw_cluster(
    session: ReadableSession, view: ClusterView, sentences: Sequence[str] = ()
) -> Figure:
    """Draw a session at the step of one of its views."""
    words = "\n".join(map(printable, [*describe_cluster(view), *sentences]))
    status = [f"t = {format_ms(view.now_ms)}"]
    if view.violated:
        status.append(safety_status(view))
    status += (f"rule off: {rule}" for rule in view.broken_rules)
    heading = _draw_lines([" · ".join(status)], FAULT if view.violated else DIM)
    captions = _draw_lines(sentences, INK)
    shapes, layout = _draw_picture(_frame_of(session, view))
    top = LINE_HEIGHT * len(heading) + MARGIN / 2
    bottom = top + layout.height
    height = bottom + LINE_HEIGHT * len(captions) + MARGIN / 2
    cluster = placed(PixelBox(0, top), shapes)
    parts = *heading, cluster, placed(PixelBox(0, bottom), *captions)
    return Figure(
        image(layout.width, height, title_of(view), *parts, description=for_screen_reader(words)),
        words,
    )


def _frame_of(session: ReadableSession, view: ClusterView) -> Frame:
    if not isinstance(session, Session):
        return frame_from_view(view)
    with session.lock:
        history = session.history
        world = history.timeline.world_at(view.step)
        frame = frame_from_world(world, later_ms=view.now_ms - world.now)
        has_own_keys = not (history.is_incident or table_of(history.timeline))
        if has_own_keys and history.storyboard.shows_stores:
            return replace(frame, stores=stores_in(frame, world, furthest=None))
    return frame


def _draw_picture(frame: Frame) -> tuple[Markup, RingLayout]:
    """The ring and the logs, with a layout that has grown to hold them."""
    layout = lay_out([frame], WIDE)
    blocks = []
    side = STORE_WIDTH if frame.stores else 0
    if (row := layout.first_log) and _width_of(_whole_columns(frame, row.height)) > row.width:
        layout = lay_out([replace(frame, last_index=0)], WIDE)
        blocks = _wrap_columns(_whole_columns(frame, LOG_HEIGHT), MAX_DISPLAYED_WIDTH - side)
    parts = [picture(replace(frame, keeps_votes=True), layout, subjects=())]
    for columns in blocks:
        width = _width_of(columns)
        top = layout.height + LOG_HEADING_HEIGHT
        layout = replace(
            layout,
            width=max(layout.width, LOGS_LEFT + width + side + MARGIN),
            height=top + LOG_HEIGHT * len(frame.members),
            first_log=PixelBox(LOGS_LEFT + width / 2, top + LOG_HEIGHT / 2, width, LOG_HEIGHT),
        )
        parts.append(assemble(column_sprites(frame, layout, columns, subjects=())))
    if blocks:
        parts.append(assemble(store_sprites(frame.stores, replace(layout, has_stores=True))))
    return Markup("".join(parts)), layout


def _whole_columns(frame: Frame, row_height: float) -> list[Column]:
    """A column for each entry of a frame, just wide enough for its text."""
    widths = measure_columns(frame, row_height)._replace(even=0)
    return fit_columns(frame, (), widths, room=sys.maxsize)


def _wrap_columns(columns: Sequence[Column], room: float) -> list[list[Column]]:
    """Break the logs into blocks, because a wider image would be displayed with smaller text."""
    blocks: list[list[Column]] = [[]]
    for column in columns:
        if LOGS_LEFT + _width_of(blocks[-1]) + column.width + MARGIN > room:
            blocks.append([])
        blocks[-1].append(column)
    return blocks


def _width_of(columns: Sequence[Column]) -> int:
    return sum(column.width for column in columns)


def _draw_lines(sentences: Sequence[str], ink: str) -> list[Markup]:
    columns = cells_in(WIDE - 2 * MARGIN)
    lines = [line for sentence in sentences for line in break_lines(printable(sentence), columns)]
    return [
        text(MARGIN, MARGIN + LINE_HEIGHT * number, line, ink, text_anchor="start")
        for number, line in enumerate(lines)
    ]
