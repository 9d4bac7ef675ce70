"""The HTTP client for a member's requests to its peers, and for the Python client.

    async with HttpClient(timeout_s=5) as client:
        response = await client.request("http://10.0.0.2:2380", "GET", "/version")
        async with client.stream("http://10.0.0.2:2380", path, headers) as (head, connection):
            piece = await connection.read_chunk()

A request is one round trip on a connection that is then kept for reuse. A stream has a dedicated
connection, which is closed when the stream ends.

Callers must expect other machines to be down, so every wait has a timeout and every network failure
raises `NoResponseError` with an explanation. A large body has no overall time limit, but must keep
making progress.

Source: RFC 9112.

Left out: redirects, cookies, compression. Members need none of them.
"""

import socket
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain
from typing import Self
from urllib.parse import urlsplit

import httptools
import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.forward_proxy import ForwardProxy, ProxyRejectedError
from learnetcd.etcd.net.response_reader import ResponseReader
from learnetcd.etcd.net.tls import Tls, UntrustedCertificateError, client_context
from learnetcd.etcd.net.tls_errors import handshake_failure_reason
from learnetcd.util.resource_limits import exhaustion_message

READ_BYTES = 1 << 16
SEND_BYTES = 1 << 16
"""A body is sent in chunks of this size, each of which counts as progress."""
KEEPALIVE_S = 15
PORTS = {"http": 80, "https": 443}
MAX_IDLE = 4
"""The maximum number of idle connections kept per server."""
CONNECT_TIMEOUT_SHARE = 0.9
"""The share of the timeout that connecting may take."""


NO_CREDENTIALS = Credentials()

Stream = trio.SocketStream | trio.SSLStream[trio.SocketStream]


class NoResponseError(Exception):
    """No usable response was received. The message explains why."""


class NotConnectedError(NoResponseError):
    """No connection was established, so the server cannot have seen the request."""


class HandshakeError(NotConnectedError):
    """The TLS handshake has failed: one side does not trust the other."""


class TooManyOpenFilesError(NotConnectedError):
    """This process has run out of file descriptors."""


@dataclass(frozen=True, slots=True)
class StreamedBody:
    """A request body that is produced while it is sent, and is never in memory as a whole."""

    size: int
    next_chunk: Callable[[], Awaitable[bytes]]
    """Returns b"" after the last piece."""

    def __len__(self) -> int:
        return self.size


class ClientConnection:
    """A connection to one server, and the response being read from it."""

    def __init__(
        self,
        stream: Stream,
        host: str,
        origin: str = "",
        default_headers: Mapping[str, str] | None = None,
    ) -> None:
        """Wrap a stream.

        For a proxy, `origin` prefixes each path and `default_headers` adds headers.
        """
        self._stream = stream
        if isinstance(stream, trio.SocketStream):
            self._socket = stream.socket
        else:
            self._socket = stream.transport_stream.socket
        self._origin = origin
        self._default_headers = {"host": host, **(default_headers or {})}
        self._reader: ResponseReader
        self.on_close: Callable[[ClientConnection], None] = lambda _: None

    async def send_request(
        self,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        on_progress: Callable[[], None] = lambda: None,
    ) -> HttpResponse:
        """Send a request and wait for the response headers. Read the body with `read_chunk`.

        `on_progress` is called each time a chunk of the request has been sent.
        """
        self._reader = ResponseReader(method)
        head = self._format_head(method, path, headers, len(body))
        in_memory = b"" if isinstance(body, StreamedBody) else body
        with errors_as_no_response():
            # The body starts in the same write as the head, so a small request takes only one.
            await self._stream.send_all(head + in_memory[:SEND_BYTES])
            on_progress()
            await self._send(memoryview(in_memory)[SEND_BYTES:], on_progress)
            while isinstance(body, StreamedBody) and (chunk := await body.next_chunk()):
                await self._send(memoryview(chunk), on_progress)
        while not self._reader.has_head:
            await self._read_more()
        return HttpResponse(self._reader.status, self._reader.headers)

    def _format_head(self, method: str, path: str, headers: Mapping[str, str], size: int) -> bytes:
        all_headers = {**self._default_headers, **headers}
        lines = [f"{method} {self._origin}{path} HTTP/1.1"]
        lines += [f"{name}: {value}" for name, value in all_headers.items()]
        if size or method not in {"GET", "HEAD"}:
            lines.append(f"Content-Length: {size}")
        return ("\r\n".join(lines) + "\r\n\r\n").encode("latin-1")

    async def _send(self, data: memoryview, on_progress: Callable[[], None]) -> None:
        for begin in range(0, len(data), SEND_BYTES):
            await self._stream.send_all(data[begin : begin + SEND_BYTES])
            on_progress()

    async def read_chunk(self) -> bytes:
        """Wait for the next chunk of the body. Return b"" at the end."""
        while not (chunk := self._reader.take_body()) and not self._reader.is_complete:
            await self._read_more()
        return chunk

    async def read_body(self) -> bytes:
        """The whole body."""
        chunks = []
        while chunk := await self.read_chunk():
            chunks.append(chunk)
        return b"".join(chunks)

    async def _read_more(self) -> None:
        with errors_as_no_response():
            data = await self._stream.receive_some(READ_BYTES)
            if data:
                self._reader.feed(data)
            elif not (self._reader.has_head and self._reader.end()):
                raise NoResponseError("the connection closed before the response was complete")

    @property
    def is_reusable(self) -> bool:
        """Whether the connection can be reused."""
        return self._reader.is_complete and self._reader.keeps_alive

    @property
    def has_no_pending_input(self) -> bool:
        """Whether nothing unexpected, such as end-of-file, has arrived."""
        return not self._socket.is_readable()

    def send_eof(self) -> None:
        """Close our side of the connection, and keep reading."""
        with errors_as_no_response():
            self._socket.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        """Close at once."""
        self._socket.close()
        self.on_close(self)


class HttpClient:
    """Sends requests over a pool of reusable connections."""

    def __init__(
        self,
        timeout_s: float,
        routes: Sequence[tuple[str, str]] = (),
        tls: Tls | None = None,
        proxy: ForwardProxy | None = None,
        credentials: Credentials = NO_CREDENTIALS,
    ) -> None:
        """Requests fail after `timeout_s`. `routes` maps a URL to the address to connect to.

        `proxy` is an optional HTTP proxy for all requests. `credentials` holds our credentials and
        the CA that we trust for https; members pass `tls` instead.
        """
        self.timeout_s = timeout_s
        self._routes = dict(routes)
        self._tls = tls or Tls(credentials.files)
        self._proxy = proxy
        self._headers = credentials.headers
        self._idle: dict[str, list[ClientConnection]] = {}
        self._streams: set[ClientConnection] = set()

    async def __aenter__(self) -> Self:
        """Send requests inside the block."""
        return self

    async def __aexit__(self, *_: object) -> None:
        """Close the client."""
        self.close()

    def close(self) -> None:
        """Close the idle connections, and the streams that their readers have left open."""
        for connection in [*chain(*self._idle.values()), *self._streams]:
            connection.close()
        self._idle.clear()

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes | StreamedBody = b"",
        stall_timeout_s: float = 0,
    ) -> HttpResponse:
        """Send a request and read the whole response, raising `NoResponseError` on failure.

        For a large body, `stall_timeout_s` is how long the server may take to accept each chunk,
        and then to respond.
        """
        with request_timeout(self.timeout_s) as limit:
            connection = self._idle_connection(url) or await self._connect(url)
            all_headers = {**self._headers, **(headers or {})}
            on_progress = partial(extend_deadline, limit, stall_timeout_s)
            try:
                head = await connection.send_request(method, path, all_headers, body, on_progress)
                response_body = await connection.read_body()
            except BaseException:
                connection.close()
                raise
            self._return_to_pool(url, connection)
            return HttpResponse(head.status, head.headers, response_body)

    def _idle_connection(self, url: str) -> ClientConnection | None:
        """Return an idle connection that the server has not closed, if there is one.

        If the server closes it just as we send, we get no response although the request may have
        arrived. We must not retry, because a write forwarded to the leader could be applied twice.
        """
        idle = self._idle.get(url, [])
        while idle:
            connection = idle.pop()
            if connection.has_no_pending_input:
                return connection
            connection.close()
        return None

    async def _connect(self, url: str) -> ClientConnection:
        """Connect, or raise `NotConnectedError` shortly before the request's timeout expires."""
        limit_s = self.timeout_s * CONNECT_TIMEOUT_SHARE
        try:
            with trio.fail_after(limit_s):
                return await open_connection(
                    url, self._routes.get(url, url), self._tls, self._proxy
                )
        except trio.TooSlowError:
            raise NotConnectedError(f"connection timed out after {limit_s:g} s") from None

    def _return_to_pool(self, url: str, connection: ClientConnection) -> None:
        """Return a connection to the pool, if it can be reused."""
        idle = self._idle.setdefault(url, [])
        if connection.is_reusable and len(idle) < MAX_IDLE:
            idle.append(connection)
        else:
            connection.close()

    async def start_request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        stall_timeout_s: float = 0,
    ) -> tuple[HttpResponse, ClientConnection]:
        """Start a stream, returning the response headers and the connection to read from.

        The caller must close the connection. `stall_timeout_s` is how long to wait for the headers,
        in case the server sends them only with the first event.
        """
        with request_timeout(self.timeout_s) as limit:
            connection = await self._connect(url)
            try:
                all_headers = {**self._headers, **headers}
                on_progress = partial(extend_deadline, limit, stall_timeout_s)
                head = await connection.send_request(method, path, all_headers, body, on_progress)
            except BaseException:
                connection.close()
                raise
            self._streams.add(connection)
            connection.on_close = self._streams.discard
            return head, connection

    @asynccontextmanager
    async def stream(
        self, url: str, path: str, headers: Mapping[str, str], stall_timeout_s: float = 0
    ) -> AsyncIterator[tuple[HttpResponse, ClientConnection]]:
        """Begin a stream, and close its connection after the block."""
        head, connection = await self.start_request(
            url, "GET", path, headers, stall_timeout_s=stall_timeout_s
        )
        try:
            yield head, connection
        finally:
            connection.close()


async def open_connection(
    url: str, route: str, tls: Tls, proxy: ForwardProxy | None = None
) -> ClientConnection:
    """Connect to the server for `url`, using the address `route`."""
    try:
        parts = urlsplit(route)
        target = parts.hostname or "", parts.port or PORTS.get(parts.scheme, 0)
        host, port = (proxy.host, proxy.port) if proxy else target
        plain = await trio.open_tcp_stream(host, port)
    except (OSError, ValueError) as error:  # another member may advertise a bad address
        raise connection_error(error) from error
    _enable_keepalive(plain)
    if parts.scheme != "https":
        if proxy:
            return ClientConnection(plain, parts.netloc, f"http://{parts.netloc}", proxy.headers)
        return ClientConnection(plain, parts.netloc)
    try:
        if proxy:
            await proxy.connect_through(plain, *target)
        # Even when routed elsewhere, the certificate must match the host in `url`.
        host = urlsplit(url).hostname or ""
        secured = trio.SSLStream(
            plain, client_context(tls.files), server_hostname=host, https_compatible=True
        )
        await secured.do_handshake()
        tls.check_names(secured.getpeercert() or {})
    except ProxyRejectedError as error:
        plain.socket.close()
        raise NotConnectedError(str(error)) from error
    except (OSError, ValueError, trio.BrokenResourceError, UntrustedCertificateError) as error:
        plain.socket.close()
        raise HandshakeError(
            f"TLS handshake failed: {handshake_failure_reason(error.__cause__ or error)}"
        ) from error
    except BaseException:
        plain.socket.close()
        raise
    return ClientConnection(secured, parts.netloc)


def connection_error(error: OSError | ValueError) -> NotConnectedError:
    """Convert a connection failure, whose causes trio wraps in a group, to `NotConnectedError`."""
    shortage = exhaustion_message(error) or exhaustion_message(error.__cause__ or error)
    if shortage:
        return TooManyOpenFilesError(shortage.rstrip("."))
    return NotConnectedError(str(error))


@contextmanager
def request_timeout(seconds: float) -> Iterator[trio.CancelScope]:
    """Fail after this time, unless `extend_deadline` extends it."""
    try:
        with trio.fail_after(seconds) as limit:
            yield limit
    except trio.TooSlowError:
        raise NoResponseError(f"no response within {seconds:g} s") from None


def extend_deadline(limit: trio.CancelScope, seconds: float) -> None:
    """Extend a deadline to at least `seconds` from now, after making progress."""
    limit.deadline = max(limit.deadline, trio.current_time() + seconds)


@contextmanager
def errors_as_no_response() -> Iterator[None]:
    """Turn every failure of a connection into a `NoResponseError`."""
    try:
        yield
    except (OSError, trio.BrokenResourceError, trio.ClosedResourceError) as error:
        reason = str(error) or str(error.__cause__ or "") or type(error).__name__
        raise NoResponseError(reason) from error
    except httptools.HttpParserError as error:
        raise NoResponseError(f"the response is not HTTP: {error}") from error


def _enable_keepalive(stream: trio.SocketStream) -> None:
    """Probe an idle connection, as Go does. Otherwise, a watch never notices a server's reboot."""
    with suppress(OSError):  # the connection may be closed already
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for name in ("TCP_KEEPIDLE", "TCP_KEEPALIVE", "TCP_KEEPINTVL"):  # these vary by system
            if hasattr(socket, name):
                stream.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), KEEPALIVE_S)
