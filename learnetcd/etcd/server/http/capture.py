"""HTTP capture: copies of client traffic, for a session that displays it.

    Connection              socket ---> request ---> ... ---> response ---> socket
    CapturingConnection     the same, and keeps the bytes of each request to the member

`learnetcd serve` captures nothing. A session that shows HTTP makes its server use this class.

For a gRPC call, only the headers are kept (`v3.capture`).

Passwords are redacted, because the screen may be shown to a whole room.

Left out: the boundaries between pipelined requests, whose bytes are all attributed to the first;
and requests that are served without the member, such as the member list.
"""

import re
import socket
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from learnetcd.etcd.api_v2.http import Submission
from learnetcd.etcd.server.http.connection import Connection
from learnetcd.etcd.server.http.reader import ReceivedRequest
from learnetcd.etcd.server.waiting_client import LOCAL_CLIENT_HOOK

if TYPE_CHECKING:
    from learnetcd.etcd.server.http.server import HttpServer

MAX_BYTES = 1 << 16
"""The limit for each direction of one exchange."""
MAX_EXCHANGES = 200


@dataclass(slots=True)
class Exchange:
    """The bytes of one request and its response."""

    request: bytes = b""
    response: bytes = b""


HEADER = re.compile(rb"(?im)^(authorization:)[^\r\n]*")
"""An Authorization header. The group is its name."""
ACCOUNTS = re.compile(rb"(?s)^([A-Z]+ /v(?:2|3|3beta)/auth/.*?\r?\n\r?\n).+")
"""A request to an auth endpoint. The group is everything before the body."""


def redact_passwords(request: bytes) -> bytes:
    """Redact passwords from the Authorization header and from the body of an auth request."""
    request = HEADER.sub(rb"\1 (not shown)", request)
    return ACCOUNTS.sub(rb"\1(not shown)", request)


class Capture:
    """The latest exchanges, by request id."""

    def __init__(self) -> None:
        self.exchanges: dict[int, Exchange] = {}
        self.calls: dict[int, Mapping[str, str]] = {}
        """The headers of gRPC calls."""

    def record(self, request_id: int, exchange: Exchange) -> None:
        """Keep an exchange, and drop the oldest."""
        store_bounded(self.exchanges, request_id, exchange)

    def record_call(self, request_id: int, headers: Mapping[str, str]) -> None:
        """Keep the headers of a gRPC call, and drop the oldest."""
        store_bounded(self.calls, request_id, headers)


def store_bounded[RecordT](records: dict[int, RecordT], request_id: int, new: RecordT) -> None:
    """Store a request's record, and drop the oldest if there are too many."""
    records[request_id] = new
    if len(records) > MAX_EXCHANGES:
        del records[next(iter(records))]


class CapturingConnection(Connection):
    """A connection that keeps its bytes."""

    def __init__(self, capture: Capture, server: HttpServer, connected: socket.socket) -> None:
        self._capture = capture
        self._request = b""
        self._exchange = Exchange()
        super().__init__(server, connected)

    def _receive(self, data: bytes) -> None:
        self._request = (self._request + data)[:MAX_BYTES]
        super()._receive(data)

    def _start(self, received: ReceivedRequest) -> None:
        self._exchange = Exchange(redact_passwords(self._request))
        self._request = b""
        exchange = self._exchange
        # The gateway submits its request from a task that starts now and inherits this context.
        token = LOCAL_CLIENT_HOOK.set(
            lambda request_id, _: self._capture.record(request_id, exchange)
        )
        super()._start(received)
        LOCAL_CLIENT_HOOK.reset(token)

    def _submit(self, submission: Submission) -> int:
        exchange = self._exchange
        request_id = super()._submit(submission)
        self._capture.record(request_id, exchange)
        return request_id

    def _send(self, data: bytes) -> None:
        self._exchange.response = (self._exchange.response + data)[:MAX_BYTES]
        super()._send(data)
