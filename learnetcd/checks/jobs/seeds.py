"""Seeds: running a check for a single seed and reporting the result.

    run_swarm_seed(41)  {"seed": 41, "steps": 5231, "entries": 190, "on_files": False}
    run_swarm_seed(42)  {"seed": 42, "steps": 817, ..., "found": "G1 ...", "recording": ...}
    run_crash_seed(41)  {"seed": 41, "points": 1020}

The seed determines everything, and seeds are independent of each other. A check therefore consists
of many independent runs, which any process on any machine can execute.
"""

from collections.abc import Callable, Sequence

from learnetcd.checks.crash_points.crashes import CrashTester
from learnetcd.checks.jobs.pool import Report
from learnetcd.checks.jobs.runner import RANDOM_WALK, SPREAD
from learnetcd.checks.jobs.searches import search
from learnetcd.checks.random_runs.swarm import run
from learnetcd.checks.random_runs.swarm_plans import SHIPPED, draw_plan
from learnetcd.stepping.simulator.setup import FILES
from learnetcd.stepping.simulator.share import make_share_code
from learnetcd.student_code.file import StudentCode


def run_swarm_seed(seed: int, student_code: StudentCode | None = None, hint: str = "") -> Report:
    """One random run. Only a search for a mutant gives a hint."""
    plan = draw_plan(seed, hint or (SHIPPED if student_code is None else "any"))
    plan.student_code = student_code
    result = run(plan)
    report: Report = {
        "seed": seed,
        "steps": result.steps,
        "entries": result.committed,
        "on_files": result.setup.disks == FILES,
    }
    if result.finding is not None:
        report |= {
            "found": result.finding.check,
            "sentence": result.finding.sentence,
            "recording": result.recording().text(),
            "code": make_share_code(result.setup, result.decisions),
        }
    return report


def run_crash_seed(seed: int, student_code: StudentCode | None = None) -> Report:
    """One disk workload, with all of its crash points. Student code does not use a disk."""
    tester = CrashTester(seed)
    tester.try_all_crashes()
    report: Report = {"seed": seed, "points": tester.points}
    if tester.loss is not None:
        report |= {"found": tester.loss.call, "sentence": tester.loss.sentence}
    return report


def run_model_seed(seed: int, limits: Sequence[str], scene: Sequence[str]) -> Report:
    """One short model checker search: breadth first for odd seeds, and random otherwise."""
    strategy = SPREAD if seed % 2 else RANDOM_WALK
    *_, last = search([strategy, *limits, str(seed), *scene])
    return last


CHECKS: dict[str, Callable[..., Report]] = {
    "swarm": run_swarm_seed,
    "crashes": run_crash_seed,
    "model": run_model_seed,
}
"""The checks that are driven by a series of seeds."""
