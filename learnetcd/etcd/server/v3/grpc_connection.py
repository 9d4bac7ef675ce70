"""An HTTP/2 connection, which multiplexes many concurrent gRPC calls.

    bytes ---> Http2 ---> call 1 ---> its handler, a task ---> responses --+
                     ---> call 3 ---> its handler ...                      |
    bytes <--- Http2 <-----------------------------------------------------+

`Http2` implements the protocol, turning received bytes into events and our responses into bytes.
This module dispatches each call to its handler, and any other request to an `HttpStream`.

A response waits for both the client's flow control window and the socket, so a client that does not
read costs us at most one buffered chunk. Responses that wait take turns.

Differs: a frame that violates HTTP/2 gets the error that RFC 9113 specifies. etcd ignores some such
frames, and silently closes the connection after others.

Source: RFC 9113; gRPC over HTTP2; grpc-go internal/transport/http2_server.go.

Read next: `etcd.server.v3.handlers`.
"""

import socket
import time
from collections.abc import Iterator
from functools import partial

import trio

from learnetcd.etcd.api_v3.header_blocks import MAX_HEADERS_SIZE
from learnetcd.etcd.api_v3.headers import Headers, is_grpc, timeout_s
from learnetcd.etcd.api_v3.http2 import Http2
from learnetcd.etcd.api_v3.http2_frames import (
    ENHANCE_YOUR_CALM,
    MAX_PAYLOAD,
    PROTOCOL_ERROR,
    REFUSED_STREAM,
    ProtocolError,
)
from learnetcd.etcd.api_v3.http2_streams import (
    DataReceived,
    Http2Event,
    PingReceived,
    StreamOpened,
    StreamReset,
    WindowChanged,
)
from learnetcd.etcd.api_v3.services import METHODS, unknown_method_status
from learnetcd.etcd.server.http.buffered_socket import BufferedSocket
from learnetcd.etcd.server.http.connection import HEADER_TIMEOUT_S, LINGER_S, WRITE_TIMEOUT_S
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.pacing import yield_if_slice_expired
from learnetcd.etcd.server.v3.call import Handler
from learnetcd.etcd.server.v3.grpc_call import GrpcCall
from learnetcd.etcd.server.v3.http_stream import HttpStream
from learnetcd.etcd.server.v3.keepalive import PingCount
from learnetcd.etcd.server.v3.service import Service, run_handler
from learnetcd.etcd.server.v3.window_waiters import WindowWaiters
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status

CHUNK_BYTES = 1 << 16
"""The most bytes that a response sends before other tasks get their turn."""
MAX_NEW_STREAMS = 256
"""How many streams a client may open before others get their turn. One read can hold thousands."""
MAX_UNSENT_BYTES = 1 << 20
"""More than this accumulates only if a client keeps sending and never reads."""
METADATA_TOO_LARGE = Status(
    Code.RESOURCE_EXHAUSTED, f"grpc: received metadata larger than max ({MAX_HEADERS_SIZE} bytes)"
)


class GrpcConnection:
    """One client of the server."""

    def __init__(
        self, service: Service, server: HttpServer, connected: socket.socket, certificate_name: str
    ) -> None:
        """Serve the client of a non-blocking socket."""
        self._service = service
        self._server = server
        self.certificate_name = certificate_name
        self.workers = server.slow_workers
        self.cancellations = server.cancellations
        self._http2 = Http2()
        self.calls: dict[int, GrpcCall] = {}
        """Keyed by stream ID."""
        self._requests: dict[int, HttpStream] = {}
        """The streams that are not gRPC calls."""
        self.waiting_since = server.now
        """When we last heard from the client, or started waiting for it to read."""
        self._is_pinged = False
        """Whether we have pinged the client, and heard nothing from it since."""
        self._pings = PingCount(service.keepalive)
        self._window_waiters = WindowWaiters(self._http2)
        self._written = 0
        """Bytes of responses written since the last `flush`."""
        self.is_closing = False
        """Whether we have sent our last frame."""
        self.is_closed = False
        self.transport = BufferedSocket(server, connected, self.receive, self.close)

    # -- reading ------------------------------------------------------------------------------

    def receive(self, data: bytes) -> None:
        """Process bytes from the client; b"" if it has closed its side."""
        if not data:
            self.close()
        if self.is_closing:
            return
        self.waiting_since = self._server.now
        self._is_pinged = False
        self._process(self._http2.receive(data))

    def _process(self, events: Iterator[Http2Event]) -> None:
        new_streams = 0
        try:
            for event in events:
                self._on_event(event)
                if self.is_closing:
                    break
                if isinstance(event, StreamOpened):
                    new_streams += 1
                if new_streams == MAX_NEW_STREAMS:
                    self.transport.pause_reading()
                    self._server.nursery.start_soon(self._process_later, events)
                    break
        except ProtocolError as error:
            self._abort(error)
        except Exception as error:
            self._server.on_failure("", error)  # no path: the bug is not in one request
            self.close()
        else:
            self.flush()

    async def _process_later(self, events: Iterator[Http2Event]) -> None:
        await yield_if_slice_expired()
        if not self.is_closed:
            self.transport.resume_reading()
        if not self.is_closing:
            self._process(events)

    def _on_event(self, event: Http2Event) -> None:
        match event:
            case StreamOpened():
                self._begin(event)
            case DataReceived() if event.stream_id in self.calls:
                self.calls[event.stream_id].receive(event)
            case DataReceived():
                self._requests[event.stream_id].receive(event)
            case StreamReset() if event.stream_id in self.calls:
                self.calls[event.stream_id].end_soon()
            case StreamReset():
                self._requests[event.stream_id].close()
            case WindowChanged():
                self._window_waiters.on_window_changed(event.stream_id)
            case PingReceived():
                if self._pings.exceeds_limit(trio.current_time(), has_calls=self._is_busy):
                    raise ProtocolError(ENHANCE_YOUR_CALM, "too_many_pings")

    @property
    def _is_busy(self) -> bool:
        return bool(self.calls or self._requests)

    def acknowledge(self, stream_id: int, received: int, missing: int) -> None:
        """Credit received bytes back to a stream's window, and open it for the missing ones."""
        if (received or missing) and not self.is_closing:
            self._http2.release(stream_id, received)
            self._http2.widen_window(stream_id, missing)
            self.flush()

    # -- calls --------------------------------------------------------------------------------

    def _begin(self, opened: StreamOpened) -> None:
        """Start a call, or reject it."""
        stream_id = opened.stream_id
        headers = opened.headers
        path = headers.get(":path", "")
        seconds = timeout_s(headers)
        try:
            if not is_grpc(headers):
                self._begin_request(opened)
            elif opened.is_too_large:
                raise RpcError(METADATA_TOO_LARGE)
            elif seconds is None:  # the timeout header is malformed
                self._http2.reset(stream_id, PROTOCOL_ERROR)
            elif path not in self._service.handlers:
                raise RpcError(unknown_method_status(path))
            elif self._server.is_stopping:
                raise RpcError(errors.STOPPED)
            else:
                self._start_handler(opened, path, seconds)
        except RpcError as error:
            self._finish(stream_id, error.status)

    def _start_handler(self, opened: StreamOpened, path: str, seconds: float) -> None:
        service = self._service
        stream_id = opened.stream_id
        headers = opened.headers
        method = METHODS[path]
        counts = service.counts[path]
        call = GrpcCall(self, stream_id, method, headers, service.max_message_bytes, counts)
        call.has_client_finished = opened.is_last
        job = partial(self._respond, call, service.handlers[path])
        call.scope = self._server.tasks.start_soon(job, seconds)
        self.calls[stream_id] = call

    async def _respond(self, call: GrpcCall, handler: Handler) -> None:
        """Run a call's handler until it finishes, the client leaves or the deadline passes."""
        status = None
        began = time.perf_counter()
        call.counts.started += 1
        try:
            status = await run_handler(call.method.path, self._handle(call, handler))
        finally:  # the call may also be cancelled a moment after the handler was done
            if call.scope.cancel_called:
                status = call.ended_by
            call.counts.record_end(status, time.perf_counter() - began)
            del self.calls[call.stream_id]
            self._finish(call.stream_id, status or errors.STOPPED)
            self.flush()
            self._end_if_idle()

    async def _handle(self, call: GrpcCall, handler: Handler) -> None:
        response = await handler(call)
        if response is not None:
            await call.write(response)

    def _finish(self, stream_id: int, status: Status) -> None:
        if not self.is_closing:
            self._http2.finish(stream_id, status)
            self._pings.reset_strikes()

    # -- plain HTTP requests ------------------------------------------------------------------

    def _begin_request(self, opened: StreamOpened) -> None:
        if opened.headers.get(":path") in METHODS:  # a gRPC call with the wrong content type
            self._http2.reset(opened.stream_id, PROTOCOL_ERROR)
        elif self._server.is_stopping:
            self._http2.reset(opened.stream_id, REFUSED_STREAM)
        else:
            request = self._requests[opened.stream_id] = HttpStream(self, self._server, opened)
            self._server.nursery.start_soon(request.run)

    async def write_headers(self, stream_id: int, headers: Headers) -> None:
        """Write the headers of a response, as soon as the socket allows."""
        if self._written >= CHUNK_BYTES:
            self.flush()
        while self.transport.unsent_bytes:
            await self.transport.drain()
        await trio.lowlevel.checkpoint_if_cancelled()  # a request that was reset has no stream
        self._http2.send_headers(stream_id, headers)
        self._written += sum(len(value) for _, value in headers)
        self._pings.reset_strikes()

    def end_stream(self, stream_id: int) -> None:
        """Mark the end of a response."""
        self._http2.end_stream(stream_id)

    def reset(self, stream_id: int, code: int) -> None:
        """Abort a response, unless it has ended."""
        if not self.is_closing:
            self._http2.reset(stream_id, code)

    def remove_request(self, stream_id: int) -> None:
        """Remove a request whose task has ended, and send its last frames."""
        del self._requests[stream_id]
        self.flush()
        self._end_if_idle()

    # -- sending ------------------------------------------------------------------------------

    async def write(self, stream_id: int, data: bytes) -> None:
        """Write part of a response, as flow control and the socket allow.

        The data is sent by the next `flush`, so that a short response and its trailers go out
        together.
        """
        at = 0
        try:
            while at < len(data):
                await trio.lowlevel.checkpoint_if_cancelled()
                if self.is_closing or not self._http2.has_stream(stream_id):
                    self._window_waiters.wake_next()
                    await trio.sleep_forever()  # the client has left, and `end_soon` cancels us
                if self.transport.unsent_bytes:
                    await self.transport.drain()
                    continue
                size = self._http2.send_data(stream_id, data[at : at + MAX_PAYLOAD])
                if size == 0:  # a flow control window is closed
                    self.flush()
                    await self._window_waiters.wait(stream_id)
                    continue
                at += size
                self._written += size
                self._pings.reset_strikes()
                if self._written >= CHUNK_BYTES:
                    self.flush()
                    self._window_waiters.wake_next()
                    await trio.lowlevel.cancel_shielded_checkpoint()  # other tasks get their turn
        finally:
            self._window_waiters.wake_next()

    def flush(self) -> None:
        """Send the frames that have been written."""
        self._written = 0
        self.transport.write(self._http2.data_to_send())
        if self.transport.unsent_bytes > MAX_UNSENT_BYTES:
            self.close()

    # -- the end ------------------------------------------------------------------------------

    @property
    def timeout_s(self) -> float:
        """How long the client may keep us waiting now."""
        if self.is_closing:
            return WRITE_TIMEOUT_S if self.transport.unsent_bytes else LINGER_S
        if self._has_incomplete_frame:
            return HEADER_TIMEOUT_S
        rules = self._service.keepalive
        return rules.timeout_s if self._is_pinged else rules.interval_s

    @property
    def _has_incomplete_frame(self) -> bool:
        """Whether the client has left something unfinished that prevents any other frame."""
        return not self._http2.has_settings or self._http2.is_header_block_open

    def on_timeout(self) -> None:
        """Handle a silent client: ping it, or close the connection."""
        if self.is_closing or self._is_pinged or self._has_incomplete_frame:
            self.close()
        else:
            self._is_pinged = True
            self.waiting_since = self._server.now
            self._http2.ping()
            self.flush()

    def stop(self) -> None:
        """Stop accepting calls, and end the streaming ones."""
        if self.is_closing:
            return
        self._http2.go_away()
        self.flush()
        for call in self.calls.values():
            if call.method.streaming:
                call.end(errors.STOPPED)
        for request in self._requests.values():
            request.stop()
        self._end_if_idle()

    def give_up(self) -> None:
        """End all calls: the server stops."""
        for call in self.calls.values():
            call.end(errors.STOPPED)
        for request in self._requests.values():
            request.give_up()

    def _abandon_streams(self) -> None:
        for call in self.calls.values():
            call.end_soon()
        for request in self._requests.values():
            request.close()

    def _end_if_idle(self) -> None:
        if self._server.is_stopping and not self._is_busy:
            self._end()

    def _abort(self, error: ProtocolError) -> None:
        """Tell the client what it did wrong, cancel all calls and end the connection."""
        self._http2.go_away(error.code, str(error))
        self.flush()
        self._end()
        self._abandon_streams()

    def _end(self) -> None:
        """Close our side of the connection once everything has been sent."""
        self.is_closing = True
        self.waiting_since = self._server.now
        self.transport.shut_down()

    def close(self) -> None:
        """Close immediately, discarding any unsent data."""
        if self.is_closed:
            return
        self.is_closed = self.is_closing = True
        self._server.remove_connection(self)
        self._abandon_streams()
        self.transport.close()
