"""What each recipe guarantees, while requests, members and programs fail at random.

A run has a period of faults, and then a calm one in which every program must finish.
"""

from collections import Counter
from contextlib import aclosing, asynccontextmanager, suppress
from random import Random

import pytest
import trio

from learnetcd.client import Client, ClusterUnreachableError, OutcomeUnknownError, v3
from learnetcd.client.failover import retry_through_outage
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.recipes import balance, coordinate, discovery, election, lock, pubsub, queue
from learnetcd.stepping.cluster.programs.transport import SimulatedTransport
from tests.client.faults import SilentBody
from tests.client.simulation import run_on_cluster, urls_of
from tests.suite.tiers import IS_LONG

SEEDS = range(40) if IS_LONG else (0, 3)
FAULTS_S = 30
RECOVERY_S = 90
MAX_DELAY_S = 4
OUTAGE = (ClusterUnreachableError, OutcomeUnknownError)
"""The only errors that a recipe may raise."""


class FaultyTransport(SimulatedTransport):
    """Pauses before requests, delivers them late, and loses responses or their bodies."""

    def __init__(self, run, name):
        super().__init__(run.cluster._runner, run.cluster.client(name).name, (1, 50))
        self.run = run

    async def request(self, *arguments):
        run = self.run
        if run.happens(0.05):
            await trio.sleep(run.rng.choice([1, MAX_DELAY_S]))
        if run.happens(0.03):
            run.nursery.start_soon(self._deliver_late, arguments)
            raise NoResponseError("the request is delayed")
        response = await super().request(*arguments)
        if "/v3/lease/grant" in arguments and run.happens(0.2):  # for longer than the lease lasts
            await trio.sleep(MAX_DELAY_S)
        if run.happens(0.05):
            raise NoResponseError("the response was lost")
        return response

    async def _deliver_late(self, arguments):
        await trio.sleep(self.run.rng.uniform(0, MAX_DELAY_S))
        with suppress(NoResponseError):
            await super().request(*arguments)

    @asynccontextmanager
    async def stream(self, *arguments):
        async with super().stream(*arguments) as (head, body):
            yield head, SilentBody() if self.run.happens(0.2) else body


class Run:
    def __init__(self, cluster, nursery, api, seed):
        self.cluster = cluster
        self.nursery = nursery
        self.api = api
        self.rng = Random(seed)
        self.calm = trio.Event()

    @property
    def is_calm(self):
        return self.calm.is_set()

    def happens(self, probability):
        return not self.is_calm and self.rng.random() < probability

    def client(self, name):
        urls = self.rng.sample(urls_of(self.cluster), len(self.cluster.members))
        transport = FaultyTransport(self, name)
        if self.api == "v2":
            return Client(urls, transport)
        client = v3.Client(urls, transport)
        return v3.Files(client) if self.api == "files" else client

    def impatience(self, longest_s):
        """A scope that is cancelled at a random moment, unless the faults have ended."""
        if self.is_calm:
            return trio.CancelScope()
        return trio.move_on_after(self.rng.uniform(0, longest_s))

    async def inject_faults(self):
        cluster = self.cluster
        end = trio.current_time() + FAULTS_S
        while trio.current_time() < end:
            await trio.sleep(self.rng.uniform(0, 4))
            member = self.rng.choice([cluster.leader or cluster["S1"], *cluster.members])
            program = cluster.client(self.rng.choice(list(cluster._runner.world.clients.states)))
            begin, undo = self.rng.choice(
                [
                    (member.crash, member.restart),
                    (member.pause, member.resume),
                    (program.pause, program.resume),
                    (lambda member=member: cluster.isolate(member), cluster.heal),
                ]
            )
            begin()
            await trio.sleep(self.rng.choice([0.5, 3, 8]))
            undo()
        self.calm.set()


async def run_all(function, names):
    async with trio.open_nursery() as nursery:
        for name in names:
            nursery.start_soon(function, name)


async def check_holders(run, hold):
    """At most one holder is sure of its key, tokens increase, and everyone gets a turn."""
    holders = []

    async def take_turn(client):
        async with hold(client, "db", "the same name", ttl_s=2) as held:
            if held.is_valid:
                assert all(earlier.index < held.index for earlier in holders)
                holders.append(held)
            for _ in range(run.rng.randrange(20)):
                assert [holder for holder in holders if holder.is_valid] in ([], holders[-1:])
                await trio.sleep(0.1)

    async def compete(name):
        client = run.client(name)
        while not run.is_calm:
            with run.impatience(15), suppress(*OUTAGE):
                await take_turn(client)
        await take_turn(client)

    await run_all(compete, "abc")
    assert len(holders) >= 3


async def check_lock(run):
    await check_holders(run, lock.locked)


async def check_election(run):
    await check_holders(run, election.leading)


async def check_barrier(run):
    """No party returns from a round before all have reached it, and all return in the end."""
    reached = {"a": 0, "b": 0}

    async def has_passed(client, name, number):
        await trio.sleep(2 * MAX_DELAY_S)
        key = f"/barriers/start/{name}"
        files, _ = await retry_through_outage(lambda: client.files(key, quorum=True))
        return [file.value for file in files] == [str(number)]

    async def pass_round(client, name, number):
        while True:
            with run.impatience(1) as scope, suppress(*OUTAGE):
                await coordinate.wait_at_barrier(client, "start", name, len(reached))
                return
            # Not guaranteed: a call that cannot withdraw may have passed its round.
            gave_up = trio.current_time() >= scope.deadline + coordinate.LEAVE_TIMEOUT_S - 0.001
            if gave_up and await has_passed(client, name, number):
                return
            if name == "a" and run.happens(0.5):  # the other party gives up and returns meanwhile
                await trio.sleep(2)

    async def party(name):
        client = run.client(name)
        while not run.is_calm or reached[name] < max(reached.values()):
            reached[name] += 1
            await pass_round(client, name, reached[name])
            assert min(reached.values()) >= reached[name]

    await run_all(party, reached)
    assert min(reached.values()) > 0


async def check_wait_until(run):
    """The condition was true at some moment of the call, and no change is missed."""
    writer = run.client("writer")
    written = []

    async def write():
        while True:
            with run.impatience(2), suppress(*OUTAGE):
                written.append((await writer.set("/x", "")).node.modified_index)
            await trio.sleep(0.5)

    async def wait(name):
        client = run.client(name)
        while not run.is_calm:
            latest = max(written, default=0)
            with suppress(*OUTAGE):
                mirror = await coordinate.wait_until(client, "/x", lambda _: True)
                assert mirror.etcd_index >= latest
            await trio.sleep(0.5)
        latest = max(written, default=0)
        await coordinate.wait_until(client, "/x", lambda mirror: mirror.etcd_index > latest)

    run.nursery.start_soon(write)
    await run_all(wait, "abc")


async def check_pubsub(run):
    """Each subscriber gets every message once, and in order."""
    publisher = run.client("publisher")
    published = []

    async def publish():
        while not run.is_calm:
            with run.impatience(5), suppress(*OUTAGE):
                published.append(await pubsub.publish(publisher, "news", "more"))
            await trio.sleep(run.rng.random())
        await retry_through_outage(lambda: pubsub.publish(publisher, "news", "end"))

    async def subscribe(name):
        received = []
        async with aclosing(pubsub.messages(run.client(name), "news", after=0)) as messages:
            while (message := await anext(messages)).value != "end":
                received.append(message.created_index)
        assert received == sorted(set(received))
        assert set(received) >= set(published) != set()

    run.nursery.start_soon(publish)
    await run_all(subscribe, "ab")


async def check_queue(run):
    """Every job is marked as done, and no two workers are told that they did it."""
    producer = run.client("producer")
    jobs = []
    completions = Counter()

    async def work(name):
        client = run.client(name)
        while True:
            with run.impatience(15), suppress(*OUTAGE):
                async with queue.claimed(client, "mail", "the same name", ttl_s=2) as claimed:
                    await trio.sleep(run.rng.uniform(0, 2))
                    if await claimed.mark_done():
                        completions[claimed.job.key] += 1

    run.nursery.start_soon(run_all, work, "abc")
    while not run.is_calm:
        with suppress(*OUTAGE):
            jobs.append(await queue.put(producer, "mail", "to ann"))
        await trio.sleep(2)
    await coordinate.wait_until(
        producer, queue.jobs("mail"), lambda mirror: all(map(queue.is_done, mirror.files.values()))
    )
    assert not [job for job in jobs if await queue.is_pending(producer, job)]
    assert set(completions.values()) == {1}


async def check_discovery(run):
    """Once the faults end, exactly the running instances are listed, and get requests."""
    observer = run.client("observer")
    mirror = await retry_through_outage(lambda: discovery.instances(observer, "web"))
    run.nursery.start_soon(mirror.follow)

    async def serve(name):
        client = run.client(name)
        while not run.is_calm or name != "leaves":
            with run.impatience(15), suppress(*OUTAGE):
                async with discovery.registered(client, "web", name, name, ttl_s=2):
                    await trio.sleep_forever()

    run.nursery.start_soon(run_all, serve, ["a", "b", "leaves"])
    await run.calm.wait()
    await trio.sleep(30)
    assert mirror.values() == ["a", "b"]
    balancer = balance.Balancer(mirror)
    assert [balancer.choose().address for _ in range(4)] == ["a", "b", "a", "b"]


CHECKS = (
    check_lock,
    check_election,
    check_barrier,
    check_wait_until,
    check_pubsub,
    check_queue,
    check_discovery,
)
CASES = [
    *((check, api) for check in CHECKS for api in ("v2", "files")),
    (check_lock, "v3"),
    (check_election, "v3"),
]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize(("check", "api"), CASES)
def test_a_recipe_keeps_its_guarantee(check, api, seed):
    async def program(cluster, nursery):
        run = Run(cluster, nursery, api, seed)
        nursery.start_soon(run.inject_faults)
        with trio.fail_after(FAULTS_S + RECOVERY_S):
            await check(run)

    run_on_cluster(program, seed=seed)
