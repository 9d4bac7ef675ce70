r"""The response reader: finds the end of an HTTP response, and reads its head.

    HTTP/1.1 200 OK\r\n               status 200
    X-Etcd-Index: 7\r\n               lines, as they came
    Transfer-Encoding: chunked\r\n
    \r\n                              has_head
    6\r\nfirst\n\r\n                  take_body() == b"first\n"
    0\r\n\r\n                         is_complete, and keeps_alive: the connection is reusable

The reader accepts data in chunks of any size and never blocks; the socket's owner checks its state
after each chunk. The body is returned with any chunked encoding removed.

Source: RFC 9112 §6.3 (where a body ends). httptools (the parser of Node.js) finds the ends.
"""

import re

import httptools

from learnetcd.etcd.api_v2.http import END_OF_HEAD

HEADER = re.compile(r"\n([^:\r\n]+):[ \t]*+((?:[ \t]*+[^ \t\r\n]++)*)")
"""Captures a name, and a value without the blanks around it. `*+` and `++` never backtrack."""
LENGTH = re.compile(r"\ncontent-length:[ \t]*([0-9]{1,18})", re.IGNORECASE)


class ResponseReader:
    """One response, as it arrives."""

    __slots__ = (
        "_chunks",
        "_head",
        "_parser",
        "has_head",
        "has_no_body",
        "is_complete",
        "keeps_alive",
    )

    def __init__(self, method: str) -> None:
        """Read the response to a request with this method."""
        self._parser = httptools.HttpResponseParser(self)
        self._head = b""
        """The bytes up to the end of the head, and perhaps some more."""
        self._chunks: list[bytes] = []
        self.has_no_body = method == "HEAD"
        """Whether there is no body, and the length only says how long it would be (RFC 9110
        §9.3.2)."""
        self.has_head = False
        self.is_complete = False
        self.keeps_alive = False
        """Whether the connection can take another request after this response."""

    def feed(self, data: bytes | bytearray) -> None:
        """Parse more bytes, raising `httptools.HttpParserError` if they are not valid HTTP."""
        if not self.has_head:
            self._head += data
        self._parser.feed_data(data)

    def end(self) -> bool:
        """Record the end of the connection, and return whether the response is complete.

        Without a length and without chunks, the end of the connection ends the body.
        """
        ends_at_close = self.length is None and "transfer-encoding" not in dict(self.headers)
        self.is_complete = self.is_complete or ends_at_close
        return self.is_complete

    @property
    def status(self) -> int:
        """The status code."""
        return self._parser.get_status_code()

    @property
    def lines(self) -> str:
        """All headers as they arrived, each after the newline of the line before."""
        end = END_OF_HEAD.search(self._head)
        assert end is not None, "there is no head yet"
        return self._head[self._head.index(b"\n") : end.start()].decode("latin-1")

    @property
    def headers(self) -> tuple[tuple[str, str], ...]:
        """The headers as pairs: the name in lower case, and the value."""
        return tuple((name.lower(), value) for name, value in HEADER.findall(self.lines))

    @property
    def length(self) -> int | None:
        """The length of the body, if the head has it."""
        match = LENGTH.search(self.lines)
        return None if match is None else int(match[1])

    def take_body(self) -> bytes:
        """The part of the body that has arrived since the last call."""
        body = b"".join(self._chunks)
        self._chunks.clear()
        return body

    # -- called by the parser -----------------------------------------------------------------

    def on_headers_complete(self) -> None:
        """The head is complete."""
        self.has_head = True
        # At the end of the response, the parser has forgotten this.
        self.keeps_alive = self._parser.should_keep_alive()
        self.is_complete = self.has_no_body

    def on_body(self, chunk: bytes) -> None:
        """A piece of the body has arrived."""
        self._chunks.append(chunk)

    def on_message_complete(self) -> None:
        """The response is complete."""
        self.is_complete = True
