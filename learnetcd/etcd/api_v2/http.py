"""HTTP as values: requests, responses, and the submissions that connect them.

    HttpRequest("PUT", "/v2/keys/x", "", {"content-type": ...}, b"value=1")
    HttpResponse(201, (("Content-Type", "application/json"),), b'{"action":"set", ...}')

A handler returns a *submission* when it needs the member to process the request first. A submission
holds the request for the member and a function that converts the member's `MemberResponse` into a
response. (That function may instead return another submission; updating a user, for example, starts
by reading the user.) The response to a watch is open-ended: the first `MemberResponse` produces
only the headers, and each event adds a chunk to the body.

    GET /v2/keys/x?wait=true     -> Submission(WatchRequest("/x"), respond, notice)
    MemberResponse(WAITING)      -> respond(answer): the head, sent at once
    NotifyWatcher(event, done)   -> notice(event): a piece of the body; `done` ends it

Source: RFC 9110 (HTTP semantics), RFC 9112 (the wire format).

Left out: connection-level details (Content-Length, Date, Connection, chunked encoding). The server
adds these, and omits the body when responding to HEAD.
"""

import re
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import TYPE_CHECKING

from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:  # so that a client can use `HttpResponse` without loading a member
    from learnetcd.etcd.member.request import MemberResponse, Request
    from learnetcd.etcd.store_v2.event import Event

type Headers = tuple[tuple[str, str], ...]

PHRASES = {status.value: status.phrase for status in HTTPStatus}

END_OF_HEAD = re.compile(rb"\n\r?\n")
"""The blank line that ends a message's *head*: its first line and its headers."""

MAX_FORM_BYTES = 10 * 1024 * 1024
"""The most body bytes that are read. A larger form is rejected (Go's net/http, ParseForm)."""


@fast_dataclass(frozen=True, slots=True)
class HttpRequest:
    """A client's HTTP request."""

    method: str
    path: str
    """The raw path, still percent-encoded, with one character per byte (ISO 8859-1)."""
    query: str
    """The raw query string without the question mark; empty if there is none."""
    headers: Mapping[str, str]
    """Keyed by lowercase name."""
    body: bytes
    """An oversized body may be truncated to `MAX_FORM_BYTES` + 1 bytes."""
    certificate_name: str = ""
    """The name in the client's certificate, if it presented one that the server trusts."""


@fast_dataclass(frozen=True, slots=True)
class HttpResponse:
    """A response to a client."""

    status: int
    headers: Headers
    body: bytes = b""
    """The body. A response to HEAD reports only its length."""
    lines: str = ""
    """Additional headers in wire format, which a proxy forwards without parsing."""

    def with_headers(self, headers: Headers) -> HttpResponse:
        """Return a copy with additional headers."""
        if not headers:
            return self
        return HttpResponse(self.status, headers + self.headers, self.body, self.lines)

    def head(self, minor_version: int = 1) -> str:
        """Format the status line and headers. The caller appends the connection headers."""
        text = f"HTTP/1.{minor_version} {self.status} {PHRASES.get(self.status, '')}\r\n"
        for name, value in self.headers:
            text += f"{name}: {value}\r\n"
        return text + self.lines


type Respond = Callable[[MemberResponse], Result]


@fast_dataclass(frozen=True, slots=True)
class Submission:
    """A request for the member, and the function that builds the client's response."""

    request: Request
    respond: Respond
    """Builds the response or the next result. For a pending watch, builds only the headers."""
    notice: Callable[[Event], bytes | None] | None = None
    """For watches: builds the body chunk for an event. It returns None, which ends the response, if
    the client is not allowed to see the event.
    """
    timeout_ms: int | None = None
    """An upper limit on the client's wait, even if the member's own timeout is longer."""

    def with_headers(self, headers: Headers) -> Submission:
        """Return a copy that adds headers to the response."""
        if not headers:
            return self
        respond = self.respond
        return Submission(
            self.request,
            lambda response: respond(response).with_headers(headers),
            self.notice,
            self.timeout_ms,
        )


@fast_dataclass(frozen=True, slots=True)
class SlowWork:
    """Work that is too slow for the event loop, such as hashing a password.

    A handler returns it instead of blocking, so this layer knows nothing about threads or bcrypt.
    """

    work: Callable[[], Callable[[], Result]]
    """Runs in a worker thread, so it must not read mutable state. It returns a function that then
    runs on the event loop.
    """

    def with_headers(self, headers: Headers) -> SlowWork:
        """Return a copy that adds headers to the response."""
        work = self.work

        def work_with_headers() -> Callable[[], Result]:
            then = work()
            return lambda: then().with_headers(headers)

        return SlowWork(work_with_headers) if headers else self


type Result = HttpResponse | Submission | SlowWork
