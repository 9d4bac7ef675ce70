"""A lab test: a script of faults, followed by a `Goal` on a healthy network."""

from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import combinations

from learnetcd.checks.raft_lab.cluster import Setup
from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.tiny.raft import MAX_ENTRIES

Script = Callable[[Driver], None]
BATCH_SIZES = (MAX_ENTRIES, 1)
"""The limits on the entries in one AppendEntries, which the seeds take in turn."""
EVERY_MAJORITY = 8
"""The seeds that three members need to try each majority with each batch size."""
CATCH_UP_MESSAGES = 12
"""How many messages of a follower's catching up are examined one by one."""
FAULTS = {"election": 2, "proposal": 4, "replication": 5, "delivery": 1, "late_delivery": 3}
"""The usual weights for `Driver.inject_faults`."""


def variant_of(run: Driver, count: int) -> int:
    """Choose one of a script's `count` variants by seed, so that each gets every batch size."""
    return run.cluster.setup.seed // len(BATCH_SIZES) % count


@dataclass(frozen=True)
class LabTest:
    """One named test, which is run once for each seed.

    Successive seeds vary the cluster size first, then the batch size, then the absent members.
    """

    name: str
    script: Script
    goal: Goal
    sizes: tuple[int, ...]
    seeds: int
    has_log: bool
    adds_empty_heartbeats: bool = False

    def setup(self, seed: int) -> Setup:
        """The cluster for a seed. Small batches make partly replicated logs common."""
        turn, size_index = divmod(seed, len(self.sizes))
        batch_size = BATCH_SIZES[turn % len(BATCH_SIZES)]
        return Setup(
            self.sizes[size_index],
            seed,
            self.has_log,
            batch_size,
            adds_empty_heartbeats=self.adds_empty_heartbeats,
        )

    def goal_for(self, seed: int) -> Goal:
        """Without a goal of its own, a test tries the whole cluster and then each bare majority."""
        if self.goal != Goal():
            return self.goal
        size = self.setup(seed).size
        turn = seed // (len(self.sizes) * len(BATCH_SIZES))
        names = [f"m{number}" for number in range(1, size + 1)]
        minorities = [(), *combinations(names, (size - 1) // 2)]
        return Goal(absent=" ".join(minorities[turn % len(minorities)]))


@dataclass(frozen=True)
class Stage:
    """The tests of one stage, in the order in which they run."""

    has_log: bool
    tests: list[LabTest] = field(default_factory=list)

    def test(
        self,
        name: str,
        goal: Goal | None = None,
        sizes: tuple[int, ...] = (3,),
        seeds: int = 2,
        *,
        adds_empty_heartbeats: bool = False,
    ) -> Callable[[Script], Script]:
        """Return a decorator that adds a script as the next test."""

        def register(script: Script) -> Script:
            self.tests.append(
                LabTest(
                    name, script, goal or Goal(), sizes, seeds, self.has_log, adds_empty_heartbeats
                )
            )
            return script

        return register
