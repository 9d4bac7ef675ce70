"""A proxy on the way, as small as can be: it notes what it was asked, and asks for others.

It passes on only whole answers, as one does that looks into them: not even the head comes earlier.
"""

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

from tests.support.waiting import TIMEOUT_S, elapsed, wait_until


class ForwardProxy(ThreadingHTTPServer):
    """The proxy."""

    daemon_threads = True

    def __init__(self) -> None:
        self.requests: list[str] = []
        self.credentials: set[str] = set()
        self.rejects = False
        self.write_delay_s = 0.0
        """How long it holds back the answer to a write."""
        super().__init__(("127.0.0.1", 0), Handler)

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.server_port}"


class Handler(BaseHTTPRequestHandler):
    server: ForwardProxy

    def do_GET(self) -> None:
        self.record_request()
        parts = urlsplit(self.path)
        assert parts.scheme == "http", f"a proxy is told the whole URL, not {self.path}"
        assert self.headers["host"] == parts.netloc
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        upstream = HTTPConnection(parts.netloc, timeout=TIMEOUT_S)
        headers = {"Content-Type": self.headers.get("content-type", "")}
        upstream.request(self.command, f"{parts.path}?{parts.query}", body, headers)
        response = upstream.getresponse()
        body = response.read()
        upstream.close()
        wait_until(elapsed(self.server.write_delay_s if self.command == "PUT" else 0))
        self.send_response(response.status)
        for name, value in response.getheaders():
            if name.lower() not in {"transfer-encoding", "connection"}:
                self.send_header(name, value)
        with suppress(ConnectionError):  # its client may have lost patience
            self.end_headers()
            self.wfile.write(body)

    do_PUT = do_GET

    def do_CONNECT(self) -> None:
        self.record_request()
        if self.server.rejects:
            self.send_error(403)
            return
        host, _, port = self.path.rpartition(":")
        self.send_response(200)
        self.end_headers()
        with socket.create_connection((host, int(port))) as upstream:
            back = threading.Thread(target=relay, args=(upstream, self.connection))
            back.start()
            relay(self.connection, upstream)
            back.join()

    def record_request(self) -> None:
        self.server.requests.append(f"{self.command} {self.path}")
        self.server.credentials.add(self.headers.get("proxy-authorization", ""))

    def log_message(self, *_: object) -> None:
        """Say nothing."""


def relay(source: socket.socket, target: socket.socket) -> None:
    try:
        while chunk := source.recv(1 << 16):
            target.sendall(chunk)
        target.shutdown(socket.SHUT_WR)
    except OSError:
        pass


@contextmanager
def running_forward_proxy() -> Iterator[ForwardProxy]:
    """The proxy, while it runs."""
    with ForwardProxy() as proxy:
        thread = threading.Thread(target=proxy.serve_forever, args=(0.05,))
        thread.start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
            thread.join()
