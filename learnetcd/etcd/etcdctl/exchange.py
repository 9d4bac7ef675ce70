"""An exchange: one HTTP request to one endpoint, and its response.

    GET /v2/keys/msg?quorum=false&recursive=false&sorted=false HTTP/1.1

    HTTP/1.1 200 OK
    X-Etcd-Index: 9
    {"action":"get","node":{"key":"/msg","value":"hello","modifiedIndex":7,"createdIndex":7}}

Two timeouts apply: `--timeout` for the start of the response, and `--total-timeout` for the whole
command. A watch has neither, because etcd sends the response headers immediately but withholds the
body until the next event.

Source: etcd 3.4 client/client.go, client/curl.go; Go's net/url for escaping.
Left out: following redirects (the paths that we use have none), and proxy environment variables.
"""

import http.client
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from types import MappingProxyType

from learnetcd.etcd.api_v2 import curl
from learnetcd.etcd.api_v2.curl import FORM, encode_form, escape_path
from learnetcd.etcd.etcdctl.credentials import Certificates, tls_error_text
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.failures import (
    ConnectionFailedError,
    DeadlineExceededError,
    RequestError,
)
from learnetcd.etcd.etcdctl.flags import go_quote
from learnetcd.util.text import text_to_bytes

NO_HEADERS: Mapping[str, str] = MappingProxyType({})
"""No additional headers."""

NO_CERTIFICATES = Certificates()


@dataclass(frozen=True, slots=True)
class Request:
    """A request that can be sent to any member."""

    method: str
    path: str
    """The unescaped path, such as `/v2/keys/a b`. Non-UTF-8 bytes appear as surrogates."""
    query: Mapping[str, str] = field(default_factory=dict)
    body: str | None = None
    content_type: str = FORM
    waits: bool = False
    """Whether this is a watch, whose response has no timeout."""
    is_secret: bool = False
    """Whether the body holds a password, which must not be shown."""
    is_repeatable: bool = False
    """Whether a write is idempotent, with the same effect and response when retried. `mk` is not,
    because a retry reports that the key exists. Reads can always be retried.
    """
    limit_s: float = 0
    """A per-request timeout that overrides the command's and also applies to a watch."""
    idle_s: float = 0
    """How long the member may send nothing, or 0 for no limit."""

    def target(self, root: str = "") -> str:
        """Return the escaped path and query; `root` is the path of the endpoint, before `/v2`."""
        path = escape_path(root + self.path)
        return f"{path}?{encode_form(self.query)}" if self.query else path

    def url(self, endpoint: Endpoint) -> str:
        """Return the whole URL, for curl."""
        return endpoint.text.rstrip("/") + self.target()

    @property
    def redacted_body(self) -> str:
        """The body without passwords."""
        if self.is_secret:
            return "(not shown)"
        return self.body or ""

    def quoted_curl_command(self, endpoint: Endpoint, curl_options: str = "") -> str:
        """Return a curl line for the user to copy, quoted for a shell."""
        body = None if self.body is None else self.redacted_body
        return curl.format_command(
            self.method, self.url(endpoint), body, self.content_type, curl_options
        )

    def curl(self, endpoint: Endpoint) -> str:
        """Return the curl line of this request, as etcdctl shows it."""
        data = "" if self.body is None else f" -d {go_quote(self.redacted_body)}"
        return f"curl -X {self.method} {self.url(endpoint)}{data}"


@dataclass(frozen=True, slots=True)
class Response:
    """A member's response."""

    status: int
    headers: Mapping[str, str]
    """Headers by name, in lower case."""
    body: bytes
    endpoint: Endpoint
    """The endpoint that responded."""


@dataclass(frozen=True, slots=True)
class StreamedResponse:
    """A response whose body is still arriving. For a watch, the body may never end."""

    status: int
    headers: Mapping[str, str]
    chunks: Iterator[bytes]
    endpoint: Endpoint
    abort: Callable[[], None] = lambda: None
    """Break the connection, from another thread."""

    def read_all(self) -> Response:
        """Read the body to its end."""
        return Response(self.status, self.headers, b"".join(self.chunks), self.endpoint)


# --- one connection -----------------------------------------------------------------------------


def exchange(
    endpoint: Endpoint,
    request: Request,
    timeout: float,
    deadline: float | None,
    headers: Mapping[str, str] = NO_HEADERS,
    certificates: Certificates = NO_CERTIFICATES,
) -> Response:
    """Send a request to one endpoint; raise `RequestError` if there is no response in time."""
    with open_exchange(endpoint, request, timeout, deadline, headers, certificates) as response:
        return response.read_all()


@contextmanager
def open_exchange(
    endpoint: Endpoint,
    request: Request,
    timeout: float,
    deadline: float | None,
    headers: Mapping[str, str] = NO_HEADERS,
    certificates: Certificates = NO_CERTIFICATES,
    connect_timeout: float = 0,
) -> Iterator[StreamedResponse]:
    """Send a request, and yield the response as soon as its headers have arrived.

    `connect_timeout` and `timeout` are the seconds allowed for connecting and for the headers, or 0
    for no limit. `deadline` is the time on the monotonic clock by which the body must be complete.
    """
    if endpoint.scheme not in ("http", "https"):
        raise RequestError(f"unsupported protocol scheme {go_quote(endpoint.scheme)}")
    if not endpoint.host:
        raise RequestError("http: no Host in request URL")
    header_timeout = request.idle_s if request.waits else timeout
    header_deadline = earliest_deadline(header_timeout, deadline)
    connect_deadline = earliest_deadline(connect_timeout, header_deadline)
    connection = http.client.HTTPConnection(*endpoint.address)
    is_connected = False
    try:
        connection.sock = sock = connect(endpoint, connect_deadline)
        if endpoint.scheme == "https":
            sock.settimeout(time_left(connect_deadline))
            connection.sock = sock = certificates.wrap_socket(sock, endpoint.host)
        is_connected = True
        try:
            send(connection, request, request.target(endpoint.path.rstrip("/")), headers)
        except OSError:
            if endpoint.scheme == "https":
                sock.recv(1)  # read the TLS alert: in TLS 1.3 it comes after our handshake
            raise
        sock.settimeout(time_left(header_deadline))
        # A response that is left open is closed by its finalizer, which would discard a Ctrl+C.
        with connection.getresponse() as response:
            response_headers = {name.lower(): value for name, value in response.getheaders()}
            chunks = read_chunks(response, sock, deadline, request.idle_s)
            # The plain socket's method, because that of TLS discards state that the reader uses.
            abort = partial(socket.socket.shutdown, sock, socket.SHUT_RDWR)
            yield StreamedResponse(response.status, response_headers, chunks, endpoint, abort)
    except (OSError, http.client.HTTPException) as failure:
        raise _exchange_error(failure, endpoint, request, deadline, is_connected) from None
    finally:
        connection.close()


def _exchange_error(
    failure: Exception,
    endpoint: Endpoint,
    request: Request,
    deadline: float | None,
    is_connected: bool,
) -> RequestError:
    """Return the error for a failed exchange. A timeout's error depends on which limit expired."""
    is_late = isinstance(failure, TimeoutError)
    if is_late and deadline is not None and time.monotonic() >= deadline:
        return DeadlineExceededError()
    if is_late and is_connected and request.idle_s:
        error = RequestError(f"{endpoint} has sent nothing for {request.idle_s:g} s")
    else:
        error = describe_failure(endpoint, failure)
    error.may_have_been_received = is_connected
    return error


def earliest_deadline(seconds: float, deadline: float | None) -> float | None:
    """Return the earlier of the deadline and `seconds` from now, where 0 means no limit."""
    if seconds <= 0:
        return deadline
    limit = time.monotonic() + seconds
    return limit if deadline is None else min(limit, deadline)


def send(
    connection: http.client.HTTPConnection,
    request: Request,
    target: str,
    extra_headers: Mapping[str, str],
) -> None:
    """Write the request."""
    headers = {"Connection": "close", **extra_headers}
    if request.body is None:
        connection.request(request.method, target, headers=headers)
        return
    headers["Content-Type"] = request.content_type
    body = text_to_bytes(request.body)
    connection.request(request.method, target, body, headers)


def connect(endpoint: Endpoint, limit: float | None) -> socket.socket:
    """Open a connection by the deadline `limit`; raise `ConnectionFailedError` if that fails."""
    host, port = endpoint.address
    if port > 65535:
        raise ConnectionFailedError(f"dial tcp: address {port}: invalid port")
    try:
        sock = socket.create_connection((host, port), time_left(limit))
    except socket.gaierror, UnicodeError:
        raise ConnectionFailedError(f"dial tcp: lookup {host}: no such host") from None
    except TimeoutError:
        raise
    except OSError as error:
        reason = (error.strerror or str(error)).lower()
        raise ConnectionFailedError(f"dial tcp {host}:{port}: connect: {reason}") from None
    with suppress(OSError):  # macOS fails here if the peer has reset; the first write reports that
        # Headers and body are sent separately; Nagle's algorithm would delay the body.
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A watch may be idle for days, so let TCP keepalive detect a member that has disappeared.
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    return sock


def read_chunks(
    response: http.client.HTTPResponse, sock: socket.socket, deadline: float | None, idle_s: float
) -> Iterator[bytes]:
    """Read the body, piece by piece, up to the deadline."""
    while not response.isclosed():  # reading the last byte closes it
        sock.settimeout(time_left(earliest_deadline(idle_s, deadline)))
        if chunk := response.read1(65536):
            yield chunk
        elif response.length:  # the bytes that Content-Length promised, but that never came
            raise http.client.IncompleteRead(b"")
        else:
            return


def time_left(limit: float | None) -> float | None:
    """Return the seconds remaining until `limit`; raise `TimeoutError` if it has passed."""
    if limit is None:
        return None
    seconds = limit - time.monotonic()
    if seconds <= 0:
        raise TimeoutError
    return seconds


def describe_failure(endpoint: Endpoint, failure: Exception) -> RequestError:
    """Translate a connection failure into Go's wording."""
    if endpoint.scheme == "https" and (error := tls_error_text(failure)):
        return error
    host, port = endpoint.address
    match failure:
        case TimeoutError():
            return RequestError(f"client: endpoint {endpoint} exceeded header timeout")
        case http.client.RemoteDisconnected():
            return RequestError("EOF")
        case http.client.IncompleteRead():
            return RequestError("unexpected EOF")
        case http.client.BadStatusLine():
            return RequestError(f"malformed HTTP response {go_quote(str(failure).strip())}")
        case OSError(strerror=str(reason)):
            return ConnectionFailedError(f"read tcp {host}:{port}: {reason.lower()}")
    return RequestError(f"malformed HTTP response: {failure}")
