"""Random v3 API requests.

    v3 a, b, c          puts, deletes, reads and compare-and-swap
    v3 lease/1 ...      keys attached to leases, and multi-key requests

A request that is listed several times is that much more likely to be picked. Leases and revisions
come from a member's store, because most random numbers would only be rejected.
"""

from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

KEYS = (b"a", b"b", b"c")
UNKNOWN_LEASE = 1 << 40
LEASED = b"lease/"
"""The prefix of the second group's keys."""
LEASED_END = b"lease0"
"""The end of that prefix's range: `0` is the byte after `/`."""


def single_key_request(number: int, rng: RandomStream) -> V3Request:
    """A request for a key of the first group. The value is derived from `number`."""
    key = rng.pick(KEYS)
    value = b"%d" % number
    old = b"%d" % rng.between(1, number)
    is_old = Compare(target=CompareTarget.VALUE, key=key, value=old)
    put = PutRequest(key, value, prev_kv=True)
    read = RequestOp(request_range=RangeRequest(key))
    messages: tuple[LoggedRequest | UnloggedRequest, ...] = (
        put,
        put,
        RangeRequest(key),
        RangeRequest(key),
        DeleteRangeRequest(key, prev_kv=True),
        TxnRequest(compare=(is_old,), success=(RequestOp(request_put=put),), failure=(read,)),
    )
    return V3Request(rng.pick(messages))


def multi_key_request(number: int, rng: RandomStream, store: Mvcc) -> V3Request:
    """A request that involves leases and their keys, multiple keys or an earlier revision."""
    lease = pick_lease(rng, store)
    value = b"%d" % number
    key = LEASED + rng.pick(KEYS)
    put = PutRequest(key, value, lease=rng.pick((0, lease)))
    revision = rng.pick((0, pick_revision(rng, store)))  # 0 is the current one
    read = RangeRequest(LEASED, LEASED_END, revision=revision)
    # No ID is used twice, or the expiry of a lease could end its successor, as in etcd.
    grant = LeaseGrantRequest(TTL=rng.pick((1, 1, 2, 3)), ID=number)
    watched = rng.pick(((LEASED, LEASED_END), (rng.pick(KEYS), b""), (b"a", LEASED_END)))
    start = rng.pick((0, pick_revision(rng, store), rng.between(1, store.revision)))
    watch = WatchCreateRequest(*watched, start_revision=start)
    messages: tuple[LoggedRequest | UnloggedRequest, ...] = (
        grant,
        grant,
        LeaseRevokeRequest(lease),
        put,
        put,
        put,
        DeleteRangeRequest(LEASED, LEASED_END),
        read,
        TxnRequest(success=(RequestOp(request_put=put), RequestOp(request_range=read))),
        CompactionRequest(rng.pick((store.revision, pick_revision(rng, store)))),
        watch,
        watch,
    )
    return V3Request(rng.pick(messages))


def pick_lease(rng: RandomStream, store: Mvcc) -> int:
    """Pick one of a store's leases, or an unknown one if it has none."""
    return rng.pick([lease.ID for lease in store.leases.all()] or [UNKNOWN_LEASE])


def pick_revision(rng: RandomStream, store: Mvcc) -> int:
    """Pick a revision that a store has, or one that is just compacted or just in the future."""
    return rng.between(max(1, store.keys.compact_revision - 3), store.revision + 1)
