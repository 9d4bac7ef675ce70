"""An HTTP/2 connection, which multiplexes many concurrent gRPC calls.

    bytes ---> h2 ---> call 1 ---> its handler, a task ---> answers --+
                  ---> call 3 ---> its handler ...                    |
    bytes <--- h2 <---------------------------------------------------+

The `h2` library implements the protocol, turning received bytes into events and our responses into
bytes (`http2`). This module dispatches each call to its handler.

A response waits for both the client's flow control window and the socket, so a client that does not
read costs us at most one buffered chunk.

Differs: only gRPC is served over HTTP/2. With TLS, etcd serves all its endpoints there too; we use
HTTP/1.1 with clients that support both protocols.

Differs: if too many pings arrive at once, we acknowledge all of them before closing the connection.
etcd acknowledges only those up to the one that exceeded the limit.

Differs: a frame that violates HTTP/2 gets the error that RFC 9113 specifies. etcd ignores some such
frames, and silently closes the connection after others.

Source: RFC 9113; gRPC over HTTP2; grpc-go internal/transport/http2_server.go.
"""

from __future__ import annotations

import socket
from contextlib import suppress
from functools import partial

import trio
from h2.errors import ErrorCodes
from h2.events import (
    DataReceived,
    Event,
    PingReceived,
    RemoteSettingsChanged,
    RequestReceived,
    StreamEnded,
    StreamReset,
    WindowUpdated,
)
from h2.exceptions import ProtocolError

from learnetcd.core.wire.rpcpb import errors
from learnetcd.core.wire.rpcpb.errors import Refused, Status
from learnetcd.etcd.v3.headers import as_text, is_grpc, timeout_s
from learnetcd.etcd.v3.services import METHODS, unknown
from learnetcd.server.http.buffered_socket import BufferedSocket
from learnetcd.server.http.connection import HEAD_S, LINGER_S, TAKING_S
from learnetcd.server.http.server import HttpServer
from learnetcd.server.v3.call import Handler, status_of
from learnetcd.server.v3.grpc_call import GrpcCall
from learnetcd.server.v3.http2 import Http2
from learnetcd.server.v3.keepalive import PingCount
from learnetcd.server.v3.service import Service

PIECE = 1 << 16
"""The most bytes sent at a time, even if the client allows larger frames."""
MOST_UNSENT = 1 << 20
"""More than this accumulates only if a client keeps sending and never reads."""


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
        self._h2 = Http2()
        self.calls: dict[int, GrpcCall] = {}
        """Keyed by stream ID."""
        self.since = server.now
        """When we last heard from the client, or started waiting for it to read."""
        self._has_greeted = False
        """Whether the client's initial SETTINGS frame has arrived."""
        self._is_pinged = False
        self._pings = PingCount(service.keepalive)
        self._room = trio.lowlevel.ParkingLot()
        """Calls that wait for the client's window."""
        self._written = 0
        """Bytes given to h2 since the last `flush`."""
        self.ends = False
        """Whether we have sent our last frame."""
        self.is_closed = False
        self.transport = BufferedSocket(server, connected, self.take, self.close)

    # -- reading ------------------------------------------------------------------------------

    def take(self, data: bytes) -> None:
        """Process bytes from the client; b"" if it has closed its side."""
        if not data:
            self.close()
        if self.ends:
            return  # it is late
        self.since = self._server.now
        self._is_pinged = False
        try:
            for event in self._h2.receive_data(data):
                if not self.ends:  # by an event before this one
                    self._happened(event)
        except ProtocolError:
            self._break_off()  # h2 has already queued the error
        except Exception as error:
            self._server.on_failure("", error)
            self.close()
        else:
            self.flush()

    def _happened(self, event: Event) -> None:
        match event:
            case RequestReceived():
                headers = as_text(event.headers)
                self._begin(event.stream_id, headers, is_whole=event.stream_ended is not None)
            case DataReceived():
                size = event.flow_controlled_length
                if (call := self.calls.get(event.stream_id)) is not None:
                    call.take(event.data, size)
                else:
                    self.acknowledge(event.stream_id, size)
            case StreamEnded():
                if (call := self.calls.get(event.stream_id)) is not None:
                    call.finish_requests()
            case StreamReset():
                if (call := self.calls.get(event.stream_id or 0)) is not None:
                    call.end()
            case WindowUpdated():
                self._room.unpark_all()
            case RemoteSettingsChanged():
                self._has_greeted = True
                self._room.unpark_all()
            case PingReceived():  # h2 has already acknowledged it
                if self._pings.is_one_too_many(trio.current_time(), has_calls=bool(self.calls)):
                    self._h2.close_connection(ErrorCodes.ENHANCE_YOUR_CALM, b"too_many_pings")
                    self._break_off()

    def acknowledge(self, stream_id: int, size: int) -> None:
        """Credit `size` bytes back to the client's window."""
        if not self.ends:
            self._h2.acknowledge_received_data(size, stream_id)
            self.flush()

    def expect(self, stream_id: int, size: int) -> None:
        """Let the client send the remaining bytes of a message all at once."""
        if size and not self.ends:
            self._h2.widen_window(stream_id, size)
            self.flush()

    # -- calls --------------------------------------------------------------------------------

    def _begin(self, stream_id: int, headers: dict[str, str], *, is_whole: bool) -> None:
        """Start a call's handler. `is_whole` means that the client has finished sending."""
        path, seconds = headers.get(":path", ""), timeout_s(headers)
        try:
            if seconds is None or not is_grpc(headers):
                with suppress(ProtocolError):  # the client may have left it already
                    self._h2.reset_stream(stream_id, ErrorCodes.PROTOCOL_ERROR)
            elif path not in self._service.handlers:
                raise Refused(unknown(path))
            elif self._server.is_stopping:
                raise Refused(errors.STOPPED)
            else:
                service = self._service
                method, counts = METHODS[path], service.counts[path]
                call = GrpcCall(self, stream_id, method, headers, service.largest_message, counts)
                job = partial(self._answer, call, service.handlers[path])
                call.scope = self._server.tasks.start_soon(job, seconds)
                self.calls[stream_id] = call
        except Refused as refused:
            self._finish(stream_id, refused.status, is_whole=is_whole)

    async def _answer(self, call: GrpcCall, handler: Handler) -> None:
        """Run a call's handler until it finishes, the client leaves or the deadline passes."""
        status = None
        began = trio.current_time()
        call.counts.started += 1
        try:
            status = await status_of(call.method.path, self._handle(call, handler))
        finally:  # the call may also be cancelled a moment after the handler was done
            if call.scope.cancel_called:
                status = call.ended_by
            call.counts.note_end(status, trio.current_time() - began)
            self._conclude(call, status)

    async def _handle(self, call: GrpcCall, handler: Handler) -> None:
        answer = await handler(call)
        if answer is not None:
            await call.write(answer)

    def _conclude(self, call: GrpcCall, status: Status | None) -> None:
        """Remove a call, sending its status to the client if there is one."""
        del self.calls[call.stream_id]
        if status is not None:
            self._finish(
                call.stream_id,
                status,
                has_begun=call.has_begun,
                is_whole=call.has_client_finished,
            )
        call.acknowledge()
        self.flush()
        self._end_if_idle()

    def _finish(
        self, stream_id: int, status: Status, *, has_begun: bool = False, is_whole: bool
    ) -> None:
        """Send a call's status, and reset the stream if the client is still sending."""
        if self.ends:
            return
        with suppress(ProtocolError):  # the client may have left it already
            self._h2.end_answer(stream_id, status, has_begun=has_begun)
            self._pings.forgive()
            if not is_whole:
                self._h2.reset_stream(stream_id, ErrorCodes.NO_ERROR)

    def _cancel_calls(self, status: Status | None = None) -> None:
        for call in self.calls.values():
            call.end(status)

    # -- sending ------------------------------------------------------------------------------

    async def write(self, call: GrpcCall, data: bytes) -> None:
        """Write part of a response, as flow control and the socket allow.

        The data is sent by the next `flush`, so that a short response and its trailers go out
        together.
        """
        at = 0
        while at < len(data):
            await trio.lowlevel.checkpoint_if_cancelled()  # h2 writes to no call that has ended
            if self.transport.unsent_bytes:
                await self.transport.drained()
                continue
            if not call.has_begun:
                call.has_begun = True
                self._h2.begin_answer(call.stream_id)
            room = min(self._h2.room(call.stream_id), PIECE)
            if room <= 0:
                self.flush()
                await self._room.park()
                continue
            piece = data[at : at + room]
            self._h2.send_piece(call.stream_id, piece)
            at += len(piece)
            self._written += len(piece)
            self._pings.forgive()
            if self._written >= PIECE:
                self.flush()
                await trio.lowlevel.cancel_shielded_checkpoint()  # other tasks get their turn

    def flush(self) -> None:
        """Send what h2 has written."""
        self._written = 0
        self.transport.write(self._h2.data_to_send())
        if self.transport.unsent_bytes > MOST_UNSENT:
            self.close()

    # -- the end ------------------------------------------------------------------------------

    @property
    def timeout_s(self) -> float:
        """How long the client may keep us waiting now."""
        if self.ends:
            return TAKING_S if self.transport.unsent_bytes else LINGER_S
        if not self._has_greeted:
            return HEAD_S
        rules = self._service.keepalive
        return rules.answer_s if self._is_pinged else rules.silence_s

    def time_is_up(self) -> None:
        """Handle a silent client: ping it, or close the connection."""
        if self.ends or self._is_pinged or not self._has_greeted:
            self.close()
        else:
            self._is_pinged = True
            self.since = self._server.now
            self._h2.ping(bytes(8))
            self.flush()

    def stop(self) -> None:
        """Stop accepting calls, and end the streaming ones."""
        if self.ends:
            return
        self._h2.go_away()
        self.flush()
        for call in self.calls.values():
            if call.method.many:
                call.end(errors.STOPPED)
        self._end_if_idle()

    def give_up(self) -> None:
        """End all calls: the server stops."""
        self._cancel_calls(errors.STOPPED)

    def _end_if_idle(self) -> None:
        if self._server.is_stopping and not self.calls:
            self._end()

    def _break_off(self) -> None:
        """Cancel all calls, send h2's final frames and end the connection."""
        self._cancel_calls()
        self.flush()
        self._end()

    def _end(self) -> None:
        """Close our side of the connection once everything has been sent."""
        self.ends = True
        self.since = self._server.now
        self.transport.shut_down()

    def close(self) -> None:
        """Close immediately, discarding any unsent data."""
        if self.is_closed:
            return
        self.is_closed = self.ends = True
        self._server.forget(self)
        self._cancel_calls()
        self.transport.close()
