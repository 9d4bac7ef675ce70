"""The members in a frame: their roles, timers and log tiles, and their membership status."""

from collections.abc import Sequence
from dataclasses import replace
from typing import cast

from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.views import EntryView, Mark, MemberView
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.facts.members import OWN_CODE
from learnetcd.view_model.model import NOT_STARTED, Copies, EntryState, Member, Progress, Tile
from learnetcd.view_model.model.kinds import MemberRole

LOOKBACK = 100
"""How many applied entries are searched for a member's removal."""

ENTRY_STATES: dict[Mark, EntryState] = {
    Mark.STORED: "memory",
    Mark.DURABLE: "disk",
    Mark.COMMITTED: "committed",
    Mark.APPLIED: "committed",
}


def build_member(
    view: MemberView, first: int, last: int, diverges_at: int, copies: Copies | None = None
) -> Member:
    """A member with its entries from `first` to `last`, and those where the logs diverge."""
    entries = view.entries(first, last)
    if diverges_at:
        # Add the last common entry and the first different one, if they come before `first`.
        entries = view.entries(diverges_at - 1, min(diverges_at, first - 1)) + entries
    role = cast(MemberRole, view.role)  # a real server reports it as text
    if view.learner and role == "follower":
        role = "learner"
    member = Member(
        id=view.id,
        name=view.name,
        role=role,
        term=view.term,
        up=view.alive,
        paused=view.paused,
        voted_for=view.vote,
        log=tuple(_build_tile(entry, view) for entry in entries),
        last_index=view.last_index,
        commit_index=view.commit_index,
        snapshot_index=view.snapshot_index,
        copies=copies,
        notes=(OWN_CODE,) if view.own_parts else (),
        progress=tuple(
            Progress(peer.member, peer.match_index, peer.next_index) for peer in view.peers
        ),
    )
    return with_timer(member, view)


def with_timer(member: Member, view: MemberView) -> Member:
    """Give a member the timer in a view of it, if that has one."""
    timer = view.timer
    if timer is None:
        return member
    if timer.kind != "election":
        return replace(member, heartbeat_ms=timer.fires_in_ms)
    remaining = min(1.0, timer.fires_in_ms / max(1, timer.full_ms))
    return replace(member, timer=remaining, timer_ms=timer.fires_in_ms, timeout_ms=timer.full_ms)


def _build_tile(entry: EntryView, view: MemberView) -> Tile:
    state = ENTRY_STATES[entry.mark]
    if entry.index <= view.commit_index:  # a member that is down may have saved its commit index
        # The others' copies can commit an entry that a crash would still erase from this log.
        state = "committed" if entry.index <= view.durable_index else "memory"
    return Tile(
        index=entry.index,
        term=entry.term,
        text=entry.label,
        state=state,
        applied=entry.mark is Mark.APPLIED,
        conflicts=entry.conflicts,
    )


def with_lost_entries(member: Member, members: Sequence[Member], truth: GroundTruth) -> Member:
    """Set `was` on each tile that has taken the place of a committed entry.

    While a majority still has that entry, an uncommitted rival has replaced nothing.
    """
    if truth.is_intact:
        return member
    tiles = []
    for tile in member.log:
        lost = truth.lost_entry(tile.index, tile.term)
        if lost and (tile.state == "committed" or not _is_on_majority(lost, members)):
            tiles.append(replace(tile, was=entry_label(lost)))
        else:
            tiles.append(tile)
    return replace(member, log=tuple(tiles))


def _is_on_majority(entry: Entry, members: Sequence[Member]) -> bool:
    copies = [(tile.index, tile.term) for member in members for tile in member.log]
    return copies.count((entry.index, entry.term)) >= majority(len(members))


def with_membership(
    members: Sequence[Member], views: Sequence[MemberView], world: World
) -> tuple[Member, ...]:
    """Label the members outside the configuration, and add those in it that have never started.

    The configuration is the newest one that a running member has applied.
    """
    configured = {
        view.id: world.member(view.id).raft.configuration.members for view in views if view.alive
    }
    informed = [view for view in views if configured.get(view.id)]
    if not informed:
        return tuple(members)
    newest = max(informed, key=lambda view: view.applied_index)
    started = []
    learners = world.member(newest.id).raft.configuration.learners
    for member in members:
        if member.id in learners and member.role == "follower":  # it has not heard of that yet
            started.append(replace(member, role="learner"))
        elif _has_exited(member, world) and newest.applied_index < newest.last_index:
            started.append(replace(member, membership="removed"))  # the others lag behind it
        elif member.paused or member.id in configured[newest.id]:
            started.append(member)
        else:
            log = world.member(newest.id).raft.log
            started.append(replace(member, membership=_non_member_label(member, log)))
    missing = set(configured[newest.id]) - set(world.member_ids)
    unstarted = (Member(id_, member_name(id_), membership=NOT_STARTED) for id_ in missing)
    return tuple(sorted([*started, *unstarted], key=lambda member: member.id))


def _has_exited(member: Member, world: World) -> bool:
    """Whether a member has stopped after applying its own removal."""
    return not member.up and member.id in world.machine(member.id).removed_ids


def _non_member_label(member: Member, log: RaftLog) -> str:
    """Say why a member is not in the configuration that a log has led to."""
    removal = Change(ChangeKind.REMOVE, member.id)
    for index in range(max(log.first_index, log.applied_index - LOOKBACK), log.applied_index + 1):
        payload = log.entry(index).payload
        if isinstance(payload, ConfigChange) and removal in payload.changes:
            return "removed"
    return "outside" if member.last_index else "not added"
