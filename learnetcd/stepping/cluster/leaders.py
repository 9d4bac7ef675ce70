"""Which member counts as the leader, when several believe that they are, or none does."""

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World


def current_leader(world: World) -> int:
    """Return the leader with the highest term among the members that are not down or paused."""
    leader = NO_MEMBER
    term = 0
    for member in world.alive_ids:
        raft = world.member(member).raft
        if isinstance(raft.role, Leader) and raft.term > term and not world.paused(member):
            leader = member
            term = raft.term
    return leader


def lasting_leader(world: World) -> int:
    """Return the current leader, unless it is about to be replaced.

    That is so if the others can elect a leader without it, or if it will soon see a higher term.
    """
    leader = current_leader(world)
    if not leader:
        return NO_MEMBER
    term = world_queries.term(world, leader)
    peers = world_queries.reachable_voters(world, leader)
    if any(world_queries.term(world, peer) > term for peer in peers):
        return NO_MEMBER
    if world_queries.reaches_a_quorum(world, leader):
        return leader
    # Followers that still hear from it start no election, even if it cannot hear them.
    for member in world.alive_ids:
        if (leader, member) in world.cuts and world_queries.reaches_a_quorum(world, member):
            return NO_MEMBER
    return leader


def describe_leadership(world: World) -> str:
    """Say whether the cluster can make progress, as the reason for a wait that has failed."""
    sentences = [_describe_leader(world)]
    if down := [member for member in world.member_ids if not world.alive(member)]:
        sentences.append(f"Down: {join_member_names(down)}.")
    if paused := [member for member in world.member_ids if world.paused(member)]:
        sentences.append(f"Paused: {join_member_names(paused)}.")
    if world.cuts:
        sentences.append("Some links are cut.")
    return " ".join(sentences)


def _describe_leader(world: World) -> str:
    if leader := current_leader(world):
        leads = f"{member_name(leader)} leads term {world_queries.term(world, leader)}"
        if world_queries.reaches_a_quorum(world, leader):
            return f"{leads}."
        return f"{leads}, but cannot reach a majority."
    if not world_queries.can_elect(world):
        return "There is no leader, and no member can reach a majority."
    term = max(world_queries.term(world, member) for member in world.alive_ids)
    return f"There is no leader yet, and the highest term is {term}."
