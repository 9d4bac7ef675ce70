"""The servers under measurement: learnetcd and etcd, each in its own process.

Both use the same settings and a new directory on the same disk. On Linux, both servers are pinned
to the same core and the client to another. Python can use only one core while etcd would use them
all, and neither should take CPU time from the client.
"""

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from learnetcd.checks.bench.figure import (
    Figure,
    at_least,
    require_responses,
)
from learnetcd.checks.bench.load import connect, encode_request, read_response
from learnetcd.errors import UserError
from learnetcd.etcd.server.local.local_member import (
    ETCD,
    LEARNETCD_SERVE,
    environment,
    etcd_has_v2,
    free_ports,
    localhost_url,
)
from learnetcd.etcd.server.local.processes import Processes, attempts
from learnetcd.util import compiled

TIMEOUT_S = 60
PROGRAMS = {"learnetcd": LEARNETCD_SERVE, "etcd": ETCD}

# The cores that the processes are pinned to
SERVERS = 0
CLIENTS = 1


@dataclass(slots=True)
class Server:
    """A running server."""

    name: str
    port: int
    process: subprocess.Popen[bytes]
    startup_seconds: float
    """The time from process start to the first response."""
    startup_cpu_seconds: float = 0.0
    """The CPU time used during that period."""
    peer_port: int = 0
    """Its port for other members, if it has one."""
    tls_port: int = 0
    """Its port for TLS, if it has one."""
    ca_file: str = ""
    """The certificate of the CA that signed its own."""

    @property
    def memory_kib(self) -> int:
        """The memory that it uses now."""
        status = Path(f"/proc/{self.process.pid}/status").read_text(encoding="ascii")
        (line,) = [line for line in status.splitlines() if line.startswith("VmRSS")]
        _label, kib, _unit = line.split()
        return int(kib)

    @property
    def cpu_seconds(self) -> float:
        """Its CPU time so far."""
        stat = Path(f"/proc/{self.process.pid}/stat").read_text(encoding="ascii")
        _, _, after_name = stat.rpartition(")")  # the program's name may contain spaces
        user, system = after_name.split()[11:13]  # utime and stime, in clock ticks; see proc(5)
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def require_linux(benchmark: str) -> None:
    """Fail on systems where a server's memory and CPU time can't be read."""
    if not sys.platform.startswith("linux"):
        raise UserError(f"`learnetcd bench {benchmark}` reads /proc, which only Linux has.")


def require_linux_and_etcd(benchmark: str) -> None:
    """Fail unless /proc and a real etcd with the v2 API are available."""
    require_linux(benchmark)
    if not etcd_has_v2():
        raise UserError(
            f"`learnetcd bench {benchmark}` compares with the real etcd, but `etcd` was not found."
            " Install it (on Debian: apt-get install etcd-server) and try again."
        )


@contextmanager
def running_server(
    name: str, data: Path, *options: str, pki: Path | None = None, source: Path | None = None
) -> Iterator[Server]:
    """Run `learnetcd` or `etcd` on a data directory, until the block ends.

    `pki` is a folder with certificates; if given, the server also listens on a TLS port.
    `source` is a checkout of learnetcd; if given, its uncompiled source is run.
    """
    port, peer_port, tls_port = free_ports(3)
    url = localhost_url(port)
    peer_url = localhost_url(peer_port)
    listen_urls = url
    if pki:
        listen_urls += f",{localhost_url(tls_port, 'https')}"
        options += (f"--cert-file={pki / 'server.pem'}", f"--key-file={pki / 'server-key.pem'}")
    args = [
        *PROGRAMS[name],
        f"--data-dir={data}",
        f"--listen-client-urls={listen_urls}",
        f"--advertise-client-urls={url}",
        f"--listen-peer-urls={peer_url}",
        f"--initial-advertise-peer-urls={peer_url}",
        f"--initial-cluster=default={peer_url}",
        *options,
    ]
    with running_process(name, port, args, data, SERVERS, source) as server:
        server.peer_port = peer_port
        if pki:
            server.tls_port = tls_port
            server.ca_file = str(pki / "ca.pem")
        yield server


@contextmanager
def running_proxy(member: Server, data: Path) -> Iterator[Server]:
    """Run the same program's proxy in front of a member, on the client's core."""
    (port,) = free_ports(1)
    args = [
        *PROGRAMS[member.name],
        "--proxy=on",
        f"--data-dir={data}",
        f"--listen-client-urls={localhost_url(port)}",
        f"--initial-cluster=default={localhost_url(member.peer_port)}",
    ]
    with running_process(member.name, port, args, data, CLIENTS) as server:
        yield server


@contextmanager
def running_process(
    name: str, port: int, args: Sequence[str], data: Path, core: int, source: Path | None = None
) -> Iterator[Server]:
    """Run a server, entering the block once it has responded."""
    env = environment()
    if source:
        env[compiled.ENV_VARIABLE] = "0"
    with closing(Processes(data.parent)) as processes:
        began = time.perf_counter()
        # `python -m` looks into the current folder first.
        process = processes.start(data.name, args, cwd=source, env=env)
        pin_to_core(process.pid, core)
        wait_for_response(process, port)
        server = Server(name, port, process, time.perf_counter() - began)
        server.startup_cpu_seconds = server.cpu_seconds
        yield server


def pin_to_core(pid: int, core: int) -> None:
    """Pin a process to one core, if the system supports it."""
    if sys.platform == "linux":
        cores = sorted(os.sched_getaffinity(0))
        if len(cores) > 1:
            os.sched_setaffinity(pid, {cores[core]})


def wait_for_response(process: subprocess.Popen[bytes], port: int) -> None:
    """Poll until the server responds."""
    for _ in attempts(TIMEOUT_S, pause_s=0.002):
        assert process.poll() is None, "the server has ended by itself"
        with suppress(OSError), connect(port) as connection:
            connection.send(encode_request("GET", "/v2/keys/"))
            read_response(connection)
            return
    raise AssertionError("the server does not answer")


def start_client(*args: str, program: str = "load") -> subprocess.Popen[bytes]:
    """Start a client in a process of its own: `load`, or `grpc_load` for gRPC."""
    command = [sys.executable, "-m", f"learnetcd.checks.bench.{program}", *args]
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    pin_to_core(process.pid, CLIENTS)
    return process


@dataclass(frozen=True, slots=True)
class Throughput:
    """A server's measured throughput."""

    per_second: float
    cpu_us: float
    """Microseconds of CPU time per response."""


def measure_rate(
    server: Server, method: str, seconds: float, connections: int, *, tls: bool = False
) -> Throughput:
    """Measure a server for some seconds: GET or PUT of the v2 API, Range or Put of gRPC."""
    port = server.tls_port if tls else server.port
    is_v2 = method.isupper()  # HTTP's `PUT`, as opposed to gRPC's `Put`
    program = "load" if is_v2 else "grpc_load"
    key = "/v2/keys/bench" if is_v2 else "bench"
    args = ["ask", str(port), method, key, str(seconds), str(connections)]
    if tls:
        args.append(server.ca_file)
    process = start_client(*args, program=program)
    with process:
        assert process.stdout is not None
        process.stdout.readline()  # handshakes are not counted
        before = server.cpu_seconds
        out = process.stdout.read()  # `communicate` would miss what `readline` has buffered
    assert process.returncode == 0, "the client has failed"
    report = json.loads(out)
    cpu_us = 1e6 * (server.cpu_seconds - before)
    responses = require_responses(report["answers"], seconds)
    return Throughput(responses / report["seconds"], cpu_us / responses)


def compare_throughput(
    name: str, details: str, ours: Sequence[Throughput], etcd: Sequence[Throughput], goal: float
) -> Figure:
    """The median ratio of our rate to etcd's, from rounds that were measured in pairs."""
    pairs = list(zip(ours, etcd, strict=True))
    ratio = median(sample.per_second / other.per_second for sample, other in pairs)
    cpu_ratio = median(other.cpu_us / sample.cpu_us for sample, other in pairs)
    details += f"; per unit of CPU time {cpu_ratio:.2f} x"
    return Figure(
        f"{name}, etcd = 1",
        f"{ratio:.2f} x",
        details,
        is_ratio=True,
        missed_goal=at_least(ratio, goal, "x"),
    )
