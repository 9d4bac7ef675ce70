"""Random v3 API requests.

    v3 a, b, c          puts, deletes, reads and compare-and-swap
    v3 lease/1 ...      keys attached to leases, and multi-key requests

A request that is listed several times is that much more likely to be picked.
"""

from __future__ import annotations

from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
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
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseRevokeRequest,
)
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

KEYS = (b"a", b"b", b"c")
LEASES = (1, 2, 3)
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


def multi_key_request(number: int, rng: RandomStream) -> V3Request:
    """A request that involves leases and their keys, multiple keys or an earlier revision."""
    lease = rng.pick(LEASES)
    value = b"%d" % number
    key = LEASED + value[-1:]  # the last digit selects one of ten keys
    put = PutRequest(key, value, lease=rng.pick((0, lease)))
    revision = rng.pick((0, rng.between(1, number)))  # 0 is the current one
    read = RangeRequest(LEASED, LEASED_END, revision=revision)
    messages: tuple[LoggedRequest | UnloggedRequest, ...] = (
        LeaseGrantRequest(TTL=rng.between(1, 5), ID=lease),
        LeaseGrantRequest(TTL=rng.between(1, 5), ID=lease),
        LeaseKeepAliveRequest(lease),
        LeaseRevokeRequest(lease),
        put,
        put,
        put,
        DeleteRangeRequest(LEASED, LEASED_END),
        read,
        TxnRequest(success=(RequestOp(request_put=put), RequestOp(request_range=read))),
        CompactionRequest(rng.between(1, number)),
        WatchCreateRequest(LEASED, LEASED_END, start_revision=rng.between(0, number)),
    )
    return V3Request(rng.pick(messages))
