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

from dataclasses import dataclass
from pathlib import Path
from statistics import median

from learnetcd.checks.bench.figure import Figure, at_least
from learnetcd.checks.bench.servers import Server, measure_rate, running_proxy

CONNECTIONS = 32
ROUNDS = 11
ROUND_S = 0.4
GOAL = 0.5
METHODS = ("PUT", "GET")
"""A PUT first: a GET needs something to read."""


@dataclass(frozen=True, slots=True)
class ProxyCost:
    """The rate through a proxy, compared with the member's own."""

    rate_ratio: float
    cpu_us: float
    """The proxy's CPU time per forwarded request."""
    cpu_ratio: float
    """`cpu_us`, divided by the member's CPU time for a direct response."""


def measure_proxy(ours: Server, etcd: Server, folder: Path) -> Figure:
    """Measure reads and synced writes, alternately direct and through a proxy."""
    with (
        running_proxy(ours, folder / "our-proxy") as our_proxy,
        running_proxy(etcd, folder / "its-proxy") as etcd_proxy,
    ):
        our_rounds = []
        etcd_rounds = []
        for _ in range(ROUNDS):
            our_rounds.append(measure_round(ours, our_proxy))
            etcd_rounds.append(measure_round(etcd, etcd_proxy))
    our_put = median_cost([costs["PUT"] for costs in our_rounds])
    our_get = median_cost([costs["GET"] for costs in our_rounds])
    etcd_put = median_cost([costs["PUT"] for costs in etcd_rounds])
    etcd_get = median_cost([costs["GET"] for costs in etcd_rounds])
    return Figure(
        "GETs per second through the proxy, direct = 1",
        f"{our_get.rate_ratio:.2f} x",
        f"etcd's {etcd_get.rate_ratio:.2f}; PUTs {our_put.rate_ratio:.2f}, etcd's "
        f"{etcd_put.rate_ratio:.2f}; {our_get.cpu_us:.0f} µs of CPU time per GET, "
        f"{our_get.cpu_ratio:.2f} times the member's; etcd's {etcd_get.cpu_us:.0f} µs, "
        f"{etcd_get.cpu_ratio:.2f} times",
        is_ratio=True,
        missed_goal=at_least(our_get.rate_ratio, GOAL, "x"),
    )


def measure_round(member: Server, proxy: Server) -> dict[str, ProxyCost]:
    """Measure the member directly, and then through its proxy."""
    costs = {}
    for method in METHODS:
        direct = measure_rate(member, method, ROUND_S, CONNECTIONS)
        through = measure_rate(proxy, method, ROUND_S, CONNECTIONS)
        rate_ratio = through.per_second / direct.per_second
        costs[method] = ProxyCost(rate_ratio, through.cpu_us, through.cpu_us / direct.cpu_us)
    return costs


def median_cost(costs: list[ProxyCost]) -> ProxyCost:
    """The median of all rounds."""
    return ProxyCost(
        median(cost.rate_ratio for cost in costs),
        median(cost.cpu_us for cost in costs),
        median(cost.cpu_ratio for cost in costs),
    )
