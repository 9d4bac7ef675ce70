"""The listening ports of a server, and the file descriptors for the clients that connect to them.

Source: etcd 3.4 embed/etcd.go.
"""

import os
import socket
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.etcd.server.http.server import as_tls_listener, listen, listen_at_path
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.platforms import open_file_limit

CLIENT_PORT = 2379
PEER_PORT = 2380
RESERVED_DESCRIPTORS = 150
"""File descriptors reserved for the log, snapshots, peers and late imports."""


@fast_dataclass(frozen=True, slots=True)
class Ports:
    """The listening sockets."""

    clients: list[socket.socket]
    peers: list[socket.socket]
    metrics: list[socket.socket]


def open_ports(settings: Settings, opened: ExitStack) -> Ports:
    """Listen on all configured ports until `opened` is closed."""

    def listen_on(urls: tuple[str, ...], default_port: int) -> list[socket.socket]:
        return [opened.enter_context(listen_at(url, default_port)) for url in urls]

    return Ports(
        clients=listen_on(settings.listen_client_urls, CLIENT_PORT),
        peers=listen_on(settings.listen_peer_urls, PEER_PORT),
        metrics=listen_on(settings.listen_metrics_urls, CLIENT_PORT),
    )


def listen_at(url: str, default_port: int) -> socket.socket:
    """Listen on a URL's port, or on its path if it is `unix://PATH`."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    try:
        if parts.scheme.startswith("unix"):
            listener = listen_at_path(Path(parts.netloc + parts.path))
        else:
            host = "127.0.0.1" if host == "localhost" else host
            port = default_port if parts.port is None else parts.port
            listener = listen(host, port)
    except OSError as error:
        reason = os.strerror(error.errno) if error.errno else str(error)
        raise UserError(f"Cannot listen on {url}: {reason}.") from error
    return as_tls_listener(listener) if parts.scheme in {"https", "unixs"} else listener


def max_client_descriptors() -> int:
    """How many open files the limit leaves for clients."""
    limit = open_file_limit()
    # Reserve fewer under a low limit, such as the 256 of macOS.
    reserved = min(RESERVED_DESCRIPTORS, limit // 8)
    return limit - reserved
