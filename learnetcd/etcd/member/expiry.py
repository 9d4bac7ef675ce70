"""Expiry: keys expire by the leader's clock, at the same index on every member.

    S1 receives  put /x ttl 5   its wall clock reads 10:00:00, so the deadline is 10:00:05
    S2 leads     10:00:05.2     proposes SYNC 10:00:05.2
    all          apply it       /x is deleted, at the same index everywhere

No member deletes a key based on its own clock, because clocks differ and stores must not. A write
applied just before the deadline on one member and just after it on another would find the key on
only one of them, and their stores would diverge permanently. Time is therefore replicated through
the log like everything else.

While any key has a deadline, the leader proposes its current time every 500 ms. A key may therefore
outlive its TTL by up to half a second, or longer while there is no leader. It expires early only if
the leader's clock is ahead of the clock that set the deadline.

Source: etcd 3.4 etcdserver/server.go, the sync ticker in run; apply_v2.go, Sync.

v3 leases expire on the same timer, but each gets its own entry (`leases`).
"""

from contextlib import suppress
from typing import TYPE_CHECKING

from learnetcd.etcd.member import leases, namespace, watches
from learnetcd.etcd.member.command import Expiry
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.raft.replication import ProposalDroppedError
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.raft.verdicts.facts import ExpiryFacts
from learnetcd.etcd.tracing.clients import ExpiryProposed
from learnetcd.etcd.tracing.storage import KeysExpired

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member


def set_timer(member: Member, effects: list[Effect]) -> None:
    """Keep the timer running while this member is the leader and a key or lease can expire."""
    if not isinstance(member.raft.role, Leader):
        member.expiry_at = None
        leases.drop_clock(member, effects)
    elif not (member.store.deadlines or member.v3.lease_clock):
        member.expiry_at = None
    elif member.expiry_at is None:
        member.expiry_at = member.now_ms + member.config.expiry_ms


def propose_if_due(member: Member) -> None:
    """If the timer is due, revoke expired leases and propose the leader's current time."""
    if member.expiry_at is None or member.now_ms < member.expiry_at:
        return
    member.expiry_at = None  # set again at the end of this step
    leases.revoke_expired(member)
    if member.store.deadlines and isinstance(member.raft.role, Leader):
        member.trace(ExpiryProposed(len(member.store.deadlines)))
        with suppress(ProposalDroppedError):  # the next one will do
            member.raft.propose(Expiry(member.wall_ns).encode())


def expire_by_local_clock(member: Member, effects: list[Effect]) -> None:
    """Expire keys by this member's own clock, which happens only if `let_expire` is disabled."""
    if member.store.deadlines:
        apply(member, Expiry(member.wall_ns), effects, by_entry=False)


def apply(member: Member, expiry: Expiry, effects: list[Effect], *, by_entry: bool = True) -> None:
    """Delete all keys due by the cutoff, earliest first, and notify watchers."""
    # etcd #2802: using local clocks, members would have different stores at the same index.
    if not member.config.rules.let_expire.allows(ExpiryFacts(by_entry)):
        return
    store = member.store
    keys = []
    before = store.root
    while (event := store.expire_next(expiry.cutoff_ns, now_ns=member.wall_ns)) is not None:
        keys.append(namespace.to_client_path(event.node.key))
        watches.notify_watchers(member, event, before, effects)
        before = store.root
    if keys:
        member.trace(KeysExpired(tuple(keys), store.etcd_index, by_entry))
