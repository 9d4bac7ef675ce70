"""The seven demos: each runs a recipe or its naive version under a fault, and checks the result.

    discovery    a and b serve; the fault hits a. Which of them is listed afterwards?
    pubsub       ten messages; the fault hits the subscriber. Does it get all ten, in order?
    balance      three instances; the fault hits one. Does the caller still send requests to it?
    coordinate   a worker waits for a start signal; the fault hits it as it begins. Does it start?
    lock         a and b write the same value in turn; the fault hits a during its work
    queue        two workers, four jobs; the fault hits one worker during a job
    election     three candidates; the fault hits the leader

Each demo ends with a verdict that states the guarantee and whether it held. The tests verify that
the recipe upholds it under every fault, and that the naive version violates it under the faults in
the table below. Without a leader, keys can't expire and jobs can't be completed, so the verdict
waits until the cluster has been healthy for a while (`DemoRunner.settle`).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from itertools import pairwise

import trio

from learnetcd.client import Mirror, Node
from learnetcd.recipes import balance, coordinate, discovery, election, lock, pubsub, queue
from learnetcd.recipes.demo.demo_runner import FAULTS, DemoRunner, Program, retry

TTL_S = 4
"""A short TTL, to keep the demos quick."""
EXPIRY_S = TTL_S + 1.5
"""The time by which an unrefreshed key is gone. The leader expires keys every half second."""
FAULT_DURATION_S = 2 * TTL_S
"""How long a fault lasts, which is longer than any key's TTL."""
SPARES_PROGRAMS = (None, "leader")
"""The choices of fault under which every program keeps running and stays connected."""


@dataclass(frozen=True, slots=True)
class DemoResult:
    """The verdict of a demo."""

    held: bool
    guarantee: str
    observed: str
    """What happened, as a sentence without its full stop."""

    def __str__(self) -> str:
        """Format the verdict as two sentences."""
        verdict = "KEPT" if self.held else "BROKEN"
        return f"{verdict}: {self.guarantee}. {self.observed}."


@dataclass(frozen=True, slots=True)
class Demo:
    """One demo."""

    run: Callable[[DemoRunner, bool], Awaitable[DemoResult]]
    """Runs the demo. The second argument selects the naive version."""
    breaks_naive: tuple[str | None, ...]
    """The faults under which the naive version fails. None means that it fails without any
    fault."""
    faults: tuple[str, ...] = FAULTS
    """The faults that this demo can run with."""


async def wait_for_instances(caller: Program, count: int) -> Mirror:
    """Wait until this many instances of the service `web` are listed."""
    client = caller.client
    service = discovery.service("web")
    return await retry(
        partial(coordinate.wait_until, client, service, lambda mirror: len(mirror.files) == count)
    )


async def demo_discovery(runner: DemoRunner, naive: bool) -> DemoResult:
    """Are the running services listed, and no others?"""
    addresses = {"a": "10.0.0.1:80", "b": "10.0.0.2:80"}
    instances = {name: runner.program(name) for name in addresses}

    async def serve(program: Program) -> None:
        address = addresses[program.name]
        if naive:
            await discovery.register_naively(program.client, "web", program.name, address)
            await trio.sleep_forever()
        async with discovery.registered(program.client, "web", program.name, address, TTL_S):
            program.log(f"serves at {address}")
            await trio.sleep_forever()

    for program in instances.values():
        program.start(serve)
    caller = runner.program("caller")
    mirror = await wait_for_instances(caller, len(instances))
    caller.log(f"finds {', '.join(mirror.values())}")
    await runner.inject_fault(instances["a"])
    await runner.settle(EXPIRY_S)
    # Use a linearizable read, since a member that just rejoined could return a stale list.
    files, _ = await retry(partial(caller.client.files, discovery.service("web"), quorum=True))
    listed = {file.name for file in files}
    caller.log(f"finds {', '.join(file.value or '' for file in files)}")
    expected = {"a", "b"} if runner.fault in SPARES_PROGRAMS else {"b"}
    return DemoResult(
        listed == expected,
        "exactly the services that are alive and reachable are listed",
        f"listed: {', '.join(sorted(listed))}; alive and reachable: {', '.join(sorted(expected))}",
    )


async def demo_pubsub(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does the subscriber get all messages, in order?"""
    publisher = runner.program("paper")
    subscriber = runner.program("reader")
    received: list[str] = []
    begin = await retry(publisher.client.now)

    async def listen(program: Program) -> None:
        if naive:
            while True:
                message = await pubsub.next_message_naively(program.client, "news")
                await receive(program, message.value)
        async for message in pubsub.messages(program.client, "news", after=begin):
            await receive(program, message.value)

    async def receive(program: Program, text: str | None) -> None:
        if text in received:
            return  # the publisher got no response and retried
        received.append(text or "")
        program.log(f"receives {text}")
        await program.simulate_work(0.5)

    subscriber.start(listen)
    await trio.sleep(0.5)
    sent = [f"news {number}" for number in range(1, 11)]
    for number, text in enumerate(sent):
        if number == 4:
            await runner.inject_fault(subscriber)
        if number == 8:
            runner.clear_fault(subscriber)
        await retry(partial(pubsub.publish, publisher.client, "news", text))
        await trio.sleep(0.2)
    await runner.settle(FAULT_DURATION_S)
    missed = [text for text in sent if text not in received]
    observed = f"missed: {', '.join(missed)}" if missed else "it received them all"
    return DemoResult(
        received == sent,
        "the subscriber receives each message once, in order",
        observed,
    )


async def demo_balance(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does the caller stop sending requests to a dead instance?"""
    instances = {
        f"10.0.0.{number}:80": runner.program(name) for number, name in enumerate("abc", 1)
    }
    is_alive = dict.fromkeys(instances, True)

    async def serve(program: Program) -> None:
        address = next(address for address, server in instances.items() if server is program)
        async with discovery.registered(program.client, "web", program.name, address, TTL_S):
            await trio.sleep_forever()

    for program in instances.values():
        program.start(serve)
    caller = runner.program("caller")
    mirror = await wait_for_instances(caller, len(instances))
    if not naive:
        runner.nursery.start_soon(retry, mirror.follow)
    balancer = balance.Balancer(mirror)
    requests: Counter[str] = Counter()
    unanswered = 0

    async def send_requests(caller: Program) -> None:
        nonlocal unanswered
        while True:
            backend = balancer.choose()
            if backend is not None:  # None: without a leader, keys could not be refreshed in time
                requests[backend.address] += 1
                if not is_alive[backend.address]:
                    caller.log(f"calls {backend.address}: no response")
                    unanswered += 1
                    if not naive:
                        balancer.mark_failed(backend)
            await trio.sleep(0.1)

    caller.start(send_requests)
    await trio.sleep(0.65)
    totals = ", ".join(f"{address} {count} times" for address, count in requests.items())
    caller.log(f"called {totals}")
    victim = "10.0.0.2:80"
    await runner.inject_fault(instances[victim])
    is_alive[victim] = runner.fault in SPARES_PROGRAMS
    await runner.settle(EXPIRY_S)
    requests_before = requests[victim]
    unanswered_before = unanswered
    await runner.run_for(EXPIRY_S)
    late = unanswered - unanswered_before
    is_wrongly_excluded = is_alive[victim] and requests[victim] == requests_before
    return DemoResult(
        late == 0 and not is_wrongly_excluded,
        "only live instances receive requests once a dead instance's TTL has expired",
        f"{unanswered} requests got no response, {late} of them after the TTL",
    )


async def demo_coordinate(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a worker start if the start signal comes just as it begins to wait?"""
    starter = runner.program("starter")
    worker = runner.program("worker")
    started = trio.Event()
    await retry(partial(starter.client.set, "/config/start", "no"))

    async def wait(program: Program) -> None:
        if naive:
            await coordinate.wait_until_naively(
                program.client, "/config/start", "yes", lambda: program.simulate_work(1)
            )
        else:
            await coordinate.wait_until(
                program.client, "/config/start", lambda current: current.values() == ["yes"]
            )
        program.log("starts")
        started.set()

    worker.start(wait)
    await trio.sleep(0.5)
    worker.log("sees no start signal yet, and is about to watch for it")
    await runner.inject_fault(worker)
    await retry(partial(starter.client.set, "/config/start", "yes"))
    starter.log("sends the start signal")
    await runner.run_for(EXPIRY_S)
    runner.clear_fault(worker)
    await runner.settle(EXPIRY_S)
    guarantee = "a program that waits for a condition continues once it is true"
    if started.is_set():
        return DemoResult(True, guarantee, "the worker has started")
    return DemoResult(False, guarantee, "the worker is still waiting for the start signal")


async def demo_lock(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a program write after a later holder of the lock has written?"""
    storage = lock.Storage()
    write_to_storage = storage.write_naively if naive else storage.write
    turns: list[Program] = []
    first = runner.program("a")
    second = runner.program("b")

    async def write(program: Program) -> None:
        async with lock.locked(program.client, "/locks/db", program.name, TTL_S) as held:
            program.log(f"acquires the lock with fencing token {held.token}")
            await program.simulate_work(1)
            turns.append(program)
            try:
                write_to_storage(program.name, held.token)
            except lock.StaleTokenError as error:
                program.log(f"is rejected: {error}")
            else:
                program.log("writes")

    first.start(write)
    await trio.sleep(0.5)
    second.start(write)
    await runner.inject_fault(first)
    await runner.run_for(FAULT_DURATION_S)
    runner.clear_fault(first)
    await runner.settle(EXPIRY_S)
    fences = [fence for fence, _ in storage.writes]
    return DemoResult(
        fences == sorted(fences) and second in turns,
        "each program gets its turn, and none writes after a later lock holder",
        ", then ".join(f"{name} (token {fence})" for fence, name in storage.writes),
    )


async def demo_queue(runner: DemoRunner, naive: bool) -> DemoResult:
    """Is each job done once?"""
    boss = runner.program("boss")
    jobs = [
        await retry(partial(queue.put, boss.client, "mail", f"job {number}"))
        for number in range(1, 5)
    ]
    done: list[str] = []

    async def work(program: Program) -> None:
        while True:
            if naive:
                job = await queue.take_naively(program.client, "mail")
                program.log(f"takes {job.value}")
                await program.simulate_work(1)
                done.append(job.key)
                continue
            async with queue.claimed(program.client, "mail", program.name, TTL_S) as claim:
                program.log(f"claims {claim.job.value}")
                await program.simulate_work(1)
                if await claim.mark_done():
                    done.append(claim.job.key)
                    program.log(f"finishes {claim.job.value}")
                else:
                    program.log(f"discards its work on {claim.job.value}, which is already done")

    workers = [runner.program(name) for name in ("w1", "w2")]
    for worker in workers:
        worker.start(work)
    await trio.sleep(0.6)
    await runner.inject_fault(workers[0])
    await runner.run_for(FAULT_DURATION_S)
    runner.clear_fault(workers[0])
    await runner.settle(FAULT_DURATION_S)
    remaining, _ = await retry(partial(boss.client.files, queue.jobs("mail"), quorum=True))
    return check_queue_result(jobs, done, remaining)


def check_queue_result(jobs: list[Node], done: list[str], remaining: list[Node]) -> DemoResult:
    """Check jobs by their keys. A job that is neither done nor in the queue was lost."""
    marked_done = {job.key for job in remaining if queue.is_done(job)}
    waiting = {job.key for job in remaining} - marked_done - set(done)
    outcomes = {
        "done": [job for job in jobs if job.key in marked_done.union(done)],
        "done twice": [job for job in jobs if done.count(job.key) > 1],
        "not done yet": [job for job in jobs if job.key in waiting],
        "lost": [job for job in jobs if job.key not in waiting.union(marked_done, done)],
    }
    clauses = []
    for outcome, matching in outcomes.items():
        if matching:
            names = ", ".join(job.value or "" for job in matching)
            clauses.append(f"{outcome}: {names}")
    held = not outcomes["done twice"] and not outcomes["lost"]
    return DemoResult(held, "each job is done once, and none is lost", "; ".join(clauses))


@dataclass(frozen=True, slots=True)
class _Action:
    """A command that a program issued while it believed that it was the leader."""

    term: int
    program: str


async def demo_election(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a former leader issue a command after its successor has?"""
    actions: list[_Action] = []
    leaders: list[Program] = []
    has_leader = trio.Event()

    async def campaign(program: Program) -> None:
        while True:
            async with election.leading(
                program.client, "/elections/web", program.name, TTL_S
            ) as leadership:
                program.log(f"becomes the leader, term {leadership.token}")
                leaders.append(program)
                has_leader.set()
                while naive or leadership.is_valid:
                    actions.append(_Action(leadership.token, program.name))
                    await program.simulate_work(0.2)
                program.log("can no longer be sure that it is the leader, and stops")

    for name in "abc":
        runner.program(name).start(campaign)
    await has_leader.wait()
    await trio.sleep(1)
    victim = leaders[-1]
    elected = len(leaders)
    await runner.inject_fault(victim)
    await runner.run_for(FAULT_DURATION_S)
    runner.clear_fault(victim)
    await runner.settle(EXPIRY_S)
    guarantee = "there is a leader, and no former leader acts after its successor"
    for earlier, later in pairwise(actions):
        if later.term < earlier.term:
            observed = (
                f"{later.program} acted in term {later.term} "
                f"after {earlier.program} in {earlier.term}"
            )
            return DemoResult(False, guarantee, observed)
    # The victim may be its own successor: a new etcd leader gives its lease more time.
    has_new_term = len(leaders) > elected
    has_successor = runner.fault in SPARES_PROGRAMS or has_new_term
    names = ", ".join(program.name for program in leaders)
    return DemoResult(has_successor, guarantee, f"leaders: {names}")


DEMOS = {
    "discovery": Demo(demo_discovery, breaks_naive=("killed", "paused", "cut")),
    "pubsub": Demo(
        demo_pubsub,
        breaks_naive=(None, "paused", "cut", "leader"),
        faults=("paused", "cut", "leader"),
    ),
    "balance": Demo(demo_balance, breaks_naive=("killed", "paused", "cut")),
    "coordinate": Demo(
        demo_coordinate, breaks_naive=(None, "paused", "cut"), faults=("paused", "cut", "leader")
    ),
    "lock": Demo(demo_lock, breaks_naive=("paused",)),
    "queue": Demo(demo_queue, breaks_naive=("killed",)),
    "election": Demo(demo_election, breaks_naive=("paused", "cut")),
}
"""By name, in the order of the recipes."""
