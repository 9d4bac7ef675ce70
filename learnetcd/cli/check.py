"""`learnetcd check`: run the mutant, swarm, crash and scene checks, and print their results.

    B02 second-vote          G1 election safety             seed 1, 812 steps      0.4 s
    B03 any-log-wins         G5 leader completeness         seed 2, 5,031 steps    0.6 s

A *mutant* is the code with one bug planted in it. The *swarm* is a series of random runs with
faults. In the arguments, `own` is the student's file (`--impl`), and `on` is the address of a Dask
scheduler (`--scheduler`).

The exit code is 1 if a mutant survives, an invariant is violated, a record is lost, or a scene does
not demonstrate its claim.
"""

import time
from argparse import Namespace
from collections.abc import Sequence
from math import inf
from pathlib import Path

from learnetcd.checks.jobs import runner
from learnetcd.checks.jobs.pool import UNMODIFIED, Report
from learnetcd.checks.mutation.mutant import Mutant
from learnetcd.checks.mutation.mutants import MUTANTS
from learnetcd.checks.random_runs.verdict import LINEARIZABILITY, history_verdicts
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.stepping.simulator.histories.history import (
    replay_with_recorder,
)
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.student_code.trial import load_after_trial
from learnetcd.util.platforms import shell_command
from learnetcd.util.progress import ProgressLine
from learnetcd.util.text import count
from learnetcd.views.figures.exported.operations import draw_operations

SECONDS_PER_MUTANT = 8.0
"""The CPU time spent on random runs before trying scenes and unit tests."""


# -- mutants -------------------------------------------------------------------------------------


def run_mutants(args: Namespace) -> int:
    """`learnetcd check mutants`: does a check notice each bug?"""
    mutants = [find_mutant(name) for name in args.names] or list(MUTANTS)
    mutants_by_id = {mutant.id: mutant for mutant in mutants}
    began = time.monotonic()
    print(
        f"{count(len(mutants), 'mutant')}, each in its own process: random runs first (at most "
        f"{SECONDS_PER_MUTANT:.0f} s), then scenes, then unit tests.\n"
    )
    if args.names:
        for mutant in mutants:
            print(mutant_description(mutant))
    if not runner.all_targeted_tests():
        print("Skipping the unit tests, which are only available in a source checkout.\n")
    survivors: list[str] = []
    baseline_passed = True
    for result in runner.check_mutants(mutants, SECONDS_PER_MUTANT):
        if result.mutant == UNMODIFIED:
            baseline_passed = not result.detected_by
            print(f"\n{format_baseline_result(result)}")
            continue
        mutant = mutants_by_id[result.mutant]
        print(format_mutant_row(mutant, result), flush=True)
        if not result.detected_by:
            survivors.append(mutant.name)
    seconds = time.monotonic() - began
    detected = len(mutants) - len(survivors)
    print(f"{detected} of {len(mutants)} detected in {seconds:.0f} s.")
    if survivors:
        print(f"No check detected {', '.join(survivors)}.")
    return 0 if baseline_passed and not survivors else 1


def find_mutant(name: str) -> Mutant:
    """Find a mutant by its id or name."""
    for mutant in MUTANTS:
        if name.lower() in (mutant.id.lower(), mutant.name):
            return mutant
    raise unknown_name_error("mutant", name, [mutant.name for mutant in MUTANTS])


def mutant_description(mutant: Mutant) -> str:
    """The description of a mutant, and its change."""
    origin = f" Seen in: {mutant.known_from}." if mutant.known_from else ""
    title = f"{mutant.title[0].upper()}{mutant.title[1:]}. Violates {mutant.breaks}.{origin}"
    return f"{mutant.id} {mutant.name}: {title}\n{mutant.diff()}\n"


def format_mutant_row(mutant: Mutant, caught: runner.MutantResult) -> str:
    """One line of the table."""
    name = f"{mutant.id} {mutant.name}"
    detector = caught.detected_by or "NOT DETECTED"
    return f"{name:<28} {detector:<52} {caught.where:<24} {caught.seconds:5.1f} s"


def format_baseline_result(caught: runner.MutantResult) -> str:
    """The result of the checks on the correct code."""
    if caught.detected_by:
        return (
            f"FALSE ALARM, or a bug in learnetcd: {caught.detected_by} {caught.where}: "
            f"{caught.sentence}"
        )
    if not caught.where:
        return "The correct code was not checked, because no check detected a planted bug."
    return f"The correct code passes {caught.where} ({caught.seconds:.0f} s)."


# -- swarm ---------------------------------------------------------------------------------------


def run_swarm(args: Namespace) -> int:
    """`learnetcd check swarm`: does every invariant hold in random runs with faults?"""
    first_seed = 1
    seconds = inf
    if args.seed is not None:
        first_seed = args.seed
        seed_count = 1
    elif args.seeds is not None:
        seed_count = args.seeds
    else:
        seed_count = runner.ENDLESS
        seconds = 60 * args.minutes
    runner.reject_remote_student_code(args.own, args.on)
    if args.own is not None:
        load_after_trial(Path(args.own))  # a mistake in it is reported here, not by the children
    tally = runner.SwarmStatistics()
    progress = ProgressLine()
    tallies = runner.run_swarm(
        first_seed, seconds, count=seed_count, own=args.own or "", on=args.on
    )
    for tally in tallies:  # running totals, so the last one is the result
        progress.show(tally.elapsed, format_swarm_progress(tally))
    progress.end()
    print(format_swarm_progress(tally))
    if tally.found is None:
        print("Every invariant held after every step, and every cluster that could recover did so.")
        return 0
    report_finding(tally.found, args.own)
    return 1


def format_swarm_progress(tally: runner.SwarmStatistics) -> str:
    """Summarize the swarm's progress so far."""
    violations = 0 if tally.found is None else 1
    return (
        f"{count(tally.seeds, 'seed')} ({tally.on_files:,} on files), {tally.steps:,} steps, "
        f"{tally.entries:,} entries committed, {tally.rate:,.0f} steps/s, "
        f"{count(violations, 'violation')}"
    )


def report_finding(finding: Report, own: str | None = None) -> None:
    """Print a finding, and write a recording of it."""
    seed = finding["seed"]
    path = Path(f"swarm-{seed}.recording")
    own_option = f" --impl {shell_command(own)}" if own else ""
    print(
        "\n"
        f"Seed {seed} violated {finding['found']} at step {finding['steps']}:\n"
        f"  {finding['sentence']}\n\n"
        f"  learnetcd check swarm --seed {seed}{own_option}          reproduces it"
    )
    try:
        path.write_text(finding["recording"], encoding="utf-8")
    except OSError as error:
        print(f"  Cannot write {path}: {error.strerror}.")
    else:
        print(f"  learnetcd tui --recording {path}{own_option}     steps through it")
        if finding["found"] == LINEARIZABILITY and not own:
            draw_history(Recording.parse(finding["recording"]), path.with_suffix(".svg"))
    if not own:
        print(f"  learnetcd replay {finding['code']}")


def draw_history(recording: Recording, path: Path) -> None:
    """Draw the non-linearizable history in a file next to the recording."""
    world, recorder = replay_with_recorder(recording.setup, recording.decisions)
    for key, operations, verdict in history_verdicts(world, recorder):
        if verdict.stuck is not None:
            path.write_text(draw_operations(key, operations, verdict).svg + "\n", encoding="utf-8")
            print(f"  {path}     shows the response that is not linearizable")
            return


# -- crashes -------------------------------------------------------------------------------------


def run_crashes(args: Namespace) -> int:
    """`learnetcd check crashes`: is all acknowledged data there after a crash at any point?"""
    if args.seed is None:
        first = 1
        workloads = -1  # no limit
    else:
        first = args.seed
        workloads = 1
    tally = runner.CrashStatistics()
    progress = ProgressLine()
    for tally in runner.run_crash_points(first, args.points, workloads=workloads, on=args.on):
        progress.show(tally.elapsed, format_crash_test_progress(tally))
    progress.end()
    print(format_crash_test_progress(tally))
    if tally.loss is None:
        print("After every crash, the member restarted with all acknowledged data.")
        return 0
    loss = tally.loss
    print(
        "\n"
        f"Seed {loss['seed']}, point {loss['points']}, before: {loss['found']}\n"
        f"  {loss['sentence']}\n\n"
        f"  learnetcd check crashes --seed {loss['seed']}          reproduces it"
    )
    return 1


def format_crash_test_progress(tally: runner.CrashStatistics) -> str:
    """Summarize the crash tests so far."""
    workloads = count(tally.workloads, "workload")
    losses = "1 loss" if tally.loss else "no data lost"
    points = count(tally.points, "crash point")
    return f"{points} in {workloads} on a data directory, {tally.elapsed:.0f} s, {losses}"


# -- scenes --------------------------------------------------------------------------------------


def run_scenes(args: Namespace) -> int:
    """`learnetcd check scenes`: does every scene show its claim?"""
    from learnetcd.cli.simulate import warn_of_stale_quotes
    from learnetcd.stepping.simulator.language.library import load_scene, scene_names
    from learnetcd.stepping.simulator.language.scene_runner import play

    names: Sequence[str] = args.names or scene_names()
    if not names:
        raise UserError("No scenes were found.")
    failures = 0
    for name in names:
        scene = load_scene(name)
        result = play(scene)
        status = "ok" if result.ok else "WRONG"
        print(f"{status:<5} {scene.name:<24} {scene.claim}")
        for mismatch in result.mismatches:
            print("      " + str(mismatch).replace("\n", "\n      "))
        warn_of_stale_quotes(result, name)
        if not result.ok and scene.failure_advice:
            print(f"      {scene.failure_advice}")
        if not result.ok:
            failures += 1
    if failures:
        print(f"\n{failures} of {len(names)} scenes failed.")
        return 1
    print(f"\n{count(len(names), 'scene')} passed.")
    return 0
