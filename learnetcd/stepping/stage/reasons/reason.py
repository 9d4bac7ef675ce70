"""A reason: what was the case in this run, the rule that applied, and what that guarantees.

facts        S1 and S2 have acknowledged entry 2, and 2 of the 3 voters are a majority.
rule         An entry is committed once the leader knows that a majority has it on disk.
guarantee    It can never be lost: every future leader needs a vote from that majority, and ...
"""

from __future__ import annotations

from typing import NamedTuple

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.tracing import join_member_names
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.model.kinds import Topic

V3_SERVER = "etcd 3.4 etcdserver/v3_server.go"


class Reason(NamedTuple):
    """Why something happened. Any part may be empty."""

    topic: Topic
    """What it explains, such as "commit" or "two-leaders"."""
    rule: str = ""
    citation: str = ""
    """A source that says this: the paper (`Raft`) or the thesis if they do, and otherwise etcd."""
    states: tuple[str, ...] = ()
    """The safety rules that `rule` describes. If one is off, the text says that instead."""
    guarantee: str = ""
    """It is left out of a run in which Raft's guarantees may fail."""
    facts: str = ""

    def given(self, *facts: str) -> Reason:
        """The same reason, with more sentences about this run."""
        return self._replace(facts=join_sentences(self.facts, *facts))

    def text(self, world: World) -> str:
        """The parts that are true of a world."""
        truth = GroundTruth(world)
        for name in self.states:
            if name in truth.disabled_rules:
                return join_sentences(self.facts, describe_disabled_rule(world, name))
        if self.guarantee and truth.is_complete and not truth.risk:
            return join_sentences(self.facts, self.rule, self.guarantee)
        return join_sentences(self.facts, self.rule)


NO_REASON = Reason("")


def describe_disabled_rule(world: World, name: str) -> str:
    """Say where a rule is off, and what it would have prevented."""
    members = [member for member in world.member_ids if name in world.config(member).rules.broken]
    where = ""
    if len(members) < len(world.member_ids):
        where = f" on {join_member_names(members)}"
    return f'The rule "{name}" is off{where}. {BROKEN_RULES[name].sentence}'


def join_sentences(*sentences: str) -> str:
    """Join the sentences that are not empty."""
    return " ".join(sentence for sentence in sentences if sentence)
