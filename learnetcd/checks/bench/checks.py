"""Benchmarks for the model checker and the swarm.

    States up to depth 9, 3 members                   4,063    1.8 times as many as up to depth 8
    Model checker, breadth first: transitions per second        4,600
    Model checker, file-backed disks: transitions per second    1,500
    Randomized runs: events per second                         16,000

A *transition* is a search's unit of work: fork a world, make one move, check the invariants, and
compute the state's key to see whether it is new. The number of states is machine-independent.
Because each level has about twice as many as the previous one, a fast machine gets only slightly
deeper than a slow one.

All times are this process's CPU time on one core. The `check` commands use two cores.
"""

import time
from argparse import Namespace
from collections.abc import Iterator, Sequence

from learnetcd.checks.bench.figure import Figure, Part, at_least, measure
from learnetcd.checks.model.model_checker import Search
from learnetcd.checks.model.moves import Bounds
from learnetcd.checks.model.start_states import StartState, start_states
from learnetcd.checks.random_runs.swarm import run as run_plan
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.stepping.simulator.setup import FILES, Setup
from learnetcd.util.garbage_collection import tune_for_search

SECONDS = 5.0
"""The CPU time of each search."""

DEPTH = 60
"""The maximum number of moves in a run of a timed search."""

GOAL = 4_000
"""The target number of transitions per second on one core."""

SEEDS = 8
"""How many runs of the swarm are timed."""

GROWTH_DEPTH = 9
"""The depth to which the states of a three-member cluster are counted."""


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    print("Measuring; this takes about a minute.\n")
    tune_for_search()
    parts: list[Part] = [
        ("The number of states", measure_state_growth),
        ("The model checker", measure_rates),
        ("Random runs", measure_swarm_rate),
    ]
    return measure(parts)


def measure_rates(seconds: float = SECONDS) -> Iterator[Figure]:
    """Transitions per second for both strategies. File-backed disks are reread on every change."""
    starts = start_states(Setup())
    on_files = [start for start in starts if start.setup.disks == FILES]
    in_memory = [start for start in starts if start.setup.disks != FILES]
    yield _measure_search("breadth first", in_memory, seconds, bounds=Bounds(), goal=GOAL)
    yield _measure_search("file-backed disks", on_files, seconds, bounds=Bounds())
    yield _measure_search("random walks", starts, seconds, bounds=None, goal=GOAL)


def _measure_search(
    name: str, starts: Sequence[StartState], seconds: float, *, bounds: Bounds | None, goal: int = 0
) -> Figure:
    """Time one search: breadth first within `bounds`, or by random walks if there are none."""
    search = Search(depth=DEPTH)
    began = time.process_time()
    for _ in search.rounds(starts, bounds, seed=1):
        if time.process_time() - began > seconds:
            break
    rate = search.transitions / (time.process_time() - began)
    return Figure(
        f"Model checker, {name}: transitions per second",
        f"{rate:,.0f}",
        f"{search.transitions:,} transitions, {len(search.keys):,} distinct states",
        missed_goal=at_least(rate, goal),
    )


def measure_swarm_rate(seeds: int = SEEDS) -> Figure:
    """Events per second in random runs, with all invariants checked."""
    began = time.process_time()
    steps = sum(run_plan(draw_plan(seed)).steps for seed in range(1, seeds + 1))
    rate = steps / (time.process_time() - began)
    details = f"{steps:,} events from {seeds} seeds, with all invariants"
    return Figure("Randomized runs: events per second", f"{rate:,.0f}", details)


# -- growth ----------------------------------------------------------------------------------------


def measure_state_growth(levels: int = GROWTH_DEPTH) -> Iterator[Figure]:
    """Count the states by depth and cluster size. The counts are machine-independent."""
    counts = [count_states(3, depth) for depth in range(1, levels + 1)]
    growth = counts[-1] / counts[-2]
    previous_depth = levels - 1
    yield Figure(
        f"States up to depth {levels}, 3 members",
        f"{counts[-1]:,}",
        f"{growth:.1f} times as many as up to depth {previous_depth}: {format_counts(counts)}",
        is_ratio=True,
    )
    depth = levels - 2  # larger clusters have many more states at each depth
    by_members = [count_states(members, depth) for members in range(1, 6)]
    yield Figure(
        f"States up to depth {depth}, 5 members",
        f"{by_members[-1]:,}",
        f"of 1 to 5 members: {format_counts(by_members)}",
        is_ratio=True,
    )


def format_counts(counts: list[int]) -> str:
    """Format a row of numbers."""
    return " ".join(f"{count:,}" for count in counts)


def count_states(members: int, depth: int) -> int:
    """The number of states up to this depth, with two elections, two writes and a crash."""
    start = StartState("nothing yet", Setup(members=tuple(range(1, members + 1))), ())
    search = Search(depth=depth)
    for _ in search.rounds([start], Bounds(), seed=1):
        pass
    return len(search.keys)
