r"""The HTTP reader: parses requests from the bytes that a client sends.

    PUT /v2/keys/x?ttl=5 HTTP/1.1\r\n       the request line: method, target, version
    Host: 127.0.0.1:2379\r\n                the headers, one a line
    Content-Length: 7\r\n
    \r\n                                    an empty line
    value=1GET /v2/keys/x HTTP/1.1\r\n ...  so many bytes of body; then the next request

Data arrives in chunks of any size. The reader buffers it until a request is complete, and keeps the
remainder for the next one, since a client may send several requests at once (*pipelining*).

Two servers must never disagree about where a request ends. If a proxy in front of us uses
Content-Length while we use chunked encoding, a client can hide a second request in the body of the
first (*request smuggling*). A request with a duplicate or ambiguous length is therefore rejected,
and the connection is closed.

A repeated header is joined into one comma-separated list. For a single-valued header, the first
occurrence is used, as in Go.

We do not use a library because those for Python (httptools, h11) reject requests that etcd accepts:
lines without a carriage return, unknown methods, and bytes above 127 in the target. Nor do they
report whether the error was in the request line, in which case etcd closes the connection without
responding.

Differs: requests with folded headers, with both a length and chunked encoding, or with the same
length twice are rejected, as RFC 9112 allows. etcd accepts them. Conversely, we accept an empty
line before a request and a first line longer than 4096 bytes, which etcd rejects.

Source: RFC 9112; Go's net/http (server.go, transfer.go) for the response to each error.
"""

import re
import sys
from collections.abc import Mapping
from functools import lru_cache
from io import BytesIO

from learnetcd.etcd.api_v2.http import END_OF_HEAD, MAX_FORM_BYTES, HttpRequest, HttpResponse
from learnetcd.etcd.api_v2.responses import PLAIN_TEXT
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_HEAD_BYTES = 1 << 20
"""As in Go."""
MAX_CHUNK_LINE = 4096
MAX_CACHED_HEADER_BYTES = 2048
"""Longer headers are not cached, so that a few of them can't fill our memory."""

TOKEN_CHARACTER = r"[!#$%&'*+\-.^_`|~0-9A-Za-z]"
"""A character of a method or a header name (RFC 9110 §5.6.2)."""
REQUEST_LINE = re.compile(rf"({TOKEN_CHARACTER}+) ([!-~\x80-\xff]+) HTTP/1\.([0-9])")
"""The method, a target without spaces or control characters, and the minor version."""
LIKE_REQUEST_LINE = re.compile(r"[^ ]* [^ ]* HTTP/1\.[0-9]")
"""A line that is recognizably HTTP/1, even if it is invalid."""
HEADER_LINE = re.compile(rf"({TOKEN_CHARACTER}+):([\t -~\x80-\xff]*)")
"""The name, and a value without control characters other than tabs."""
HTTP_2 = "PRI * HTTP/2.0"
METHOD = re.compile(TOKEN_CHARACTER.encode())
"""Matches the first byte of a request, but not that of a TLS ClientHello."""
NAME = re.compile(rf"{TOKEN_CHARACTER}+:")

SINGLE_VALUE_HEADERS = frozenset(
    {"authorization", "content-type", "expect", "origin", "user-agent"}
)
"""Headers with a single value (RFC 9110 §5.3). Those about the length are checked elsewhere."""


class InvalidHttpError(Exception):
    """The request is invalid: send `response`, if there is one, and close the connection."""

    def __init__(self, response: HttpResponse | None) -> None:
        """Pass None to close the connection without responding."""
        super().__init__(response)
        self.response = response


class Http2Preface(InvalidHttpError):
    """The client speaks HTTP/2: its first line is `PRI * HTTP/2.0` (RFC 9113 §3.4)."""


def invalid_request(status: int, message: str) -> InvalidHttpError:
    """Build an error with Go's message."""
    return InvalidHttpError(HttpResponse(status, (PLAIN_TEXT,), f"{status} {message}".encode()))


@fast_dataclass(frozen=True, slots=True)
class HeaderFields:
    """The headers of a request, and what they say about its body and the connection."""

    headers: Mapping[str, str]
    """Keyed by lowercase name."""
    length: int | None
    """The number of bytes in the body; None if it comes in chunks."""
    keep_alive: bool
    """Whether another request may follow on this connection."""
    expects_continue: bool
    """Whether the client waits for `100 Continue` before it sends the body."""


@fast_dataclass(frozen=True, slots=True)
class RequestHead:
    """A request without its body."""

    method: str
    path: str
    query: str
    minor_version: int
    fields: HeaderFields


@fast_dataclass(frozen=True, slots=True)
class ReceivedRequest:
    """A complete request."""

    request: HttpRequest
    minor_version: int
    """0 for HTTP/1.0; 1 or more for HTTP/1.1."""
    keep_alive: bool
    """Whether another one may follow on this connection."""

    @property
    def allows_chunked_response(self) -> bool:
        """Whether the response may use chunked encoding, which HTTP/1.0 lacks."""
        return self.minor_version > 0


class HttpReader:
    """Reads the requests of one client."""

    __slots__ = (
        "_body",
        "_buffer",
        "_checked_to",
        "_head",
        "_is_first",
        "_max_body_bytes",
        "_max_head_bytes",
        "_searched_to",
    )

    def __init__(
        self, max_body_bytes: int | None = MAX_FORM_BYTES, max_head_bytes: int = MAX_HEAD_BYTES
    ) -> None:
        """Create a reader. An oversized body is cut off once it exceeds `max_body_bytes`."""
        self._max_body_bytes = sys.maxsize if max_body_bytes is None else max_body_bytes
        self._max_head_bytes = max_head_bytes
        self._buffer = bytearray()
        self._searched_to = 0
        """The buffer has been searched up to here for the end of the headers."""
        self._checked_to = 0
        """The buffer holds complete, valid lines up to here."""
        self._is_first = True
        """Whether no request was read yet."""
        self._head: RequestHead | None = None
        """The head of the request whose body is being read."""
        self._body = BytesIO()
        """The body so far. Unlike a bytearray, BytesIO returns its contents without copying."""

    def feed(self, data: bytes) -> None:
        """Append received bytes to the buffer."""
        self._buffer += data

    @property
    def is_between_requests(self) -> bool:
        """Whether no part of the next request has arrived."""
        return self._head is None and not self._buffer

    @property
    def has_head(self) -> bool:
        """Whether only the body of a request is missing."""
        return self._head is not None

    @property
    def size(self) -> int:
        """The number of buffered bytes."""
        return len(self._buffer) + self._body.tell()

    @property
    def unparsed_bytes(self) -> bytes:
        """The buffered bytes that have not been parsed yet."""
        return bytes(self._buffer)

    @property
    def waits_for_continue(self) -> bool:
        """Whether the client waits for `100 Continue` before it sends the body."""
        return self._head is not None and self._head.fields.expects_continue and not self.size

    def next(self) -> ReceivedRequest | None:
        """Return the next request, or None if incomplete.

        Raise `InvalidHttpError` if it is invalid.
        """
        head = self._head or self._next_head()
        if head is None:
            return None
        fields = head.fields
        body = b""
        is_complete = True
        if fields.length != 0:
            self._head = head
            is_complete = self._read_body(fields.length)
            if not is_complete and self._body.tell() <= self._max_body_bytes:
                return None
            body = self._body.getvalue()
            self._body = BytesIO()
            self._head = None
        request = HttpRequest(head.method, head.path, head.query, fields.headers, body)
        # An oversized body is not read to its end, so the connection cannot be reused.
        return ReceivedRequest(request, head.minor_version, fields.keep_alive and is_complete)

    def _next_head(self) -> RequestHead | None:
        buffer = self._buffer
        if buffer.startswith((b"\r", b"\n")):  # RFC 9112 §2.2: an empty line before it does no harm
            buffer[:] = buffer.lstrip(b"\r\n")
            self._searched_to = 0
        # Back up by two bytes, since the last read may have ended within the empty line.
        empty_line = END_OF_HEAD.search(buffer, max(self._searched_to - 2, 0))
        limit = self._max_head_bytes
        if len(buffer) > limit and (empty_line is None or empty_line.start() > limit):
            raise invalid_request(431, "Request Header Fields Too Large")
        if empty_line is None:
            self._check_new_lines()
            self._searched_to = len(buffer)
            return None
        head = read_head(buffer[: empty_line.start()].decode("latin-1"), self._is_first)
        del buffer[: empty_line.end()]
        self._searched_to = self._checked_to = 0
        self._is_first = False
        return head

    def _check_new_lines(self) -> None:
        """Reject a bad line right away, since the client may never finish its headers."""
        end = self._buffer.rfind(b"\n", self._searched_to)
        if end >= 0:
            for line in self._buffer[self._checked_to : end].decode("latin-1").split("\n"):
                if self._checked_to == 0:
                    read_request_line(line, self._is_first)
                else:
                    read_header(line)
                self._checked_to += len(line) + 1
        elif self._buffer and not METHOD.match(self._buffer):
            raise request_line_error("", self._is_first)

    def _read_body(self, length: int | None) -> bool:
        """Read a fixed-length or chunked body. Return False if it is incomplete."""
        if length is None:
            return self._read_chunks()
        missing = length - self._body.tell()
        self._body.write(self._buffer[:missing])
        del self._buffer[:missing]
        return self._body.tell() == length

    def _read_chunks(self) -> bool:
        r"""Read length-prefixed chunks up to the final empty one (RFC 9112 §7.1).

        5\r\nvalue\r\n 2\r\n=1\r\n 0\r\n\r\n      is      value=1
        """
        buffer = self._buffer
        while (end := buffer.find(b"\r\n", 0, MAX_CHUNK_LINE)) >= 0:
            size = chunk_size(bytes(buffer[:end]))
            data_start = end + 2  # after the "\r\n" that follows the size
            if size == 0:
                return self._read_trailer(data_start)
            if self._body.tell() + size > self._max_body_bytes:
                # Pad the body beyond the limit, so that it is rejected without being read.
                self._body.write(bytes(self._max_body_bytes + 1))
                return False
            data_end = data_start + size
            chunk_end = data_end + 2
            if len(buffer) < chunk_end:
                return False
            if buffer[data_end:chunk_end] != b"\r\n":
                raise invalid_request(400, "Bad Request")
            self._body.write(buffer[data_start:data_end])
            del buffer[:chunk_end]
        if len(buffer) >= MAX_CHUNK_LINE:
            raise invalid_request(400, "Bad Request")
        return False

    def _read_trailer(self, begin: int) -> bool:
        """Skip headers after the last chunk, up to an empty line."""
        buffer = self._buffer
        empty_line = END_OF_HEAD.search(buffer, begin - 1)  # includes the last chunk's newline
        end = len(buffer) if empty_line is None else empty_line.end()
        if end > MAX_CHUNK_LINE:
            raise invalid_request(400, "Bad Request")
        if empty_line is None:
            return False
        del buffer[:end]
        return True


def read_head(text: str, is_first: bool) -> RequestHead:
    """Parse the request line and headers. `is_first` marks a connection's first request."""
    request_line, _, header_lines = text.partition("\n")
    method, target, minor_version = read_request_line(request_line, is_first)
    path, _, query = target.partition("?")
    if len(header_lines) <= MAX_CACHED_HEADER_BYTES:
        fields = read_fields(header_lines, minor_version)
    else:
        fields = read_fields.__wrapped__(header_lines, minor_version)  # bypass the cache
    return RequestHead(method, path, query, minor_version, fields)


def read_request_line(line: str, is_first: bool) -> tuple[str, str, int]:
    """The method, the target, and the digit after `HTTP/1.`."""
    line = line.removesuffix("\r")
    match = REQUEST_LINE.fullmatch(line)
    if match is None:
        raise request_line_error(line, is_first)
    method, target, digit = match.groups()
    return method, target, int(digit)


def request_line_error(line: str, is_first: bool) -> InvalidHttpError:
    """Build the error for a bad request line. Non-HTTP input gets no response.

    etcd serves several protocols on one port, and uses a connection's first line to choose among
    them. Errors in later requests get an HTTP response.
    """
    if is_first and not LIKE_REQUEST_LINE.fullmatch(line):
        return Http2Preface(None) if line == HTTP_2 else InvalidHttpError(None)
    return invalid_request(400, "Bad Request")


def read_header(line: str) -> tuple[str, str]:
    """The name of a header, in lower case, and its value."""
    line = line.removesuffix("\r")
    match = HEADER_LINE.fullmatch(line)
    if match is None:
        raise header_error(line)
    return match[1].lower(), match[2].strip(" \t")


def header_error(line: str) -> InvalidHttpError:
    """Build the error for an invalid header line."""
    if ":" not in line or line.startswith((" ", "\t")):
        return invalid_request(400, "Bad Request")
    which = "value" if NAME.match(line) else "name"
    return invalid_request(400, f"Bad Request: invalid header {which}")


@lru_cache(maxsize=512)  # a client sends the same headers with each of its requests
def read_fields(text: str, minor_version: int) -> HeaderFields:
    """Read the headers."""
    values: dict[str, list[str]] = {}
    lines = text.split("\n") if text else []
    for line in lines:
        name, value = read_header(line)
        values.setdefault(name, []).append(value)
    headers = {}
    for name, occurrences in values.items():
        headers[name] = occurrences[0] if name in SINGLE_VALUE_HEADERS else ", ".join(occurrences)
    repeated = {name for name, occurrences in values.items() if len(occurrences) > 1}
    if minor_version > 0 and "host" not in headers:
        raise invalid_request(400, "Bad Request: missing required Host header")
    if "host" in repeated:
        raise invalid_request(400, "Bad Request")
    expectation = headers.get("expect", "").lower()
    if expectation not in {"", "100-continue"}:
        raise InvalidHttpError(HttpResponse(417, ()))
    length = body_length(headers, repeated, minor_version)
    options = {option.strip() for option in headers.get("connection", "").lower().split(",")}
    keep_alive = "close" not in options and (minor_version > 0 or "keep-alive" in options)
    waits_for_continue = expectation != "" and length != 0 and minor_version > 0
    return HeaderFields(headers, length, keep_alive, waits_for_continue)


def body_length(headers: Mapping[str, str], repeated: set[str], minor_version: int) -> int | None:
    """The length of the body: 0 if there is none, None if it comes in chunks (RFC 9112 §6.3)."""
    length = headers.get("content-length")
    encoding = headers.get("transfer-encoding")
    if encoding is not None:
        # With two lengths, we could disagree with a proxy about where the request ends.
        if length is not None or "transfer-encoding" in repeated or minor_version == 0:
            raise invalid_request(400, "Bad Request")
        if encoding.lower() != "chunked":
            raise InvalidHttpError(
                HttpResponse(501, (PLAIN_TEXT,), b"Unsupported transfer encoding")
            )
        return None
    if length is None:
        return 0
    # 18 digits fit into 64 bits, as in Go.
    if "content-length" in repeated or not re.fullmatch("[0-9]{1,18}", length):
        raise invalid_request(400, "Bad Request")
    return int(length)


def chunk_size(line: bytes) -> int:
    """The size of a chunk; extensions after a semicolon are ignored."""
    digits = line.partition(b";")[0].rstrip(b" \t")
    if not re.fullmatch(rb"[0-9A-Fa-f]{1,15}", digits):
        raise invalid_request(400, "Bad Request")
    return int(digits, 16)
