"""A whole cluster at one step: the player's picture, with `cluster_text` as its text.

    draw_cluster(session, session.view()).svg

Above the picture are the time and the state of the invariants, and below it any sentences.
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.stepping.labels.wrapping import break_lines
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClusterView
from learnetcd.stepping.stage import Frame
from learnetcd.stepping.stage.frames import frame_from_view, frame_from_world
from learnetcd.util.text import printable
from learnetcd.views.figures.cluster_text import describe_cluster, safety_status, title_of
from learnetcd.views.figures.figure import Figure
from learnetcd.views.figures.stage.colors import DIM, FAULT, INK
from learnetcd.views.figures.stage.stage_layout import PixelBox, cells_in, lay_out
from learnetcd.views.figures.stage.stage_sprites import text
from learnetcd.views.figures.stage.stage_still import WIDE, image, picture, placed
from learnetcd.views.figures.svg import Markup
from learnetcd.views.figures.symbols import for_screen_reader, format_ms

MARGIN = 14
LINE_HEIGHT = 20


def draw_cluster(
    session: ReadableSession, view: ClusterView, sentences: Sequence[str] = ()
) -> Figure:
    """Draw a session at the step of one of its views."""
    if not isinstance(session, Session):
        return draw_frame(frame_from_view(view), view, sentences)
    with session.lock:
        world = session.history.timeline.world_at(view.step)
        frame = frame_from_world(world, later_ms=view.now_ms - world.now)
    return draw_frame(frame, view, sentences)


def draw_frame(frame: Frame, view: ClusterView, sentences: Sequence[str]) -> Figure:
    """Draw a frame, and describe the view of the same step."""
    words = "\n".join(map(printable, [*describe_cluster(view), *sentences]))
    status = [f"t = {format_ms(view.now_ms)}", safety_status(view)]
    status += (f"rule off: {rule}" for rule in view.broken_rules)
    heading = _draw_lines([" · ".join(status)], FAULT if view.violated else DIM)
    captions = _draw_lines(sentences, INK)
    layout = lay_out([frame], WIDE)
    top = LINE_HEIGHT * len(heading) + MARGIN / 2
    bottom = top + layout.height
    height = bottom + LINE_HEIGHT * len(captions) + MARGIN / 2
    cluster = placed(PixelBox(0, top), picture(frame, layout, subjects=()))
    parts = *heading, cluster, placed(PixelBox(0, bottom), *captions)
    return Figure(
        image(WIDE, height, title_of(view), *parts, description=for_screen_reader(words)), words
    )


def _draw_lines(sentences: Sequence[str], ink: str) -> list[Markup]:
    columns = cells_in(WIDE - 2 * MARGIN)
    lines = [line for sentence in sentences for line in break_lines(printable(sentence), columns)]
    return [
        text(MARGIN, MARGIN + LINE_HEIGHT * number, line, ink, text_anchor="start")
        for number, line in enumerate(lines)
    ]
