"""The runner, which starts checks, aggregates their reports and enforces time limits.

    check_mutant(mutant)   one child after the other, until one of them finds something:
                          random runs   ->   scenes that name the mutant   ->   unit tests
    run_swarm(...)         one seed after the other, until time is up or one finds something
    run_crash_points(...)  the same with workloads of a disk, until enough crashes were tried
    run_model_search(...)  the model checker, in two ways: one level by level, one at random

A `pool` executes the runs. They are deterministic, so each finding can be reproduced from its seed.
Throughout, `own` is the path of a file with student code, and `on` is a scheduler's address.
"""

import time
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field

from learnetcd.checks.jobs.pool import (
    PROCESSES,
    ROOT,
    RUNNING,
    UNMODIFIED,
    Report,
    can_start_processes,
    child_reports,
    run_seeds,
    stream_reports,
)
from learnetcd.checks.mutation.mutant import NO_RUN, Mutant
from learnetcd.checks.mutation.mutants import MUTANTS
from learnetcd.errors import UserError
from learnetcd.util.text import count

ENDLESS = 10**18
"""More seeds than any time limit allows."""


def reject_remote_student_code(own: str | None, on: str) -> None:
    """Reject student code on remote workers, which don't have the file."""
    if own and on:
        raise UserError(
            "--impl cannot be used with --scheduler, because your code runs only on this machine."
        )


# -- mutants -------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class MutantResult:
    """The check that detected a mutant, and how long it took."""

    mutant: str
    """The mutant's ID, or `UNMODIFIED` for the unmodified code."""
    detected_by: str
    """The invariant, scene or test that detected it, or empty if none did."""
    sentence: str
    where: str
    """Where it was noticed: "seed 3, 812 steps"."""
    seconds: float
    """CPU time, including the checks that did not notice it."""
    repeat_args: tuple[str, ...] = ()
    """The child's arguments for repeating only the detecting check: ("scenes", "cut-leader")."""


def scenes_for(mutant: Mutant) -> list[str]:
    """The scenes that name this mutant under `fails-under`."""
    from learnetcd.stepping.simulator.language.library import load_scene, scene_names

    return [name for name in scene_names() if mutant.id in load_scene(name).fails_under]


def check_mutant(mutant: Mutant, seconds: float) -> MutantResult:
    """Run checks in turn until one detects the mutant."""
    spent = 0.0
    steps = 0
    seeds = 0
    for report in _swarm_reports(mutant, seconds):
        spent = report["cpu"]
        steps += report["steps"]
        seeds += 1
        if "found" in report:
            seed = report["seed"]
            where = f"seed {seed}, {steps:,} steps"
            repeat_args = ("swarm", *_seed_args(seed, seed + 1, float("inf")), mutant.hint)
            return MutantResult(
                mutant.id, report["found"], report["sentence"], where, spent, repeat_args
            )
    checks = {"scenes": scenes_for(mutant), "tests": targeted_tests(mutant.tests)}
    for check, args in checks.items():
        if not args:
            continue
        report = _merge_until_finding(child_reports(mutant.id, check, args))
        spent += report["cpu"]
        if "found" in report:
            where = f"after {seeds} seeds"
            # For a test, the sentence is its pytest node ID.
            name = report["scene"] if check == "scenes" else report["sentence"]
            return MutantResult(
                mutant.id, report["found"], report["sentence"], where, spent, (check, name)
            )
    return MutantResult(
        mutant.id, detected_by="", sentence="", where=f"{seeds} seeds", seconds=spent
    )


def _swarm_reports(mutant: Mutant, seconds: float) -> Iterable[Report]:
    """One report for each seed, or none if random runs cannot reach the mutant."""
    if mutant.hint == NO_RUN:
        return ()
    return child_reports(mutant.id, "swarm", (*_seed_args(1, ENDLESS, seconds), mutant.hint))


def _seed_args(first: int, end: int, seconds: float) -> tuple[str, ...]:
    """The arguments that make a child try each seed in a range, within a CPU time limit."""
    stride = 1
    return str(first), str(end), str(stride), str(seconds)


def _merge_until_finding(reports: Iterable[Report]) -> Report:
    merged: Report = {"cpu": 0.0}
    for report in reports:
        merged |= report
        if "found" in report:
            break
    return merged


def targeted_tests(paths: Iterable[str]) -> list[str]:
    """A mutant's unit tests, which are available only in a checkout."""
    return [path for path in paths if (ROOT / path).exists()]


def all_targeted_tests() -> list[str]:
    """The unit tests for individual rules. Cluster tests would add nothing to random runs."""
    return targeted_tests(sorted({path for mutant in MUTANTS for path in mutant.tests}))


def check_unmodified_code(seconds: float) -> MutantResult:
    """Run all checks on the unmodified code, where none may fail."""
    from learnetcd.stepping.simulator.language.library import scene_names

    checks: dict[str, Sequence[str]] = {
        "swarm": _seed_args(1, ENDLESS, seconds),
        "scenes": scene_names(),
        "tests": all_targeted_tests(),
    }
    return run_on_unmodified_code([(check, *args) for check, args in checks.items() if args])


def repeat_on_unmodified_code(futures: Sequence[Future[MutantResult]]) -> MutantResult:
    """Wait for all mutants, then run each detecting check once on the unmodified code."""
    detecting_checks = (future.result().repeat_args for future in futures)
    distinct_checks = dict.fromkeys(args for args in detecting_checks if args)
    return run_on_unmodified_code(distinct_checks)


def run_on_unmodified_code(plans: Iterable[tuple[str, ...]]) -> MutantResult:
    """Run checks on the unmodified code until one fails. A plan is a check and its arguments."""
    spent = 0.0
    tried = Counter[str]()
    for check, *args in plans:
        last: Report = {}
        for last in child_reports(UNMODIFIED, check, args):
            tried[WORK_UNITS[check]] += last.get("tests", 1)
            if "found" in last:
                where = f"seed {last['seed']}" if "seed" in last else ""
                return MutantResult(
                    UNMODIFIED, last["found"], last["sentence"], where, spent + last["cpu"]
                )
        spent += last["cpu"]
    where = ", ".join(count(total, unit) for unit, total in tried.items())
    return MutantResult(UNMODIFIED, detected_by="", sentence="", where=where, seconds=spent)


WORK_UNITS = {"swarm": "seed", "scenes": "scene", "tests": "test"}
"""The unit of work that each check reports on."""


def check_mutants(mutants: Sequence[Mutant], seconds: float) -> Iterator[MutantResult]:
    """Check the mutants in order, two at a time, and report on the unmodified code last.

    If all mutants are selected, the unmodified code must pass every check. Otherwise, it must pass
    only the checks that detected the selected mutants.
    """
    if not can_start_processes():
        raise UserError("A planted bug needs its own process, which a web page cannot start.")
    with ThreadPoolExecutor(PROCESSES) as threads:
        if len(mutants) == len(MUTANTS):
            # It takes longest, so it begins first.
            unmodified = threads.submit(check_unmodified_code, seconds)
            futures = [threads.submit(check_mutant, mutant, seconds) for mutant in mutants]
        else:
            futures = [threads.submit(check_mutant, mutant, seconds) for mutant in mutants]
            unmodified = threads.submit(repeat_on_unmodified_code, futures)
        try:
            for future in (*futures, unmodified):
                yield future.result()
        except BaseException:
            threads.shutdown(wait=False, cancel_futures=True)
            # A thread that is still running may start another child, so keep killing them.
            while not all(future.done() for future in (*futures, unmodified)):
                for process in list(RUNNING):
                    process.kill()
                time.sleep(0.05)
            raise


# -- the swarm -----------------------------------------------------------------------------------


@dataclass(slots=True)
class SwarmStatistics:
    """A swarm's statistics so far."""

    seeds: int = 0
    steps: int = 0
    entries: int = 0
    on_files: int = 0
    """The number of seeds that used file-backed disks."""
    elapsed: float = 0.0
    found: Report | None = None

    @property
    def rate(self) -> float:
        """Steps per second, across all processes."""
        return self.steps / self.elapsed if self.elapsed else 0.0


def run_swarm(
    first: int, seconds: float, *, count: int = ENDLESS, own: str = "", on: str = ""
) -> Iterator[SwarmStatistics]:
    """Try seeds starting at `first`, yielding the tally a few times per second."""
    began = time.monotonic()
    tally = SwarmStatistics()
    for report in run_seeds("swarm", range(first, first + count), own=own, on=on):
        tally.elapsed = time.monotonic() - began
        if report:
            tally.seeds += 1
            tally.steps += report["steps"]
            tally.entries += report["entries"]
            tally.on_files += report["on_files"]
            tally.found = report if "found" in report else None
        yield tally
        if tally.found is not None or (tally.seeds and tally.elapsed > seconds):
            break


# -- crashes -------------------------------------------------------------------------------------


@dataclass(slots=True)
class CrashStatistics:
    """The crashes tried so far."""

    workloads: int = 0
    points: int = 0
    elapsed: float = 0.0
    loss: Report | None = None


def run_crash_points(
    first: int, points: int, *, workloads: int = -1, on: str = ""
) -> Iterator[CrashStatistics]:
    """Try workloads starting at seed `first`, yielding the tally a few times per second.

    Stop at a loss, after `points` crashes, or after `workloads` workloads unless that is negative.
    """
    began = time.monotonic()
    tally = CrashStatistics()
    seeds = ENDLESS if workloads < 0 else workloads
    for report in run_seeds("crashes", range(first, first + seeds), on=on):
        tally.elapsed = time.monotonic() - began
        if report:
            tally.workloads += 1
            tally.points += report["points"]
            tally.loss = report if "found" in report else None
        yield tally
        if tally.loss is not None or tally.points >= points:
            break


# -- the search ----------------------------------------------------------------------------------

SPREAD = "spread"
RANDOM_WALK = "random_walk"
"""The two search strategies, breadth-first and random. Each runs in its own child."""

SHORT_S = 10.0
"""The duration of a search on a remote worker, which limits the work lost if the worker dies."""


@dataclass(slots=True)
class SearchStatistics:
    """A search's statistics so far."""

    spread: Report = field(default_factory=dict)
    """The latest report from the breadth-first search."""
    random_walk: Report = field(default_factory=dict)
    """The latest report from the random walks."""
    elapsed: float = 0.0
    found: Report | None = None
    searches: int = 0
    """How many short searches the workers of a scheduler have done."""

    @property
    def transitions(self) -> int:
        """The total number of moves made by both searches."""
        total: int = self.spread.get("transitions", 0) + self.random_walk.get("transitions", 0)
        return total


def run_model_search(
    rule: str,
    *,
    members: int,
    depth: int,
    seconds: float,
    seed: int,
    scene: str = "",
    own: str = "",
    on: str = "",
) -> Iterator[SearchStatistics]:
    """Run the model checker, yielding its statistics a few times per second."""
    began = time.monotonic()
    statistics = SearchStatistics()
    search_s = min(seconds, SHORT_S) if on else seconds
    limits = [rule, str(members), str(depth), str(search_s)]
    scenes = [scene] if scene else []
    if on:
        from learnetcd.checks.jobs import workers  # of the extra `dask`

        incoming = workers.run_seeds(on, "model", range(seed, seed + ENDLESS), limits, scenes)
    else:
        rest = [*limits, str(seed), *scenes]
        incoming = stream_reports("search", [[SPREAD, *rest], [RANDOM_WALK, *rest]], own)
    for report in incoming:
        statistics.elapsed = time.monotonic() - began
        if report:
            strategy = report["how"]  # also the name of its field in `statistics`
            if on:
                statistics.searches += 1
                report = add_totals(report, getattr(statistics, strategy))
            setattr(statistics, strategy, report)
            statistics.found = report if "found" in report else None
        yield statistics
        if statistics.found is not None:
            break
        # Children exit on their own, but workers continue until we stop them.
        have_both_run = bool(statistics.spread and statistics.random_walk)
        if on and have_both_run and statistics.elapsed > seconds:
            break


def add_totals(report: Report, earlier: Report) -> Report:
    """Add the totals from earlier searches to a report."""
    return report | {
        "transitions": report["transitions"] + earlier.get("transitions", 0),
        "complete": max(report["complete"], earlier.get("complete", 0)),
    }
