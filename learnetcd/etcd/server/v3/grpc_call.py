"""One gRPC call on an HTTP/2 connection.

**Flow control.** The client may send only as many bytes as its window allows, and we extend the
window only while the handler is waiting for a request. A client that sends faster than its handler
reads is therefore blocked and cannot exhaust our memory. Once a message's prefix reveals its
length, we open the window for the whole message; at 64 KiB at a time, a 1.4 MB put would take 22
round trips.

Differs: a call that times out always ends with the status "deadline exceeded"; etcd often reports
"unknown" with the same message. Decoding errors have our own wording, and a message nested more
than 300 deep is treated as one.
"""

from collections.abc import Mapping
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2.meters import CallCounts
from learnetcd.etcd.api_v3.frames import HEAD, FrameReader, frame_message
from learnetcd.etcd.api_v3.http2_streams import DataReceived
from learnetcd.etcd.api_v3.pieces import encode_into, is_large
from learnetcd.etcd.api_v3.services import Method
from learnetcd.etcd.server.pacing import yield_if_slice_expired
from learnetcd.etcd.server.v3.call import Call, parse_without_blocking
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status

if TYPE_CHECKING:
    from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection

UNREADABLE = "grpc: error unmarshalling request:"
UNREADABLE_IN_STREAM = "grpc: failed to unmarshal the received message"


class GrpcCall(Call):
    """A call in progress."""

    def __init__(
        self,
        connection: GrpcConnection,
        stream_id: int,
        method: Method,
        metadata: Mapping[str, str],
        max_message_bytes: int,
        counts: CallCounts,
    ) -> None:
        self.counts = counts
        self._connection = connection
        self.stream_id = stream_id
        """The call's HTTP/2 stream ID."""
        self.method = method
        self.metadata = metadata
        self.ended_by = errors.DEADLINE_EXCEEDED  # unless `end` gives another reason
        encoding = metadata.get("grpc-encoding", "identity")
        self._frames = FrameReader(encoding, max_message_bytes)
        self._unacknowledged = 0
        """Bytes received but not yet credited back to the client's window."""
        self.has_client_finished = False
        """Whether the client has finished sending."""
        self._arrived: trio.Event | None = None
        """Created only when the handler must wait. Most requests arrive with their headers."""

    @property
    def certificate_name(self) -> str:
        """The common name of the client's certificate, if it presented a valid one."""
        return self._connection.certificate_name

    def end_soon(self, status: Status | None = None) -> None:
        """End a stream when it is its turn, and any other call at once."""

        def end_unless_finished() -> None:
            if self.stream_id in self._connection.calls:  # or else another call has its scope
                self.end(status)

        if self.method.streaming:
            self._connection.cancellations.add(end_unless_finished)
        else:
            self.end(status)

    # -- requests -----------------------------------------------------------------------------

    async def next_request(self) -> Message | None:
        """Wait for the next request. Return None once the client has finished sending."""
        while (data := self._frames.next()) is None:
            if self.has_client_finished:
                if self._frames.is_empty:
                    return None
                code = Code.INTERNAL if self.method.streaming else Code.UNKNOWN
                raise RpcError(Status(code, "unexpected EOF"))
            self._arrived = trio.Event()
            self._connection.acknowledge(self.stream_id, self._unacknowledged, self._frames.missing)
            self._unacknowledged = 0
            await self._arrived.wait()
        self.counts.record_received(len(data))
        if not self._frames.is_empty:
            await yield_if_slice_expired()  # one read can hold thousands of requests
        return await parse_without_blocking(self._decode, data, self._connection.workers)

    def _decode(self, data: bytes) -> Message:
        try:
            return self.method.request.decode(data)
        except MalformedMessageError as error:
            message = UNREADABLE_IN_STREAM if self.method.streaming else UNREADABLE
            raise RpcError(Status(Code.INTERNAL, f"{message} {error}")) from None

    def receive(self, received: DataReceived) -> None:
        """Buffer part of a request."""
        self._frames.feed(received.data)
        self._unacknowledged += received.size
        self.has_client_finished = received.is_last
        if self._arrived is not None:
            self._arrived.set()

    # -- responses ----------------------------------------------------------------------------

    async def send(self, response: Message) -> None:
        """Send one response of a stream, waiting until the client can accept it."""
        await self.write(response)
        self._connection.flush()

    async def write(self, response: Message) -> None:
        """Like `send`, but the final bytes are sent only by the next `flush`."""
        if is_large(response):
            await self._write_large(response)
            return
        data = response.encode()
        await self._connection.write(self.stream_id, frame_message(data))
        self.counts.record_sent(len(data))

    async def _write_large(self, response: Message) -> None:
        """Encode and write a response in pieces, so that the member keeps working."""
        chunks: list[bytes] = []
        for _ in encode_into(chunks, response):  # each iteration encodes some more
            await yield_if_slice_expired()
        size = sum(map(len, chunks))
        prefix = HEAD.pack(0, size)  # 0: not compressed
        for chunk in (prefix, *chunks):
            await self._connection.write(self.stream_id, chunk)
            await yield_if_slice_expired()
        self.counts.record_sent(size)
