"""Frames: how gRPC delimits messages in the body of a call.

    00  00 00 00 03  0a 01 61
    |   |            the message
    |   its length
    whether it is compressed

A message may span several chunks of data, and one chunk may contain several messages.

Source: gRPC over HTTP2, "Length-Prefixed-Message"; grpc-go rpc_util.go for the error messages.
"""

from struct import Struct

from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status

HEAD = Struct(">BI")
"""What precedes each message: the compression flag and the length."""
REQUEST_OVERHEAD = 512 * 1024
"""The overhead that etcd allows on top of `--max-request-bytes`."""
MAX_MESSAGE_BYTES = 1536 * 1024 + REQUEST_OVERHEAD
"""The largest message that etcd accepts with the default `--max-request-bytes`."""


def frame_message(message: bytes) -> bytes:
    """Put a message into a frame. We never compress."""
    return HEAD.pack(0, len(message)) + message


def too_large_status(length: int, max_bytes: int = MAX_MESSAGE_BYTES) -> Status:
    """Build the error for an oversized message."""
    message = f"grpc: received message larger than max ({length} vs. {max_bytes})"
    return Status(Code.RESOURCE_EXHAUSTED, message)


class FrameReader:
    """Extracts messages from the body of a call."""

    __slots__ = ("_buffer", "_encoding", "_max_bytes")

    def __init__(self, encoding: str = "identity", max_bytes: int = MAX_MESSAGE_BYTES) -> None:
        """`encoding` is the value of the `grpc-encoding` header."""
        self._buffer = bytearray()
        self._encoding = encoding
        self._max_bytes = max_bytes

    def feed(self, data: bytes) -> None:
        """Append received bytes to the buffer."""
        self._buffer += data

    @property
    def is_empty(self) -> bool:
        """Whether the buffer is empty."""
        return not self._buffer

    @property
    def missing(self) -> int:
        """How many bytes the next message still lacks; 0 if its length has not arrived."""
        if len(self._buffer) < HEAD.size:
            return 0
        length: int = HEAD.unpack_from(self._buffer)[1]
        return max(HEAD.size + length - len(self._buffer), 0)

    def next(self) -> bytes | None:
        """Return the next message, or None if it is incomplete. Raise `RpcError` if invalid."""
        if len(self._buffer) < HEAD.size:
            return None
        is_compressed, length = HEAD.unpack_from(self._buffer)
        if is_compressed and self._encoding in ("", "identity"):
            text = "grpc: compressed flag set with identity or empty encoding"
            raise RpcError(Status(Code.INTERNAL, text))
        if is_compressed:
            text = f'grpc: Decompressor is not installed for grpc-encoding "{self._encoding}"'
            raise RpcError(Status(Code.UNIMPLEMENTED, text))
        if length > self._max_bytes:
            raise RpcError(too_large_status(length, self._max_bytes))
        end = HEAD.size + length
        if len(self._buffer) < end:
            return None
        message = bytes(self._buffer[HEAD.size : end])
        del self._buffer[:end]
        return message
