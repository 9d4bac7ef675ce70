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
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_judge.random_runs import all_runs, find_failure
from learnetcd.tiny_judge.recording import HISTORY
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_judge.wording import describe, describe_both
from learnetcd.tiny_stepper.loading.sources import Sources
from learnetcd.tiny_stepper.scenarios.catalog import V3_RESPONSES, Scenario
from learnetcd.tiny_stepper.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.scenarios.trial import Trial
from learnetcd.tiny_stepper.v3.stories.judged_client import Client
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
    client = Client(driver)
    for step in steps:
        message = step.record.message
        if message == HISTORY:  # no client sees it, but a read may show the harm
            yield from client.send(api.Range(api.Keys()))
        elif not isinstance(message, str | api.Cancel) and step.outcome.error != api.DUPLICATE_KEY:
            yield from client.send(message)


def _summarize(difference: Difference) -> str:
    expected, found = describe_both(difference)
    steps = "; ".join(map(describe, difference.messages))
    return f"“{steps}” gives {found}. In etcd, it gives {expected}."
