"""The scenes of chapter 5."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    acknowledge,
    elect,
    have_one_log,
    is_acknowledged,
    start_write,
    terms,
    win_election,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import TIMEOUT
from learnetcd.tiny_stepper.simulator.machine import NAMES

ANN = "Ann"


@scene("Who learns of a commit first?", hides=("stores",))
def write_and_commit(driver: Driver) -> Script:
    """The leader commits an entry once a majority has it on disk. The followers find out later."""
    yield from elect(driver, S1)
    driver.say("S1 is the leader. Who learns first that a write is committed?")
    write = yield from start_write(driver, S1, "x=1")
    driver.say(
        "S1 appends a client's x=1 to its log, and sends it to both followers.",
        driver[S1].log.last_index == 2,
    )
    yield from _reach_followers(driver)
    driver.say("Both followers write x=1 to disk and acknowledge it.", have_one_log(driver))
    yield from driver.deliver(S2, S1)
    driver.say(
        "The first acknowledgment makes a majority. So far, only S1 knows that x=1 is committed.",
        _know_of_commit(driver) == [S1],
        is_key=True,
    )
    yield from driver.deliver(S3, S1)
    yield from acknowledge(driver, write)
    driver.say(
        "S1 responds to the client, before either follower knows of the commit.",
        _know_of_commit(driver) == [S1],
    )
    yield from _reach_followers(driver)
    driver.say(
        "The followers learn of the commit last, from the leader's next message.",
        _know_of_commit(driver) == [S1, S2, S3],
    )


@scene("Forwarding a write to the leader", hides=("stores",))
def forwarding(driver: Driver) -> Script:
    """A follower forwards writes to the leader, so a client can connect to any member."""
    yield from elect(driver, S1)
    driver.say("Only the leader, S1, can append to the log. What if a client writes to S3?")
    write = yield from start_write(driver, S3, "x=1")
    driver.say(
        "S3 is a follower, so it forwards the client's x=1 to the leader.",
        driver[S3].log.last_index == 1,
        is_key=True,
    )
    yield from driver.deliver(S3, S1)
    driver.say(
        "S1 appends x=1 and sends it to both followers, including S3.",
        driver[S1].log.last_index == 2,
    )
    yield from _reach_followers(driver)
    driver.say("The followers write x=1 to disk and acknowledge it.", have_one_log(driver))
    yield from driver.deliver(S2, S1)
    driver.say("A majority has x=1, so S1 commits it.", _know_of_commit(driver) == [S1])
    yield from _reach_followers(driver)
    yield from acknowledge(driver, write)
    driver.say(
        "S3 learns of the commit and responds. The client never talked to the leader.",
        _know_of_commit(driver) == [S1, S2, S3],
    )


@scene("Unknown outcome: the write succeeds", hides=("stores",))
def unknown_committed(driver: Driver) -> Script:
    """A write that gets no response may still be committed."""
    yield from elect(driver, S1)
    driver.say("The leader will crash before it responds to a write. Is that write lost?")
    write = yield from start_write(driver, S1, "x=1", ANN)
    driver.say("S1 appends Ann's x=1 and sends it to the followers.", terms(driver, S1) == [1, 1])
    yield from _reach_followers(driver)
    driver.say("S2 and S3 store x=1.", have_one_log(driver))
    yield from driver.crash(S1)
    driver.say(
        "S1 crashes before an acknowledgment arrives, so Ann gets no response.",
        not is_acknowledged(driver, write),
        is_key=True,
    )
    yield from win_election(driver, S2)
    driver.say(
        "S2 wins term 2, and appends its no-op after x=1, which is still uncommitted.",
        terms(driver, S2) == [1, 1, 2],
        not _know_of_commit(driver),
    )
    yield from driver.run(0)
    driver.say(
        "Committing the no-op also commits Ann's x=1, although she never got a response.",
        _know_of_commit(driver) == [S2, S3],
        about="advance_commit",
        is_key=True,
        labels={S1: "never responded to Ann"},
    )


@scene("Unknown outcome: the write is lost", hides=("stores",))
def unknown_lost(driver: Driver) -> Script:
    """A write that gets no response may be lost forever."""
    yield from elect(driver, S1)
    yield from driver.isolate(S1)
    yield from driver.set_timers(S2=1900, S3=1000)
    driver.say("The leader, S1, is cut off. What happens to a write that it accepts now?")
    write = yield from start_write(driver, S1, "x=1", ANN)
    driver.say("S1 appends Ann's x=1, but its copies reach nobody.", terms(driver, S1) == [1, 1])
    yield from driver.wait(lambda: driver[S3].role == "leader", "S3 was not elected")
    yield from driver.run(0)
    driver.say(
        "S2 and S3 hear nothing from S1. They elect S3, whose no-op has the same index.",
        terms(driver, S2) == terms(driver, S3) == [1, 2],
        about="count_vote",
    )
    yield from driver.wait_for(write)
    driver.say(
        "Ann's request times out. Only S1 has x=1.",
        driver.response(write) == TIMEOUT,
        [terms(driver, name) for name in NAMES] == [[1, 1], [1, 2], [1, 2]],
        is_key=True,
    )
    yield Command("heal")
    yield from driver.wait(lambda: have_one_log(driver))
    yield from driver.run(0)
    driver.say(
        "The network heals, and S1 replaces x=1 with the no-op. This time, the write is lost.",
        terms(driver, S1) == [1, 2],
        about="handle_append",
        is_key=True,
    )


def _reach_followers(driver: Driver) -> Script:
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S1, S3)


def _know_of_commit(driver: Driver) -> list[str]:
    """The members that have committed the first write, which follows the no-op."""
    return [name for name in NAMES if driver[name].commit_index > 1]
