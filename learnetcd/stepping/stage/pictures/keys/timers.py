"""Timers: the time left on a lease or a v2 key, which only the leader's clock decides."""

from math import ceil

from learnetcd.etcd.store_v3.lease_clock import SECOND_NS
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from learnetcd.stepping.stage.pictures.keys.beliefs import assumed_lease_id
from learnetcd.stepping.stage.pictures.keys.clients import StoreClient, StoreRun
from learnetcd.stepping.stage.pictures.keys.versions import Version
from learnetcd.view_model.model.board import CountdownRing, Text

MILLISECOND_NS = 1_000_000


def duration_text(left_ns: int) -> str:
    """The time left, rounded up: `0.4 s`, `48 s`, `5 min`."""
    seconds = max(0, left_ns) / SECOND_NS
    for unit, size in (("d", 86_400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{ceil(seconds / size)} {unit}"
    if seconds < 1:
        return f"{ceil(seconds * 10) / 10:g} s"
    return f"{ceil(seconds)} s"


def _countdown_ring(left_ns: int, ttl_s: int) -> CountdownRing:
    fraction = max(0, left_ns) / (max(1, ttl_s) * SECOND_NS)
    return CountdownRing(min(1.0, fraction), duration_text(left_ns))


def lease_countdown(run: StoreRun, client: StoreClient) -> CountdownRing | None:
    """The time left on a client's lease. Without a leader, the ring stays where it was."""
    lease_id = assumed_lease_id(client)
    world = run.context.world
    if not lease_id:
        return None
    lease = run.store.member.v3.store.leases.by_id.get(lease_id)
    if lease is None:
        return _countdown_ring(left_ns=0, ttl_s=1)
    for then in (world, run.context.before, *reversed(run.context.earlier)):
        leader = leader_of_latest_term(then)
        clock = then.member(leader).v3.lease_clock if leader else None
        if clock and (deadline := clock.deadline_ns(lease_id)):
            ring = _countdown_ring(deadline - then.clock(leader) * MILLISECOND_NS, lease.TTL)
            return (
                ring
                if then is world
                else CountdownRing(ring.fraction, "?", measures="stopped-time")
            )
    return CountdownRing(1.0, "?", measures="stopped-time")


def ttl_notes(run: StoreRun, version: Version) -> tuple[Text, ...]:
    """When a v2 key will expire, if it has a TTL."""
    if version.expires_ns is None:
        return ()
    world = run.context.world
    leader = leader_of_latest_term(world)
    member = world.member(leader) if leader else run.store.member
    now_ns = (world.clock(member.id) + member.wall_minus_now_ms) * MILLISECOND_NS
    if version.expires_ns > now_ns:
        return (Text(f"expires in {duration_text(version.expires_ns - now_ns)}", "active"),)
    if not leader:
        return (Text("overdue: no leader to expire it", "bad"),)
    return (Text("overdue", "bad"),)
