"""A trial: one scenario on one copy. Its run ends at the step in which something goes wrong."""

from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Literal, NamedTuple

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RANDOM, RESPONSES
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    DIFFERENT,
    Driver,
    ScenarioFailedError,
    ScenarioSkippedError,
    Script,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.narration.beats.bare import BareRecorder
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.inbox import describe_stuck_loop
from learnetcd.tiny_stepper.simulator.loading.guard import LoadError
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, read_sources
from learnetcd.tiny_stepper.simulator.safety import LOST_WRITE
from learnetcd.tiny_stepper.simulator.state import State

STOPPED = " stopped: "
"""What follows a member's name in a reason, if its code has raised an exception."""
FLOOD = "The members flood the network: each reply causes another message, without end."


class Verdict(NamedTuple):
    """The result of a trial."""

    outcome: Literal["passed", "failed", "skipped"]
    reason: str = ""
    has_run: bool = True
    """Whether there is a run to watch. There is none if the modules cannot be imported."""


class Trial:
    """Plays a scenario on a run that has just started."""

    def __init__(self, scenario: Scenario, run: TinyRun) -> None:
        self.run = run
        self.verdict = Verdict("passed")
        self._scenario = scenario
        self._driver = Driver(run, scenario.picture, scenario.member, scenario.hides)
        self._changed_vote = ""

    @classmethod
    def unwatched(cls, scenario: Scenario, sources: Sources, seed: int = 1) -> Trial:
        """A trial that gives only its verdict, which is much faster."""
        return cls(scenario, TinyRun(scenario.configure(sources), seed, recorder=BareRecorder))

    def play(self) -> Iterator[int]:
        """Yield the number of each step, and that of the latest one again during a long wait."""
        try:
            self._check()
            for command in self._commands():
                start_ms = self._driver.now_ms
                yield from self.run.perform_in_parts(command)
                self._check()
                self._check_pause(command, start_ms)
                yield self.run.number
            self._driver.awaits_lost_write = False
            self._check()
            self._check_snapshot_taken()
            self.verdict = Verdict("passed", "\n".join(self._driver.untested))
        except ScenarioFailedError as error:
            stuck = describe_stuck_loop(self.run.moment.states.values(), self._driver.now_ms)
            self.verdict = Verdict("failed", f"{error}\n{stuck}".rstrip())
        except ScenarioSkippedError as error:
            self.verdict = Verdict("skipped", str(error))

    def finish(self) -> Verdict:
        """Play the whole scenario."""
        for _ in self.play():
            pass
        return self.verdict

    def _commands(self) -> Script:
        """A scene's facts may ask for a leader, an entry or a message that a copy does not have."""
        try:
            yield from self._scenario.script(self._driver)
        except (AttributeError, LookupError, ValueError) as error:
            if not self._scenario.title:
                raise
            raise ScenarioFailedError(f"{DIFFERENT} The scene stops with {error!r}.") from error

    def _check_pause(self, command: Command, start_ms: int) -> None:
        """Next gives up after many messages that change nothing. Another try would be as slow."""
        has_waited = command.verb == "next" and self.run.moment.beat.kind in ("idle", "wait")
        may_wait = command.until_ms is None or command.until_ms > start_ms
        if has_waited and may_wait and self._driver.now_ms == start_ms:
            raise ScenarioFailedError(FLOOD)

    def _check_snapshot_taken(self) -> None:
        """A copy may have its own rule for when to take one, so this is not a failure."""
        if self._scenario.name == RESPONSES:  # it may have shrunk to one request
            return
        states = [state for moment in self.run.moments for state in moment.states.values()]
        first = states[0].log.snapshot.index  # a whole member begins with a snapshot
        has_later = any(state.log.snapshot.index > first for state in states)
        if self._scenario.snapshot_count and not has_later:
            raise ScenarioSkippedError(
                "No member took a snapshot, although the scenario lowers `SNAPSHOT_COUNT`."
            )

    def _check(self) -> None:
        moment = self.run.moment
        for name, failure in moment.failures.items():
            if failure.is_limitation:
                raise ScenarioSkippedError(str(failure))
            raise ScenarioFailedError(f"{name}{STOPPED}{failure}")
        before = self.run.moments[max(0, self.run.number - 1)].states
        for name, old in before.items():
            state = moment.states[name]
            self._changed_vote = self._changed_vote or _describe_changed_vote(old, state)
        violation = moment.beat.after.violation or self._changed_vote
        if self._driver.awaits_lost_write and not violation.startswith(LOST_WRITE):
            return
        if violation and not (self._scenario.edit or self._scenario.is_unsafe):
            situation = self._driver.situation if moment.beat.kind == "response" else ""
            raise ScenarioFailedError(f"{violation} {situation}".rstrip())


def _describe_changed_vote(before: State, after: State) -> str:
    """Raft §5.2. A candidate that has lost may safely give its vote to the winner."""
    if not (before.is_up and after.is_up and before.voted_for) or after.term != before.term:
        return ""
    if after.voted_for == before.voted_for or after.voted_for == after.leader != "":
        return ""
    return (
        f"{after.name} changed its vote in term {after.term}, from {before.voted_for} to "
        f"{after.voted_for or 'nobody'}. Only a new term clears a vote, or one term could have "
        "two leaders."
    )


def try_scenario(scenario: Scenario, folder: Path, seed: int = 1) -> Verdict:
    """Run a scenario on a copy. The reason also names any code that did not run."""
    try:
        sources = read_sources(
            folder, snapshot_count=scenario.snapshot_count, v3=scenario.v3, layers=scenario.layers
        )
        trial = Trial.unwatched(scenario, sources, seed)
        verdict = trial.finish()
    except LoadError as error:
        return Verdict("skipped" if error.is_limitation else "failed", str(error), has_run=False)
    except UserError as error:
        return Verdict("skipped", str(error), has_run=False)
    return verdict._replace(reason=f"{verdict.reason}\n{trial.run.moment.note}".strip())


def find_random_failure(sources: Sources, seeds: Iterable[int]) -> str:
    """Describe the first random run that fails, or return ""."""
    for seed in seeds:
        trial = Trial.unwatched(RANDOM, sources, seed)
        if trial.finish().outcome == "failed":
            return f"Seed {seed}, step {trial.run.number}:\n{trial.verdict.reason}"
    return ""
