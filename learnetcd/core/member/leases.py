"""Leases: the leader measures their time, and ends them through the log.

    S1 leads   grant lease 7 for 30 s       applied everywhere; S1 starts its clock for it
               keep lease 7 alive           S1 answers out of its memory: no entry
               30 s without a word          S1 proposes: end lease 7
    all        apply it                     the lease goes, and its keys with it, as one revision

Only a leader has a clock for leases (`learnetcd.core.mvcc.lease_clock`). It makes one when it has
applied an entry of its own term, because it knows then what the leaders before it have granted, and
drops it when it steps down. All others must not end any lease, and can't say how long one lives.

The leader looks for leases whose time is over as often as it looks for keys of the v2 store that
expire: every 500 ms. If it was asked to end one and nothing came of it for 7 s, it asks again.

Source: etcd 3.4 etcdserver/server.go, run (the leader ends expired leases); lease/lessor.go.

Differs: on a real server, the leader confirms its leadership with a round of heartbeats before it
renews a lease. A deposed leader of etcd 3.4 still renews, which its successor knows nothing about.

Left out: checkpoints, in which a leader notes the time that is left. etcd makes none unless it is
told to. Those of other leaders are applied.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.core.member import v3_clients
from learnetcd.core.mvcc.lease_clock import LeaseClock
from learnetcd.core.raft.entry import Entry
from learnetcd.core.raft.roles import Leader
from learnetcd.core.tracing.v3 import LeaseClockStarted, LeaseTimeUp
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import NOT_LEADER, Refused
from learnetcd.core.wire.rpcpb.lease import (
    LeaseCheckpoint,
    LeaseCheckpointRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
    LeaseStatus,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.core.wire.rpcpb.values import ResponseHeader

if TYPE_CHECKING:
    from learnetcd.core.member.member import Member

ASK_AGAIN_MS = 7_000


# -- the leader's clock -----------------------------------------------------------------------


def begin_if_elected(member: Member, applied: Entry) -> None:
    """Start to measure, if the member leads and has applied an entry of its term."""
    raft, v3 = member.raft, member.v3
    if v3.lease_clock is None and applied.term == raft.term and isinstance(raft.role, Leader):
        election_ms = member.config.election_ticks * member.config.tick_ms
        leases = v3.store.leases.all()
        v3.lease_clock = LeaseClock(leases, now_ns(member), election_ms * 1_000_000)
        if leases:
            member.trace(LeaseClockStarted(tuple(lease.ID for lease in leases), election_ms))


def drop_clock(member: Member) -> None:
    """Stop measuring: the member does not lead any more."""
    if member.v3.lease_clock is not None:
        member.v3.lease_clock = None
        member.v3.ending = {}


def now_ns(member: Member) -> int:
    """The time of the lease clock: the member's own."""
    return member.now_ms * 1_000_000


def note(member: Member, request: object, answer: object) -> None:
    """Begin to measure a lease that was granted, and stop for one that has ended."""
    clock = member.v3.lease_clock
    if clock is None:
        return
    if isinstance(answer, LeaseGrantResponse):
        clock.renew(member.v3.store.leases.find(answer.ID), now_ns(member))
    elif isinstance(request, LeaseRevokeRequest) and isinstance(answer, LeaseRevokeResponse):
        # Only if it succeeded: after a rejected revoke the lease still exists, and must expire.
        clock.forget(request.ID)
        member.v3.ending.pop(request.ID, None)


def end_what_is_due(member: Member) -> None:
    """Propose the end of each lease whose time is over."""
    clock, ending, now_ms = member.v3.lease_clock, member.v3.ending, member.now_ms
    if clock is None:
        return
    due = []
    for lease_id in clock.expired(now_ns(member)):
        if lease_id not in ending or now_ms >= ending[lease_id] + ASK_AGAIN_MS:
            ending[lease_id] = now_ms
            due.append(LeaseRevokeRequest(lease_id))
            member.trace(LeaseTimeUp(lease_id, len(member.v3.store.leases.keys_of(lease_id))))
    if due:
        v3_clients.propose_own(member, *due)


# -- clients ----------------------------------------------------------------------------------


def require_clock(member: Member) -> LeaseClock:
    """The clock for leases; `Refused` if this member has none."""
    if member.v3.lease_clock is None:
        raise Refused(NOT_LEADER)
    return member.v3.lease_clock


def answer(member: Member, message: Message) -> Message:
    """Keep a lease alive, or say how long it lives. A lease that is not there is no error."""
    clock = require_clock(member)
    if isinstance(message, LeaseKeepAliveRequest):
        return keep_alive(member, clock, message.ID)
    assert isinstance(message, LeaseTimeToLiveRequest), f"{message} is not about the time of leases"
    header, leases = ResponseHeader(revision=member.v3.store.revision), member.v3.store.leases
    lease = leases.by_id.get(message.ID)
    if lease is None:
        return LeaseTimeToLiveResponse(header, message.ID, TTL=-1)
    keys = tuple(leases.keys_of(lease.ID)) if message.keys else ()
    left = clock.remaining_s(lease.ID, now_ns(member))
    return LeaseTimeToLiveResponse(header, lease.ID, left, lease.TTL, keys)


def keep_alive(member: Member, clock: LeaseClock, lease_id: int) -> LeaseKeepAliveResponse:
    """Give a lease its whole time again."""
    header = ResponseHeader(revision=member.v3.store.revision)
    lease = member.v3.store.leases.by_id.get(lease_id)
    if lease is None:
        return LeaseKeepAliveResponse(header, lease_id)
    ttl = clock.renew(lease, now_ns(member))
    if ttl and lease.RemainingTTL:
        # The log says that it lives shorter: the next leader must not believe that.
        whole = LeaseCheckpoint(lease_id, remaining_TTL=0)
        v3_clients.propose_own(member, LeaseCheckpointRequest((whole,)))
    return LeaseKeepAliveResponse(header, lease_id, ttl)


def listed(member: Member) -> LeaseLeasesResponse:
    """All leases that this member knows; a leader lists the next to end first."""
    v3 = member.v3
    clock = v3.lease_clock
    ids = [lease.ID for lease in v3.store.leases.all()] if clock is None else clock.by_time_left()
    header = ResponseHeader(revision=v3.store.revision)
    return LeaseLeasesResponse(header, tuple(LeaseStatus(one) for one in ids))
