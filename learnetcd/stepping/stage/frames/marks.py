"""Marks: lasting conditions that change what the cluster does, but that no picture shows.

rule off: own-term      S1's disk lies      PreVote on
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.history_view import describe_faulty_disks
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.model import Frame

RULE_OFF = "rule off: "

PROFILE_NAMES = {"paper": "Raft paper", "etcd-3.3": "etcd 3.3", "etcd-3.5": "etcd 3.5"}

EXTENSIONS = {"pre_vote": "PreVote", "check_quorum": "CheckQuorum"}
"""The settings that change who may lead, so that a profile's name alone would mislead."""


def rules_of(setup: Setup) -> str:
    """Whose rules a cluster follows: `etcd 3.5`, `Raft paper with PreVote`."""
    profile = PROFILES[setup.profile]
    config = setup.config(setup.members[0])
    words = [PROFILE_NAMES[setup.profile]]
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
    return *_disabled_rules(world), *describe_faulty_disks(world), *_switched_pre_vote(world)


def without_rule_marks(frame: Frame) -> Frame:
    """The frame for an exercise whose learner has to find the disabled rule."""
    marks = tuple(mark for mark in frame.marks if not mark.startswith(RULE_OFF))
    return replace(frame, marks=marks)


def _disabled_rules(world: World) -> list[str]:
    names_by_rule: dict[str, list[str]] = {}
    members = world_queries.remaining_ids(world)
    for member in members:
        for rule in world.config(member).rules.broken:
            names_by_rule.setdefault(rule, []).append(member_name(member))
    marks = []
    for rule, names in sorted(names_by_rule.items()):
        marks.append(RULE_OFF + rule + _where(names, len(members)))
    return marks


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
