"""The scenario `v3-responses`: the store check's shortest failing run, sent to a cluster of one.

That check needs no simulator, so it tries far more requests than could be stepped.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

from learnetcd.checks.tiny import v3_store
from learnetcd.checks.tiny.endless_loops import EndlessLoopError, reporting_endless_loops
from learnetcd.checks.tiny.v3_difference import Difference
from learnetcd.checks.tiny.v3_steps import HISTORY, POLL, describe, random_steps
from learnetcd.errors import UserError
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc import translation
from learnetcd.tiny_stepper.loading.sources import Sources
from learnetcd.tiny_stepper.scenarios.catalog import V3_RESPONSES, Scenario
from learnetcd.tiny_stepper.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.scenarios.trial import Trial
from learnetcd.tiny_stepper.v3.scenario import Client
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
        new_copy = v3_store.copies_of(self._folder)
        for seed in range(v3_store.RUNS):
            try:
                with reporting_endless_loops(self._folder), handling_breakpoints(lambda _: None):
                    difference = v3_store.play(new_copy, list(random_steps(Random(seed))))
                    difference = difference and v3_store.shrink(new_copy, difference)
            except EndlessLoopError as error:
                self.problem = " ".join(str(error).split())
                return
            if difference:
                self.problem = _summarize(difference)
                self.found = repeat(difference, self._sources)
                return
            yield seed


def repeat(difference: Difference, sources: Sources) -> Scenario | None:
    """The same requests as a scenario, if that fails too. It cannot show a restore."""
    script = partial(_send, difference.steps)
    scenario = Scenario(V3_RESPONSES, SUMMARY, script, size=1, v3=True)
    with suppress(UserError):  # the simulator cannot load every design
        if Trial.unwatched(scenario, sources).finish().outcome == "failed":
            return scenario
    return None


def _send(steps: list[Any], driver: Driver) -> Script:
    client = Client(driver)
    if POLL in steps:
        yield from client.send(api.Watch(api.Keys(), wants_previous=True))
    for step in steps:
        match step:
            case LeaseGrantRequest():
                yield from client.send(api.Grant(step.TTL, step.ID))
            case str() if step == HISTORY:  # no client sees it, but a read may show the harm
                yield from client.send(api.Range(api.Keys()))
            case str():  # a member polls by itself
                pass
            case _:
                try:
                    request = translation.to_request(api, step)
                except RpcError, api.RequestError:  # it is malformed, and never reaches a member
                    continue
                yield from client.send(request)


def _summarize(difference: Difference) -> str:
    *earlier, (step, expected, actual) = difference.exchanges
    steps = "; ".join([*(describe(each.step) for each in earlier), describe(step)])
    return f"“{steps}” gives {actual.text}. In etcd, it gives {expected.text}."
