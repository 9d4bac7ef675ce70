"""Upstreams: a proxy's reusable connections to members.

    client   --GET /v2/keys/x-->   proxy   --GET /v2/keys/x-->   member
    client   <------- 200 -------  proxy   <------- 200 -------  member
                                     |
                                     +--- the connection to the member is kept for the next request

Opening a connection takes a round trip, plus a handshake with TLS, which costs more than many
requests. Connections are therefore pooled, and each request takes the most recently used one. The
server's poller reads from them just as it does from clients, so forwarding needs no task, and a
connection closed by its member is noticed immediately rather than by the next request.

A task is needed only for waiting: on a new connection, a full socket or a slow client. While a
client is not reading, the proxy stops reading from the member too, so that data does not
accumulate.

Differs: if an idle connection from the v2 proxy to a member turns out to be closed, etcd's proxy
resends the request on a new one. Ours assumes that the member may have received the request, and
retries only reads.

Source: Go's net/http, transport.go; etcd 3.4 pkg/transport/timeout_transport.go (the limits).
"""

import math
import socket
from typing import Protocol
from urllib.parse import urlsplit

import httptools
import trio

from learnetcd.etcd.net.http_client import PORTS, NoResponseError, connection_error, request_timeout
from learnetcd.etcd.net.response_reader import ResponseReader
from learnetcd.etcd.net.tls import SecuredSocket, Tls, UntrustedCertificateError, client_context
from learnetcd.etcd.net.tls_errors import handshake_failure_reason
from learnetcd.etcd.server.http.buffered_socket import READ_BYTES
from learnetcd.etcd.server.http.responder import Responder
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.options.settings import Settings

MAX_IDLE = 128
"""The maximum number of idle connections kept per member."""


class Requester(Protocol):
    """A forwarded request, as its connection sees it."""

    client: Responder
    """The client that sent it."""

    def on_response_data(self, response: ResponseReader) -> None:
        """Called when more of the response has arrived."""

    def on_failure(self, reason: str) -> None:
        """Called when the rest of the response will never arrive."""


class UpstreamPool:
    """All connections to members."""

    def __init__(self, settings: Settings, server: HttpServer, tls: Tls) -> None:
        """The poller of the proxy's server also serves these connections."""
        self.server = server
        self.dial_s = timeout_seconds(settings.proxy_dial_timeout_ms)
        self.write_s = timeout_seconds(settings.proxy_write_timeout_ms)
        self.read_s = timeout_seconds(settings.proxy_read_timeout_ms)
        self._tls = tls
        self._idle: dict[str, list[Upstream]] = {}

    def take_idle(self, url: str) -> Upstream | None:
        """Take an idle connection to a member, if there is one."""
        idle = self._idle.get(url)
        return idle.pop() if idle else None

    async def connect(self, url: str) -> Upstream:
        """A new connection; `NoResponseError` if the member is down, or is not trusted."""
        with request_timeout(self.dial_s):
            return Upstream(url, await connect_to_member(url, self._tls), self)

    def return_to_pool(self, upstream: Upstream) -> None:
        """Return a connection to the pool."""
        idle = self._idle.setdefault(upstream.url, [])
        if len(idle) < MAX_IDLE:
            idle.append(upstream)
        else:
            upstream.close()

    def remove(self, upstream: Upstream) -> None:
        """A connection has ended."""
        idle = self._idle.get(upstream.url, [])
        if upstream in idle:
            idle.remove(upstream)

    def close(self) -> None:
        """Close the idle connections."""
        for idle in self._idle.values():
            for upstream in list(idle):
                upstream.close()


def timeout_seconds(limit_ms: int) -> float:
    """Convert a timeout setting to seconds. A setting of 0 means no limit."""
    return limit_ms / 1000 if limit_ms else math.inf


class Upstream:
    """One connection to a member."""

    def __init__(self, url: str, connected: socket.socket, pool: UpstreamPool) -> None:
        self.url = url
        self.host = urlsplit(url).netloc
        self.is_closed = False
        self._pool = pool
        self._socket = connected
        self._requester: Requester | None = None
        self._reader: ResponseReader
        """The response to the current request, so far."""
        self._rest = b""
        """The part of the request that the socket has not taken yet."""
        self._read_timeout = trio.CancelScope()
        """Cancelled when the read timeout, if there is one, expires."""
        self._is_reading = False
        self._start_reading()
        if pool.read_s < math.inf:
            pool.server.nursery.start_soon(self._wait_for_read_timeout)

    def send_request(self, method: str, request: bytes, requester: Requester) -> None:
        """Send a request. `requester` receives the response, or the reason for failure."""
        self._requester = requester
        self._reader = ResponseReader(method)
        self._reset_read_timeout(self._pool.read_s)
        try:
            sent = self._socket.send(request)
        except BlockingIOError:
            sent = 0
        except OSError as error:
            self._fail(str(error))
            return
        if sent < len(request):
            self._rest = request[sent:]
            self._pool.server.nursery.start_soon(self._send_rest)

    async def _send_rest(self) -> None:
        """Send the rest, as the socket takes it."""
        try:
            with request_timeout(self._pool.write_s):
                while self._rest:
                    await trio.lowlevel.wait_writable(self._socket)
                    try:
                        sent = self._socket.send(self._rest)
                    except BlockingIOError:
                        continue
                    self._rest = self._rest[sent:]
        except trio.ClosedResourceError:
            return  # `close` was called
        except (OSError, NoResponseError) as error:
            self._fail(str(error))

    # -- reading ------------------------------------------------------------------------------

    def _start_reading(self) -> None:
        self._is_reading = True
        self._pool.server.poller.add(self._socket, self._on_readable)

    def _stop_reading(self) -> None:
        if self._is_reading:
            self._is_reading = False
            self._pool.server.poller.remove(self._socket)

    def _on_readable(self) -> None:
        """Read the bytes that have arrived; called by the poller."""
        if self.is_closed:
            return  # by a call earlier in this round
        requester = self._requester
        if requester is not None and requester.client.unsent:
            self._stop_reading()
            self._pool.server.nursery.start_soon(self._resume_after_drain, requester.client)
            return
        try:
            data = self._socket.recv(READ_BYTES)
        except BlockingIOError:
            return
        except OSError as error:
            self._fail(str(error))
            return
        if requester is None:
            self.close()  # the member has closed it, or sends bytes without a request
        elif data:
            self._receive(data, requester)
        else:
            self._fail("the connection closed before the response was complete")

    async def _resume_after_drain(self, client: Responder) -> None:
        """Resume reading once the client has accepted the earlier data."""
        self._reset_read_timeout(math.inf)  # the client is slow, not the member
        await client.drain()
        if not self.is_closed:
            self._reset_read_timeout(self._pool.read_s)
            self._start_reading()

    def _receive(self, data: bytes, requester: Requester) -> None:
        response = self._reader
        try:
            response.feed(data)
        except httptools.HttpParserError as error:
            self._fail(f"the response is not HTTP: {error}")
            return
        if response.is_complete:
            self._release()  # first, because the client's next request may come at once
        else:
            self._reset_read_timeout(self._pool.read_s)
        requester.on_response_data(response)

    def _release(self) -> None:
        """Release the connection after a complete response."""
        self._requester = None
        self._reset_read_timeout(math.inf)
        if self._reader.keeps_alive and not self._rest:
            self._pool.return_to_pool(self)
        else:
            self.close()

    # -- the end ------------------------------------------------------------------------------

    def _reset_read_timeout(self, seconds: float) -> None:
        """Reset the read timeout to `seconds` from now."""
        if self._pool.read_s < math.inf:
            self._read_timeout.deadline = trio.current_time() + seconds

    async def _wait_for_read_timeout(self) -> None:
        """Close the connection when the read timeout expires."""
        with self._read_timeout:
            await trio.sleep_forever()
        if not self.is_closed:
            self._fail(f"no response within {self._pool.read_s:g} s")

    def _fail(self, reason: str) -> None:
        requester = self._requester
        self.close()
        if requester is not None:
            requester.on_failure(reason)

    def close(self) -> None:
        """Close at once, without notifying the requester."""
        if self.is_closed:
            return
        self.is_closed = True
        self._requester = None
        self._rest = b""
        self._read_timeout.cancel()
        self._pool.remove(self)
        self._stop_reading()
        trio.lowlevel.notify_closing(self._socket)
        self._socket.close()


async def connect_to_member(url: str, tls: Tls) -> socket.socket:
    """Connect to a member; `NoResponseError` if it is down, or is not trusted."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    try:  # a member may advertise a bad address
        stream = await trio.open_tcp_stream(host, parts.port or PORTS.get(parts.scheme, 0))
    except (OSError, ValueError) as error:
        raise connection_error(error) from error
    # The poller needs a standard socket, so take the descriptor away from trio.
    plain = socket.socket(fileno=stream.socket.detach())
    plain.setblocking(False)
    if parts.scheme != "https":
        return plain
    return await _start_tls(plain, host, tls)


async def _start_tls(plain: socket.socket, host: str, tls: Tls) -> SecuredSocket:
    """Perform the TLS handshake, closing the socket if that fails or is cancelled."""
    try:
        secured = SecuredSocket(plain, client_context(tls.files), host)
    except (OSError, ValueError) as error:
        plain.close()
        raise NoResponseError(f"TLS handshake failed: {handshake_failure_reason(error)}") from error
    try:
        await secured.run_handshake()
        tls.check_names(secured.certificate())
    except (OSError, UntrustedCertificateError) as error:
        secured.close()
        raise NoResponseError(f"TLS handshake failed: {handshake_failure_reason(error)}") from error
    except BaseException:
        secured.close()
        raise
    return secured
