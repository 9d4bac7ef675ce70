"""A plain HTTP request on an HTTP/2 connection, next to the gRPC calls.

    HEADERS  :method: GET, :path: /health   --->  the same handler as for HTTP/1.1
    HEADERS  :status: 200                   <---
    DATA     {"health":"true"}              <---

A proxy sends all its requests over HTTP/2 once TLS has negotiated it, and so does curl. Each
request has a task, which waits for the body, calls the handler and sends the response. A client
that is too slow with one request loses only that stream.

Differs: plain HTTP requests are served over HTTP/2 even without TLS, where etcd resets them.

Source: RFC 9113, section 8 (HTTP semantics).
"""

import time
from collections import deque
from collections.abc import Mapping
from io import BytesIO
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2.http import MAX_FORM_BYTES, Headers, HttpRequest, HttpResponse
from learnetcd.etcd.api_v3 import http2_frames as frames
from learnetcd.etcd.api_v3.http2_streams import DataReceived, StreamOpened
from learnetcd.etcd.server.http import writer
from learnetcd.etcd.server.http.connection import BODY_TIMEOUT_S, WRITE_TIMEOUT_S
from learnetcd.etcd.server.http.reader import HEADER_LINE, REQUEST_LINE, ReceivedRequest
from learnetcd.etcd.server.http.responder import Responder
from learnetcd.etcd.server.pacing import yield_if_slice_expired

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.server import HttpServer
    from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection

CHUNK_BYTES = 1 << 16
"""The client must accept this many bytes within each `WRITE_TIMEOUT_S`."""
MAX_RESPONSE_HEADERS = 60_000
"""A redirect repeats the request's URL, and clients disconnect if headers exceed 64 KiB."""


def is_well_formed(headers: Mapping[str, str]) -> bool:
    """Whether HTTP/1.1 could carry these headers, as the handlers assume (RFC 9113 §8.2.1)."""
    line = f"{headers.get(':method', '')} {headers.get(':path', '')} HTTP/1.1"
    if REQUEST_LINE.fullmatch(line) is None:
        return False
    return all(
        HEADER_LINE.fullmatch(f"{name.removeprefix(':')}:{value}")
        for name, value in headers.items()
    )


class HttpStream(Responder):
    """One request and its response."""

    def __init__(
        self, connection: GrpcConnection, server: HttpServer, opened: StreamOpened
    ) -> None:
        """Prepare to serve a request. The caller starts `run` in a task."""
        super().__init__(server)
        self.certificate_name = connection.certificate_name
        self._connection = connection
        self._opened = opened
        self._stream_id = opened.stream_id
        self._is_head_request = opened.headers.get(":method") == "HEAD"
        self._body = BytesIO()
        self._max_body_bytes = server.max_body_bytes or MAX_FORM_BYTES
        self._is_body_complete = opened.is_last
        """Whether the body has ended, or has exceeded the limit."""
        self._head: Headers = ()
        """Response headers that are waiting to be sent."""
        self._chunks: deque[bytes] = deque()
        """The unsent part of the response body."""
        self._is_sending = False
        self._is_finished = False
        """Whether the whole response has been written."""
        self._changed = trio.lowlevel.ParkingLot()
        """Where tasks wait until the request or its response makes progress."""
        self._scope = trio.CancelScope()

    async def run(self) -> None:
        """Serve the request until the response is sent or the stream is closed."""
        try:
            with self._scope:
                if self._opened.is_too_large:
                    self.respond(HttpResponse(431, (), b"431 Request Header Fields Too Large"))
                else:
                    await self._handle()
                await self._send_response()
        except trio.TooSlowError:
            self._abort(frames.CANCEL)
        except Exception as error:
            self._server.on_failure(self._path, error)
        finally:
            self.close()
            self._connection.remove_request(self._stream_id)

    # -- the request --------------------------------------------------------------------------

    def receive(self, received: DataReceived) -> None:
        """Buffer part of the body. As in HTTP/1.1, an oversized body is cut off."""
        if not self._is_body_complete:
            self._body.write(received.data)
            self._is_body_complete = received.is_last or self._body.tell() > self._max_body_bytes
            self._changed.unpark_all()

    async def _handle(self) -> None:
        await yield_if_slice_expired()  # one packet can open thousands of streams
        headers = self._opened.headers
        if not is_well_formed(headers):
            self._abort(frames.PROTOCOL_ERROR)
            return
        if not self._is_body_complete:
            await self._read_body()
        body = self._body.getvalue()
        is_cut_off = len(body) > self._max_body_bytes
        actual_length = str(len(body))  # compared as text, since the header may not be a number
        declared_length = headers.get("content-length", actual_length)
        if not is_cut_off and declared_length.lstrip("0") != actual_length.lstrip("0"):
            self._abort(frames.PROTOCOL_ERROR)  # RFC 9113 §8.1.1
            return
        fields = {name: value for name, value in headers.items() if not name.startswith(":")}
        fields["host"] = headers.get(":authority", fields.get("host", ""))
        path, _, query = headers[":path"].partition("?")
        request = HttpRequest(headers[":method"], path, query, fields, body)
        self._start(ReceivedRequest(request, minor_version=1, keep_alive=True))

    async def _read_body(self) -> None:
        with trio.fail_after(BODY_TIMEOUT_S):
            if self._opened.headers.get("expect", "").lower() == "100-continue":
                await self._connection.write_headers(self._stream_id, ((":status", "100"),))
                self._connection.flush()
            while not self._is_body_complete:
                # Allow one byte beyond the limit, which reveals an oversized body.
                missing = self._max_body_bytes + 1 - self._body.tell()
                self._connection.acknowledge(self._stream_id, received=0, missing=missing)
                await self._changed.park()
        await yield_if_slice_expired()

    # -- the response -------------------------------------------------------------------------

    def respond(self, response: HttpResponse) -> None:
        """Send a complete response. Do nothing if the client has disconnected."""
        if response.status not in writer.WITHOUT_BODY:
            response = response.with_headers((("Content-Length", str(len(response.body))),))
        self.begin(response)
        self.write(response.body)
        self.finish()

    def begin(self, response: HttpResponse) -> None:
        """Send the head of a streamed response; `write` and `finish` send the rest."""
        if self.is_closed or self._is_finished:
            return
        headers = [(name.lower(), value) for name, value in response.headers]
        if sum(len(value) for _, value in headers) > MAX_RESPONSE_HEADERS:
            self.close()
            return
        date = writer.date(int(time.time()))
        self._head = ((":status", str(response.status)), *headers, ("date", date))
        self._has_begun = True
        self._changed.unpark_all()

    def write(self, chunk: bytes) -> None:
        """Send a piece of a streamed response."""
        if chunk and not (self.is_closed or self._is_finished or self._is_head_request):
            self._chunks.append(chunk)
            self._changed.unpark_all()

    async def write_large(self, parts: list[bytes]) -> None:
        """Send one large piece of a streamed response. The stream's task paces it."""
        for part in parts:
            self.write(part)
        await self.drain()

    def finish(self) -> None:
        """End a streamed response."""
        self._is_finished = True
        self._pending = None
        self._end_stream()
        self._changed.unpark_all()

    @property
    def unsent(self) -> int:
        """The number of writes that are queued behind one that the client has not yet accepted."""
        return len(self._chunks) if self._is_sending else 0

    async def drain(self) -> None:
        """Apply backpressure: wait until all data is sent or the client disconnects."""
        while self._chunks:
            await self._changed.park()

    async def _send_response(self) -> None:
        while not self.is_closed:
            if self._head or self._chunks:
                await self._send_queued_writes()
            elif self._is_finished:
                self._connection.end_stream(self._stream_id)
                return
            else:
                self._connection.flush()
                await self._changed.park()

    async def _send_queued_writes(self) -> None:
        self._is_sending = True
        if self._head:
            head, self._head = self._head, ()
            with trio.fail_after(WRITE_TIMEOUT_S):
                await self._connection.write_headers(self._stream_id, head)
        while self._chunks:
            chunk = self._chunks[0]
            for at in range(0, len(chunk), CHUNK_BYTES):
                with trio.fail_after(WRITE_TIMEOUT_S):
                    await self._connection.write(self._stream_id, chunk[at : at + CHUNK_BYTES])
            if not self.is_closed:  # closing has emptied the queue
                self._chunks.popleft()
        self._is_sending = False
        self._changed.unpark_all()

    # -- the end ------------------------------------------------------------------------------

    @property
    def address(self) -> str:
        """The client's address; "" if it is gone already."""
        return self._connection.transport.address

    def close(self) -> None:
        """Reset the stream, unless its response was sent completely."""
        self._abort(frames.INTERNAL_ERROR)

    def _abort(self, code: int) -> None:
        if self.is_closed:
            return
        self.is_closed = True
        self._scope.cancel()
        self._chunks.clear()
        self._cancel_pending()
        self.finish()
        self._connection.reset(self._stream_id, code)
