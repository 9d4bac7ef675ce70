"""Store mutants: bugs in the store and its watchers, S13 to S20, S30 to S33.

The store must be identical on all members, regardless of their clocks and after any snapshot. A
watcher must receive each change to its key exactly once.

One known bug can't be reproduced exactly: S14, in which a leader's fast clock expires keys early.
No code prevents that, here or in etcd, because the start and end of a TTL are measured on different
clocks. Instead, the mutant puts an incorrect time in the leader's commands.

Source: the issues named at each mutant.
"""

from learnetcd.checks.mutation.mutant import (
    API_SEMANTICS,
    NO_RUN,
    STATE_MACHINE_SAFETY,
    WATCHES,
    Mutant,
)

STORE_TESTS = ("tests/etcd/store_v2", "tests/etcd/member")

STORE_MUTANTS = (
    Mutant(
        "S13",
        "own-clock",
        "expires keys by its own clock instead of the leader's",
        STATE_MACHINE_SAFETY,
        module="etcd.member.expiry",
        old="store.expire_next(expiry.cutoff_ns, now_ns=member.wall_ns)",
        new="store.expire_next(member.wall_ns)",
        hint="keys",
        known_from="etcd #2802",
    ),
    Mutant(
        "S14",
        "early-expiry",
        "as leader, proposes a time ahead of its clock, so keys expire early",
        API_SEMANTICS,
        module="etcd.member.expiry",
        old="member.raft.propose(Expiry(member.wall_ns).encode())",
        new="member.raft.propose(Expiry(member.wall_ns + 10**9).encode())",
        hint="shipped",
        known_from="etcd #2508, #2927",
    ),
    Mutant(
        "S30",
        "applies-twice",
        "applies the last entry of a batch again with the next batch",
        STATE_MACHINE_SAFETY,
        module="etcd.member.apply",
        old="queue.drop_before(end)",
        new="queue.drop_before(end - 1)",
        known_from="etcd #13766",
    ),
    Mutant(
        "S16",
        "snapshot-without-deadlines",
        "loses the keys' expiration times when it restores a snapshot",
        STATE_MACHINE_SAFETY,
        module="etcd.member.snapshots",
        old="    return store\n",
        new="    store.deadlines = type(store.deadlines)()\n    return store\n",
        hint="snapshots",
        tests=("tests/etcd/member/test_expiry.py",),
    ),
    Mutant(
        "S31",
        "watch-gap",
        "does not notify watchers of the events in a snapshot from the leader",
        WATCHES,
        module="etcd.member.snapshots",
        old="    watches.catch_up(member, etcd_index, effects)\n",
        new="",
        hint="snapshots",
        known_from="etcd 3.4 itself",
    ),
    Mutant(
        "S32",
        "refresh-wakes",
        "notifies watchers of a refresh, which should create no event",
        WATCHES,
        module="etcd.store_v2.watch",
        old="if event.is_refresh or not self._keys:",
        new="if not self._keys:",
        hint="keys",
    ),
    Mutant(
        "S33",
        "told-again",
        "keeps a one-time watcher after notifying it, so it is notified again",
        WATCHES,
        module="etcd.store_v2.watch",
        old="            if not watcher.stream:\n"
        "                self.cancel(watcher.id)\n"
        "        return [",
        new="            pass\n        return [",
        hint="keys",
    ),
    Mutant(
        "S15",
        "clock-in-the-store",
        "starts a TTL when the entry is applied, which differs on each member",
        STATE_MACHINE_SAFETY,
        module="etcd.member.apply",
        old="result_of(store, request, expires_ns=command.expires_ns,",
        new="result_of(store, request, expires_ns=command.expires_ns and now_ns + 10**9,",
        hint="keys",
    ),
    Mutant(
        "S17",
        "blind-to-the-past",
        "ignores a watch's start index, and waits only for new events",
        WATCHES,
        module="etcd.store_v2.watch",
        old="event = store.history.scan(key, since_index, recursive=recursive)",
        new="event = None",
        hint="shipped",
        tests=STORE_TESTS,
    ),
    Mutant(
        "S18",
        "silent-gap",
        "does not report to a late watcher that it has missed events",
        WATCHES,
        module="etcd.store_v2.history",
        old="        if since_index < self.start_index:\n",
        new="        since_index = max(since_index, self.start_index)\n        if False:\n",
        known_from="etcd #925, #8877",
        hint=NO_RUN,
        tests=STORE_TESTS,
    ),
    Mutant(
        "S19",
        "dropped-stream",
        "sends only the first event to a streaming watcher",
        WATCHES,
        module="etcd.store_v2.watch",
        old="            if not watcher.stream:\n",
        new="            if True:\n",
        known_from="etcd #17529",
        hint=NO_RUN,
        tests=STORE_TESTS,
    ),
    Mutant(
        "S20",
        "told-of-the-past",
        "sends a new watcher the event from just before it started",
        WATCHES,
        module="etcd.store_v2.watch",
        old="since_index = since_index or store.etcd_index + 1",
        new="since_index = since_index or max(store.etcd_index, 1)",
        known_from="etcd #15271",
        hint="shipped",
        tests=STORE_TESTS,
    ),
)
"""Bugs in the store and its watchers."""
