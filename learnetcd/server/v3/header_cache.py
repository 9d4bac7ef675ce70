"""The header cache: encodes or decodes a repeated header block only once.

    first answer     :status 200, content-type application/grpc     19 bytes; the table grows
    later answers    the same                                       2 bytes: rows 8 and 64

HPACK keeps a table of headers for each direction of a connection, and sends a known header as its
index in that table. A block that contains only indexes has the same meaning until the table
changes. Any other block may change the table, so it clears the cache.

The `hpack` library does the actual work. Without the cache, it takes a tenth of a call's time.

Source: RFC 7541, sections 2.3 and 6.1.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from hpack import Decoder, Encoder, HeaderTuple


def has_only_rows(block: bytes) -> bool:
    """Whether a block holds only indexes (high bit set), leaving the table unchanged."""
    return min(block, default=0) >= 0x80


class CachingEncoder(Encoder):
    """Encodes our response headers, of which there are only a few."""

    def __init__(self) -> None:
        super().__init__()
        self._blocks: dict[tuple[object, ...], bytes] = {}

    def encode(self, headers: Iterable[Any], huffman: bool = False) -> bytes:
        """Encode (name, value) pairs, given as bytes or strings, into a header block.

        Huffman coding is disabled. hpack's implementation is quadratic in the string length, and a
        status message may echo a client's long path, which would stall the member for seconds.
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
    """Decodes a client's headers, caching only the last block to bound memory use."""

    _last: tuple[bytes, bool] | None = None
    _headers: tuple[HeaderTuple, ...] = ()

    def decode(self, data: bytes, raw: bool = False) -> Iterable[HeaderTuple]:
        """Read a block."""
        if (data, raw) != self._last:
            self._headers = tuple(super().decode(data, raw))
            self._last = (data, raw) if has_only_rows(data) else None
        return self._headers
