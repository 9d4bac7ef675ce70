"""The HTTP client: requests of a member to other members.

    async with HttpClient(timeout_s=5) as client:
        response = await client.request("http://10.0.0.2:2380", "GET", "/version")
        async with client.opened("http://10.0.0.2:2380", path, headers) as (head, connection):
            piece = await connection.piece()

A request is one round trip, on a connection that is kept for the next one. A stream has a
connection of its own, which ends with it.

Every wait has a limit, and every failure on the way is one error, `NoAnswer`, with a sentence:
callers must expect that other machines are down. A large body may take any time, but it must not
stand still for too long.

Source: RFC 9112.

Left out: redirects, cookies, compression. Members need none of them.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass
from functools import partial
from typing import Self
from urllib.parse import urlsplit

import httptools
import trio

from learnetcd.etcd.api.http import HttpResponse
from learnetcd.resource_limits import what_ran_out
from learnetcd.server.http.forward_proxy import ForwardProxy, NotPassedOn
from learnetcd.server.http.response_reader import AnswerReader
from learnetcd.server.secure.credentials import Credentials
from learnetcd.server.secure.tls import NotTrusted, Tls, client_context
from learnetcd.server.secure.tls_errors import why

READ_BYTES = 1 << 16
SENT_BYTES = 1 << 16
"""A body is sent in pieces of this size; each one that is taken shows progress."""
PORTS = {"http": 80, "https": 443}
MOST_IDLE = 4
"""Connections to one server that are kept for the next request."""
CONNECTING = 0.9
"""The share of the timeout that connecting may take."""


NOTHING_SHOWN = Credentials()

Stream = trio.SocketStream | trio.SSLStream[trio.SocketStream]


class NoAnswer(Exception):
    """There was no usable answer; the sentence says why."""


class NotAsked(NoAnswer):
    """No connection came about, so the server has not seen the request."""


class NotBelieved(NotAsked):
    """The TLS handshake has failed: one side does not trust the other."""


class OutOfFiles(NotAsked):
    """This process may open no more connections."""


@dataclass(frozen=True, slots=True)
class StreamedBody:
    """A request body that is produced while it is sent, and is never in memory as a whole."""

    size: int
    next_piece: Callable[[], Awaitable[bytes]]
    """Returns b"" after the last piece."""

    def __len__(self) -> int:
        return self.size


class ClientConnection:
    """One connection to one server, and the answer that is being read."""

    def __init__(
        self, stream: Stream, host: str, origin: str = "", always: Mapping[str, str] | None = None
    ) -> None:
        """Use a stream. A proxy needs the `origin` with each path, and the headers of `always`."""
        self._stream = stream
        self._socket = (
            stream.socket
            if isinstance(stream, trio.SocketStream)
            else stream.transport_stream.socket
        )
        self._origin = origin
        self._always = {"host": host, **(always or {})}
        self._answer: AnswerReader

    async def ask(
        self,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        moved: Callable[[], None] = lambda: None,
    ) -> HttpResponse:
        """Send a request, and wait for the head of the answer; `piece` gives the rest.

        `moved` is called after each piece of the request that was taken.
        """
        self._answer = AnswerReader(method)
        lines = [f"{method} {self._origin}{path} HTTP/1.1"]
        lines += [f"{name}: {value}" for name, value in {**self._always, **headers}.items()]
        if body or method not in {"GET", "HEAD"}:
            lines.append(f"Content-Length: {len(body)}")
        head = "\r\n".join(lines) + "\r\n\r\n"
        first = b"" if isinstance(body, StreamedBody) else body
        with errors_as_no_answer():
            await self._stream.send_all(head.encode("latin-1") + first[:SENT_BYTES])
            moved()
            await self._send(memoryview(first)[SENT_BYTES:], moved)
            while isinstance(body, StreamedBody) and (piece := await body.next_piece()):
                await self._send(memoryview(piece), moved)
        while not self._answer.has_head:
            await self._read_more()
        return HttpResponse(self._answer.status, self._answer.headers)

    async def _send(self, data: memoryview, moved: Callable[[], None]) -> None:
        for begin in range(0, len(data), SENT_BYTES):
            await self._stream.send_all(data[begin : begin + SENT_BYTES])
            moved()

    async def piece(self) -> bytes:
        """The next piece of the body, as soon as it is there; b"" after the last one."""
        while not (piece := self._answer.taken()) and not self._answer.is_complete:
            await self._read_more()
        return piece

    async def whole_body(self) -> bytes:
        """The whole body."""
        pieces = []
        while piece := await self.piece():
            pieces.append(piece)
        return b"".join(pieces)

    async def _read_more(self) -> None:
        with errors_as_no_answer():
            data = await self._stream.receive_some(READ_BYTES)
            if not data and not (self._answer.has_head and self._answer.end()):
                raise NoAnswer("the connection was closed before the answer was complete")
            if data:
                self._answer.feed(data)

    @property
    def may_go_on(self) -> bool:
        """Whether the connection can take another request."""
        return self._answer.is_complete and self._answer.keeps_alive

    @property
    def is_quiet(self) -> bool:
        """Whether nothing has arrived unasked, such as the end of the connection."""
        return not self._socket.is_readable()

    def close(self) -> None:
        """Close at once."""
        self._socket.close()


class HttpClient:
    """Sends requests, and keeps connections for the next ones."""

    def __init__(
        self,
        timeout_s: float,
        routes: Sequence[tuple[str, str]] = (),
        tls: Tls | None = None,
        proxy: ForwardProxy | None = None,
        shown: Credentials = NOTHING_SHOWN,
    ) -> None:
        """Requests fail after `timeout_s`. `routes` maps a URL to the address to connect to.

        `proxy`: the HTTP proxy for all requests, if there is one. `shown`: our credentials, and the
        authority that we trust at https; members pass a `tls` instead.
        """
        self.timeout_s = timeout_s
        self._routes = dict(routes)
        self._tls = tls or Tls(shown.files)
        self._proxy = proxy
        self._headers = shown.headers
        self._idle: dict[str, list[ClientConnection]] = {}

    async def __aenter__(self) -> Self:
        """Send requests inside the block."""
        return self

    async def __aexit__(self, *_: object) -> None:
        """Close the kept connections."""
        self.close()

    def close(self) -> None:
        """Close the kept connections."""
        for connections in self._idle.values():
            for connection in connections:
                connection.close()

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes | StreamedBody = b"",
        still_s: float = 0,
    ) -> HttpResponse:
        """Send a request, and read the whole answer; `NoAnswer` if there is none.

        `still_s`: for a large body, how long the server may take for its next piece, and then for
        the answer.
        """
        with within(self.timeout_s) as limit:
            connection = self._kept(url) or await self._connect(url)
            all_headers = {**self._headers, **(headers or {})}
            moved = partial(move, limit, still_s)
            return await self._ask(url, connection, method, path, all_headers, body, moved)

    def _kept(self, url: str) -> ClientConnection | None:
        """A kept connection that the server has not closed.

        If the server closes it just now, there is no answer, and the request may have arrived. We
        must not send it again: a write that was forwarded to the leader could be done twice.
        """
        idle = self._idle.get(url, [])
        while idle:
            connection = idle.pop()
            if connection.is_quiet:
                return connection
            connection.close()
        return None

    async def _connect(self, url: str) -> ClientConnection:
        """Connect; `NotAsked` if that takes nearly the whole timeout: no request was sent then."""
        limit_s = self.timeout_s * CONNECTING
        try:
            with trio.fail_after(limit_s):
                return await connected(url, self._routes.get(url, url), self._tls, self._proxy)
        except trio.TooSlowError:
            raise NotAsked(f"no connection within {limit_s:g} s") from None

    async def _ask(
        self,
        url: str,
        connection: ClientConnection,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody,
        moved: Callable[[], None],
    ) -> HttpResponse:
        try:
            head = await connection.ask(method, path, headers, body, moved)
            whole = await connection.whole_body()
        except BaseException:
            connection.close()
            raise
        self._keep(url, connection)
        return HttpResponse(head.status, head.headers, whole)

    def _keep(self, url: str, connection: ClientConnection) -> None:
        """Keep a connection for the next request, if it can take one."""
        idle = self._idle.setdefault(url, [])
        if connection.may_go_on and len(idle) < MOST_IDLE:
            idle.append(connection)
        else:
            connection.close()

    async def begin(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        still_s: float = 0,
    ) -> tuple[HttpResponse, ClientConnection]:
        """Begin a stream: the head of the answer, and the connection from which to read the body.

        The caller closes the connection. `still_s`: how long the head may take, for a server that
        sends it with the first event.
        """
        with within(self.timeout_s) as limit:
            connection = await self._connect(url)
            try:
                all_headers = {**self._headers, **headers}
                moved = partial(move, limit, still_s)
                return await connection.ask(method, path, all_headers, body, moved), connection
            except BaseException:
                connection.close()
                raise

    @asynccontextmanager
    async def opened(
        self, url: str, path: str, headers: Mapping[str, str], still_s: float = 0
    ) -> AsyncIterator[tuple[HttpResponse, ClientConnection]]:
        """Begin a stream, and close its connection after the block."""
        head, connection = await self.begin(url, "GET", path, headers, still_s=still_s)
        try:
            yield head, connection
        finally:
            connection.close()


async def connected(
    url: str, way: str, tls: Tls, proxy: ForwardProxy | None = None
) -> ClientConnection:
    """Connect to the server of `url`, at the address `way`."""
    try:
        parts = urlsplit(way)
        there = parts.hostname or "", parts.port or PORTS.get(parts.scheme, 0)
        host, port = (proxy.host, proxy.port) if proxy else there
        plain = await trio.open_tcp_stream(host, port)
    except (OSError, ValueError) as error:  # another member may advertise a bad address
        raise not_connected(error) from error
    if parts.scheme != "https":
        origin, always = (f"http://{parts.netloc}", proxy.headers) if proxy else ("", None)
        return ClientConnection(plain, parts.netloc, origin, always)
    try:
        if proxy:
            await proxy.connect_through(plain, *there)
        # Even on another way, the certificate must be that of the host in `url`.
        host = urlsplit(url).hostname or ""
        secured = trio.SSLStream(
            plain, client_context(tls.files), server_hostname=host, https_compatible=True
        )
        await secured.do_handshake()
        tls.check_names(secured.getpeercert() or {})
    except NotPassedOn as error:
        plain.socket.close()
        raise NotAsked(str(error)) from error
    except (OSError, ValueError, trio.BrokenResourceError, NotTrusted) as error:
        plain.socket.close()
        raise NotBelieved(f"no handshake: {why(error.__cause__ or error)}") from error
    except BaseException:
        plain.socket.close()
        raise
    return ClientConnection(secured, parts.netloc)


def not_connected(error: OSError | ValueError) -> NotAsked:
    """The error of a connection that failed; trio keeps the causes in a group."""
    lack = what_ran_out(error) or what_ran_out(error.__cause__ or error)
    return OutOfFiles(lack.rstrip(".")) if lack else NotAsked(str(error))


@contextmanager
def within(seconds: float) -> Iterator[trio.CancelScope]:
    """Fail after this time, unless `move` extends it."""
    try:
        with trio.fail_after(seconds) as limit:
            yield limit
    except trio.TooSlowError:
        raise NoAnswer(f"no answer within {seconds:g} s") from None


def move(limit: trio.CancelScope, seconds: float) -> None:
    """After progress: allow at least so many seconds from now on."""
    limit.deadline = max(limit.deadline, trio.current_time() + seconds)


@contextmanager
def errors_as_no_answer() -> Iterator[None]:
    """Turn every failure of a connection into a `NoAnswer`."""
    try:
        yield
    except (OSError, trio.BrokenResourceError, trio.ClosedResourceError) as error:
        why = str(error) or str(error.__cause__ or "") or type(error).__name__
        raise NoAnswer(why) from error
    except httptools.HttpParserError as error:
        raise NoAnswer(f"the answer is not HTTP: {error}") from error
