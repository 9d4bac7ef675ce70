"""Election timers: setting them all at once, to force a split vote or to prevent one."""

from math import ceil

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import SetTimer
from learnetcd.stepping.simulator.world import World

GAP_TICKS = 3
"""The gap between staggered timers, which is longer than an election on a typical network."""


def align(world: World) -> tuple[list[SetTimer], str]:
    """The decisions that make all timers fire at once, and a description."""
    timers = _stagger(world, gap_ticks=0)
    voters = len(world_queries.raft_of(world, timers[0].member).configuration.voters)
    needed = min_candidates_for_split_vote(len(timers), voters)
    return timers, (
        f"{_names(timers)} will start elections at once. Each votes for itself, so the "
        f"vote splits. With {len(timers)} members running, that takes {needed} candidates."
    )


def spread(world: World) -> tuple[list[SetTimer], str]:
    """The decisions that make the timers fire one after another, and a description."""
    timers = _stagger(world, GAP_TICKS)
    return timers, f"{_names(timers)} will start elections in this order, until one of them wins."


def _stagger(world: World, gap_ticks: int) -> list[SetTimer]:
    """Timers for the running, unpaused non-leaders, in firing order."""
    leader = world_queries.leader_of_latest_term(world)
    if leader and world_queries.reaches_a_quorum(world, leader):
        raise UserError(
            f"{member_name(leader)} is the leader, and its heartbeats reset all election "
            "timers. Crash it or cut it off first."
        )
    eligible = [
        member for member in world.alive_ids if member != leader and not world.paused(member)
    ]
    if not eligible:
        raise UserError("All members are down. Restart one first.")
    ticks = max(world.config(member).election_ticks for member in eligible)
    config = world.config(eligible[0])
    if config.max_election_ticks:  # with a range of timeouts, a tick is shorter than an election
        gap_ticks *= config.heartbeat_ticks
    return [SetTimer(member, ticks + index * gap_ticks) for index, member in enumerate(eligible)]


def min_candidates_for_split_vote(running: int, voters: int) -> int:
    """The fewest candidates that can split the running members' votes so that none has a majority.

    With three votes, two candidates are not enough, because the third member breaks the tie.
    """
    for candidates in range(1, running):
        largest_share = ceil(running / candidates)  # if the votes are split as evenly as possible
        if largest_share < majority(voters):
            return candidates
    return running


def _names(timers: list[SetTimer]) -> str:
    return ", ".join(member_name(timer.member) for timer in timers)
