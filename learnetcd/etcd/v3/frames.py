"""Frames: how a message lies in the body of a call.

    00  00 00 00 03  0a 01 61
    |   |            the message
    |   its length
    whether it is compressed

A message may come in many pieces, and a piece may hold many messages.

Source: gRPC over HTTP2, "Length-Prefixed-Message"; grpc-go rpc_util.go for the texts.
"""

from __future__ import annotations

from struct import Struct

from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status

HEAD = Struct(">BI")
AROUND_REQUEST = 512 * 1024
"""What etcd allows for that is around a request, on top of `--max-request-bytes`."""
LARGEST_MESSAGE = 1536 * 1024 + AROUND_REQUEST
"""What etcd takes, unless `--max-request-bytes` says otherwise."""


def framed(message: bytes) -> bytes:
    """Put a message into a frame. We never compress."""
    return HEAD.pack(0, len(message)) + message


def too_large(length: int, largest: int = LARGEST_MESSAGE) -> Status:
    """Why a message is not taken."""
    told = f"grpc: received message larger than max ({length} vs. {largest})"
    return Status(Code.RESOURCE_EXHAUSTED, told)


class FrameReader:
    """Takes messages out of the body of a call."""

    __slots__ = ("_buffer", "_encoding", "_largest")

    def __init__(self, encoding: str = "identity", largest: int = LARGEST_MESSAGE) -> None:
        """`encoding` is the header `grpc-encoding`."""
        self._buffer = bytearray()
        self._encoding = encoding
        self._largest = largest

    def feed(self, data: bytes) -> None:
        """Take more bytes."""
        self._buffer += data

    @property
    def is_empty(self) -> bool:
        """Whether no byte of a next message is there."""
        return not self._buffer

    @property
    def missing(self) -> int:
        """How many bytes the next message still lacks; 0 if its length has not arrived."""
        if len(self._buffer) < HEAD.size:
            return 0
        length: int = HEAD.unpack_from(self._buffer)[1]
        return max(HEAD.size + length - len(self._buffer), 0)

    def next(self) -> bytes | None:
        """Take the next message, if all of it is there; `Refused` if it can't be taken."""
        if len(self._buffer) < HEAD.size:
            return None
        is_compressed, length = HEAD.unpack_from(self._buffer)
        if is_compressed and self._encoding in ("", "identity"):
            said = "grpc: compressed flag set with identity or empty encoding"
            raise Refused(Status(Code.INTERNAL, said))
        if is_compressed:
            raise Refused(
                Status(
                    Code.UNIMPLEMENTED,
                    f'grpc: Decompressor is not installed for grpc-encoding "{self._encoding}"',
                )
            )
        if length > self._largest:
            raise Refused(too_large(length, self._largest))
        end = HEAD.size + length
        if len(self._buffer) < end:
            return None
        message = bytes(self._buffer[HEAD.size : end])
        del self._buffer[:end]
        return message
