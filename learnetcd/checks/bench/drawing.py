"""The cost of `draw("space-time")`, compared with the run that it draws."""

import gc
import time
from collections.abc import Iterator
from statistics import median

from learnetcd import Cluster
from learnetcd.checks.bench.figure import Figure, at_most

ROUNDS = 3
MAX_RATIO = 12
RUNS = {"30 writes": (30, 0), "300 writes": (300, 0), "ten idle minutes": (1, 600)}
"""The number of writes, and the idle seconds after them."""


def measure_drawing() -> Iterator[Figure]:
    """The CPU time to draw each of a few runs."""
    for name, (writes, idle_s) in RUNS.items():
        ratio = median(relative_cost(writes, idle_s) for _ in range(ROUNDS))
        yield Figure(
            f"Drawing {name}, the run itself = 1",
            f"{ratio:.1f} x",
            f"a space-time figure of three members; median of {ROUNDS} rounds",
            is_ratio=True,
            missed_goal=at_most(ratio, MAX_RATIO, "x"),
        )


def relative_cost(writes: int, idle_s: int) -> float:
    """Return the time to draw a run, divided by the time to make it."""
    gc.collect()  # the previous run's objects
    began = time.process_time()
    cluster = Cluster(3, seed=1)
    for number in range(writes):
        cluster.put("x", str(number))
    cluster.run(seconds=idle_s)
    ran = time.process_time()
    cluster.draw("space-time")
    return (time.process_time() - ran) / (ran - began)
