"""Test `Reads.read_index` in whole members, with scenes whose captions hold for any code."""

from pathlib import Path

from learnetcd.tiny.v3.api import Put
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, ScenarioFailedError, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client
from learnetcd.tiny_stepper.frontends.scenarios.scenes.reads import (
    FIRST_WRITE,
    acknowledge_and_fail_over,
    start_read,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    elect,
    start_store,
    win_election,
)
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.view_model.pictures import REQUESTS
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.grading.methods.mistake import Mistake
from learnetcd_lessons.grading.methods.scenes import fail, film_mistake

PATIENCE_MS = 700
"""Long enough for a question to be asked again."""
METHOD = "read_index"

COVERS_ALL = "The read index must cover every acknowledged write."
RETURNS = "`read_index` must return once a quorum, which includes the leader, has confirmed it."
UNCONFIRMED = (
    "S1 had been replaced, and no majority could have confirmed it since the read began. Without "
    "that confirmation, a leader must not return an index."
)
GIVES_UP = (
    "The read was still waiting when S1 learned of the new term, which ends `peers.ask` without "
    "enough replies. S1's own commit index does not cover x=2 then, so it must ask the new leader."
)
OLD_REPLY = (
    "The only confirmation that reached S1 was sent for Bob's first read, before S2 was elected. "
    "Give each question a new ID, so that a late reply cannot pass for a new one."
)
TOO_EARLY = (
    "S2 has x=2 in its log, but had not committed an entry of its own term, so its commit index "
    "did not cover that write yet."
)
NO_LONGER_LEADS = (
    "S2 became a follower while the read waited, and a follower's commit index may lag. Peers "
    "confirm only the term, so test your role again after every wait."
)


def find_mistake(_exercise: Method, path: Path) -> Mistake | None:
    """Test the `v3/reads.py` at this path. Only the filmed run may print."""
    sources = read_sources(path.parent.parent, v3=True)
    tests = _majority_is_up, _deposed, _new_leader, _late_reply, _brief_leader, _two_of_five, _alone
    for test in tests:
        with muted():
            verdict = Trial.unwatched(test, sources).finish()
        if verdict.outcome != "passed":  # only now is it worth drawing
            return film_mistake(test, sources)
    return None


@scene("Reads with one member down", v3=True, hides=("stores",))
def _majority_is_up(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    yield from driver.crash(S3)
    driver.say("S3 is down, but S1 and S2 are a majority.")
    log = driver[S1].log
    for name in S1, S2:
        yield from _read(driver, name, "1", COVERS_ALL)
    if driver[S1].log != log:
        raise ScenarioFailedError("The reads have added to the log. ReadIndex writes nothing.")


@scene("A read at a deposed leader", v3=True, picture=REQUESTS)
def _deposed(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    driver.say("S1 leads, and every member has x=1.")
    yield from _replace_s1(driver)
    read = yield from _read_in_vain(driver, S1, UNCONFIRMED)
    # A heartbeat would bring the missing write with it, and hide a wrong index.
    yield Command("hold", S2, subject=S1)
    yield Command("heal")
    yield from driver.run(PATIENCE_MS, lambda: driver[S1].role != "leader")
    yield from driver.run(0)
    _forbid_stale(driver, read, "2", GIVES_UP)
    yield Command("release", S2, subject=S1)
    yield from _finish(driver, read, "2", GIVES_UP)


@scene("A read at a new leader", v3=True, picture=REQUESTS)
def _new_leader(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    driver.say("S1 leads, and every member has x=1.")
    yield from acknowledge_and_fail_over(driver, "x=2", "Ann")
    yield Command("hold", message=(no_op := driver.moment.oldest_message(S2, S3)))
    driver.say("S1 acknowledges x=2, and crashes. S2 wins, but its no-op is slow to reach S3.")
    read = yield from _read_in_vain(driver, S2, TOO_EARLY)
    yield Command("release", message=no_op)
    yield from _finish(driver, read, "2", TOO_EARLY)


@scene("A confirmation that arrives late", v3=True, picture=REQUESTS)
def _late_reply(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    driver.say("S1 leads, and every member has x=1.")
    yield Command("hold", S3, subject=S1)
    yield from _read(driver, S1, "1", COVERS_ALL)
    yield from _replace_s1(driver)
    read = yield from _read_in_vain(driver, S1, UNCONFIRMED)
    yield Command("hold", S2, subject=S1)
    yield Command("heal")
    if driver.moment.oldest_message(S3, S1):
        yield from driver.deliver(S3, S1)
    yield from driver.run(0)
    _forbid_stale(driver, read, "2", OLD_REPLY)


@scene("A leader that is deposed before its first commit", v3=True, picture=REQUESTS)
def _brief_leader(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    yield from win_election(driver, S2)
    for sender, receiver in (S2, S1), (S2, S3), (S3, S2):
        yield Command("hold", sender, subject=receiver)
    driver.say("x is 1. S2 wins an election, but its messages are then held.", about="count_vote")
    yield from elect(driver, S3)
    yield from Client(driver, "Ann", S3).call(Put("x", "2"))
    driver.say("The others elect S3. Ann writes x=2 there, and gets her OK.")
    read = yield from _read_in_vain(driver, S2, UNCONFIRMED.replace(S1, S2))
    commit_index = driver[S2].commit_index
    while driver[S2].commit_index == commit_index:
        yield from driver.deliver(S3, S2)
    driver.say("S2 follows S3, and commits its no-op. The entry with x=2 is still on its way.")
    yield Command("release", S2, subject=S1)
    yield from driver.run(0)
    _forbid_stale(driver, read, "2", NO_LONGER_LEADS)
    for sender, receiver in (S2, S3), (S3, S2):
        yield Command("release", sender, subject=receiver)
    yield from _finish(driver, read, "2", NO_LONGER_LEADS)


@scene("A deposed leader with one follower", v3=True, picture=REQUESTS, size=5)
def _two_of_five(driver: Driver) -> Script:
    yield from start_store(driver, FIRST_WRITE)
    driver.say("S1 leads five members, which all have x=1.")
    yield from _replace_s1(driver, "S5")
    yield from _read_in_vain(driver, S1, f"Only S5 is on S1's side. {UNCONFIRMED}")


@scene("A read in a cluster of one", v3=True, picture=REQUESTS, size=1)
def _alone(driver: Driver) -> Script:
    yield from driver.elect()
    yield from Client(driver, "Ann").call(FIRST_WRITE)
    driver.say("S1 is the only member, so it is a majority by itself.")
    yield from _read(driver, S1, "1", COVERS_ALL)


def _replace_s1(driver: Driver, *its_followers: str) -> Script:
    yield Command("partition", groups=((S1, *its_followers),))
    yield from elect(driver, S2)
    driver.say("A partition cuts S1 off from the majority, which elects S2.", about="count_vote")
    yield from Client(driver, "Ann", S2).call(Put("x", "2"))
    driver.say("Ann writes x=2 at S2, and gets her OK.")


def _read(driver: Driver, name: str, expected: str, why: str) -> Script:
    yield from _finish(driver, (yield from _start(driver, name)), expected, why)


def _start(driver: Driver, name: str) -> Steps[Request]:
    driver.awaits_lost_write = True  # so that a stale read gets a caption before the run ends
    return start_read(driver, "Bob", name)


def _read_in_vain(driver: Driver, name: str, why: str) -> Steps[Request]:
    """Send a read that cannot have a correct response yet."""
    read = yield from _start(driver, name)
    yield from driver.run(0)
    _forbid_stale(driver, read, "2", why)
    driver.say(f"Bob asks {name} for x, and waits.", about=METHOD)
    return read


def _finish(driver: Driver, read: Request, expected: str, why: str) -> Script:
    """Wait for a read whose member can reach a majority."""
    yield from driver.run(PATIENCE_MS, lambda: driver.response(read).state != "waiting")
    _forbid_stale(driver, read, expected, why)
    if driver.response(read).state != "ok":
        caption = (
            f"Bob's read at {read.name} gets no value, although a majority is there to answer."
        )
        fail(driver, caption, RETURNS, METHOD)
    driver.say(f"Bob reads x={expected} from {read.name}.", about=METHOD)


def _forbid_stale(driver: Driver, read: Request, expected: str, why: str) -> None:
    response = driver.response(read)
    if response.state == "ok" and response.value != expected:
        found = f"the stale x={response.value}" if response.value else "no x"
        caption = f"Bob reads {found} from {read.name}, after x={expected} was acknowledged."
        fail(driver, caption, why, METHOD)
