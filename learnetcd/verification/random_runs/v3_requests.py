"""Random v3 API requests.

    v3 a, b, c          puts, deletes, reads and compare-and-swap: each key has a history of its own
    v3 lease/1 ...      keys attached to leases, and multi-key requests

Keeping the two groups separate means that the first group's histories can be checked
(`learnetcd.simulator.histories.v3_history`) regardless of what happens to the second.
"""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.core.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseRevokeRequest,
)
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.verification.random_runs.swarm_plans import RandomStream

KEYS = (b"a", b"b", b"c")
LEASES = (1, 2, 3)
LEASED = b"lease/"


def single_key_request(number: int, rng: RandomStream) -> V3Request:
    """A request for a key whose history is checked. The value is derived from `number`."""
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
        TxnRequest((is_old,), (RequestOp(request_put=put),), (read,)),
    )
    return V3Request(rng.pick(messages))


def multi_key_request(number: int, rng: RandomStream) -> V3Request:
    """A request that involves leases and their keys, multiple keys or an earlier revision."""
    lease = rng.pick(LEASES)
    value = b"%d" % number
    key = LEASED + value[-1:]
    put = PutRequest(key, value, lease=rng.pick((0, lease)))
    read = RangeRequest(LEASED, b"lease0", revision=rng.pick((0, rng.between(1, number))))
    messages: tuple[LoggedRequest | UnloggedRequest, ...] = (
        LeaseGrantRequest(rng.between(1, 5), lease),
        LeaseGrantRequest(rng.between(1, 5), lease),
        LeaseKeepAliveRequest(lease),
        LeaseRevokeRequest(lease),
        put,
        put,
        put,
        DeleteRangeRequest(LEASED, b"lease0"),
        read,
        TxnRequest((), (RequestOp(request_put=put), RequestOp(request_range=read))),
        CompactionRequest(rng.between(1, number)),
        WatchCreateRequest(LEASED, b"lease0", start_revision=rng.between(0, number)),
    )
    return V3Request(rng.pick(messages))
