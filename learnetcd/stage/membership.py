"""Membership: who runs outside the configuration, and who is in it but has never run."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.core.tracing import member_name
from learnetcd.session.views import MemberView
from learnetcd.simulator.world import World
from learnetcd.stage.model import NOT_STARTED, Member

LOOKBACK = 100
"""How many applied entries are searched for a member's removal."""


def with_membership(
    members: Sequence[Member], views: Sequence[MemberView], world: World
) -> tuple[Member, ...]:
    """The members, compared with the newest configuration that a running member has applied."""
    configured = {
        view.id: world.member(view.id).raft.configuration.members for view in views if view.alive
    }
    informed = [view for view in views if configured.get(view.id)]
    if not informed:
        return tuple(members)
    newest = max(informed, key=lambda view: view.applied_index)
    started = [
        replace(member, membership=_non_member_label(member, newest))
        if not member.paused and member.id not in configured[newest.id]
        else member
        for member in members
    ]
    missing = {*configured[newest.id]} - {*world.member_ids}
    return tuple(sorted([*started, *map(_unstarted_member, missing)], key=lambda member: member.id))


def _non_member_label(member: Member, newest: MemberView) -> str:
    applied = newest.entries(max(1, newest.applied_index - LOOKBACK), newest.applied_index)
    if any(f"-{member_name(member.id)}" in entry.text.split() for entry in applied):
        return "removed"
    return "outside" if member.last_index else "not added"


def _unstarted_member(member_id: int) -> Member:
    return Member(
        id=member_id,
        name=member_name(member_id),
        role="down",
        term=0,
        up=False,
        paused=False,
        voted_for=0,
        timer=None,
        timer_ms=None,
        log=(),
        last_index=0,
        commit_index=0,
        snapshot_index=0,
        membership=NOT_STARTED,
    )
