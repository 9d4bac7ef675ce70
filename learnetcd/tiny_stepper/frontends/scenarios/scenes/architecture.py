"""The scenes of chapter 2."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    elect,
    have_one_log,
    leads,
    start_write,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import CLIENT
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.view_model.pictures import INSIDE, MEMORY

LOCAL_READ = Command("get", key="x", is_local=True)

MAJORITY = "A write commits only after a majority has synced it to disk."
ONLY_THE_STORE = "A local read looks only at the store, never at the log or at another member."
ASKS_THE_LEADER = "Only the leader can tell a follower how much has been committed."
REVISIONS = "Every entry has an index, but only one that changes a key creates a revision."


@scene("From the log to the store", picture=INSIDE, member=S1)
def store_last(driver: Driver) -> Script:
    """A write that never commits may enter a log, but never reaches a store."""
    ann, bob = Client(driver, "Ann", at=S1), Client(driver, "Bob", at=S1)
    yield from elect(driver, S1)
    yield from ann.put("x", "red")
    yield from driver.isolate(S1)
    driver.say("The leader, S1, is cut off. Can a client read a write that it accepts?")
    write = yield from start_write(driver, S1, "x=blue", "Ann")
    driver.say(
        "Ann's x=blue reaches S1's WAL. Without a majority, it stops short of the store.",
        driver[S1].durable.last_index == 3,
        driver[S1].store == {"x": "red"},
        why=MAJORITY,
    )
    read = yield from bob.ask(LOCAL_READ)
    driver.say(
        "Bob's local read goes straight to S1's store, which still holds red.",
        read.value == "red",
        why=ONLY_THE_STORE,
    )
    yield from elect(driver, S2)
    driver.say(
        "We make S2 time out early, and S3 elects it. Ann is still waiting.",
        leads(driver, S2, term=2),
        driver.response(write).state == "waiting",
        about="count_vote",
    )
    yield from Client(driver, CLIENT, at=S2).put("x", "green")
    driver.say(
        "Another client writes x=green at S2, which commits it with S3.",
        driver[S2].store == driver[S3].store == {"x": "green"},
        why=MAJORITY,
        about="advance_commit",
    )
    yield Command("heal")
    yield from driver.wait(lambda: driver[S1].applied_index == 4)
    driver.say(
        "The partition heals, and the majority's entries overwrite blue in S1's log.",
        have_one_log(driver),
        why="S1 follows the new leader, whose entries replace the one that never committed.",
        is_key=True,
    )
    read = yield from bob.get("x", is_local=True)
    driver.say(
        "Bob's next local read returns green. Blue never reached a store, so nobody saw it.",
        read.value == "green",
        about="handle_key",
        why=ONLY_THE_STORE,
    )


@scene("A write and a local read", picture=INSIDE)
def write_and_read(driver: Driver) -> Script:
    """A write waits for a majority, whereas a local read involves only one member."""
    ann = Client(driver, "Ann", at=S1)
    yield from elect(driver, S1)
    driver.say("A member has five parts. Which of them must work before a client gets a response?")
    write = yield from ann.send(Command("put", key="x", value="1"))
    driver.say("Ann sends a write. The HTTP server hands it to Raft, not to the store.")
    yield from driver.sync()
    driver.say(
        "Raft appends it to the log, and an fsync puts it safely on disk.",
        driver[S1].durable.last_index == 2,
    )
    yield from driver.wait(lambda: all(driver[name].durable.last_index == 2 for name in NAMES))
    driver.say(
        "The other members receive the entry, and sync it to their own disks.",
        driver[S2].durable.last_index == driver[S3].durable.last_index == 2,
        why=MAJORITY,
    )
    yield from driver.wait(lambda: driver[S1].commit_index == 2)
    driver.say(
        "A majority has the entry on disk, so Raft commits it, and the store applies it.",
        driver[S1].store == {"x": "1"},
    )
    response = yield from ann.receive(write)
    driver.say(
        "Only now, after a majority has saved x=1, does Ann get her response.",
        response.state == "ok",
        not (driver[S2].store or driver[S3].store),
        why="The response does not wait for any follower to apply the entry.",
        is_key=True,
    )
    yield from driver.wait(lambda: driver.moment.has_caught_up)
    driver.say(
        "The followers' stores catch up a moment later. Ann did not wait for them.",
        driver[S2].store == driver[S3].store == {"x": "1"},
        about="put",
    )
    read = yield from Client(driver, "Bob", at=S3).get("x", is_local=True)
    driver.say(
        "Bob's local read at S3 needs only two parts: the HTTP server and the store.",
        read.value == "1",
        why=ONLY_THE_STORE,
    )


@scene("Local and linearizable reads", picture=INSIDE, v3=True)
def two_reads(driver: Driver) -> Script:
    """Only a linearizable read consults Raft, and neither kind of read writes to the WAL."""
    ann, bob = Client(driver, "Ann", at=S1), Client(driver, "Bob", at=S3)
    yield from elect(driver, S1)
    yield from ann.put("x", "1")
    yield Command("hold", S1, subject=S3)
    driver.say("Ann writes at S1, and Bob then reads at S3. Does he see her write?")
    response = yield from ann.ask(Command("put", key="x", value="2"))
    driver.say(
        "S1 and S2 save Ann's x=2, so it commits. It has yet to reach S3.",
        response.state == "ok",
        driver[S3].log.last_index < driver[S1].log.last_index,
        why="The link to S3 is slow, but S1 and S2 are a majority.",
        about="advance_commit",
    )
    read = yield from bob.ask(LOCAL_READ)
    driver.say(
        "Bob's local read goes straight to S3's store. It is instant, but stale.",
        read.value == "1",
        why=ONLY_THE_STORE,
        about="range",
        is_key=True,
    )
    request = yield from bob.send(Command("get", key="x"))
    yield from driver.sync()
    driver.say(
        "Bob tries a linearizable read. This time, Raft first asks the leader what is committed.",
        driver.response(request).state == "waiting",
        why=ASKS_THE_LEADER,
    )
    yield Command("release", S1, subject=S3)
    yield from driver.wait(lambda: driver[S3].applied_index == driver[S1].applied_index)
    driver.say(
        "Ann's x=2 reaches S3, but Bob's linearizable read still waits for the leader's reply.",
        driver[S3].keys_of(v3=True).values == {"x": "2"},
        driver.response(request).state == "waiting",
        why=ASKS_THE_LEADER,
    )
    read = yield from bob.receive(request)
    driver.say(
        "The leader confirms, and Bob gets x=2. The read took longer, but needed no disk.",
        read.value == "2",
        why="The read waits until its member has applied all that the leader had committed.",
        about="range",
    )


@scene("Slow disks", picture=INSIDE, member=S1)
def slow_disks(driver: Driver) -> Script:
    """A slow WAL delays writes, but not local reads."""
    ann, bob = Client(driver, "Ann", at=S1), Client(driver, "Bob", at=S1)
    yield from elect(driver, S1)
    yield from bob.put("x", "1")
    yield Command("hold", S1, subject="synced")
    driver.say("S1's next fsync will take 400 ms. Which requests become slow?")
    write = yield from start_write(driver, S1, "x=2", "Bob")
    driver.say(
        "Bob's write has to go through the WAL.",
        S1 in driver.moment.syncing,
        why=MAJORITY,
        about="run",
    )
    read = yield from ann.ask(LOCAL_READ)
    driver.say(
        "Ann's local read never touches the WAL, so it is answered at once.",
        read.value == "1",
        why=ONLY_THE_STORE,
    )
    yield from driver.run(400)
    driver.say(
        "After 400 ms, Bob is still waiting for the disk.",
        driver.response(write).state == "waiting",
        S1 in driver.moment.syncing,
        why="The leader's loop waits for its own fsync, and can commit nothing until then.",
        is_key=True,
        labels={"WAL": "slow disk"},
    )
    yield Command("release", S1, subject="synced")
    response = yield from bob.receive(write)
    driver.say(
        "The fsync finishes at last, and Bob's write can be replicated, committed and applied.",
        response.state == "ok",
        why="A write cannot be faster than the fsyncs that it waits for.",
    )


@scene("Term, Raft index and revision", picture=MEMORY, member=S2, v3=True)
def three_counters(driver: Driver) -> Script:
    """An election increases the term and the Raft index, but changes no key."""
    yield from elect(driver, S1)
    yield from Client(driver, CLIENT).put("x", "1")
    index = driver[S2].commit_index
    driver.say(
        f"S2 is at log index {index} and revision 2. Which of them does an election change?",
        driver[S2].keys_of(v3=True).changes == 2,
    )
    yield from driver.crash(S1)
    driver.say("The leader, S1, crashes.")
    yield from driver.time_out(S3)
    yield from driver.wait(lambda: driver.moment.leader)
    driver.say(
        "S3 wins the election for term 2.",
        leads(driver, S3, term=2),
        why="Every election starts a new term, and each voter saves that term with its vote.",
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S2].log.last_index > index)
    driver.say(
        "S3 begins its term with an empty entry, called a no-op.",
        not driver[S2].log.entries[-1].command,
        why="Every new leader appends a no-op, so that it can commit an entry of its own term.",
    )
    yield from driver.wait(lambda: driver[S2].applied_index > index)
    driver.say(
        f"The no-op at index {index + 1} is applied, but the store stays at revision 2.",
        all(driver[name].keys_of(v3=True).changes == 2 for name in NAMES[1:]),
        why=REVISIONS,
        is_key=True,
        labels={"store": f"index {index + 1}, but revision 2"},
    )
