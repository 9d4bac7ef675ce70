"""The arrows of a sequence diagram: routes that avoid the notes, and free places for labels."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise
from math import atan, atan2, cos, degrees, dist, sin
from typing import NamedTuple

from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow
from learnetcd.view_model.layout.diagram.rows import ELECTION_MESSAGES
from learnetcd.views.figures.images.colors import ENTRY, INK, VOTE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.shapes import cross, line, rectangle, text, width_of
from learnetcd.views.figures.sequence.sheet import Sheet
from learnetcd.views.figures.svg import Markup, Point, element, interpolate, points_text

ANSWERS = ("ballot", "crossed-ballot", "ack", "reject", "heartbeat-reply", "response")
INKS = {**dict.fromkeys(ELECTION_MESSAGES, VOTE), "entry": ENTRY, "ack": ENTRY, "snapshot": ENTRY}
DASHES = "2.6 1.5"
HEAD_LENGTH = 5.5
HEAD_ANGLE = 0.36
LABEL_HEIGHT = 7.4
LABEL_RISE = 5
CROSS_ROOM = 2
BEND_DROP = 4
"""How far a bent arrow descends on its first and on its last stretch."""


class Stroke(NamedTuple):
    """A message, and where it is drawn."""

    arrow: Arrow
    points: tuple[Point, ...]
    label: str
    ink: str

    @property
    def direction(self) -> int:
        """1 if it points to the right, and otherwise -1."""
        return 1 if self.points[-1][0] > self.points[0][0] else -1

    @property
    def slope(self) -> float:
        """That of its first stretch, which carries the label."""
        (x1, y1), (x2, y2), *_ = self.points
        return (y2 - y1) / (x2 - x1)


def arrow_key(arrow: Arrow) -> Iterator[tuple[str, Markup]]:
    """The symbols that an arrow uses, each after its meaning."""
    if arrow.ending == "lost":
        yield "lost", cross((2, 0))
    elif arrow.ending in UNDER_WAY:
        yield "an arrow that stops short is still on its way", Markup()
    if arrow.kind in ANSWERS:
        yield "reply", line((-5, 0), (6, 0), INK, 0.8, DASHES)
    if arrow.kind == "ack":
        yield "ack: “I have saved it”", Markup()


def describe_fate(arrow: Arrow) -> str:
    """What follows an arrow's label for a reader who cannot see its end."""
    if arrow.ending in UNDER_WAY:
        return ", still on its way"
    return ", lost" if arrow.ending == "lost" else ""


def draw_arrows(strokes: Sequence[Stroke], sheet: Sheet) -> list[Markup]:
    """Draw all messages. Those of a broadcast share the label of the uppermost on each side."""
    lowest_first = sorted(strokes, key=lambda stroke: -abs(stroke.slope))
    labeled = {
        (stroke.points[0], stroke.direction, stroke.label): stroke for stroke in lowest_first
    }
    slanted = [point for stroke in strokes if stroke.slope for point in _samples(stroke.points)]
    labels = [_label(stroke, slanted, sheet) for stroke in labeled.values()]
    return [*(mask for mask, _ in labels), *map(_draw, strokes), *(words for _, words in labels)]


def routed(strokes: Iterable[Stroke], notes: Sequence[PixelBox]) -> Iterator[Stroke]:
    """Bend arrows around the notes. Two that descend together must not become one line."""
    descents: list[tuple[Point, ...]] = []
    for stroke in strokes:
        top = stroke.points[0][1]
        bent = _around_notes(stroke, notes, [x for _, (x, bottom) in descents if bottom > top])
        if descent := bent.points[1:-1]:
            descents.append(descent)
        yield bent


def _around_notes(stroke: Stroke, notes: Sequence[PixelBox], taken: Sequence[float]) -> Stroke:
    """Bend an arrow that would pass behind a note, since it would seem to start there."""
    start, end = stroke.points
    if end[1] - start[1] < 4 * BEND_DROP:
        return stroke
    routes = [stroke.points]
    for distance in range(12, int(abs(end[0] - start[0])) - 20, 3):
        x = end[0] - stroke.direction * distance
        if all(abs(x - other) > 2 for other in taken):
            routes.append((start, (x, start[1] + BEND_DROP), (x, end[1] - BEND_DROP), end))
    near = [note for note in notes if start[1] < note.y < end[1]]
    return stroke._replace(points=_best(routes, lambda route: _hits(_samples(route), near)))


def _best[Option](options: Iterable[Option], hits: Callable[[Option], int]) -> Option:
    """Like `min`, but it stops at an option that hits nothing, as the first usually does."""
    counts = {}
    for option in options:
        counts[option] = hits(option)
        if not counts[option]:
            break
    return min(counts, key=counts.__getitem__)


def _samples(points: Sequence[Point]) -> Iterator[Point]:
    """Points at short intervals along a route, which can be tested for collisions."""
    for start, end in pairwise(points):
        count = int(dist(start, end) / 3) + 1
        yield from (interpolate(start, end, number / count) for number in range(count))


def _hits(points: Iterable[Point], boxes: Sequence[PixelBox]) -> int:
    """How often a point lies in a box."""
    return sum(
        abs(x - box.x) < box.width / 2 + 1 and abs(y - box.y) < box.height / 2
        for x, y in points
        for box in boxes
    )


def _draw(stroke: Stroke) -> Markup:
    """Draw an arrow. An answer is dashed, and a lost message ends in a cross."""
    *bends, (x, y) = stroke.points
    angle = atan2(y - bends[-1][1], x - bends[-1][0])

    def behind_tip(length: float, turn: float = 0) -> Point:
        return x - length * cos(angle + turn), y - length * sin(angle + turn)

    wings = (behind_tip(HEAD_LENGTH, turn) for turn in (-HEAD_ANGLE, HEAD_ANGLE))
    head = element("polygon", points=points_text((x, y), *wings), fill=stroke.ink)
    is_lost = stroke.arrow.ending == "lost"
    shaft = element(
        "polyline",
        points=points_text(*bends, behind_tip(2)),
        fill="none",
        stroke=stroke.ink,
        stroke_width=0.5 if is_lost else 0.8,
        stroke_dasharray=DASHES if stroke.arrow.kind in ANSWERS else None,
    )
    dot = element("circle", cx=bends[0][0], cy=bends[0][1], r=1.5, fill=stroke.ink)
    return Markup(shaft + dot + (cross((x, y)) if is_lost else head))


def _label(stroke: Stroke, lines: Sequence[Point], sheet: Sheet) -> tuple[Markup, Markup]:
    """Return a mask for the lifelines, and the text, as near to the sender as there is room."""
    start, end, *_ = stroke.points
    is_bold = stroke.arrow.kind in ("request", "response")
    width = width_of(stroke.label, bold=is_bold) + 2
    length, tilt = dist(start, end), atan(stroke.slope)
    top = start[1] - 15
    bottom = end[1] + 5
    near = (box for box in sheet.obstacles if top < box.y < bottom)
    obstacles = [box._replace(height=box.height + 5) for box in near]
    obstacles += (PixelBox(x, y, 3, 6) for x, y in lines if top < y < bottom)

    overhang = 3
    if stroke.arrow.kind == "request" and not tilt:  # a client has room behind it
        overhang = int(min(4, length - width - 2))
    rise = LABEL_RISE
    if stroke.arrow.ending == "lost" and not tilt and overhang + width > length - CROSS_ROOM:
        rise += CROSS_ROOM  # moved back from its cross, it would cover its sender's line

    def above(distance: float) -> Point:
        x, y = interpolate(start, end, distance / length)
        return x + rise * sin(tilt), y - rise * cos(tilt)

    def collisions(gap: int) -> int:
        return _hits(_samples([above(gap), above(gap + width)]), obstacles)

    gap = _best(range(6, int(length - width), 4) or [overhang], collisions)
    box = sheet.inside(PixelBox(*above(gap + width / 2), width, LABEL_HEIGHT))
    turn = f"rotate({degrees(tilt):.1f} {box.x:.1f} {box.y:.1f})" if tilt else None
    mask = rectangle(box, sheet.paper_at(box.y))
    words = text((box.x, box.y), stroke.label, stroke.ink, bold=is_bold)
    return element("g", mask, transform=turn), element("g", words, transform=turn)
