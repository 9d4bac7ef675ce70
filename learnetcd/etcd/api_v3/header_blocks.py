"""Header blocks: HPACK, the encoding of HTTP/2's headers.

    83                              row 3 of the table, which is `:method: POST`
    44 08 2f 4b 56 2f 50 75 74 21   the name of row 4 with a new value; add the pair to the table
    be                              row 62, the pair that was added last

The table has 61 fixed rows, followed by the most recent headers of the connection. We decode all of
HPACK, but our own few headers never use the table.

The `hpack` library supplies the fixed rows and the Huffman code. Its own decoder would take longer
than the rest of a call whenever the client sends a deadline.

A block is decoded frame by frame, because a megabyte at once would delay heartbeats. Oversized
headers are dropped, but the rest of their block is still decoded: the table belongs to the whole
connection, and its other calls must not fail.

Source: RFC 7541, sections 4 (the table), 5 (integers and strings) and 6 (headers).
"""

from hpack.huffman_table import HUFFMAN_COMPLETE, HUFFMAN_EMIT_SYMBOL, HUFFMAN_FAIL, HUFFMAN_TABLE
from hpack.table import HeaderTable

from learnetcd.etcd.api_v3.headers import Headers
from learnetcd.etcd.api_v3.http2_frames import COMPRESSION_ERROR, ProtocolError

FIXED_ROWS = [(name.decode(), value.decode()) for name, value in HeaderTable.STATIC_TABLE]
TABLE_SIZE = 4096
"""The most bytes that a client may keep in the table."""
OVERHEAD = 32
"""What each header counts for in addition to its name and value."""
MAX_HEADERS_SIZE = 1 << 20
"""The limit for the decoded headers of one call, as for HTTP/1.1."""

# The first bits of a header say how it is encoded, and the remaining bits begin a number.
INDEXED = 0b1000_0000
LITERAL_WITH_INDEXING = 0b0100_0000
TABLE_SIZE_UPDATE = 0b0010_0000

HUFFMAN_ENCODED = 0b1000_0000
"""A flag in the first byte of a string."""

NO_TABLE = b"\x20"
"""Sets the table's size to 0. After that, no limit that the client sets can concern us."""


def encode_headers(headers: Headers) -> bytes:
    """Encode each header as two literal strings."""
    return b"".join(b"\0" + encode_string(name) + encode_string(value) for name, value in headers)


def encode_string(text: str) -> bytes:
    """Encode a length, seven bits at a time, followed by the text."""
    data = text.encode("latin-1")
    if len(data) < 0x7F:
        return bytes([len(data)]) + data
    # RFC 7541 §5.1: after 0x7F comes the rest, low bits first. A set top bit means "more follows".
    length = [0x7F]
    rest = len(data) - 0x7F
    while rest >= 0x80:
        length.append(0x80 | (rest & 0x7F))
        rest >>= 7
    length.append(rest)
    return bytes(length) + data


class IncompleteNumber(Exception):
    """A number continues in the next frame."""


class StringDecoder:
    """A name or a value, which may span several frames."""

    __slots__ = ("_is_complete", "_is_huffman", "_state", "_text", "missing")

    def __init__(self, length: int, is_huffman: bool) -> None:
        self.missing = length
        """The number of encoded bytes that have yet to arrive."""
        self._is_huffman = is_huffman
        self._text = bytearray()
        self._state = 0
        """The state of the Huffman automaton, which reads four bits at a time."""
        self._is_complete = True
        """Whether the code may end here."""

    def feed(self, data: bytes) -> None:
        """Decode the next bytes."""
        self.missing -= len(data)
        if len(self._text) > MAX_HEADERS_SIZE:
            self._is_complete = True  # the header will be dropped, so its end does not matter
        elif not self._is_huffman:
            self._text += data
        elif data:
            state = self._state
            flags = 0
            text = self._text
            for byte in data:
                for bits in (byte >> 4, byte & 0x0F):
                    state, flags, symbol = HUFFMAN_TABLE[state * 16 + bits]
                    if flags & HUFFMAN_FAIL:
                        raise ProtocolError(COMPRESSION_ERROR, "invalid Huffman code")
                    if flags & HUFFMAN_EMIT_SYMBOL:
                        text.append(symbol)
            self._state = state
            self._is_complete = bool(flags & HUFFMAN_COMPLETE)

    def finish(self) -> str:
        """Return the string, with one character per byte."""
        if not self._is_complete:
            raise ProtocolError(COMPRESSION_ERROR, "invalid Huffman code")
        return self._text.decode("latin-1")


class HeaderDecoder:
    """Decodes the header blocks of one connection, in order."""

    def __init__(self) -> None:
        """Start with only the fixed rows."""
        self._rows = FIXED_ROWS.copy()
        self._table_size = 0
        self._table_capacity = TABLE_SIZE
        self._block = b""
        self._offset = 0
        self._headers: dict[str, str] = {}
        self._headers_size = 0
        self._is_too_large = False
        self._is_in_literal = False
        """Whether the strings of a header come next. The fields below describe that header."""
        self._adds_row = False
        self._name: str | None = None
        self._string: StringDecoder | None = None

    def feed(self, piece: bytes) -> None:
        """Decode the next piece of a block, or raise `ProtocolError`."""
        self._block = self._block[self._offset :] + piece
        self._offset = start = 0
        try:
            while start < len(self._block):
                if self._is_in_literal:
                    self._read_string()
                else:
                    self._read_header()
                start = self._offset
        except IncompleteNumber:
            self._offset = start  # read the number again when the next piece arrives

    def finish(self) -> tuple[dict[str, str], bool]:
        """End a block. Return its headers, and whether any were dropped for their size."""
        if self._is_in_literal or self._offset < len(self._block):
            raise ProtocolError(COMPRESSION_ERROR, "the header block ends too early")
        result = self._headers, self._is_too_large
        self._headers = {}
        self._headers_size = 0
        self._is_too_large = False
        return result

    # -- the table ----------------------------------------------------------------------------

    def _table_entry(self, index: int) -> tuple[str, str]:
        if not 0 < index <= len(self._rows):
            raise ProtocolError(COMPRESSION_ERROR, f"the header table has no row {index}")
        return self._rows[index - 1]

    def _add_row(self, name: str, value: str) -> None:
        self._rows.insert(len(FIXED_ROWS), (name, value))
        self._table_size += len(name) + len(value) + OVERHEAD
        self._evict()

    def _resize(self, capacity: int) -> None:
        if capacity > TABLE_SIZE:
            raise ProtocolError(COMPRESSION_ERROR, f"the header table can't hold {capacity} bytes")
        self._table_capacity = capacity
        self._evict()

    def _evict(self) -> None:
        while self._table_size > self._table_capacity:
            name, value = self._rows.pop()
            self._table_size -= len(name) + len(value) + OVERHEAD

    # -- the block ----------------------------------------------------------------------------

    def _read_header(self) -> None:
        """Read a header that is in the table, or the start of one that is not."""
        first = self._block[self._offset]
        if first & INDEXED:  # 1xxxxxxx: a row
            name, value = self._table_entry(self._read_integer(0x7F))
            self._store_header(name, value)
        elif first & TABLE_SIZE_UPDATE and not first & LITERAL_WITH_INDEXING:  # 001xxxxx: a size
            self._resize(self._read_integer(0x1F))
        else:  # 01xxxxxx or 000?xxxx: the row of the name, or 0 if the name follows as a string
            self._adds_row = bool(first & LITERAL_WITH_INDEXING)
            index_mask = 0x3F if self._adds_row else 0x0F
            index = self._read_integer(index_mask)
            self._name = self._table_entry(index)[0] if index else None
            self._is_in_literal = True

    def _read_string(self) -> None:
        """Read as much of a header's name or value as has arrived."""
        string = self._string
        if string is None:
            is_huffman = bool(self._block[self._offset] & HUFFMAN_ENCODED)
            string = self._string = StringDecoder(self._read_integer(0x7F), is_huffman)
        data = self._block[self._offset : self._offset + string.missing]
        self._offset += len(data)
        string.feed(data)
        if string.missing:
            return
        text = string.finish()
        self._string = None
        if self._name is None:
            self._name = text
            return
        self._is_in_literal = False
        self._store_header(self._name, text)
        if self._adds_row:
            self._add_row(self._name, text)

    def _store_header(self, name: str, value: str) -> None:
        size = self._headers_size + len(name) + len(value) + OVERHEAD
        if size > MAX_HEADERS_SIZE:
            self._is_too_large = True
            return
        self._headers_size = size
        if name not in self._headers:  # if a header is repeated, the first wins, as in Go
            self._headers[name] = value

    def _read_integer(self, mask: int) -> int:
        """Read a number from the masked bits. If all are set, further bytes add to it."""
        number = self._read_byte() & mask
        if number < mask:
            return number
        for shift in range(0, 35, 7):  # five bytes of seven bits hold any 32-bit number
            byte = self._read_byte()
            number += (byte & 0x7F) << shift
            if byte < 0x80:
                return number
        raise ProtocolError(COMPRESSION_ERROR, "a number in the headers is too long")

    def _read_byte(self) -> int:
        if self._offset == len(self._block):
            raise IncompleteNumber
        self._offset += 1
        return self._block[self._offset - 1]
