"""Images that stand for a whole run: its most telling frames, or an animation.

thumbnail(Stage.open("split"))      the most telling frame, for a list of scenes
film_strip(stage)                   up to three frames with their captions, for any run
animation(session)                  one animated SVG image
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import Beat
from learnetcd.views.figures.images.board_labels import fit_boards
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.board_sprites import board_sprites
from learnetcd.views.figures.images.caption import Layout, caption
from learnetcd.views.figures.images.colors import RULE
from learnetcd.views.figures.images.stage_animation import animate_beats
from learnetcd.views.figures.images.stage_layout import PixelBox, lay_out
from learnetcd.views.figures.images.stage_still import (
    BOARD_WIDTH,
    WIDE,
    assemble,
    draw_beat,
    image,
    kind_rank,
    picture,
    placed,
)
from learnetcd.views.figures.svg import Markup, element

NARROW = 320
THUMBNAIL_RATIO = 8 / 5
MAX_BEATS = 60


def thumbnail(stage: Stage) -> Markup:
    """The decisive frame of a scene, or else one that is typical of the run."""
    (beat,) = select_key_beats(stage, 1)
    if beat.board is None and beat.after.log_grid is None:
        plain = replace(beat, after=replace(beat.after, stores=None))  # they would widen it
        markup, layout = draw_beat(plain, 620)
        return image(layout.width, layout.height, beat.caption, markup)
    markup, layout = draw_beat(beat, BOARD_WIDTH)
    # Boards differ in shape, and the pictures in a list should not.
    width = max(layout.width, layout.height * THUMBNAIL_RATIO)
    height = width / THUMBNAIL_RATIO
    corner = PixelBox((width - layout.width) / 2, (height - layout.height) / 2)
    return image(width, height, beat.caption, placed(corner, markup))


def film_strip(stage: Stage) -> Markup:
    """The beginning, the decisive step and the outcome of the run that lies ahead."""
    beats = select_key_beats(stage, 3)
    if beats[0].board:
        return board_strip(beats)
    if beats[0].after.log_grid:
        return _stack(beats, [draw_beat(beat, WIDE) for beat in beats])
    layout = lay_out([beat.after for beat in beats], NARROW)
    captions = [caption(beat.caption, layout, 14, beat.after.marks) for beat in beats]
    height = max(layout.height + 80, *(bottom for _, bottom in captions))
    panels = []
    for index, beat in enumerate(beats):
        divider = element("path", d=f"M0,0V{height}", stroke=RULE) if index else Markup()
        below, _ = captions[index]
        parts = (
            divider,
            picture(beat.after, layout, beat.subjects, beat.subject_index, beat.own_elements),
            below,
        )
        panels.append(placed(PixelBox(index * NARROW, 0), *parts))
    return image(NARROW * len(beats), height, " ".join(beat.caption for beat in beats), *panels)


def board_strip(beats: Sequence[Beat]) -> Markup:
    """Draw the boards of some beats below each other, since boards are wide."""
    boards = fit_boards([beat.board for beat in beats if beat.board])
    pictures = []
    for beat, board, shared in zip(beats, boards, lay_out_boards(boards, WIDE), strict=True):
        bottom = max((row.bottom for row in shared.rows.values()), default=shared.height)
        layout = replace(shared, height=bottom + 4)
        shapes = assemble(board_sprites(board, layout, beat.after, beat.subjects).values())
        pictures.append((shapes, layout))
    return _stack(beats, pictures)


def _stack(beats: Sequence[Beat], pictures: Sequence[tuple[Markup, Layout]]) -> Markup:
    """Put the pictures of some beats below each other, each above its caption."""
    width = max(layout.width for _, layout in pictures)
    panels = []
    top = 0.0
    for beat, (shapes, layout) in zip(beats, pictures, strict=True):
        below, height = caption(beat.caption, layout, 16, beat.after.marks)
        divider = element("path", d=f"M0,0H{width:.0f}", stroke=RULE) if top else Markup()
        panels.append(placed(PixelBox(0, top), divider, shapes, below))
        top += height
    return image(width, top, " ".join(beat.caption for beat in beats), *panels)


def select_key_beats(stage: Stage, count: int) -> list[Beat]:
    """Choose up to `count` beats from the current one on, and return them in order.

    The decisive beat is preferred, then any other marked beats, the outcome, and the beginning.
    """
    view = stage.view()
    last = len(view.stops) - 1
    beginning = min(view.number + 1, last)
    marked = [number for number in stage.marked_beats() if number >= view.number]
    if marked:
        decisive = marked.pop()
    else:
        last = min(last, view.number + MAX_BEATS)
        ahead = range(beginning, last + 1)
        decisive = min(ahead, key=lambda number: kind_rank(view.stops[number].kind))
        if view.beat.board:  # the kinds describe only Raft's picture
            decisive = last
    preferred = [decisive, *reversed(marked), last, beginning, *reversed(range(view.number, last))]
    numbers = list(dict.fromkeys(preferred))[:count]
    return [stage.beats(number, number)[0] for number in sorted(numbers)]


def animation(
    session: Session, first: int | None = None, last: int | None = None, *, light: bool = False
) -> Markup:
    """Animate the steps `first` to `last`; without `light`, in the colors of the browser."""
    view = session.view()
    stage = Stage(session)
    if first is None and session.history.storyboard.question:  # open with the scene's question
        first = min(stage.opening_step() + 1, last or view.length + 1)
    session.seek(max(0, (first or 0) - 1))
    start = stage.view()
    last_step = last or view.length
    count = sum(stop.step < last_step for stop in start.stops[start.number :])
    beats = stage.beats(start.number, start.number + min(count, MAX_BEATS))
    beats_by_number = dict(enumerate(beats, start.number))
    decisive = stage.decisive_beat()
    poster = beats_by_number.get(decisive) if decisive else None
    session.seek(view.step)  # leave the session where it was
    if beats[-1].last < last_step:
        raise UserError(
            f"This run is too long for an animation, which has room for its steps up to "
            f"{beats[-1].last}. Select a part with --from and --to."
        )
    return animate_beats(beats, light=light, poster=poster)
