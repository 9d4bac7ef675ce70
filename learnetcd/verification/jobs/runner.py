"""The runner: it starts checks, adds up what they report, and ends them when time is up.

    catch(mutant)     one child after the other, until one of them finds something:
                          random runs   ->   scenes that name the mutant   ->   unit tests
    search(...)       one seed after the other, until time is up or one finds something
    crash(...)        the same with workloads of a disk, until enough crashes were tried
    explore(...)      the model checker, in two ways: one level by level, one at random

The runs are done by a `pool`. They are deterministic, so a seed repeats each finding.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field

from learnetcd.errors import UserError
from learnetcd.text import count
from learnetcd.verification.jobs.pool import (
    PROCESSES,
    ROOT,
    RUNNING,
    SOUND,
    Report,
    has_processes,
    heard,
    reports,
    tried,
)
from learnetcd.verification.mutation.mutant import NO_RUN, Mutant
from learnetcd.verification.mutation.mutants import MUTANTS

ENDLESS = 10**18
"""More seeds than any time limit allows."""


def refuse_own_code_elsewhere(own: str | None, on: str) -> None:
    """The workers of a scheduler don't have a learner's file."""
    if own and on:
        raise UserError("--own and --on don't go together: your code runs on this machine only.")


# -- mutants -------------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Catch:
    """The check that noticed a mutant, and its time."""

    mutant: str
    """Its id; `SOUND` for the code as it is."""
    by: str
    """The invariant, scene or test; empty if none did."""
    sentence: str
    where: str
    """Where it was noticed: "seed 3, 812 steps"."""
    seconds: float
    """CPU time, including the checks that did not notice it."""
    again: tuple[str, ...] = ()
    """What a child is told to repeat only the check that noticed it: ("scenes", "cut-leader")."""


def scenes_for(mutant: Mutant) -> list[str]:
    """The scenes that name this mutant under `fails-under`."""
    from learnetcd.simulator.language.library import load_scene, scene_names

    return [name for name in scene_names() if mutant.id in load_scene(name).fails_under]


def catch(mutant: Mutant, seconds: float) -> Catch:
    """Run one check after the other until one notices the mutant."""
    spent = steps = 0.0
    seeds = 0
    run = ("1", str(ENDLESS), "1", str(seconds), mutant.hint)
    for report in reports(mutant.id, "swarm", run) if mutant.hint != NO_RUN else ():
        spent, seeds, steps = report["cpu"], seeds + 1, steps + report["steps"]
        if "found" in report:
            seed = report["seed"]
            where = f"seed {seed}, {steps:,.0f} steps"
            again: tuple[str, ...] = ("swarm", str(seed), str(seed + 1), "1", "inf", mutant.hint)
            return Catch(mutant.id, report["found"], report["sentence"], where, spent, again)
    for check, words in (("scenes", scenes_for(mutant)), ("tests", aimed_tests(mutant.tests))):
        if words:
            last: Report = {"cpu": 0.0}
            for report in reports(mutant.id, check, words):
                last = {**last, **report}
                if "found" in report:
                    break
            spent += last["cpu"]
            if "found" in last:
                where = f"after {seeds} seeds"
                again = (check, last["scene"] if check == "scenes" else last["sentence"])
                return Catch(mutant.id, last["found"], last["sentence"], where, spent, again)
    return Catch(mutant.id, "", "", f"{seeds} seeds", spent)


def aimed_tests(paths: Iterable[str]) -> list[str]:
    """The unit tests of a mutant; an installed package has none, only a checkout."""
    return [path for path in paths if (ROOT / path).exists()]


def all_aimed_tests() -> list[str]:
    """All unit tests of single rules; tests of whole clusters add nothing to random runs."""
    return aimed_tests(sorted({path for mutant in MUTANTS for path in mutant.tests}))


def try_sound_code(seconds: float) -> Catch:
    """All checks on the correct code: none may find anything."""
    from learnetcd.simulator.language.library import scene_names

    plans = [
        ("swarm", "1", str(ENDLESS), "1", str(seconds)),
        ("scenes", *scene_names()),
        ("tests", *all_aimed_tests()),
    ]
    return pass_sound_code([plan for plan in plans if len(plan) > 1])


def repeat_on_sound_code(catches: Sequence[Future[Catch]]) -> Catch:
    """Wait for all mutants; then run what noticed them on the correct code, each check once."""
    noticed = (future.result().again for future in catches)
    return pass_sound_code(dict.fromkeys(filter(None, noticed)))


def pass_sound_code(plans: Iterable[tuple[str, ...]]) -> Catch:
    """Run checks on the correct code, up to the first that finds something."""
    spent, tried = 0.0, Counter[str]()
    for check, *words in plans:
        last: Report = {}
        for last in reports(SOUND, check, words):
            tried[TRIED[check]] += last.get("tests", 1)
            if "found" in last:
                where = f"seed {last['seed']}" if "seed" in last else ""
                return Catch(SOUND, last["found"], last["sentence"], where, spent + last["cpu"])
        spent += last["cpu"]
    return Catch(SOUND, "", "", ", ".join(count(n, what) for what, n in tried.items()), spent)


TRIED = {"swarm": "seed", "scenes": "scene", "tests": "test"}
"""What a report of each check is about."""


def catch_all(mutants: Sequence[Mutant], seconds: float) -> Iterator[Catch]:
    """All mutants in their order, two at a time; the correct code comes last.

    Beside all mutants it has to pass all checks; beside some, only those that noticed them.
    """
    if not has_processes():
        raise UserError("A mutant needs a process of its own, which no web page can start.")
    with ThreadPoolExecutor(PROCESSES) as threads:
        if len(mutants) == len(MUTANTS):
            sound = threads.submit(try_sound_code, seconds)  # it takes longest, so it begins first
            catches = [threads.submit(catch, mutant, seconds) for mutant in mutants]
        else:
            catches = [threads.submit(catch, mutant, seconds) for mutant in mutants]
            sound = threads.submit(repeat_on_sound_code, catches)
        try:
            for future in (*catches, sound):
                yield future.result()
        except BaseException:
            threads.shutdown(wait=False, cancel_futures=True)
            while not all(future.done() for future in (*catches, sound)):
                for process in list(RUNNING):
                    process.kill()
                time.sleep(0.05)
            raise


# -- the swarm -----------------------------------------------------------------------------------


@dataclass(slots=True)
class Tally:
    """The numbers of a swarm so far."""

    seeds: int = 0
    steps: int = 0
    entries: int = 0
    on_files: int = 0
    """How many of the seeds kept bytes in files, not values."""
    elapsed: float = 0.0
    found: Report | None = None

    @property
    def rate(self) -> float:
        """Steps a second, of all processes together."""
        return self.steps / self.elapsed if self.elapsed else 0.0


def search(
    first: int, seconds: float, *, count: int = ENDLESS, own: str = "", on: str = ""
) -> Iterator[Tally]:
    """Try seeds from `first` on; yields the tally a few times a second."""
    began = time.monotonic()
    tally = Tally()
    for report in tried("swarm", range(first, first + count), own=own, on=on):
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
class CrashTally:
    """The crashes tried so far."""

    workloads: int = 0
    points: int = 0
    elapsed: float = 0.0
    loss: Report | None = None


def crash(first: int, points: int, *, workloads: int = -1, on: str = "") -> Iterator[CrashTally]:
    """Try workloads from the seed `first` on; yields the tally a few times a second."""
    began = time.monotonic()
    tally = CrashTally()
    count = ENDLESS if workloads < 0 else workloads
    for report in tried("crashes", range(first, first + count), on=on):
        tally.elapsed = time.monotonic() - began
        if report:
            tally.workloads += 1
            tally.points += report["points"]
            tally.loss = report if "found" in report else None
        yield tally
        if tally.loss is not None or tally.points >= points:
            break


# -- the search ----------------------------------------------------------------------------------

SPREAD, RANDOM_WALK = "spread", "random_walk"
"""The two ways to search, each in a child of its own."""

SHORT_S = 10.0
"""The time of one search on a worker of a scheduler: no more is lost when the worker dies."""


@dataclass(slots=True)
class Explored:
    """The numbers of a search so far."""

    spread: Report = field(default_factory=dict)
    """The last report of the child that goes level by level."""
    random_walk: Report = field(default_factory=dict)
    """The same of the child with random walks."""
    elapsed: float = 0.0
    found: Report | None = None
    searches: int = 0
    """How many short searches the workers of a scheduler have done."""

    @property
    def transitions(self) -> int:
        """Moves that were made, by both."""
        made: int = self.spread.get("transitions", 0) + self.random_walk.get("transitions", 0)
        return made


def explore(
    rule: str,
    *,
    members: int,
    depth: int,
    seconds: float,
    seed: int,
    scene: str = "",
    own: str = "",
    on: str = "",
) -> Iterator[Explored]:
    """Run the model checker; yields its numbers a few times a second."""
    began = time.monotonic()
    explored = Explored()
    limits = [rule, str(members), str(depth), str(min(seconds, SHORT_S) if on else seconds)]
    scenes = [scene] if scene else []
    if on:
        from learnetcd.verification.jobs import workers  # of the extra `dask`

        coming = workers.tried(on, "model", range(seed, seed + ENDLESS), limits, scenes)
    else:
        rest = [*limits, str(seed), *scenes]
        coming = heard("search", [[SPREAD, *rest], [RANDOM_WALK, *rest]], own)
    for report in coming:
        explored.elapsed = time.monotonic() - began
        if report:
            if on:
                explored.searches += 1
                report = added(report, getattr(explored, report["how"]))
            setattr(explored, report["how"], report)
            explored.found = report if "found" in report else None
        yield explored
        # Children end by themselves; workers go on until time is up, and both ways were tried.
        is_over = on and explored.spread and explored.random_walk and explored.elapsed > seconds
        if explored.found is not None or is_over:
            break


def added(report: Report, earlier: Report) -> Report:
    """The report of a search, with the work of earlier ones."""
    return report | {
        "transitions": report["transitions"] + earlier.get("transitions", 0),
        "complete": max(report["complete"], earlier.get("complete", 0)),
    }
