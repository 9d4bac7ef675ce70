"""A server for gRPC whose handlers are those of the test, and clients on which h2 speaks."""

from functools import partial
from typing import Any

import trio
import trio.testing
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes
from h2.events import (
    DataReceived,
    Event,
    ResponseReceived,
    StreamEnded,
    TrailersReceived,
)
from hyperframe.frame import GoAwayFrame

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.api_v3.frames import FrameReader, frame_message
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.server.v3.call import Call
from learnetcd.etcd.server.v3.grpc_connection import GrpcConnection
from learnetcd.etcd.server.v3.service import Service
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import KEY_NOT_PROVIDED, RpcError
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, PutResponse, RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import WatchRequest, WatchResponse
from tests.etcd.server.in_process import InProcessServer, server_test_decorator
from tests.support.waiting import TIMEOUT_S

RANGE, PUT, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.KV/Put", "/etcdserverpb.Watch/Watch"


class Handlers:
    """Handlers that note what happens to them."""

    def __init__(self) -> None:
        self.cancelled = trio.Event()
        self.value_sizes: list[int] = []
        self.may_respond = trio.Event()
        self.started = trio.Event()

    async def range(self, call: Call) -> Message:
        """As many bytes as the limit says."""
        request = await call.request()
        assert isinstance(request, RangeRequest)
        if not request.key:
            raise RpcError(KEY_NOT_PROVIDED)
        return RangeResponse(kvs=(KeyValue(request.key, value=b"x" * request.limit),))

    async def put(self, call: Call) -> Message:
        """Answer when the test says so."""
        request = await call.request()
        assert isinstance(request, PutRequest)
        self.value_sizes.append(len(request.value))
        self.started.set()
        try:
            await self.may_respond.wait()
        except trio.Cancelled:
            self.cancelled.set()
            raise
        return PutResponse(header=ResponseHeader(revision=2))

    async def watch(self, call: Call) -> None:
        """Say each request's start again."""
        try:
            async for request in call:
                assert isinstance(request, WatchRequest)
                assert request.create_request is not None
                await call.send(WatchResponse(watch_id=request.create_request.start_revision))
        except trio.Cancelled:
            self.cancelled.set()
            raise


class GrpcTestClient:
    """A client with a socket, on which h2 speaks for it."""

    def __init__(self, stream: trio.SocketStream) -> None:
        self.stream = stream
        self.h2 = H2Connection(H2Configuration(header_encoding="utf-8"))
        # After this frame h2 reads no more; clients of gRPC take the answers that still come.
        self.h2._frame_dispatch_table[GoAwayFrame] = self.on_goaway
        self.events: list[Event] = []
        self.goaway_code: ErrorCodes | None = None
        """What the server said when it wanted no more calls."""
        self.auto_acknowledges = True
        """Whether it allows the server to send more, whatever comes."""

    def on_goaway(self, frame: GoAwayFrame) -> tuple[list[Any], list[Event]]:
        self.goaway_code = ErrorCodes(frame.error_code)
        return [], []

    async def flush(self) -> None:
        await self.stream.send_all(self.h2.data_to_send())

    async def call(self, path: str, *requests: Message, ends: bool = True, **headers: str) -> int:
        """Begin a call, and return its number."""
        stream_id = self.h2.get_next_available_stream_id()
        all_headers = {"content-type": "application/grpc", "te": "trailers"}
        all_headers |= {name.replace("_", "-"): value for name, value in headers.items()}
        first = [(":method", "POST"), (":scheme", "http"), (":path", path), (":authority", "x")]
        self.h2.send_headers(stream_id, [*first, *all_headers.items()])
        for request in requests:
            self.h2.send_data(stream_id, frame_message(request.encode()))
        if ends:
            self.h2.end_stream(stream_id)
        await self.flush()
        return stream_id

    async def request(self, method: str, path: str, *, ends: bool = True, **headers: str) -> int:
        """Begin a plain HTTP request, and return its stream ID."""
        stream_id = self.h2.get_next_available_stream_id()
        first = {":method": method, ":scheme": "http", ":path": path, ":authority": "x"}
        rest = {name.replace("_", "-"): value for name, value in headers.items()}
        self.h2.send_headers(stream_id, (first | rest).items(), end_stream=ends)
        await self.flush()
        return stream_id

    async def until(self, kind: type[Event], stream_id: int | None = None) -> Any:
        """Wait for an event of a call, or of the connection."""
        with trio.fail_after(TIMEOUT_S):
            while True:
                for event in self.events:
                    if isinstance(event, kind) and stream_id == getattr(event, "stream_id", None):
                        return event
                await self.receive()

    async def receive(self) -> None:
        data = await self.stream.receive_some()
        assert data, f"it ended after {self.events}"
        for event in self.h2.receive_data(data):
            self.events.append(event)
            if isinstance(event, DataReceived) and self.auto_acknowledges:
                self.h2.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
        await self.flush()

    def body(self, stream_id: int) -> bytes:
        data_events = [event for event in self.events if isinstance(event, DataReceived)]
        return b"".join(event.data for event in data_events if event.stream_id == stream_id)

    async def read_response(self, stream_id: int) -> tuple[list[bytes], dict[str, str]]:
        """All messages of a call, and its last headers."""
        await self.until(StreamEnded, stream_id)
        frames = FrameReader(max_bytes=1 << 30)
        frames.feed(self.body(stream_id))
        kinds = (TrailersReceived, ResponseReceived)
        *_, last = (
            event
            for event in self.events
            if isinstance(event, kinds) and event.stream_id == stream_id
        )
        return list(iter(frames.next, None)), dict(last.headers)

    async def is_closed(self) -> bool:
        """Wait for the end of the connection."""
        with trio.fail_after(TIMEOUT_S):
            while data := await self.stream.receive_some():
                self.events += self.h2.receive_data(data)
        return True


class GrpcInProcess(InProcessServer):
    """A server whose handlers are those of the test, and ways to talk to it."""

    def __init__(self, nursery: trio.Nursery) -> None:
        self.handlers = Handlers()
        super().__init__(
            nursery, HttpServer(lambda request: HttpResponse(200, (), b"a page"), None)
        )
        handlers = {RANGE: self.handlers.range, PUT: self.handlers.put, WATCH: self.handlers.watch}
        self.service = Service(dict(handlers), Meters())
        self.http.connect_http2 = partial(GrpcConnection, self.service)

    async def connect(self) -> GrpcTestClient:
        client = GrpcTestClient(await self.open())
        client.h2.initiate_connection()
        await client.flush()
        return client


run = server_test_decorator(GrpcInProcess)


def range_response_bytes(size: int) -> bytes:
    return RangeResponse(kvs=(KeyValue(b"a", value=b"x" * size),)).encode()
