"""Still pictures of the stage, for places where no script runs."""

from collections.abc import Collection, Iterable, Sequence

from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.kinds import BeatKind
from learnetcd.views.figures.images import stage_sprites as sprites
from learnetcd.views.figures.images.board_labels import MAX_DISPLAYED_WIDTH, fit_boards
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.board_sprites import board_sprites
from learnetcd.views.figures.images.caption import Layout, caption
from learnetcd.views.figures.images.colors import GROUND, in_focus
from learnetcd.views.figures.images.entry_sprites import entry_sprites
from learnetcd.views.figures.images.log_sprites import lay_out_logs, log_sprites
from learnetcd.views.figures.images.message_sprites import message_sprites
from learnetcd.views.figures.images.stage_layout import PixelBox, RingLayout, lay_out
from learnetcd.views.figures.images.stage_sprites import Layer, Sprite
from learnetcd.views.figures.svg import Markup, element

WIDE = 720
BOARD_WIDTH = 560

KIND_PRIORITY = (
    "violation",
    "overwrite",
    "snapshot",
    "vote-denied",
    "step-down",
    "commit",
    "elected",
    "response",
    "partition",
    "crash",
    "timeout",
)
"""The kinds of beats, from the most telling to the least."""


def captioned_frame(beat: Beat, width: float) -> Markup:
    """The end of a beat above its caption, for print."""
    markup, layout = draw_beat(beat, width)
    below, height = caption(beat.caption, layout, 15, beat.after.marks)
    return image(layout.width, height, beat.caption, markup, below)


def still_image(frame: Frame, sentence: str) -> Markup:
    """One frame above a caption, which starts with the timers if an election is due."""
    layout = lay_out([frame], WIDE)
    if not any(member.role == "leader" for member in frame.members):
        waiting = [member for member in frame.members if member.timer_ms]
        if waiting:
            times = ", ".join(f"{member.name} {member.timer_ms:,} ms" for member in waiting)
            sentence = f"Election timers: {times}. {sentence}"
    below, height = caption(sentence, layout, 16, frame.marks)
    return image(layout.width, height, sentence, picture(frame, layout, subjects=()), below)


def kind_rank(kind: BeatKind) -> int:
    """Return the position of a kind of beat in `KIND_PRIORITY`; other kinds come last."""
    return KIND_PRIORITY.index(kind) if kind in KIND_PRIORITY else len(KIND_PRIORITY)


def picture(
    frame: Frame,
    layout: RingLayout,
    subjects: Collection[str],
    subject_index: int = 0,
    own_elements: Collection[str] = (),
) -> Markup:
    """Draw a frame, in which the elements whose IDs are among `subjects` stand out.

    Without subjects, a beat's `own_elements` stand out among the messages.
    """
    shapes = list(sprites.build_sprites(frame, layout, subjects))
    shapes += entry_sprites(frame, layout, subjects, subject_index)
    emphasized = subjects or own_elements
    for id_, sprite in message_sprites(frame, layout, emphasized).items():
        shapes.append(sprite._replace(markup=in_focus(sprite.markup, f"message-{id_}", emphasized)))
    for member, left in timers(frame, frame.timer_scale_ms).items():
        if left:
            arc = sprites.draw_timer_arc(layout.radius, left)
            shapes.append(Sprite(Layer.TIMER, arc, layout.positions[member]))
    return assemble(shapes)


def draw_beat(beat: Beat, width: float) -> tuple[Markup, Layout]:
    """The end of a beat in its own picture. It can be wider than `width`."""
    if grid := beat.after.log_grid:
        log_layout = lay_out_logs([grid], max(width, BOARD_WIDTH))
        return assemble(log_sprites(grid, log_layout, beat.subjects)), log_layout
    if beat.board is None:
        layout = lay_out([beat.after], width)
        ring = picture(beat.after, layout, beat.subjects, beat.subject_index, beat.own_elements)
        return ring, layout
    (board,) = fit_boards([beat.board])
    (board_layout,) = lay_out_boards([board], width)
    shapes = board_sprites(board, board_layout, beat.after, beat.subjects)
    return assemble(shapes.values()), board_layout


def assemble(shapes: Iterable[Sprite]) -> Markup:
    """Put sprites in their places, from back to front."""
    ordered = sorted(shapes, key=lambda shape: shape.depth)
    return Markup("".join(placed(shape.at, shape.markup) for shape in ordered))


def timers(frame: Frame, longest_ms: int) -> dict[int, float]:
    """Return what is left of each member's timer, as a fraction of `longest_ms`.

    All arcs share that scale, so the shortest runs out first.
    """
    return {member.id: min(1, (member.timer_ms or 0) / longest_ms) for member in frame.members}


def longest_timeout(frames: Sequence[Frame]) -> int:
    """The time that a full ring stands for."""
    return max(frame.timer_scale_ms for frame in frames)


def placed(at: PixelBox, *parts: Markup) -> Markup:
    """Shapes that were drawn around the origin, moved to a place."""
    transform = f"translate({at.x:.1f} {at.y:.1f})" if at.x or at.y else None
    return element("g", *parts, transform=transform)


def image(width: float, height: float, title: str, *parts: Markup, description: str = "") -> Markup:
    """An SVG document with its own background, so that it is also readable on a dark page."""
    background = element("rect", width=width, height=height, rx=10, fill=GROUND)
    labels = [element("title", title)]
    if description:
        labels.append(element("desc", description))
    scale = min(1, MAX_DISPLAYED_WIDTH / width)
    return element(
        "svg",
        *labels,
        background,
        *parts,
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {width:.0f} {height:.0f}",
        width=width * scale,
        height=height * scale,
        role="img",
        font_family=sprites.SANS,
        font_size=13,
        text_anchor="middle",
        stroke_width=1.5,
    )
