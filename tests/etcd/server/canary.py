"""A live server for bad input, with a key that must survive it and a guard against hangs.

A server that stops responding is killed at the first timeout, so the remaining examples fail at
once. For a longer search: `LEARNETCD_FUZZ_EXAMPLES=5000 pytest
tests/etcd/server/test_bad_input*.py`.
"""

import os
import signal
import socket
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from urllib.error import URLError

from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S

EXAMPLES = int(os.environ.get("LEARNETCD_FUZZ_EXAMPLES", "200"))
CANARY = "/canary"


@contextmanager
def canary_server(
    data: Path, *flags: str, ports: tuple[int, int] | None = None
) -> Iterator[Process]:
    """At the end, the server must have logged no error, obey SIGTERM and restart with its data."""
    server = Process(OURS, data, *flags, ports=ports)
    try:
        server.wait_until_ready().put(CANARY, "alive")
        yield server
        assert server.error_lines() == []
        assert server.stop(signal.SIGTERM) == -signal.SIGTERM
        server = Process(OURS, data)
        assert server.wait_until_ready().value(CANARY) == "alive"
    finally:
        server.kill()


@contextmanager
def must_survive(server: Process) -> Iterator[None]:
    """The server must respond throughout the block, and serve another client after it."""
    assert server.process.poll() is None, f"the server has ended:\n{server.server_log()[-4000:]}"
    try:
        yield
        assert server.value(CANARY) == "alive"
    except (TimeoutError, URLError) as error:
        server.kill()
        raise AssertionError(
            f"the server hangs or has ended:\n{server.server_log()[-4000:]}"
        ) from error


def exchange(server: Process, *chunks: bytes, port: int | None = None) -> bytes:
    """Send the pieces, close our side, and read until the server closes its own."""
    address = ("127.0.0.1", port or server.port)
    with must_survive(server), socket.create_connection(address, timeout=TIMEOUT_S) as client:
        return send_and_read(client, *chunks)


def send_and_read(client: socket.socket, *chunks: bytes) -> bytes:
    """Like `exchange`, on an open connection."""
    try:
        for chunk in chunks:
            client.sendall(chunk)
        client.shutdown(socket.SHUT_WR)
    except TimeoutError:
        raise
    except OSError:
        pass  # the server has stopped reading, but it may have responded
    received = bytearray()
    with suppress(ConnectionResetError):
        while data := client.recv(1 << 16):
            received += data
    return bytes(received)


def cpu_time_s(server: Process) -> float:
    """The CPU time of the event loop's thread, which does not depend on the machine's load."""
    pid = server.process.pid
    fields = Path(f"/proc/{pid}/task/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
