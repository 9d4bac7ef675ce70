"""A whole frame: the members, the links between them, and the range of log indexes to show.

`frame_from_view` needs only a `ClusterView`, so it also works for attached servers.
`frame_from_world` adds what only a simulated world knows: the messages in flight and the exact
requests of the clients.
"""

from bisect import bisect_left
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import combinations

from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.stepping.session.views import ClusterView, MemberView
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.log_tables import history
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.clients import (
    client_from_view,
    clients_from_world,
    latest_clients,
)
from learnetcd.stepping.stage.frames.marks import marks_of
from learnetcd.stepping.stage.frames.members import build_member, with_lost_entries, with_membership
from learnetcd.stepping.stage.frames.messages import message_from_packet
from learnetcd.stepping.stage.frames.meters import (
    candidate_meters,
    copies_known_to,
    reported_voters,
    voters_in,
)
from learnetcd.stepping.stage.frames.violations import violation_text
from learnetcd.view_model.facts.members import with_outdated_leaders
from learnetcd.view_model.facts.meters import Voters, empty_meter, with_commit_meters
from learnetcd.view_model.facts.network import connected_components, links_between
from learnetcd.view_model.facts.split_vote import with_split_vote
from learnetcd.view_model.model import Frame, Meter

MAX_ENTRIES = 12
"""A frame contains this many log indexes, counted from the end of the longest log."""

MAX_TABLE_ENTRIES = 32
"""The same, in a run that started from a table of logs."""


def frame_from_world(world: World, later_ms: int = 0, diverged_at: int = 0) -> Frame:
    """The frame of a world, `later_ms` after its last step.

    If the logs agree, it still shows the index `diverged_at`, where they have just been repaired.
    """
    builder = ClusterViewBuilder(world, None, later_ms)
    members = builder.members()
    voters = {view.id: voters_in(world, view.id) for view in members}
    is_table = history.started_from_table(world)
    frame = _build_frame(members, world.cuts, voters, diverged_at, is_table=is_table)
    if builder.truth.risk:
        frame = with_commit_meters(replace(frame, is_at_risk=True))
    if violations := world_queries.violations(world):
        frame = replace(frame, violation=violation_text(violations[-1], frame))
    configs = map(world.config, world.member_ids)
    drawn = [with_lost_entries(member, frame.members, builder.truth) for member in frame.members]
    frame = replace(
        frame,
        members=with_membership(drawn, members, world),
        marks=marks_of(world),
        voters=_newest_voters(members, voters),
        max_timeout_ms=max(config.longest_election_ticks * config.tick_ms for config in configs),
        step=world.step,
        now_ms=builder.now,
        clients=clients_from_world(world),
        messages=tuple(
            message_from_packet(packet, builder.now, world) for packet in world.packets()
        ),
    )
    return with_split_vote(frame)


def _newest_voters(
    members: Sequence[MemberView], voters: Mapping[int, Voters]
) -> tuple[tuple[str, tuple[int, ...]], ...]:
    """The configuration of the running member that has applied the most."""
    informed = (view for view in members if view.alive and any(voters[view.id].values()))
    newest = max(informed, key=lambda view: view.applied_index, default=None)
    groups = voters[newest.id].items() if newest else ()
    return tuple((group, tuple(sorted(ids))) for group, ids in groups)


def frame_from_view(view: ClusterView) -> Frame:
    """The frame of servers that report only their own status."""
    clients = latest_clients([client_from_view(client) for client in view.clients])
    voters = {member.id: reported_voters(member, view.members) for member in view.members}
    frame = _build_frame(view.members, view.cuts, voters)
    members = tuple(
        replace(
            member,
            membership=reported.absence,
            voted_for=0 if reported.absence else member.voted_for,
            reports_log=reported.reports_log,
            alarms=reported.alarms,
            may_be_learner=reported.may_be_learner,
            notes=(reported.cluster_label,) if reported.cluster_label else member.notes,
            outdated=member.outdated and not reported.cluster_label,  # each has its own terms
        )
        for member, reported in zip(frame.members, view.members, strict=True)
    )
    if not any(member.reports_log for member in members):
        frame = replace(frame, first_index=0, last_index=0)
    if view.is_part:  # a member does not report each count that it has made
        frame = replace(frame, meters=(), empty_meter=None)
    return replace(frame, members=members, step=view.step, now_ms=view.now_ms, clients=clients)


def _build_frame(
    members: Sequence[MemberView],
    cuts: Collection[tuple[int, int]],
    voters: Mapping[int, Voters],
    diverged_at: int = 0,
    *,
    is_table: bool = False,
) -> Frame:
    """Build a frame's members, links and meters. The caller adds the time and the traffic."""
    conflicts = (_first_conflict(*pair) for pair in combinations(members, 2))
    diverges_at = min(filter(None, conflicts), default=diverged_at)
    last = max((member.last_index for member in members), default=0)
    length = MAX_TABLE_ENTRIES if is_table else MAX_ENTRIES
    first = max(1, last - length + 1)
    ids = [member.id for member in members]
    links = links_between(ids, cuts)
    drawn = []
    meters: list[Meter] = []
    for member in members:
        copies = copies_known_to(member, voters[member.id])
        drawn.append(build_member(member, first, last, diverges_at, copies))
        meters += candidate_meters(member, voters[member.id])
    placeholder = None
    if not last and all(member.role != "leader" for member in members):
        placeholder = empty_meter(sum(not member.learner for member in members))
    frame = Frame(
        step=0,
        now_ms=0,
        members=with_outdated_leaders(drawn),
        links=links,
        groups=connected_components(ids, links),
        messages=(),
        clients=(),
        meters=tuple(meters),
        first_index=first,
        last_index=last,
        violation="",
        diverges_at=diverges_at,
        empty_meter=placeholder,
    )
    return with_commit_meters(frame)


def _first_conflict(a: MemberView, b: MemberView) -> int:
    """The first index at which two logs have different entries; 0 if there is none."""

    def differ(index: int) -> bool:
        return len({entry.term for view in (a, b) for entry in view.entries(index, index)}) > 1

    first = max(1, a.first_index, b.first_index)
    last = min(a.last_index, b.last_index)
    if a.last_term == b.last_term or first > last or not differ(last):
        return 0
    # Raft §5.3: logs that agree at an index also agree before it.
    # A binary search therefore finds the index at which `differ` turns from False to True.
    return first + bisect_left(range(first, last), True, key=differ)
