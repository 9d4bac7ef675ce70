"""Sprites: a frame of the stage as separate SVG shapes, for stills and for animations.

A sprite is drawn around the origin and has a place. A still puts each sprite in its place; an
animation compares the sprites of two frames, and moves or fades those that differ.
"""

import math
from collections.abc import Collection, Iterator
from enum import IntEnum
from typing import NamedTuple

from learnetcd.view_model.labels import fit_label, width_in_cells, wrap_label
from learnetcd.view_model.model import CLIENT, Client, Frame, Link, Member, Meter, badges
from learnetcd.view_model.model.needs import Need
from learnetcd.views.figures.images import colors, stage_layout
from learnetcd.views.figures.images.colors import (
    DIM,
    FAULT,
    GROUND,
    INK,
    RULE,
    WHITE,
    WIRE,
    in_focus,
)
from learnetcd.views.figures.images.stage_layout import PixelBox, RingLayout, cells_in, prose_width
from learnetcd.views.figures.svg import Markup, Point, element

CROWN = "M-16,0L-20,-19L-9,-10L0,-23L9,-10L20,-19L16,0Z"
SANS = "Arial, Helvetica, sans-serif"
MONO = "ui-monospace, Menlo, Consolas, monospace"
MAX_TAG_CELLS = 18
BOLD = 700
REGULAR = 400
BASELINE_EM = 0.35
"""How far the baseline of a text is below its middle."""

# Sizes, in pixels.
FONT_SIZE = 13
SMALL_FONT_SIZE = 11
ROW_HEIGHT = 16
"""One line of text, in the client or in a tile."""
CORNER_RADIUS = 6
SLOT_GAP = 6
"""The space between two slots of a log or a meter."""

SMALL_RADIUS = 30
"""A member up to this size has room for only one line below its name."""
EVIDENT_STATUSES = ("follower", "candidate", "leader", "crashed")
"""A member's colors show these, so a small one needs no tag for them."""
FULL_CROWN_RADIUS = 40
"""A member below this size gets a smaller crown."""
TIMER_OFFSET = 6
"""From the edge of a member to the middle of its timer's ring."""
TIMER_WIDTH = 5
SUBJECT_RING_WIDTH = 4.5
LINK_CLEARANCE = 13
"""From the edge of a member to the end of a link."""

MAX_SLOT_PITCH = 48
MAJORITY_GAP = 10
"""The extra space between a meter's slots, for the mark at the majority."""

REQUEST_COLORS = {"ok": colors.COMMITTED, "stale": FAULT, "failed": FAULT, "unknown": FAULT}
ROLE_COLORS = {"leader": (colors.LEADER, colors.ON_LEADER), "candidate": (colors.VOTE, WHITE)}
TAG_COLORS = {"outdated": FAULT, "vote": colors.VOTE, "own-vote": colors.VOTE}


class Layer(IntEnum):
    """What a sprite is, from back to front."""

    BACKDROP, MESSAGE, CLIENT, MEMBER, TIMER, NOTE, TILE, METER, CAPTION = range(9)


class Sprite(NamedTuple):
    """A shape in its place. It changes when a message reaches its owner."""

    depth: int
    markup: Markup
    at: PixelBox = PixelBox(0, 0)
    owner: int = CLIENT
    log_index: int = 0


class _ClientRow(NamedTuple):
    words: str
    ink: str
    font: str


def build_sprites(frame: Frame, layout: RingLayout, subjects: Collection[str]) -> Iterator[Sprite]:
    """Everything but the logs, and the messages and timers' arcs, which move continuously."""
    for number, side in enumerate(frame.groups):
        tint = colors.SIDES[number % len(colors.SIDES)]
        yield Sprite(Layer.BACKDROP, _draw_side(side, tint, layout))
    for link in frame.links:
        markup = in_focus(draw_link(link, layout), f"link-{link.a}-{link.b}", subjects)
        yield Sprite(Layer.BACKDROP, markup)
    for member in frame.members:
        is_subject = f"member-{member.id}" in subjects
        markup = draw_member(
            member, layout.radius, shows_term=frame.shows_terms, is_subject=is_subject
        )
        yield Sprite(Layer.MEMBER, markup, layout.positions[member.id], member.id)
    for owner, words, color, box in _tags(frame, layout):
        border = draw_rectangle(box, box.height / 2, WHITE, color)
        yield Sprite(Layer.NOTE, Markup(border + text(0, 0, words, color)), box, owner)
    for owner, (box, rows) in layout.notes(frame).items():
        yield Sprite(Layer.NOTE, draw_notes(rows, box), box, owner)
    if CLIENT in layout.positions:
        latest = frame.client
        request_id = latest.id if latest else None
        need = frame.need_of(latest)
        markup = client(latest, layout, need)
        if not (need and need.is_lost):
            markup = in_focus(markup, f"client-{request_id}", subjects)
        yield Sprite(Layer.CLIENT, markup, layout.positions[CLIENT])
        if latest and latest.member in layout.positions:
            yield Sprite(Layer.BACKDROP, _draw_client_line(latest.member, layout))
    for count, at in stack_meters(frame, layout):
        yield Sprite(Layer.METER, meter(count, frame, layout), at, count.owner)


def obstacles(frame: Frame, layout: RingLayout) -> Iterator[PixelBox]:
    """What a message keeps clear of, besides the members' discs."""
    yield from (box for box, _ in layout.notes(frame).values())
    yield from (box for *_, box in _tags(frame, layout))
    if card := layout.positions.get(CLIENT):
        if frame.client:
            rows = _client_rows(frame.client, frame.need_of(frame.client), layout.labels)
            grown = _grow_to_fit(card, list(rows))
            card = grown._replace(x=card.x + grown.x, y=card.y + grown.y)
        yield card
    for member in frame.members:
        if member.role == "leader" or member.was_leader:
            x, y = layout.positions[member.id].center
            size = min(layout.radius, FULL_CROWN_RADIUS)
            yield PixelBox(x, y - layout.radius, size, size)
    for link in frame.links:
        if not (link.a_to_b or link.b_to_a):
            middle = layout.positions[link.a].toward(layout.positions[link.b], 0.5)
            yield PixelBox(*middle.center).padded(6)


def _tags(frame: Frame, layout: RingLayout) -> Iterator[tuple[int, str, str, PixelBox]]:
    """The owner, the words, the color and the place of each tag."""
    tags = {tag.member: tag for tag in frame.tags if not tag.is_redundant}
    for member in frame.members:
        if _has_status_tag(member, layout.radius):
            words = member.status
            color = INK
        elif tag := tags.get(member.id):
            wording = tag.wordings[0 if layout.radius > SMALL_RADIUS else -1]
            words = fit_label(wording, MAX_TAG_CELLS)
            color = TAG_COLORS.get(tag.kind, INK)
        else:
            continue
        x, y = layout.positions[member.id].center
        box = PixelBox(x, y + layout.radius + TIMER_OFFSET, prose_width(words) + 12, ROW_HEIGHT + 2)
        yield member.id, words, color, box


def _draw_side(side: Collection[int], tint: str, layout: RingLayout) -> Markup:
    """A tinted area around the members on one side of a partition."""
    corners = [at for id_, at in layout.positions.items() if id_ in side]
    # Some programs draw no line of length zero, which a lone member's would be.
    path = "M" + "L".join(f"{at.x:.0f},{at.y:.0f}" for at in corners) + "h1Z"
    width = 2 * (layout.radius + LINK_CLEARANCE)
    return element(
        "path",
        d=path,
        fill=tint,
        stroke=tint,
        stroke_width=width,
        stroke_linejoin="round",
        opacity="0.14",
    )


def _draw_client_line(member: int, layout: RingLayout) -> Markup:
    """The client's line to its member. It curves around others, or it would seem to end there."""
    start = layout.positions[CLIENT]
    end = layout.positions[member]
    others = [at for id_, at in layout.positions.items() if id_ not in (CLIENT, member)]
    x, y = start.toward(end, 0.5).center

    def clearance(control: PixelBox) -> float:
        parts = (number / 16 for number in range(16))
        curve = (start.toward(control, t).toward(control.toward(end, t), t) for t in parts)
        gaps = (math.dist(point.center, other.center) for point in curve for other in others)
        return min([layout.radius + LINK_CLEARANCE + 8, *gaps])

    bends = (0, 0.1, -0.1, 0.2, -0.2, 0.35, -0.35, 0.5, -0.5)
    controls = (
        PixelBox(x + bend * (start.y - end.y), y + bend * (end.x - start.x)) for bend in bends
    )
    control = max(filter(layout.cluster.contains, controls), key=clearance)
    path = f"M{start.x:.0f},{start.y:.0f}Q{control.x:.0f},{control.y:.0f} {end.x:.0f},{end.y:.0f}"
    return element("path", d=path, fill="none", stroke=colors.ENTRY)


def stack_meters(frame: Frame, layout: RingLayout) -> Iterator[tuple[Meter, PixelBox]]:
    """Stack the most relevant meters (counts toward a majority) that fit, by their owners."""
    ids = [count.id for count in frame.meters]

    def rank(count: Meter) -> tuple[int, bool]:
        # If only one meter of a joint configuration fits, it is the one that lacks a majority.
        is_complete_half = bool(count.group) and len(count.yes) >= count.needed
        return ids.index(count.id), is_complete_half

    ranked = sorted(frame.meters, key=rank)
    pitch = stage_layout.METER_PITCH
    fitting = ranked[: max(1, int(layout.meters.height // pitch))]
    meters = sorted(fitting, key=lambda count: (count.owner, count.group == "new"))
    for row, count in enumerate(meters):
        at = PixelBox(layout.meters.x, layout.meters.y + pitch * (row - (len(meters) - 1) / 2) + 6)
        yield count, at


def draw_link(link: Link, layout: RingLayout) -> Markup:
    """A link. A cut one is crossed, and dashed or, if one direction works, an arrow."""
    a = layout.positions[link.a]
    b = layout.positions[link.b]
    gap = (layout.radius + LINK_CLEARANCE) / math.dist(a.center, b.center)
    x1, y1 = a.toward(b, gap).center
    x2, y2 = b.toward(a, gap).center
    dashes = None
    marks = []
    if not (link.a_to_b or link.b_to_a):
        dashes = "6 6"
        marks.append(cross(a.toward(b, 0.5), size=6))
    line = element("line", x1=x1, y1=y1, x2=x2, y2=y2, stroke_dasharray=dashes)
    if link.a_to_b != link.b_to_a:
        start, end = (a, b) if link.a_to_b else (b, a)
        marks.append(arrowhead(start.center, end.toward(start, gap).center, WIRE))
        marks.append(cross(start.toward(end, gap * 1.2), size=6))  # what comes back stops here
    return element("g", line, *marks, stroke=WIRE, stroke_width=2)


def draw_member(member: Member, radius: float, *, shows_term: bool, is_subject: bool) -> Markup:
    """A member in the color of its role. A subject has a heavy ring, and never another color."""
    role = member.role if member.up and not member.paused else ""
    is_crashed = member.status == "crashed"
    fill = colors.FOLLOWER
    ink = outline = INK
    dashes = None
    if is_crashed:
        fill = GROUND
        ink = outline = FAULT
        dashes = "6 5"
    elif member.membership or not member.up:
        fill = GROUND
        dashes = "2 4"
    if role in ROLE_COLORS:
        fill, ink = ROLE_COLORS[role]

    ring = SUBJECT_RING_WIDTH if is_subject else None
    disc = element(
        "circle", r=radius, fill=fill, stroke=outline, stroke_width=ring, stroke_dasharray=dashes
    )
    parts = [disc]
    if member.timer is not None:
        parts.append(draw_timer_track(radius))
    parts += _draw_member_text(member, radius, ink, shows_term=shows_term)
    if member.was_leader:
        parts.append(_draw_crown(radius, GROUND, dashes="3 3"))
    elif role == "leader":
        parts.append(_draw_crown(radius, fill))
    if is_crashed:
        parts.append(cross(PixelBox(radius * 0.8, -radius * 0.8), size=7))
    return Markup("".join(parts))


def _has_status_tag(member: Member, radius: float) -> bool:
    return radius <= SMALL_RADIUS and member.status not in EVIDENT_STATUSES


def _draw_member_text(
    member: Member, radius: float, ink: str, *, shows_term: bool
) -> Iterator[Markup]:
    """Its name, above its status and its term. A small disc has room for only one of those."""
    rows = [] if _has_status_tag(member, radius) else [member.status]
    if shows_term and member.has_started and member.term_wordings:
        fitting = (
            wording for wording in member.term_wordings if prose_width(wording) <= 1.6 * radius
        )
        rows.append(next(fitting, member.term_wordings[-1]))
    if radius <= SMALL_RADIUS:
        rows = rows[-1:]
    name = fit_label(member.name, cells_in(radius * 1.1))
    top = 3 if len(rows) > 1 else radius * 0.3
    name_y = top - 3 - radius * 0.38
    yield text(0, name_y, name, ink, font_size=radius / 4 + 11, font_weight=BOLD)
    pitch = radius * 0.4
    for number, row in enumerate(rows):
        size = SMALL_FONT_SIZE if number and prose_width(row) > 1.35 * radius else None
        yield text(0, top + pitch * number, row, ink, font_size=size)


def _draw_crown(radius: float, fill: str, dashes: str | None = None) -> Markup:
    overlap = 3
    scale = min(1, radius / FULL_CROWN_RADIUS)
    above = f"translate(0 {overlap - radius}) scale({scale:g})"
    return element("path", d=CROWN, transform=above, stroke=INK, fill=fill, stroke_dasharray=dashes)


def draw_notes(rows: list[str], box: PixelBox) -> Markup:
    """What a member wrongly believes or has just lost."""
    pitch = stage_layout.NOTE_HEIGHT
    lines = (
        fitted_text(-prose_width(row) / 2, pitch * (n + 0.5) - box.height / 2, row, INK, FONT_SIZE)
        for n, row in enumerate(rows)
    )
    return Markup(draw_rectangle(box, rx=4, fill=GROUND) + "".join(lines))


def draw_timer_track(radius: float) -> Markup:
    """The faint ring around a disc, along which its timer runs out."""
    return element(
        "circle", r=radius + TIMER_OFFSET, fill="none", stroke=RULE, stroke_width=TIMER_WIDTH
    )


def draw_timer_arc(radius: float, left: float, color: str = WIRE) -> Markup:
    """What is left of a timer, as a fraction of the ring around a disc."""
    circumference = 2 * math.pi * (radius + TIMER_OFFSET)
    return element(
        "circle",
        r=radius + TIMER_OFFSET,
        fill="none",
        stroke=color,
        stroke_width=TIMER_WIDTH,
        transform="rotate(-90)",
        # LibreOffice ignores `stroke-dashoffset`, and would show every timer as full.
        stroke_dasharray=f"{circumference * left:.1f} {circumference:.1f}",
    )


def client(request: Client | None, layout: RingLayout, need: Need | None = None) -> Markup:
    """The client, with its latest request and the response."""
    box = layout.positions[CLIENT]
    if request is None:
        border = draw_rectangle(box, rx=10, fill=WHITE, stroke=INK)
        return Markup(border + text(0, 0, "client", font_weight=BOLD))
    rows = list(_client_rows(request, need, layout.labels))
    grown = _grow_to_fit(box, rows)
    outline = REQUEST_COLORS.get(request.state, INK)
    parts = [draw_rectangle(grown, rx=10, fill=WHITE, stroke=outline, at=grown)]
    for number, row in enumerate(rows):
        weight = BOLD if number == 0 else REGULAR
        y = ROW_HEIGHT * (number - 1)  # the second row is at the origin
        parts.append(text(grown.x, y, row.words, row.ink, font_family=row.font, font_weight=weight))
    return Markup("".join(parts))


def _client_rows(
    request: Client, need: Need | None, neighbors: Collection[str]
) -> Iterator[_ClientRow]:
    status_color = REQUEST_COLORS.get(request.state, DIM)
    for paragraph, ink, font in (
        (request.name, INK, SANS),
        (request.request, INK, MONO),
        (request.status, status_color, SANS),
    ):
        for words in wrap_label(paragraph, width=16, max_lines=3, neighbors=neighbors):
            yield _ClientRow(words, ink, font)
    if need:
        yield _ClientRow(need.wordings[0], FAULT if need.is_lost else colors.ENTRY, SANS)


def _grow_to_fit(box: PixelBox, rows: list[_ClientRow]) -> PixelBox:
    """Grow the client's box, which has room for three short rows, to the right and downward."""
    padding_x, padding_y = 3, 4
    longest = max(width_in_cells(row.words) for row in rows)
    width = max(box.width, longest * stage_layout.CHARACTER_WIDTH + 2 * padding_x)
    height = ROW_HEIGHT * len(rows) + 2 * padding_y
    extra_rows = len(rows) - 3
    return PixelBox((width - box.width) / 2, ROW_HEIGHT * extra_rows / 2, width, height)


def meter(count: Meter, frame: Frame, layout: RingLayout) -> Markup:
    """A slot for each member, and a mark at the majority."""
    color = _meter_color(count)
    letter_width = 7.6
    label = count.wording(layout.meters.width / letter_width)
    left, pitch, mark_x = measure_meter(count, layout)
    mark = f"M{mark_x:.1f},-10v32"  # a little taller than the slots
    parts = [
        text(x=0, y=-20, content=label, fill=color, font_size=14, font_weight=BOLD),
        element("path", d=mark, stroke=INK, stroke_width=3),
    ]
    for slot in range(count.slots):
        x = left + (slot + 0.5) * pitch
        if slot >= count.needed:
            x += MAJORITY_GAP
        box = PixelBox(x, y=6, width=pitch - SLOT_GAP, height=26)
        parts += _draw_meter_slot(count, slot, box, frame)
    return Markup("".join(parts))


def measure_meter(count: Meter, layout: RingLayout) -> tuple[float, float, float]:
    """Return a meter's left edge, the pitch of its slots, and the x of its mark at the majority."""
    pitch = min(MAX_SLOT_PITCH, (layout.meters.width - MAJORITY_GAP) / count.slots)
    left = -(pitch * count.slots + MAJORITY_GAP) / 2
    return left, pitch, left + count.needed * pitch + MAJORITY_GAP / 2


def _draw_meter_slot(count: Meter, slot: int, box: PixelBox, frame: Frame) -> Iterator[Markup]:
    """Members that agree fill the slots from the left; refusals cross them out from the right."""
    color = _meter_color(count)
    if slot < len(count.yes):
        name = fit_label(frame.name(count.yes[slot]), cells_in(box.width))
        yield draw_rectangle(box, CORNER_RADIUS, color, at=box)
        yield text(box.x, box.y, name, WHITE)
        return
    yield draw_rectangle(box, CORNER_RADIUS, "none", WIRE, at=box)
    if slot >= count.slots - len(count.no):
        name = fit_label(frame.name(count.no[count.slots - 1 - slot]), cells_in(box.width))
        yield text(box.x - 6, box.y, name, color)
        yield cross(PixelBox(box.x + prose_width(name) / 2 + 2, box.y), size=3, color=color)
    elif pending := badges.pending_slots(frame, count)[slot - len(count.yes) :]:
        name = fit_label(frame.name(pending[0].member), cells_in(box.width))
        yield text(box.x, box.y - 6, name, DIM, font_size=SMALL_FONT_SIZE)
        yield text(box.x, box.y + 5, pending[0].reason, DIM, font_size=SMALL_FONT_SIZE)


def _meter_color(count: Meter) -> str:
    if count.kind == "votes":
        return colors.VOTE
    return colors.COMMITTED if count.reached else colors.ENTRY


def draw_rectangle(
    size: PixelBox, rx: float, fill: str, stroke: str = "", at: PixelBox | None = None
) -> Markup:
    """A rectangle, centered on the origin or on `at`."""
    x, y = at.center if at else (0, 0)
    return element(
        "rect",
        x=x - size.width / 2,
        y=y - size.height / 2,
        width=size.width,
        height=size.height,
        rx=rx,
        fill=fill,
        stroke=stroke or None,
    )


def arrowhead(start: Point, tip: Point, color: str) -> Markup:
    """The head of an arrow that comes from `start`."""
    start_x, start_y = start
    x, y = tip
    degrees = math.degrees(math.atan2(y - start_y, x - start_x))
    heading = f"translate({x:.1f} {y:.1f}) rotate({degrees:.0f})"
    return element("path", d="M0,0L-11,-6V6Z", fill=color, transform=heading)


def cross(at: PixelBox, size: float, color: str = FAULT) -> Markup:
    """Draw an X, which marks a fault or, in another color, a refusal."""
    far = 2 * size
    path = f"M{at.x - size:.1f},{at.y - size:.1f}l{far},{far}m0,-{far}l-{far},{far}"
    return element("path", d=path, stroke=color, stroke_width=3, stroke_linecap="round")


def value(at: PixelBox, label: str, was: str, ink: str) -> Markup:
    """The text of a tile, below a trace of the one that it has just replaced."""
    if not was:
        return text(at.x, at.y, label, ink, font_family=MONO, font_weight=BOLD)
    trace = text(at.x, at.y - 9, struck(was), ink, font_family=MONO, font_size=11)
    return Markup(trace + text(at.x, at.y + 7, label, ink, font_family=MONO, font_weight=BOLD))


def struck(content: str) -> Markup:
    """Strike through a replaced value, for use inside a text element."""
    return element("tspan", content, text_decoration="line-through", fill_opacity=0.8)


def fitted_text(
    left: float, y: float, content: str, fill: str, size: float, *, is_bold: bool = False
) -> Markup:
    """Draw text that is stretched to its `prose_width`, so that it fits in any font."""
    fit = {"xml:space": "preserve", "lengthAdjust": "spacingAndGlyphs", "text_anchor": "start"}
    width = prose_width(content, size, is_bold=is_bold)
    weight = BOLD if is_bold else None
    return text(left, y, content, fill, font_size=size, font_weight=weight, textLength=width, **fit)


def text(x: float, y: float, content: str, fill: str = INK, **font: str | float | None) -> Markup:
    """Text, centered on a point."""
    baseline = y + BASELINE_EM * float(font.get("font_size") or FONT_SIZE)
    return element("text", content, x=x or None, y=baseline, fill=fill, **font)
