"""The scenes of chapter 4."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    S4,
    S5,
    elect,
    is_acknowledged,
    leads,
    start_with_x,
    start_write,
)
from learnetcd.tiny_stepper.simulator.client import TIMEOUT

ALL_COUNT = "A quorum is more than half of all members, including those that are down."
RESENDS = "A leader keeps sending an entry until the follower acknowledges it."
NEAREST = (
    "The leader sends to all followers at once, and commits as soon as a majority has replied."
)


@scene("A cluster of two members", size=2, hides=("stores",))
def spare(driver: Driver) -> Script:
    """A two-member cluster stops when either member fails."""
    yield from start_with_x(driver, S1)
    driver.say("Two members both have x=1. Can the cluster survive the loss of one?")
    yield from driver.crash(S2)
    driver.say(
        "S2 crashes. S1 is still the leader, and has all the data.", leads(driver, S1, term=1)
    )
    write = yield from start_write(driver, S1, "x=2")
    driver.say("A client writes x=2, and S1 stores it.", _holders(driver) == [S1], about="propose")
    yield from driver.wait_for(write)
    driver.say(
        "One of two is not a majority, so the write times out.",
        driver.response(write) == TIMEOUT,
        why=ALL_COUNT,
        is_key=True,
    )
    yield from driver.restart(S2)
    driver.say("S2 restarts.")
    yield from driver.wait(lambda: S2 in _holders(driver))
    driver.say("S1 sends x=2 again, and S2 stores it.", _holders(driver) == [S1, S2], why=RESENDS)
    yield from driver.run(0)
    driver.say(
        "Only with S2 back does x=2 commit: a cluster of two needs both members.",
        driver[S1].store == {"x": "2"},
        about="advance_commit",
    )


@scene("How many of five members may fail?", size=5, hides=("stores",))
def kill_them(driver: Driver) -> Script:
    """A five-member cluster survives two failures, but not three."""
    yield from elect(driver, S1)
    yield from driver.set_timers(S2=1700, S3=1500, S4=1000, S5=1900)
    driver.say("This cluster has five members. How many can crash before it stops?")
    yield from driver.crash(S1)
    driver.say("The leader crashes, which leaves four members.")
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.run(0)
    driver.say(
        "The others elect S4 with three of five votes.",
        leads(driver, S4, term=2),
        about="count_vote",
    )
    yield from driver.crash(S5)
    driver.say("A second member crashes, which leaves three.")
    write = yield from start_write(driver, S4, "x=1")
    yield from driver.wait(lambda: len(_holders(driver)) == 3)
    driver.say("A client writes x=1, and all three store it.", _holders(driver) == [S2, S3, S4])
    yield from driver.run(0)
    driver.say(
        "Three of five is a majority, so x=1 commits.",
        is_acknowledged(driver, write),
        about="advance_commit",
        is_key=True,
    )
    yield from driver.crash(S3)
    driver.say("A third member crashes, which leaves two.")
    write = yield from start_write(driver, S4, "x=2")
    yield from driver.run(0)
    driver.say(
        "A client writes x=2, and both remaining members store it.", _holders(driver) == [S2, S4]
    )
    yield from driver.wait_for(write)
    driver.say(
        "Two of five is not a majority, so x=2 cannot commit and times out.",
        driver.response(write) == TIMEOUT,
        why=ALL_COUNT,
        is_key=True,
    )


@scene("Which followers does the leader wait for?", size=5, hides=("stores",))
def nearest_two(driver: Driver) -> Script:
    """In a five-member cluster, the leader waits only for the two fastest followers."""
    yield from elect(driver, S1)
    driver.say("S2 and S3 are near the leader, but S4 and S5 are far. Who delays writes?")
    yield from start_write(driver, S1, "x=1")
    driver.say(
        "S1 stores x=1 and sends it to all four followers.",
        _holders(driver) == [S1],
        about="propose",
    )
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S1, S3)
    driver.say(
        "The entry reaches the two nearby followers first.", _holders(driver) == [S1, S2, S3]
    )
    yield from driver.deliver(S2, S1)
    driver.say(
        "S2's acknowledgment makes two copies, but a majority takes three.", not driver[S1].store
    )
    yield from driver.deliver(S3, S1)
    driver.say(
        "S3's acknowledgment commits x=1 before the entry has even reached S4 and S5.",
        driver[S1].store == {"x": "1"},
        _holders(driver) == [S1, S2, S3],
        why=NEAREST,
        about="advance_commit",
        is_key=True,
    )


@scene("A cluster in two data centers", size=5, hides=("stores",))
def two_rooms(driver: Driver) -> Script:
    """A cluster in two data centers stops if the larger one fails."""
    yield from start_with_x(driver, S4)
    driver.say("S1, S2 and S3 share a data center. S4 and S5 are in another.")
    yield from driver.crash(S1, S2, S3)
    driver.say("The larger data center goes offline.")
    write = yield from start_write(driver, S4, "x=2")
    yield from driver.run(0)
    driver.say("A client writes x=2, and S4 and S5 store it.", _holders(driver) == [S4, S5])
    yield from driver.wait_for(write)
    driver.say(
        "Two of five is not a majority, so x=2 cannot commit and times out.",
        driver.response(write) == TIMEOUT,
        why=ALL_COUNT,
        is_key=True,
    )


def _holders(driver: Driver) -> list[str]:
    """The members that have the leader's last entry on disk."""
    entry = driver[driver.moment.leader].log.entries[-1]
    return [name for name, state in driver.moment.states.items() if state.durable.holds(entry)]
