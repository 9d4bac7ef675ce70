"""The scenario `lab`: the Raft lab's shortest failing run, repeated on the whole program.

The lab's steps are far cheaper than ours, so it can try hundreds of runs, and shrink the one that
fails. Here, the clock stands still while its events are repeated, so no timer adds any.
"""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout, suppress
from functools import partial
from io import StringIO
from itertools import chain, count, permutations
from types import ModuleType

from learnetcd.checks.raft_lab.cluster import Cluster, Packet, Step
from learnetcd.checks.raft_lab.guard import ENDLESS_LOOP, Program
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.checks.raft_lab.runner import Failure, Shrinker, is_unsafe, replay, run_test
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import LAB
from learnetcd.tiny_stepper.frontends.scenarios.catching_up import catch_up
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    Driver,
    ScenarioFailedError,
    ScenarioSkippedError,
    Script,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, compile_text
from learnetcd.util.debuggers import handling_breakpoints

MAX_ATTEMPTS = 4
"""A `Raft` that needs its own `Member` fails every test of the lab, and none can be repeated."""


class LabSearch:
    """Runs the lab's tests on `raft.py`, until the whole program repeats a failure."""

    def __init__(self, sources: Sources) -> None:
        self.found: Scenario | None = None
        self.problem = ""
        """What goes wrong in the scenario that was found."""
        self.violation: Failure | None = None
        """The first failure that `check tiny` reports too, even if it cannot be repeated."""
        self._sources = sources

    def play(self) -> Iterator[None]:
        """Yield after each small piece of work."""
        with suppress(PropertyError, UserError):  # raft.py may not run without its folder
            attempts = 0
            for failure in _failures(_load(self._sources)):
                yield
                if failure:
                    yield from self._try(failure)
                    attempts += 1
                if self.found or attempts == MAX_ATTEMPTS:
                    return

    def finish(self) -> Scenario | None:
        """Search to the end."""
        for _ in self.play():
            pass
        return self.found

    def _try(self, failure: Failure) -> Iterator[None]:
        if is_unsafe(failure.error):
            self.violation = self.violation or failure
        setup = failure.setup
        script = partial(_repeat, failure)
        scenario = Scenario(LAB, failure.test.name, script, None, setup.max_entries, setup.size)
        trial = Trial.unwatched(scenario, self._sources)
        for _ in trial.play():
            yield
        if trial.verdict.outcome == "failed":
            self.found = scenario
            self.problem = trial.verdict.reason


def describe_unrepeated(failure: Failure) -> str:
    """Say why no run of the whole program shows a violation that the lab has found."""
    if failure.setup.adds_empty_heartbeats:
        return (
            "This breaks a rule of Raft, but no run shows it, because this leader always sends a "
            "follower the first entry that it lacks."
        )
    test = f"The Raft lab's test “{failure.test.name}” fails"
    return f"{test} on raft.py alone, but the whole program acts differently in that run."


def _failures(program: Program) -> Iterator[Failure | None]:
    """Yield the shrunk failure of each test that has one, and None after each run."""
    for test in chain(*STAGES.values()):
        for seed in range(test.seeds):
            with _running(program):
                failure = run_test(program, test, seed)
            yield None
            if failure:
                yield from _shrink(program, failure)
                break


def _shrink(program: Program, failure: Failure) -> Iterator[Failure | None]:
    program.expect_endless_loop(failure.error.title == ENDLESS_LOOP)
    shrinker = Shrinker(program, failure)
    replays = shrinker.shrink_in_parts()
    while True:
        with _running(program):  # not across a yield, where the caller draws the screen
            if next(replays, None) is None:
                break
        yield None
    yield shrinker.failure


def _load(sources: Sources) -> Program:
    module = sys.modules["lab_raft"] = ModuleType("lab_raft")  # `dataclass` looks it up
    module.__file__ = path = sources.paths["raft"]
    program = Program(module, sources.texts[path])
    with _running(program):
        program.call(exec, compile_text(program.source, path), vars(module))
    return program


@contextmanager
def _running(program: Program) -> Iterator[None]:
    with (
        program.watchdog(),
        handling_breakpoints(lambda _frame: None),
        redirect_stdout(StringIO()),
        redirect_stderr(StringIO()),
    ):
        yield


def _repeat(failure: Failure, driver: Driver) -> Script:
    """Play a failure's events. The lab judges them again, because the code may have been fixed."""
    lab = Cluster(_load(driver.sources), failure.setup)
    numbers = count(1)
    events = [
        event._replace(command=event.command and f"x={next(numbers)}") for event in failure.events
    ]
    with _running(lab.program):
        error = replay(lab, events, None)
    arrivals = Counter(step.event.packet for step in lab.steps)
    ids: dict[Packet, list[str]] = {}
    for step in lab.steps:
        name = _ours(step.event.member)
        _require_same(driver.moment.states[name].term == step.before.term)
        copies = [packet for packet in step.sent for _ in range(arrivals[packet])]
        earlier = {message.id for message in driver.moment.beat.after.messages}
        plan = tuple((_ours(packet.receiver), arrivals[packet]) for packet in step.sent)
        yield from _act(driver, step, ids, plan)
        sent = [one for one in driver.moment.beat.after.messages if one.id not in earlier]
        _require_same(len(sent) == len(copies))
        for packet, message in zip(copies, sorted(sent, key=lambda m: m.receiver), strict=True):
            ids.setdefault(packet, []).append(message.id)
    if error and is_unsafe(error):
        raise ScenarioFailedError(f"{error.title} is violated: {_ours(error.detail)}")
    if failure.goal:
        with _running(lab.program):
            stall = replay(Cluster(lab.program, failure.setup), events, failure.goal)
        try:
            yield from _recover(driver, failure.goal)
        except ScenarioFailedError:
            if stall:  # the lab is more patient, so a correct Raft may only have been unlucky
                raise


def _recover(driver: Driver, goal: Goal) -> Script:
    """A stall counts only if the whole program stalls too."""
    yield from driver.crash(*_ours(goal.absent).split())
    yield from driver.put("z", "1")
    for name, state in driver.moment.states.items():
        if state.is_up:
            yield from catch_up(driver, name)


def _act(
    driver: Driver, step: Step, ids: dict[Packet, list[str]], plan: tuple[tuple[str, int], ...]
) -> Script:
    """Give a member one event, and let it finish its fsync."""
    event = step.event
    name = _ours(event.member)
    command = partial(Command, copies=plan)
    if event.packet:
        yield command("deliver", message=ids[event.packet].pop(0))
    elif event.kind == "propose":
        key, _, value = event.command.partition("=")
        yield command("put", name, key=key, value=value)
    elif not event.is_crash:
        yield command("snapshot" if event.kind == "compact" else "time_out", name)
    links = frozenset(permutations(driver.moment.states, 2))
    finish = command("next", until_ms=driver.now_ms, delayed_links=links)
    yield from driver.wait(lambda: event.torn_at == 0 or not driver.moment.busy, move=finish)
    if event.is_crash:
        yield Command("crash", name)
        yield command("restart", name)


def _require_same(condition: bool) -> None:
    if not condition:
        raise ScenarioSkippedError("The whole program does not repeat the lab's run.")


def _ours(text: str) -> str:
    """The lab's members are m1, m2 and so on."""
    return re.sub(r"\bm(\d)\b", r"S\1", text)
