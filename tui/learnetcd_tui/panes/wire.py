"""The wire: one message in flight, byte by byte, as real members send it.

    AppendEntries t2 after 3@2 [z=4] commit 2   S1→S2, 88 bytes
    on the stream that S2 has opened at S1: GET /raft/stream/msgapp/2
     02                        frame         an append, in full
     00 00 00 00 00 00 00 4f   length        79 bytes follow
     08 03                     type          APP

The pane shows the selected message or, by default, the next to arrive. Simulated members exchange
Python values; these are the bytes that the same code would send over a socket.
"""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.session.views import PacketView
from learnetcd_tui.canvas import Line, paragraph, visible_lines
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.panes.flight import click_target
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the message's contents, its transport and its bytes."""
    packet = selected_packet(picture)
    if packet is None:
        return [Line(" no message is in flight, so there are no bytes to show", "dim")]
    target = click_target(packet)
    wire = packet.wire()
    sender, receiver = map(member_name, packet.link)
    size = sum(len(piece.data) for piece in wire.pieces)
    summary = f"{packet.text.replace('->', '→')}, {sender}→{receiver}"
    if size:
        summary += f", {size} bytes"
    lines = paragraph(summary, width, "strong", target)
    lines += paragraph(wire.way, width, "comment", target)
    lines += hex_dump(wire.pieces, width, target)
    return visible_lines(lines, picture.scroll.get("wire", 0), height)


def selected_packet(picture: Picture) -> PacketView | None:
    """Return the selected message, or the next to arrive."""
    packets = picture.view.packets
    for packet in packets:
        if click_target(packet) == picture.selected:
            return packet
    return packets[0] if packets else None
