"""The v3 clients of `member_faults`, which write, read, watch and renew leases.

A run fails unless requests are linearizable, a watcher that moves between members receives every
change in order, and each lease ends, but not before its time.
"""

from collections.abc import AsyncIterator
from contextlib import suppress
from itertools import count
from random import Random
from typing import Any

import trio

from learnetcd.checks.tiny import harness, v3_history
from learnetcd.checks.tiny.cluster import Cluster, Step
from learnetcd.checks.tiny.conflicts import ViolationError

KEYS = ("x", "y")
CLIENTS = 3
CLIENT_TIMEOUT_S = 1
TTL_S = 2


class Clients:
    """The clients of one run."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.members: dict[str, Any] = cluster.members
        self.api = cluster.edition.module("v3.api")
        self.seen = v3_history.Observations()
        self.values = map(str, count(1))
        self.next_revision = 1
        """Where the watcher resumes."""

    def start(self, nursery: trio.Nursery) -> None:
        """Start a task for each client."""
        random = self.cluster.random
        self.cluster.observers.append(self.note_revision)
        for number in range(CLIENTS):
            nursery.start_soon(self.use_keys, random(f"client {number}"))
            nursery.start_soon(self.hold_leases, random(f"holder {number}"))
        nursery.start_soon(self.roam, random("watcher"))

    def note_revision(self, step: Step) -> None:
        """Record when a revision is first applied."""
        if step.verb == "applies":
            times = self.seen.applied_at_s
            for revision in range(len(times), self.members[step.name].v3.revision + 1):
                times[revision] = step.time_s

    async def call(self, random: Random, request: object) -> tuple[str, Any]:
        """Send a request to any member. Return its name, and the response or None."""
        if not self.members:
            return "", None
        name = random.choice(sorted(self.members))
        with trio.move_on_after(CLIENT_TIMEOUT_S), suppress(self.api.RequestError):
            return name, await self.members[name].call(request)
        return name, None

    async def use_keys(self, random: Random) -> None:
        """Read keys, write them, and write them only if they are as we last saw them."""
        api = self.api
        last_seen = dict.fromkeys(KEYS, 0)
        while True:
            await trio.sleep(random.uniform(0.05, 0.4))
            key = random.choice(KEYS)
            value = condition = None
            request = api.Range(api.only(key))
            if random.random() < 0.5:
                value = next(self.values)
                request = api.Put(key, value)
                if random.random() < 0.5:
                    condition = last_seen[key]
                    request = api.Txn([api.Compare(key, "mod_revision", "=", condition)], [request])
            sent = self.cluster.step_count
            name, response = await self.call(random, request)
            if response is None:
                continue
            self.seen.calls.append(
                v3_history.Call(
                    name, key, value, condition, sent, self.cluster.step_count, response
                )
            )
            if value is None:
                last_seen |= {kv.key: kv.mod_revision for kv in response.results[0].kvs}

    async def hold_leases(self, random: Random) -> None:
        """Put a key under a lease, and renew it, often at the last moment, until that fails."""
        while True:
            await trio.sleep(random.uniform(0.1, 0.5))
            lease_id = await self.extend(random, self.api.Grant(TTL_S))
            if lease_id:
                value = next(self.values)
                await self.call(random, self.api.Put(f"leased-{value}", value, lease_id))
            while lease_id:
                await trio.sleep(random.uniform(0.5 * TTL_S, 1.5 * TTL_S))
                lease_id = await self.extend(random, self.api.Renew(lease_id))

    async def extend(self, random: Random, request: object) -> int:
        """Grant or renew a lease. Return its ID, or 0 after a failure."""
        sent_s = trio.current_time()
        _, response = await self.call(random, request)
        if response is None:
            return 0
        self.seen.promised_until_s[response.lease.id] = sent_s + response.lease.ttl
        return int(response.lease.id)

    async def roam(self, random: Random) -> None:
        """Watch at one member after another."""
        while True:
            await trio.sleep(random.uniform(0.1, 0.5))
            if self.members:
                with trio.move_on_after(random.uniform(0.2, 2)):
                    await self.watch(self.members[random.choice(sorted(self.members))])

    async def watch(self, member: Any) -> None:  # noqa: ANN401
        """Resume the watch. Like Kubernetes, take a progress notice as proof of completeness."""

        async def requests() -> AsyncIterator[object]:
            yield self.api.Watch(self.api.Keys(), self.next_revision)
            yield self.api.Progress()

        async def receive(notices: list[Any]) -> None:
            for notice in notices:
                if notice.kind == "events":
                    self.seen.watched += [event.kv for event in notice.events]
                    self.next_revision = notice.revision + 1

        await member.streams.serve(requests(), receive)

    async def check(self) -> None:
        """Once the faults have ended, let the cluster settle, and judge what the clients saw."""
        stores = [member.v3 for member in self.members.values()]
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.watch, next(iter(self.members.values())))
            for _ in range(harness.READ_ATTEMPTS):
                _, response = await self.call(self.cluster.random("last"), self.api.Put("z", "0"))
                if response is not None:
                    break
            else:
                raise ViolationError("Liveness: writes still time out after the faults ended.")
            if not await self.cluster.wait_until(lambda: not any(each.leases for each in stores)):
                raise ViolationError("Leases: a lease that nobody renews never ends.")
            await trio.sleep(1)  # for the followers and the watcher
            nursery.cancel_scope.cancel()
        if any(store.history != stores[0].history for store in stores):
            raise ViolationError("Convergence: the stores still differ after the faults ended.")
        history = [event.kv for event in stores[0].history]
        v3_history.check_calls(self.seen.calls, [kv for kv in history if kv.key in KEYS])
        v3_history.check_watch(self.seen.watched, history)
        v3_history.check_leases(self.seen, history)
