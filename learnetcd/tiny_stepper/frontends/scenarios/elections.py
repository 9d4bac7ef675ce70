"""The scenarios of a cluster's first election, each of which aims at one rule.

Most edits change a run from its first step on. These scenarios start with the fault, so that the
harm follows that step closely.
"""

from collections.abc import Callable

from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.tiny_stepper.simulator.world import TICK_MS


def first_write(driver: Driver) -> Script:
    """A write waits for a leader, and is on disk once it is acknowledged."""
    first = NAMES[0]
    write = yield from driver.send("put", "x", "1", at=first)
    yield from driver.time_out(first)
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.serve(write)
    yield from driver.crash(*NAMES)


def one_member(driver: Driver) -> Script:
    """A member without peers is a majority by itself."""
    (name,) = driver.moment.states
    yield from driver.time_out(name)
    yield from driver.wait(lambda: driver.moment.leader)
    if not driver.moment.states[name].term:  # the project `pre-vote` does not ask for this case
        driver.untested.append("Not tested: a cluster of one, whose member starts no election.")
        return
    write = yield from driver.send("put", "x", "1")
    yield from driver.serve(write)
    yield from driver.crash(name)


def two_candidates(driver: Driver) -> Script:
    """A term has one leader. A second one would commit its own write in place of the first's."""
    first, _, second = NAMES
    driver.awaits_lost_write = True
    yield Command("partition", links=frozenset({frozenset((first, second))}))
    yield from driver.time_out(first)
    yield from driver.time_out(second)
    yield from _wait_a_tick(driver, until=lambda: driver.moment.beat.after.violation)
    yield from driver.send("put", "x", "1", at=first)
    yield from driver.send("put", "x", "2", at=second)
    yield from _wait_a_tick(driver)


def voter_restart(driver: Driver) -> Script:
    """A vote is on disk before it is sent, or a crash would let its member vote again."""
    first, voter, second = NAMES
    yield from driver.isolate(second)
    yield from driver.time_out(first)
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.crash(voter)
    yield from driver.isolate(first)
    yield from driver.restart(voter)
    yield from driver.time_out(second)
    yield from _wait_a_tick(driver)


def split_vote(driver: Driver) -> Script:
    """Two candidates that have split the vote do not keep timing out together."""
    first, absent, second = NAMES
    yield from driver.crash(absent)
    yield from driver.time_out(first)
    yield from driver.time_out(second)
    yield from driver.wait(lambda: driver.moment.leader, f"{NO_LEADER} after the vote was split")


def _wait_a_tick(driver: Driver, until: Callable[[], object] = lambda: False) -> Script:
    """Unlike `Driver.run`, this leaves a repair that never ends to a simpler scenario."""
    end_ms = driver.now_ms + TICK_MS
    move = Command("next", until_ms=end_ms)
    yield from driver.wait(lambda: until() or driver.now_ms >= end_ms, move=move)
