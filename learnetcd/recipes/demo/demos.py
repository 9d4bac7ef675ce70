"""The seven demos: each runs a recipe or its naive version under a fault, and checks the result.

    discovery    web1 and web2 serve; the fault hits web1. Does Carol still find it in the list?
    pubsub       Alice publishes three messages; the fault hits Bob. Does he get them all?
    balance      a proxy calls web1 and web2 in turn; the fault hits web1. Do its calls stop?
    coordinate   Bob waits for Alice's signal; the fault hits him as he begins. Does he start?
    lock         Alice and Bob write to a storage in turn; the fault hits Alice during her work
    queue        Bob and Carol wait for Alice's job; the fault hits Bob while he works on it
    election     Alice and Bob are candidates; the fault hits Alice, who leads

Each demo ends with a verdict that states the guarantee and whether it held. The tests verify that
the recipe upholds it under every fault, and that the naive version violates it under the faults in
the table below. Without a leader, keys can't expire and jobs can't be completed, so the verdict
waits until the cluster has been healthy for a while (`DemoRunner.settle`).
"""

from collections.abc import Awaitable, Callable, Iterable
from contextlib import aclosing
from dataclasses import dataclass
from functools import partial

import trio

from learnetcd.client import Mirror, Node
from learnetcd.recipes import balance, coordinate, discovery, election, lock, pubsub, queue
from learnetcd.recipes.background import in_background
from learnetcd.recipes.demo.demo_runner import FAULTS, DemoRunner, Program
from learnetcd.recipes.demo.reports import Action, select

TTL_S = 4
"""A short TTL, to keep the demos quick."""
EXPIRY_S = TTL_S + 1.5
"""The time by which an unrefreshed key is gone. The leader expires keys every half second."""
FAULT_DURATION_S = 2 * TTL_S
"""How long a fault lasts, which is longer than any key's TTL."""
WORK_S = 1
"""How long a program needs for a job, a message or a write."""
ORDER_S = 0.3
"""How long a leader needs for an order. It starts one only if its lease will outlast it."""
ADDRESSES = {"web1": "10.0.0.1", "web2": "10.0.0.2"}
QUEUE_GUARANTEE = "each job is done once, and none is lost"


@dataclass(frozen=True, slots=True)
class DemoResult:
    """The verdict of a demo."""

    held: bool | None
    """None if a further fault, such as a user's, has prevented the check."""
    guarantee: str
    observed: str
    """What happened, as a sentence without its full stop."""

    def __str__(self) -> str:
        """Format the verdict as two sentences."""
        verdict = {True: "KEPT", False: "BROKEN", None: "NOT CHECKED"}[self.held]
        return f"{verdict}: {self.guarantee}. {self.observed}."


@dataclass(frozen=True, slots=True)
class Demo:
    """One demo."""

    run: Callable[[DemoRunner, bool], Awaitable[DemoResult]]
    """Runs the demo. The second argument selects the naive version."""
    summary: str
    """What it shows under its default fault."""
    default_fault: str
    """The fault that best shows why the naive version is not enough."""
    breaks_naive: tuple[str | None, ...]
    """The faults under which the naive version fails. None means that it fails without any
    fault."""
    faults: tuple[str, ...] = FAULTS
    """The faults that this demo can run with."""


def list_names(names: Iterable[str]) -> str:
    """Join names for a sentence."""
    return " and ".join(sorted(names)) or "nothing"


def healthy(programs: Iterable[Program]) -> set[str]:
    """Return the names of the programs that have no fault now."""
    return {program.name for program in programs if not program.faults}


async def serve(program: Program, naive: bool = False) -> None:
    """Be an instance of the service `web`."""
    address = ADDRESSES[program.name]
    if naive:
        await discovery.register_naively(program.client, "web", program.name, address)
        program.report(Action.SERVES, address)
        await trio.sleep_forever()
    async with discovery.registered(program.client, "web", program.name, address, TTL_S):
        program.report(Action.SERVES, address)
        await trio.sleep_forever()


async def demo_discovery(runner: DemoRunner, naive: bool) -> DemoResult:
    """Are the running services listed, and no others?"""
    servers = [runner.program(name) for name in ADDRESSES]
    carol = runner.program("Carol")

    async def look_up(program: Program) -> None:
        # Use a linearizable read, since a member that just rejoined could return a stale list.
        files, _ = await program.client.files(discovery.service("web"), quorum=True)
        program.report(Action.FINDS, list_names(file.name for file in files))

    for server in servers:
        server.start(partial(serve, naive=naive))
        await server.reach(Action.SERVES)
    await carol.run(look_up)
    await runner.inject_fault(servers[0])
    guarantee = "exactly the services that are alive and reachable are listed"
    alive = None
    while alive != list_names(healthy(servers)):  # a user may add a fault during the check
        await runner.settle(EXPIRY_S)
        alive = list_names(healthy(servers))
        if not await carol.run(look_up):
            return DemoResult(None, guarantee, "Carol could not read the list")
    listed = select(runner.reports, Action.FINDS)[-1].subject
    return DemoResult(listed == alive, guarantee, f"Listed: {listed}; alive and reachable: {alive}")


async def demo_pubsub(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does the subscriber get all messages, in order?"""
    alice = runner.program("Alice")
    bob = runner.program("Bob")
    received: list[str] = []

    async def publish(program: Program, text: str) -> None:
        await pubsub.publish(program.client, "news", text)
        program.report(Action.PUBLISHES, text)

    async def subscribe(program: Program) -> None:
        begin = await program.client.now()
        program.report(Action.SUBSCRIBES)
        if naive:
            while True:
                await receive(program, await pubsub.next_message_naively(program.client, "news"))
        async with aclosing(pubsub.messages(program.client, "news", after=begin)) as messages:
            async for message in messages:
                await receive(program, message)

    async def receive(program: Program, message: Node) -> None:
        await program.simulate_work(0.1)  # so that the publisher gets its response first
        text = message.value or ""
        if text not in received:  # a publisher that gets no response sends it again
            received.append(text)
            program.report(Action.RECEIVES, text)
            await program.simulate_work(WORK_S)

    bob.start(subscribe)
    await bob.reach(Action.SUBSCRIBES)
    has_subscribed = bool(select(runner.reports, Action.SUBSCRIBES))
    await trio.sleep(0.5)
    await alice.run(partial(publish, text="news 1"))
    await trio.sleep(0.2)
    await runner.inject_fault(bob)
    await alice.run(partial(publish, text="news 2"))
    await runner.run_for(2 * WORK_S)
    runner.clear_fault(bob)
    await runner.run_for(2 * WORK_S)
    await alice.run(partial(publish, text="news 3"))
    await runner.settle(EXPIRY_S)
    guarantee = "the subscriber receives each message once, in order"
    sent = [report.subject for report in select(runner.reports, Action.PUBLISHES)]
    if not sent or not has_subscribed:
        return DemoResult(None, guarantee, "Alice or Bob could not begin in time")
    if bob.faults and received != sent and received == sent[: len(received)]:
        return DemoResult(None, guarantee, f"Bob could not receive {sent[len(received)]}")
    if missed := set(sent) - set(received):
        return DemoResult(False, guarantee, f"Bob missed {list_names(missed)}")
    is_in_order = [text for text in received if text in sent] == sent
    return DemoResult(is_in_order, guarantee, f"Bob received {', '.join(received) or 'nothing'}")


async def demo_balance(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does the proxy stop sending requests to a dead instance?"""
    servers = {address: runner.program(name) for name, address in ADDRESSES.items()}
    proxy = runner.program("proxy")
    mirror = Mirror(proxy.client, discovery.service("web"))
    balancer = balance.Balancer(mirror)

    async def track_servers(program: Program) -> None:
        await mirror.read(quorum=True)
        async with in_background(trio.sleep_forever if naive else mirror.follow):
            while True:
                program.report(Action.FINDS, list_names(one.name for one in mirror.files.values()))
                await mirror.changed()

    async def send_requests(program: Program) -> None:
        for _ in servers:
            if backend := balancer.choose():
                server = servers[backend.address]
                responds = server.faults <= {Action.CUT_OFF}  # a call does not go through etcd
                program.report(Action.CALLS if responds else Action.CALLS_IN_VAIN, server.name)
                if not responds and not naive:
                    balancer.mark_failed(backend)
            await program.simulate_work(0.1)

    for server in servers.values():
        server.start(serve)
        await server.reach(Action.SERVES)
    proxy.start(track_servers)
    await proxy.reach(Action.FINDS)
    await proxy.run(send_requests)
    await runner.inject_fault(runner.programs["web1"])
    guarantee = "an instance receives no requests once its key has expired"
    alive = None
    while alive != healthy(servers.values()):  # a user may add a fault during the check
        await runner.settle(EXPIRY_S)
        alive, earlier = healthy(servers.values()), len(runner.reports)
        if not await proxy.run(send_requests):
            await trio.sleep(WORK_S)  # if it is only cut off from etcd, its calls go on
            return DemoResult(None, guarantee, "The proxy could not follow the list in etcd")
    calls = select(runner.reports[earlier:], Action.CALLS, Action.CALLS_IN_VAIN)
    called = {call.subject for call in calls}
    observed = f"Last round of calls: {list_names(called)}; listed: {list_names(alive)}"
    return DemoResult(None if alive and not called else called <= alive, guarantee, observed)


async def demo_coordinate(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a worker start if the start signal comes just as it begins to wait?"""
    alice = runner.program("Alice")
    bob = runner.program("Bob")

    async def prepare(program: Program) -> None:
        await program.client.set("/config/start", "no")

    async def signal(program: Program) -> None:
        await program.client.set("/config/start", "yes")
        program.report(Action.SIGNALS)

    async def wait(program: Program) -> None:
        program.report(Action.AWAITS_SIGNAL)
        if naive:
            await coordinate.wait_until_naively(program.client, "/config/start", "yes", hesitate)
        else:
            await coordinate.wait_until(program.client, "/config/start", is_signaled)
        program.report(Action.STARTS)

    def is_signaled(mirror: Mirror) -> bool:
        if mirror.values() == ["no"]:
            bob.report(Action.FINDS_NO_SIGNAL)
        return mirror.values() == ["yes"]

    async def hesitate() -> None:
        bob.report(Action.FINDS_NO_SIGNAL)
        await bob.simulate_work(WORK_S)

    guarantee = "a program that waits for a condition continues once it is true"
    if not await alice.run(prepare):
        return DemoResult(None, guarantee, "Alice could not create the key")
    bob.start(wait)
    await trio.sleep(WORK_S / 2)
    await runner.inject_fault(bob)
    has_signaled = await alice.run(signal)
    await runner.run_for(EXPIRY_S)
    runner.clear_fault(bob)
    await runner.settle(EXPIRY_S)
    if select(runner.reports, Action.STARTS):
        return DemoResult(True, guarantee, "Bob has started")
    if bob.faults or not has_signaled:
        return DemoResult(None, guarantee, "Bob could not get a signal")
    return DemoResult(False, guarantee, "Bob still waits for a signal that has already been sent")


async def demo_lock(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a program write after a later holder of the lock has written?"""
    alice = runner.program("Alice")
    bob = runner.program("Bob")
    storage = lock.Storage()

    async def take_turn(program: Program) -> None:
        program.report(Action.AWAITS_LOCK)
        async with lock.locked(program.client, "/locks/db", program.name, TTL_S) as held:
            program.report(Action.HOLDS_LOCK, token=held.token)
            await program.simulate_work(WORK_S)
            write(program, held.token)

    def write(program: Program, token: int) -> None:
        last_writer = storage.value
        action = Action.OVERWRITES if token < storage.fence else Action.WRITES
        try:
            if naive:
                storage.write_naively(program.name, token)
            else:
                storage.write(program.name, token)
        except lock.StaleTokenError:
            action = Action.IS_REJECTED
        program.report(action, last_writer, token)

    alice.start(take_turn)
    await alice.reach(Action.HOLDS_LOCK)
    bob.start(take_turn)
    await trio.sleep(WORK_S / 2)
    await runner.inject_fault(alice)
    await runner.run_for(FAULT_DURATION_S)
    runner.clear_fault(alice)
    await runner.settle(EXPIRY_S)
    guarantee = "each program gets the lock, and none overwrites a later holder's data"
    tokens = [token for token, _ in storage.writes]
    writes = ", then ".join(f"{name} (token {token})" for token, name in storage.writes)
    holders = {report.program for report in select(runner.reports, Action.HOLDS_LOCK)}
    if tokens == sorted(tokens) and (waiting := runner.programs.keys() - holders):
        is_starved = bool(waiting & healthy([alice, bob]))
        observed = f"{list_names(waiting)} never held the lock"
        return DemoResult(False if is_starved else None, guarantee, observed)
    return DemoResult(tokens == sorted(tokens), guarantee, f"Accepted writes: {writes or 'none'}")


async def demo_queue(runner: DemoRunner, naive: bool) -> DemoResult:
    """Is each job done once?"""
    alice = runner.program("Alice")
    bob = runner.program("Bob")
    carol = runner.program("Carol")
    jobs: list[Node] = []
    done: list[str] = []
    remaining: list[Node] = []
    taken: dict[Program, Node] = {}

    async def add_job(program: Program) -> None:
        jobs.append(await queue.put(program.client, "mail", "job 1"))
        program.report(Action.ADDS, "job 1")

    async def work(program: Program) -> None:
        while jobs[0].key not in done:
            program.report(Action.AWAITS_JOB)
            async with queue.claimed(program.client, "mail", program.name, TTL_S) as claim:
                text = claim.job.value or ""
                program.report(Action.CLAIMS, text)
                await program.simulate_work(WORK_S)
                if await claim.mark_done():
                    done.append(claim.job.key)
                    program.report(Action.FINISHES, text)
                else:
                    program.report(Action.DISCARDS, text)

    async def work_naively(program: Program) -> None:
        program.report(Action.AWAITS_JOB)
        job = taken[program] = await queue.take_naively(program.client, "mail")
        program.report(Action.TAKES, job.value or "")
        await program.simulate_work(WORK_S)
        done.append(job.key)
        program.report(Action.FINISHES, job.value or "")

    async def read_queue(program: Program) -> None:
        files, _ = await program.client.files(queue.jobs("mail"), quorum=True)
        remaining.extend(files)

    if await alice.run(add_job):
        bob.start(work_naively if naive else work)
        await bob.reach(Action.TAKES if naive else Action.CLAIMS)
        carol.start(work_naively if naive else work)
        await trio.sleep(WORK_S / 2)
        await runner.inject_fault(bob)
        await runner.run_for(FAULT_DURATION_S)
        runner.clear_fault(bob)
        await runner.settle(EXPIRY_S)
    if not jobs:
        return DemoResult(None, QUEUE_GUARANTEE, "Alice could not add a job")
    if not await alice.run(read_queue) and not taken:  # only taking it removes an unfinished job
        remaining += jobs
    remaining += [job for worker, job in taken.items() if Action.KILLED not in worker.faults]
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
    is_broken = bool(outcomes["done twice"] or outcomes["lost"])
    held = None if outcomes["not done yet"] and not is_broken else not is_broken
    return DemoResult(held, QUEUE_GUARANTEE, "; ".join(clauses).capitalize())


async def demo_election(runner: DemoRunner, naive: bool) -> DemoResult:
    """Does a former leader give an order after its successor has?"""
    alice = runner.program("Alice")
    bob = runner.program("Bob")

    async def campaign(program: Program) -> None:
        while True:
            program.report(Action.CAMPAIGNS)
            client = program.client
            async with election.leading(client, "/elections/web", program.name, TTL_S) as leader:
                program.report(Action.LEADS, token=leader.token)
                while naive or leader.seconds_left > ORDER_S:
                    give_order(program, leader.token)
                    await program.simulate_work(ORDER_S)
                program.report(Action.STEPS_DOWN)

    def give_order(program: Program, token: int) -> None:
        latest = max(select(runner.reports, Action.LEADS), key=lambda report: report.token)
        if token < latest.token and not select(runner.reports, Action.COMMANDS_LATE):
            program.report(Action.COMMANDS_LATE, latest.program, token)

    alice.start(campaign)
    await alice.reach(Action.LEADS)
    bob.start(campaign)
    await trio.sleep(WORK_S)
    await runner.inject_fault(alice)
    await runner.run_for(FAULT_DURATION_S)
    runner.clear_fault(alice)
    await runner.settle(EXPIRY_S)
    guarantee = "there is a leader, and no former leader acts after its successor"
    if late := select(runner.reports, Action.COMMANDS_LATE):
        return DemoResult(False, guarantee, f"{late[0].program} and {late[0].subject} both led")
    changes = select(runner.reports, Action.LEADS, Action.STEPS_DOWN)
    roles = {report.program: report.action for report in changes}
    if not (candidates := healthy([alice, bob])):
        return DemoResult(None, guarantee, "Neither Alice nor Bob is able to lead")
    has_leader = any(roles.get(name) is Action.LEADS for name in candidates)
    leaders = ", then ".join(report.program for report in select(changes, Action.LEADS))
    return DemoResult(has_leader, guarantee, f"Leaders: {leaders or 'none'}")


DEMOS = {
    "discovery": Demo(
        demo_discovery,
        "a dead service leaves the list",
        "killed",
        breaks_naive=("killed", "paused", "cut"),
    ),
    "pubsub": Demo(
        demo_pubsub,
        "a paused subscriber misses no message",
        "paused",
        breaks_naive=(None, "paused", "cut"),
        faults=("paused", "cut", "leader"),
    ),
    "balance": Demo(
        demo_balance,
        "a proxy stops calling a dead server",
        "killed",
        breaks_naive=("killed", "paused", "cut"),
    ),
    "coordinate": Demo(
        demo_coordinate,
        "a paused worker still gets its start signal",
        "paused",
        breaks_naive=(None, "paused", "cut"),
        faults=("paused", "cut", "leader"),
    ),
    "lock": Demo(
        demo_lock, "a fencing token stops a paused holder", "paused", breaks_naive=("paused",)
    ),
    "queue": Demo(demo_queue, "a job outlives its worker", "killed", breaks_naive=("killed",)),
    "election": Demo(
        demo_election, "a leader that is cut off steps down", "cut", breaks_naive=("paused", "cut")
    ),
}
"""By name, in the order of the recipes."""
