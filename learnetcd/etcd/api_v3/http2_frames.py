"""HTTP/2 frames, the unit in which both sides of a connection send everything.

    00 00 07  00  00  00 00 00 03   00 00 00 00 02 ...      a piece of the response to call 3
    |         |   |   |             the payload
    |         |   |   the stream ID, or 0 for the connection as a whole
    |         |   flags
    |         the type of frame
    the length of the payload

Source: RFC 9113, sections 4 (frames), 6 (their types) and 7 (error codes).
"""

from struct import Struct

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
"""What a client sends before its first frame."""

FRAME_HEADER = Struct(">IBI")
"""Length and type (as one number, since `struct` has no 24-bit field), flags, and stream ID."""
FRAME_HEADER_SIZE = 9
MAX_PAYLOAD = 1 << 14
"""The largest payload that every implementation accepts."""
MAX_31_BITS = (1 << 31) - 1
"""The largest stream ID, and the largest flow control window."""

# Types of frames.
DATA = 0
HEADERS = 1
PRIORITY = 2
RST_STREAM = 3
SETTINGS = 4
PUSH_PROMISE = 5
PING = 6
GOAWAY = 7
WINDOW_UPDATE = 8
CONTINUATION = 9

# Flags.
ACK = 0x01
END_STREAM = 0x01
END_HEADERS = 0x04
PADDED = 0x08
HAS_PRIORITY = 0x20

# Settings.
SETTING = Struct(">HI")
ENABLE_PUSH = 2
MAX_CONCURRENT_STREAMS = 3
INITIAL_WINDOW_SIZE = 4
MAX_FRAME_SIZE = 5
MAX_HEADER_LIST_SIZE = 6

# Error codes.
NO_ERROR = 0
PROTOCOL_ERROR = 1
INTERNAL_ERROR = 2
FLOW_CONTROL_ERROR = 3
STREAM_CLOSED = 5
FRAME_SIZE_ERROR = 6
REFUSED_STREAM = 7
CANCEL = 8
COMPRESSION_ERROR = 9
ENHANCE_YOUR_CALM = 11

PRIORITY_SIZE = 5
FIXED_SIZES = {PRIORITY: PRIORITY_SIZE, RST_STREAM: 4, PING: 8, WINDOW_UPDATE: 4}
FOR_CONNECTION = (SETTINGS, PING, GOAWAY)
FOR_STREAM = (DATA, HEADERS, PRIORITY, RST_STREAM, CONTINUATION)


class ProtocolError(Exception):
    """The client has violated HTTP/2 in a way that ends the connection."""

    def __init__(self, code: int, reason: str) -> None:
        """The client gets both the error code and the reason, in a GOAWAY frame."""
        super().__init__(reason)
        self.code = code


def frame(kind: int, flags: int, stream_id: int, payload: bytes = b"") -> bytes:
    """Encode a frame."""
    return FRAME_HEADER.pack(len(payload) << 8 | kind, flags, stream_id) + payload


def check_frame(kind: int, stream_id: int, length: int) -> None:
    """Raise `ProtocolError` if a frame header is invalid, whatever the connection's state."""
    has_wrong_size = kind in FIXED_SIZES and length != FIXED_SIZES[kind]
    if length > MAX_PAYLOAD or has_wrong_size:
        raise ProtocolError(FRAME_SIZE_ERROR, f"a frame of type {kind} has {length} bytes")
    is_misplaced = (kind in FOR_CONNECTION) if stream_id else (kind in FOR_STREAM)
    if kind == PUSH_PROMISE or is_misplaced:  # only a server may push
        raise ProtocolError(PROTOCOL_ERROR, f"a frame of type {kind} is on stream {stream_id}")


def content(kind: int, flags: int, payload: bytes) -> bytes:
    """Return the payload of a DATA or HEADERS frame without its padding and priority."""
    start = PRIORITY_SIZE if kind == HEADERS and flags & HAS_PRIORITY else 0
    end = len(payload)
    if flags & PADDED:
        start += 1
        if payload:
            end -= payload[0]  # the length of the padding
    if start > end:
        raise ProtocolError(PROTOCOL_ERROR, "a frame is shorter than its padding and priority")
    return payload[start:end]
