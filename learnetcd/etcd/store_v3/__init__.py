"""The v3 store: multi-version keys, transactions, leases, watchers, users and roles.

This is the key-value store behind etcd's v3 API, where Kubernetes keeps its state. Every member
also has the older v2 store (`learnetcd.etcd.store_v2`), a tree of directories, and one log drives
both. This package knows nothing about networks, disks, clocks or other members.

    store = Mvcc()
    store.apply(InternalRaftRequest(put=PutRequest(b"a", b"1")), index=1)
    store.apply(InternalRaftRequest(put=PutRequest(b"a", b"2")), index=2)
    store.range(RangeRequest(b"a")).kvs               a=2, version 2
    store.range(RangeRequest(b"a", revision=2)).kvs   a=1, version 1: the past is still there

Modules, in reading order: `revision`, `sorted_map`, `key_range`, `key_space`, `errors`, `rules`,
`checks`, `reads`, `leases`, `mutations`, `transaction`, `alarms`; for users and roles `passwords`,
`permissions`, `account_rules`, `accounts`, `access`; then `mvcc`, `work`, `admission`,
`interval_tree`, `watcher_group`, `watch`, `lease_clock`, `hash_kv`, `buckets`.
"""

from learnetcd.etcd.store_v3.errors import RuleViolationError
from learnetcd.etcd.store_v3.mvcc import ApplyResult, Mvcc
from learnetcd.etcd.store_v3.watch import Notice, WatcherHub

__all__ = ["ApplyResult", "Mvcc", "Notice", "RuleViolationError", "WatcherHub"]
