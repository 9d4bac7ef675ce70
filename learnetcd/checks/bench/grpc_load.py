"""The gRPC load generator: a minimal HTTP/2 client, optimized for a single process.

    python -m learnetcd.checks.bench.grpc_load ask PORT METHOD KEY SECONDS CONNECTIONS
    python -m learnetcd.checks.bench.grpc_load watch PORT KEY WATCHERS

METHOD is `Put` or `Range`, optionally followed by `+deadline`. Each connection has one request in
flight at a time. The client builds frames directly from prepared bytes, and parses only frame
headers.

Its output is the same as that of `load`. Each watcher is a separate call, with a hundred per
connection.

Source: RFC 9113, section 4.1 (frames); gRPC over HTTP2.
"""

import json
import selectors
import socket
import sys
import time
from collections.abc import Callable, Iterator
from functools import cache
from itertools import cycle
from struct import pack, unpack_from

from hpack import Encoder

from learnetcd.checks.bench.load import TIMEOUT_S, connect
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest

CALLS: dict[str, Callable[[bytes], Message]] = {
    "KV/Put": lambda key: PutRequest(key, b"x" * 64),
    "KV/Range": RangeRequest,
    "Watch/Watch": lambda key: WatchRequest(WatchCreateRequest(key)),
}
WATCHERS_PER_CONNECTION = 100
PREPARED_CALLS = 1000
TABLE_SIZE = 4096
"""The default size of HPACK's table, in bytes."""

FRAME_HEADER_BYTES = 9

# Frame types
DATA = 0
HEADERS = 1
SETTINGS = 4
PING = 6
WINDOW_UPDATE = 8

# Frame flags
END_STREAM = ACK = 1
END_HEADERS = 4

INITIAL_WINDOW_SIZE = 4
"""The identifier of this setting, not its value."""
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
WINDOW = pack(">I", (1 << 31) - 1 - 65_535)
"""The increment from the default flow control window to the largest, which outlasts any round."""


def frame(kind: int, flags: int, stream: int, content: bytes = b"") -> bytes:
    """Encode a frame. Stream 0 stands for the whole connection."""
    length = len(content).to_bytes(3, "big")
    return length + pack(">BBI", kind, flags, stream) + content


@cache
def header_blocks(method: str, has_deadline: bool) -> tuple[bytes, ...]:
    """Encode the headers of consecutive calls. The sequence resets HPACK's table, so it can repeat.

    Like Go's client, it sends the remaining time, which differs for each call.
    """
    encoder = Encoder()
    encoder.header_table_size = 0  # shrinking the table tells the server to empty it
    encoder.header_table_size = TABLE_SIZE
    headers = [
        (":method", "POST"),
        (":scheme", "http"),
        (":path", f"/etcdserverpb.{method}"),
        (":authority", "127.0.0.1"),
        ("content-type", "application/grpc"),
        ("te", "trailers"),
    ]
    blocks = []
    for number in range(PREPARED_CALLS):
        remaining_us = 59_999_999 - number
        timeout = [("grpc-timeout", f"{remaining_us}u")] if has_deadline else []
        blocks.append(encoder.encode(headers + timeout))
    return tuple(blocks)


class Client:
    """An HTTP/2 connection that makes the same gRPC call repeatedly."""

    def __init__(self, port: int, method: str, key: str, request: Message | None = None) -> None:
        """Connect and encode the call, using `request` or the default request for the key."""
        method, _, deadline = method.partition("+")
        self.socket: socket.socket = connect(port)
        window_setting = pack(">H", INITIAL_WINDOW_SIZE) + WINDOW
        settings = frame(SETTINGS, flags=0, stream=0, content=window_setting)
        window_update = frame(WINDOW_UPDATE, flags=0, stream=0, content=WINDOW)
        self.socket.sendall(PREFACE + settings + window_update)
        if request is None:
            request = CALLS[method](key.encode())
        message = request.encode()
        # gRPC puts a "compressed" flag and a length before each message.
        self._message = b"\0" + pack(">I", len(message)) + message
        self._headers = cycle(header_blocks(method, bool(deadline)))
        self._stream = -1  # so that the first call uses stream 1
        self._unread = b""
        server_preface = list(self.frames())
        assert server_preface, "the server greets, too"

    def call(self, *, end_stream: bool = True) -> None:
        """Start the next call. `end_stream` means that it consists of a single request."""
        self._stream += 2  # a client's streams have odd IDs
        flags = END_STREAM if end_stream else 0
        self.socket.sendall(
            frame(HEADERS, END_HEADERS, self._stream, next(self._headers))
            + frame(DATA, flags, self._stream, self._message)
        )

    def frames(self) -> Iterator[tuple[int, int]]:
        """Yield the type and flags of each available frame, acknowledging settings and pings."""
        data = self.socket.recv(1 << 18)
        assert data, "the server has closed the connection"
        data = self._unread + data
        start = 0
        while len(data) >= start + FRAME_HEADER_BYTES:
            length_and_kind, flags = unpack_from(">IB", data, start)
            length = length_and_kind >> 8
            kind = length_and_kind & 0xFF
            end = start + FRAME_HEADER_BYTES + length
            if len(data) < end:
                break
            if kind in (SETTINGS, PING) and not flags & ACK:
                content = data[end - length : end] if kind == PING else b""
                self.socket.sendall(frame(kind, ACK, stream=0, content=content))
            yield kind, flags
            start = end
        self._unread = data[start:]


def send_requests(port: int, method: str, key: str, seconds: float, connections: int) -> None:
    """On each connection, send the next request as soon as the last one completes."""
    selector = selectors.DefaultSelector()
    clients = [Client(port, f"KV/{method}", key) for _ in range(connections)]
    print("connected", flush=True)
    for client in clients:
        selector.register(client.socket, selectors.EVENT_READ, client)
        client.call()
    responses = messages = 0
    began = time.perf_counter()
    while (now := time.perf_counter()) < began + seconds:
        for ready, _ in selector.select(TIMEOUT_S):
            for kind, flags in ready.data.frames():
                if kind == DATA:
                    messages += 1
                elif kind == HEADERS and flags & END_STREAM:
                    # Trailers end every call, but only a successful one has a message before them.
                    responses += 1
                    assert messages >= responses, "a request was refused"
                    ready.data.call()
    print(json.dumps({"answers": responses, "seconds": now - began}))


def watch(port: int, key: str, watchers: int) -> None:
    """Open many watches on one key, and count the events after a change."""
    per_client = min(watchers, WATCHERS_PER_CONNECTION)
    clients = [Client(port, "Watch/Watch", key) for _ in range(watchers // per_client)]
    for client in clients:
        for _ in range(per_client):
            client.call(end_stream=False)
    assert receive_messages(clients, per_client) == watchers, "not all watchers wait"
    print("waiting", flush=True)
    sys.stdin.readline()
    print(json.dumps({"told": receive_messages(clients, per_client)}))


def receive_messages(clients: list[Client], per_client: int) -> int:
    """Wait until each client has received this many messages."""
    messages = 0
    for client in clients:
        received = 0
        while received < per_client:
            received += sum(kind == DATA for kind, _ in client.frames())
        messages += received
    return messages


def put(port: int, key: str) -> None:
    """Write a key once."""
    client = Client(port, "KV/Put", key)
    client.call()
    receive_messages([client], 1)
    client.socket.close()


def read_range(port: int, request: RangeRequest) -> None:
    """Read keys once, however many there are."""
    client = Client(port, "KV/Range", key="", request=request)
    client.call()
    has_data = False
    is_done = False
    while not is_done:
        for kind, flags in client.frames():
            if kind == DATA:
                has_data = True
            elif kind == HEADERS and flags & END_STREAM:
                is_done = True
    client.socket.close()
    assert has_data, "the request was refused"


def _main(mode: str, port: str, *args: str) -> None:
    if mode == "ask":
        method, key, seconds, connections = args
        send_requests(int(port), method, key, float(seconds), int(connections))
    else:
        key, watchers = args
        watch(int(port), key, int(watchers))


if __name__ == "__main__":
    _main(*sys.argv[1:])
