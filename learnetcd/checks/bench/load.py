"""The load generator: a minimal HTTP client that runs in its own process.

    python -m learnetcd.checks.bench.load ask PORT METHOD PATH SECONDS CONNECTIONS [CA-FILE]
    python -m learnetcd.checks.bench.load watch PORT PATH WATCHERS

To measure the server rather than itself, the client does as little as possible. It uses raw sockets
with one request in flight on each, and parses only the status and length of each response. It sends
the same bytes to learnetcd and etcd, over TLS if given a CA file.

`send_requests` prints a line once all sockets are connected, and a line of JSON at the end. `watch`
prints a line once all watchers are waiting. After reading a line from standard input, it waits for
their events and prints how many watchers received one.
"""

import json
import selectors
import socket
import ssl
import sys
import time

BODY = b"value=" + b"x" * 64
TIMEOUT_S = 60

_END_OF_HEAD = b"\r\n\r\n"
_CONTENT_LENGTH = b"Content-Length: "
_LAST_CHUNK = b"\r\n0\r\n\r\n"
_STATUS_OFFSET = len(b"HTTP/1.1 ")


def encode_request(method: str, path: str) -> bytes:
    """Encode the request that is sent repeatedly."""
    lines = [f"{method} {path} HTTP/1.1", "Host: 127.0.0.1", "Accept-Encoding: identity"]
    body = b""
    if method == "PUT":
        body = BODY
        lines += ["Content-Type: application/x-www-form-urlencoded", f"Content-Length: {len(body)}"]
    return "\r\n".join([*lines, "", ""]).encode() + body


def connect(port: int, tls: ssl.SSLContext | None = None) -> socket.socket:
    """Open a connection."""
    connection = socket.create_connection(("127.0.0.1", port), timeout=TIMEOUT_S)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return tls.wrap_socket(connection, server_hostname="127.0.0.1") if tls else connection


def read_response(connection: socket.socket) -> None:
    """Read a complete response, which must be successful."""
    data = connection.recv(1 << 16)
    while (head_length := data.find(_END_OF_HEAD)) < 0:
        data += read_more(connection)
    digits_start = data.index(_CONTENT_LENGTH) + len(_CONTENT_LENGTH)
    digits_end = data.index(b"\r\n", digits_start)
    body_length = int(data[digits_start:digits_end])
    total_length = head_length + len(_END_OF_HEAD) + body_length
    while len(data) < total_length:
        data += read_more(connection)
    assert data.startswith(b"2", _STATUS_OFFSET), f"this is no success: {data!r}"


def read_more(connection: socket.socket) -> bytes:
    """Read more of a response. A closed connection is an error."""
    data = connection.recv(1 << 16)
    assert data, "the server has closed the connection"
    return data


def send_requests(
    port: int, method: str, path: str, seconds: float, connections: int, ca_file: str = ""
) -> None:
    """On each connection, send the next request as soon as the last one completes."""
    tls = ssl.create_default_context(cafile=ca_file) if ca_file else None
    request_bytes = encode_request(method, path)
    selector = selectors.DefaultSelector()
    clients = [connect(port, tls) for _ in range(connections)]
    print("connected", flush=True)
    for connection in clients:
        selector.register(connection, selectors.EVENT_READ)
        connection.send(request_bytes)
    responses = 0
    began = time.perf_counter()
    while (now := time.perf_counter()) < began + seconds:
        for key, _ in selector.select(TIMEOUT_S):
            connection = key.fileobj  # type: ignore[assignment]  # only sockets are registered
            read_response(connection)
            responses += 1
            connection.send(request_bytes)
    print(json.dumps({"answers": responses, "seconds": now - began}))


def watch(port: int, path: str, watchers: int) -> None:
    """Watch one key on many connections, and count the events after a change."""
    request_bytes = encode_request("GET", f"{path}?wait=true")
    waiting = [connect(port) for _ in range(watchers)]
    for connection in waiting:
        connection.send(request_bytes)
    for connection in waiting:
        assert b"X-Etcd-Index" in connection.recv(1 << 16), "the head must come at once"
    print("waiting", flush=True)
    sys.stdin.readline()
    notified = 0
    for connection in waiting:
        data = b""
        while _LAST_CHUNK not in data:
            data += read_more(connection)
        if b'"action":"set"' in data:
            notified += 1
    print(json.dumps({"told": notified}))


def _main(mode: str, port: str, *args: str) -> None:
    if mode == "ask":
        method, path, seconds, connections, *ca_file = args
        send_requests(int(port), method, path, float(seconds), int(connections), *ca_file)
    else:
        path, watchers = args
        watch(int(port), path, int(watchers))


if __name__ == "__main__":
    _main(*sys.argv[1:])
