"""The demos on a simulated cluster, where 20 seconds pass in a moment.

    print(simulate_demo("lock", "paused", naive=True))

     0.0 s  Alice   holds the lock: token 2
     0.5 s  Alice   is paused
     4.0 s  Bob     holds the lock: token 3
     ...
    BROKEN: nobody overwrites a later holder's data. Accepted tokens: 3, then 2.

The faults affect the programs, so by default the cluster has a single member, which is faster. For
the `leader` fault, it has at least three.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from learnetcd.errors import unknown_name_error
from learnetcd.recipes.demo.demos import DEMOS, read_use_file
from learnetcd.recipes.demo.site import DemoSite
from learnetcd.recipes.system.history import Event, Verdict
from learnetcd.recipes.system.runner import Runner
from learnetcd.stepping.cluster.cluster import Cluster
from learnetcd.stepping.simulator.decisions import Note

DELAY_S = 0.001
"""How long a message travels between a program and a member."""


@dataclass(frozen=True, slots=True)
class SimulatedDemo:
    """What the programs of a demo did, and the verdict."""

    lines: tuple[str, ...]
    result: Verdict
    cluster: Cluster = field(default_factory=Cluster, compare=False)
    """The run, which a notebook displays on the stage."""

    def __str__(self) -> str:
        """The lines, then the verdict."""
        return "\n".join([*self.lines, str(self.result)])


class SimulatedConnection:
    """A program's `Connection` to a `Cluster`."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        etcd = self.client = cluster.client(name, latency_ms=round(DELAY_S * 1000))
        self._faults: dict[str, Callable[[], None]] = {
            "pause": etcd.pause,
            "resume": etcd.resume,
            "kill": etcd.crash,
            "cut": partial(cluster.isolate, etcd),
            "heal": partial(cluster.heal, etcd),
        }

    def disturb(self, verb: str) -> None:
        """Make the fault a part of the cluster's run."""
        self._faults[verb]()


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
    ends: list[int] = []

    def log(event: Event) -> None:
        if event.actor:
            lines.append(f"{event.time_s:4.1f} s  {event.actor:7} {event.action}")
        if not event.fault:  # the stage cannot see what a program does outside of etcd
            cluster._runner.execute(Note(f"{event.text}."))

    connect = partial(SimulatedConnection, cluster)
    site = DemoSite(connect, log, leader.crash, lambda: ends.append(cluster._runner.world.step))
    runner = Runner(read_use_file(name, naive=naive), site, DEMOS[name].plan(fault))
    result = cluster.run_program(runner.run)
    # The programs delete their keys when they are cancelled, which the verdict does not describe.
    cluster.back(cluster._runner.world.step - ends[0])
    cluster._runner.execute(
        Note(f"The guarantee is {'kept' if result.held else 'broken'}. {result.observed}.")
    )
    return SimulatedDemo(tuple(lines), result, cluster)
