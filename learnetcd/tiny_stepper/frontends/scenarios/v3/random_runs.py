"""The scenario `v3-responses`: the store check's shortest failing run, sent to a cluster of one.

That check needs no simulator, so it tries far more requests than could be stepped.
"""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.comparison import Difference
from learnetcd.tiny_judge.implementation import load, released
from learnetcd.tiny_judge.random_runs import all_runs, find_failure
from learnetcd.tiny_judge.recording import HISTORY, record_of
from learnetcd.tiny_judge.replay import Outcome, Replay, Step, as_sent
from learnetcd.tiny_judge.symptoms import symptom_of
from learnetcd.tiny_judge.wording import describe, describe_both
from learnetcd.tiny_stepper.frontends.scenarios.catalog import V3_RESPONSES
from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script, require
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.narration.beats.moment import v3_command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.v3_client import describe_response
from learnetcd.util.debuggers import handling_breakpoints

SUMMARY = "respond to random v3 requests as etcd does"


class StoreComparison:
    """Looks for a run in which the v3 store differs from etcd's."""

    def __init__(self, sources: Sources, folder: Path) -> None:
        """`folder` has the same code as the sources."""
        self.found: Scenario | None = None
        self.problem = ""
        """What has gone wrong, in case the whole program does not repeat it."""
        self._sources = sources
        self._folder = folder

    def play(self) -> Iterator[object]:
        """Yield after each run."""
        try:
            code = load(self._folder)
        except UserError as error:
            self.problem = str(error)
            return
        for run in all_runs():
            with handling_breakpoints(lambda _: None):
                difference = find_failure(code, [run])
            if difference:
                self.problem = _summarize(difference)
                self.found = repeat(difference, self._sources)
                return
            yield run


def repeat(difference: Difference, sources: Sources) -> Scenario | None:
    """The same requests as a scenario, if that fails too. It cannot show a restore."""
    script = partial(_send, difference.steps)
    scenario = Scenario(V3_RESPONSES, SUMMARY, script, size=1, v3=True)
    with suppress(UserError):  # the simulator cannot load every design
        if Trial.unwatched(scenario, sources).finish().outcome == "failed":
            return scenario
    return None


def _send(steps: list[Step], driver: Driver) -> Script:
    """A member polls by itself, and a malformed request never reaches it."""
    client = RunClient(driver)
    for step in steps:
        message = step.record.message
        if message == HISTORY:  # no client sees it, but a read may show the harm
            yield from client.send(api.Range(api.Keys()))
        elif not isinstance(message, str | api.Cancel) and step.outcome.error != api.DUPLICATE_KEY:
            yield from client.send(message)


class RunClient:
    """Sends one request at a time, to the cluster and to the judge's replay."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.replay = Replay("", released())
        self.outcomes: dict[int, Outcome] = {}
        """The right one for each request, by its ID, which is also a watcher's name."""

    def send(self, message: api.Request | api.Watch) -> Script:
        """Check a request's response, and what the watchers receive."""
        driver = self.driver
        yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
        yield v3_command(message, driver.moment.leader)
        request = driver.moment.requests[-1]
        [step] = self.replay.play([record_of(message, str(request.id))])
        self.outcomes[request.id] = step.outcome
        if not isinstance(message, api.Watch):
            yield from driver.serve(request)
            self._check_response(driver.moment.requests[-1])
        yield from driver.wait(lambda: driver.moment.next_gate != "response")
        for watcher in self.replay.streams:
            self._check_watcher(driver.moment.requests[int(watcher) - 1])

    def _check_response(self, request: Request) -> None:
        ours, found = self.outcomes[request.id], request.response
        text = describe_response(request, ours.response).text if ours.response else ours.error
        texts = f"the response is “{text}”", f"the response is “{found.text}”"
        if text == found.text and ours.response != found.v3:
            texts = symptom_of(Outcome(ours.response), Outcome(found.v3))
        sentence = f"`{request.label}`: {texts[1]}. With the original code: {texts[0]}."
        require((text, ours.response) == (found.text, found.v3), sentence)

    def _check_watcher(self, watch: Request) -> None:
        name, compacted = str(watch.id), self.replay.store.compact_revision
        wanted = [event for one in self.outcomes.values() for event in one.events.get(name, [])]
        got = [event for notice in watch.notices for event in notice.events]
        is_canceled = any(notice.kind == "compacted" for notice in watch.notices)
        errors = self.outcomes[watch.id].error, api.COMPACTED if is_canceled else ""
        ours, theirs = (
            Outcome(error=error, events={name: [as_sent(event, compacted) for event in events]})
            for error, events in zip(errors, (wanted, got), strict=True)
        )
        if ours != theirs:
            expected, found = symptom_of(ours, theirs)
            require(False, f"`{watch.label}`: {found}. With the original code: {expected}.")


def _summarize(difference: Difference) -> str:
    expected, found = describe_both(difference)
    steps = "; ".join(map(describe, difference.messages))
    return f"“{steps}” gives {found}. In etcd, it gives {expected}."
