"""Mutants of the v3 store: V01 to V30.

Each violates a guarantee that programs rely on: a lock has one owner, an address disappears with
the program that wrote it, a revision is readable until it is compacted. Every module in `core.mvcc`
that contains logic has a mutant.
"""

from __future__ import annotations

from learnetcd.verification.mutation.mutant import (
    DURABILITY,
    FRESH_READS,
    NO_RUN,
    PRIVACY,
    SERVICE,
    STATE_MACHINE_SAFETY,
    WATCHES,
    Edit,
    Mutant,
)

OF_THE_V3_STORE = ("tests/core/mvcc", "tests/core/member")

V3_MUTANTS = (
    Mutant(
        "V01",
        "blind-transaction",
        "compares nothing: every transaction takes its first branch",
        SERVICE,
        (
            Edit(
                "core.mvcc.transaction",
                "succeeded = all(one.allowed for one in comparisons)",
                "succeeded = True",
            ),
        ),
        hint="v3",
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V02",
        "left-behind",
        "ends a lease, and leaves its keys",
        STATE_MACHINE_SAFETY,
        (
            Edit(
                "core.mvcc.mvcc",
                "delete(self.keys, self.leases, kv)",
                "self.leases.detach(request.ID, key)",
            ),
        ),
        hint="v3",
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V03",
        "forgotten-leases",
        "as a new leader, does not measure the leases that are there: they never end",
        SERVICE,
        (Edit("core.member.leases", "LeaseClock(leases, ", "LeaseClock((), "),),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V04",
        "deaf-leader",
        "does not count it when a client keeps a lease alive",
        SERVICE,
        (
            Edit(
                "core.mvcc.lease_clock",
                "        self._set(lease, now_ns + lease.TTL * SECOND_NS)\n",
                "        if deadline is None:\n"
                "            self._set(lease, now_ns + lease.TTL * SECOND_NS)\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V05",
        "forgets-too-much",
        "compacts up to the current revision, not up to the one that was named",
        SERVICE,
        (
            Edit(
                "core.mvcc.mvcc",
                "self.keys.begin_compaction(request.revision)",
                "self.keys.begin_compaction(self.revision)",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V06",
        "undead-key",
        "puts a deleted key as if it had only been changed: no revision created it",
        SERVICE,
        (
            Edit(
                "core.mvcc.key_space",
                "if record is None or record.is_tombstone:",
                "if record is None:",
            ),
        ),
        hint="v3",
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V07",
        "one-too-many",
        "takes the end of a range for a part of it",
        SERVICE,
        (
            Edit(
                "core.mvcc.key_range",
                "None if range_end == TO_THE_END else range_end)",
                'None if range_end == TO_THE_END else range_end + b"\\0")',
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V08",
        "only-news",
        "lets each watcher begin now, not at the revision that it names",
        WATCHES,
        (
            Edit(
                "core.mvcc.watch",
                "request.start_revision or keys.revision + 1",
                "keys.revision + 1",
            ),
        ),
        hint="v3",
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V09",
        "unseen-gap",
        "does not tell a watcher that events which it wants are forgotten",
        WATCHES,
        (
            Edit(
                "core.mvcc.watch",
                "if self._next[watcher_id] < keys.compact_revision:",
                "if keys.compact_revision > keys.revision:",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V10",
        "twice-in-one",
        "lets a transaction write a key twice in one revision",
        SERVICE,
        (
            Edit(
                "core.mvcc.checks",
                "    refuse_if(not put.isdisjoint(keys), DUPLICATE_KEY)\n",
                "",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V11",
        "own-knowledge",
        "answers every read from its own store, as if it were serializable",
        FRESH_READS,
        (
            Edit(
                "core.member.api_v3.v3_clients",
                "return message.serializable",
                "return True",
            ),
        ),
        hint="v3",
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V12",
        "half-snapshot",
        "leaves the v3 store out of its snapshots",
        STATE_MACHINE_SAFETY,
        (
            Edit(
                "core.member.v3",
                "return self.store.fork()",
                "return None",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V13",
        "old-lease",
        "lets a key end with a lease that its last put did not name",
        SERVICE,
        (
            Edit(
                "core.mvcc.writing",
                "    if before is not None and before.lease:\n"
                "        leases.detach(before.lease, request.key)\n",
                "",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V14",
        "undead-lease",
        "deletes the keys of a lease that ends, and keeps the lease",
        SERVICE,
        (
            Edit(
                "core.mvcc.leases",
                "        del self.by_id[lease_id]\n",
                "",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V15",
        "no-past",
        "reads what is there now, whatever revision the client names",
        SERVICE,
        (
            Edit(
                "core.mvcc.reading",
                "revision = request.revision if request.revision > 0 else None",
                "revision = None",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V16",
        "nothing-is-nothing",
        "takes no comparison with a missing key for true: the first client gets no lock",
        SERVICE,
        (
            Edit(
                "core.mvcc.rules",
                "return compare.target != CompareTarget.VALUE and _holds_for(compare, KeyValue())",
                "return False",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V17",
        "last-change-only",
        "saves all changes of a transaction under one key: a restart finds the last one",
        DURABILITY,
        (
            Edit(
                "core.mvcc.revision",
                'STORED.pack(self.main, b"_", self.sub)',
                'STORED.pack(self.main, b"_", 0)',
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V18",
        "shared-rows",
        "writes into the copies that snapshots hold",
        DURABILITY,
        (
            Edit(
                "core.mvcc.sorted_map",
                "        copy._owner = object()\n        self._owner = object()\n",
                "        copy._owner = object()\n",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V19",
        "free-transactions",
        "counts no space for transactions: they fill a database beyond its quota",
        SERVICE,
        (
            Edit(
                "core.mvcc.alarms",
                "cost_of_branch(request.txn.success), cost_of_branch(request.txn.failure)",
                "0, 0",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V20",
        "hash-of-remains",
        "counts records that compaction will remove: equal members have other hashes",
        SERVICE,
        (
            Edit(
                "core.mvcc.hash_kv",
                "if not (old and left) or (record.kv.mod_revision, record.kv.key) in left:",
                "if True:",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V21",
        "ahead-of-itself",
        "saves that it has one entry more than it has: a restart skips that entry",
        DURABILITY,
        (
            Edit(
                "core.mvcc.buckets",
                "UNSIGNED.pack(store.consistent_index)",
                "UNSIGNED.pack(store.consistent_index + 1)",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V22",
        "one-branch",
        "asks for the rights of a user only in the first branch of a transaction",
        PRIVACY,
        (
            Edit(
                "core.mvcc.access",
                "for one in (*request.success, *request.failure):",
                "for one in request.success:",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V23",
        "old-rights",
        "lets a client go on with the roles that it had when it was let in",
        PRIVACY,
        (
            Edit(
                "core.mvcc.account_rules",
                "lambda facts: facts.caller.auth_revision >= facts.auth_revision",
                "lambda _: True",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V24",
        "first-key-only",
        "looks only whether a user may read the first key of a range",
        PRIVACY,
        (
            Edit(
                "core.mvcc.permissions",
                "return cover(opened, wanted)",
                "return any(wanted.low in one for one in opened)",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V25",
        "no-password",
        "gives a token to a user that has no password",
        PRIVACY,
        (
            Edit(
                "core.mvcc.accounts",
                "has_password = user is not None and not has_none(user)",
                "has_password = user is not None",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V26",
        "salt-by-chance",
        "chooses the salt of a hash by chance: the accounts of the members differ",
        STATE_MACHINE_SAFETY,
        (
            Edit(
                "core.mvcc.passwords",
                'blake2b(f"{index} {name}"',
                "blake2b(f\"{__import__('os').urandom(8)!r}\"",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V27",
        "lost-with-the-log",
        "does not tell watchers what came in a snapshot in place of log entries",
        WATCHES,
        (
            Edit(
                "core.mvcc.watch",
                "self.fall_behind(watcher_id, max(first, self._next[watcher_id]))",
                "self.fall_behind(watcher_id, keys.revision + 1)",
            ),
        ),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V28",
        "short-reach",
        "skips a subtree of watchers although one of its ranges contains the key",
        WATCHES,
        (Edit("core.mvcc.interval_tree", "max(reach, child.reach)", "reach"),),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V29",
        "lingering-watcher",
        "keeps a cancelled watcher of a single key in its index",
        WATCHES,
        (Edit("core.mvcc.watcher_group", "        del of_key[watcher.id]\n", ""),),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
    Mutant(
        "V30",
        "cheap-revocation",
        "ignores the keys of a lease when it estimates a revocation: heartbeats stop",
        SERVICE,
        (Edit("core.mvcc.work", "store.leases.key_count(operation.ID)", "0"),),
        hint=NO_RUN,
        tests=OF_THE_V3_STORE,
    ),
)
"""Bugs in the v3 store and its leases."""
