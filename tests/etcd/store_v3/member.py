"""The least member that can play the recorded cases: it leads itself, and its clock is set by hand.

It does what a member must do around the store: it checks a request before that becomes an entry,
chooses the ids of leases, lets them end by its clock, and starts again from the buckets.
"""

from dataclasses import replace

from learnetcd.etcd.store_v3 import Mvcc, WatcherHub
from learnetcd.etcd.store_v3.buckets import changes, load
from learnetcd.etcd.store_v3.checks import check
from learnetcd.etcd.store_v3.lease_clock import SECOND_NS, LeaseClock
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb import kv, lease, maintenance
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseRevokeRequest,
    LeaseStatus,
    LeaseTimeToLiveResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader


class FakeMember:
    """One member that leads itself."""

    def __init__(self):
        self.store = Mvcc()
        self.saved = Mvcc()
        self.file = {b"key": {}, b"lease": {}, b"alarm": {}, b"meta": {}}
        self.clock = LeaseClock()
        self.hub = WatcherHub(self.store.revision)
        self.notices = []
        self.now_ns = 0

    # -- requests -----------------------------------------------------------------------------

    def range(self, request):
        check(request)
        return self.store.range(request)

    def txn(self, request):
        check(request)
        if is_read_only(request):
            return unwrap_response(self.store.txn(request))
        self.store.check_txn(request)
        return self.propose(txn=request)

    def write(self, name, request):
        check(request)
        return self.propose(**{name: request})

    def grant(self, request):
        request = request if request.ID else replace(request, ID=(1 << 32) + len(self.clock))
        response = self.propose(lease_grant=request)
        self.clock.renew(self.store.leases.find(response.ID), self.now_ns)
        return response

    def revoke(self, request):
        response = self.propose(lease_revoke=request)
        self.clock.forget(request.ID)
        return response

    def time_to_live(self, request):
        remaining_s = self.clock.remaining_seconds(request.ID, self.now_ns)
        if remaining_s < 0:
            return LeaseTimeToLiveResponse(self.header(), request.ID, remaining_s)
        lease = self.store.leases.find(request.ID)
        keys = self.store.leases.keys_of(request.ID) if request.keys else ()
        return LeaseTimeToLiveResponse(
            self.header(), request.ID, remaining_s, lease.TTL, tuple(keys)
        )

    def leases(self, _):
        ids = self.clock.ids_by_expiry()
        return LeaseLeasesResponse(self.header(), tuple(map(LeaseStatus, ids)))

    def keep_alive(self, request):
        header = self.header()
        lease = self.store.leases.by_id.get(request.ID)
        ttl = 0 if lease is None else self.clock.renew(lease, self.now_ns)
        return LeaseKeepAliveResponse(header, request.ID, ttl)

    def propose(self, **request):
        applied = self.store.apply(InternalRaftRequest(**request), self.store.consistent_index + 1)
        self.notices += self.hub.notify(self.store.keys)
        return unwrap_response(applied)

    def header(self):
        return ResponseHeader(revision=self.store.revision)

    # -- watchers, time, the disk --------------------------------------------------------------

    def watch(self, watcher_id, request):
        self.hub.watch(watcher_id, request, self.store.keys)

    def drain_notices(self):
        """What the watchers were told so far, after those behind have caught up."""
        while self.hub.has_unsynced:
            self.notices += self.hub.catch_up(self.store.keys)
        return self.notices

    def sleep(self, seconds):
        for _ in range(int(seconds * 2)):
            self.now_ns += SECOND_NS // 2
            for lease_id in self.clock.expired(self.now_ns):
                self.revoke(LeaseRevokeRequest(lease_id))

    def save(self):
        """Write to the file what has changed since the last time."""
        for bucket, key, value in changes(self.store, self.saved):
            if value is None:
                del self.file[bucket][key]
            else:
                self.file[bucket][key] = value
        self.saved = self.store.fork()

    def restart(self):
        self.save()
        self.store = load({name: sorted(bucket.items()) for name, bucket in self.file.items()})
        self.clock = LeaseClock(self.store.leases.all(), self.now_ns, SECOND_NS)
        self.hub = WatcherHub(self.store.revision)


def unwrap_response(applied):
    if isinstance(applied.answer, RpcError):
        raise applied.answer
    return applied.answer


CALLS = {
    "kv/range": (kv.RangeRequest, FakeMember.range),
    "kv/put": (kv.PutRequest, lambda member, request: member.write("put", request)),
    "kv/deleterange": (
        kv.DeleteRangeRequest,
        lambda member, request: member.write("delete_range", request),
    ),
    "kv/txn": (kv.TxnRequest, FakeMember.txn),
    "kv/compaction": (
        kv.CompactionRequest,
        lambda member, request: member.propose(compaction=request),
    ),
    "lease/grant": (lease.LeaseGrantRequest, FakeMember.grant),
    "lease/revoke": (lease.LeaseRevokeRequest, FakeMember.revoke),
    "lease/timetolive": (lease.LeaseTimeToLiveRequest, FakeMember.time_to_live),
    "lease/leases": (lease.LeaseLeasesRequest, FakeMember.leases),
    "lease/keepalive": (lease.LeaseKeepAliveRequest, FakeMember.keep_alive),
    "maintenance/alarm": (
        maintenance.AlarmRequest,
        lambda member, request: member.propose(alarm=request),
    ),
}
"""What the gateway calls, by its path below `/v3/`."""
