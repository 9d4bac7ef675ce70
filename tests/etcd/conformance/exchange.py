"""HTTP on a socket, as little as the cases need: every byte that is sent is in sight."""

import socket
from dataclasses import dataclass, field

from tests.support.waiting import TIMEOUT_S


class ConnectionClosedError(Exception):
    """The server closed the connection in the middle, or before it said anything."""


class ReadTimeoutError(Exception):
    """The server did not say in time what was waited for."""


@dataclass(frozen=True)
class ResponseHead:
    """The beginning of a response."""

    status: int
    headers: dict[str, str]
    """By names in lower case."""

    @property
    def is_chunked(self) -> bool:
        return self.headers.get("transfer-encoding") == "chunked"


@dataclass(frozen=True)
class RawResponse:
    """A whole response."""

    status: int
    headers: dict[str, str]
    body: bytes


@dataclass
class Connection:
    """One connection to a server."""

    port: int
    _buffer: bytes = b""
    _socket: socket.socket = field(init=False)

    def __post_init__(self) -> None:
        self._socket = socket.create_connection(("127.0.0.1", self.port), timeout=TIMEOUT_S)

    def close(self) -> None:
        self._socket.close()

    # -- sending ------------------------------------------------------------------------------

    def request(
        self,
        method: str,
        target: str,
        headers: list[tuple[str, str]],
        body: bytes | None,
        timeout_s: float,
    ) -> RawResponse:
        """Send a request and read its response."""
        self.send_request(method, target, headers, body)
        return self.response(method, timeout_s)

    def send_request(
        self, method: str, target: str, headers: list[tuple[str, str]], body: bytes | None
    ) -> None:
        lines = [f"{method} {target} HTTP/1.1", f"Host: 127.0.0.1:{self.port}"]
        lines += [f"{name}: {value}" for name, value in headers]
        if body is not None:
            lines.append(f"Content-Length: {len(body)}")
        self.send("\r\n".join([*lines, "\r\n"]).encode() + (body or b""))

    def send(self, data: bytes) -> None:
        try:
            self._socket.settimeout(TIMEOUT_S)
            self._socket.sendall(data)
        except OSError as error:
            raise ConnectionClosedError(f"could not send: {error}") from None

    # -- reading ------------------------------------------------------------------------------

    def response(self, method: str, timeout_s: float) -> RawResponse:
        """The next response, whole."""
        head = self.head(timeout_s)
        return RawResponse(head.status, head.headers, self._body(method, head, timeout_s))

    def head(self, timeout_s: float = TIMEOUT_S) -> ResponseHead:
        """The next head."""
        first, *lines = self._read_until(b"\r\n\r\n", timeout_s).decode("iso-8859-1").split("\r\n")
        headers = dict(line.split(": ", 1) for line in lines)
        status = int(first.split(" ")[1])
        return ResponseHead(status, {name.lower(): value for name, value in headers.items()})

    def _body(self, method: str, head: ResponseHead, timeout_s: float) -> bytes:
        if method == "HEAD" or head.status in {204, 304} or head.status < 200:
            return b""
        if head.is_chunked:
            chunks = []
            while chunk := self.chunk(timeout_s):
                chunks.append(chunk)
            return b"".join(chunks)
        if "content-length" in head.headers:
            return self._read_exactly(int(head.headers["content-length"]), timeout_s)
        return self.read_to_end(timeout_s)

    def chunk(self, timeout_s: float = TIMEOUT_S) -> bytes:
        """The next chunk of a body; the last one is empty. Too slow: nothing of it is lost."""
        while True:
            size, separator, rest = self._buffer.partition(b"\r\n")
            if separator and len(rest) >= (length := int(size, 16)) + 2:
                self._buffer = rest[length + 2 :]
                return rest[:length]
            self._fill(timeout_s)

    def read_to_end(self, timeout_s: float) -> bytes:
        """Everything until the server closes the connection."""
        try:
            while True:
                self._fill(timeout_s)
        except ConnectionClosedError:
            data, self._buffer = self._buffer, b""
            return data

    def is_closed_within(self, timeout_s: float) -> bool:
        """Whether the server closes the connection, without saying more."""
        try:
            self._fill(timeout_s)
        except ReadTimeoutError:
            return False
        except ConnectionClosedError:
            return True
        return False

    def _read_until(self, end: bytes, timeout_s: float) -> bytes:
        while end not in self._buffer:
            self._fill(timeout_s)
        data, _, self._buffer = self._buffer.partition(end)
        return data

    def _read_exactly(self, size: int, timeout_s: float) -> bytes:
        while len(self._buffer) < size:
            self._fill(timeout_s)
        data, self._buffer = self._buffer[:size], self._buffer[size:]
        return data

    def _fill(self, timeout_s: float) -> None:
        self._socket.settimeout(timeout_s)
        try:
            data = self._socket.recv(1 << 20)
        except TimeoutError, BlockingIOError:
            raise ReadTimeoutError("the server says nothing (more)") from None
        except OSError as error:
            raise ConnectionClosedError(str(error)) from None
        if not data:
            raise ConnectionClosedError("the server closed the connection")
        self._buffer += data
