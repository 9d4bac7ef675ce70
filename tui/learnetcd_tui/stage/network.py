"""The cluster picture: links, members, and the messages that rest or fly on the links."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import pairwise, product
from statistics import fmean

from learnetcd.figures.geometry import interpolate
from learnetcd.stage import CLIENT, Frame, Link, Member, Message
from learnetcd.stage.labels import abbreviate
from learnetcd_tui.canvas import Line, Target, width_of, wrap
from learnetcd_tui.stage.geometry import client_path, member_boxes, route
from learnetcd_tui.stage.grid import Box, Grid, Point, clip_text
from learnetcd_tui.stage.members import draw_client, draw_member
from learnetcd_tui.stage.partition import draw_sides, is_beyond_wall, sides_by_member
from learnetcd_tui.stage.state import StageState

CHIPS = {
    "vote-request": (" {} ", "vote-fill"),
    "ballot": (" ✓ {} ", "vote-fill"),
    "crossed-ballot": ("(✗ {})", "vote"),
    "entry": ("[{}]", "entry-fill"),
    "request": ("[{}]", "entry-fill"),
    "snapshot": ("[{}]", "entry-fill"),
    "ack": (" {} ", "here"),
    "reject": ("(✗ {})", "entry"),
    "response": (" {} ", "here"),
    "heartbeat": ("♥", "link"),
    "heartbeat-reply": ("•", "link"),
    "other": (" {} ", "here"),
}
"""By the kind of message: the format of its label, and its style."""

FULL_MESH = 4
"""A larger cluster shows only its ring and the links that matter at the moment."""

NUDGES = sorted(product(range(-10, 11), range(-3, 4)), key=lambda d: abs(d[0]) + 3 * abs(d[1]))
"""Offsets at which a message may rest if its own place is taken, the nearest first."""

Boxes = Mapping[int, Box]
"""The boxes of the client and the members, by ID. A member's notes have its negated ID."""


def draw_network(state: StageState, width: int, height: int) -> list[Line]:
    """The members and everything between them."""
    frame = state.frame
    grid = Grid(width, height, state.view.beat.subjects)
    boxes = dict(member_boxes(tuple(member.id for member in frame.members), width, height))
    client = frame.clients[-1] if frame.clients else None
    if "client" not in state.view.layers:
        del boxes[CLIENT]
    for flight in state.view.beat.flights:
        if flight.message.sender == CLIENT and flight.message.receiver in boxes:
            _draw_client_line(grid, boxes, flight.message.receiver)
    member_ids = boxes.keys() - {CLIENT}
    if client and CLIENT in boxes and client.member in member_ids:
        _draw_client_line(grid, boxes, client.member)
    _draw_links(grid, frame, boxes)
    draw_sides(grid, frame, boxes)
    for member in frame.members:
        if box := _draw_notes(grid.of(f"member-{member.id}"), member, boxes):
            boxes[-member.id] = box  # messages keep clear of it
    messages = list(_message_positions(state, boxes, grid))
    for point, message, is_lost in messages:
        _draw_message(grid, state, boxes, point, message, is_lost=is_lost)
    for member in frame.members:
        is_selected = member.id == state.selected_member
        draw_member(grid.of(f"member-{member.id}"), boxes[member.id], member, frame, is_selected)
    if CLIENT in boxes:
        element = f"client-{client.id}" if client else "no-client"
        draw_client(grid.of(element), boxes[CLIENT], client)
    for point, message, is_lost in messages:  # the client's link may be shorter than a label
        if CLIENT in (message.sender, message.receiver):
            _draw_message(grid, state, boxes, point, message, is_lost=is_lost)
    return grid.lines()


def _draw_client_line(grid: Grid, boxes: Boxes, member: int) -> None:
    for start, end in pairwise(client_path(boxes, member)):
        grid.line(start, end, "rule")


def _draw_notes(grid: Grid, member: Member, boxes: Boxes) -> Box | None:
    """Put a member's notes below, above or beside it, where they cover the least."""
    if not member.notes:
        return None
    own = boxes[member.id]
    places = {}
    for wrap_width in (30, 14):
        rows = [row for note in member.notes for row in wrap(note, wrap_width)] or [""]
        width = max(map(width_of, rows))
        height = len(rows)
        x = max(0, min(own.x + (own.width - width) // 2, grid.width - width))
        below = (x, own.y + own.height)
        above = (x, own.y - height)
        on_right = (own.x + own.width + 1, own.y)
        on_left = (own.x - width - 1, own.y)
        for left, top in (below, above, on_right, on_left):
            if 0 <= left <= grid.width - width and 0 <= top <= grid.height - height:
                places[Box(left, top, width, height)] = rows
    free = (box for box in places if not any(map(box.overlaps, boxes.values())))
    if box := min(free, key=grid.count_filled, default=None):
        for number, row in enumerate(places[box]):
            grid.put(box.x, box.y + number, row.center(box.width))
    return box


def _draw_message(
    grid: Grid, state: StageState, boxes: Boxes, point: Point, message: Message, *, is_lost: bool
) -> None:
    text, style = _message_label(message, boxes)
    is_gone = is_lost or message in state.view.beat.after.arrived
    target = None if is_gone else Target("flight", name=message.id)
    if target and target == state.selected:
        style = "focus"
    grid = grid.of(f"message-{message.id}")
    center_x, center_y = point
    x = round(center_x - width_of(text) / 2)
    y = int(center_y)
    grid.put(x, y, text, style, target)
    if is_lost:  # the cross takes the place of the arrow
        arrow_x = x if _points_left(message, boxes) else x + width_of(text) - 1
        grid.put(arrow_x, y, "✕", "wall")


def _draw_links(grid: Grid, frame: Frame, boxes: Boxes) -> None:
    links = [link for link in frame.links if _should_draw_link(link, frame)]
    for link in links:
        start = boxes[link.a].center
        end = boxes[link.b].center
        target = Target("link", link=(link.a, link.b))
        pen = grid.of(f"link-{link.a}-{link.b}")
        if link.a_to_b or link.b_to_a:
            pen.line(start, end, "link", target)
        else:
            near, far = route(boxes[link.a], boxes[link.b])
            pen.line(start, interpolate(near, far, 0.25), "cut", target)
            pen.line(interpolate(near, far, 0.75), end, "cut", target)
    for link in links:
        if not (link.a_to_b and link.b_to_a):
            _draw_cut_mark(grid, link, boxes)


def _draw_cut_mark(grid: Grid, link: Link, boxes: Boxes) -> None:
    """Cross out a link. If only one direction is cut, an arrow shows which."""
    a = boxes[link.a]
    b = boxes[link.b]
    if link.a_to_b:
        arrow = _direction_arrow(b, a)
    elif link.b_to_a:
        arrow = _direction_arrow(a, b)
    else:
        arrow = " "
    x, y = interpolate(*route(a, b), 0.5)
    target = Target("link", link=(link.a, link.b))
    pen = grid.of(f"link-{link.a}-{link.b}")
    pen.put(int(x) - 1, int(y), f" ✕{arrow}", "wall", target)


def _should_draw_link(link: Link, frame: Frame) -> bool:
    if sides := sides_by_member(frame):
        if sides.get(link.a) != sides.get(link.b):
            return False  # the wall replaces it
        if link.a in sides and len(frame.groups[sides[link.a]]) <= FULL_MESH:
            return True
    ids = [member.id for member in frame.members]
    busy = {member.id for member in frame.members if member.role in ("leader", "candidate")}
    is_ring = abs(ids.index(link.a) - ids.index(link.b)) in (1, len(ids) - 1)
    is_used = any(
        {message.sender, message.receiver} == {link.a, link.b} for message in frame.messages
    )
    is_cut = not (link.a_to_b and link.b_to_a)
    has_busy_end = link.a in busy or link.b in busy
    return len(ids) <= FULL_MESH or is_ring or is_used or is_cut or has_busy_end


def _message_positions(
    state: StageState, boxes: Boxes, grid: Grid
) -> Iterator[tuple[Point, Message, bool]]:
    """The center of each visible message, and whether it is shown as lost."""
    beat = state.view.beat
    played = state.hops_played
    flights = [flight for flight in beat.flights if _is_drawable(flight.message, boxes)]
    lost = [flight.message for flight in flights if flight.fate == "lost" and flight.message.label]
    ends = _find_free_positions([*beat.after.drawn_messages, *lost], beat.after, boxes, grid)
    if played is None:  # the animation is over
        for message in beat.after.drawn_messages:
            if message.id in ends:
                yield ends[message.id], message, message in beat.after.lost
        return
    starts = _find_free_positions(list(beat.before.messages), beat.before, boxes, grid)
    remaining = {message.id for message in beat.after.drawn_messages}
    for flight in flights:
        message = flight.message
        path = route(boxes[message.sender], boxes[message.receiver])
        hops = flight.moves_in(len(beat.hops))
        done = fmean(min(1.0, max(0.0, played - hop)) for hop in hops)
        is_waiting = played < hops[0] and message.id not in starts
        is_gone = done == 1 and message.id not in remaining
        if is_waiting or is_gone:
            continue
        start = starts.get(message.id, interpolate(*path, flight.start))
        end = ends.get(message.id, interpolate(*path, flight.end))
        is_lost = flight.fate == "lost" and done > 0.6  # revealed only near the end of its way
        yield interpolate(start, end, done), message, is_lost


def _find_free_positions(
    messages: list[Message], frame: Frame, boxes: Boxes, grid: Grid
) -> dict[str, Point]:
    """A free place for each message, near its position on its link. Labeled ones choose first.

    Of several heartbeats on one link, only one gets a place.
    """
    taken = list(boxes.values())
    positions = {}
    distinct = {}
    for message in messages:
        key = message.id if message.label else (message.kind, message.sender, message.receiver)
        distinct[key] = message
    for message in sorted(distinct.values(), key=lambda message: not message.label):
        if not _is_drawable(message, boxes):
            continue
        path = route(boxes[message.sender], boxes[message.receiver])
        x, y = interpolate(*path, message.position or 0.5)
        label, _ = _message_label(message, boxes)
        width = width_of(label)
        for dx, dy in NUDGES:
            box = Box(round(x - width / 2) + dx, int(y) + dy, width, 1)
            is_inside = 0 <= box.x <= grid.width - width and 0 <= box.y < grid.height
            if is_beyond_wall(message, box, frame, boxes):
                continue
            if is_inside and not any(box.overlaps(other, 1) for other in taken):
                taken.append(box)
                positions[message.id] = box.center
                break
    return positions


def _is_drawable(message: Message, boxes: Boxes) -> bool:
    return message.sender in boxes and message.receiver in boxes


def _message_label(message: Message, boxes: Boxes) -> tuple[str, str]:
    """The text and style of a message, with an arrow toward its receiver."""
    template, style = CHIPS[message.kind]
    text = template.format(clip_text(abbreviate(message.label), 10))
    arrow = _direction_arrow(boxes[message.sender], boxes[message.receiver])
    if message.held:
        arrow = "‖"
    if _points_left(message, boxes):
        return arrow + text, style
    return text + arrow, style


def _points_left(message: Message, boxes: Boxes) -> bool:
    return boxes[message.receiver].x < boxes[message.sender].x


def _direction_arrow(sender: Box, receiver: Box) -> str:
    dx = receiver.x - sender.x
    dy = receiver.y - sender.y
    if abs(dx) > 2 * abs(dy):
        return "▶" if dx > 0 else "◀"
    return "▼" if dy > 0 else "▲"
