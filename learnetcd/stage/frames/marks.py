"""Marks: lasting conditions that change what the cluster does, but that no picture shows.

rule off: own-term      S1's disk lies      PreVote on
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.tracing import member_name
from learnetcd.session.build_views.history_view import describe_faulty_disks
from learnetcd.simulator.world import World
from learnetcd.stage.model import Frame

RULE_OFF = "rule off: "


def marks_of(world: World) -> tuple[str, ...]:
    """A few words for each condition."""
    return *_disabled_rules(world), *describe_faulty_disks(world), *_switched_pre_vote(world)


def without_rule_marks(frame: Frame) -> Frame:
    """The frame for an exercise whose learner has to find the disabled rule."""
    marks = tuple(mark for mark in frame.marks if not mark.startswith(RULE_OFF))
    return replace(frame, marks=marks)


def _disabled_rules(world: World) -> list[str]:
    names_by_rule: dict[str, list[str]] = {}
    for member in world.member_ids:
        for rule in world.config(member).rules.broken:
            names_by_rule.setdefault(rule, []).append(member_name(member))
    marks = []
    for rule, names in sorted(names_by_rule.items()):
        where = "" if len(names) == len(world.member_ids) else f" at {', '.join(names)}"
        marks.append(f"{RULE_OFF}{rule}{where}")
    return marks


def _switched_pre_vote(world: World) -> list[str]:
    """A mark if every running member differs from the setting with which the cluster began."""
    settings = {world.member(member).config.pre_vote for member in world.alive_ids}
    if not settings or world.setup.config(world.alive_ids[0]).pre_vote in settings:
        return []
    return ["PreVote on" if True in settings else "PreVote off"]
