"""The server benchmark, which compares learnetcd and etcd using the same client.

    GET: requests per second, etcd = 1             0.4 x   ours 14,000/s, etcd 34,000/s
    PUT, synced: requests per second, etcd = 1     0.4 x   ...

The client alternates between the two servers in short rounds, so that changes in machine load
affect both, and reports the median. CPU time per response is printed next to the rate, because it
is more informative when the server is CPU-bound.
"""

from argparse import Namespace
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median

from learnetcd.checks.bench.figure import Figure, Part, at_most, measure_in_folder
from learnetcd.checks.bench.lock import measure_lock
from learnetcd.checks.bench.proxy import measure_proxy
from learnetcd.checks.bench.servers import (
    Server,
    Throughput,
    compare_throughput,
    measure_rate,
    require_linux_and_etcd,
    running_server,
)
from learnetcd.checks.bench.v3_keys import measure_many_v3_keys
from learnetcd.checks.bench.watchers import measure_disconnection, measure_watchers, write
from learnetcd.errors import UserError
from learnetcd.etcd.member import bootstrap, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.command import Command
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.server.secure import certificates
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.storage import create
from learnetcd.etcd.wire.etcdserverpb import Metadata

CONNECTIONS = 32
ROUNDS = 17
ROUND_S = 0.4
"""Many short rounds, so that changes in machine load affect both servers equally."""
TLS_ROUNDS = 11
TLS_ROUND_S = 0.6
MEMORY_ROUND_S = 5.0
ENTRIES = 100_000
WORKLOADS = {
    "PUT": ("PUT, synced", 0.5),
    "GET": ("GET", 0.7),
    "Put": ("Put over gRPC, synced", 0.5),
    "Put+deadline": ("Put with a deadline", 0.5),
    "Range": ("Range over gRPC", 0.7),
    "Range+deadline": ("Range with a deadline", 0.7),
}
"""Each method's label, and its goal for plain Python as a fraction of etcd's rate.

Writes come first, to create the key.
"""
MAX_START_MS = 500
MAX_LOG_READ_S = 10
MAX_MEMORY_GROWTH = 1.1
MAX_TLS_COST = 1.2


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    require_linux_and_etcd("http")
    print("Measuring; this takes about four minutes.\n")
    return measure_in_folder(lambda folder: parts(folder, args.writes, args.v3_keys))


def parts(folder: Path, writes: int, v3_keys: int) -> Iterator[Part]:
    """The parts of this benchmark."""
    with (
        running_server("learnetcd", folder / "ours") as ours,
        running_server("etcd", folder / "theirs") as etcd,
    ):
        yield "Start", partial(measure_startup, ours, etcd)
        yield "Reads and writes", partial(measure_rates, ours, etcd)
        yield "Proxy", partial(measure_proxy, ours, etcd, folder)
    yield "TLS", partial(measure_tls_cost, folder)
    with (
        running_server("learnetcd", folder / "ours2") as ours,
        running_server("etcd", folder / "its2") as etcd,
    ):
        yield "Watchers", partial(measure_watchers, ours, etcd)
        yield "Watchers leave", partial(measure_disconnection, ours, etcd)
        yield "Lock", partial(measure_lock, ours, etcd)
    yield "Long log", partial(measure_long_log_startup, folder)
    yield "v3 keys", partial(measure_many_v3_keys, folder, v3_keys)
    if writes:
        yield "Memory", partial(measure_memory_growth, folder, writes)


def measure_startup(ours: Server, etcd: Server) -> Figure:
    """The time from launch to the first response."""
    our_ms = 1000 * ours.startup_seconds
    etcd_ms = 1000 * etcd.startup_seconds
    return Figure(
        "Start of a new member, until its first response",
        f"{our_ms:.0f} ms",
        f"{ours.startup_cpu_seconds:.2f} s of CPU time, mostly imports; etcd: {etcd_ms:.0f} ms",
        missed_goal=at_most(our_ms, MAX_START_MS, "ms"),
    )


# -- requests per second -----------------------------------------------------------------------


def measure_rates(ours: Server, etcd: Server) -> Iterator[Figure]:
    """Measure reads and synced writes, alternating between the servers."""
    samples: dict[tuple[str, str], list[Throughput]] = {}
    for _ in range(ROUNDS):
        for method in WORKLOADS:
            for server in (ours, etcd):
                measured = measure_rate(server, method, ROUND_S, CONNECTIONS)
                samples.setdefault((method, server.name), []).append(measured)
    details = f"one member, {CONNECTIONS} connections, one core; median of {ROUNDS} rounds"
    for method, (label, goal) in WORKLOADS.items():
        our_samples = samples[method, "learnetcd"]
        etcd_samples = samples[method, "etcd"]
        yield compare_throughput(
            f"{label}: requests per second", details, our_samples, etcd_samples, goal
        )
        for name, results in (("ours", our_samples), ("etcd", etcd_samples)):
            rate = median(sample.per_second for sample in results)
            cpu_us = median(sample.cpu_us for sample in results)
            yield Figure(
                f"{label}: {name}", f"{rate:,.0f}/s", f"{cpu_us:.0f} µs of CPU time per request"
            )


# -- what TLS costs ----------------------------------------------------------------------------


def measure_tls_cost(folder: Path) -> Figure:
    """How much TLS slows down reads, compared with etcd."""
    name = "Slowdown of GETs under TLS, etcd = 1"
    pki = folder / "pki"
    try:
        certificates.make_certificates(pki)
    except UserError as missing:
        return Figure(name, "-", str(missing), is_ratio=True)
    with (
        running_server("learnetcd", folder / "ours3", pki=pki) as ours,
        running_server("etcd", folder / "its3", pki=pki) as etcd,
    ):
        write(ours.port)  # create the key that the rounds read
        write(etcd.port)
        rounds = [(measure_tls_round(ours), measure_tls_round(etcd)) for _ in range(TLS_ROUNDS)]
    cost = median(sample.rate / other.rate for sample, other in rounds)
    cpu_ratio = median(sample.cpu_ratio / other.cpu_ratio for sample, other in rounds)
    our_cost = median(sample.rate for sample, _ in rounds)
    etcd_cost = median(sample.rate for _, sample in rounds)
    return Figure(
        name,
        f"{cost:.2f} x",
        f"ours is {our_cost:.2f} times as fast without TLS, etcd {etcd_cost:.2f}; by CPU time "
        f"{cpu_ratio:.2f} x",
        is_ratio=True,
        missed_goal=at_most(cost, MAX_TLS_COST, "x"),
    )


@dataclass(frozen=True, slots=True)
class TlsCost:
    """How much TLS slows down one server."""

    rate: float
    """The rate without TLS, divided by the rate with it."""
    cpu_ratio: float
    """The CPU time per response with TLS, divided by the time without."""


def measure_tls_round(server: Server) -> TlsCost:
    """Measure a server over plain HTTP, and then over TLS."""
    plain = measure_rate(server, "GET", TLS_ROUND_S, CONNECTIONS)
    secured = measure_rate(server, "GET", TLS_ROUND_S, CONNECTIONS, tls=True)
    return TlsCost(plain.per_second / secured.per_second, secured.cpu_us / plain.cpu_us)


# -- a long log --------------------------------------------------------------------------------


def measure_long_log_startup(folder: Path) -> Figure:
    """The startup time with a long WAL and no snapshot."""
    data = folder / "long"
    write_long_log(data)
    with running_server("learnetcd", data) as ours:
        seconds = ours.startup_seconds
        cpu_seconds = ours.startup_cpu_seconds
    return Figure(
        f"Start with a log of {ENTRIES:,} writes",
        f"{seconds:.1f} s",
        f"read, verified and applied; {cpu_seconds:.1f} s of CPU time",
        missed_goal=at_most(seconds, MAX_LOG_READ_S, "s"),
    )


def write_long_log(data: Path) -> None:
    """Write the log of a member that has served `ENTRIES` writes."""
    member = ClusterMember(identity.member_id(["http://bench"], ""), "default", ("http://bench",))
    initial = bootstrap.initial_stored_state([member])
    storage = create(RealFiles(), str(data), Metadata(member.id, identity.cluster_id([member.id])))
    term = 2  # the first term with a leader
    first = len(initial.entries) + 1
    entries = [
        Entry(index, term, Command(index, put_request(index)).encode())
        for index in range(first, first + ENTRIES)
    ]
    storage.write(initial.entries, initial.hard_state)
    storage.sync()
    storage.write(entries, HardState(term, vote=member.id, commit_index=entries[-1].index))
    storage.sync()
    storage.close()


def put_request(index: int) -> KeyRequest:
    """One write in a sequence that cycles through a thousand keys."""
    return KeyRequest(Method.PUT, f"/k{index % 1000}", "x" * 64)


# -- many writes -------------------------------------------------------------------------------


def measure_memory_growth(folder: Path, writes: int) -> Figure:
    """Whether memory grows with the number of writes."""
    with running_server("learnetcd", folder / "many", "--snapshot-count=10000") as ours:
        written = 0
        sizes = []
        while written < writes:
            measured = measure_rate(ours, "PUT", MEMORY_ROUND_S, CONNECTIONS)
            written += round(MEMORY_ROUND_S * measured.per_second)
            sizes.append(ours.memory_kib)
    quarter = max(len(sizes) // 4, 1)
    early = max(sizes[:quarter])
    late = max(sizes[-quarter:])
    growth = late / early
    late_mib = late // 1024
    return Figure(
        f"Memory after {written:,} writes",
        f"{growth:.2f} x",
        f"the peak of the last quarter ({late_mib} MiB), relative to the first",
        is_ratio=True,
        missed_goal=at_most(growth, MAX_MEMORY_GROWTH, "x"),
    )
