"""Causal chains: the separate things that happen in a single step.

A fresh step is one input and the work that it causes. A recording interleaves the members' work, so
one step through it can hold several chains:

    sync S1 | sync S3 | S1's acknowledgment reaches S2, which commits and applies x=1
    S3's acknowledgment reaches S2 | S2 applies x=1, which it had committed before
"""

from collections.abc import Sequence
from functools import cached_property

from learnetcd.etcd.tracing import discard
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import LOCAL_WORK, member_of
from learnetcd.stepping.stage.steps.reports.span import applied_commits, occurrences_in
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.model.occurrences import Change, Occurrence


class Chain:
    """A step at one member, and the disk and store work that follows from it."""

    def __init__(self, first: Step, whole: Span) -> None:
        self.steps = [first]
        self.member = member_of(first.decision)
        self.names: set[str] = set()
        """What a later occurrence can name as its cause."""
        self.whole = whole

    @cached_property
    def span(self) -> Span:
        """Its steps, between the worlds just before and just after them."""
        before = self._world_at(self.steps[0].number - 1)
        return Span(before, tuple(self.steps), self._world_at(self.steps[-1].number))

    def _world_at(self, number: int) -> World:
        whole = self.whole
        if number == whole.after.step:
            return whole.after
        world = whole.before.fork(tracer=discard)
        for step in whole.steps[: number - world.step]:
            world.decide(step.decision)
        return world


def chains_in(span: Span) -> list[Chain]:
    """Divide a span into chains, in the order of their first steps."""
    occurrences = list(occurrences_in(span, client_names={}))
    chains: list[Chain] = []
    for step in span.steps:
        own = [item for item in occurrences if item.step == step.number]
        if chain := _chain_that_caused(step, own, chains):
            chain.steps.append(step)
        else:
            chain = Chain(step, span)
            chains.append(chain)
        for item in own:
            chain.names.update((item.id, *item.names))
    return chains


def _chain_that_caused(
    step: Step, occurrences: Sequence[Occurrence], chains: Sequence[Chain]
) -> Chain | None:
    if not isinstance(step.decision, LOCAL_WORK):
        return None
    # A repeated request also waits for an fsync, but only a change tells what the fsync was for.
    changes = [item for item in occurrences if isinstance(item, Change)]
    causes = {cause for item in changes or occurrences for cause in item.causes}
    causes.update(applied_commits(step))
    for chain in reversed(chains):
        if chain.member == member_of(step.decision) and causes & chain.names:
            return chain
    return None
