"""The header cache: a block of headers that repeats is compressed, or read, only once.

    first answer     :status 200, content-type application/grpc     19 bytes; the table grows
    later answers    the same                                       2 bytes: rows 8 and 64

HTTP/2 keeps a table of headers for each direction of a connection, and sends a known header as the
number of its row. A block of nothing but such numbers means the same until the table changes. Any
other block may change the table, so it empties the cache.

The library `hpack` does the work; without the cache it takes a tenth of the time of a call.

Source: RFC 7541, sections 2.3 and 6.1.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from hpack import Decoder, Encoder, HeaderTuple


def has_only_rows(block: bytes) -> bool:
    """Whether a block leaves the table as it is: only a row's number begins with the bit 1."""
    return min(block, default=0) >= 0x80


class CachingEncoder(Encoder):
    """Compresses our headers; they are few."""

    def __init__(self) -> None:
        super().__init__()
        self._blocks: dict[tuple[object, ...], bytes] = {}

    def encode(self, headers: Iterable[Any], huffman: bool = False) -> bytes:
        """Make a block of (name, value) pairs; they may be bytes or text.

        Texts stay as they are. hpack's time for Huffman's code grows with the square of a text's
        length, and a status may repeat a client's long path: the member would stand for seconds.
        """
        pairs = tuple(headers)
        if pairs in self._blocks and not self.header_table.resized:
            return self._blocks[pairs]
        block = super().encode(pairs, huffman)
        if has_only_rows(block):
            self._blocks[pairs] = block
        else:
            self._blocks.clear()
        return block


class CachingDecoder(Decoder):
    """Reads a client's headers. It keeps only the last block, so no client can fill our memory."""

    _last: tuple[bytes, bool] | None = None
    _headers: tuple[HeaderTuple, ...] = ()

    def decode(self, data: bytes, raw: bool = False) -> Iterable[HeaderTuple]:
        """Read a block."""
        if (data, raw) != self._last:
            self._headers = tuple(super().decode(data, raw))
            self._last = (data, raw) if has_only_rows(data) else None
        return self._headers
