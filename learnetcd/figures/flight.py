"""Messages in flight, each drawn as an arrowhead at its current position between two members.

     S1 ━━━━━━━▶╌╌╌╌ S2       the lane is solid behind the message and dotted ahead of it
           append             the label gives the kind, with a star if the message is new

Messages that are held or blocked by a partition are marked. Each message carries its endpoints as
attributes (`data-from`, `data-to`), which the notebook widget uses to animate it.
"""

from __future__ import annotations

from collections import Counter

from learnetcd.core.tracing import member_name
from learnetcd.figures.geometry import SMALL, interpolate, lane, right_normal
from learnetcd.figures.svg import (
    Markup,
    Point,
    draw_backed_text,
    filled,
    group,
    line,
    outlined,
    points_text,
    width_of,
)
from learnetcd.figures.symbols import arrival_text
from learnetcd.session.views import ClusterView, PacketView
from learnetcd.text import count

LABEL_POSITION = 0.35
"""Labels sit closer to the start of a lane, so that those of opposite lanes don't overlap."""

SPOTS_PER_LANE = 8
STACK_OFFSET = 0.11
"""Messages at the same spot are spread out by this fraction of the lane."""


def draw_messages(view: ClusterView, positions: dict[int, Point], *, has_labels: bool) -> Markup:
    """Draw all messages, optionally labeling each lane with their kinds."""
    parts = [
        draw_packet(message, *lane(positions, *message.link), before)
        for message, before in stacking_order(view)
    ]
    if has_labels:
        parts += [
            draw_lane_label(sent, *lane(positions, *link))
            for link, sent in group_by_link(view).items()
        ]
    return Markup("".join(parts))


def group_by_link(view: ClusterView) -> dict[tuple[int, int], list[PacketView]]:
    """Group the messages by link."""
    links: dict[tuple[int, int], list[PacketView]] = {}
    for message in view.packets:
        links.setdefault(message.link, []).append(message)
    return links


def stacking_order(view: ClusterView) -> list[tuple[PacketView, int]]:
    """Pair each message with the number ahead of it at the same spot; the first is drawn on top."""
    stacked = []
    for messages in group_by_link(view).values():
        occupied: Counter[int] = Counter()
        for message in messages:
            spot = round(SPOTS_PER_LANE * trip_progress(message))
            stacked.append((message, occupied[spot]))
            occupied[spot] += 1
    return stacked[::-1]


def trip_progress(packet: PacketView) -> float:
    """Return the fraction of its trip that a message has completed, from 0 to 1."""
    return packet.sent_ms_ago / max(1, packet.sent_ms_ago + packet.arrives_in_ms)


def packet_color(packet: PacketView) -> str:
    """Return the color that shows whether a message is blocked, held or moving."""
    if packet.blocked:
        return "fault"
    return "leader" if packet.held else "durable"


def draw_packet(view: PacketView, start: Point, end: Point, before: int) -> Markup:
    """Draw a message on its lane, which is solid behind it and dotted ahead of it.

    `before` is the number of messages that are ahead of it at the same spot.
    """
    part = min(1.0, max(0.0, trip_progress(view) - STACK_OFFSET * before))
    at = interpolate(start, end, part)
    color = packet_color(view)
    sender, receiver = view.link
    name = f"message-{sender}-{receiver}-{view.number}-{view.copy_number}"
    trail = Markup(line(start, at, color, 2) + line(at, end, color, 1, "2 4"))
    head = group(
        draw_arrowhead(start, end, color, view.copy),
        tip=f"{member_name(sender)} → {member_name(receiver)} {view.text}, {arrival_text(view)}",
        transform=f"translate({points_text(at)})",
        data_id=name,
        data_from=points_text(start),
        data_to=points_text(end),
        data_target=f"message {sender} {receiver} {view.number}",
        class_="message",
    )
    return Markup(group(trail, data_id=f"lane-{name}", class_="lane") + head)


def draw_arrowhead(start: Point, end: Point, color: str, is_copy: bool) -> Markup:
    """Draw a message's arrowhead, which is hollow for a duplicate."""
    right_x, right_y = right_normal(start, end)
    ahead_x, ahead_y = right_y, -right_x
    corners = [
        (along * ahead_x + aside * right_x, along * ahead_y + aside * right_y)
        for along, aside in ((9, 0), (-7, 7), (-4, 0), (-7, -7))
    ]
    draw = outlined if is_copy else filled
    return draw("polygon", color, points=points_text(*corners))


def draw_lane_label(sent: list[PacketView], start: Point, end: Point) -> Markup:
    """Label a lane with the kinds of its messages."""
    label = _lane_label(sent)
    right_x, right_y = right_normal(start, end)
    min_x, max_x = sorted(x for x, _ in (start, end))
    is_horizontal = abs(right_y) > 0.7  # within about 45°
    if is_horizontal and width_of(label, SMALL) > max_x - min_x:  # members would hide the rest
        label = count(len(sent), "message")
    width = width_of(label, SMALL) + 8
    # The distance at which the label's box is clear of the lane, at any angle.
    clearance = 4 + 9 * abs(right_y) + width / 2 * abs(right_x)
    x, y = interpolate(start, end, LABEL_POSITION)
    x += clearance * right_x
    if is_horizontal:
        x = min(max(x, min_x + width / 2), max_x - width / 2)
        y += clearance * right_y
    else:
        y += 12 * right_y
    return draw_backed_text(x, y, label, packet_color(sent[0]), "middle", SMALL)


def _lane_label(messages: list[PacketView]) -> str:
    label = " + ".join(dict.fromkeys(message.kind for message in messages))
    if any(message.new for message in messages):
        label = f"*{label}"
    if messages[0].blocked:
        label += " ✕"
    elif messages[0].held:
        label += " ‖"
    if len(messages) > 1 and "+" not in label:
        label += f" ({len(messages)})"
    return label
