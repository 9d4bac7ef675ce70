"""The demos on a simulated cluster, where 20 seconds pass in a moment.

    print(simulate_demo("lock", "paused", naive=True))

     0.0 s  Alice   holds the lock, with token 2
     0.5 s  Alice   is paused, without knowing it
     4.0 s  Bob     holds the lock, with token 4
     ...
    BROKEN: each program gets the lock, and none overwrites a later holder's data. ...

The faults affect the programs, so by default the cluster has a single member, which is faster. For
the `leader` fault, it has at least three.
"""

from dataclasses import dataclass, field
from functools import partial

import trio

from learnetcd.client import AnyClient, v3
from learnetcd.errors import unknown_name_error
from learnetcd.recipes.demo.demo_runner import DemoRunner
from learnetcd.recipes.demo.demos import DEMOS, DemoResult
from learnetcd.stepping.cluster.cluster import Cluster
from learnetcd.stepping.simulator.decisions import Note

DELAY_S = 0.001
"""How long a message travels between a program and a member."""

COLUMNS = {None: "no fault", "killed": "killed", "paused": "paused", "cut": "cut off"}
"""The faults of a program, with their headings."""


@dataclass(frozen=True, slots=True)
class SimulatedDemo:
    """What the programs of a demo did, and the verdict."""

    lines: tuple[str, ...]
    result: DemoResult
    cluster: Cluster = field(default_factory=Cluster, compare=False)
    """The run, which a notebook displays on the stage."""

    def __str__(self) -> str:
        """The lines, then the verdict."""
        return "\n".join([*self.lines, str(self.result)])


class SimulatedConnection:
    """A program's `Connection` to a `Cluster`."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        etcd = cluster.client(name, latency_ms=round(DELAY_S * 1000))
        self.client: AnyClient = v3.Files(etcd)
        self.pause = etcd.pause
        self.resume = etcd.resume
        self.crash = etcd.crash
        self.cut = partial(cluster.isolate, etcd)
        self.heal = partial(cluster.heal, etcd)
        self._cluster = cluster
        self._name = name

    def record(self, text: str) -> None:
        """Add a caption, since the stage cannot see what a program does outside of etcd."""
        self._cluster._runner.execute(Note(f"{self._name} {text}."))


def simulate_demo(
    name: str, fault: str | None = None, *, naive: bool = False, size: int = 1
) -> SimulatedDemo:
    """Run a demo, with a fault or without one."""
    if name not in DEMOS:
        raise unknown_name_error("demo", name, DEMOS)
    if fault is not None and fault not in DEMOS[name].faults:
        raise unknown_name_error(f"{name} fault", fault, DEMOS[name].faults)
    lines: list[str] = []
    if fault == "leader":
        size = max(size, 3)
    cluster = Cluster(size, seed=7, profile="etcd-3.3")
    leader = cluster.wait_for_leader()
    began_ms = cluster.now_ms

    def log(program: str, text: str) -> None:
        if program:
            lines.append(f"{(cluster.now_ms - began_ms) / 1000:4.1f} s  {program:7} {text}")

    async def kill_leader() -> None:
        leader.crash()

    async def run_demo() -> tuple[DemoResult, int]:
        async with trio.open_nursery() as nursery:
            connect = partial(SimulatedConnection, cluster)
            runner = DemoRunner(connect, nursery, log=log, kill_leader=kill_leader, fault=fault)
            result = await DEMOS[name].run(runner, naive)
            verdict_step = cluster._runner.world.step
            nursery.cancel_scope.cancel()
        return result, verdict_step

    result, verdict_step = cluster.run_program(run_demo)
    # The programs delete their keys when they are cancelled, which the verdict does not describe.
    cluster.back(cluster._runner.world.step - verdict_step)
    cluster._runner.execute(
        Note(f"The guarantee is {'kept' if result.held else 'broken'}. {result.observed}.")
    )
    return SimulatedDemo(tuple(lines), result, cluster)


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
