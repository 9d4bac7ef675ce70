"""HTTP/2: the library `h2`, set up for a server of gRPC.

    00 00 02  01  04  00 00 00 03   88 c0               the head of the answer to call 3
    00 00 07  00  00  00 00 00 03   00 00 00 00 02 ...  a piece of that answer
    00 00 02  01  05  00 00 00 03   bf be               its trailers, which end the call
    |         |   |   |             the content
    |         |   |   the number of the call
    |         |   flags
    |         the kind of frame
    the length of the content

h2 reads all that a client sends, and knows the state and the windows of each call. It also writes
the frames, but for those that this page writes:

    an answer that ends well     nearly each call has one; h2 needs a sixth of a call's time for it
    "no more calls"              after this frame, h2 would send no answer to a call under way

For these, the page keeps h2's state and windows right by itself. So it depends on the inside of h2,
which has been the same since version 4.1.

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
"""How many bytes all calls together may send before a handler takes some. A call starts with
64 KiB, so a few that wait don't stop the others."""

ALL_WELL = trailers(DONE)

FRAME_HEAD = Struct(">IBI")
"""The length and the kind, the flags, the number of the call."""
DATA, HEADERS, GOAWAY = 0, 1, 7
END_STREAM, END_HEADERS = 1, 4
LAST_CALL = Struct(">II")
"""The content of GOAWAY: the last call that is answered, and an error code."""


class Http2(H2Connection):
    """The server's side of one connection."""

    def __init__(self) -> None:
        """Begin with the server's greeting."""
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
        """Let the client of a call send at least so many bytes without waiting for us."""
        with suppress(StreamClosedError):  # the client may have left it already
            stream = self._get_stream_by_id(stream_id)
            if stream.open and size > stream.inbound_flow_control_window:
                lacking = size - stream.inbound_flow_control_window
                self.increment_flow_control_window(lacking, stream_id)

    def begin_answer(self, stream_id: int) -> None:
        """Write the headers of an answer."""
        self._write(HEADERS, END_HEADERS, stream_id, self.encoder.encode(BEGIN))

    def room(self, stream_id: int) -> int:
        """How many bytes the next piece of an answer may have; none if it is 0 or less."""
        return min(self.local_flow_control_window(stream_id), self.max_outbound_frame_size)

    def send_piece(self, stream_id: int, piece: bytes) -> None:
        """Write a piece for which there is room; both windows shrink by it."""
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
        """Tell the client that the server takes no more calls."""
        self._write(GOAWAY, 0, 0, LAST_CALL.pack(self.highest_inbound_stream_id, 0))

    def _receive_goaway_frame(self, frame: object) -> tuple[list[Any], list[Event]]:
        """A client that will begin no more calls still gets its answers; h2 would send none."""
        return [], []

    def _write(self, kind: int, flags: int, stream_id: int, content: bytes) -> None:
        """Put a frame behind those that h2 has written."""
        self._data_to_send += FRAME_HEAD.pack(len(content) << 8 | kind, flags, stream_id) + content
