"""The sections about clients: their requests, and the HTTP of one.

    c7 put msg=hello → S1  ✓ done
    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d value=hello
    > PUT /v2/keys/msg HTTP/1.1           put msg=hello
    < HTTP/1.1 201 Created                success: a new key was created

After a timeout, a client cannot know whether its write took effect. Its outcome stays "unknown",
even when the cluster's state, which is shown below it, settles the question.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import groupby

from learnetcd.figures.symbols import client_response_text
from learnetcd.session.views import ClientView, PieceView
from learnetcd.text import printable
from learnetcd_tui.canvas import Line, Target, split_to_width, width_of
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.tabs.page import Page, item, prose, with_arrows, with_note
from learnetcd_tui.tabs.subject import Subject

OUTCOME_STYLES = {"pending": "entry", "watching": "entry", "done": "good", "told": "good"}
SHELL_WORD = re.compile(r"(?:'[^']*'|[^\s'])+")
"""A word of a command; quoted spaces are part of the word."""
MAX_LINE_BYTES = 500


def draw_clients(subject: Subject, width: int) -> Page:
    """Each request with its response and its actual outcome, the newest last."""
    lines: list[Line] = []
    for client in subject.cluster.clients:
        target = _target(client)
        style = OUTCOME_STYLES.get(client.outcome, "warn")
        row = item(f"c{client.id} ", with_arrows(client.text), width, "", target)
        lines += with_note(row, client_response_text(client), width, style)
        if client.truth:
            lines += item("  ", f"actually: {client.truth}", width, "dim", target)
    if not lines:
        return Page("Clients", _no_requests(subject, width))
    return Page("Clients", lines, anchor=len(lines) - 1)


def draw_http(subject: Subject, width: int) -> Page:
    """The shell commands, the request and the response of the selected or the latest client."""
    client = _shown_client(subject)
    if client is None:
        return Page("HTTP", _no_requests(subject, width))
    heading = f"c{client.id} {with_arrows(client.text)}  {client_response_text(client)}"
    exchange = client.exchange()
    if not exchange.curl:
        return Page(heading, prose(exchange.silence or "etcd has no such request.", width, "dim"))
    lines = _commands((exchange.etcdctl, exchange.curl), width)
    lines += [Line(), *_message("> ", exchange.asked, width), Line()]
    lines += _message("< ", exchange.told, width)
    if not exchange.told:
        lines += item("< ", exchange.silence or "no response yet", width, "warn")
    return Page(heading, lines)


def _target(client: ClientView) -> Target:
    return Target("client", index=client.id)


def _shown_client(subject: Subject) -> ClientView | None:
    """Without a selection, skip the requests with which members write their own keys."""
    clients = subject.cluster.clients
    for client in clients:
        if _target(client) == subject.selected:
            return client
    return next((client for client in reversed(clients) if client.exchange().curl), None)


def _no_requests(subject: Subject, width: int) -> list[Line]:
    """Explain how to send a request, from another terminal if the members are real."""
    commands = subject.session.invitation
    if not commands:
        return prose("No requests yet: P puts a key, and G gets one.", width, "dim")
    lines = prose("No requests yet. Run one of these in another terminal:", width)
    advice = "It blocks until you step through its commit (→) or run the members (space)."
    return lines + _commands(commands, width) + prose(advice, width, "dim")


def _commands(commands: Sequence[str], width: int) -> list[Line]:
    """Wrap shell commands with backslashes, and never within a word, so that they can be copied."""
    rows: list[str] = []
    for command in filter(None, commands):
        first, *words = SHELL_WORD.findall(command)
        rows.append(first)
        for word in words:
            if width_of(f"{rows[-1]} {word} \\") > width:
                rows[-1] += " \\"
                rows.append(" ")
            rows[-1] += f" {word}"
    return [Line(row, "good") for row in rows]


def _message(symbol: str, pieces: Sequence[PieceView], width: int) -> list[Line]:
    """The lines of an HTTP message with their meanings, and its binary fields as a hex dump."""
    lines: list[Line] = []
    for is_binary, group in groupby(pieces, key=lambda piece: bool(piece.name)):
        if is_binary:
            lines += hex_dump(tuple(group), width)
        else:
            lines += [line for piece in group for line in _text_line(symbol, piece, width)]
    return lines


def _text_line(symbol: str, piece: PieceView, width: int) -> list[Line]:
    """One line with its terminator made visible, and its meaning beside or below it."""
    text = printable(piece.data[:MAX_LINE_BYTES].decode("utf-8", "backslashreplace"))
    if len(piece.data) > MAX_LINE_BYTES:
        text += f" … {len(piece.data)} bytes"
    middle = width // 2
    if width_of(symbol + text) < middle:
        label = symbol + text + " " * (middle - width_of(symbol + text))
        return item(label, piece.text, width, label_style="durable")
    lines = [Line(symbol + row, "durable") for row in split_to_width(text, width - len(symbol))]
    if piece.text:
        lines += item(" " * middle, piece.text, width)
    return lines
