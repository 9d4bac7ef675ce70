"""The sentence below the playground's graph: what limits the cluster, and what to try next."""

from __future__ import annotations

from learnetcd.core.raft.quorum import majority
from learnetcd.core.tracing import member_name
from learnetcd.playground.load_test import LoadTestResult
from learnetcd.playground.sliders import DISTANT_MEMBER, Settings
from learnetcd.simulator import world_queries
from learnetcd.simulator.world import World


def explain(world: World, result: LoadTestResult) -> str:
    """Explain the result of a load test that started from this world."""
    settings = Settings.of(world)
    if not world_queries.can_commit(world) and not world_queries.can_elect(world):
        return "No majority is connected, so nothing commits. Restart a member, or heal a link."
    if result.elections:
        return _explain_elections(world, settings, result)
    if not result.latencies_ms and settings.loss_percent:
        return "So many messages are lost that no write reaches a majority before it times out."
    if not result.latencies_ms:
        return "The cluster has a leader, but it rejects every write or responds too late."
    return _explain_latency(world, settings, result)


def _explain_elections(world: World, settings: Settings, result: LoadTestResult) -> str:
    winners = [election.member for election in result.elections if election.is_won]
    if winners and result.leader and not world_queries.can_commit(world):
        return (
            "Writes stall until an election timer expires and "
            f"{member_name(winners[0])} takes over. A shorter timeout would end the wait sooner."
        )
    vote_ms = 2 * settings.latency_ms + settings.fsync_ms
    if not winners and not result.leader and vote_ms >= settings.election_ms:
        return (
            f"A vote needs a round trip and an fsync, {vote_ms} ms, but a candidate gives up "
            "before then. Raise the election timeout."
        )
    if settings.loss_percent:
        return (
            "So many heartbeats are lost that followers give up on the leader. "
            "A longer election timeout would make them more patient."
        )
    if not winners and result.leader:
        return (
            "A member that can't hear the leader in time keeps starting elections. "
            "It can't win a pre-vote, so the leader stays."
        )
    return (
        "Messages take so long that members time out, and elections interrupt the writes. "
        "Raise the election timeout."
    )


def _explain_latency(world: World, settings: Settings, result: LoadTestResult) -> str:
    leader = result.leader
    if not leader or world_queries.role_name(world, leader) != "leader":
        return "The cluster has just changed its leader."
    voters = world_queries.raft_of(world, leader).configuration.voters
    if len(voters) == 1:
        return "A single member waits only for its own fsync, but it can't survive a failure."
    if settings.loss_percent and max(result.latencies_ms) > 3 * min(result.latencies_ms):
        return (
            "A write is slow if too many of its messages are lost, because the leader repeats "
            "them only after a heartbeat."
        )
    reachable = world_queries.reachable_voters(world, leader)
    nearby = [member for member in reachable if member != DISTANT_MEMBER]
    needs_distant = leader == DISTANT_MEMBER or len(nearby) < majority(len(voters))
    distance_ms = settings.distance_ms * needs_distant
    if settings.fsync_ms > 2 * (settings.latency_ms + distance_ms):
        blocks_votes = settings.fsync_ms >= 2 * settings.election_ms
        return (
            "Each commit waits until a majority has fsynced the entry, so no write is faster "
            f"than the disks.{' Votes need an fsync too: crash the leader.' * blocks_votes}"
        )
    if distance_ms > settings.latency_ms and leader == DISTANT_MEMBER:
        return (
            "The leader is far from its followers, so every commit makes the long round trip. "
            "Crash S1, and restart it once another member leads."
        )
    if distance_ms > settings.latency_ms:
        return "The leader now needs the distant S1 for its majority, so every commit waits for it."
    if settings.distance_ms and not needs_distant and DISTANT_MEMBER in reachable:
        return (
            "S1 is far away, but it costs nothing while the nearby members form a majority. "
            "What if another follower crashes?"
        )
    return "A commit takes one round trip to a majority, plus one fsync."
