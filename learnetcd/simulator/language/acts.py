"""Acts: the commands that a person types, and the decisions that they stand for.

    put S1 x=1             a client asks S1 to set x
    deliver S1>S2 append   the oldest append on that way arrives
    cut 1|23               a wall between S1 and the others
    next                   on to the next change worth a stop
    run until S2 leads     on until that holds

A decision names everything: `deliver S1>S2 17`. A person names what is visible: the oldest append
from S1 to S2. So each act is planned first: `Act.plan` tries it on a fork of the world and returns
the list of decisions to carry out. Planning changes nothing, and a recording holds only decisions.

After an act on a member, that member's own work follows at once: its disk syncs, its store applies.
So a reader steps only messages, timers and clients. A scene about disks says `grain: effect`; then
nothing follows by itself.

Left out: undoing. A timeline can go back.
"""

from __future__ import annotations

import re

from learnetcd.core.tracing import discard
from learnetcd.errors import UserError
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.grains import Grain, plan_after_act
from learnetcd.simulator.language import client_acts, member_acts, network_acts, time_acts
from learnetcd.simulator.language.corrections import Grammar, explain, keywords_in
from learnetcd.simulator.language.form import Form, Plan
from learnetcd.simulator.language.free_text import without_comment
from learnetcd.simulator.world import World

FORMS = (*client_acts.FORMS, *network_acts.FORMS, *member_acts.FORMS, *time_acts.FORMS)
"""Every kind of act, and the help text."""


@fast_dataclass(frozen=True, slots=True)
class Act:
    """One command of a person."""

    text: str
    """As it was typed, with single spaces."""
    makes: Plan
    goes_on: bool
    """Whether it only lets time pass: then the members' own work is part of it already."""

    def plan(self, world: World, grain: Grain = Grain.MESSAGE) -> list[Decision]:
        """List the decisions that it stands for in this world; `UserError` if it is impossible."""
        decisions = self.makes(world)
        if self.goes_on:
            return decisions
        ahead, following = world.fork(tracer=discard), list[Decision]()
        for decision in decisions:
            ahead.decide(decision)
            member = world_queries.member_of(decision)
            if grain > Grain.EFFECT and ahead.alive(member) and not ahead.paused(member):
                following += plan_after_act(ahead, member)
        return decisions + following


def parse(text: str) -> Act:
    """Read an act; anything else is a `UserError` that names the wrong word."""
    line = without_comment(" ".join(text.split()))
    for words in (line, line.partition(" #")[0]):  # `#first` is a comment unless it can be a key
        if matched := _match(words):
            form, found = matched
            return Act(words, form.plan(found), form.goes_on)
    raise UserError(f"{words!r} is not a valid command{explain(words, GRAMMAR)}")


def _match(words: str) -> tuple[Form, re.Match[str]] | None:
    verb = words.partition(" ")[0]
    for form in FORMS:
        if form.pattern.startswith(verb) and (found := re.fullmatch(form.pattern, words)):
            return form, found
    return None


GRAMMAR = Grammar(
    lambda words: _match(words) is not None,
    keywords_in(form.pattern for form in FORMS),
    [form.example for form in FORMS],
)
