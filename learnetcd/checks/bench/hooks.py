"""The cost of `learnetcd.Cluster`, compared with the simulator underneath it."""

import gc
import time
from collections.abc import Iterator
from statistics import median

from learnetcd import Cluster, events
from learnetcd.checks.bench.figure import Figure, at_least, at_most
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

ROUNDS = 15
WRITES = 60
RUNS = 200


def measure_rates() -> Iterator[Figure]:
    """The speed of a run with one hook, relative to the same run in the traced simulator."""
    details = f"a put every 500 ms, a hook on EntryCommitted; median of {ROUNDS} rounds"
    ratio = median(relative_rate(events.EntryCommitted) for _ in range(ROUNDS))
    name = "Cluster with one hook, traced simulator = 1"
    yield Figure(name, f"{ratio:.2f} x", details, is_ratio=True, missed_goal=at_least(ratio, 0.7))
    ratio = median(relative_rate(events.Event) for _ in range(ROUNDS))
    yield Figure("... with a hook on every event", f"{ratio:.2f} x", "the same run", is_ratio=True)


def relative_rate(event_type: type[events.Event]) -> float:
    """Return the speed of a run through `Cluster`, divided by its speed in the bare simulator."""
    cluster = Cluster(3)
    seen: list[events.Event] = []
    cluster.on(event_type, seen.append)
    began = time.process_time()
    for number in range(WRITES):
        cluster.put("x", str(number))
        cluster.run(ms=500)
    seconds = time.process_time() - began
    return time_traced_simulator(cluster._runner.cursor.timeline) / seconds


def time_traced_simulator(timeline: Timeline) -> float:
    """CPU seconds for the same steps, with all invariants and trace events."""
    traced: list[TraceEvent] = []
    world = World(
        timeline.setup, tracer=lambda _, event: traced.append(event), judge=InvariantChecker()
    )
    decisions = timeline.decisions()
    began = time.process_time()
    for decision in decisions:
        world.next_decision()  # a new run has to find each step, too
        world.decide(decision)
    return time.process_time() - began


def measure_growth() -> Iterator[Figure]:
    """How much longer ten times as many puts take, with all invariants checked."""
    short = median(time_new_keys(1_000) for _ in range(3))
    long = time_new_keys(10_000)
    ratio = long / short
    name = "10,000 puts of new keys, 1,000 puts = 1"
    details = f"{long:.1f} s and {short:.2f} s, in a Cluster of three"
    yield Figure(
        name, f"{ratio:.1f} x", details, is_ratio=True, missed_goal=at_most(ratio, 12, "x")
    )


def time_new_keys(count: int) -> float:
    """CPU seconds to put this many different keys."""
    cluster = Cluster(3)
    gc.collect()  # the previous run's objects
    began = time.process_time()
    for number in range(count):
        cluster.put(f"key{number}", "1")
    return time.process_time() - began


def measure_many_runs() -> Iterator[Figure]:
    """The time of one short run, and the memory that remains of it."""
    details = f"five members, {RUNS} seeds"
    began = time.process_time()
    run_elections()
    ms = 1000 * (time.process_time() - began) / RUNS
    yield Figure("A new Cluster and its first election", f"{ms:.1f} ms", details)
    before = count_objects()
    run_elections()
    left = max(0, count_objects() - before) / RUNS
    yield Figure(
        "Objects left in memory by each finished run", f"{left:.1f}", details, is_ratio=True
    )


def count_objects() -> int:
    """The number of reachable objects that the garbage collector tracks."""
    gc.collect()
    return len(gc.get_objects())


def run_elections() -> None:
    """Elect a leader in each of many clusters."""
    for seed in range(RUNS):
        Cluster(5, seed=seed).run_until(events.BecameLeader)
