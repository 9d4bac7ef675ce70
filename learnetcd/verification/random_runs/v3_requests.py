"""Random v3 API requests.

    v3 a, b, c          puts, deletes, reads and compare-and-swap: each key has a history of its own
    v3 lease/1 ...      keys attached to leases, and multi-key requests

Keeping the two groups separate means that the first group's histories can be checked
(`learnetcd.simulator.histories.v3_history`) regardless of what happens to the second.
"""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_request import Logged, Unlogged, V3Request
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
from learnetcd.verification.random_runs.swarm_plans import Chance

KEYS = (b"a", b"b", b"c")
LEASES = (1, 2, 3)
LEASED = b"lease/"


def about_one_key(number: int, chance: Chance) -> V3Request:
    """A request for a key whose history is checked. The value is derived from `number`."""
    key, value, old = chance.pick(KEYS), b"%d" % number, b"%d" % chance.between(1, number)
    is_old = Compare(target=CompareTarget.VALUE, key=key, value=old)
    put, read = PutRequest(key, value, prev_kv=True), RequestOp(request_range=RangeRequest(key))
    messages: tuple[Logged | Unlogged, ...] = (
        put,
        put,
        RangeRequest(key),
        RangeRequest(key),
        DeleteRangeRequest(key, prev_kv=True),
        TxnRequest((is_old,), (RequestOp(request_put=put),), (read,)),
    )
    return V3Request(chance.pick(messages))


def about_many(number: int, chance: Chance) -> V3Request:
    """A request that involves leases and their keys, multiple keys or an earlier revision."""
    lease, value = chance.pick(LEASES), b"%d" % number
    key = LEASED + value[-1:]
    put = PutRequest(key, value, lease=chance.pick((0, lease)))
    read = RangeRequest(LEASED, b"lease0", revision=chance.pick((0, chance.between(1, number))))
    messages: tuple[Logged | Unlogged, ...] = (
        LeaseGrantRequest(chance.between(1, 5), lease),
        LeaseGrantRequest(chance.between(1, 5), lease),
        LeaseKeepAliveRequest(lease),
        LeaseRevokeRequest(lease),
        put,
        put,
        put,
        DeleteRangeRequest(LEASED, b"lease0"),
        read,
        TxnRequest((), (RequestOp(request_put=put), RequestOp(request_range=read))),
        CompactionRequest(chance.between(1, number)),
        WatchCreateRequest(LEASED, b"lease0", start_revision=chance.between(0, number)),
    )
    return V3Request(chance.pick(messages))
