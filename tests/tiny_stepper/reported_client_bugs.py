"""Ten bugs that people have reported in clients of etcd, each rebuilt on our client.

Each function returns a system, with the bug or with its fix.
"""

from contextlib import closing, suppress

import trio

from learnetcd.client.failover import retry_through_outage
from learnetcd.client.v3 import (
    ClientError,
    HistoryCompactedError,
    Key,
    LeaseNotFoundError,
    OutcomeUnknownError,
    put,
)
from learnetcd.recipes.lock import locked
from learnetcd.recipes.system import fault_of
from learnetcd.recipes.system.history import Fault

SETTINGS = {"config/a": "1", "config/b": "2", "config/c": "3"}


class Log:
    def __init__(self):
        self.entries = []

    async def add(self, entry):
        self.entries.append(entry)


def system(program, names=("Ann", "Bob"), outside=Log, **more):
    return {"PROGRAMS": dict.fromkeys(names, program), "OUTSIDE": outside, **more}


def lock_returns_after_its_lease_has_expired(fixed):
    """https://github.com/etcd-io/etcd/issues/11456"""

    async def renew(lease):
        with suppress(LeaseNotFoundError):
            await lease.keep_alive()

    async def work(etcd, log, name):
        lease = await etcd.grant(2)
        key = f"lock/{lease.id:x}"
        async with trio.open_nursery() as nursery:
            nursery.start_soon(renew, lease)
            created = (await etcd.put(key, name, lease=lease)).revision
            while True:
                queue = await etcd.get("lock/", prefix=True)
                if not (older := [pair for pair in queue if pair.create_revision < created]):
                    break
                with closing(etcd.watch(older[-1].key, after=queue.revision)) as changes:
                    await anext(changes)
            is_queued = key in [pair.key for pair in queue]
            if is_queued or not fixed:
                await log.add(is_queued)
                await trio.sleep(1)
            await lease.revoke()
            nursery.cancel_scope.cancel()

    def guarantee(log):
        assert all(log.entries), "The lock went to a client whose key was gone"

    return system(work, guarantee=guarantee)


def holder_keeps_writing_without_the_lock(fixed):
    """https://github.com/etcd-io/etcd/issues/10811"""

    class Storage:
        def __init__(self):
            self.tokens = [0]

        async def write(self, token):
            if not fixed or token >= self.tokens[-1]:
                self.tokens.append(token)

    async def work(etcd, storage, name):
        async with locked(etcd, "lock", name, 2) as lock:
            for _ in range(3):
                await storage.write(lock.token)
                await trio.sleep(0.5)

    def guarantee(storage):
        assert storage.tokens == sorted(storage.tokens)

    return system(work, outside=Storage, guarantee=guarantee)


def connection_error_skips_the_locks_condition(fixed):
    """https://github.com/docker/libkv/pull/186"""

    async def work(etcd, log, name):
        try:
            if not await etcd.txn(when=[Key("lock").version == 0], then=[put("lock", name)]):
                return
        except OutcomeUnknownError:
            if fixed and (await etcd.get("lock")).value != name:
                return
            await etcd.put("lock", name)
        await log.add(name)

    def guarantee(log):
        assert len(set(log.entries)) <= 1

    return system(work, guarantee=guarantee)


def retry_applies_a_transaction_twice(fixed):
    """https://github.com/etcd-io/etcd/issues/18424"""

    async def increment(etcd, name):
        while not (fixed and await etcd.get(name)):
            old = await etcd.get("n")
            is_unchanged = Key("n").mod_revision == (old.pair.mod_revision if old else 0)
            with suppress(OutcomeUnknownError):
                writes = [put("n", str(int(old.value or 0) + 1)), put(name, "done")]
                if await etcd.txn(when=[is_unchanged], then=writes):
                    return

    async def work(etcd, log, name):
        await log.add(name)
        await increment(etcd, name)

    async def final_guarantee(etcd, log):
        assert int((await etcd.get("n")).value or 0) <= len(log.entries)

    return system(work, final_guarantee=final_guarantee)


def service_registers_again_with_its_expired_lease(fixed):
    """https://github.com/smallnest/rpcx/issues/420"""

    async def serve(etcd, log, name):
        lease = await etcd.grant(3)
        while True:
            try:
                await etcd.put(name, "10.0.0.1", lease=lease)
                await lease.keep_alive()
            except ClientError:
                await trio.sleep(1)
                if fixed:
                    lease = await etcd.grant(3)

    async def final_guarantee(etcd, log):
        assert fault_of("web") or await etcd.get("web")

    return system(serve, ["web"], final_guarantee=final_guarantee)


def stale_read_makes_two_masters(fixed):
    """https://github.com/moonlibs/config/pull/18"""

    async def switch_over(etcd, log, name):
        await etcd.put("master", "Ann")
        await trio.sleep(1)
        await etcd.put("master", "Bob")
        await log.add("switched")

    async def boot(etcd, log, name):
        await trio.sleep(2)
        await log.add("booting")
        await log.add((await etcd.get("master", serializable=not fixed)).value)

    def guarantee(log):
        assert log.entries[:3] != ["switched", "booting", "Ann"]

    return {"PROGRAMS": {"Ann": boot, "admin": switch_over}, "OUTSIDE": Log, "guarantee": guarantee}


def cache_system(follow):
    """An administrator changes three settings, which `follow` must copy."""

    class Cache:
        def __init__(self):
            self.values = {}

        async def store(self, pairs):
            self.values |= {pair.key: pair.value for pair in pairs}

    async def configure(etcd, cache, name):
        for key, value in SETTINGS.items():
            await trio.sleep(1)
            await retry_through_outage(lambda key=key, value=value: etcd.put(key, value))

    async def final_guarantee(etcd, cache):
        stored = {pair.key: pair.value for pair in await etcd.get("config/", prefix=True)}
        assert fault_of("proxy") or cache.values == stored

    programs = {"proxy": follow, "admin": configure}
    return {"PROGRAMS": programs, "OUTSIDE": Cache, "final_guarantee": final_guarantee}


async def load(etcd, cache):
    found = await etcd.get("config/", prefix=True)
    await cache.store(found.pairs)
    return found.revision


async def copy_changes(etcd, cache, revision):
    with closing(etcd.watch("config/", prefix=True, after=revision)) as changes:
        async for change in changes:
            await cache.store([change.pair])


def watch_begins_after_the_list(fixed):
    """https://github.com/abronan/libkv/issues/15"""

    async def follow(etcd, cache, name):
        revision = await load(etcd, cache)
        await copy_changes(etcd, cache, revision if fixed else -1)  # -1 means from now on

    return cache_system(follow)


def watcher_blocks_after_a_compaction(fixed):
    """https://github.com/Revolution1/etcd3-py/issues/61"""

    async def follow(etcd, cache, name):
        while True:
            with suppress(HistoryCompactedError):
                await copy_changes(etcd, cache, await load(etcd, cache))
            if not fixed:
                await trio.sleep_forever()

    return cache_system(follow)


def watcher_skips_compacted_revisions(fixed):
    """https://github.com/etcd-io/etcd/issues/9386"""

    async def follow(etcd, cache, name):
        revision = await load(etcd, cache)
        while True:
            with suppress(HistoryCompactedError):
                await copy_changes(etcd, cache, revision)
            revision = await load(etcd, cache) if fixed else revision + 1

    return cache_system(follow)


def silent_watch_jumps_to_a_sampled_revision(fixed):
    """https://github.com/apache/apisix/pull/13721"""

    async def follow(etcd, cache, name):
        revision = await load(etcd, cache)
        while True:
            sampled = (await etcd.get("nothing")).revision
            with (
                closing(etcd.watch("config/", prefix=True, after=revision)) as changes,
                trio.move_on_after(2.5) as silence,
            ):
                change = await anext(changes)
            if not silence.cancelled_caught:
                await cache.store([change.pair])
                revision = change.pair.mod_revision
            elif not fixed:
                revision = max(revision, sampled)

    return cache_system(follow)


BUGS = (
    lock_returns_after_its_lease_has_expired,
    holder_keeps_writing_without_the_lock,
    connection_error_skips_the_locks_condition,
    retry_applies_a_transaction_twice,
    service_registers_again_with_its_expired_lease,
    stale_read_makes_two_masters,
    watch_begins_after_the_list,
    watcher_blocks_after_a_compaction,
    watcher_skips_compacted_revisions,
    silent_watch_jumps_to_a_sampled_revision,
)

GIVEN_FAULTS = {
    silent_watch_jumps_to_a_sampled_revision: (
        Fault("pause", "proxy", "proxy is about to read", occurrence=2, lasts_s=3.5),
        Fault("cut", "proxy", "proxy is about to open a watch", lasts_s=3),
    )
}
"""The search finds the others by itself. This one takes two faults, which a hundred runs miss."""
