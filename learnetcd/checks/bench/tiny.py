"""The cost of `learnetcd.TinyCluster`, relative to a `Cluster`.

A *cell* is a few calls in a notebook. A *scene* is an election, a crash and a restart, with their
pictures. `learnetcd_tui.measure_steps` measures a key press.
"""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from learnetcd import Cluster, TinyCluster
from learnetcd.checks.bench.figure import Figure, ratio_figure
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE
from learnetcd.util.edits import write_released

PUTS = 150
FULL_PUTS = 1000
SAMPLE = 20
"""How many of the first and the last puts are compared."""
IDLE_S = 20
ROUNDS = 5
EXERCISE_FILES = ("raft.py", "wal.py", "member.py", "v3/store.py", "v3/watch.py")

type AnyCluster = Cluster | TinyCluster


def measure_costs(puts: int = PUTS, full_puts: int = FULL_PUTS) -> Iterator[Figure]:
    """Write some keys and wait. Then go back one step and crash a member, which replays the run."""
    full_s = sum(time_puts(Cluster(), full_puts))
    whole = time_puts(TinyCluster(v3=True), puts)
    cluster = TinyCluster()
    put_s = median(time_puts(cluster, min(puts, SAMPLE)))
    yield ratio_figure("A put, TinyCluster to Cluster", put_s, full_s / full_puts, goal=30)
    late_s, early_s = median(whole[-SAMPLE:]), median(whole[:SAMPLE])
    yield ratio_figure(f"v3's put number {puts}, to its first ones", late_s, early_s, goal=1.5)

    cluster.run(seconds=IDLE_S)
    cluster.draw()  # as in the TUI, the run has its pictures
    began = time.process_time()
    cluster.back()
    cluster.members[0].crash()
    rewind_s = time.process_time() - began
    name = f"A fault after a rewind, to {full_puts:,} Cluster puts"
    yield ratio_figure(name, rewind_s, full_s, goal=1.3)


def measure_lessons(rounds: int = ROUNDS) -> Iterator[Figure]:
    """Run a cell and a scene on each kind of cluster, from its start."""
    with learners_copy() as folder:
        kinds = Cluster, TinyCluster, partial(TinyCluster, folder)
        for name, program, goal in ("cell", run_cell, 20), ("scene", play_scene, 5):
            # They take turns, so that a busy moment of the machine does not distort the ratios.
            times = [[time_program(program, kind) for kind in kinds] for _ in range(rounds)]
            full_s, tiny_s, copy_s = map(min, zip(*times, strict=True))
            yield ratio_figure(f"A {name}, TinyCluster to Cluster", tiny_s, full_s, goal=goal)
            yield ratio_figure(f"A {name}, a learner's copy to ours", copy_s, tiny_s, goal=1.5)


@contextmanager
def learners_copy() -> Iterator[Path]:
    """A copy like the course's `my_etcd`, in which each file with an exercise has been edited."""
    with TemporaryDirectory() as parent:
        folder = Path(parent) / "my_etcd"
        write_released(folder)
        (folder / FOLDS_FILE).write_text("{}", encoding="utf-8")
        for name in EXERCISE_FILES:
            with (folder / name).open("a", encoding="utf-8") as file:
                file.write("EDITED = True\n")
        yield folder


def run_cell(cluster: AnyCluster) -> None:
    """Read a key after its leader has crashed."""
    cluster.put("x", "1")
    cluster.wait_for_leader().crash()
    cluster.wait_for_leader()
    cluster.get("x")


def play_scene(cluster: AnyCluster) -> None:
    """Replace the first leader, and let it catch up."""
    first = cluster.wait_for_leader()
    cluster.run(ms=50)
    first.crash()
    second = cluster.wait_for_leader()
    cluster.run(ms=50)
    first.restart()
    cluster.run_until(lambda: first.log == second.log)
    cluster.draw("space-time")


def time_program(program: Callable[[AnyCluster], None], kind: Callable[[], AnyCluster]) -> float:
    """Return the CPU time of a program on a new cluster."""
    began = time.process_time()
    program(kind())
    return time.process_time() - began


def time_puts(cluster: AnyCluster, puts: int) -> list[float]:
    """Return the CPU time of each write of a new key, without the election."""
    cluster.wait_for_leader()
    times = []
    for number in range(puts):
        began = time.process_time()
        cluster.put(f"key{number}", "1")
        times.append(time.process_time() - began)
    return times
