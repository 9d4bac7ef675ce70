"""The text of a reason, which depends on the rules that are in force."""

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.tracing import join_member_names
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.model.reason import Reason, join_sentences

V3_SERVER = "etcd 3.4 etcdserver/v3_server.go"


def reason_text(reason: Reason, world: World) -> str:
    """The parts of a reason that are true of a world."""
    truth = GroundTruth(world)
    for name in reason.states:
        if name in truth.disabled_rules:
            return join_sentences(reason.facts, describe_disabled_rule(world, name))
    if reason.guarantee and truth.is_complete and not truth.risk:
        return join_sentences(reason.facts, reason.rule, reason.guarantee)
    return join_sentences(reason.facts, reason.rule)


def describe_disabled_rule(world: World, name: str) -> str:
    """Say where a rule is off, and what it would have prevented."""
    members = [member for member in world.member_ids if name in world.config(member).rules.broken]
    where = ""
    if len(members) < len(world.member_ids):
        where = f" on {join_member_names(members)}"
    return f'The rule "{name}" is off{where}. {BROKEN_RULES[name].sentence}'
