"""The proxy benchmark: the fraction of a member's throughput that remains through a proxy.

    core 1              core 0
    client -----------> member            baseline throughput
    client -> proxy --> member            0.6 of the baseline

A proxy normally runs on the same machine as its clients, so here it shares their core while the
member has its own. The proxy reads and writes every request and response one more time, which in
Python takes about as long as the member needs to serve a read. The CPU time per forwarded request
is also printed, since it does not depend on where the proxy runs.

Our proxy runs in front of our member, and etcd's proxy in front of a real etcd.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from statistics import median

from learnetcd.verification.bench.figure import Figure, missed
from learnetcd.verification.bench.servers import Rate, Server, proxy_before, rate

CONNECTIONS = 32
TURNS = 11
TURN_S = 0.4
GOAL = 0.5
METHODS = ("PUT", "GET")
"""A PUT first: a GET needs something to read."""


@dataclass(frozen=True, slots=True)
class Passed:
    """The rate through a proxy, compared with the member's own."""

    of_rate: float
    computing_us: float
    """The proxy's CPU time per forwarded request ..."""
    of_direct: float
    """... and the same divided by the member's CPU time for a direct response."""


def proxy(ours: Server, etcd: Server, folder: Path) -> Figure:
    """Measure reads and synced writes, alternately direct and through a proxy."""
    with (
        proxy_before(ours, folder / "our-proxy") as our_proxy,
        proxy_before(etcd, folder / "its-proxy") as its_proxy,
    ):
        pairs = ((ours, our_proxy), (etcd, its_proxy))
        turns = [[turn(*pair) for pair in pairs] for _ in range(TURNS)]
    (our_put, our_get), (its_put, its_get) = (
        [middle([found[number][method] for found in turns]) for method in METHODS]
        for number in range(len(pairs))
    )
    return Figure(
        "GETs per second through the proxy, direct = 1",
        f"{our_get.of_rate:.2f} x",
        f"etcd's {its_get.of_rate:.2f}; PUTs {our_put.of_rate:.2f}, etcd's {its_put.of_rate:.2f}; "
        f"{our_get.computing_us:.0f} µs of CPU time per GET, {our_get.of_direct:.2f} times the "
        f"member's; etcd's {its_get.computing_us:.0f} µs, {its_get.of_direct:.2f} times",
        True,
        missed(our_get.of_rate, GOAL, f"{GOAL} x"),
    )


def turn(member: Server, before_it: Server) -> dict[str, Passed]:
    """Measure the member directly, and then through its proxy."""
    return {
        method: passed(
            rate(member, method, TURN_S, CONNECTIONS), rate(before_it, method, TURN_S, CONNECTIONS)
        )
        for method in METHODS
    }


def passed(direct: Rate, through: Rate) -> Passed:
    """Compare the two rates."""
    return Passed(
        through.per_second / direct.per_second, through.cpu_us, through.cpu_us / direct.cpu_us
    )


def middle(found: list[Passed]) -> Passed:
    """The median of all rounds."""
    return Passed(
        median(one.of_rate for one in found),
        median(one.computing_us for one in found),
        median(one.of_direct for one in found),
    )
