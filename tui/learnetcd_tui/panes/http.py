"""HTTP: one client's request and response, line by line, with the equivalent curl command.

    c7 put msg=hello → S1
    curl -X PUT http://127.0.0.1:2379/v2/keys/msg -d value=hello
    > PUT /v2/keys/msg HTTP/1.1           put msg=hello
    > Content-Length: 11                  the body's length in bytes
    ...
    < HTTP/1.1 201 Created                success: a new key was created

The pane shows the selected client or, by default, the most recent request.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import groupby

from learnetcd.figures.symbols import client_response_text
from learnetcd.session.views import ClientView, PieceView
from learnetcd.text import printable
from learnetcd_tui.canvas import (
    Line,
    Target,
    fit,
    paragraph,
    split_to_width,
    visible_lines,
    width_of,
    wrap,
)
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.picture import Picture

SHELL_WORD = re.compile(r"(?:'[^']*'|[^\s'])+")
"""Matches a word of a command; quoted spaces are part of the word."""
MAX_LINE_BYTES = 500
"""The maximum number of bytes shown per line."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the shell commands, the request and the response."""
    client = selected_client(picture)
    if client is None:
        return draw_empty_state(picture, width)
    target = Target("client", index=client.id)
    exchange = client.exchange()
    title = f"c{client.id} {client.text.replace('->', '→')}   {client_response_text(client)}"
    lines = paragraph(title, width, "strong", target)
    if not exchange.curl:
        lines.append(Line(f" {exchange.silence or 'etcd has no equivalent request'}", "dim"))
        return lines
    lines += draw_shell_commands((exchange.curl, exchange.etcdctl), width)
    lines += draw_annotated_lines("> ", exchange.asked, width, target)
    lines += draw_annotated_lines("< ", exchange.told, width, target)
    if not exchange.told:
        lines.append(Line(f" < {exchange.silence or '... waiting'}", "warn", target))
    return visible_lines(lines, picture.scroll.get("http", 0), height)


def draw_empty_state(picture: Picture, width: int) -> list[Line]:
    """Explain how to send a request, from another terminal if the members are real."""
    if not picture.example_commands:
        return [Line(" no requests yet: P puts a key, G gets one", "dim")]
    text = "No requests yet. Run one of these in another terminal:"
    advice = "It blocks until you step through its commit (.) or run the members (space)."
    lines = paragraph(text, width, "strong")
    lines += draw_shell_commands(picture.example_commands, width)
    return lines + paragraph(advice, width, "dim")


def selected_client(picture: Picture) -> ClientView | None:
    """Return the selected client, or the last external one (members also write their own keys)."""
    for client in picture.view.clients:
        if Target("client", index=client.id) == picture.selected:
            return client
    for client in reversed(picture.view.clients):
        if client.exchange().curl:
            return client
    return None


def draw_shell_commands(lines: Sequence[str], width: int) -> list[Line]:
    """Draw shell commands, wrapping them with backslashes so that they can still be copied.

    The exception is a word longer than a line, which a line break would alter.
    """
    result = []
    for line in filter(None, lines):
        first, *others = _wrap_command(line, width - 7)
        result.append(Line(f"   {first}", "good"))
        result += [Line(f"     {row}", "good") for row in others]
    return result


def _wrap_command(command: str, width: int) -> list[str]:
    rows = [""]
    for word in SHELL_WORD.findall(command):
        first, *others = split_to_width(word, width)
        if rows[-1] and width_of(f"{rows[-1]} {first}") > width:
            rows[-1] += " \\"
            rows.append("")
        rows[-1] = f"{rows[-1]} {first}".lstrip()
        rows += others
    return rows


def draw_annotated_lines(
    symbol: str, pieces: Sequence[PieceView], width: int, target: Target
) -> list[Line]:
    """Draw lines with annotations next to or below them, and binary fields as a hex dump."""
    lines: list[Line] = []
    for is_field, group in groupby(pieces, key=lambda piece: bool(piece.name)):
        if is_field:
            lines += hex_dump(tuple(group), width, target)
        else:
            lines += draw_text(symbol, tuple(group), width, target)
    return lines


def draw_text(symbol: str, pieces: Sequence[PieceView], width: int, target: Target) -> list[Line]:
    """Draw lines of an HTTP message, each with its annotation beside it or, if long, below it."""
    lines = []
    middle = width // 2
    for piece in pieces:
        text = escape_line(piece.data)
        line = Line(f" {symbol}", "dim", target)
        if not piece.text:
            lines += [
                Line(f" {symbol}", "dim", target).add(row, "durable", target)
                for row in split_to_width(text, width - 4)
            ]
        elif width_of(text) + 4 < middle:
            line.add(text, "durable", target).pad_to(middle)
            first, *others = wrap(piece.text, width - middle - 1)
            lines.append(line.add(first, "", target))
            lines += [Line("", "", target).pad_to(middle).add(row, "", target) for row in others]
        else:
            rows = split_to_width(text, width - 4)
            lines.append(line.add(rows[0], "durable", target))
            lines += [Line("   ").add(row, "durable", target) for row in rows[1:]]
            lines.append(Line(fit(f"     {piece.text}", width), "", target))
    return lines


def escape_line(data: bytes) -> str:
    r"""Format a line with its terminator visible: `value=1`, `HTTP/1.1 200 OK\r\n`."""
    text = printable(data[:MAX_LINE_BYTES].decode("utf-8", "backslashreplace"))
    if len(data) > MAX_LINE_BYTES:
        text += f" … {len(data)} bytes"
    return text
