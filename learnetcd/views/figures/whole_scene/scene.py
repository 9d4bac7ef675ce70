"""Chooses how a scene is drawn."""

from collections.abc import Sequence

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.order import lane_order
from learnetcd.view_model.model import Beat, partitions_in
from learnetcd.view_model.run import Beats
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.sequence.diagram import Diagram
from learnetcd.views.figures.sequence.lanes import Lanes, lane_shares
from learnetcd.views.figures.sequence.sheet import MAX_HEIGHT, Sheet
from learnetcd.views.figures.sequence.steps import Band, Step, changes_in
from learnetcd.views.figures.sequence.wording import Wording
from learnetcd.views.figures.whole_scene.bands import MAX_ROWS, build_bands, slanted_arrows
from learnetcd.views.figures.whole_scene.board_panels import board_panels
from learnetcd.views.figures.whole_scene.log_panels import add_logs, log_panels, logs_differ

MAX_STEPS = 14
"""Of a longer scene, only the beginning is drawn."""


def whole_scene(
    stage: Beats, max_height: float = MAX_HEIGHT, only: Sequence[int] = ()
) -> list[Figure]:
    """Draw the run that lies ahead, as one figure for each page that it needs.

    `only` selects steps by number. That suits panels, each of which shows a whole state.
    """
    opening, steps = steps_ahead(stage)
    if only:
        selected = (step for step in steps if step.number in only)
        # Gaps in the numbers would look like missing panels.
        steps = [step._replace(number=number) for number, step in enumerate(selected, 1)]
    if is_about_messages(stage.view().picture, [step.beat for step in steps]):
        sheets = [sequence_diagram(opening, steps).sheet]
    elif opening.board:
        sheets = board_panels(opening, steps, max_height)
    else:
        sheets = [log_panels(opening, steps)]
    return [sheet.figure(opening.caption) for sheet in sheets]


def steps_ahead(stage: Beats) -> tuple[Beat, list[Step]]:
    """Return the current beat, and those that follow it."""
    view = stage.view()
    last = min(len(view.stops) - 1, view.number + MAX_STEPS)
    opening, *beats = stage.beats(view.number, last)
    *_, decisive = stage.marked_beats() or [last]
    numbered = enumerate(beats, 1)
    return opening, [
        Step(number, beat, view.number + number == decisive) for number, beat in numbered
    ]


def is_about_messages(picture: str, beats: Sequence[Beat]) -> bool:
    """Whether a scene's point is who tells whom what, and not what a member stores.

    Without a fault, a history is only about the order of its requests, which its bars show better.
    """
    if picture != "history":
        return picture == "raft"
    has_fault = any(
        change.kind in ("crashed", "paused", "no-response") for change in changes_in(*beats)
    )
    return has_fault or any(Backdrop.of(beat.after).cuts for beat in beats)


def sequence_diagram(opening: Beat, steps: Sequence[Step]) -> Diagram:
    """Draw some steps, and abridge the longest until they fit on a page, if that is possible."""
    beats = [opening, *(step.beat for step in steps)]
    members = {member.id for beat in beats for member in beat.after.members}
    order = lane_order(members, partitions_in(beats))
    for max_rows in range(MAX_ROWS, 0, -2):
        diagram = _draw_bands(beats, build_bands(steps, order, max_rows), order)
        if diagram.sheet.y <= MAX_HEIGHT:
            break
    return diagram


def _draw_bands(beats: Sequence[Beat], bands: Sequence[Band], order: Sequence[int]) -> Diagram:
    end = beats[-1].after
    shares = lane_shares(bands, order)
    sheet = Sheet(margin=146 if sum(shares.values()) < 4 else 120)
    lanes = Lanes(sheet, shares, end)
    diagram = Diagram(sheet, lanes, Wording(beats), dict(slanted_arrows(bands)), end)
    start = beats[0].after
    diagram.add_head(start)
    if lanes.has_clients or logs_differ(start):
        add_logs(sheet, "at the start", start, lanes)
    diagram.start_lifelines(start)
    for previous, band in zip(beats, bands, strict=False):
        diagram.add_band(band, previous)
    lanes.add_roles(end)
    kinds = {note.kind for band in bands for note in band.notes}
    if "discarded" in kinds or ("saved" in kinds and logs_differ(end)):
        add_logs(sheet, "at the end", end, lanes)
    diagram.finish()
    return diagram
