"""Streams: many messages in one long-lived HTTP response.

**The message stream** is a sequence of length-prefixed messages. To keep an idle connection alive,
it periodically carries a *link heartbeat*, which has no sender and no receiver:

    00 00 00 00 00 00 00 1e   08 08 10 00 18 00 ...      30 bytes of Message follow
    00 00 00 00 00 00 00 2e   08 04 10 c7 ac d3 ...

**The append stream** omits what both ends already know. A busy leader sends one AppendEntries after
another, each starting where the last one ended. Every frame begins with a type byte:

    00                                                   a link heartbeat
    02   length, Message                                 a full AppendEntries
    01   count, count x (length, Entry), commit index    a continuation of the previous one

Both ends remember the (term, index) at which the last AppendEntries ended. A continuation frame
implicitly comes from the same leader, has that entry as its previous entry, and numbers its entries
from there. Sending only a new commit index takes 17 bytes. All numbers are eight bytes, big-endian.

HTTP delivers a stream in chunks of arbitrary size, so a decoder buffers the bytes that it receives
and returns each message once it is complete.

Source: etcd 3.4 etcdserver/api/rafthttp/message_codec.go, msgappv2_codec.go.

Left out: version 1 of the append stream, which etcd 2.0 used.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterator
from enum import Enum, IntEnum

from learnetcd.etcd.peer import messages
from learnetcd.etcd.peer.messages import NUMBER_BYTES, encode_uint64
from learnetcd.etcd.raft.messages import AppendEntries, Message
from learnetcd.etcd.storage.mapping import from_entry, to_entry
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.raftpb import MessageType
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_FRAME_BYTES = 512 * 1024 * 1024
"""The maximum frame length, as in etcd. Longer frames are rejected."""

LINK_HEARTBEAT = raftpb.Message(type=MessageType.HEARTBEAT).encode()


class StreamKind(Enum):
    """The two kinds of stream, named as in the request path."""

    MESSAGE = "message"
    APPEND = "msgapp"


def add_length_prefix(data: bytes) -> bytes:
    """Prefix data with its length."""
    return encode_uint64(len(data)) + data


class ReceiveBuffer:
    """A buffer of bytes that have been received but not yet decoded."""

    def __init__(self) -> None:
        self._data = b""
        self._at = 0

    def feed(self, data: bytes) -> None:
        """Append received bytes."""
        self._data = self._data[self._at :] + data
        self._at = 0

    def mark(self) -> int:
        """The current position, to rewind to if the next frame is incomplete."""
        return self._at

    def rewind(self, mark: int) -> None:
        """Rewind to a position returned by `mark`."""
        self._at = mark

    def take(self, count: int) -> bytes:
        """Consume `count` bytes, or raise `IncompleteFrame` if they have not all arrived."""
        end = self._at + count
        if end > len(self._data):
            raise IncompleteFrame
        taken = self._data[self._at : end]
        self._at = end
        return taken

    def take_number(self) -> int:
        """Consume an eight-byte number."""
        return int.from_bytes(self.take(NUMBER_BYTES), "big")

    def take_length_prefixed(self) -> bytes:
        """Consume a length-prefixed value."""
        length = self.take_number()
        if length > MAX_FRAME_BYTES:
            raise messages.malformed_error(f"invalid length of {length} bytes")
        return self.take(length)


class IncompleteFrame(Exception):
    """More bytes are needed."""


class Decoder(ABC):
    """Decodes one stream for the lifetime of its connection."""

    def __init__(self) -> None:
        self._incoming = ReceiveBuffer()

    def feed(self, data: bytes) -> Iterator[Message | None]:
        """Add bytes and yield each complete message, or None for a link heartbeat."""
        incoming = self._incoming
        incoming.feed(data)
        while True:
            mark = incoming.mark()
            try:
                message = self._next()
            except IncompleteFrame:
                incoming.rewind(mark)
                return
            yield message

    @abstractmethod
    def _next(self) -> Message | None:
        """Decode the next message, or raise `IncompleteFrame` if it has not fully arrived."""


# --- the message stream ---------------------------------------------------------------------------


class MessageEncoder:
    """Encodes a message stream."""

    heartbeat = add_length_prefix(LINK_HEARTBEAT)

    def encode(self, message: Message) -> bytes:
        """Encode a message as one frame."""
        return add_length_prefix(messages.encode(message))


class MessageDecoder(Decoder):
    """Decodes a message stream."""

    def _next(self) -> Message | None:
        return messages.decode(self._incoming.take_length_prefixed())


# --- the append stream ----------------------------------------------------------------------------


class AppendFrame(IntEnum):
    """The type byte."""

    LINK_HEARTBEAT = 0
    CONTINUED = 1
    FULL = 2


@fast_dataclass(frozen=True, slots=True)
class AppendPosition:
    """The term and index at which a stream's last AppendEntries ended."""

    term: int = 0
    index: int = 0

    @classmethod
    def of(cls, append: AppendEntries) -> AppendPosition:
        """The end of `append`."""
        return cls(append.term, append.previous_index + len(append.entries))

    def is_continued_by(self, append: AppendEntries) -> bool:
        """Whether `append` can be encoded as a continuation frame."""
        # Not if the previous entry is from an earlier term, which the frame cannot express.
        is_same_term = append.term == append.previous_term == self.term
        return is_same_term and append.previous_index == self.index


class AppendEncoder:
    """Encodes an append stream."""

    heartbeat = bytes([AppendFrame.LINK_HEARTBEAT])

    def __init__(self) -> None:
        self._end = AppendPosition()

    def encode(self, append: AppendEntries) -> bytes:
        """Encode AppendEntries, as a continuation frame if possible."""
        continued = self._end.is_continued_by(append)
        self._end = AppendPosition.of(append)
        if not continued:
            return bytes([AppendFrame.FULL]) + add_length_prefix(messages.encode(append))
        entries = b"".join(add_length_prefix(to_entry(entry).encode()) for entry in append.entries)
        count = encode_uint64(len(append.entries))
        commit_index = encode_uint64(append.commit_index)
        return bytes([AppendFrame.CONTINUED]) + count + entries + commit_index


class AppendDecoder(Decoder):
    """Decodes an append stream."""

    def __init__(self, sender: int, receiver: int) -> None:
        """Create a decoder for a new connection. Continuation frames omit these two IDs."""
        super().__init__()
        self._sender = sender
        self._receiver = receiver
        self._end = AppendPosition()

    def _next(self) -> AppendEntries | None:
        append = self._read_frame()
        if append is not None:
            self._end = AppendPosition.of(append)
        return append

    def _read_frame(self) -> AppendEntries | None:
        incoming = self._incoming
        (kind,) = incoming.take(1)
        match kind:
            case AppendFrame.LINK_HEARTBEAT:
                return None
            case AppendFrame.FULL:
                message = messages.decode(incoming.take_length_prefixed())
                if not isinstance(message, AppendEntries):
                    raise messages.malformed_error(f"expected an AppendEntries, found {message}")
                return message
            case AppendFrame.CONTINUED:
                return self._read_continuation()
            case _:
                raise messages.malformed_error(f"unknown frame type {kind}; expected 0, 1 or 2")

    def _read_continuation(self) -> AppendEntries:
        incoming = self._incoming
        end = self._end
        entries = []
        count = incoming.take_number()
        first_index = end.index + 1
        for index in range(first_index, first_index + count):
            entry = from_entry(raftpb.Entry.decode(incoming.take_length_prefixed()))
            if entry.index != index:
                raise messages.malformed_error(f"expected entry {index}, found entry {entry}")
            entries.append(entry)
        commit_index = incoming.take_number()
        return AppendEntries(
            sender=self._sender,
            receiver=self._receiver,
            term=end.term,
            previous_index=end.index,
            previous_term=end.term,
            entries=tuple(entries),
            commit_index=commit_index,
        )
