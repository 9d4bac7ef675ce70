"""The demos on a simulated cluster, where 20 seconds pass in a moment.

    print(simulate_demo("lock", "paused", naive=True))

     0.0 s  a       acquires the lock with fencing token 1
     0.5 s  a       is paused in the middle of its work, without knowing it
     4.0 s  b       acquires the lock with fencing token 3
     ...
    BROKEN: each program gets its turn, and none writes after a later lock holder. ...

The cluster normally has a single member that never fails, since the faults affect the programs. For
the `leader` fault, it has three.
"""

from __future__ import annotations

from dataclasses import dataclass
from itertools import count

import trio

from learnetcd.errors import unknown_name_error
from learnetcd.recipes.demo.demo_runner import DemoRunner
from learnetcd.recipes.demo.demos import DEMOS, DemoResult
from learnetcd.recipes.demo.simulated_cluster import (
    SimulatedCluster,
    SimulatedTransport,
    run_on_simulated_cluster,
)
from learnetcd.simulator.decisions import Crash

DELAY_S = 0.00137
"""The first program's message delay. The cluster works in whole milliseconds, and no small multiple
of this delay is a whole millisecond, which avoids ties that trio would break at random."""

COLUMNS = {None: "no fault", "killed": "killed", "paused": "paused", "cut": "cut off"}
"""The faults of a program, with their headings."""


@dataclass(frozen=True, slots=True)
class SimulatedDemo:
    """What the programs of a demo did, and the verdict."""

    lines: tuple[str, ...]
    result: DemoResult

    def __str__(self) -> str:
        """The lines, then the verdict."""
        return "\n".join([*self.lines, str(self.result)])


def simulate_demo(name: str, fault: str | None = None, *, naive: bool = False) -> SimulatedDemo:
    """Run a demo, with a fault or without one."""
    if name not in DEMOS:
        raise unknown_name_error("demo", name, DEMOS)
    if fault is not None and fault not in DEMOS[name].faults:
        raise unknown_name_error(f"{name} fault", fault, DEMOS[name].faults)
    lines: list[str] = []
    results: list[DemoResult] = []

    async def run_demo(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        began = trio.current_time()
        delays_s = (number * DELAY_S for number in count(1))

        def log(program: str, text: str) -> None:
            if program:
                lines.append(f"{trio.current_time() - began:4.1f} s  {program:7} {text}")

        async def kill_leader() -> None:
            assert cluster.leader is not None, "no demo kills two"
            cluster.decide(Crash(cluster.leader, kept=0))

        runner = DemoRunner(
            cluster.urls,
            lambda: SimulatedTransport(cluster, next(delays_s)),
            nursery,
            log=log,
            kill_leader=kill_leader,
            fault=fault,
        )
        results.append(await DEMOS[name].run(runner, naive))

    members = (1, 2, 3) if fault == "leader" else (1,)
    run_on_simulated_cluster(run_demo, members=members)
    return SimulatedDemo(tuple(lines), results[0])


def outcome_table(*, naive: bool = False) -> str:
    """Run every demo with every program fault, and return a table of the verdicts."""

    def outcome(name: str, fault: str | None) -> str:
        if fault is not None and fault not in DEMOS[name].faults:
            return "-"
        return "kept" if simulate_demo(name, fault, naive=naive).result.held else "BROKEN"

    rows = {"": list(COLUMNS.values())}
    rows |= {name: [outcome(name, fault) for fault in COLUMNS] for name in DEMOS}
    lines = (f"{name:11}" + "".join(f"{cell:9}" for cell in row) for name, row in rows.items())
    return "\n".join(line.rstrip() for line in lines)
