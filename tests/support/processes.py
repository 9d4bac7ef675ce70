"""Servers for tests: ours or the real etcd, each a process of its own, on free ports.

    server = Process(OURS, tmp_path / "data").wait_until_ready()
    server.put("/x", "1")
    server.end()

A `name` makes it a member of a cluster: alone, unless told of others, as by
tests/etcd/conformance/clusters.py.
"""

import fcntl
import json
import os
import re
import signal
import socket
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from random import choice
from tempfile import TemporaryDirectory, gettempdir
from typing import Any
from urllib.parse import urlencode
from urllib.request import Request

from tests.support.openers import ANY_STATUS_OPENER, OPENER
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.support.warm import WarmProcess

OURS = (sys.executable, "-m", "learnetcd", "serve")
REAL = ("etcd", "--enable-v2")


PATIENT_V2 = (f"--timeout={TIMEOUT_S}s", f"--total-timeout={TIMEOUT_S}s")
PATIENT_V3 = (f"--dial-timeout={TIMEOUT_S}s", f"--command-timeout={TIMEOUT_S}s")
"""Flags for etcdctl, which otherwise gives up after a stall of two seconds."""

FAST_PASSWORDS = "--bcrypt-cost=4"
"""At the default cost, a busy machine hashes for longer than a request may take."""


@dataclass(frozen=True)
class ServerResponse:
    """What a server said, and how far its log was then."""

    body: dict[str, Any]  # JSON, of an error too
    term: int
    raft_index: int


class Process:
    """One server, with its data and its journal in a folder of the test."""

    def __init__(
        self,
        command: Sequence[str],
        data: Path,
        *flags: str,
        name: str = "",
        ports: tuple[int, int] | None = None,
        cluster: str = "",
        is_cold: bool = False,
    ) -> None:
        """Start it on a data directory, which need not be there. If it is ours, it starts warm."""
        self.port, self.peer_port = ports or free_ports(2)
        self.url, self.peer_url = url_of(self.port), url_of(self.peer_port)
        self.data = data
        self.log_path = data.with_name(f"{data.name}.journal")
        default_flags = [*listen_flags(self.url, self.peer_url), FAST_PASSWORDS]
        if name:
            default_flags += [
                f"--name={name}",
                f"--initial-advertise-peer-urls={self.peer_url}",
            ]
            if not any(flag.startswith("--discovery") for flag in flags):
                default_flags.append(f"--initial-cluster={cluster or f'{name}={self.peer_url}'}")
        self.process: subprocess.Popen[bytes] | WarmProcess
        args = [*command, f"--data-dir={data}", *default_flags, *flags]
        with self.log_path.open("ab") as log_file:
            self.log_offset = log_file.tell()
            if args[: len(OURS)] == [*OURS] and not is_cold:
                serve_index = OURS.index("serve")
                self.process = WarmProcess(args[serve_index:], self.log_path, environment())
            else:
                self.process = subprocess.Popen(
                    args, stdout=log_file, stderr=log_file, env=environment()
                )

    # -- its life ---------------------------------------------------------------------------------

    def wait_until_ready(self) -> Process:
        """It has a leader, and listens."""
        self.wait_for_log("ready to serve client requests")
        return self

    def wait_until_serving(self) -> Process:
        """It says that it is healthy. (Each such question becomes an entry of the log.)"""
        self._wait_while_running(self._is_healthy)
        return self

    def _is_healthy(self) -> bool:
        with suppress(OSError), OPENER.open(f"{self.url}/health", timeout=TIMEOUT_S) as response:
            return bool(response.status == 200)
        return False

    def wait_for_log(self, text: str) -> None:
        self._wait_while_running(lambda: text in self.server_log())

    def _wait_while_running(self, condition: Callable[[], bool]) -> None:
        wait_until(lambda: condition() or self.process.poll() is not None, self.server_log)
        assert self.process.poll() is None or condition(), f"it ended:\n{self.server_log()}"

    def wait_until_idle(self) -> None:
        """A barrier: it has read what was sent to it before, and has done what it can."""
        OPENER.open(f"{self.url}/version", timeout=TIMEOUT_S).close()
        wait_until(lambda: is_asleep(self.process.pid))

    def server_log(self) -> str:
        """Its journal since it started."""
        return self.log_path.read_bytes()[self.log_offset :].decode(errors="backslashreplace")

    def error_lines(self) -> list[str]:
        """The lines of its journal that are neither information nor warnings."""
        return [
            line for line in self.server_log().splitlines() if not re.search(r" [IW] \| ", line)
        ]

    def stop(self, signal_number: int = signal.SIGTERM) -> int:
        """Send it a signal, unless it has ended; and say what it ended with."""
        if self.process.poll() is None:
            self.process.send_signal(signal_number)
        return self.exit_code()

    def send_signal(self, signal_number: int) -> None:
        """Send it a signal that does not end it."""
        self.process.send_signal(signal_number)

    def kill(self) -> None:
        """End it as a power cut of the process would: SIGKILL."""
        self.stop(signal.SIGKILL)

    def exit_code(self) -> int:
        """What it ended with, as soon as it has."""
        return self.process.wait(TIMEOUT_S)

    # -- as a client ------------------------------------------------------------------------------

    def put(self, key: str, value: str, **options: str) -> dict[str, Any]:
        return self.request("PUT", key, value=value, **options).body

    def get(self, key: str) -> dict[str, Any]:
        return self.request("GET", key).body

    def value(self, key: str) -> str:
        value: str = self.get(key)["node"]["value"]
        return value

    def request(self, method: str, key: str, **form: str) -> ServerResponse:
        """Ask for a key, and give the answer, an error too."""
        body = urlencode(form).encode() if form else None
        request = Request(f"{self.url}/v2/keys{key}", body, method=method)
        with ANY_STATUS_OPENER.open(request, timeout=TIMEOUT_S) as response:
            term, raft_index = (
                response.headers.get(f"X-Raft-{name}", 0) for name in ("Term", "Index")
            )
            return ServerResponse(json.load(response), int(term), int(raft_index))

    def connect(self) -> socket.socket:
        """A plain connection, on which one may say anything."""
        return socket.create_connection(("127.0.0.1", self.port), timeout=TIMEOUT_S)


def serve(args: Sequence[str], folder: Path) -> subprocess.CompletedProcess[str]:
    """A server of ours, warm, that is expected to end by itself."""
    with TemporaryDirectory() as output_dir:
        out, err = Path(output_dir, "out"), Path(output_dir, "err")
        server = WarmProcess(["serve", *args], out, environment(), err, folder)
        try:
            code = server.wait(TIMEOUT_S)
        finally:
            server.send_signal(signal.SIGKILL)
        return subprocess.CompletedProcess(server.args, code, out.read_text(), err.read_text())


def is_asleep(pid: int) -> bool:
    """Whether a process and its descendants have handled all their input, or have ended."""
    return all(state in "SZ" for state in thread_states(pid))


def thread_states(pid: int) -> Iterator[str]:
    """The state of each thread of a process and of its descendants, as `ps` shows it."""
    for thread in Path(f"/proc/{pid}/task").glob("*"):
        with suppress(OSError):  # it has just ended
            yield (thread / "stat").read_text().rpartition(") ")[2][0]
            for child in (thread / "children").read_text().split():
                yield from thread_states(int(child))


def environment() -> dict[str, str]:
    """Ours, without what would change the behaviour of a server or of etcdctl."""
    variables = {}
    for name in list(os.environ):
        value = os.environ.get(name)  # between two tests, pytest's thread deletes a variable
        if value is not None and not name.startswith("ETCD"):
            variables[name] = value
    # etcd writes deadlines into snapshots in the zone of the machine.
    return {**variables, "TZ": "UTC"}


# -- where they listen ----------------------------------------------------------------------------


def listen_flags(client_url: str = "", peer_url: str = "") -> list[str]:
    """The flags for a member that clients find there, and other members there; or at free ports."""
    client_url, peer_url = client_url or free_url(), peer_url or free_url()
    return [
        f"--listen-client-urls={client_url}",
        f"--advertise-client-urls={client_url}",
        f"--listen-peer-urls={peer_url}",
    ]


def url_of(port: int) -> str:
    """The address of a server on this machine."""
    return f"http://127.0.0.1:{port}"


def free_url() -> str:
    return url_of(free_ports(1)[0])


# A port that is free now may be taken before its server starts. So a process reserves its recent
# ports, by locking one byte for each in a file that all test processes share. The range lies above
# the ports that browsers refuse, and below those that learnetcd and outgoing connections pick.
_PORTS = range(10_100, 15_000)
_MAX_RESERVED_PORTS = 250
_reserved_ports: deque[int] = deque()
_ports_lock = threading.Lock()


def free_ports(count: int) -> list[int]:
    """Free ports, in rising order."""
    return sorted(free_port_range(1) for _ in range(count))


def free_port_range(count: int) -> int:
    """The first of so many ports, one after the other."""
    while True:
        first = choice(_PORTS[:-count])
        with _ports_lock, suppress(BlockingIOError):
            _reserve(range(first, first + count))
            with suppress(OSError):  # another program listens there
                for port in range(first, first + count):
                    with socket.socket() as probe:  # does not listen, for a fork may inherit it
                        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                        probe.bind(("127.0.0.1", port))
                return first


def _reserve(ports: range) -> None:
    """Raises `OSError` if this process or another has reserved one of them."""
    if any(port in _reserved_ports for port in ports):
        raise BlockingIOError
    fcntl.lockf(_reservations(), fcntl.LOCK_EX | fcntl.LOCK_NB, len(ports), ports[0])
    _reserved_ports.extend(ports)
    while len(_reserved_ports) > _MAX_RESERVED_PORTS:
        fcntl.lockf(_reservations(), fcntl.LOCK_UN, 1, _reserved_ports.popleft())


@cache
def _reservations() -> int:
    return os.open(
        Path(gettempdir(), f"learnetcd-test-ports-{os.getuid()}"), os.O_RDWR | os.O_CREAT
    )
