"""HTTP/2: the `h2` library, adapted for a gRPC server.

    00 00 02  01  04  00 00 00 03   88 c0               the head of the answer to call 3
    00 00 07  00  00  00 00 00 03   00 00 00 00 02 ...  a piece of that answer
    00 00 02  01  05  00 00 00 03   bf be               its trailers, which end the call
    |         |   |   |             the content
    |         |   |   the number of the call
    |         |   flags
    |         the kind of frame
    the length of the content

h2 parses everything that a client sends, and tracks each stream's state and flow control windows.
It also writes all frames except these, which this module writes itself:

    a successful response    nearly every call has one; h2 spends a sixth of a call's time on it
    GOAWAY                   after sending this, h2 would not respond to calls in progress

For these frames, the module updates h2's state and windows directly. It therefore depends on h2's
internals, which have not changed since version 4.1.

Source: RFC 9113, sections 4.1 (frames) and 6.9 (windows).
"""

from __future__ import annotations

from contextlib import suppress
from struct import Struct
from typing import Any

from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import Event
from h2.exceptions import StreamClosedError
from h2.settings import SettingCodes, Settings
from h2.stream import StreamInputs

from learnetcd.core.wire.rpcpb.errors import DONE, Status
from learnetcd.etcd.v3.headers import BEGIN, trailers
from learnetcd.server.v3.header_cache import CachingDecoder, CachingEncoder

CONFIGURATION = H2Configuration(
    client_side=False,
    validate_inbound_headers=False,  # we look at three of them, and pass none on
    normalize_inbound_headers=False,
    validate_outbound_headers=False,  # ours are always the same
    normalize_outbound_headers=False,
)
MOST_CALLS = (1 << 32) - 1
"""As in etcd: a client may have any number of watches."""
LARGEST_HEADERS = H2Connection.DEFAULT_MAX_HEADER_LIST_SIZE
CONNECTION_WINDOW = 1 << 24
"""The connection's flow control window, shared by all calls. Each call starts with 64 KiB, so a few
stalled calls do not block the others.
"""

ALL_WELL = trailers(DONE)

FRAME_HEAD = Struct(">IBI")
"""The frame header: length and type, flags, and stream ID."""
DATA, HEADERS, GOAWAY = 0, 1, 7
END_STREAM, END_HEADERS = 1, 4
LAST_CALL = Struct(">II")
"""The GOAWAY payload: the last stream that will be served, and an error code."""


class Http2(H2Connection):
    """The server's side of one connection."""

    def __init__(self) -> None:
        """Start by sending the server's connection preface."""
        super().__init__(CONFIGURATION)
        self.encoder, self.decoder = CachingEncoder(), CachingDecoder(LARGEST_HEADERS)
        self.local_settings = Settings(
            client=False,
            initial_values={
                SettingCodes.MAX_CONCURRENT_STREAMS: MOST_CALLS,
                SettingCodes.MAX_HEADER_LIST_SIZE: LARGEST_HEADERS,
            },
        )
        self.initiate_connection()
        self.increment_flow_control_window(CONNECTION_WINDOW)

    def widen_window(self, stream_id: int, size: int) -> None:
        """Extend a stream's window so that the client can send at least `size` bytes."""
        with suppress(StreamClosedError):  # the client may have left it already
            stream = self._get_stream_by_id(stream_id)
            if stream.open and size > stream.inbound_flow_control_window:
                lacking = size - stream.inbound_flow_control_window
                self.increment_flow_control_window(lacking, stream_id)

    def begin_answer(self, stream_id: int) -> None:
        """Write the response headers."""
        self._write(HEADERS, END_HEADERS, stream_id, self.encoder.encode(BEGIN))

    def room(self, stream_id: int) -> int:
        """The most bytes that the next DATA frame may hold. It can be 0 or negative."""
        return min(self.local_flow_control_window(stream_id), self.max_outbound_frame_size)

    def send_piece(self, stream_id: int, piece: bytes) -> None:
        """Write a DATA frame that fits, and deduct it from both windows."""
        self.streams[stream_id].outbound_flow_control_window -= len(piece)
        self.outbound_flow_control_window -= len(piece)
        self._write(DATA, 0, stream_id, piece)

    def end_answer(self, stream_id: int, status: Status, *, has_begun: bool) -> None:
        """Write the trailers; `ProtocolError` if the client has left the call."""
        if has_begun and status is DONE:
            state = self._get_stream_by_id(stream_id).state_machine
            state.process_input(StreamInputs.SEND_HEADERS)
            state.process_input(StreamInputs.SEND_END_STREAM)
            self._write(HEADERS, END_HEADERS | END_STREAM, stream_id, self.encoder.encode(ALL_WELL))
        else:  # a long message may need several frames
            head = () if has_begun else BEGIN
            self.send_headers(stream_id, head + trailers(status), end_stream=True)

    def go_away(self) -> None:
        """Tell the client that the server accepts no more calls."""
        self._write(GOAWAY, 0, 0, LAST_CALL.pack(self.highest_inbound_stream_id, 0))

    def _receive_goaway_frame(self, frame: object) -> tuple[list[Any], list[Event]]:
        """Ignore a client's GOAWAY, after which h2 would stop sending it responses."""
        return [], []

    def _write(self, kind: int, flags: int, stream_id: int, content: bytes) -> None:
        """Append a frame to h2's output buffer."""
        self._data_to_send += FRAME_HEAD.pack(len(content) << 8 | kind, flags, stream_id) + content
