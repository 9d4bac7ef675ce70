"""The check of a stage of the Raft lab, and the film of its failure.

A *film* is a failing run that the learner can step through. The one stage that has a file of its
own is about retries, and has a separate test runner.
"""

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from learnetcd.checks.raft_lab import film, report
from learnetcd.checks.raft_lab.guard import NAMES, Program
from learnetcd.checks.raft_lab.retries import runner as retries
from learnetcd.checks.raft_lab.retries.film import record as record_retries
from learnetcd.checks.raft_lab.runner import Failure, first_failure, run_test
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.views.widgets.stage_page import render_beats_page
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import LabStage
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.checks.verdict import ExerciseResult

FILM_PAGE = "failure.html"
"""The web page of the latest failure, next to the learner's file."""


def film_failure(
    exercise: LabStage, path: Path
) -> tuple[Failure | retries.RetryFailure, film.Film] | None:
    """Run a stage's tests, and return the first failure with its film.

    Only the filmed run may print, because it is the one that the learner wants to debug.
    """
    program = load(exercise, path)
    failure: Failure | retries.RetryFailure | None
    with muted():
        if exercise.has_own_file:
            failure = retries.first_failure(program, personal_seeds())
        else:
            failure = first_failure(program, STAGES[exercise.name], personal_seeds())
    if isinstance(failure, retries.RetryFailure):
        return failure, record_retries(program, failure)
    return (failure, film.record(program, failure)) if failure else None


def run_each_test(exercise: LabStage, path: Path) -> Iterator[bool]:
    """Yield whether each test of a stage passes, including those after the first failure."""
    program = load(exercise, path)
    extra_seeds = personal_seeds()
    with program.watchdog():
        if exercise.has_own_file:
            for retry_test in retries.TESTS:
                yield not retries.run_test(program, retry_test, extra_seeds)
        else:
            for test in STAGES[exercise.name]:
                seeds = [*range(test.seeds), *extra_seeds]
                yield not any(run_test(program, test, seed) for seed in seeds)


def load(exercise: LabStage, path: Path) -> Program:
    """Import the learner's file."""
    names = retries.CLASSES if exercise.has_own_file else NAMES
    return Program.load(path, names=names)


def check_stage(exercise: LabStage, path: Path, name: str) -> ExerciseResult:
    """Run a stage's tests, and write the page of a failure."""
    page = path.with_name(FILM_PAGE)
    with suppress(OSError):  # a submission may be read-only
        page.unlink(missing_ok=True)
    filmed = film_failure(exercise, path)
    if filmed is None:
        return ExerciseResult(True, report.list_tests(exercise.name, None))
    failure, recorded = filmed
    text = f"{report.list_tests(exercise.name, failure)}\n\n"
    text += report.describe_failure(failure, recorded)
    if failure.events or failure.goal:
        text += f"\n\nWatch it: learnetcd lesson film {name}"
        with suppress(OSError):
            page.write_text(render_beats_page(recorded.title, recorded.beats), encoding="utf-8")
            depth = 2 if exercise.has_own_file else 3  # below the lessons folder
            relative_path = "/".join(page.parts[-depth:])
            text += f"\nOr open {relative_path} in a browser."
    return ExerciseResult(False, text)
