"""Messages in flight, each drawn as an arrowhead at its current position between two members.

     S1 ━━━━━━━▶╌╌╌╌ S2       the lane is solid behind the message and dotted ahead of it
           append             the label gives the kind, with a star if the message is new

Messages that are held or blocked by a partition are marked. Each message carries its endpoints as
attributes (`data-from`, `data-to`), which the notebook widget uses to animate it.
"""

from __future__ import annotations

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
    rows = []
    for sent in group_by_link(view).values():
        spots = [round(8 * trip_progress(message)) for message in sent]
        rows += [(message, spots[:n].count(spots[n])) for n, message in enumerate(sent)]
    return rows[::-1]


def trip_progress(packet: PacketView) -> float:
    """Return the fraction of its trip that a message has completed, from 0 to 1."""
    return packet.sent_ms_ago / max(1, packet.sent_ms_ago + packet.arrives_in_ms)


def packet_color(packet: PacketView) -> str:
    """Return the color that shows whether a message is blocked, held or moving."""
    return "fault" if packet.blocked else "leader" if packet.held else "durable"


def draw_packet(view: PacketView, start: Point, end: Point, before: int) -> Markup:
    """Draw a message on its lane, which is solid behind it and dotted ahead of it."""
    part = min(1.0, max(0.0, trip_progress(view) - 0.11 * before))
    at = interpolate(start, end, part)
    color = packet_color(view)
    sender, receiver = view.link
    name = f"message-{sender}-{receiver}-{view.number}-{view.copy_number}"
    trail = Markup(line(start, at, color, 2) + line(at, end, color, 1, "2 4"))
    return Markup(
        group(trail, data_id=f"lane-{name}", class_="lane")
        + group(
            draw_arrowhead(start, end, color, view.copy),
            tip=f"{member_name(sender)} → {member_name(receiver)} {view.text}, "
            f"{arrival_text(view)}",
            transform=f"translate({points_text(at)})",
            data_id=name,
            data_from=points_text(start),
            data_to=points_text(end),
            data_target=f"message {sender} {receiver} {view.number}",
            class_="message",
        )
    )


def draw_arrowhead(start: Point, end: Point, color: str, is_copy: bool) -> Markup:
    """Draw a message's arrowhead, which is hollow for a duplicate."""
    right = right_normal(start, end)
    ahead = (right[1], -right[0])
    corners = [
        (along * ahead[0] + aside * right[0], along * ahead[1] + aside * right[1])
        for along, aside in ((9, 0), (-7, 7), (-4, 0), (-7, -7))
    ]
    return (outlined if is_copy else filled)("polygon", color, points=points_text(*corners))


def draw_lane_label(sent: list[PacketView], start: Point, end: Point) -> Markup:
    """Label a lane with the kinds of its messages."""
    label = " + ".join(dict.fromkeys(message.kind for message in sent))
    obstacle = " ✕" if sent[0].blocked else " ‖" if sent[0].held else ""
    label = f"{'*' if any(message.new for message in sent) else ''}{label}{obstacle}"
    if len(sent) > 1 and "+" not in label:
        label += f" ({len(sent)})"
    right = right_normal(start, end)
    lies_flat = abs(right[1]) > 0.7
    if lies_flat and width_of(label, SMALL) > abs(end[0] - start[0]):  # members would hide the rest
        label = count(len(sent), "message")
    width = width_of(label, SMALL) + 8
    from_lane = 4 + 9 * abs(right[1]) + width / 2 * abs(right[0])
    at = interpolate(start, end, LABEL_POSITION)
    x, y = at[0] + from_lane * right[0], at[1] + (from_lane if lies_flat else 12) * right[1]
    if lies_flat:
        left, farthest = sorted((start[0], end[0]))
        x = min(max(x, left + width / 2), farthest - width / 2)
    return draw_backed_text(x, y, label, packet_color(sent[0]), "middle", SMALL)


LABEL_POSITION = 0.35
"""Labels sit closer to the start of a lane, so that those of opposite lanes don't overlap."""
