"""The random runs of `learnetcd check tiny`: scenarios whose faults depend on a seed."""

from functools import partial
from itertools import chain
from pathlib import Path

from learnetcd.checks.tiny.breakpoints import Breakpoints
from learnetcd.cli.check_tiny_v3 import TO_WATCH, is_edited, quoted, tui_command
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RANDOM, V3_RANDOM
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import STOPPED, Trial, try_scenario
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.util.text import count

SEEDS = {RANDOM: 50, V3_RANDOM: 6}
SUBJECTS = {
    RANDOM: "with lost messages, partitions and crashes",
    V3_RANDOM: "of v3 requests, watches and leases under faults",
}


def search(
    scenario: Scenario, folder: Path, breakpoints: Breakpoints, seeds: int | None = None
) -> str:
    """Run seeds until one does not pass, and return the outcome."""
    seeds = seeds or SEEDS[scenario]
    for seed in range(1, seeds + 1):
        option = f"--scenario {scenario.name} --seed {seed}"
        verdict = breakpoints.skip(option, partial(try_scenario, scenario, folder, seed))
        if verdict.outcome == "passed":
            continue
        # A copy may reshape `Member` or `Store` in ways that `Etcd` and `State` cannot follow.
        is_exception = STOPPED in verdict.reason or not verdict.has_run
        if scenario.v3 and is_exception and not is_edited(folder):
            print(f"--v3 does not work with your changes, so it was not tested: {verdict.reason}")
            return "skipped"
        print(f"{verdict.outcome:8} {scenario.name:15} seed {seed}\n\n{quoted(verdict.reason)}\n")
        if verdict.outcome == "failed" and verdict.has_run:
            print(_how_to_watch(scenario, folder, seed))
        return verdict.outcome
    print(f"{count(seeds, 'run')} {SUBJECTS[scenario]}: no violation.", flush=True)
    return "passed"


def replay(scenario: Scenario, folder: Path, seed: int) -> int:
    """Print every step of one seed."""
    run = TinyRun(scenario.configure(read_sources(folder, v3=scenario.v3)), seed)
    trial = Trial(scenario, run)
    printed = 0
    for _ in chain(trial.play(), [run.number]):  # it does not yield the step that fails
        for number, beat in enumerate(run.beats(printed), start=printed):
            print(f"{number:4}  {beat.caption}", flush=True)
        printed = len(run.moments)
    outcome, reason, _ = trial.verdict
    print(f"\n{'No violation.' if outcome == 'passed' else reason}\n")
    print(_how_to_watch(scenario, folder, seed))
    return int(outcome != "passed")


def _how_to_watch(scenario: Scenario, folder: Path, seed: int) -> str:
    return f"{TO_WATCH}\n\n  {tui_command(folder, scenario)} --seed {seed}"
