"""An exchange: one HTTP request to one endpoint, and its answer.

    GET /v2/keys/msg?quorum=false&recursive=false&sorted=false HTTP/1.1

    HTTP/1.1 200 OK
    X-Etcd-Index: 9
    {"action":"get","node":{"key":"/msg","value":"hello","modifiedIndex":7,"createdIndex":7}}

There are two time limits: for the beginning of the answer (`--timeout`), and for the whole command
(`--total-timeout`). A watch has neither: etcd sends the head of the answer at once, and the body
with the next event.

Source: etcd 3.4 client/client.go, client/curl.go; Go's net/url for escaping.
Left out: following redirects (the paths that we use have none), the environment's proxies.
"""

from __future__ import annotations

import http.client
import socket
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from types import MappingProxyType

from learnetcd.ctl.credentials import Certificates, tls_trouble
from learnetcd.ctl.endpoints import Endpoint
from learnetcd.ctl.failures import DeadlineExceeded, NotReached, Trouble
from learnetcd.ctl.flags import quoted
from learnetcd.etcd.api import curl
from learnetcd.etcd.api.curl import FORM, encoded, escaped
from learnetcd.text import text_to_bytes

NO_MORE: Mapping[str, str] = MappingProxyType({})
"""No more headers."""

NO_CERTIFICATES = Certificates()


@dataclass(frozen=True, slots=True)
class Request:
    """A request, for any member."""

    method: str
    path: str
    """Not escaped: `/v2/keys/a b`. Bytes that are not UTF-8 are in it as surrogates."""
    query: Mapping[str, str] = field(default_factory=dict)
    body: str | None = None
    content_type: str = FORM
    waits: bool = False
    """Whether it is a watch, whose answer has no time limit."""
    is_secret: bool = False
    """Whether the body holds a password, which must not be shown."""
    is_repeatable: bool = False
    """Whether a write can be repeated with the same effect and the same answer. `mk` can't: the
    second one reports that the key exists. Reads always can."""
    limit_s: float = 0
    """A time limit of its own, in place of the command's; it also ends a watch."""

    def target(self, root: str = "") -> str:
        """Return the escaped path and query; `root` is the path of the endpoint, before `/v2`."""
        path = escaped(root + self.path)
        return f"{path}?{encoded(self.query)}" if self.query else path

    def url(self, endpoint: Endpoint) -> str:
        """Return the whole URL, for curl."""
        return endpoint.text.rstrip("/") + self.target()

    def in_time(self) -> Request:
        """Return the same request with a time limit."""
        return replace(self, waits=False)

    @property
    def shown_body(self) -> str:
        """The body without passwords."""
        return "(not shown)" if self.is_secret else self.body or ""

    def shell_line(self, endpoint: Endpoint, how: str = "") -> str:
        """Return a curl line for the user to copy, quoted for a shell."""
        body = None if self.body is None else self.shown_body
        return curl.line(self.method, self.url(endpoint), body, self.content_type, how)

    def curl(self, endpoint: Endpoint) -> str:
        """Return the curl line of this request, as etcdctl shows it."""
        data = "" if self.body is None else f" -d {quoted(self.shown_body)}"
        return f"curl -X {self.method} {self.url(endpoint)}{data}"


@dataclass(frozen=True, slots=True)
class HttpAnswer:
    """The answer of a member."""

    status: int
    headers: Mapping[str, str]
    """Headers by name, in lower case."""
    body: bytes
    endpoint: Endpoint
    """The endpoint that answered."""


Answer = HttpAnswer
"""Its old name, for programs that import it."""


@dataclass(frozen=True, slots=True)
class BegunAnswer:
    """An answer whose body is still on its way. That of a watch has no end."""

    status: int
    headers: Mapping[str, str]
    pieces: Iterator[bytes]
    endpoint: Endpoint

    def whole(self) -> HttpAnswer:
        """Read the body to its end."""
        return HttpAnswer(self.status, self.headers, b"".join(self.pieces), self.endpoint)


# --- one connection -----------------------------------------------------------------------------


def exchange(
    endpoint: Endpoint,
    request: Request,
    timeout: float,
    deadline: float | None,
    headers: Mapping[str, str] = NO_MORE,
    certificates: Certificates = NO_CERTIFICATES,
) -> HttpAnswer:
    """Send a request to one endpoint; `Trouble` if there is no answer in time."""
    with begun(endpoint, request, timeout, deadline, headers, certificates) as answer:
        return answer.whole()


@contextmanager
def begun(
    endpoint: Endpoint,
    request: Request,
    timeout: float,
    deadline: float | None,
    headers: Mapping[str, str] = NO_MORE,
    certificates: Certificates = NO_CERTIFICATES,
    connect_timeout: float = 0,
) -> Iterator[BegunAnswer]:
    """Send a request, and give its answer while the body is still on its way."""
    if endpoint.scheme not in ("http", "https"):
        raise Trouble(f"unsupported protocol scheme {quoted(endpoint.scheme)}")
    if not endpoint.host:
        raise Trouble("http: no Host in request URL")
    limit = earliest(0 if request.waits else timeout, deadline)
    connect_limit = earliest(connect_timeout, limit)
    connection = http.client.HTTPConnection(*endpoint.address)
    is_connected = False
    try:
        connection.sock = sock = connect(endpoint, connect_limit)
        if endpoint.scheme == "https":
            sock.settimeout(left(connect_limit))
            connection.sock = sock = certificates.secured(sock, endpoint.host)
        is_connected = True
        try:
            send(connection, request, request.target(endpoint.path.rstrip("/")), headers)
        except OSError:
            if endpoint.scheme == "https":
                sock.recv(1)  # read the TLS alert: in TLS 1.3 it comes after our handshake
            raise
        sock.settimeout(left(limit))
        response = connection.getresponse()
        found = {name.lower(): value for name, value in response.getheaders()}
        yield BegunAnswer(response.status, found, pieces(response, sock, deadline), endpoint)
    except (OSError, http.client.HTTPException) as broken:
        is_late = isinstance(broken, TimeoutError)
        if is_late and deadline is not None and time.monotonic() >= deadline:
            raise DeadlineExceeded from None
        trouble = what_broke(endpoint, broken)
        trouble.was_asked = is_connected
        raise trouble from None
    finally:
        connection.close()


def earliest(seconds: float, deadline: float | None) -> float | None:
    """Return the moment in so many seconds, or the deadline if it is earlier; 0 for no limit."""
    moments = [time.monotonic() + seconds] if seconds > 0 else []
    return min(moments if deadline is None else [*moments, deadline], default=None)


def send(
    connection: http.client.HTTPConnection, request: Request, target: str, more: Mapping[str, str]
) -> None:
    """Write the request."""
    headers = {"Connection": "close", **more}
    if request.body is None:
        connection.request(request.method, target, headers=headers)
        return
    headers["Content-Type"] = request.content_type
    body = text_to_bytes(request.body)
    connection.request(request.method, target, body, headers)


def connect(endpoint: Endpoint, limit: float | None) -> socket.socket:
    """Open a connection; `NotReached` if that fails."""
    host, port = endpoint.address
    if port > 65535:
        raise NotReached(f"dial tcp: address {port}: invalid port")
    try:
        sock = socket.create_connection((host, port), left(limit))
    except (socket.gaierror, UnicodeError):
        raise NotReached(f"dial tcp: lookup {host}: no such host") from None
    except TimeoutError:
        raise
    except OSError as refused:
        reason = (refused.strerror or str(refused)).lower()
        raise NotReached(f"dial tcp {host}:{port}: connect: {reason}") from None
    # Head and body go in two pieces; without this the second waits until the first has arrived.
    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    # A watch may be silent for days: the kernel notices when the member is gone.
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    return sock


def pieces(
    response: http.client.HTTPResponse, sock: socket.socket, deadline: float | None
) -> Iterator[bytes]:
    """Read the body, piece by piece, up to the deadline."""
    while not response.isclosed():  # from Python 3.13 on, the last byte closes it
        sock.settimeout(left(deadline))
        if piece := response.read1(65536):
            yield piece
        elif response.length:
            raise http.client.IncompleteRead(b"")
        else:
            return


def left(limit: float | None) -> float | None:
    """Return the seconds up to a limit; `TimeoutError` if it is over."""
    if limit is None:
        return None
    seconds = limit - time.monotonic()
    if seconds <= 0:
        raise TimeoutError
    return seconds


def what_broke(endpoint: Endpoint, broken: Exception) -> Trouble:
    """Describe a failure of the connection in Go's words."""
    if endpoint.scheme == "https" and (trouble := tls_trouble(broken)):
        return trouble
    host, port = endpoint.address
    match broken:
        case TimeoutError():
            return Trouble(f"client: endpoint {endpoint} exceeded header timeout")
        case http.client.RemoteDisconnected():
            return Trouble("EOF")
        case http.client.IncompleteRead():
            return Trouble("unexpected EOF")
        case http.client.BadStatusLine():
            return Trouble(f"malformed HTTP response {quoted(str(broken).strip())}")
        case OSError(strerror=str(reason)):
            return NotReached(f"read tcp {host}:{port}: {reason.lower()}")
    return Trouble(f"malformed HTTP response: {broken}")
