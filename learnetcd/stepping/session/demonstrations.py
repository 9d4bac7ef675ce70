"""Demonstrations: things that a cluster does only with other settings, on request.

A new cluster never takes a snapshot. To show one, the leader's threshold is lowered for a single
entry. Each function returns ordinary decisions, so the run can be rewound and saved like any other.
"""

from collections.abc import Callable

from learnetcd.errors import UserError
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    AppendNoOp,
    Campaign,
    ChangeSettings,
    Cut,
    Decision,
    Heal,
    Note,
)
from learnetcd.stepping.simulator.step_sizes import Lookahead
from learnetcd.stepping.simulator.world import World

MAX_WAIT_MS = 10_000


def uses_pre_vote(world: World) -> bool:
    """Whether PreVote is enabled on every member."""
    return all(world.config(member).pre_vote for member in world.member_ids)


def plan_pre_vote(state: str) -> list[Decision]:
    """Turn PreVote `on` or `off` on every member, without a restart."""
    if state == "on":
        note = Note("PreVote is on: a member now polls the others before it raises its term.")
    elif state == "off":
        note = Note("PreVote is off: a member now raises its term as soon as it times out.")
    else:
        raise UserError(f"Expected 'prevote on' or 'prevote off', found {state!r} after 'prevote'.")
    return [ChangeSettings(f"pre_vote={state}"), note]


def plan_timeouts(world: World, members: list[int]) -> list[Decision]:
    """Start an election on each member, before any of them has sent its vote requests."""
    lookahead = Lookahead(world)
    for member in members:
        if world_queries.role_name(world, member) == "leader":
            raise UserError(f"{member_name(member)} is the leader, so it has no election timer.")
        lookahead.decide(Campaign(member))
    while decision := world_queries.local_work(lookahead.world, members):
        lookahead.decide(decision)
    return lookahead.decisions


def snapshot_receivers(world: World) -> list[int]:
    """The members that the leader reaches, but does not need for a majority."""
    leader = world_queries.leader_of_latest_term(world)
    if not leader:
        return []
    configuration = world_queries.raft_of(world, leader).configuration
    voters = set(world_queries.reachable_voters(world, leader))
    receivers = []
    for member in configuration.members:
        if member == leader or not world.alive(member) or world.paused(member):
            continue
        is_connected = not world.cuts & {(leader, member), (member, leader)}
        if is_connected and len(voters - {member}) >= majority(len(configuration.voters)):
            receivers.append(member)
    return receivers


def plan_log_compaction(world: World) -> list[Decision]:
    """Make the leader commit a no-op, take a snapshot, and discard its log."""
    if not world_queries.can_commit(world):
        raise UserError("A snapshot needs a leader that reaches a majority.")
    lookahead = Lookahead(world)
    _compact_log(lookahead)
    leader = world_queries.leader_of_latest_term(world)
    index = world_queries.last_compacted(lookahead.world, leader)
    replaced = f"A snapshot has replaced {member_name(leader)}'s log up to entry {index}"
    return [*lookahead.decisions, Note(f"{replaced}, a no-op added to trigger it.")]


def plan_snapshot_transfer(world: World, member: int) -> list[Decision]:
    """Cut a member off while the leader compacts its log, and run until the snapshot is sent."""
    if member not in snapshot_receivers(world):
        raise UserError(
            f"Cannot send a snapshot to {member_name(member)}. Choose a running follower that the "
            "leader reaches, and does not need for a majority."
        )
    leader = world_queries.leader_of_latest_term(world)
    link = (leader, member)
    lookahead = Lookahead(world)

    def in_flight() -> list[object]:
        packets = lookahead.world.packets()
        return [packet.message for packet in packets if packet.link == link and not packet.held]

    lookahead.decide(Cut(tuple(sorted(world.cuts | {link, (member, leader)}))))
    _compact_log(lookahead)
    doomed = in_flight()  # if the link healed now, the entry could still arrive
    _run_until(lookahead, lambda: not any(message in doomed for message in in_flight()))
    lookahead.decide(Cut(tuple(sorted(world.cuts))) if world.cuts else Heal())
    _run_until(lookahead, lambda: InstallSnapshot in map(type, in_flight()))
    return lookahead.decisions


def _compact_log(lookahead: Lookahead) -> None:
    world = lookahead.world
    leader = world_queries.leader_of_latest_term(world)
    config = world.config(leader)
    # A snapshot is due when the applied entries exceed the threshold: here, at the no-op.
    last_index = world_queries.last_index(world, leader)
    threshold = last_index - world.member(leader).snapshot_index
    # Recovery ignores a snapshot unless the commit index on disk has reached it.
    eager = f"snapshot_entries={threshold},keep_entries=0,remember_commit_index=on"
    lookahead.decide(ChangeSettings(eager, leader))
    lookahead.decide(AppendNoOp(leader))
    _run_until(lookahead, lambda: world_queries.last_compacted(world, leader) > last_index)
    usual = f"snapshot_entries={config.snapshot_entries},keep_entries={config.keep_entries}"
    if not config.remember_commit_index:
        usual += ",remember_commit_index=off"
    lookahead.decide(ChangeSettings(usual, leader))


def _run_until(lookahead: Lookahead, is_done: Callable[[], bool]) -> None:
    deadline = lookahead.world.now + MAX_WAIT_MS
    while not is_done():
        decision = lookahead.world.next_decision_by(deadline)
        if decision is None:
            raise UserError(
                "A fault or an election would prevent the snapshot. Let the cluster recover first."
            )
        lookahead.decide(decision)
