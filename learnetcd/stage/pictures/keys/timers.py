"""Timers: the time left on a lease or a v2 key, which only the leader's clock decides."""

from __future__ import annotations

from math import ceil

from learnetcd.core.member.request import KeyRequest
from learnetcd.core.mvcc.lease_clock import SECOND_NS
from learnetcd.simulator.world_queries import can_commit, leader_of_latest_term
from learnetcd.stage.board import CountdownRing, Text
from learnetcd.stage.pictures.keys.beliefs import assumed_lease_id
from learnetcd.stage.pictures.keys.clients import Client, Run
from learnetcd.stage.pictures.keys.versions import Version, latest_version

MILLISECOND_NS = 1_000_000


def duration_text(left_ns: int) -> str:
    """The time left, rounded up: `0.4 s`, `48 s`, `5 min`."""
    seconds = max(0, left_ns) / SECOND_NS
    for unit, size in (("d", 86_400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{ceil(seconds / size)} {unit}"
    return f"{ceil(seconds * 10) / 10 if seconds < 1 else ceil(seconds):g} s"


def _countdown_ring(left_ns: int, ttl_s: int) -> CountdownRing:
    return CountdownRing(
        min(1.0, max(0, left_ns) / (max(1, ttl_s) * SECOND_NS)), duration_text(left_ns)
    )


def lease_countdown(run: Run, client: Client) -> CountdownRing | None:
    """The time left on a client's lease. Without a leader, nobody is counting."""
    lease_id, world = assumed_lease_id(client), run.situation.world
    if not lease_id:
        return None
    lease = run.store.member.v3.store.leases.by_id.get(lease_id)
    if lease is None:
        return _countdown_ring(0, 1)
    leader = leader_of_latest_term(world)
    clock = world.member(leader).v3.lease_clock if leader else None
    deadline = None if clock is None else clock.deadline_ns(lease_id)
    if deadline is None:
        return CountdownRing(1.0, "?")
    return _countdown_ring(deadline - world.clock(leader) * MILLISECOND_NS, lease.TTL)


def ttl_countdown(run: Run, client: Client) -> CountdownRing | None:
    """The time left on the v2 key with a TTL that a client last wrote."""
    for exchange in reversed(client.exchanges):
        request = exchange.record.request
        if isinstance(request, KeyRequest) and request.ttl is not None and exchange.written:
            now = latest_version(run.store, exchange.written[0].key)
            if now and (now.is_expiry or now.value not in (None, exchange.written[0].value)):
                return _countdown_ring(0, 1)
            if now is None or now.expires_ns is None:
                return None
            return _countdown_ring(now.expires_ns - _wall_ns(run), request.ttl)
    return None


def ttl_notes(run: Run, version: Version) -> tuple[Text, ...]:
    """When a v2 key will expire, if it has a TTL."""
    if version.expires_ns is None:
        return ()
    if (left_ns := version.expires_ns - _wall_ns(run)) > 0:
        return (Text(f"expires in {duration_text(left_ns)}", "active"),)
    has_leader = leader_of_latest_term(run.situation.world)
    return (Text("overdue" if has_leader else "overdue: no leader to expire it", "bad"),)


def takeover_notes(run: Run) -> tuple[Text, ...]:
    """What a recent change of leader has done to the countdowns."""
    world, earlier = run.situation.world, run.situation.earlier
    leader = leader_of_latest_term(world)
    if not leader or not earlier or not (first := leader_of_latest_term(earlier[0])):
        return ()
    old, new = earlier[0].member(first), world.member(leader)
    if old.raft.term == new.raft.term:
        return ()
    had_outage = sum(not can_commit(one) for one in earlier) > 1
    cause = Text(f"S{leader} took over {'after an outage' if had_outage else f'from S{first}'}")
    leases = (assumed_lease_id(client) for client in run.clients)
    if any(one in old.v3.store.leases and one in new.v3.store.leases for one in leases):
        return cause, Text("and restarted every lease", "active")
    return (cause,) if any(ttl_countdown(run, client) for client in run.clients) else ()


def _wall_ns(run: Run) -> int:
    world = run.situation.world
    leader = leader_of_latest_term(world)
    member = world.member(leader) if leader else run.store.member
    return (world.clock(member.id) + member.wall_minus_now_ms) * MILLISECOND_NS
