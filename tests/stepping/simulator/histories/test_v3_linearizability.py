"""The v3 checker, compared with trying every order on one store.

`python -m tests.stepping.simulator.histories.test_v3_linearizability 20000` tries more histories.
"""

import sys
from collections import Counter
from dataclasses import replace
from random import Random

from learnetcd.client.v3 import Key, delete, get, put
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import RequestOp, TxnRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.simulator.histories.v3_history import V3History
from learnetcd.stepping.simulator.histories.v3_linearizability import check_v3
from learnetcd.stepping.simulator.histories.v3_operation import V3Operation

KEYS = ("a", "ab", "c")
LEASE = 7


def random_request(random, revision):
    key, other = random.sample(KEYS, 2)
    value = random.choice("12")
    conditions = [
        Key(other).value == value,
        Key(other).version == 0,
        Key("a", prefix=True).mod_revision < revision,
        Key(key).create_revision > 2,
    ]
    writes = (RequestOp(request_put=put(key, value)), RequestOp(request_delete_range=delete(other)))
    txn = TxnRequest((random.choice(conditions),), writes, (RequestOp(request_range=get(key)),))
    requests = [
        put(key, value, previous=True),
        put(key, value, lease=LEASE),
        delete(key, prefix=True),
        LeaseRevokeRequest(LEASE),
        get(key),
        get("a", prefix=True, serializable=True),
        get("", prefix=True, revision=random.randint(1, revision), limit=2),
        txn,
        TxnRequest(success=(RequestOp(request_txn=txn),)),
    ]
    return V3Request(random.choice(requests))


def execute(store, request):
    store = store.fork()
    if LEASE not in store.leases:
        store.leases.grant(LEASE, 60)
    result = store.apply(V3Command(0, request).raft_request, store.consistent_index + 1)
    return store, result.answer


def random_history(random):
    """Overlapping operations, of which some run on an old store, or at the wrong time."""
    stores = [Mvcc()]
    history = []
    for time in range(8):
        before = random.choice(stores) if random.random() < 0.15 else stores[-1]
        request = random_request(random, before.revision)
        after, response = execute(before, request)
        is_write = after.revision > before.revision
        moment = random.randrange(8) if random.random() < 0.1 else time
        called = moment - random.randrange(3)
        returned = moment + random.randrange(3)
        if is_write:
            stores.append(after)
            if random.random() < 0.2:
                returned = response = None
        history.append(
            V3Operation("c", called, returned, request, response, after.revision, is_write)
        )
    return history


def has_valid_order(history, store):
    for operation in history:
        rest = [other for other in history if other is not operation]
        if any(other.returned is not None and other.returned < operation.called for other in rest):
            continue
        after, response = execute(store, operation.asked)
        if explains(operation, store, after, response) and has_valid_order(rest, after):
            return True
    return not history


def explains(operation, before, after, response):
    if isinstance(response, RpcError) or operation.is_write != (after.revision > before.revision):
        return False
    if operation.is_serializable and after.revision >= operation.revision:
        return operation.told == replace(response, header=operation.told.header)
    return after.revision == operation.revision and operation.told in (None, response)


def compare_with_brute_force(count):
    verdicts = Counter()
    for seed in range(count):
        operations = random_history(Random(seed))
        expected = has_valid_order(operations, Mvcc())
        assert (check_v3(operations).stuck is None) == expected, f"seed {seed}"
        if expected:
            for key in KEYS:
                part = V3History(operations).of_key(key.encode())
                assert check_v3(part).stuck is None, f"seed {seed}, key {key}"
        verdicts[expected] += 1
    return verdicts


def test_the_checker_agrees_with_brute_force():
    verdicts = compare_with_brute_force(300)
    assert min(verdicts[True], verdicts[False]) > 50


if __name__ == "__main__":
    print(compare_with_brute_force(int(sys.argv[1])))
