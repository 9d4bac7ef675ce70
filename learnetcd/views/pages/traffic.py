"""The sections about messages between members, and about clients' requests.

    You put msg=hello → S1  ✓ done
    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d value=hello
    > PUT /v2/keys/msg HTTP/1.1           put msg=hello
    < HTTP/1.1 201 Created                success: a new key was created

After a timeout, a client cannot know whether its write took effect. Its outcome stays "unknown",
even when the cluster's state, which is shown below it, settles the question.

Simulated members exchange Python values. The bytes are those that the same code would send over a
socket.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import ClientView, PacketView, PieceView
from learnetcd.stepping.stage.frames.messages import packet_target
from learnetcd.util.text import count, printable
from learnetcd.view_model.target import Target
from learnetcd.views.figures.canvas.symbols import arrival_text, client_response_text
from learnetcd.views.pages.dump import dump
from learnetcd.views.pages.page import Command, Heading, Page, Style, TableRow
from learnetcd.views.pages.subject import Subject

OUTCOME_STYLES: dict[str, Style] = {
    "pending": "durable",
    "watching": "durable",
    "done": "good",
    "told": "good",
}
MAX_LINE_BYTES = 500
GRPC_SUMMARY = (b":path:", b":status:", b"grpc-status:")


def build_messages(subject: Subject, page: Page) -> None:
    """Each message in flight, with the bytes of the selected one or else of the next to arrive."""
    page.heading = "Messages in flight"
    packets = subject.cluster.packets
    targets = [packet_target(packet) for packet in packets]
    if not packets:
        hidden = "Messages between members are not visible from here."
        page.say(hidden if subject.cluster.is_part else "No message is in flight.", "dim")
        return
    expanded = subject.selected if subject.selected in targets else targets[0]
    for packet, target in zip(packets, targets, strict=True):
        row = TableRow(
            _text(packet), "", target, _link(subject, packet), "strong", arrival_text(packet)
        )
        if packet.blocked or packet.held:
            row = replace(row, note_style="warn")
        if target == expanded:
            page.add(replace(row, anchor="top"))
            _add_bytes(packet, page)
        else:
            page.add(row)


def _add_bytes(packet: PacketView, page: Page) -> None:
    wire = packet.wire()
    if size := sum(len(piece.data) for piece in wire.pieces):
        page.say(f"{count(size, 'byte')}. {wire.way}", "comment")
    else:
        page.say(wire.way, "comment")
    page.add(dump(wire.pieces))
    page.add(Heading())


def _link(subject: Subject, packet: PacketView) -> str:
    return "→".join(map(subject.name_of, packet.link))


def _text(packet: PacketView) -> str:
    return f"copy of {packet.text}" if packet.copy else packet.text


def build_clients(subject: Subject, page: Page) -> None:
    """Each request with its actual outcome, and the HTTP of the selected or the latest one."""
    page.heading = "Clients"
    expanded = _shown_client(subject)
    for client in subject.cluster.clients:
        target = Target("client", index=client.id)
        row = TableRow(
            client.text,
            target=target,
            label=_client_name(subject, client),
            note=client_response_text(client),
            note_style=OUTCOME_STYLES.get(client.outcome, "warn"),
            anchor="top" if client is expanded else "",
        )
        page.add(row)
        is_obvious = client.outcome == "done" and client.truth.startswith("committed")
        if client.truth and not is_obvious:
            page.add(TableRow(f"actually: {client.truth}", "dim", target))
        if client is expanded:
            _add_http(client, page)
    if expanded is None:
        _invite(subject, page)


def _client_name(subject: Subject, client: ClientView) -> str:
    """The name on the client's card, or else the one that its request carries."""
    for card in subject.beat.after.clients:
        if card.id == client.id:
            return card.name
    session = subject.session
    if isinstance(session, Session):
        record = session.history.timeline.world.clients.get(client.id)
        if record and record.client:
            return record.client
    return "client"


def _add_http(client: ClientView, page: Page) -> None:
    """The request and the response in a line each, the shell commands, and then both in full."""
    exchange = client.exchange()
    if not exchange.curl:
        page.say(exchange.silence or "etcd has no such request.", "dim")
        return
    response = exchange.silence or "no response yet"
    if exchange.told:
        response = _first_line(exchange.told)
    page.add(TableRow(_first_line(exchange.asked), label="request"))
    page.add(TableRow(response, "" if exchange.told else "warn", label="response"))
    page.blocks += [Command(text) for text in (exchange.etcdctl, exchange.curl) if text]
    _add_message(">", exchange.asked, page)
    if exchange.told:
        _add_message("<", exchange.told, page)
    page.add(Heading())


def _first_line(pieces: Sequence[PieceView]) -> str:
    """The first line of a message, or the headers that take its place in gRPC."""
    lines = [piece for piece in pieces if piece.data.startswith(GRPC_SUMMARY) and not piece.name]
    return ", ".join(_line(replace(one, data=one.data.strip())) for one in lines or pieces[:1])


def _shown_client(subject: Subject) -> ClientView | None:
    """Without a selection, skip the requests with which members write their own keys."""
    clients = subject.cluster.clients
    board = subject.beat.board
    pictured = board.request if board else 0
    wanted = subject.selected_index("client") or pictured
    for client in clients:
        if wanted and client.id == wanted:
            return client
    return next((client for client in reversed(clients) if client.exchange().curl), None)


def _invite(subject: Subject, page: Page) -> None:
    """Explain how to send a request, from another terminal if the members are real."""
    if commands := subject.session.example_commands:
        # The members' own requests above it would fill a small pane.
        page.add(TableRow("No requests yet. Run one of these in another terminal:", anchor="top"))
        page.blocks += map(Command, commands)
        page.say("It blocks until you step or play through its commit.", "dim")
    elif subject.has_keys:
        page.say("No requests yet: P puts a key, and G gets one.", "dim")
    else:
        page.say("No requests yet.", "dim")


def _add_message(symbol: str, pieces: Sequence[PieceView], page: Page) -> None:
    """The lines of an HTTP message with their meanings, and its binary fields as a hex dump."""
    page.add(Heading())
    for is_binary, group in groupby(pieces, key=lambda piece: bool(piece.name)):
        if is_binary:
            page.add(dump(group))
            continue
        for piece in group:
            page.add(TableRow(piece.text, label=f"{symbol} {_line(piece)}", label_style="durable"))


def _line(piece: PieceView) -> str:
    """One line, with its terminator made visible."""
    text = printable(piece.data[:MAX_LINE_BYTES].decode("utf-8", "backslashreplace"))
    return f"{text} … {len(piece.data)} bytes" if len(piece.data) > MAX_LINE_BYTES else text
