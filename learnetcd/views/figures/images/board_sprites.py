"""Draws a board (`model.board`) as separate SVG shapes, for stills and for animations.

Each shape is a `Sprite` under the ID of its part, so that an animation can compare two boards.
"""

import math
from collections.abc import Collection, Iterator, Sequence
from enum import IntEnum
from itertools import groupby, pairwise

from learnetcd.view_model.layout.member_map.plan import Plan, lit_rows
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.board import (
    Board,
    BoardRow,
    ColumnBand,
    CountdownRing,
    Line,
    Marker,
    Text,
    Tile,
)
from learnetcd.views.figures.images import colors
from learnetcd.views.figures.images.board_layout import (
    AXIS_Y,
    GROUP_TITLE,
    MARGIN,
    RING_WIDTH,
    Spacing,
    SvgBoardLayout,
    between,
    has_boxed_notes,
)
from learnetcd.views.figures.images.board_routes import Route, marker_x, place_labels, route_arrows
from learnetcd.views.figures.images.colors import (
    DIM,
    ENTRY,
    GROUND,
    INK,
    RULE,
    TONES,
    WHITE,
    WIRE,
    in_focus,
)
from learnetcd.views.figures.images.map_sprites import draw_frame, draw_step, draw_word
from learnetcd.views.figures.images.stage_layout import PixelBox, prose_width
from learnetcd.views.figures.images.stage_sprites import (
    BOLD,
    MONO,
    REGULAR,
    TIMER_OFFSET,
    Sprite,
    arrowhead,
    cross,
    draw_rectangle,
    draw_timer_arc,
    draw_timer_track,
    fitted_text,
    text,
    value,
)
from learnetcd.views.figures.svg import Markup, Point, element, interpolate

BADGE_COLORS = {"leader": colors.LEADER, "candidate": colors.VOTE}

# Sizes and places, in pixels.
PROSE_SIZE = 14
CORNER_RADIUS = 8
OUTLINE = 1.5
SUBJECT_OUTLINE = 3.5
CARD_PADDING = 12
"""From the left edge of a card, or of framed notes, to the text."""
GROUP_OVERHANG = 8
"""How far the box of a group reaches into the margins."""

AXIS_TEXT_Y = AXIS_Y + 4
HATCH_SPACING = 12

BADGE_POSITION = PixelBox(MARGIN + 16, 19)
BADGE_RADIUS = 13
COUNTDOWN_RADIUS = 16
CURSOR_HEIGHT = 26
MAX_BEND_RADIUS = 14


class Level(IntEnum):
    """What a sprite of a board is, from back to front."""

    GROUP, BAND, AXIS, LINE, ARROW, ROW, TILE, MARKER, LABEL = range(9)


def board_sprites(
    board: Board, layout: SvgBoardLayout, frame: Frame | None, subjects: Collection[str] = ()
) -> dict[str, Sprite]:
    """The shapes by ID, from back to front. The frame is for the badge of the cluster."""
    if layout.plan:
        return dict(_map_sprites(board, layout, layout.plan, subjects))
    routes = route_arrows(board, layout)
    labels = place_labels(board, layout, routes)
    shapes = dict(_draw_background(board, layout))
    if frame and len(frame.members) > 1:  # a single dot would not read as a cluster
        shapes["cluster badge"] = Sprite(Level.AXIS, draw_cluster_badge(frame), BADGE_POSITION)
    for line in board.lines:
        shapes[line.id] = Sprite(Level.LINE, draw_line(line, layout))
    for route in routes:
        shapes[route.arrow.id] = Sprite(Level.ARROW, draw_arrow(route))
    for row in board.rows:
        place = layout.rows[row.id]
        markup = draw_row_header(row, place.head, layout.spacing, is_subject=row.id in subjects)
        shapes[row.id] = Sprite(Level.ROW, markup, place.head)
        if place.notes:
            markup = draw_notes(row, place.notes, layout.spacing)
            shapes[f"notes of {row.id}"] = Sprite(Level.ROW, markup, place.notes)
    for tile in board.tiles:
        box = layout.tile(tile)
        markup = draw_tile(tile, box, is_subject=tile.id in subjects)
        shapes[tile.id] = Sprite(Level.TILE, markup, box)
    for marker in board.markers:
        shapes[marker.id] = _marker_sprite(marker, board, layout)
    for part, markup in _draw_labels(board, labels):
        shapes[label_id(part)] = Sprite(Level.LABEL, markup, labels[part])
    for arrow in board.arrows:
        for key in shapes.keys() & {arrow.id, label_id(arrow.id)}:
            markup = in_focus(shapes[key].markup, arrow.id, subjects)
            shapes[key] = shapes[key]._replace(markup=markup)
    return shapes


def _map_sprites(
    board: Board, layout: SvgBoardLayout, plan: Plan, subjects: Collection[str]
) -> Iterator[tuple[str, Sprite]]:
    at = PixelBox(layout.plan_left, 0)
    lit = lit_rows(board, subjects)
    for frame in plan.frames:
        level = Level.GROUP if frame.kind in ("member", "disk") else Level.BAND
        yield f"frame of {frame.id}", Sprite(level, draw_frame(frame, is_lit=frame.id in lit), at)
    for route in route_arrows(board, layout):
        yield f"wire {route.points}", Sprite(Level.ARROW, draw_arrow(route))
    for word in plan.words:
        yield f"word at {word.x} {word.y}", Sprite(Level.TILE, draw_word(word), at)
    tiles = {tile.id: tile for tile in board.tiles}
    for place in plan.tiles:
        tile = tiles[place.id]
        yield tile.id, Sprite(Level.TILE, in_focus(draw_step(tile, place), tile.id, subjects), at)


def _marker_sprite(marker: Marker, board: Board, layout: SvgBoardLayout) -> Sprite:
    at = PixelBox(marker_x(marker, layout), layout.rows[marker.row].y)
    is_on_tile = any(
        tile.row == marker.row and tile.text and tile.first <= marker.column <= tile.last
        for tile in board.tiles
    )
    return Sprite(Level.MARKER, draw_marker(marker, layout.spacing, is_on_tile=is_on_tile), at)


def label_id(part: str) -> str:
    """The ID of the sprite for the label of a band, marker or arrow."""
    return f"label of {part}"


def _draw_background(board: Board, layout: SvgBoardLayout) -> Iterator[tuple[str, Sprite]]:
    """The boxes of the groups, the bands, and the axis."""
    titles = []
    for title, members in groupby(board.rows, lambda row: row.group):
        rows = [layout.rows[row.id] for row in members]
        if title:
            top = rows[0].top - GROUP_TITLE
            left = MARGIN - GROUP_OVERHANG
            box = between(left, top, layout.width - left, rows[-1].bottom + 2)
            border = draw_rectangle(box, rx=10, fill=WHITE, stroke=RULE)
            yield f"group {title}", Sprite(Level.GROUP, border, box)
            titles.append((title, PixelBox(MARGIN + 2, top + 14)))
    for band in sorted(board.bands, key=lambda band: band.style == "framed"):  # frames on top
        box = _band_box(band, board, layout)
        yield band.id, Sprite(Level.BAND, draw_band(band, box, layout.spacing), box)
    for title, at in titles:
        markup = text(0, 0, title, DIM, font_weight=BOLD, text_anchor="start")
        yield f"title of group {title}", Sprite(Level.AXIS, markup, at)
    yield from _draw_axis(board, layout)


def _band_box(band: ColumnBand, board: Board, layout: SvgBoardLayout) -> PixelBox:
    # A hatched band marks what is gone, which also concerns the rows that have cards. The other
    # bands end above those rows.
    rows = [layout.rows[row.id] for row in board.rows if not row.card or band.style == "hatched"]
    if not rows:
        rows = list(layout.rows.values())
    bottom = max((row.bottom for row in rows), default=AXIS_Y + 16)
    left, right = layout.span(band.first, band.last)
    return between(left, layout.axis_top, right, bottom)


def _draw_axis(board: Board, layout: SvgBoardLayout) -> Iterator[tuple[str, Sprite]]:
    name = text(0, 0, board.axis, DIM, text_anchor="end")
    yield "name of the axis", Sprite(Level.AXIS, name, PixelBox(layout.head_right, AXIS_TEXT_Y))
    for column, label in enumerate(board.columns):
        if label:
            ink, weight = (INK, BOLD) if board.is_present(column) else (DIM, REGULAR)
            markup = text(0, 0, label, ink, font_size=PROSE_SIZE, font_weight=weight)
            at = PixelBox(layout.middle(column, column), AXIS_TEXT_Y)
            repeats = board.columns[:column].count(label)
            yield f"column {label} {repeats}", Sprite(Level.AXIS, markup, at)


def _draw_labels(board: Board, boxes: dict[str, PixelBox]) -> Iterator[tuple[str, Markup]]:
    for band in board.bands:
        if band.label:
            color = ENTRY if band.style == "framed" else DIM
            yield band.id, text(0, 0, band.label, color, font_weight=BOLD)
    for marker in board.markers:
        if marker.label:
            color = TONES[marker.tone]
            yield marker.id, text(0, 0, marker.label, color, font_weight=BOLD)
    for arrow in board.arrows:
        if box := boxes.get(arrow.id):
            color = TONES[arrow.tone]
            label = text(0, 0, arrow.label, WHITE, font_family=MONO, font_weight=BOLD)
            yield arrow.id, Markup(draw_rectangle(box, box.height / 2, color, color) + label)


def draw_cluster_badge(frame: Frame) -> Markup:
    """The cluster in miniature: a dot for each member, in the color of its role."""
    positions = _badge_positions(frame)
    parts = []
    for link in frame.links:
        if link.a_to_b and link.b_to_a:
            x1, y1 = positions[link.a]
            x2, y2 = positions[link.b]
            parts.append(element("line", x1=x1, y1=y1, x2=x2, y2=y2, stroke=WIRE))
    dot_radius = 6 if len(frame.members) <= 4 else 4.5
    for member in frame.members:
        x, y = positions[member.id]
        if member.up or member.membership:
            fill = BADGE_COLORS.get(member.role, colors.FOLLOWER)
            parts.append(element("circle", cx=x, cy=y, r=dot_radius, fill=fill, stroke=INK))
        else:
            parts.append(cross(PixelBox(x, y), size=4))
    return element("g", *parts, stroke_width=1.2)


def _badge_positions(frame: Frame) -> dict[int, Point]:
    """Place the members on a circle, clockwise from the top."""
    center_y = 4
    positions = {}
    for number, member in enumerate(frame.members):
        angle = 2 * math.pi * number / len(frame.members)
        x = BADGE_RADIUS * math.sin(angle)
        y = center_y - BADGE_RADIUS * math.cos(angle)
        positions[member.id] = x, y
    return positions


def draw_band(band: ColumnBand, box: PixelBox, spacing: Spacing) -> Markup:
    """A tinted, hatched or framed range of columns."""
    if band.style == "tinted":
        return draw_rectangle(box._replace(width=box.width - 2), CORNER_RADIUS, colors.BAND)
    if band.style == "framed":
        frame = draw_rectangle(box._replace(width=box.width - 4), CORNER_RADIUS, "none", ENTRY)
        return element("g", frame, stroke_width=2.5, stroke_dasharray="6 4")
    return Markup(draw_rectangle(box, rx=0, fill=colors.BAND) + _draw_hatching(box, spacing))


def _draw_hatching(box: PixelBox, spacing: Spacing) -> Markup:
    """Draw diagonals from the top or right edge of a band to its left or bottom edge."""
    width = box.width
    height = box.height - spacing.axis  # the axis stays clear

    def point(from_left: float, from_top: float) -> str:
        x = from_left - width / 2
        y = from_top - height / 2 + spacing.axis / 2
        return f"{x:.0f},{y:.0f}"

    strokes = []
    for offset in range(HATCH_SPACING, int(width + height), HATCH_SPACING):
        right = min(offset, width)
        bottom = min(offset, height)
        start = point(right, offset - right)
        end = point(offset - bottom, bottom)
        strokes.append(f"M{start}L{end}")
    return element("path", d="".join(strokes), stroke=RULE)


def draw_line(line: Line, layout: SvgBoardLayout) -> Markup:
    """The life of a key, or a cursor with a bar at its end."""
    y = layout.rows[line.row].y
    color = TONES[line.tone]
    start = layout.head_right if line.first < 0 else layout.middle(line.first, line.first)
    _, right = layout.span(line.last, line.last)
    if line.is_cursor:
        bar = f"m0,-{CURSOR_HEIGHT // 2}v{CURSOR_HEIGHT}"
        path = f"M{start:.1f},{y:.1f}H{right - 3:.1f}{bar}"
        return element("path", d=path, stroke=color, stroke_width=5)
    path = f"M{start:.1f},{y:.1f}H{right - 8:.1f}"
    return element("path", d=path, stroke=color, stroke_width=2)


def draw_arrow(route: Route) -> Markup:
    """An arrow with rounded corners."""
    points = route.points
    color = TONES[route.arrow.tone]
    color = WIRE if color == DIM else color
    path = f"M{_format_point(points[0])}"
    for (before, corner), (_, after) in pairwise(pairwise(points)):
        radius = min(MAX_BEND_RADIUS, math.dist(before, corner) / 2, math.dist(corner, after) / 2)
        start = _point_toward(corner, before, radius)
        end = _point_toward(corner, after, radius)
        path += f"L{_format_point(start)}Q{_format_point(corner)} {_format_point(end)}"
    shaft_end = _point_toward(points[-1], points[-2], distance=6)  # inside the arrowhead
    path += f"L{_format_point(shaft_end)}"
    width = 2.5 if route.arrow.id else 1.2  # a map's idle wires have no ID
    dashes = "5 4" if route.is_dashed else None
    shaft = element(
        "path", d=path, fill="none", stroke=color, stroke_width=width, stroke_dasharray=dashes
    )
    return Markup(shaft + arrowhead(points[-2], points[-1], color))


def _format_point(point: Point) -> str:
    x, y = point
    return f"{x:.1f},{y:.1f}"


def _point_toward(start: Point, goal: Point, distance: float) -> Point:
    return interpolate(start, goal, min(1, distance / (math.dist(start, goal) or 1)))


def draw_row_header(row: BoardRow, box: PixelBox, spacing: Spacing, *, is_subject: bool) -> Markup:
    """The label of a row, or its card."""
    font: dict[str, str | float] = {"font_size": 16, "font_weight": BOLD}
    if row.is_code:
        font["font_family"] = MONO
    if row.card is None:
        return text(box.width / 2, 0, row.label, INK, text_anchor="end", **font)
    card = row.card
    left = CARD_PADDING - box.width / 2
    top = -spacing.line * len(card.lines) / 2
    frame = draw_rectangle(box, CORNER_RADIUS, WHITE, TONES[card.tone])
    parts = [
        element("g", frame, stroke_width=SUBJECT_OUTLINE if is_subject else OUTLINE),
        text(left, top - 1, row.label, INK, text_anchor="start", **font),
        draw_lines(card.lines, left, top + spacing.line, spacing),
    ]
    if card.ring:
        at = f"translate({(box.width - RING_WIDTH) / 2 - 3:.1f})"
        parts.append(element("g", draw_countdown_ring(card.ring), transform=at))
    return Markup("".join(parts))


def draw_countdown_ring(ring: CountdownRing) -> Markup:
    """Draw the time that is left as an arc around its text."""
    color = ENTRY if ring.fraction > 0 else colors.FAULT
    arc = draw_timer_arc(COUNTDOWN_RADIUS, min(1, max(0, ring.fraction)), color)
    track = draw_timer_track(COUNTDOWN_RADIUS)
    if ring.was is not None:  # a notch where it was before it was refilled
        turn = f"rotate({360 * ring.was:.0f})"
        notch = f"M0,-{COUNTDOWN_RADIUS}v-{2 * TIMER_OFFSET}"
        arc = Markup(arc + element("path", d=notch, stroke=DIM, transform=turn))
    return Markup(track + arc + text(0, 0, ring.text, color, font_weight=BOLD))


def draw_notes(row: BoardRow, box: PixelBox, spacing: Spacing) -> Markup:
    """The notes of a row, on a background that keeps other rows' arrows out of the text."""
    left = -box.width / 2
    if has_boxed_notes(row):
        frame = draw_rectangle(box, CORNER_RADIUS, WHITE, WIRE)
        left += CARD_PADDING
    else:
        background = WHITE if row.group else GROUND
        frame = draw_rectangle(box, rx=4, fill=background)
    top = -spacing.line * (len(row.notes) - 1) / 2
    return Markup(frame + draw_lines(row.notes, left, top, spacing))


def draw_lines(lines: Sequence[Text], left: float, top: float, spacing: Spacing) -> Markup:
    """Lines of text below each other."""
    parts = [
        _draw_text(line, left, top + spacing.line * row, spacing) for row, line in enumerate(lines)
    ]
    return Markup("".join(parts))


def _draw_text(line: Text, left: float, y: float, spacing: Spacing) -> Markup:
    words = line.text
    color = TONES[line.tone]
    if line.style == "refusal":
        return _draw_refusal(words, left, y, height=spacing.line - 1)
    if line.style == "prose":
        return fitted_text(left, y, words, color, PROSE_SIZE, is_bold=line.tone == "bad")
    font = {"font_family": MONO, "text_anchor": "start", "xml:space": "preserve"}
    if line.style == "struck":
        font["text_decoration"] = "line-through"
    if line.tone == "bad":
        font["font_weight"] = str(BOLD)
    return text(left, y, words, color, **font)


def _draw_refusal(words: str, left: float, y: float, height: float) -> Markup:
    """Draw light text on a dark bar."""
    padding = 5
    width = prose_width(words, PROSE_SIZE, is_bold=True) + 2 * padding
    bar = element("rect", x=left - padding, y=y - height / 2, width=width, height=height, fill=INK)
    return Markup(bar + fitted_text(left, y, words, WHITE, PROSE_SIZE, is_bold=True))


def draw_tile(tile: Tile, box: PixelBox, *, is_subject: bool) -> Markup:
    """A filled, outlined or dashed value."""
    edge = TONES[tile.tone]
    fill, ink = (edge, WHITE) if tile.style == "filled" else (WHITE, edge)
    if is_subject and tile.style == "filled":
        edge = INK
    dashes = "5 4" if tile.style == "dashed" else None
    frame = element(
        "g",
        draw_rectangle(box, rx=7, fill=fill, stroke=edge),
        stroke_width=SUBJECT_OUTLINE if is_subject else OUTLINE,
        stroke_dasharray=dashes,
    )
    return Markup(frame + value(PixelBox(0, 0), tile.text, tile.was, ink))


def draw_marker(marker: Marker, spacing: Spacing, *, is_on_tile: bool) -> Markup:
    """A dot, cross or divider. On a tile, it sits on the lower edge, clear of the text."""
    color = TONES[marker.tone]
    y = spacing.tile / 2 if is_on_tile else 0
    if marker.style == "divider":
        path = f"M0,-{(spacing.tile + spacing.padding) // 2 - 1}V{spacing.tile // 2 + 1}"
        return element("path", d=path, stroke=color, stroke_width=3.5)
    radius = min(8, spacing.tile / 4)  # on a low tile, a larger one would hide the text
    if marker.style == "cross":
        disc = element("circle", cy=y, r=radius, fill=WHITE)
        return Markup(disc + cross(PixelBox(0, y), size=3.5, color=color))
    return element("circle", cy=y, r=min(6.5, radius), fill=color, stroke=WHITE, stroke_width=2)
