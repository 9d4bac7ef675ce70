"""The sections about messages between members, and about clients' requests.

    c7 put msg=hello → S1  ✓ done
    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d value=hello
    > PUT /v2/keys/msg HTTP/1.1           put msg=hello
    < HTTP/1.1 201 Created                success: a new key was created

After a timeout, a client cannot know whether its write took effect. Its outcome stays "unknown",
even when the cluster's state, which is shown below it, settles the question.

Simulated members exchange Python values. The bytes are those that the same code would send over a
socket.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby

from learnetcd.figures.symbols import arrival_text, client_response_text
from learnetcd.session.views import ClientView, PacketView, PieceView
from learnetcd.text import count, printable
from learnetcd_tui.canvas import Line, Target, code_lines, fit, split_to_width, width_of
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.tabs.page import Page, with_arrows
from learnetcd_tui.tabs.subject import Subject

OUTCOME_STYLES = {"pending": "entry", "watching": "entry", "done": "good", "told": "good"}
MAX_LINE_BYTES = 500


def draw_messages(subject: Subject, page: Page) -> None:
    """Each message with its arrival time, and the fields of the selected one."""
    page.heading = "Messages in flight"
    for packet in subject.cluster.packets:
        target = Target.of_packet(packet)
        page.add(_text(packet), "", target, label=_link(subject, packet), label_style="strong")
        page.note(arrival_text(packet), "warn" if packet.blocked or packet.held else "dim")
        if target == subject.selected:
            for name, value in packet.fields:
                page.add(value, label=f"  {name}: ", label_style="dim")
    if not page.lines and subject.cluster.is_part:
        page.add("Messages between members are not visible from here.", "dim")
    elif not page.lines:
        page.add("No message is in flight.", "dim")


def draw_bytes(subject: Subject, page: Page) -> None:
    """The selected message, or else the next to arrive, byte by byte."""
    packets = subject.cluster.packets
    if not packets:
        draw_messages(subject, page)
        return
    selected = (packet for packet in packets if Target.of_packet(packet) == subject.selected)
    packet = next(selected, packets[0])
    wire = packet.wire()
    page.heading = _link(subject, packet) + _text(packet)
    if size := sum(len(piece.data) for piece in wire.pieces):
        page.heading += f", {count(size, 'byte')}"
    page.add(wire.way, "comment")
    page.lines += hex_dump(wire.pieces, page.width)


def _link(subject: Subject, packet: PacketView) -> str:
    return "→".join(map(subject.name_of, packet.link)) + " "


def _text(packet: PacketView) -> str:
    text = with_arrows(packet.text)
    return f"copy of {text}" if packet.copy else text


def draw_clients(subject: Subject, page: Page) -> None:
    """Each request with its response and its actual outcome, the newest last."""
    page.heading = "Clients"
    for client in subject.cluster.clients:
        target = Target("client", index=client.id)
        page.add(with_arrows(client.text), "", target, label=f"c{client.id} ")
        page.note(client_response_text(client), OUTCOME_STYLES.get(client.outcome, "warn"))
        if client.truth:
            page.add(f"actually: {client.truth}", "dim", target, label="  ")
    if not page.lines:
        _invite(subject.session.invitation, page)


def draw_http(subject: Subject, page: Page) -> None:
    """The shell commands, the request and the response of the selected or the latest client."""
    client = _shown_client(subject)
    if client is None:
        _invite(subject.session.invitation, page)
        return
    page.heading = f"c{client.id} {with_arrows(client.text)}  {client_response_text(client)}"
    exchange = client.exchange()
    if not exchange.curl:
        page.add(exchange.silence or "etcd has no such request.", "dim")
        return
    _commands((exchange.etcdctl, exchange.curl), page)
    _message("> ", exchange.asked, page)
    _message("< ", exchange.told, page)
    if not exchange.told:
        page.add(exchange.silence or "no response yet", "warn", label="< ")


def _shown_client(subject: Subject) -> ClientView | None:
    """Without a selection, skip the requests with which members write their own keys."""
    clients = subject.cluster.clients
    for client in clients:
        if Target("client", index=client.id) == subject.selected:
            return client
    return next((client for client in reversed(clients) if client.exchange().curl), None)


def _invite(commands: Sequence[str], page: Page) -> None:
    """Explain how to send a request, from another terminal if the members are real."""
    if not commands:
        page.add("No requests yet: P puts a key, and G gets one.", "dim")
        return
    page.add("No requests yet. Run one of these in another terminal:")
    _commands(commands, page)
    page.add("It blocks until you step through its commit (→) or run the members (space).", "dim")


def _commands(commands: Sequence[str], page: Page) -> None:
    """Leave out the prompt, so that the commands can be copied whole."""
    for command in filter(None, commands):
        rows = code_lines(f"$ {command}", page.width)
        page.lines += (Line(row.removeprefix("$ "), "good") for row in rows)


def _message(symbol: str, pieces: Sequence[PieceView], page: Page) -> None:
    """The lines of an HTTP message with their meanings, and its binary fields as a hex dump."""
    page.begin_part()
    for is_binary, group in groupby(pieces, key=lambda piece: bool(piece.name)):
        if is_binary:
            page.lines += hex_dump(tuple(group), page.width)
        else:
            for piece in group:
                _text_line(symbol, piece, page)


def _text_line(symbol: str, piece: PieceView, page: Page) -> None:
    """One line with its terminator made visible, and its meaning beside or below it."""
    text = printable(piece.data[:MAX_LINE_BYTES].decode("utf-8", "backslashreplace"))
    if len(piece.data) > MAX_LINE_BYTES:
        text += f" … {len(piece.data)} bytes"
    middle = page.width // 2
    if width_of(symbol + text) < middle:
        page.add(piece.text, label=fit(symbol + text, middle), label_style="durable")
        return
    rows = split_to_width(text, page.width - len(symbol))
    page.lines += (Line(symbol + row, "durable") for row in rows)
    if piece.text:
        page.add(piece.text, label=" " * middle)
