"""The server benchmark, which compares learnetcd and etcd using the same client.

    GET: requests per second, etcd = 1             0.4 x   ours 14,000/s, etcd 34,000/s
    PUT, synced: requests per second, etcd = 1     0.4 x   ...

The client alternates between the two servers in short rounds, so that changes in machine load
affect both, and reports the median. CPU time per response is printed next to the rate, because it
is more informative when the server is CPU-bound.
"""

from __future__ import annotations

from argparse import Namespace
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from learnetcd.core.member import bootstrap, identity
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.member.command import Command
from learnetcd.core.member.request import KeyRequest, Method
from learnetcd.core.raft.entry import Entry, HardState
from learnetcd.core.wire.etcdserverpb import Metadata
from learnetcd.errors import UserError
from learnetcd.etcd.disk.real_files import RealFiles
from learnetcd.etcd.disk.storage import create
from learnetcd.server.secure import certificates
from learnetcd.verification.bench.figure import Figure, Part, measure, missed
from learnetcd.verification.bench.lock import lock
from learnetcd.verification.bench.proxy import proxy
from learnetcd.verification.bench.servers import (
    Rate,
    Server,
    etcd_is_here,
    rate,
    refuse_unless_linux,
    running,
)
from learnetcd.verification.bench.v3_keys import many_v3_keys
from learnetcd.verification.bench.watchers import watchers, write

CONNECTIONS = 32
TURNS = 17
TURN_S = 0.4
"""Many short rounds, so that changes in machine load affect both servers equally."""
TLS_TURNS = 11
TLS_TURN_S = 0.6
ENTRIES = 100_000
WORKLOADS = {
    "PUT": ("PUT, synced", 0.5),
    "GET": ("GET", 0.7),
    "Put": ("Put over gRPC, synced", 0.5),
    "Put+deadline": ("Put with a deadline", 0.5),
    "Range": ("Range over gRPC", 0.7),
    "Range+deadline": ("Range with a deadline", 0.7),
}
"""Each method's label, and its goal for plain Python. Writes come first, to create the key."""
MOST_SECONDS_TO_START = 0.5
MOST_SECONDS_TO_READ = 10.0
MOST_GROWTH = 1.1
MOST_COST_OF_TLS = 1.2


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    refuse_unless_comparable("http")
    print("Measuring; this takes about four minutes.\n")
    with TemporaryDirectory(prefix="learnetcd-bench-") as folder:
        return measure(parts(Path(folder), args.writes, args.v3_keys))


def refuse_unless_comparable(what: str) -> None:
    """Fail unless /proc and a real etcd are available."""
    refuse_unless_linux(what)
    if not etcd_is_here():
        raise UserError(
            f"`learnetcd bench {what}` compares with the real etcd, but `etcd` was not found."
            " Install it (on Debian: apt-get install etcd-server) and try again."
        )


def parts(folder: Path, writes: int, v3_keys: int) -> Iterator[Part]:
    """The parts of this benchmark."""
    with running("learnetcd", folder / "ours") as ours, running("etcd", folder / "theirs") as etcd:
        yield "Start", partial(to_start, ours, etcd)
        yield "Reads and writes", partial(rates, ours, etcd)
        yield "Proxy", partial(proxy, ours, etcd, folder)
    yield "TLS", partial(cost_of_tls, folder)
    with running("learnetcd", folder / "ours2") as ours, running("etcd", folder / "its2") as etcd:
        yield "Watchers", partial(watchers, ours, etcd)
        yield "Lock", partial(lock, ours, etcd)
    yield "Long log", partial(to_read_a_log, folder)
    yield "v3 keys", partial(many_v3_keys, folder, v3_keys)
    if writes:
        yield "Memory", partial(flat_memory, folder, writes)


def to_start(ours: Server, etcd: Server) -> Figure:
    """The time from launch to the first response."""
    seconds = ours.seconds_to_answer
    return Figure(
        "Start of a new member, until its first response",
        f"{1000 * seconds:.0f} ms",
        f"{ours.computed_first:.2f} s of CPU time, mostly imports; etcd: "
        f"{1000 * etcd.seconds_to_answer:.0f} ms",
        missed=missed(seconds, MOST_SECONDS_TO_START, "500 ms", at_least=False),
    )


# -- requests per second -----------------------------------------------------------------------


def rates(ours: Server, etcd: Server) -> Iterator[Figure]:
    """Measure reads and synced writes, alternating between the servers."""
    taken: dict[tuple[str, str], list[Rate]] = {}
    for _ in range(TURNS):
        for method in WORKLOADS:
            for server in (ours, etcd):
                measured = rate(server, method, TURN_S, CONNECTIONS)
                taken.setdefault((method, server.name), []).append(measured)
    how = f"one member, {CONNECTIONS} connections, one core; median of {TURNS} rounds"
    for method, (label, goal) in WORKLOADS.items():
        mine, theirs = taken[method, "learnetcd"], taken[method, "etcd"]
        pairs = list(zip(mine, theirs, strict=True))
        ratio = median(one.per_second / other.per_second for one, other in pairs)
        computing = median(other.cpu_us / one.cpu_us for one, other in pairs)
        yield Figure(
            f"{label}: requests per second, etcd = 1",
            f"{ratio:.2f} x",
            f"{how}; per unit of CPU time {computing:.2f} x",
            True,
            missed(ratio, goal, f"{goal} x"),
        )
        for name, found in (("ours", mine), ("etcd", theirs)):
            yield Figure(
                f"{label}: {name}",
                f"{median(one.per_second for one in found):,.0f}/s",
                f"{median(one.cpu_us for one in found):.0f} µs of CPU time per request",
            )


# -- what TLS costs ----------------------------------------------------------------------------


def cost_of_tls(folder: Path) -> Figure:
    """How much TLS slows down reads, compared with etcd."""
    name = "Slowdown of GETs under TLS, etcd = 1"
    pki = folder / "pki"
    try:
        certificates.make(pki)
    except UserError as missing:
        return Figure(name, "-", str(missing), True)
    with (
        running("learnetcd", folder / "ours3", pki=pki) as ours,
        running("etcd", folder / "its3", pki=pki) as etcd,
    ):
        write(ours.port)
        write(etcd.port)
        turns = [(costs(ours), costs(etcd)) for _ in range(TLS_TURNS)]
    cost = median(one.rate / other.rate for one, other in turns)
    computing = median(one.computing / other.computing for one, other in turns)
    mine, theirs = (median(turn[number].rate for turn in turns) for number in (0, 1))
    return Figure(
        name,
        f"{cost:.2f} x",
        f"ours is {mine:.2f} times as fast without TLS, etcd {theirs:.2f}; by CPU time "
        f"{computing:.2f} x",
        True,
        missed(cost, MOST_COST_OF_TLS, f"{MOST_COST_OF_TLS} x", at_least=False),
    )


@dataclass(frozen=True, slots=True)
class Costs:
    """The rate without TLS, divided by the rate with it."""

    rate: float
    computing: float
    """The CPU time per response with TLS, divided by the time without."""


def costs(server: Server) -> Costs:
    """Measure a server over plain HTTP, and then over TLS."""
    plain = rate(server, "GET", TLS_TURN_S, CONNECTIONS)
    secured = rate(server, "GET", TLS_TURN_S, CONNECTIONS, tls=True)
    return Costs(plain.per_second / secured.per_second, secured.cpu_us / plain.cpu_us)


# -- a long log --------------------------------------------------------------------------------


def to_read_a_log(folder: Path) -> Figure:
    """The startup time with a long WAL and no snapshot."""
    data = folder / "long"
    write_a_log(data)
    with running("learnetcd", data) as ours:
        seconds, computed = ours.seconds_to_answer, ours.computed_first
    return Figure(
        f"Start with a log of {ENTRIES:,} writes",
        f"{seconds:.1f} s",
        f"read, verified and applied; {computed:.1f} s of CPU time",
        missed=missed(seconds, MOST_SECONDS_TO_READ, "10 s", at_least=False),
    )


def write_a_log(data: Path) -> None:
    """Write the log of a member that has served this many writes."""
    member = ClusterMember(identity.member_id(["http://bench"], ""), "default", ("http://bench",))
    begun = bootstrap.first_stored([member])
    storage = create(RealFiles(), str(data), Metadata(member.id, identity.cluster_id([member.id])))
    first = len(begun.entries) + 1
    entries = [
        Entry(index, 2, Command(index, put(index)).encode())
        for index in range(first, first + ENTRIES)
    ]
    storage.write(begun.entries, begun.hard_state)
    storage.sync()
    storage.write(entries, HardState(2, member.id, entries[-1].index))
    storage.sync()
    storage.close()


def put(index: int) -> KeyRequest:
    """One write in a sequence that cycles through a thousand keys."""
    return KeyRequest(Method.PUT, f"/k{index % 1000}", "x" * 64)


# -- many writes -------------------------------------------------------------------------------


def flat_memory(folder: Path, writes: int) -> Figure:
    """Whether memory grows with the number of writes."""
    with running("learnetcd", folder / "many", "--snapshot-count=10000") as ours:
        written, sizes = 0, []
        while written < writes:
            measured = rate(ours, "PUT", 5.0, CONNECTIONS)
            written += round(5 * measured.per_second)
            sizes.append(ours.memory_kib)
    quarter = max(len(sizes) // 4, 1)
    early, late = max(sizes[:quarter]), max(sizes[-quarter:])
    growth = late / early
    return Figure(
        f"Memory after {written:,} writes",
        f"{growth:.2f} x",
        f"the peak of the last quarter ({late // 1024} MiB), relative to the first",
        True,
        missed(growth, MOST_GROWTH, f"{MOST_GROWTH} x", at_least=False),
    )
