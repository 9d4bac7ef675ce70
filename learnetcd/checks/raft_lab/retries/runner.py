"""The tests of the stage on retries, and the shrinking of a failure."""

from dataclasses import dataclass, replace
from random import Random
from typing import NamedTuple

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.guard import ENDLESS_LOOP, Program
from learnetcd.checks.raft_lab.retries.evidence import find_cause
from learnetcd.checks.raft_lab.retries.model import KEYS, MEMBERS
from learnetcd.checks.raft_lab.retries.service import Event, Service
from learnetcd.checks.raft_lab.rules import PropertyError

CLASSES = ("Client", "Server")
RANDOM_EVENTS = 80
NOT_REPEATABLE = "The same events give another result the second time. Is the code deterministic?"


class RetryTest(NamedTuple):
    """A script in the language of `service`. Without one, each seed generates a random script."""

    name: str
    script: str = ""
    seeds: int = 1


@dataclass(frozen=True)
class RetryFailure:
    """A run that fails, with what it shows about the cause."""

    test: RetryTest
    events: list[Event]
    error: PropertyError
    finding: str
    rule: str
    goal: None = None
    """Always None, because a server can't stall. `report` expects this field of any failure."""


LOST = "append c1 x a; commit lost"
OVERTAKEN = f"{LOST}; append c2 x b; commit"
RETRY = "retry c1; commit"
TESTS = [
    RetryTest("an append is applied on every member", "append c1 x a; commit"),
    RetryTest("a response is lost, and the client retries", f"{LOST}; {RETRY}"),
    RetryTest("a client appends the same value twice", "append c1 x a; commit; " * 2),
    RetryTest("two clients take turns", f"{LOST}; append c2 y a; commit; {RETRY}; " * 2),
    RetryTest("the retry reaches a new leader", f"{LOST}; restart m1; elect m2; {RETRY}"),
    RetryTest("the first request was never committed", f"append c1 x a; elect m2; {RETRY}"),
    RetryTest("the first request is still in the log", f"append c1 x a; {RETRY}"),
    RetryTest("a new leader has it in its log", f"append c1 x a; copy m2; elect m2; {RETRY}"),
    RetryTest("another client appends before the retry", f"{OVERTAKEN}; {RETRY}"),
    RetryTest("it appends between two copies in the log", f"append c1 x a; append c2 x b; {RETRY}"),
    RetryTest(
        "an older request arrives late",
        f"append c1 x a delayed; {RETRY}; append c1 x b; arrive 0; {RETRY}",
    ),
    RetryTest(
        "a request arrives after many later ones",
        "append c1 x a; commit; " * 12 + "append c1 y b; arrive 0; commit",
    ),
    RetryTest(
        "all members restart",
        f"{OVERTAKEN}; restart m1; restart m2; restart m3; elect m1; {RETRY}",
    ),
    RetryTest(
        "a member restarts from its snapshot",
        f"{OVERTAKEN}; compact m1; restart m1; elect m1; {RETRY}; append c1 x c; commit",
    ),
    RetryTest(
        "a lagging follower gets a snapshot, and then leads",
        "append c1 x a; commit; append c1 x b; commit m3 lost; append c2 x c; commit m3; "
        f"compact m1; commit; elect m3; {RETRY}",
    ),
    RetryTest("random retries, elections, restarts and snapshots", seeds=16),
    RetryTest(
        "the retry comes much later", f"{LOST}; wait; append c2 y b; commit; compact m1; {RETRY}"
    ),
    RetryTest("many other clients append before the retry", f"{LOST}; traffic; {RETRY}"),
    RetryTest(
        "a request arrives after a thousand later ones",
        "append c1 x a; commit; traffic c1; arrive 0; commit",
    ),
]


def first_failure(program: Program, extra_seeds: tuple[int, ...] = ()) -> RetryFailure | None:
    """Run the tests in order until one fails, and shrink its run."""
    with program.watchdog():
        for test in TESTS:
            if failure := run_test(program, test, extra_seeds):
                program.expect_endless_loop(failure.error.title == ENDLESS_LOOP)
                return _shrink(program, failure)
    return None


def run_test(
    program: Program, test: RetryTest, extra_seeds: tuple[int, ...] = ()
) -> RetryFailure | None:
    """Run all seeds of a test."""
    seeds = (*range(test.seeds), *extra_seeds)
    scripts = [test.script] if test.script else map(_random_script, seeds)
    for script in scripts:
        events = [Event(id_, line.split()) for id_, line in enumerate(script.split(";"))]
        if failure := _replay(program, test, events):
            return failure
    return None


def _random_script(seed: int) -> str:
    random = Random(seed)
    pick = random.choice
    lines: list[str] = []
    while len(lines) < RANDOM_EVENTS:
        client = pick(["c1", "c2", "c3"])
        member = pick(MEMBERS)
        delay = pick(["", "", "delayed"])
        sent = [id_ for id_, line in enumerate(lines) if line.startswith(("append", "retry"))]
        weights = {
            f"append {client} {pick(KEYS)} {pick('abc')} {delay}": 6,
            f"retry {client} {delay}": 6,
            f"arrive {pick(sent or [0])}": 3,
            f"commit {pick(['', 'm3', member])} {pick(['', '', 'lost'])}": 6,
            f"copy {member}": 1,
            f"elect {member}": 2,
            f"restart {member}; elect {pick(MEMBERS)}": 1,
            f"compact {member}": 3,
        }
        (action,) = random.choices(list(weights), list(weights.values()))
        lines += action.split("; ")
    return ";".join(lines)


def _replay(program: Program, test: RetryTest, events: list[Event]) -> RetryFailure | None:
    service = Service(program)
    done = []
    try:
        service.start()
        for event in events:
            done.append(event)
            service.run(event)
    except PropertyError as error:
        finding, rule = find_cause(service) if error.is_violation else ("", "")
        return RetryFailure(test, done, error, finding, rule)
    return None


def _shrink(program: Program, failure: RetryFailure) -> RetryFailure:
    """Remove one event after another, for as long as the run fails for the same reason."""
    if not _replay(program, failure.test, failure.events):
        error = PropertyError(rules.NOT_REPEATABLE, f"{failure.error.detail}\n{NOT_REPEATABLE}")
        return replace(failure, events=[], error=error, finding="", rule="")
    while True:
        events = failure.events
        for event in reversed(events):
            others = [other for other in failure.events if other is not event]
            shorter = _replay(program, failure.test, others)
            if shorter and _has_same_cause(shorter, failure):
                failure = shorter
        if len(failure.events) == len(events):
            return failure


def _has_same_cause(first: RetryFailure, second: RetryFailure) -> bool:
    return first.error.title == second.error.title and first.rule == second.rule
