"""The scenes of chapter 15."""

from learnetcd.tiny.v3.api import Compare, Grant, Put, Renew, Txn
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import (
    Client,
    has_succeeded,
    stored,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    elect,
    leads,
    start_store,
)
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps, spread
from learnetcd.view_model.pictures import DATA

PATIENCE_MS = 4000
"""Longer than any lease that these scenes let expire."""

LEADERS_CLOCK = "Only the leader tracks the deadline, by its own clock."
THROUGH_THE_LOG = "The leader proposes a revocation, and each member applies that."
RESTARTED = "The new leader cannot know when the lease was last renewed."
PAUSES = "Garbage collection, swapping or the migration of a virtual machine can pause a process."
PAUSED_OR_DEAD = "etcd cannot tell a paused client from a dead one."
ONLY_A_KEY = "The lock is only a key. Nothing connects it to a write of another key."


@scene("Leases and keep-alive requests", v3=True, size=1, picture=DATA)
def v3_lease(driver: Driver) -> Script:
    """A lease that is not kept alive expires by the leader's clock, and its keys are deleted."""
    ann = Client(driver, "Ann")
    yield from start_store(driver)
    driver.say("Ann's key says that she is the owner. Who deletes it if she crashes?")
    grant = yield from ann.call(Grant(2, id=7))
    driver.say(
        "Ann gets a lease with a time to live of two seconds.", grant.state == "ok", about="grant"
    )
    yield from ann.call(Put("owner", "ann", lease=7))
    driver.say(
        "Ann attaches her key to her lease.", "owner" in stored(driver), about="put", is_key=True
    )
    yield from driver.run(1500)
    driver.say(
        "Time passes, and the lease has almost run out.",
        "owner" in stored(driver),
        why=LEADERS_CLOCK,
    )
    renewal = yield from ann.call(Renew(7))
    driver.say(
        "Ann sends a keep-alive, and the lease has two seconds again.",
        renewal.state == "ok",
        about="call",
    )
    yield from driver.run(1500)
    driver.say(
        "Ann crashes, and stops renewing the lease. Her key, owner=ann, is still there.",
        "owner" in stored(driver),
        why="etcd does not notice a crash. It only sees that no renewal arrives.",
        is_key=True,
        labels={"Ann": "crashed"},
    )
    last_index = driver[S1].log.last_index
    yield from driver.run(PATIENCE_MS, lambda: driver[S1].log.last_index > last_index)
    driver.say(
        "The time is up, so the leader proposes to revoke the lease.",
        driver[S1].log.last_index > last_index,
        about="expire",
        labels={"Ann": "crashed"},
    )
    yield from _await_expiry(driver, "owner")
    driver.say(
        "The lease expires, and etcd deletes Ann's key.",
        not stored(driver),
        why=THROUGH_THE_LOG,
        about="revoke",
        is_key=True,
        labels={"Ann": "crashed, so no renewal"},
    )


@scene("Leases after a leader change", v3=True, picture=DATA)
def v3_lease_new_leader(driver: Driver) -> Script:
    """A new leader gives every lease a whole TTL, so a failover makes it end late, not early."""
    ann = Client(driver, "Ann")
    yield from start_store(driver)
    yield from ann.call(Grant(2, id=7))
    yield from ann.call(Put("owner", "ann", lease=7))
    driver.say("Ann has a two-second lease. What if the leader crashes before it expires?")
    yield from driver.run(1500)
    driver.say(
        "Half a second is left, so Ann has to renew her lease now.",
        "owner" in stored(driver),
        why=LEADERS_CLOCK,
    )
    yield from driver.crash(S1)
    driver.say(
        "But the leader crashes, and only it knew how much time was left.",
        why="The leader keeps its clocks in memory. They are not in the log.",
        labels={"Ann": "cannot renew without a leader"},
    )
    yield from driver.run(700)
    yield from elect(driver, S2)
    driver.say(
        "The new leader restarts the lease, so Ann has time to renew it.",
        leads(driver, S2, term=2),
        "owner" in stored(driver, S2),
        why=RESTARTED,
        about="__init__",
        is_key=True,
        labels={"Ann": "was 0.5 s; now the full 2 s", "owner": "would have expired by now"},
    )
    elected_ms = driver.now_ms
    yield from _await_expiry(driver, "owner", S2)
    driver.say(
        "Ann never renews, so the lease expires, later than it would have.",
        not stored(driver, S2),
        driver.now_ms >= elected_ms + 2000,
        about="expire",
    )


@scene("An expired lease behind a partition", v3=True, picture=DATA)
def dead_service(driver: Driver) -> Script:
    """Serializable reads at a partitioned member keep returning a key whose lease has expired."""
    oak = Client(driver, "Oak")
    yield from start_store(driver)
    yield from oak.call(Grant(2, id=7))
    yield from oak.call(Put("web/oak", "10.0.0.1", lease=7))
    driver.say("Oak's address is attached to a lease. Can anyone read it after the lease expires?")
    yield from driver.isolate(S3)
    driver.say("A network partition isolates S3, and Oak crashes.", labels={"Oak": "crashed"})
    yield from _await_expiry(driver, "web/oak", S2)
    driver.say(
        "The lease expires. S1 and S2 delete the address, but S3 never hears of it.",
        not stored(driver, S1),
        not stored(driver, S2),
        "web/oak" in stored(driver, S3),
        why=THROUGH_THE_LOG,
        about="revoke",
    )
    read = yield from Client(driver, "Ann", S3).get("web/oak", is_local=True)
    driver.say(
        "Ann's serializable read at S3 still returns the address of the dead server.",
        read.value == "10.0.0.1",
        why="A serializable read asks no other member. A linearizable one would time out here.",
        about="range",
        is_key=True,
    )


@scene("A lock holder pauses", v3=True, size=1, picture=DATA)
def frozen_holder(driver: Driver) -> Script:
    """A lock holder that pauses for longer than its lease can overwrite the next holder's data."""
    question = "Oak holds the lock, and is about to write the prices. What if it pauses first?"
    oak, elm = yield from _pause_the_holder(driver, question)
    is_taken = yield from _acquire(elm, "lock", Grant(60, id=2))
    driver.say("The lock is free, so Elm takes it.", is_taken, about="txn", is_key=True)
    yield from elm.put("prices", "elm")
    driver.say("Elm writes the new prices.", stored(driver).get("prices") == "elm", about="put")
    yield from oak.put("prices", "oak")
    driver.say(
        "Oak resumes and writes prices=oak, although Elm holds the lock.",
        stored(driver) == {"lock": "elm", "prices": "oak"},
        why=ONLY_A_KEY,
        about="put",
        is_key=True,
        labels={"Oak": "paused for longer than its lease"},
    )


@scene("Checking the lock before a write", v3=True, size=1, picture=DATA)
def looked_before(driver: Driver) -> Script:
    """Checking the lock before a write does not help: the pause can come after the check."""
    oak, elm = Client(driver, "Oak"), Client(driver, "Elm")
    yield from start_store(driver)
    yield from _acquire(oak, "lock", Grant(2, id=1))
    driver.say("Oak holds the lock, and checks it right before writing. Is that enough?")
    read = yield from oak.get("lock")
    driver.say(
        "Oak checks that it still holds the lock, and it does.", read.value == "oak", about="range"
    )
    yield from _await_expiry(driver, "lock")
    driver.say(
        "Oak pauses between the check and the write, and its lease expires.",
        not stored(driver),
        why="A pause can begin between any two instructions.",
        about="revoke",
        labels={"Oak": "paused"},
    )
    is_taken = yield from _acquire(elm, "lock", Grant(60, id=2))
    driver.say("The lock is free, so Elm takes it.", is_taken, about="txn")
    yield from elm.put("prices", "elm")
    driver.say("Elm writes the new prices.", stored(driver).get("prices") == "elm", about="put")
    yield from oak.put("prices", "oak")
    driver.say(
        "Oak resumes, trusts its old check, and overwrites prices=elm.",
        stored(driver) == {"lock": "elm", "prices": "oak"},
        why="The check and the write are separate requests, and the lock can change hands between.",
        about="put",
        is_key=True,
    )


@scene("A fencing token", v3=True, size=1, picture=DATA)
def old_number(driver: Driver) -> Script:
    """With a fencing token, the write of a former lock holder is rejected."""
    question = "Oak took the lock at revision 2, its fencing token. Can it still do damage?"
    oak, elm = yield from _pause_the_holder(driver, question)
    is_taken = yield from _acquire(elm, "lock", Grant(60, id=2))
    driver.say(
        "Elm takes the lock at revision 4, so its token is 4.",
        is_taken,
        driver.moment.responses[-1].index == 4,
        about="txn",
        is_key=True,
    )
    write = yield from elm.call(_fenced_write("elm", token=4))
    driver.say(
        "Elm writes the new prices with its token, which matches the lock.",
        has_succeeded(write),
        about="txn",
    )
    yield from oak.call(_fenced_write("oak", token=2))
    driver.say(
        "Oak resumes and writes. Its token is 2, not 4, so the write is rejected.",
        stored(driver) == {"lock": "elm", "prices": "elm"},
        why="The comparison and the write are one step, so no pause can come between them.",
        about="txn",
        is_key=True,
    )


@scene("One job, two workers", v3=True, size=1, picture=DATA)
def done_by_two(driver: Driver) -> Script:
    """When a claim expires, two workers do the same job, but only one can mark it as done."""
    oak, elm = Client(driver, "Oak"), Client(driver, "Elm")
    yield from start_store(driver, Put("jobs/1", "mow"))
    driver.say("A worker claims a job before doing it. Can the job still be done twice?")
    is_claimed = yield from _acquire(oak, "claims/1", Grant(2, id=1))
    driver.say("Oak claims the job for two seconds, and starts mowing.", is_claimed, about="txn")
    yield from _await_expiry(driver, "claims/1")
    driver.say(
        "The work takes longer than that, so Oak's claim expires.",
        "claims/1" not in stored(driver),
        why="etcd cannot tell a slow worker from a dead one.",
        about="revoke",
    )
    is_claimed = yield from _acquire(elm, "claims/1", Grant(10, id=2))
    driver.say("Elm claims the same job, and mows too.", is_claimed, about="txn")
    is_open = [Compare("jobs/1", "value", "=", "mow")]
    mark = yield from elm.call(Txn(is_open, [Put("jobs/1", "done-by-elm")]))
    driver.say("Elm finishes first, and marks the job as done.", has_succeeded(mark), about="txn")
    mark = yield from oak.call(Txn(is_open, [Put("jobs/1", "done-by-oak")]))
    driver.say(
        "Oak's transaction fails, but by now both workers have done the job.",
        not has_succeeded(mark),
        about="txn",
        is_key=True,
    )


def _acquire(client: Client, key: str, grant: Grant) -> Steps[bool]:
    """Create a key under a new lease, unless it exists."""
    yield from client.call(grant)
    put = Put(key, client.name.lower(), grant.id)
    response = yield from client.call(Txn([Compare(key, "version", "=", 0)], [put]))
    return has_succeeded(response)


def _await_expiry(driver: Driver, key: str, leader: str = S1) -> Script:
    yield from driver.run(PATIENCE_MS, lambda: key not in stored(driver, leader))
    yield from spread(driver)


def _pause_the_holder(driver: Driver, question: str) -> Steps[tuple[Client, Client]]:
    """Let Oak take the lock, and lose it in a pause. Return Oak and its rival."""
    oak = Client(driver, "Oak")
    yield from start_store(driver)
    is_taken = yield from _acquire(oak, "lock", Grant(2, id=1))
    driver.say(question, is_taken)
    yield from driver.run(1000)
    driver.say(
        "Oak's process pauses, and stops renewing the lease.", why=PAUSES, labels={"Oak": "paused"}
    )
    yield from _await_expiry(driver, "lock")
    driver.say(
        "The lease expires and the lock is deleted, but Oak does not know.",
        not stored(driver),
        why=PAUSED_OR_DEAD,
        about="revoke",
    )
    return oak, Client(driver, "Elm")


def _fenced_write(prices: str, *, token: int) -> Txn:
    return Txn([Compare("lock", "create_revision", "=", token)], [Put("prices", prices)])
