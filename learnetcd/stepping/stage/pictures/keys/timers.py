"""Timers: the time left on a lease or a v2 key, which only the leader's clock decides."""

from learnetcd.etcd.member.member import Member
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.view_model.model.board import CountdownRing, Text
from learnetcd.view_model.store.cards import countdown_ring, duration_text
from learnetcd.view_model.store.versions import Version

MILLISECOND_NS = 1_000_000


def lease_countdown(context: BeatContext, lease_id: int, ttl_s: int) -> CountdownRing:
    """The time left on a lease. Without a leader, the ring stays where it was."""
    for then in (context.world, context.before, *reversed(context.earlier)):
        leader = leader_of_latest_term(then)
        clock = then.member(leader).v3.lease_clock if leader else None
        if clock and (deadline := clock.deadline_ns(lease_id)):
            ring = countdown_ring(deadline / MILLISECOND_NS - then.clock(leader), ttl_s)
            if then is context.world:
                return ring
            return CountdownRing(ring.fraction, "?", measures="stopped-time")
    return CountdownRing(1.0, "?", measures="stopped-time")


def ttl_notes(context: BeatContext, shown: Member, version: Version) -> tuple[Text, ...]:
    """When a v2 key will expire, if it has a TTL."""
    if version.expires_ns is None:
        return ()
    world = context.world
    leader = leader_of_latest_term(world)
    member = world.member(leader) if leader else shown
    now_ns = (world.clock(member.id) + member.wall_minus_now_ms) * MILLISECOND_NS
    if version.expires_ns > now_ns:
        left_ms = (version.expires_ns - now_ns) / MILLISECOND_NS
        return (Text(f"expires in {duration_text(left_ms)}", "active"),)
    if not leader:
        return (Text("overdue: no leader to expire it", "bad"),)
    return (Text("overdue", "bad"),)
