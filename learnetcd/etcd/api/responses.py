"""Responses: short texts and errors, without an etcd event.

    404    404 page not found                              no such path
    405    Method Not Allowed       Allow: GET,HEAD        not with this method
    301    <a href="/v2/keys/x">Moved Permanently</a>.     the path is not in its clean form
    400    400 Bad Request                                 the path can't be read
    409    {"message":"membership: peerURL exists"}        refused, with the reason

etcd is written in Go, and most of these are the exact words of Go's own HTTP server, with their
final newlines. Clients may compare them, so ours are the same.

Source: Go's net/http (Error, NotFound, Redirect); etcd 3.4
etcdserver/api/v2http/httptypes/errors.go for the last.
"""

from __future__ import annotations

import re

from learnetcd.core.store import event_json
from learnetcd.etcd.api.http import Headers, HttpResponse

JSON = ("Content-Type", "application/json")
PLAIN_TEXT = ("Content-Type", "text/plain; charset=utf-8")
HTML = ("Content-Type", "text/html; charset=utf-8")
NO_SNIFFING = ("X-Content-Type-Options", "nosniff")
"""Keeps a browser from taking a text for a script, and running it."""


def text(words: str) -> HttpResponse:
    """A text."""
    return HttpResponse(200, (PLAIN_TEXT,), words.encode())


def json_page(written: str) -> HttpResponse:
    """A JSON object."""
    return HttpResponse(200, (JSON,), written.encode())


def refusal(status: int, words: str, *headers: tuple[str, str]) -> HttpResponse:
    """A refusal, in a line of text."""
    return HttpResponse(status, (*headers, PLAIN_TEXT, NO_SNIFFING), f"{words}\n".encode())


def not_found() -> HttpResponse:
    """There is nothing at that path."""
    return refusal(404, "404 page not found")


def not_allowed(*methods: str) -> HttpResponse:
    """There is a page, but not for this method."""
    return refusal(405, "Method Not Allowed", *allowing(methods))


def allowing(methods: tuple[str, ...]) -> Headers:
    """The header that names the methods; etcd leaves it out in one place."""
    return (("Allow", ",".join(methods)),) if methods else ()


def moved(method: str, location: str) -> HttpResponse:
    """The page has another path."""
    headers: Headers = (("Location", _NOT_ASCII.sub(_percent, location)),)
    if method not in {"GET", "HEAD"}:
        return HttpResponse(301, headers)
    link = location.translate(_IN_HTML)
    body = f'<a href="{link}">Moved Permanently</a>.\n\n' if method == "GET" else ""
    return HttpResponse(301, (*headers, HTML), body.encode("iso-8859-1"))


_IN_HTML = str.maketrans({"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&#34;", "'": "&#39;"})
"""Go writes both quotes by their decimal numbers; Python's `html.escape` does not."""
_NOT_ASCII = re.compile("[^\x00-\x7f]")


def _percent(match: re.Match[str]) -> str:
    return f"%{ord(match[0]):x}"


def bad_request() -> HttpResponse:
    """The request can't be read."""
    return HttpResponse(400, (PLAIN_TEXT,), b"400 Bad Request")


def message(status: int, words: str) -> HttpResponse:
    """A refusal for programs: one JSON object, without a newline after it."""
    body = event_json.fields([("message", event_json.string(words))])
    return HttpResponse(status, (JSON,), body.encode())
