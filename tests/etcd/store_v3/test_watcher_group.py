"""Finding the watchers of a key: the right ones, without looking at the others."""

import random

from learnetcd.etcd.store_v3 import Mvcc, WatcherHub
from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.watcher_group import Watcher, WatcherGroup
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest


def test_a_group_and_its_forks_find_what_a_linear_search_finds():
    rng = random.Random(1)
    keys = [b"%02d" % number for number in range(40)]
    group, watchers, forks = WatcherGroup(), [], []
    for watcher_id in range(600):
        if watchers and rng.random() < 0.4:
            group.remove(watchers.pop(rng.randrange(len(watchers))))
        else:
            low, high = sorted(rng.sample(keys, 2))
            watched = KeyRange(low, None if rng.random() < 0.1 else high)
            watchers.append(Watcher(-watcher_id, watched, frozenset(), prev_kv=False))
            group.add(watchers[-1], is_range=True)
        if watcher_id % 20 == 0:
            forks.append((group.fork(), watchers.copy()))
    for fork, expected in forks:
        for key in (b"", *keys, b"z"):
            assert fork.watchers_of(key) == [watcher for watcher in expected if key in watcher.keys]


def test_a_removed_watcher_of_one_key_is_not_found():
    group = WatcherGroup()
    first, second = (Watcher(n, KeyRange(b"a", b"a\0"), frozenset(), False) for n in (1, 2))
    group.add(first, is_range=False)
    group.add(second, is_range=False)
    group.remove(first)
    assert group.watchers_of(b"a") == [second]


def test_a_write_is_compared_with_few_of_5000_watchers_of_other_ranges():
    comparisons = 0

    class CountingBytes(bytes):
        def __le__(self, other):
            nonlocal comparisons
            comparisons += 1
            return bytes(self) <= other

        def __gt__(self, other):
            return not self <= other

    store = Mvcc()
    hub = WatcherHub(store.revision)
    for number in range(5000):
        request = WatchCreateRequest(
            CountingBytes(b"/%04d/" % number), CountingBytes(b"/%04d0" % number)
        )
        hub.watch(number, request, store.keys)
    comparisons = 0
    store.put(PutRequest(b"/2500/a"))
    assert [notice.watcher_id for notice in hub.notify(store.keys)] == [2500]
    assert comparisons < 100
