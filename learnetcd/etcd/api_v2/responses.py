"""Plain-text and error responses that carry no etcd event.

    404    404 page not found                              no such path
    405    Method Not Allowed       Allow: GET,HEAD        not with this method
    301    <a href="/v2/keys/x">Moved Permanently</a>.     the path is not in its clean form
    400    400 Bad Request                                 the path can't be read
    409    {"message":"membership: peerURL exists"}        refused, with the reason

Most of these messages come verbatim from Go's HTTP server, which etcd uses. Because clients may
compare them, we reproduce them exactly, including trailing newlines.

Source: Go's net/http (Error, NotFound, Redirect); etcd 3.4
etcdserver/api/v2http/httptypes/errors.go for the last.
"""

import re

from learnetcd.etcd.api_v2.http import Headers, HttpResponse
from learnetcd.etcd.store_v2.event_json import encode_value

JSON = ("Content-Type", "application/json")
PLAIN_TEXT = ("Content-Type", "text/plain; charset=utf-8")
HTML = ("Content-Type", "text/html; charset=utf-8")
NO_SNIFFING = ("X-Content-Type-Options", "nosniff")
"""Prevents a browser from interpreting plain text as a script and running it."""


def text_response(content: str) -> HttpResponse:
    """Build a plain-text response."""
    return HttpResponse(200, (PLAIN_TEXT,), content.encode())


def json_response(body: str) -> HttpResponse:
    """Build a JSON response."""
    return HttpResponse(200, (JSON,), body.encode())


def json_line_response(json: str, status: int = 200) -> HttpResponse:
    """Build a response containing one line of JSON."""
    return HttpResponse(status, (JSON,), f"{json}\n".encode())


def plain_error(status: int, content: str, *headers: tuple[str, str]) -> HttpResponse:
    """Build an error response containing one line of text."""
    return HttpResponse(status, (*headers, PLAIN_TEXT, NO_SNIFFING), f"{content}\n".encode())


def not_found() -> HttpResponse:
    """Build a 404 response for an unknown path."""
    return plain_error(404, "404 page not found")


def method_not_allowed(*methods: str) -> HttpResponse:
    """Build a 405 response, which lists the allowed methods if any are given."""
    allowed = [("Allow", ",".join(methods))] if methods else []
    return plain_error(405, "Method Not Allowed", *allowed)


def moved(method: str, location: str) -> HttpResponse:
    """Build a permanent redirect to `location`."""
    headers: Headers = (("Location", _NOT_ASCII.sub(_percent_encode, location)),)
    if method not in {"GET", "HEAD"}:
        return HttpResponse(301, headers)
    link = location.translate(_HTML_ESCAPES)
    body = f'<a href="{link}">Moved Permanently</a>.\n\n' if method == "GET" else ""
    return HttpResponse(301, (*headers, HTML), body.encode("iso-8859-1"))


_HTML_ESCAPES = str.maketrans({"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&#34;", "'": "&#39;"})
"""Unlike Python's `html.escape`, Go escapes both quotes as decimal character references."""
_NOT_ASCII = re.compile("[^\x00-\x7f]")


def _percent_encode(match: re.Match[str]) -> str:
    return f"%{ord(match[0]):x}"


def bad_request() -> HttpResponse:
    """Build a 400 response for a malformed request."""
    return HttpResponse(400, (PLAIN_TEXT,), b"400 Bad Request")


def json_error(status: int, content: str) -> HttpResponse:
    """Build a machine-readable error: one JSON object with no trailing newline."""
    return HttpResponse(status, (JSON,), encode_value({"message": content}).encode())


INTERNAL_ERROR = json_error(500, "Internal Server Error")
