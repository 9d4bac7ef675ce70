"""The sections about messages between members: those in flight, and the bytes of one.

Simulated members exchange Python values. The bytes are those that the same code would send over a
socket.
"""

from __future__ import annotations

from learnetcd.figures.symbols import arrival_text
from learnetcd.session.views import PacketView
from learnetcd.text import count
from learnetcd_tui.canvas import Line, Target
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.tabs.page import Page, item, prose, with_arrows, with_note
from learnetcd_tui.tabs.subject import Subject


def draw_messages(subject: Subject, width: int) -> Page:
    """Each message with its arrival time, and the fields of the selected one."""
    lines: list[Line] = []
    for packet in subject.cluster.packets:
        target = Target.of_packet(packet)
        link = f"{_link(subject, packet)} "
        row = item(link, _text(packet), width, "", target, label_style="strong")
        style = "warn" if packet.blocked or packet.held else "dim"
        lines += with_note(row, arrival_text(packet), width, style)
        if target == subject.selected:
            for name, value in packet.fields:
                lines += item(f"  {name}: ", value, width, label_style="dim")
    return Page("Messages in flight", lines or _no_messages(subject, width))


def draw_bytes(subject: Subject, width: int) -> Page:
    """The selected message, or else the next to arrive, byte by byte."""
    packets = subject.cluster.packets
    if not packets:
        return Page("A message's bytes", _no_messages(subject, width))
    selected = (packet for packet in packets if Target.of_packet(packet) == subject.selected)
    packet = next(selected, packets[0])
    wire = packet.wire()
    heading = f"{_link(subject, packet)} {_text(packet)}"
    if size := sum(len(piece.data) for piece in wire.pieces):
        heading += f", {count(size, 'byte')}"
    return Page(heading, prose(wire.way, width, "comment") + hex_dump(wire.pieces, width))


def _link(subject: Subject, packet: PacketView) -> str:
    return "→".join(map(subject.name_of, packet.link))


def _text(packet: PacketView) -> str:
    text = with_arrows(packet.text)
    return f"copy of {text}" if packet.copy else text


def _no_messages(subject: Subject, width: int) -> list[Line]:
    if subject.cluster.is_part:
        return prose("Messages between members are not visible from here.", width, "dim")
    return prose("No message is in flight.", width, "dim")
