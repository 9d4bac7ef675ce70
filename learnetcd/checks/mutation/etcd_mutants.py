"""Bugs that released versions of etcd have had: E01 to E10.

Each mutant undoes one fix from etcd's changelog. Most of these bugs went unnoticed for years,
because they need two features at once: a delete and a compaction, or a transaction and a lease.
"""

from functools import partial

from learnetcd.checks.mutation.mutant import (
    ACCESS_CONTROL,
    API_SEMANTICS,
    LIVENESS,
    NO_RUN,
    STATE_MACHINE_SAFETY,
    WATCHES,
    Mutant,
)

key_mutant = partial(Mutant, hint=NO_RUN, tests=("tests/etcd/history/test_keys.py",))
access_mutant = partial(Mutant, hint=NO_RUN, tests=("tests/etcd/history/test_access.py",))
member_mutant = partial(Mutant, hint=NO_RUN, tests=("tests/etcd/history/test_members.py",))

ETCD_MUTANTS = (
    key_mutant(
        "E01",
        "compacted-delete",
        "compacts the deletes at the compact revision, so a watcher that starts there misses them",
        WATCHES,
        module="etcd.store_v3.key_space",
        old="if record.is_tombstone and record.revision < first_kept:",
        new="if record.is_tombstone:",
        known_from="etcd #18089, fixed in 3.4.34",
    ),
    key_mutant(
        "E02",
        "hashed-tombstone",
        "hashes the tombstones that older members have compacted, so they appear to be corrupt",
        STATE_MACHINE_SAFETY,
        module="etcd.store_v3.hash_kv",
        old="    keys.drop_tombstones()\n",
        new="",
        known_from="avoided by etcd #18475",
    ),
    key_mutant(
        "E03",
        "decreasing-revision",
        "reuses a revision after a crash during the compaction of a delete",
        STATE_MACHINE_SAFETY,
        module="etcd.store_v3.buckets",
        old="max(keys.revision, finished.main, scheduled.main)",
        new="max(keys.revision, finished.main)",
        known_from="etcd #17780, fixed in 3.4.32",
    ),
    key_mutant(
        "E04",
        "early-events",
        "sends old events to a watcher of a future revision after it installs a snapshot",
        WATCHES,
        module="etcd.store_v3.watch",
        old="max(first, self._next[watcher_id])",
        new="first",
        known_from="etcd #20221, fixed in 3.4.38",
    ),
    key_mutant(
        "E05",
        "nested-overflow",
        "does not charge the puts of nested transactions against the quota",
        API_SEMANTICS,
        module="etcd.store_v3.alarms",
        old="total += cost_of_txn(operation.request_txn, nested)",
        new="pass",
        known_from="etcd #22167, fixed in 3.5.33",
    ),
    access_mutant(
        "E06",
        "anonymous-compaction",
        "lets any client compact the history and raise alarms",
        ACCESS_CONTROL,
        module="etcd.store_v3.admission",
        old="AlarmRequest():\n            access.require_root(accounts, caller)",
        new="AlarmRequest():\n            pass",
        known_from="etcd CVE-2026-33413, fixed in 3.4.42",
    ),
    access_mutant(
        "E07",
        "leaked-previous-value",
        "shows a key's previous value to a transaction that may only write it",
        ACCESS_CONTROL,
        module="etcd.store_v3.admission",
        old="access.check(accounts, leases, caller, operation)",
        new="pass",
        known_from="etcd #21688, fixed in 3.4.44",
    ),
    access_mutant(
        "E08",
        "unchecked-nesting",
        "does not check the permissions of a nested transaction",
        ACCESS_CONTROL,
        module="etcd.store_v3.access",
        old="check_txn(accounts, caller, operation.request_txn)",
        new="pass",
        known_from="etcd CVE-2026-33343, fixed in 3.4.42",
    ),
    access_mutant(
        "E09",
        "open-ended-watch",
        "lets a user who may read one key watch all keys after it",
        ACCESS_CONTROL,
        module="etcd.store_v3.access",
        old='request.key or b"\\0", request.range_end',
        new="request.key",
        known_from="etcd, fixed in 3.5.33",
    ),
    member_mutant(
        "E10",
        "hasty-promotion",
        "promotes a learner that has never started, if it has not yet applied the learner's entry",
        LIVENESS,
        module="etcd.api_v2.member_changes",
        old="return MEMBER_NOT_FOUND if is_current else LEARNER_NOT_READY",
        new="return MEMBER_NOT_FOUND if is_current else None",
        known_from="etcd #15097, fixed in 3.4.24",
    ),
)
