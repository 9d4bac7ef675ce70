"""Connection: one HTTP/1.1 client, and its requests in order.

    BufferedSocket ---> reader ---> the handler (see `responder`) ---> writer ---> BufferedSocket

A connection is a state machine (`TRANSITIONS`) with no task of its own: the poller calls it when
bytes arrive, and the member driver when a response is ready. For the same server in plain trio,
with a task for each client, read `learnetcd.tiny.server` first.

It reads even during a request, so it notices a disconnect immediately. A client that starts with
HTTP/2's preface, as every gRPC client does, is handed over to `server.v3.grpc_connection`.

**One request at a time.** A client may send several requests without waiting (*pipelining*).
Because each may depend on the previous one, it starts only after the previous response has been
sent. This also prevents a client that never reads from exhausting our memory. A long pipeline
is served in time slices, so that it cannot delay heartbeats and other clients.

Source: Go's net/http server.go (one goroutine reads ahead while another responds).
"""

import socket
import time
from enum import IntEnum, auto
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.server.http import writer
from learnetcd.etcd.server.http.buffered_socket import BufferedSocket
from learnetcd.etcd.server.http.reader import Http2Preface, HttpReader, InvalidHttpError
from learnetcd.etcd.server.http.responder import Responder
from learnetcd.etcd.server.pacing import SLICE_S, yield_if_slice_expired

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.server import HttpServer

READ_AHEAD_BYTES = 1 << 16
"""How much pipelined data is read ahead while a client waits for a response."""

HEADER_TIMEOUT_S = 10
"""The timeout for a request's headers, counted from its first byte."""
BODY_TIMEOUT_S = 300
"""The timeout for the whole body or, if its size is unlimited, for each chunk."""
IDLE_S = 300
"""The idle timeout between requests."""
WRITE_TIMEOUT_S = 60
"""How long a client may go without reading any of a pending response."""
LINGER_S = 1
"""How long to wait for the client to close after the last response."""


class State(IntEnum):
    """What a connection is doing."""

    READING = auto()
    """It waits for a request, or for the rest of one."""
    HANDLING = auto()
    """The handler is running."""
    WAITING = auto()
    """The handler has returned, and the member, a thread or a stream will respond."""
    SENDING = auto()
    """The response is complete, but the socket has not accepted all of it."""
    YIELDING = auto()
    """Pipelined requests wait for the next time slice."""
    CLOSING = auto()
    """The last response is complete, and further requests are dropped."""
    CLOSED = auto()


TRANSITIONS: dict[str, dict[State, State]] = {
    "request parsed": {State.READING: State.HANDLING},
    "response deferred": {State.HANDLING: State.WAITING},
    "responded": {State.HANDLING: State.SENDING, State.WAITING: State.SENDING},
    "all sent": {State.SENDING: State.READING},
    "slice expired": {State.READING: State.YIELDING},
    "slice began": {State.YIELDING: State.READING},
    "no more requests": {state: State.CLOSING for state in State if state is not State.CLOSED},
    "closed": dict.fromkeys(State, State.CLOSED),
}
"""For each thing that can happen, the states before and after. In any other state, it is a bug."""


class Connection(Responder):
    """One client of the server."""

    def __init__(self, server: HttpServer, connected: socket.socket) -> None:
        """Serve the client of a non-blocking socket."""
        super().__init__(server)
        self.reader = HttpReader(server.max_body_bytes)
        self.state = State.READING
        self._active_at = server.now
        self.transport = BufferedSocket(
            server, connected, self._on_data, self.close, self._on_drained
        )

    def _transition(self, cause: str) -> None:
        next_states = TRANSITIONS[cause]
        assert self.state in next_states, f"{cause!r} cannot happen in state {self.state.name}"
        self.state = next_states[self.state]

    # -- reading requests ---------------------------------------------------------------------

    def _on_data(self, data: bytes) -> None:
        if data and self.state is not State.CLOSING:
            self._receive(data)
        is_far_ahead = self.reader.size > READ_AHEAD_BYTES and not self._is_idle
        if is_far_ahead or not data:  # a client may close its side and still read, as `nc` does
            self.transport.pause_reading()
            self._resume_or_close()

    def _receive(self, data: bytes) -> None:
        # A body of unlimited size may take any time, as long as it makes progress.
        is_unlimited = self._server.max_body_bytes is None and self.reader.has_head
        if self.reader.is_between_requests or is_unlimited:
            self._active_at = self._server.now
        self.reader.feed(data)
        self._process_requests()

    def _process_requests(self) -> None:
        """Process buffered requests for as long as each one completes immediately."""
        slice_ends_at = time.perf_counter() + SLICE_S
        try:
            while not self.reader.is_between_requests and self.state is State.READING:
                if time.perf_counter() > slice_ends_at:
                    self._transition("slice expired")
                    self._server.nursery.start_soon(self._process_requests_later)
                elif (received := self.reader.next()) is not None:
                    self._transition("request parsed")
                    self._start(received)
                    self._after_handler()
                else:
                    if self.reader.waits_for_continue:
                        self._send(writer.CONTINUE)
                    break
        except InvalidHttpError as invalid:
            if isinstance(invalid, Http2Preface) and self._server.connect_http2 is not None:
                self._hand_over()
            else:
                self._reject(invalid)
        except Exception as error:
            self.fail(error)
        if not self.transport.is_reading:
            self._resume_or_close()

    def _after_handler(self) -> None:
        if self.state is State.HANDLING:
            self._transition("response deferred")
        elif self.state is State.SENDING and not self.transport.unsent_writes:
            self._transition("all sent")

    async def _process_requests_later(self) -> None:
        await yield_if_slice_expired()
        if self.state is State.YIELDING:  # or else the connection has begun to close
            self._transition("slice began")
        self._process_requests()

    def _on_drained(self) -> None:
        if self.state is State.SENDING:  # the socket also drains in the middle of a stream
            self._transition("all sent")
        if self.state is State.READING and not self.reader.waits_for_continue:
            self._process_requests()

    def _resume_or_close(self) -> None:
        """Resume reading once all responses are sent, or close if the client has closed its side.

        A watch is never complete, so it ends at once. As in etcd, a client that has closed only its
        side gets the end of the body, which proves that it has missed no event.
        """
        if self._has_begun and self._stream is None and self.transport.at_eof:
            self.stop()
        elif self._is_open_ended or (self._is_idle and self.transport.at_eof):
            self.close()
        elif self._is_idle:
            self.transport.resume_reading()

    @property
    def _is_idle(self) -> bool:
        """Whether we owe the client nothing."""
        return self.state in (State.READING, State.CLOSING) and not self.unsent

    def _hand_over(self) -> None:
        """Pass the socket, and the bytes read from it, to an HTTP/2 connection."""
        connected = self.transport.detach()
        self._server.upgrade(connected, self.certificate_name, self.reader.unparsed_bytes)
        self._leave_server()

    def _reject(self, invalid: InvalidHttpError) -> None:
        self._transition("no more requests")  # first, because sending may call `_on_drained`
        if invalid.response is not None:
            self._send(writer.encode_response(invalid.response, None, keep_alive=False))
        self._end_when_sent()

    # -- responding ---------------------------------------------------------------------------

    def respond(self, response: HttpResponse) -> None:
        """Send a complete response and move on. Do nothing if the client has disconnected."""
        if self.is_closed:
            return
        assert self._received is not None, "a response without a request"
        keep_alive = self._received.keep_alive and not self._server.is_stopping
        self._send(writer.encode_response(response, self._received, keep_alive))
        self._complete(keep_alive)

    def begin(self, response: HttpResponse) -> None:
        """Send the head of a streamed response; `write` and `finish` send the rest."""
        if self.is_closed:
            return
        assert self._received is not None, "a response without a request"
        head = writer.encode_chunked_head(response, self._received, self._stays_open_after_stream())
        self._has_begun = True
        self._send(head)

    def write(self, chunk: bytes) -> None:
        """Send a piece of a streamed response."""
        if self.is_closed:
            return
        assert self._received is not None, "a piece without a request"
        if self._received.allows_chunked_response:
            chunk = writer.encode_chunk(chunk)
        self._send(chunk)

    async def write_large(self, parts: list[bytes]) -> None:
        """Send one large piece of a streamed response, part by part."""
        if self._received is not None and self._received.allows_chunked_response:
            # Frame the parts as one chunk, like `writer.encode_chunk`, without joining them.
            parts = [b"%x\r\n" % sum(map(len, parts)), *parts, b"\r\n"]
        try:
            for part in parts:
                self._send(part)
                await self.drain()
                await yield_if_slice_expired()
        except trio.Cancelled:
            self.close()  # nothing can follow half a chunk
            raise

    def finish(self) -> None:
        """End a streamed response."""
        if self.is_closed:
            return
        assert self._received is not None, "an end without a request"
        keep_alive = self._stays_open_after_stream()
        if self._received.allows_chunked_response:
            self._send(writer.LAST_CHUNK)
        self._complete(keep_alive)

    def _stays_open_after_stream(self) -> bool:
        """Whether another request may follow. Without chunks, only closing can end the body."""
        received = self._received
        assert received is not None, "there is no request"
        return (
            received.allows_chunked_response
            and received.keep_alive
            and not self._server.is_stopping
        )

    @property
    def unsent(self) -> int:
        """The number of writes that the client has not yet accepted."""
        return self.transport.unsent_writes

    def send_now(self) -> None:
        """Do not wait for the end of the poller's round."""
        self.transport.send_now()

    async def drain(self) -> None:
        """Apply backpressure: wait until all data is sent or the client disconnects."""
        await self.transport.drain()

    def _send(self, data: bytes) -> None:
        self.transport.write(data)

    def _complete(self, keep_alive: bool) -> None:
        """The response is written: start the next request, or end."""
        self._received = self._pending = None
        self._has_begun = False
        self._end_stream()
        self._active_at = self._server.now
        if self.is_closed:  # sending the response found that the client had gone
            return
        if not keep_alive:
            self._end_when_sent()
            return
        was_waiting = self.state is State.WAITING  # or else `_process_requests` is our caller
        self._transition("responded")
        if was_waiting and not self.transport.unsent_writes:
            self._on_drained()

    # -- the end ------------------------------------------------------------------------------

    @property
    def waiting_since(self) -> int:
        """When we started waiting for the client to send, read or close."""
        return max(self._active_at, self.transport.sent_at)

    @property
    def timeout_s(self) -> int | None:
        """The current timeout for the client, or None while it is waiting for us."""
        if self.unsent:
            return WRITE_TIMEOUT_S
        if self.state is State.CLOSING:
            return LINGER_S
        if self.state is State.WAITING:
            return None
        if self.reader.is_between_requests:
            return IDLE_S
        return BODY_TIMEOUT_S if self.reader.has_head else HEADER_TIMEOUT_S

    def on_timeout(self) -> None:
        """The client has kept us waiting for too long."""
        self.close()

    def stop(self) -> None:
        """End gracefully."""
        if self.state in (State.HANDLING, State.WAITING):
            super().stop()
        elif self._is_idle and self.reader.is_between_requests:
            self.close()
        elif self.state is not State.CLOSING:
            self._end_when_sent()

    @property
    def address(self) -> str:
        """The client's address; "" if it is gone already."""
        return self.transport.address

    def _end_when_sent(self) -> None:
        if self.is_closed:
            return
        self._transition("no more requests")
        self.transport.shut_down()

    def close(self) -> None:
        """Close at once, even if a response is unsent."""
        if self.is_closed:
            return
        self._leave_server()
        self._cancel_pending()
        self._end_stream()
        self._received = None
        self.transport.close()

    def _leave_server(self) -> None:
        self._transition("closed")
        self.is_closed = True
        self._server.remove_connection(self)
