"""Marks: lasting conditions that change what the cluster does, but that no picture shows.

rule off: own-term      S1's disk lies      S2's clock ×0.9      PreVote on
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import permutations

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.history_view import describe_faulty_disks
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.machine import NORMAL_RATE
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.titles import PAPER_RULES, RuleOff

EXTENSIONS = {"pre_vote": "PreVote", "check_quorum": "CheckQuorum"}
"""The settings that change who may lead, so that a profile's name alone would mislead."""

HELD_INPUTS = {
    "due": "timers",
    "received": "requests",
    "synced": "fsyncs",
    "delivered": "incoming messages",
    "committed": "committed entries",
}
"""What waits at each gate."""


def rules_of(setup: Setup) -> str:
    """Whose rules a cluster follows: `etcd`, `etcd without PreVote`.

    etcd's profiles differ only in PreVote, so this names that difference and no release.
    """
    is_paper = setup.profile == "paper"
    profile = PROFILES["paper" if is_paper else "etcd-3.5"]
    config = setup.config(setup.members[0])
    words = [PAPER_RULES if is_paper else "etcd"]
    for preposition, is_on in (("with", True), ("without", False)):
        names = [
            name
            for setting, name in EXTENSIONS.items()
            if getattr(config, setting) == is_on != getattr(profile, setting)
        ]
        if names:
            words += [preposition, " and ".join(names)]
    return " ".join(words)


def marks_of(world: World) -> tuple[str, ...]:
    """A few words for each condition."""
    return (
        *_disabled_rules(world),
        *describe_faulty_disks(world),
        *_timing_faults(world),
        *_network_faults(world),
        *_switched_pre_vote(world),
    )


def without_rule_marks(frame: Frame) -> Frame:
    """The frame for an exercise whose learner has to find the disabled rule."""
    marks = tuple(mark for mark in frame.marks if not isinstance(mark, RuleOff))
    return replace(frame, marks=marks)


def _disabled_rules(world: World) -> list[str]:
    names_by_rule: dict[str, list[str]] = {}
    members = world_queries.remaining_ids(world)
    for member in members:
        for rule in world.config(member).rules.broken:
            names_by_rule.setdefault(rule, []).append(member_name(member))
    marks: list[str] = []
    for rule, names in sorted(names_by_rule.items()):
        where = _where(names, len(members))
        mark = RuleOff(f"rule off: {rule}{where}")
        mark.effect = BROKEN_RULES[rule].sentence if rule in BROKEN_RULES else rule
        mark.where = where
        marks.append(mark)
    return marks


def _timing_faults(world: World) -> Iterator[str]:
    for member in world_queries.remaining_ids(world):
        machine = world.machine(member)
        name = member_name(member)
        if machine.rate != NORMAL_RATE:
            yield f"{name}'s clock ×{machine.rate / NORMAL_RATE:g}"
        if min(machine.apply_ms) > max(world.setup.apply_ms):
            yield f"{name}'s apply takes {max(machine.apply_ms):,} ms"
        for gate in sorted(machine.held):
            yield f"{name}'s {HELD_INPUTS[gate]} are held"


def _network_faults(world: World) -> Iterator[str]:
    network = world.network
    match list(slow_links(world)):
        case [(sender, receiver) as link]:
            delay_ms = max(network.delay(link))
            yield f"{member_name(sender)}→{member_name(receiver)} takes up to {delay_ms:,} ms"
        case links if links:
            yield f"{len(links)} slow links"
    if any(network.fault_rates):
        yield "unreliable network"
    for rule in network.loss_rules:
        route = f" {member_name(rule.sender)}→{member_name(rule.receiver)}" if rule.sender else ""
        yield f"to be lost: {rule.kind.replace('-', ' ')}{route} ×{rule.count}"


def slow_links(world: World) -> dict[tuple[int, int], tuple[int, int]]:
    """The links that have been slowed down during the run, each with its original latency."""
    original = {(a, b): (low, high) for a, b, low, high in world.setup.link_ms}
    links = {}
    for link in permutations(world_queries.remaining_ids(world), 2):
        latency = original.get(link, world.setup.network_ms)
        if max(world.network.delay(link)) > max(latency):
            links[link] = latency
    return links


def _switched_pre_vote(world: World) -> list[str]:
    """A mark for the running members whose setting is no longer that of the setup."""
    if not world.alive_ids:
        return []
    was_on = world.setup.config(world.alive_ids[0]).pre_vote
    names = [
        member_name(member)
        for member in world.alive_ids
        if world.member(member).config.pre_vote != was_on
    ]
    if not names:
        return []
    text = "PreVote off" if was_on else "PreVote on"
    return [text + _where(names, len(world.alive_ids))]


def _where(names: list[str], member_count: int) -> str:
    return "" if len(names) == member_count else f" at {', '.join(names)}"
