"""HTTP/2: the server's side of one connection, without any I/O.

    connection.receive(data)              StreamOpened(1, {":path": ...}), DataReceived(1, ...)
    connection.send_data(1, response)     HEADERS with status 200, then DATA
    connection.finish(1, DONE)            HEADERS with the trailers, which end the call
    connection.data_to_send()             all of these frames

A plain HTTP response uses `send_headers`, `send_data` and `end_stream` instead.

The streams that a client opens have odd, increasing IDs. ID 0 stands for the whole connection.

A stream is forgotten as soon as either side ends it. Frames for it may still be on their way, and
are discarded. An error that concerns one stream resets only that stream.

Because this code does no I/O, gRPC shares its port, poller and TLS with HTTP/1.1. No library fits:
`h2` is slow and does not compile with mypyc, `jh2` speeds up only the headers, and `zttp` is
experimental. `grpcio` brings its own threads, so a member could not be paused to step through it.

Left out: priorities and server push, which etcd's clients do not use.

Source: RFC 9113, sections 5 (streams) and 6 (frames).
"""

from collections.abc import Iterator

from learnetcd.etcd.api_v3 import http2_frames as frames
from learnetcd.etcd.api_v3.header_blocks import (
    MAX_HEADERS_SIZE,
    NO_TABLE,
    HeaderDecoder,
    encode_headers,
)
from learnetcd.etcd.api_v3.headers import GRPC_HEADERS, Headers, trailers
from learnetcd.etcd.api_v3.http2_frames import PROTOCOL_ERROR, ProtocolError
from learnetcd.etcd.api_v3.http2_streams import (
    DEFAULT_WINDOW,
    DataReceived,
    Http2Event,
    PingReceived,
    Stream,
    StreamOpened,
    StreamReset,
    WindowChanged,
    Windows,
)
from learnetcd.etcd.wire.rpcpb.errors import DONE, Status

CONNECTION_WINDOW = 1 << 24
"""How many bytes of all calls may be in flight."""
MAX_BLOCK_SIZE = 1 << 24
"""A header block that goes on for longer than this ends the connection, as in grpc-go."""

OUR_SETTINGS = (
    # As in etcd, a client may have any number of watches.
    frames.SETTING.pack(frames.MAX_CONCURRENT_STREAMS, (1 << 32) - 1)
    + frames.SETTING.pack(frames.MAX_HEADER_LIST_SIZE, MAX_HEADERS_SIZE)
)
VALID_SETTINGS = {
    frames.ENABLE_PUSH: range(2),
    frames.MAX_FRAME_SIZE: range(frames.MAX_PAYLOAD, 1 << 24),
}

RESPONSE_HEADERS = NO_TABLE + encode_headers(GRPC_HEADERS)
SUCCESS_TRAILERS = encode_headers(trailers(DONE))


class Http2:
    """The state of one connection."""

    def __init__(self) -> None:
        """Start by sending our settings."""
        self.has_settings = False
        """Whether the client's first SETTINGS frame has arrived."""
        self._preface = frames.PREFACE
        """The part of the preface that has not arrived yet."""
        self._received = b""
        self._unsent: list[bytes] = []
        self._streams: dict[int, Stream] = {}
        self._last_stream_id = 0
        self._windows = Windows(DEFAULT_WINDOW, CONNECTION_WINDOW)
        self._initial_window = DEFAULT_WINDOW
        self._decoder = HeaderDecoder()
        self._block_size = 0
        self._block_stream_id = 0
        """The stream of a header block that CONTINUATION frames will complete, or 0."""
        self._block_is_last = False
        """Whether that header block ends the client's side of its stream."""
        self._send(frames.SETTINGS, flags=0, stream_id=0, payload=OUR_SETTINGS)
        self._send_window_update(0, CONNECTION_WINDOW - DEFAULT_WINDOW)

    # -- receiving ----------------------------------------------------------------------------

    @property
    def is_header_block_open(self) -> bool:
        """Whether a header block is incomplete, which blocks all streams."""
        return self._block_stream_id != 0

    def receive(self, data: bytes) -> Iterator[Http2Event]:
        """Yield what the client's bytes mean, frame by frame, or raise `ProtocolError`."""
        data = self._received + self._skip_preface(data)
        offset = 0
        while len(data) - offset >= frames.FRAME_HEADER_SIZE:
            length_and_kind, flags, stream_id = frames.FRAME_HEADER.unpack_from(data, offset)
            length = length_and_kind >> 8
            kind = length_and_kind & 0xFF
            stream_id &= frames.MAX_31_BITS
            frames.check_frame(kind, stream_id, length)
            start = offset + frames.FRAME_HEADER_SIZE
            if len(data) < start + length:
                break
            offset = start + length
            event = self._on_frame(kind, flags, stream_id, data[start:offset])
            if event is not None:
                yield event
        self._received = data[offset:]

    def _skip_preface(self, data: bytes) -> bytes:
        size = min(len(self._preface), len(data))
        if data[:size] != self._preface[:size]:
            raise ProtocolError(PROTOCOL_ERROR, "this is not HTTP/2")
        self._preface = self._preface[size:]
        return data[size:]

    def _on_frame(self, kind: int, flags: int, stream_id: int, payload: bytes) -> Http2Event | None:
        if not self.has_settings and kind != frames.SETTINGS:
            raise ProtocolError(PROTOCOL_ERROR, "the first frame must be SETTINGS")
        continued_stream_id = stream_id if kind == frames.CONTINUATION else 0
        if self._block_stream_id != continued_stream_id:
            raise ProtocolError(PROTOCOL_ERROR, "the frames of a header block must be contiguous")
        match kind:
            case frames.HEADERS:
                self._block_stream_id = stream_id
                self._block_is_last = bool(flags & frames.END_STREAM)
                return self._on_header_block(flags, frames.content(kind, flags, payload))
            case frames.DATA:
                data = frames.content(kind, flags, payload)
                is_last = bool(flags & frames.END_STREAM)
                return self._on_data(DataReceived(stream_id, data, len(payload), is_last))
            case frames.CONTINUATION:
                return self._on_header_block(flags, payload)
            case frames.RST_STREAM if self._stream(stream_id) is not None:
                del self._streams[stream_id]
                return StreamReset(stream_id)
            case frames.SETTINGS if not flags & frames.ACK:
                return self._on_settings(payload)
            case frames.WINDOW_UPDATE:
                increment = int.from_bytes(payload) & frames.MAX_31_BITS
                return self._on_window_update(stream_id, increment)
            case frames.PING if not flags & frames.ACK:
                self._send(frames.PING, frames.ACK, stream_id=0, payload=payload)
                return PingReceived()
        # Other frames need no action. Even after GOAWAY, the client waits for its responses.
        return None

    def _stream(self, stream_id: int) -> Stream | None:
        """Return a stream that the client refers to, or None if it has ended."""
        if stream_id > self._last_stream_id or stream_id % 2 == 0:
            raise ProtocolError(PROTOCOL_ERROR, f"stream {stream_id} was never opened")
        return self._streams.get(stream_id)

    def _on_header_block(self, flags: int, piece: bytes) -> Http2Event | None:
        self._block_size += frames.FRAME_HEADER_SIZE + len(piece)
        if self._block_size > MAX_BLOCK_SIZE:
            raise ProtocolError(frames.ENHANCE_YOUR_CALM, "the headers are too large")
        self._decoder.feed(piece)
        if not flags & frames.END_HEADERS:
            return None
        stream_id = self._block_stream_id
        is_last = self._block_is_last
        headers, is_too_large = self._decoder.finish()
        self._block_size = self._block_stream_id = 0
        if stream_id > self._last_stream_id and stream_id % 2 == 1:
            self._last_stream_id = stream_id
            stream = self._streams[stream_id] = Stream(self._initial_window)
            stream.is_receiving = not is_last
            return StreamOpened(stream_id, headers, is_last, is_too_large)
        if ":path" in headers or not is_last:
            raise ProtocolError(PROTOCOL_ERROR, f"a new call can't use stream {stream_id}")
        # A second header block holds the request's trailers, which only mark its end.
        return self._on_data(DataReceived(stream_id, data=b"", size=0, is_last=True))

    def _on_data(self, received: DataReceived) -> Http2Event | None:
        stream = self._stream(received.stream_id)
        self._windows.receive(received.size)
        # Release the connection's share at once, so that a slow handler blocks only its own call.
        self._send_window_update(0, self._windows.release(received.size))
        if stream is None:
            return None
        if not stream.is_receiving:
            return self._stream_error(received.stream_id, frames.STREAM_CLOSED)
        if received.size > stream.windows.receivable:
            return self._stream_error(received.stream_id, frames.FLOW_CONTROL_ERROR)
        stream.windows.receive(received.size)
        stream.is_receiving = not received.is_last
        return received

    def _stream_error(self, stream_id: int, code: int) -> StreamReset:
        self.reset(stream_id, code)
        return StreamReset(stream_id)

    def _on_settings(self, payload: bytes) -> WindowChanged | None:
        if len(payload) % frames.SETTING.size:
            raise ProtocolError(frames.FRAME_SIZE_ERROR, "a setting is incomplete")
        window = self._initial_window
        for name, value in frames.SETTING.iter_unpack(payload):
            if name in VALID_SETTINGS and value not in VALID_SETTINGS[name]:
                raise ProtocolError(PROTOCOL_ERROR, f"setting {name} can't be {value}")
            if name == frames.INITIAL_WINDOW_SIZE:
                if value > frames.MAX_31_BITS:
                    raise ProtocolError(frames.FLOW_CONTROL_ERROR, f"a window can't be {value}")
                window = value
        has_changed = window != self._initial_window
        if has_changed:
            for stream in self._streams.values():
                stream.windows.grant(window - self._initial_window)
        self._initial_window = window
        self.has_settings = True
        self._send(frames.SETTINGS, frames.ACK, stream_id=0, payload=b"")
        return WindowChanged(None) if has_changed else None

    def _on_window_update(self, stream_id: int, increment: int) -> Http2Event:
        if stream_id == 0:
            if increment == 0:
                raise ProtocolError(PROTOCOL_ERROR, "a window can't grow by 0")
            self._windows.grant(increment)
        elif (stream := self._stream(stream_id)) is not None:
            if increment == 0:
                return self._stream_error(stream_id, PROTOCOL_ERROR)
            if stream.windows.sendable + increment > frames.MAX_31_BITS:
                return self._stream_error(stream_id, frames.FLOW_CONTROL_ERROR)
            stream.windows.grant(increment)
        return WindowChanged(stream_id)

    def release(self, stream_id: int, size: int) -> None:
        """Credit `size` processed bytes back to a stream's window."""
        stream = self._streams.get(stream_id)
        if stream is not None and stream.is_receiving:
            self._send_window_update(stream_id, stream.windows.release(size))

    def widen_window(self, stream_id: int, size: int) -> None:
        """Extend a stream's window so that the client can send at least `size` bytes."""
        stream = self._streams.get(stream_id)
        if stream is not None and stream.is_receiving:
            self._send_window_update(stream_id, stream.windows.widen(size))

    # -- sending ------------------------------------------------------------------------------

    def has_stream(self, stream_id: int) -> bool:
        """Whether a stream has neither ended nor been reset."""
        return stream_id in self._streams

    def send_headers(self, stream_id: int, headers: Headers) -> None:
        """Send the headers of a response. Without this, `send_data` sends those of gRPC."""
        self._streams[stream_id].has_headers = True
        self._send_block(stream_id, 0, NO_TABLE + encode_headers(headers))

    def send_window(self, stream_id: int) -> int:
        """How many bytes a stream's window allows us to send or, for 0, the connection's."""
        if stream_id == 0:
            return self._windows.sendable
        stream = self._streams.get(stream_id)
        return 0 if stream is None else stream.windows.sendable

    def send_data(self, stream_id: int, data: bytes) -> int:
        """Send as much as fits into the windows and one frame, and return that size."""
        stream = self._streams[stream_id]
        if not stream.has_headers:
            stream.has_headers = True
            self._send(frames.HEADERS, frames.END_HEADERS, stream_id, RESPONSE_HEADERS)
        size = min(len(data), frames.MAX_PAYLOAD, stream.windows.sendable, self._windows.sendable)
        if size <= 0:
            return 0
        stream.windows.sendable -= size
        self._windows.sendable -= size
        self._send(frames.DATA, 0, stream_id, data[:size])
        return size

    def finish(self, stream_id: int, status: Status) -> None:
        """End a call with its status, and tell a client that is still sending to stop."""
        stream = self._streams.get(stream_id)
        if stream is None:
            return  # the client has reset it
        block = SUCCESS_TRAILERS if status is DONE else encode_headers(trailers(status))
        if not stream.has_headers:
            block = RESPONSE_HEADERS + block
        self._send_block(stream_id, frames.END_STREAM, block)
        self._remove_stream(stream_id, stream)

    def end_stream(self, stream_id: int) -> None:
        """End a response that has no trailers."""
        self._send(frames.DATA, frames.END_STREAM, stream_id, b"")
        self._remove_stream(stream_id, self._streams[stream_id])

    def _send_block(self, stream_id: int, flags: int, block: bytes) -> None:
        kind = frames.HEADERS
        while len(block) > frames.MAX_PAYLOAD:
            self._send(kind, flags, stream_id, block[: frames.MAX_PAYLOAD])
            kind = frames.CONTINUATION
            flags = 0
            block = block[frames.MAX_PAYLOAD :]
        self._send(kind, flags | frames.END_HEADERS, stream_id, block)

    def _remove_stream(self, stream_id: int, stream: Stream) -> None:
        if stream.is_receiving:
            self.reset(stream_id, frames.NO_ERROR)
        else:
            del self._streams[stream_id]

    def reset(self, stream_id: int, code: int) -> None:
        """Abort a stream, unless it has ended."""
        if self._streams.pop(stream_id, None) is not None:
            self._send(frames.RST_STREAM, 0, stream_id, code.to_bytes(4))

    def ping(self) -> None:
        """Ask the client for a sign of life."""
        self._send(frames.PING, flags=0, stream_id=0, payload=bytes(8))

    def go_away(self, code: int = frames.NO_ERROR, reason: str = "") -> None:
        """Tell the client that the server accepts no more calls."""
        payload = self._last_stream_id.to_bytes(4) + code.to_bytes(4) + reason.encode()
        self._send(frames.GOAWAY, flags=0, stream_id=0, payload=payload)

    def data_to_send(self) -> bytes:
        """Return the frames that were written since the last call."""
        data = b"".join(self._unsent)
        self._unsent.clear()
        return data

    def _send_window_update(self, stream_id: int, increment: int) -> None:
        if increment:
            self._send(frames.WINDOW_UPDATE, 0, stream_id, increment.to_bytes(4))

    def _send(self, kind: int, flags: int, stream_id: int, payload: bytes) -> None:
        self._unsent.append(frames.frame(kind, flags, stream_id, payload))
