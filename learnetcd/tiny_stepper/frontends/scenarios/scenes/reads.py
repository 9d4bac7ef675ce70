"""The scenes of chapter 9."""

from learnetcd.tiny.v3.api import Put, Range, only
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client, stored
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    acknowledge,
    elect,
    is_acknowledged,
    leads,
    start_store,
    start_write,
    win_election,
)
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.view_model.pictures import REQUESTS

FIRST_WRITE = Put("x", "1")
ANNS_TIMEOUT_MS = 200

MAJORITY = "A write is acknowledged once a majority has it, so the other members may lag behind."
NO_END = "A timeout ends the wait of the client, but does not cancel its request."
OWN_STORE = "A serializable read returns whatever its member has applied, and sends no message."
NO_VOTE = "A newer leader would have needed the vote of S1 or S2, and both are still in term 1."
NO_NEW_LEADER = "Nobody can tell a leader that it has been replaced, if no message reaches it."
ONE_ORDER = "Once a read has returned the new value, no later read may return the old one."
OWN_TERM = "A new leader learns how much is committed only by committing an entry of its own term."
IN_FLIGHT = "A linearizable read says nothing about requests that are still in flight."


@scene("Reading from a lagging follower", v3=True, picture=REQUESTS)
def lagging_follower(driver: Driver) -> Script:
    """A serializable read from a lagging follower returns a stale value."""
    yield from start_store(driver, FIRST_WRITE)
    driver.say("Nothing fails, but S3 is slow. Can a reader see time run backward?")
    write = yield from start_write(driver, S1, "x=2", "Ann")
    driver.say("Ann sends x=2 to the leader, S1.", about="propose")
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S2, S1)
    yield from acknowledge(driver, write)
    driver.say(
        "S1 and S2 commit the write, and Ann is told. S3 doesn't have it yet.",
        stored(driver, S3) == {"x": "1"},
        why=MAJORITY,
        about="put",
    )
    value = yield from _read_locally(driver, "Bob", S1)
    driver.say(
        "Bob reads from S1, and gets the new value.", value == "2", why=OWN_STORE, about="range"
    )
    value = yield from _read_locally(driver, "Bob", S3)
    driver.say(
        "Bob reads again, from S3, and gets the old value: a stale read.",
        value == "1",
        why=OWN_STORE,
        about="range",
        is_key=True,
    )
    yield from driver.run(0)
    value = yield from _read_locally(driver, "Bob", S3)
    driver.say(
        "S3 catches up. Bob has seen 2, then 1, then 2.", value == "2", why=OWN_STORE, about="range"
    )


@scene("Reading from a deposed leader", v3=True, picture=REQUESTS)
def replaced_leader(driver: Driver) -> Script:
    """A serializable read can be stale even at a leader, which may have been replaced."""
    yield from start_store(driver, FIRST_WRITE)
    driver.say("Is a read safe if you send it to the leader?")
    yield from driver.isolate(S1)
    driver.say("A partition cuts the leader, S1, off from the other two members.")
    yield from elect(driver, S2)
    driver.say(
        "The others elect S2. Nobody can tell S1 that it is deposed.",
        leads(driver, S1, term=1),
        leads(driver, S2, term=2),
        why=NO_NEW_LEADER,
        about="count_vote",
    )
    write = yield from start_write(driver, S2, "x=2", "Ann")
    driver.say("Ann sends x=2 to the new leader.", about="propose")
    yield from driver.run(0)
    driver.say(
        "The write commits, and Ann is told. Every later read should return 2.",
        is_acknowledged(driver, write),
        why=MAJORITY,
    )
    value = yield from _read_locally(driver, "Bob", S1)
    driver.say(
        "Bob asks S1, which still thinks that it leads, and gets the stale x=1.",
        value == "1",
        leads(driver, S1, term=1),
        why=OWN_STORE,
        about="range",
        is_key=True,
    )


@scene("Two serializable reads during a write", v3=True, picture=REQUESTS)
def two_readers(driver: Driver) -> Script:
    """During a write, one serializable read returns the new value and a later one the old."""
    yield from start_store(driver, FIRST_WRITE)
    driver.say("While a write is in progress, may a read return either value?")
    write = yield from start_write(driver, S2, "x=2", "Ann")
    driver.say("Ann sends x=2 to S2. Her bar grows until she gets a response.")
    yield from driver.deliver(S2, S1)
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S2, S1)
    driver.say(
        "The leader, S1, applies the write. Ann is still waiting.",
        stored(driver, S1) == {"x": "2"},
        not is_acknowledged(driver, write),
    )
    value = yield from _read_locally(driver, "Bob", S1)
    driver.say(
        "Bob reads x=2 from S1, so the write must have taken effect by now.",
        value == "2",
        why=OWN_STORE,
        about="range",
    )
    value = yield from _read_locally(driver, "Cy", S3)
    driver.say(
        "Cy starts after Bob has finished, but reads x=1 from S3.",
        value == "1",
        why=OWN_STORE,
        about="range",
    )
    yield from driver.run(0)
    driver.say(
        "Bob has already seen x=2, so no instant in Cy's read explains her x=1.",
        is_acknowledged(driver, write),
        why=ONE_ORDER,
        is_key=True,
    )


@scene("A linearizable read", v3=True, hides=("stores",))
def linearizable_read(driver: Driver) -> Script:
    """A linearizable read waits for a majority and for its store to catch up, but logs nothing."""
    yield from start_store(driver, FIRST_WRITE)
    yield from driver.crash(S3)
    log = driver[S1].log
    driver.say("S3 is down. How can S1 be sure that its value of x is current?")
    read = yield from start_read(driver, CLIENT, S1)
    driver.say(
        "A client asks for x. S1 holds the read, and asks whether it still leads.",
        not is_acknowledged(driver, read),
        bool(driver.moment.oldest_message(S1, S2)),
        about="read_index",
    )
    yield from driver.deliver(S1, S2)
    driver.say("S2 is still in term 1, and says so.", driver[S2].term == 1, why=NO_VOTE)
    yield from driver.deliver(S2, S1)
    yield from acknowledge(driver, read)
    driver.say(
        "Two of three agree, so S1 returns x=1. The log has not grown.",
        driver.response(read).value == "1",
        driver[S1].log == log,
        why=NO_VOTE,
        about="read_index",
        is_key=True,
    )
    read = yield from start_read(driver, CLIENT, S2)
    driver.say(
        "A follower can serve a read too. S2 asks the leader for a read index.",
        bool(driver.moment.oldest_message(S2, S1)),
        about="read_index",
    )
    yield from driver.deliver(S2, S1)
    driver.say(
        "S1 asks again whether it still leads, because this read began later.",
        bool(driver.moment.oldest_message(S1, S2)),
        about="read_index",
    )
    yield from driver.run(0)
    driver.say(
        "S2 gets S1's read index, and returns x=1. Again, nothing is logged.",
        driver.response(read).value == "1",
        driver[S1].log == log,
        about="run",
    )


@scene("ReadIndex on a new leader", v3=True, hides=("stores",))
def read_new_leader(driver: Driver) -> Script:
    """A linearizable read waits until a new leader has committed its no-op."""
    yield from start_store(driver)
    yield from acknowledge_and_fail_over(driver, "x=1")
    driver.say("S1 committed x=1 and crashed. Can the new leader, S2, serve a read at once?")
    read = yield from start_read(driver, CLIENT, S2)
    driver.say(
        "S2 has x=1, but doesn't know that it is committed. The client must wait.",
        not stored(driver, S2),
        not is_acknowledged(driver, read),
        why=OWN_TERM,
        about="read_index",
        is_key=True,
        labels={S2: "no commit in term 2 yet"},
    )
    yield from driver.deliver(S2, S3)
    driver.say(
        "S3 stores the no-op with which S2 has begun its term.", driver[S3].log == driver[S2].log
    )
    yield from driver.deliver(S3, S2)
    driver.say(
        "Committing the no-op also commits x=1.",
        stored(driver, S2) == {"x": "1"},
        why=OWN_TERM,
        about="advance_commit",
    )
    yield from driver.run(0)
    driver.say(
        "S3 confirms that S2 still leads, and the read returns x=1.",
        driver.response(read).value == "1",
        about="read_index",
    )


@scene("A write that times out", v3=True, picture=REQUESTS)
def late_write(driver: Driver) -> Script:
    """A write can time out, be missing from a linearizable read, and still commit later."""
    bob = Client(driver, "Bob", at=S1)
    yield from start_store(driver, FIRST_WRITE)
    driver.say("If a write times out, did it fail?")
    write = yield from start_write(driver, S3, "x=2", "Ann")
    forwarded = driver.moment.oldest_message(S3, S1)
    yield Command("hold", message=forwarded)
    driver.say("Ann sends x=2 to S3, but the network delays it on its way to the leader.")
    yield from driver.run(ANNS_TIMEOUT_MS)
    yield from Client(driver, "Ann").disconnect(write)
    driver.say(
        "Ann's request times out. She cannot know whether it will take effect.",
        driver.response(write).state == "unknown",
        why=NO_END,
    )
    read = yield from bob.get("x")
    driver.say(
        "Bob checks with a linearizable read, and gets x=1. The write seems to have failed.",
        read.value == "1",
        why=IN_FLIGHT,
        about="read_index",
    )
    yield Command("release", message=forwarded)
    yield from driver.run(0)
    driver.say(
        "The delayed message arrives, and the write commits. Nobody tells Ann.",
        stored(driver, S1) == {"x": "2"},
        why=NO_END,
    )
    read = yield from bob.get("x")
    driver.say(
        "Bob now reads x=2: Ann's write took effect after it timed out.",
        read.value == "2",
        why=IN_FLIGHT,
        about="read_index",
        is_key=True,
    )


def start_read(driver: Driver, client: str, name: str, *, is_local: bool = False) -> Steps[Request]:
    """Send a member a read of x, and stop when it has sent any messages for that."""
    read = yield from Client(driver, client, name).send(Range(only("x"), serializable=is_local))
    yield from driver.sync()
    return read


def acknowledge_and_fail_over(driver: Driver, pair: str, client: str = CLIENT) -> Script:
    """S1 acknowledges a write, and crashes before the others hear of the commit. S2 wins."""
    write = yield from start_write(driver, S1, pair, client)
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S1, S3)
    yield from driver.deliver(S2, S1)
    yield from acknowledge(driver, write)
    yield from driver.crash(S1)
    for message in driver.moment.beat.after.messages:
        yield Command("drop", message=message.id)
    yield from win_election(driver, S2)


def _read_locally(driver: Driver, client: str, name: str) -> Steps[str | None]:
    read = yield from start_read(driver, client, name, is_local=True)
    yield from acknowledge(driver, read)
    return driver.response(read).value
