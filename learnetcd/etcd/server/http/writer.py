r"""The HTTP writer: serializes responses.

    HTTP/1.1 200 OK\r\n                        HTTP/1.1 200 OK\r\n
    Content-Type: application/json\r\n         Content-Type: application/json\r\n
    Content-Length: 87\r\n                     Transfer-Encoding: chunked\r\n
    \r\n                                       \r\n
    {"action":"get", ...}                      57\r\n{"action":"set", ...}\r\n
                                               0\r\n\r\n

The response on the left has a known length. The one on the right is for a watch, whose headers are
sent before any event, so its length is unknown. It uses chunked encoding: each chunk carries its
own length, and an empty chunk ends the body.

Source: RFC 9112 §6, §7.1; RFC 9110 §6.6.1 for the date.
"""

import time
from functools import lru_cache

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.server.http.reader import ReceivedRequest

CONTINUE = b"HTTP/1.1 100 Continue\r\n\r\n"
LAST_CHUNK = b"0\r\n\r\n"

WITHOUT_BODY = (204, 304)


def encode_response(
    response: HttpResponse, received: ReceivedRequest | None, keep_alive: bool
) -> bytes:
    """Encode a response of known length; `received` is the request, if it could be read."""
    lines = _first_lines(response, received)
    if response.status not in WITHOUT_BODY:
        lines += f"Content-Length: {len(response.body)}\r\n"
    lines += _connection_header(received, keep_alive)
    head = lines.encode("latin-1") + b"\r\n"
    if received is not None and received.request.method == "HEAD":
        return head  # RFC 9110 §9.3.2: it has the body's length, but no body
    return head + response.body


def encode_chunked_head(
    response: HttpResponse, received: ReceivedRequest, keep_alive: bool
) -> bytes:
    """Encode the head of a response of unknown length.

    HTTP/1.0 has no chunks, and ends the body by closing, so `keep_alive` must be False for it.
    """
    lines = _first_lines(response, received)
    if received.allows_chunked_response:
        lines += "Transfer-Encoding: chunked\r\n"
    return (lines + _connection_header(received, keep_alive)).encode("latin-1") + b"\r\n"


def encode_chunk(data: bytes) -> bytes:
    """One chunk of a body."""
    return b"%x\r\n%b\r\n" % (len(data), data)


def _first_lines(response: HttpResponse, received: ReceivedRequest | None) -> str:
    # In the client's version, as in Go; RFC 9110 §6.2 recommends our own.
    version = 0 if received is not None and received.minor_version == 0 else 1
    return f"{response.head(version)}Date: {date(int(time.time()))}\r\n"


def _connection_header(received: ReceivedRequest | None, keep_alive: bool) -> str:
    if received is not None and received.minor_version == 0:
        return "Connection: keep-alive\r\n" if keep_alive else ""  # closing is the default there
    return "" if keep_alive else "Connection: close\r\n"


@lru_cache(maxsize=2)  # the same for a whole second
def date(second: int) -> str:
    """A time in HTTP's format."""
    return time.strftime("%a, %d %b %Y %H:%M:%S GMT", time.gmtime(second))
