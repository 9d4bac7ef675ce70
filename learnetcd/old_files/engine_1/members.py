"""What the members of engine 1 did differently."""

from learnetcd.etcd.member import apply, leases, persistence
from learnetcd.etcd.member.api_v3 import v3_apply, v3_clients, v3_watches
from learnetcd.etcd.member.effects import Effect
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft import election, send_after_sync, transfer
from learnetcd.etcd.store_v3 import alarms
from learnetcd.etcd.store_v3.lease_clock import LeaseClock
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest, LeaseKeepAliveResponse
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.old_files.engine_1.replacing import never, nothing, replace, without


def is_renewal(_: Member, message: Message) -> bool:
    """A leader reported an unknown lease without confirming that it still led."""
    return isinstance(message, LeaseKeepAliveRequest)


def keep_alive(member: Member, clock: LeaseClock, lease_id: int) -> LeaseKeepAliveResponse:
    """A renewal was judged when it was answered, not when it arrived."""
    header = ResponseHeader(revision=member.v3.store.revision)
    lease = member.v3.store.leases.by_id.get(lease_id)
    if lease is None:
        return LeaseKeepAliveResponse(header, lease_id)
    ttl = clock.renew(lease, leases.now_ns(member))
    if ttl:
        leases.clear_checkpoint(member, lease)
    return LeaseKeepAliveResponse(header, lease_id, ttl)


def is_over_quota(member: Member, request: InternalRaftRequest) -> bool:
    """The puts of nested transactions did not count."""
    cost = alarms.cost(request)
    return cost > 0 and member.v3.database_bytes + cost >= member.config.quota_bytes


def is_own_request(member: Member, request_id: int) -> bool:
    """A member checked its quota only for its own clients."""
    return request_id in member.waiting


def catch_up(member: Member, effects: list[Effect]) -> None:
    """Watchers that were behind took no turns: the one furthest behind always went first."""
    hub = member.v3.watchers
    while hub.has_unsynced and hub.budget > 0:
        order = list(hub._behind)
        hub._turn = -1  # so that this is turn 0
        notices = hub.catch_up(member.v3.store.keys)
        in_order = {watcher: hub._behind[watcher] for watcher in order if watcher in hub._behind}
        hub._behind = in_order | hub._behind
        for notice in notices:
            v3_watches.notify_watcher(member, notice, effects)


replace(apply, "awaits_snapshot", never, without("atomic_install"))
replace(persistence, "decide_installation", nothing, without("atomic_install"))

replace(send_after_sync, "newly_committed_change", lambda *_: 0, without("durable_changes"))
replace(transfer, "must_postpone_takeover", never, without("durable_changes"))
replace(transfer, "is_takeover_abandoned", never, without("correction_level"))
replace(election, "must_await_sync", never, without("correction_level"))

replace(leases, "lease_to_renew", nothing, without("correction_level"))
replace(leases, "keep_alive", keep_alive, without("correction_level"))
replace(leases, "must_confirm_leadership", is_renewal, without("correction_level"))
replace(leases, "must_confirm_leadership", never, without("confirm_renewals"))
replace(leases, "can_renew_before_apply", never, without("fast_renewals"))

replace(v3_clients, "is_over_quota", is_over_quota, without("count_nested_puts"))
replace(v3_clients, "bypasses_nospace_alarm", never, without("count_nested_puts"))
replace(v3_apply, "checks_quota", is_own_request, without("alarm_on_apply"))
replace(v3_watches, "catch_up", catch_up, without("fair_catch_up"))
