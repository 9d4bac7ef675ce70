"""The cost of `learnetcd.TinyCluster`: of writes, and of acting after a rewind."""

from __future__ import annotations

import time
from collections.abc import Iterator

from learnetcd import TinyCluster
from learnetcd.checks.bench.figure import Figure, at_most

PUTS = 100


def measure_rewind(puts: int = PUTS) -> Iterator[Figure]:
    """Write some keys, go back one step and crash a member, which replays the whole run."""
    cluster = TinyCluster()
    leader = cluster.wait_for_leader()
    began = time.process_time()
    for number in range(puts):
        cluster.put(f"key{number}", "1")
    puts_s = time.process_time() - began
    yield Figure(f"{puts} puts in a TinyCluster", f"{puts_s:.1f} s", "CPU time, with new keys")

    began = time.process_time()
    cluster.back()
    leader.crash()
    rewind_s = time.process_time() - began
    yield Figure("... and an action after a rewind", f"{rewind_s:.1f} s", "it replays those puts")
    ratio = rewind_s / puts_s
    yield Figure(
        "A TinyCluster's replay, its first run = 1",
        f"{ratio:.2f} x",
        f"{puts} puts",
        is_ratio=True,
        missed_goal=at_most(ratio, 0.5, "x"),
    )
