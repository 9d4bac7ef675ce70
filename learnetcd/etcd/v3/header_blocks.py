"""Header blocks: HPACK, the encoding of HTTP/2's headers.

    83                              row 3 of the table, which is `:method: POST`
    44 08 2f 4b 56 2f 50 75 74 21   the name of row 4 with a new value; add the pair to the table
    be                              row 62, the pair that was added last

The table has 61 fixed rows, followed by the most recent headers of the connection. We decode all of
HPACK, but our own few headers never use the table.

The `hpack` library supplies the fixed rows and the Huffman code. Its own decoder would take longer
than the rest of a call whenever the client sends a deadline.

Source: RFC 7541, sections 4 (the table), 5 (integers and strings) and 6 (headers).
"""

from __future__ import annotations

from hpack import HPACKDecodingError
from hpack.huffman_table import decode_huffman
from hpack.table import HeaderTable

from learnetcd.etcd.v3.headers import Headers
from learnetcd.etcd.v3.http2_frames import COMPRESSION_ERROR, ENHANCE_YOUR_CALM, ProtocolError

FIXED_ROWS = [(name.decode(), value.decode()) for name, value in HeaderTable.STATIC_TABLE]
TABLE_SIZE = 4096
"""The most bytes that a client may keep in the table."""
OVERHEAD = 32
"""What each header counts for in addition to its name and value."""
MAX_HEADERS_SIZE = 1 << 16
"""The limit for the headers of one call, both encoded and decoded."""

NO_TABLE = b"\x20"
"""Sets the table's size to 0. After that, no limit that the client sets can concern us."""


def encode_headers(headers: Headers) -> bytes:
    """Encode each header as two literal strings."""
    return b"".join(b"\0" + encode_string(name) + encode_string(value) for name, value in headers)


def encode_string(text: str) -> bytes:
    """Encode a length, seven bits at a time, followed by the text."""
    length = [min(len(text), 0x7F)]
    rest = len(text) - 0x7F
    while rest >= 0x80:
        length.append(0x80 | rest & 0x7F)
        rest >>= 7
    return bytes(length if rest < 0 else [*length, rest]) + text.encode("latin-1")


class HeaderDecoder:
    """Decodes the header blocks of one connection, in order."""

    def __init__(self) -> None:
        """Start with only the fixed rows."""
        self._rows = FIXED_ROWS.copy()
        self._size = 0
        self._capacity = TABLE_SIZE
        self._block = b""
        self._at = 0

    def decode(self, block: bytes) -> dict[str, str]:
        """Return the headers, with one character per byte, or raise `ProtocolError`."""
        self._block, self._at = block, 0
        headers: dict[str, str] = {}
        size = 0
        while self._at < len(block):
            first = block[self._at]
            if first & 0x80:
                name, value = self._row(self._integer(0x7F))
            elif first & 0x40:
                name, value = self._literal(0x3F)
                self._add(name, value)
            elif first & 0x20:
                self._resize(self._integer(0x1F))
                continue
            else:
                name, value = self._literal(0x0F)
            headers[name] = value
            size += len(name) + len(value) + OVERHEAD
            if size > MAX_HEADERS_SIZE:
                raise ProtocolError(ENHANCE_YOUR_CALM, "the headers are too large")
        return headers

    # -- the table ----------------------------------------------------------------------------

    def _row(self, index: int) -> tuple[str, str]:
        if not 0 < index <= len(self._rows):
            raise ProtocolError(COMPRESSION_ERROR, f"the header table has no row {index}")
        return self._rows[index - 1]

    def _add(self, name: str, value: str) -> None:
        self._rows.insert(len(FIXED_ROWS), (name, value))
        self._size += len(name) + len(value) + OVERHEAD
        self._evict()

    def _resize(self, capacity: int) -> None:
        if capacity > TABLE_SIZE:
            raise ProtocolError(COMPRESSION_ERROR, f"the header table can't hold {capacity} bytes")
        self._capacity = capacity
        self._evict()

    def _evict(self) -> None:
        while self._size > self._capacity:
            name, value = self._rows.pop()
            self._size -= len(name) + len(value) + OVERHEAD

    # -- the block ----------------------------------------------------------------------------

    def _literal(self, mask: int) -> tuple[str, str]:
        index = self._integer(mask)
        name = self._row(index)[0] if index else self._string()
        return name, self._string()

    def _string(self) -> str:
        start = self._at
        length = self._integer(0x7F)
        data = self._take(length)
        if self._block[start] & 0x80:
            try:
                data = decode_huffman(data)
            except HPACKDecodingError:
                raise ProtocolError(COMPRESSION_ERROR, "invalid Huffman code") from None
        return data.decode("latin-1")

    def _integer(self, mask: int) -> int:
        """Read a number from the masked bits. If all are set, further bytes add to it."""
        number = self._byte() & mask
        if number < mask:
            return number
        for shift in range(0, 35, 7):
            byte = self._byte()
            number += (byte & 0x7F) << shift
            if byte < 0x80:
                return number
        raise ProtocolError(COMPRESSION_ERROR, "a number in the headers is too long")

    def _byte(self) -> int:
        self._advance(1)
        return self._block[self._at - 1]

    def _take(self, count: int) -> bytes:
        self._advance(count)
        return self._block[self._at - count : self._at]

    def _advance(self, count: int) -> None:
        self._at += count
        if self._at > len(self._block):
            raise ProtocolError(COMPRESSION_ERROR, "the header block ends too early")
