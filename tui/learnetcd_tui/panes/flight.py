"""The messages in flight, each in its own lane, with an arrow at its position and its contents.

     S1 ━━━━━━━▶╌╌╌╌ S2  AppendEntries t2 after 3@2 [z=4] commit 2     in 12 ms

A held message doesn't move, and a message blocked by a partition will never arrive. Enter delivers
the selected message, and `?` or a second click shows all of its fields and its cause.
"""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.figures.flight import trip_progress
from learnetcd.figures.symbols import arrival_text
from learnetcd.session.views import PacketView
from learnetcd_tui.canvas import Line, Target, fit
from learnetcd_tui.picture import Picture

LANE = 12
"""The width of the track along which a message's arrow moves."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw one line per message, and a count of those that don't fit."""
    packets = picture.view.packets
    if not packets and picture.view.is_part:
        return [Line(" messages between members are not visible from here", "dim")]
    if not packets:
        return [Line(" no messages in flight", "dim")]
    selected = picture.selected
    targets = [click_target(packet) for packet in packets]
    selected_index = targets.index(selected) if selected in targets else 0
    if len(packets) <= height:
        return [draw_message_row(packet, selected, width) for packet in packets]
    first = max(0, min(selected_index - height // 2, len(packets) - height + 1))
    visible = packets[first : first + height - 1]
    lines = [draw_message_row(packet, selected, width) for packet in visible]
    return [*lines, Line(f"   and {len(packets) - len(visible)} more", "dim")]


def click_target(packet: PacketView) -> Target:
    """Return a message's click target."""
    return Target.of_packet(packet)


def draw_message_row(packet: PacketView, selected: Target | None, width: int) -> Line:
    """Draw a message's lane, contents and arrival time."""
    target = click_target(packet)
    sender, receiver = packet.link
    head, style = _arrowhead_and_style(packet)
    lane = LANE if width >= 64 else LANE // 2
    star = "*" if packet.new else " "
    line = Line(star, "changed", target)
    line.add(f"{member_name(sender)} ", "strong", target)
    traveled = min(lane - 1, int(trip_progress(packet) * lane))
    line.add("━" * traveled + head, style or "timer", target)
    line.add("╌" * (lane - 1 - traveled), "rule", target)
    line.add(f" {member_name(receiver)}  ", "strong", target)
    text = packet.text.replace("->", "→")
    if packet.copy:
        text = f"copy of {text}"
    text_style = "chosen" if target == selected else ""
    arrival_width = 11
    line.add(fit(text, width - line.width - arrival_width - 1), text_style, target)
    return line.add(arrival_text(packet).rjust(arrival_width) + " ", style or "dim", target)


def _arrowhead_and_style(packet: PacketView) -> tuple[str, str]:
    if packet.blocked:
        return "✕", "wall"
    if packet.held:
        return "‖", "warn"
    return "▶", ""
