"""Figures of a run, for `draw`."""

from math import inf

from learnetcd.errors import unknown_name_error
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language import scene_header
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.run import Beats
from learnetcd.views.figures import exports
from learnetcd.views.figures.any_run.drawing import draw_run
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd.views.figures.previews import film_strip, select_key_beats
from learnetcd.views.figures.whole_scene.scene import whole_scene

STAGE = "stage"
"""The stage's default picture. Its others go by their own names."""


def draw(session: Session, picture: str, first_step: int = 1) -> Figure:
    """Draw one of the exported figures, or a still of one of the stage's pictures."""
    if picture in exports.PICTURES:
        last_step = session.history.timeline.step or None
        request = exports.ExportRequest("svg", picture, first_step, last_step)
        return exports.draw_requested_figure(session, request)
    stills = (STAGE, *scene_header.PICTURES)
    if picture not in stills:
        raise unknown_name_error("picture", picture, [*stills, *exports.PICTURES])
    stage = Stage(session)
    view = stage.view() if picture == STAGE else stage.show(picture)
    text = view.beat.caption
    if view.beat.board and picture != STAGE:
        text = f"{text}\n{view.beat.board.description}"
    return Figure(captioned_frame(view.beat, WIDE), text)


def draw_beats(run: Beats, picture: str, first_step: int) -> Figure:
    """The same for a run without a session, which has fewer pictures."""
    if picture == "space-time":
        return draw_run(run, first_step)
    if picture not in ("now", STAGE):
        raise unknown_name_error("picture", picture, ["now", "space-time"])
    beat = run.view().beat
    return Figure(captioned_frame(beat, WIDE), beat.caption)


def preview(session: Session) -> Figure:
    """Draw each step of the run ahead, or three frames of a run without marked steps."""
    stage = Stage(session)
    if stage.marked_beats() and not stage.view().at_end:
        (figure,) = whole_scene(stage, max_height=inf)
        return figure
    captions = [beat.caption for beat in select_key_beats(stage, 3)]
    return Figure(film_strip(stage), "\n".join(captions))
