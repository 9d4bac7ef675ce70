"""Rehearsals: the demos on a simulated cluster, where 20 seconds pass in a moment.

    print(rehearse("lock", "paused", naive=True))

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

from learnetcd.errors import unknown_name
from learnetcd.recipes.demo.demo_runner import DemoRunner
from learnetcd.recipes.demo.plays import PLAYS, PlayResult
from learnetcd.recipes.demo.simulated_cluster import SimulatedCluster, SimulatedTransport, play
from learnetcd.simulator.decisions import Crash

DELAY_S = 0.00137
"""The first program's message delay. The cluster works in whole milliseconds, and no small multiple
of this delay is a whole millisecond."""

COLUMNS = {None: "no fault", "killed": "killed", "paused": "paused", "cut": "cut off"}
"""The faults of a program, with their headings."""


@dataclass(frozen=True, slots=True)
class Rehearsal:
    """What the programs of a demo did, and the verdict."""

    lines: tuple[str, ...]
    result: PlayResult

    def __str__(self) -> str:
        """The lines, then the verdict."""
        return "\n".join([*self.lines, str(self.result)])


def rehearse(name: str, fault: str | None = None, *, naive: bool = False) -> Rehearsal:
    """Run a demo, with a fault or without one."""
    if name not in PLAYS:
        raise unknown_name("demo", name, PLAYS)
    if fault is not None and fault not in PLAYS[name].faults:
        raise unknown_name(f"{name} fault", fault, PLAYS[name].faults)
    lines: list[str] = []
    results: list[PlayResult] = []

    async def perform(cluster: SimulatedCluster, nursery: trio.Nursery) -> None:
        began, delays_s = trio.current_time(), (number * DELAY_S for number in count(1))

        def say(program: str, words: str) -> None:
            if program:
                lines.append(f"{trio.current_time() - began:4.1f} s  {program:7} {words}")

        async def kill_leader() -> None:
            assert cluster.leader is not None, "no demo kills two"
            cluster.decide(Crash(cluster.leader, 0))

        runner = DemoRunner(
            cluster.urls,
            lambda: SimulatedTransport(cluster, next(delays_s)),
            nursery,
            say=say,
            kill_leader=kill_leader,
            fault=fault,
        )
        results.append(await PLAYS[name].perform(runner, naive))

    play(perform, members=(1, 2, 3) if fault == "leader" else (1,))
    return Rehearsal(tuple(lines), results[0])


def outcomes(*, naive: bool = False) -> str:
    """Run every demo with every program fault, and return a table of the verdicts."""

    def outcome(name: str, fault: str | None) -> str:
        if fault is not None and fault not in PLAYS[name].faults:
            return "-"
        return "kept" if rehearse(name, fault, naive=naive).result.kept else "BROKEN"

    rows = {"": list(COLUMNS.values())}
    rows |= {name: [outcome(name, fault) for fault in COLUMNS] for name in PLAYS}
    lines = (f"{name:11}" + "".join(f"{one:9}" for one in row) for name, row in rows.items())
    return "\n".join(line.rstrip() for line in lines)
