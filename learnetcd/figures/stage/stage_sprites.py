"""Sprites: a frame of the stage as separate SVG shapes, for stills and for animations.

A sprite is drawn around the origin and has a place. A still puts each sprite in its place; an
animation compares the sprites of two frames, and moves or fades those that differ.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator
from enum import IntEnum
from textwrap import wrap
from typing import NamedTuple

from learnetcd.figures.stage import colors, stage_layout
from learnetcd.figures.stage.colors import DIM, FAULT, GROUND, INK, RULE, WHITE, WIRE, in_focus
from learnetcd.figures.stage.stage_layout import Box, Layout, prose_width, shorten_to_width
from learnetcd.figures.svg import Markup, Point, element
from learnetcd.stage import CLIENT, Client, Frame, Link, Member, Message, Meter, Tile

CROWN = "M-16,0L-20,-19L-9,-10L0,-23L9,-10L20,-19L16,0Z"
SANS = "Arial, Helvetica, sans-serif"
MONO = "ui-monospace, Menlo, Consolas, monospace"
TWO_LINE_HEIGHT = 38
"""The least height of an entry's tile that holds two full lines."""

ROLE_COLORS = {"leader": (colors.LEADER, colors.ON_LEADER), "candidate": (colors.VOTE, WHITE)}
MESSAGE_COLORS = {
    **dict.fromkeys(("vote-request", "ballot", "crossed-ballot"), colors.VOTE),
    **dict.fromkeys(("entry", "ack", "reject", "request", "snapshot"), colors.ENTRY),
    **dict.fromkeys(("response", "other"), INK),
}
OUTLINED = ("vote-request", "ack", "crossed-ballot", "reject", "other", "heartbeat-reply")


class Layer(IntEnum):
    """What a sprite is, from back to front."""

    BACKDROP, MESSAGE, CLIENT, MEMBER, TIMER, NOTE, TILE, METER, CAPTION = range(9)


class Sprite(NamedTuple):
    """A shape in its place. It changes when a message reaches its owner."""

    depth: int
    markup: Markup
    at: Box = Box(0, 0)
    owner: int = CLIENT


def build_sprites(frame: Frame, layout: Layout, subjects: Collection[str]) -> Iterator[Sprite]:
    """Everything but the messages and the timers' arcs, which move continuously."""
    for link in frame.links:
        markup = in_focus(draw_link(link, layout), f"link-{link.a}-{link.b}", subjects)
        yield Sprite(Layer.BACKDROP, markup)
    for member in frame.members:
        markup = in_focus(draw_member(member, frame, layout), f"member-{member.id}", subjects)
        yield Sprite(Layer.MEMBER, markup, layout.positions[member.id], member.id)
    for owner, (box, rows) in layout.notes(frame).items():
        yield Sprite(Layer.NOTE, draw_notes(rows, box), box, owner)
    if CLIENT in layout.positions:
        latest = frame.clients[-1] if frame.clients else None
        request_id = latest.id if latest else None
        markup = in_focus(client(latest, layout), f"client-{request_id}", subjects)
        yield Sprite(Layer.CLIENT, markup, layout.positions[CLIENT])
    if layout.columns:
        yield from logs(frame, layout, subjects)
    yield from _meter_sprites(frame, layout, subjects)


def _meter_sprites(frame: Frame, layout: Layout, subjects: Collection[str]) -> Iterator[Sprite]:
    """Stack as many meters (counts toward a majority) as fit, preferring the latest term."""
    terms = {member.id: member.term for member in frame.members}

    def rank(count: Meter) -> tuple[int, bool]:
        # If only one meter of a joint configuration fits, it is the one that lacks a majority.
        is_complete_half = bool(count.group) and len(count.yes) >= count.needed
        return -terms[count.owner], is_complete_half

    ranked = sorted(frame.meters, key=rank)
    pitch = stage_layout.METER_HEIGHT - 8
    fitting = ranked[: max(1, int(layout.meters.height // pitch))]
    meters = sorted(fitting, key=lambda count: count.group == "new")
    for row, count in enumerate(meters):
        at = Box(layout.meters.x, layout.meters.y + pitch * (row - (len(meters) - 1) / 2) + 6)
        name = f"meter-{count.kind}-{count.owner}"
        markup = in_focus(meter(count, frame, layout), name, subjects)
        yield Sprite(Layer.METER, markup, at, count.owner)


def draw_link(link: Link, layout: Layout) -> Markup:
    """A link. A cut one is crossed, and dashed or, if one direction works, an arrow."""
    a = layout.positions[link.a]
    b = layout.positions[link.b]
    gap = (layout.radius + 13) / math.dist(a.center, b.center)
    x1, y1 = a.toward(b, gap).center
    x2, y2 = b.toward(a, gap).center
    dashes = None
    marks = []
    if not (link.a_to_b or link.b_to_a):
        dashes = "6 6"
        marks.append(cross(a.toward(b, 0.5), 6))
    line = element("line", x1=x1, y1=y1, x2=x2, y2=y2, stroke_dasharray=dashes)
    if link.a_to_b != link.b_to_a:
        start, end = (a, b) if link.a_to_b else (b, a)
        marks.append(arrowhead(start.center, end.toward(start, gap).center, WIRE))
        marks.append(cross(start.toward(end, gap * 1.2), 6))  # what comes back stops here
    return element("g", line, *marks, stroke=WIRE, stroke_width=2)


def draw_member(member: Member, frame: Frame, layout: Layout) -> Markup:
    """A member in the color of its role. A small disc has room for only one line."""
    radius = layout.radius
    role = member.role if member.up and not member.paused else ""
    is_crashed = not (member.up or member.membership)
    fill = colors.FOLLOWER
    ink = outline = INK
    dashes = None
    if is_crashed:
        fill = GROUND
        ink = outline = FAULT
        dashes = "6 5"
    elif member.membership:
        fill = GROUND
        dashes = "2 4"
    if role in ROLE_COLORS:
        fill, ink = ROLE_COLORS[role]

    parts = [element("circle", r=radius, fill=fill, stroke=outline, stroke_dasharray=dashes)]
    if member.timer is not None:
        parts.append(element("circle", r=radius + 6, fill="none", stroke=RULE, stroke_width=5))
    parts += _draw_member_text(member, frame, radius, ink)
    if member.was_leader:
        parts.append(_draw_crown(radius, GROUND, dashes="3 3"))
    elif role == "leader":
        parts.append(_draw_crown(radius, fill))
    if is_crashed:
        parts.append(cross(Box(radius * 0.8, -radius * 0.8), 7))
    return Markup("".join(parts))


def _draw_member_text(member: Member, frame: Frame, radius: float, ink: str) -> Iterator[Markup]:
    """Its name, above its status and its term."""
    rows = [member.status]
    if frame.shows_terms and member.has_started:
        old_term = f"{struck(str(member.was_term))} " if member.was_term else ""
        rows.append(Markup(f"term {old_term}{member.term}"))
    if radius <= 30:
        rows = [member.membership or rows[-1]]
    name = shorten_to_width(member.name, radius * 1.1)
    top = 3 if len(rows) > 1 else radius * 0.3
    yield text(0, top - 3 - radius * 0.38, name, ink, font_size=radius / 4 + 11, font_weight=700)
    for number, row in enumerate(rows):
        yield text(0, top + radius * 0.4 * number, row, ink)


def _draw_crown(radius: float, fill: str, dashes: str | None = None) -> Markup:
    above = f"translate(0 {3 - radius}) scale({min(1, radius / 40):g})"
    return element("path", d=CROWN, transform=above, stroke=INK, fill=fill, stroke_dasharray=dashes)


def draw_notes(rows: list[str], box: Box) -> Markup:
    """What a member wrongly believes or has just lost."""
    pitch = stage_layout.NOTE_HEIGHT
    lines = (
        fitted_text(-prose_width(row) / 2, pitch * (n + 0.5) - box.height / 2, row, INK, 13)
        for n, row in enumerate(rows)
    )
    return Markup(draw_rectangle(box, 4, GROUND) + "".join(lines))


def draw_timer_arc(radius: float, left: float, color: str = WIRE) -> Markup:
    """What is left of a timer, as a fraction of the ring around a disc."""
    circumference = 2 * math.pi * (radius + 6)
    return element(
        "circle",
        r=radius + 6,
        fill="none",
        stroke=color,
        stroke_width=5,
        transform="rotate(-90)",
        stroke_dasharray=circumference,
        stroke_dashoffset=circumference * (1 - left) or None,
    )


def client(request: Client | None, layout: Layout) -> Markup:
    """The client, with its latest request and the response."""
    box = layout.positions[CLIENT]
    if request is None:
        return Markup(draw_rectangle(box, 10, WHITE, INK) + text(0, 0, "client", font_weight=700))
    by_state = {"ok": colors.COMMITTED, "stale": FAULT, "failed": FAULT, "unknown": FAULT}
    color = by_state.get(request.state, DIM)
    rows = []
    for words, ink, font in (
        (request.name, INK, SANS),
        (request.request, INK, MONO),
        (request.status, color, SANS),
    ):
        rows += [(row, ink, font) for row in wrap(words, 16, max_lines=5)]
    longest = max(len(row) for row, _, _ in rows)
    width = max(box.width, longest * stage_layout.CHARACTER_WIDTH + 6)
    # The box has room for three short rows, and grows to the right and downward.
    grown = Box((width - box.width) / 2, 8 * (len(rows) - 3), width, 16 * len(rows) + 8)
    lines = []
    for number, (row, ink, font) in enumerate(rows):
        weight = 700 if number == 0 else 400
        y = 16 * number - 16
        lines.append(text(grown.x, y, row, ink, font_family=font, font_weight=weight))
    border = draw_rectangle(grown, 10, WHITE, by_state.get(request.state, INK), grown)
    return Markup(border + "".join(lines))


def draw_message(message: Message, layout: Layout) -> Markup:
    """A message, with an arrowhead that points at its receiver."""
    box = layout.position_on_link(message, 0)
    goal = layout.positions[message.receiver]
    color = MESSAGE_COLORS.get(message.kind, WIRE)
    fill, ink = (WHITE, color) if message.kind in OUTLINED else (color, WHITE)
    corner_radius = 5 if message.kind == "entry" else box.height / 2
    body = draw_rectangle(box, corner_radius, fill, color)
    if box.height == stage_layout.DOT:
        return body
    angle = math.atan2(goal.y - box.y, goal.x - box.x)
    # The distance from the center of the box to its edge, in the direction of travel.
    edge = 0.5 / max(abs(math.cos(angle)) / box.width, abs(math.sin(angle)) / box.height)
    heading = f"rotate({math.degrees(angle):.0f}) translate({edge + 3:.0f})"
    arrow = element("path", d="M0,-5L8,0L0,5Z", fill=color, transform=heading)
    label = text(0, 0, stage_layout.message_label(message), ink, font_weight=700)
    return Markup(arrow + body + label)


def logs(frame: Frame, layout: Layout, subjects: Collection[str]) -> Iterator[Sprite]:
    """Some entries of each log, in a grid below their indexes."""
    indexes = frame.columns(layout.columns)
    cell = layout.first_tile
    for column, index in enumerate(indexes):
        above = Box(cell.x + column * (cell.width + 6), cell.y - cell.height / 2 - 12)
        yield Sprite(Layer.BACKDROP, text(0, 0, str(index), DIM), above)
        if column and index > indexes[column - 1] + 1:
            gap = above._replace(x=above.x - cell.width / 2 - 3)
            yield Sprite(Layer.BACKDROP, text(0, 0, "…", font_weight=700), gap)
    for member in frame.members:
        boxes = [layout.tile(member.id, column) for column in range(layout.columns)]
        name = text(-cell.width / 2 - 18, 0, shorten_to_width(member.name, 30), font_weight=700)
        own = f"member-{member.id}"
        name = in_focus(name, own, subjects)
        slots = (draw_rectangle(cell, 6, "none", RULE, Box(box.x - cell.x, 0)) for box in boxes)
        yield Sprite(Layer.BACKDROP, Markup(name + "".join(slots)), boxes[0])
        entries = {entry.index: entry for entry in member.log}
        for index, box in zip(indexes, boxes, strict=True):
            if entry := entries.get(index):
                markup = tile(entry, cell, shows_term=frame.shows_terms)
                markup = in_focus(markup, f"entry-{member.id}-{entry.index}", subjects)
                yield Sprite(Layer.TILE, markup, box, member.id)
            elif index <= member.snapshot_index:
                markup = in_focus(text(0, 0, "snapshot", font_weight=700), own, subjects)
                yield Sprite(Layer.TILE, markup, box, member.id)


def tile(entry: Tile, box: Box, *, shows_term: bool) -> Markup:
    """An entry: outlined in memory, filled on disk, and with a check mark once committed."""
    color = colors.COMMITTED if entry.state == "committed" else colors.ENTRY
    fill, ink = (WHITE, color) if entry.state == "memory" else (color, WHITE)
    parts = [draw_rectangle(box, 6, fill, color)]
    inside = Box(0, 0, box.width - 4)
    if shows_term:
        term_band, inside = _draw_term_band(entry, box)
        parts.append(term_band)
    label = shorten_to_width(entry.text, inside.width)
    was = shorten_to_width(entry.was, inside.width)
    rows = wrap(entry.text, max(2, int(inside.width / stage_layout.CHARACTER_WIDTH)))
    has_second_line = box.height >= TWO_LINE_HEIGHT and not (shows_term or was)
    if len(rows) == 2 and has_second_line:
        parts += [
            value(Box(0, y), row, was="", ink=ink) for y, row in zip((-8, 8), rows, strict=True)
        ]
    elif box.height >= 30:
        parts.append(value(inside, label, was, ink))
    else:
        parts.append(value(inside, label, was="", ink=ink))
    if entry.state == "committed":
        parts.append(_draw_check_mark(box, color))
    return Markup("".join(parts))


def _draw_term_band(entry: Tile, box: Box) -> tuple[Markup, Box]:
    """Draw the term at the bottom or the left of a tile, and also return the room that remains."""
    if box.height >= TWO_LINE_HEIGHT and not entry.was:
        band = Box(0, box.height / 2 - 10, box.width - 4, 16)
        label = f"term {entry.term}"
        room = Box(0, -8, box.width - 4)
    else:
        band = Box(10 - box.width / 2, 0, 16, box.height - 4)
        label = str(entry.term)
        room = Box(8, 0, box.width - 20)
    fill = colors.TERMS[entry.term % len(colors.TERMS)]
    background = draw_rectangle(band, 4, fill, at=band)
    return Markup(background + text(band.x, band.y, label, colors.ON_LEADER)), room


def _draw_check_mark(box: Box, color: str) -> Markup:
    """Draw a check mark on the top right corner of a tile."""
    x = box.width / 2 - 4
    y = 4 - box.height / 2
    disc = element("circle", cx=x, cy=y, r=7, fill=WHITE, stroke=color)
    left = x - 3.5
    path = f"M{left:.1f},{y:.1f}l2.5,3l4.5,-6"
    return Markup(disc + element("path", d=path, fill="none", stroke=color, stroke_width=2))


def meter(count: Meter, frame: Frame, layout: Layout) -> Markup:
    """A slot for each member, and a mark at the majority."""
    if count.kind == "votes":
        color = colors.VOTE
    elif count.reached:
        color = colors.COMMITTED
    else:
        color = colors.ENTRY
    label = count.wording(layout.meters.width / 7.6)
    pitch = min(48, (layout.meters.width - 10) / count.slots)
    left = -(pitch * count.slots + 10) / 2
    mark_x = left + count.needed * pitch + 5
    mark = f"M{mark_x:.1f},-10v32"
    parts = [
        text(0, -20, label, color, font_size=14, font_weight=700),
        element("path", d=mark, stroke=INK, stroke_width=3),
    ]
    for slot in range(count.slots):
        x = left + (slot + 0.5) * pitch
        if slot >= count.needed:
            x += 10  # past the mark
        box = Box(x, 6, pitch - 6, 26)
        if slot < len(count.yes):
            name = shorten_to_width(frame.name(count.yes[slot]), box.width)
            parts += [draw_rectangle(box, 6, color, at=box), text(box.x, 6, name, WHITE)]
        else:
            parts.append(draw_rectangle(box, 6, "none", WIRE, at=box))
            if slot >= count.slots - len(count.no):
                parts.append(cross(box, 5, color))
    return Markup("".join(parts))


def draw_rectangle(
    size: Box, rx: float, fill: str, stroke: str = "", at: Box | None = None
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


def cross(at: Box, size: float, color: str = FAULT) -> Markup:
    """Draw an X, which marks a fault or, in another color, a refusal."""
    far = 2 * size
    path = f"M{at.x - size:.1f},{at.y - size:.1f}l{far},{far}m0,-{far}l-{far},{far}"
    return element("path", d=path, stroke=color, stroke_width=3, stroke_linecap="round")


def value(at: Box, label: str, was: str, ink: str) -> Markup:
    """The text of a tile, below a trace of the one that it has just replaced."""
    if not was:
        return text(at.x, at.y, label, ink, font_family=MONO, font_weight=700)
    trace = text(at.x, at.y - 9, struck(was), ink, font_family=MONO, font_size=11)
    return Markup(trace + text(at.x, at.y + 7, label, ink, font_family=MONO, font_weight=700))


def struck(content: str) -> Markup:
    """Strike through a replaced value, for use inside a text element."""
    return element("tspan", content, text_decoration="line-through", fill_opacity=0.8)


def fitted_text(
    left: float, y: float, content: str, fill: str, size: float, *, is_bold: bool = False
) -> Markup:
    """Draw text that is stretched to its `prose_width`, so that it fits in any font."""
    fit = {"xml:space": "preserve", "lengthAdjust": "spacingAndGlyphs", "text_anchor": "start"}
    width = prose_width(content, size, is_bold=is_bold)
    weight = 700 if is_bold else None
    return text(left, y, content, fill, font_size=size, font_weight=weight, textLength=width, **fit)


def text(x: float, y: float, content: str, fill: str = INK, **font: str | float | None) -> Markup:
    """Text, centered on a point."""
    baseline = y + 0.35 * float(font.get("font_size") or 13)
    return element("text", content, x=x or None, y=baseline, fill=fill, **font)
