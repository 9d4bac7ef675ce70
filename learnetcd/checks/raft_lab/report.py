"""A stage's result as text: the tests, the shrunk run, the property, and the rule to reread."""

from learnetcd.checks.raft_lab.film import Film, verdict
from learnetcd.checks.raft_lab.retries.runner import TESTS, RetryFailure
from learnetcd.checks.raft_lab.runner import Failure
from learnetcd.checks.raft_lab.stages import STAGES

HEALTHY_LINES = 4
"""How many captions are shown after the faults end, in a run that makes no progress."""
MAX_LINES = 40


def test_names(stage: str) -> list[str]:
    """The names of a stage's tests."""
    if stage == "retries":
        return [test.name for test in TESTS]
    return [test.name for test in STAGES[stage]]


def list_tests(stage: str, failure: Failure | RetryFailure | None) -> str:
    """The tests that have passed, and the one that failed."""
    tests = test_names(stage)
    passed = tests.index(failure.test.name) if failure else len(tests)
    lines = [f"    ok      {name}" for name in tests[:passed]]
    if failure is None:
        return "\n".join([*lines, f"All {passed} tests pass."])
    return "\n".join([*lines, f"    FAILED  {failure.test.name} ({passed + 1} of {len(tests)})"])


def describe_failure(failure: Failure | RetryFailure, film: Film) -> str:
    """The captions of the film, and its verdict."""
    captions = [beat.caption for beat in film.beats[1:-1]]  # without the opening and verdict
    lines = [f"{number}. {caption}" for number, caption in enumerate(captions, start=1)]
    shown = lines[: film.fault_beats + HEALTHY_LINES] if failure.goal else lines
    if len(shown) > MAX_LINES:
        shown = ["...", *shown[-MAX_LINES:]]
    ending = []
    if failure.goal:
        ending.append("...")
    if shown:
        ending.append("")
    return "\n".join([*shown, *ending, verdict(failure), *film.advice.splitlines()])
