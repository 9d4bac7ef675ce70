"""A buffered socket: moves the bytes of one connection without ever blocking.

    poller ---> readable ---> on_data(bytes)             the protocol: HTTP/1.1 or HTTP/2
    socket <--- buffer   <--- write(bytes)

Writes go to a buffer, which is sent at the end of the poller's round. If the socket does not accept
all of it, a task sends the rest. The buffer has no limit of its own: a writer applies backpressure
by looking at `unsent_bytes` or by waiting for `drain`.
"""

import socket
from collections.abc import Callable
from typing import TYPE_CHECKING

import trio

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.server import HttpServer

IP_FAMILIES = (socket.AF_INET, socket.AF_INET6)
READ_BYTES = 1 << 16
SEND_BYTES = 1 << 20
"""The most that one call hands to the socket, so that a large buffer is not copied each time."""


def _ignore(*arguments: object) -> None:
    """The callback for a closed socket."""


def client_address(connected: socket.socket) -> str:
    """The IP address of a client; `@`, as in Go, if it uses a Unix socket."""
    return str(connected.getpeername()[0]) if connected.family in IP_FAMILIES else "@"


class BufferedSocket:
    """One accepted socket and its unsent bytes."""

    def __init__(
        self,
        server: HttpServer,
        connected: socket.socket,
        on_data: Callable[[bytes], None],
        on_lost: Callable[[], None],
        on_drained: Callable[[], None] = _ignore,
    ) -> None:
        """Start reading a non-blocking socket.

        `on_data` gets b"" when the client has closed its side. `on_lost` must call `close`.
        """
        self.raw = connected
        self.unsent_writes = 0
        """Writes since the socket last accepted data. Any remainder counts as one write."""
        self.sent_at = server.now
        """When sending last began or made progress, on the server's clock."""
        self.is_reading = False
        self.at_eof = False
        """Whether the client has closed its side."""
        self._server = server
        self._on_data = on_data
        self._on_lost = on_lost
        self._on_drained = on_drained
        self._unsent = bytearray()
        self._is_sending = False
        """Whether `_send_all` is scheduled, or its task is waiting for the socket."""
        self._drained: trio.Event | None = None
        self._is_shutting_down = False
        """Whether our side is to be closed once everything is sent."""
        self._is_closed = False
        self.resume_reading()

    @property
    def address(self) -> str:
        """The client's address; "" if it is gone already."""
        try:
            return client_address(self.raw)
        except OSError:
            return ""

    # -- reading ------------------------------------------------------------------------------

    def on_readable(self) -> None:
        """Read the bytes that have arrived; called by the poller."""
        if self._is_closed:
            return  # by a call earlier in this round
        try:
            data = self.raw.recv(READ_BYTES)
        except BlockingIOError:
            return
        except OSError:
            self._on_lost()
            return
        self.at_eof = not data
        self._on_data(data)

    def resume_reading(self) -> None:
        """Have the poller call `on_readable`."""
        self.is_reading = True
        self._server.poller.add(self.raw, self.on_readable)

    def pause_reading(self) -> None:
        """Leave incoming bytes in the socket."""
        if self.is_reading:
            self.is_reading = False
            self._server.poller.remove(self.raw)

    # -- sending ------------------------------------------------------------------------------

    @property
    def unsent_bytes(self) -> int:
        """How many bytes the socket has not accepted yet."""
        return len(self._unsent)

    def write(self, data: bytes) -> None:
        """Send this at the end of the round, after everything written before."""
        if self._is_closed or not data:
            return
        self._unsent += data
        self.unsent_writes += 1
        if not self._is_sending:
            self._is_sending = True
            self._server.poller.call_after_round(self._send_all)

    async def drain(self) -> None:
        """Wait until everything is sent, or the socket is closed."""
        if self._unsent:
            if self._drained is None:
                self._drained = trio.Event()
            await self._drained.wait()

    def send_now(self) -> None:
        """Send as much as the socket accepts without waiting."""
        if not self._unsent:
            return
        try:
            sent = self.raw.send(self._unsent[:SEND_BYTES])
        except BlockingIOError:
            return
        except OSError:
            self._on_lost()
            return
        del self._unsent[:sent]
        self.unsent_writes = 1 if self._unsent else 0
        self.sent_at = self._server.now

    def _send_all(self) -> None:
        self.sent_at = self._server.now
        self.send_now()
        if self._unsent:
            self._server.nursery.start_soon(self._send_rest)
        else:
            self._after_sending()

    async def _send_rest(self) -> None:
        while self._unsent:
            try:
                await trio.lowlevel.wait_writable(self.raw)
            except trio.ClosedResourceError:
                return
            self.send_now()
        self._after_sending()

    def _after_sending(self) -> None:
        self._is_sending = False
        self._wake_writers()
        if self._is_shutting_down:
            self.shut_down()
        self._on_drained()

    def _wake_writers(self) -> None:
        if self._drained is not None:
            self._drained.set()
            self._drained = None

    # -- the end ------------------------------------------------------------------------------

    def shut_down(self) -> None:
        """Close our side once everything is sent, and keep reading.

        If we closed the socket with unread bytes in it, the client's machine would drop our last
        bytes, too (RFC 9112 §9.6).
        """
        self._is_shutting_down = True
        if self._unsent or self._is_closed:
            return
        self.sent_at = self._server.now
        try:
            self.raw.shutdown(socket.SHUT_WR)
        except OSError:
            self._on_lost()

    def detach(self) -> socket.socket:
        """Stop using the socket, and return it."""
        self._is_closed = True
        # Break a reference cycle: the callbacks refer to the connection, which refers to us.
        self._on_data = _ignore
        self._on_lost = _ignore
        self._on_drained = _ignore
        self._unsent.clear()
        self.unsent_writes = 0
        self._wake_writers()
        self.pause_reading()
        return self.raw

    def close(self) -> None:
        """Close at once, and drop what is unsent."""
        trio.lowlevel.notify_closing(self.detach())
        self.raw.close()
