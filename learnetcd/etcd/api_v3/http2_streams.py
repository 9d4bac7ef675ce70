"""HTTP/2 streams: what a client can do on one, and the windows that limit both sides.

Each side may send only as many bytes of DATA as the other has granted. There is one such window for
each stream, and one for the connection as a whole. We release the connection's share on arrival, so
that calls whose handlers are not reading cannot block the others.

    receive 100 bytes       the window shrinks by 100
    release them            the handler has taken them, so we owe the client 100
    WINDOW_UPDATE           sent once we owe at least as much as the client has left

Source: RFC 9113, sections 5.1 (streams) and 6.9 (flow control).
"""

from typing import TypeAlias

from learnetcd.etcd.api_v3.http2_frames import FLOW_CONTROL_ERROR, MAX_31_BITS, ProtocolError
from learnetcd.util.fast_dataclass import fast_dataclass

DEFAULT_WINDOW = 65_535


@fast_dataclass(frozen=True, slots=True)
class StreamOpened:
    """The client has started a call."""

    stream_id: int
    headers: dict[str, str]
    is_last: bool
    """Whether the client will send nothing more on this stream."""
    is_too_large: bool = False
    """Whether headers are missing because they exceeded the limit."""


@fast_dataclass(frozen=True, slots=True)
class DataReceived:
    """Part of a request. The receiver must `release` its size."""

    stream_id: int
    data: bytes
    size: int
    """The number of bytes that count against the window, which includes padding."""
    is_last: bool


@fast_dataclass(frozen=True, slots=True)
class StreamReset:
    """The call was aborted, and nothing more can be sent on its stream."""

    stream_id: int


@fast_dataclass(frozen=True, slots=True)
class WindowChanged:
    """The client may now accept more of our data."""

    stream_id: int | None
    """0 for the connection's window, and None for the windows of all streams."""


@fast_dataclass(frozen=True, slots=True)
class PingReceived:
    """The client has sent a ping, which has already been acknowledged."""


Http2Event: TypeAlias = StreamOpened | DataReceived | StreamReset | WindowChanged | PingReceived


class Windows:
    """The flow control of one stream or connection, in both directions."""

    def __init__(self, sendable: int, receivable: int) -> None:
        """Start with the number of bytes that we and the client may send."""
        self.sendable = sendable
        """Negative if the client has lowered its initial window size after we sent data."""
        self.receivable = receivable
        self._owed = 0

    def grant(self, size: int) -> None:
        """Allow us to send `size` more bytes."""
        self.sendable += size
        if self.sendable > MAX_31_BITS:
            raise ProtocolError(FLOW_CONTROL_ERROR, "a flow control window has overflowed")

    def receive(self, size: int) -> None:
        """Count bytes from the client."""
        if size > self.receivable:
            raise ProtocolError(FLOW_CONTROL_ERROR, "the client has exceeded its window")
        self.receivable -= size

    def release(self, size: int) -> int:
        """Count bytes as processed, and return the increment to send now, or 0."""
        self._owed += size
        return self._extend(self._owed) if self._owed >= self.receivable else 0

    def widen(self, size: int) -> int:
        """Let the client send `size` bytes at once, and return the increment to send, or 0."""
        return self._extend(max(size - self.receivable, 0))

    def _extend(self, increment: int) -> int:
        self.receivable += increment
        self._owed -= increment
        return increment


class Stream:
    """A stream on which the server has not finished its response."""

    def __init__(self, sendable: int) -> None:
        """`sendable` is the client's initial window size."""
        self.windows = Windows(sendable, DEFAULT_WINDOW)
        self.is_receiving = True
        """Whether the client may still send on it."""
        self.has_headers = False
        """Whether we have sent the response headers."""
