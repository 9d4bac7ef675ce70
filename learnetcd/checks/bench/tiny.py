"""The cost of `learnetcd.TinyCluster`, relative to a `Cluster`: of a write, and of a rewind."""

import time
from collections.abc import Iterator

from learnetcd import Cluster, TinyCluster
from learnetcd.checks.bench.figure import Figure, ratio_figure

PUTS = 30
FULL_PUTS = 1000
IDLE_S = 20


def measure_costs(puts: int = PUTS, full_puts: int = FULL_PUTS) -> Iterator[Figure]:
    """Write some keys and wait. Then go back one step and crash a member, which replays the run."""
    full_s = time_puts(Cluster(), full_puts)
    cluster = TinyCluster()
    put_s = time_puts(cluster, puts) / puts
    yield ratio_figure("A put, TinyCluster to Cluster", put_s, full_s / full_puts, goal=30)

    cluster.run(seconds=IDLE_S)
    cluster.draw()  # as in the TUI, the run has its pictures
    began = time.process_time()
    cluster.back()
    cluster.members[0].crash()
    rewind_s = time.process_time() - began
    name = f"A fault after a rewind, to {full_puts:,} Cluster puts"
    yield ratio_figure(name, rewind_s, full_s, goal=1.3)


def time_puts(cluster: Cluster | TinyCluster, puts: int) -> float:
    """Return the CPU time of writing new keys, without the election."""
    cluster.wait_for_leader()
    began = time.process_time()
    for number in range(puts):
        cluster.put(f"key{number}", "1")
    return time.process_time() - began
