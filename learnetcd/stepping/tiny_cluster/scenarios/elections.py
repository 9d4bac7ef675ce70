"""The scenarios of a cluster's first election, each of which aims at one rule.

Most edits change a run from its first step on. These scenarios start with the fault, so that the
harm follows that step closely.
"""

from __future__ import annotations

from learnetcd.stepping.tiny_cluster.machine import NAMES
from learnetcd.stepping.tiny_cluster.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.stepping.tiny_cluster.world import TICK_MS


def first_write(driver: Driver) -> Script:
    """A write waits for a leader, and is on disk once it is acknowledged."""
    first, *_ = driver.moment.states
    write = yield from driver.send("put", "x", "1", at=first)
    yield from driver.time_out(first)
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.serve(write)
    yield from driver.crash(*driver.moment.states)


def two_candidates(driver: Driver) -> Script:
    """A term has one leader. A second one would commit its own write in place of the first's."""
    first, _, second = NAMES
    driver.delayed_links = frozenset({(first, second), (second, first)})
    driver.awaits_lost_write = True
    yield from driver.send("put", "x", "1", at=first)
    yield from driver.send("put", "x", "2", at=second)
    yield from driver.time_out(first)
    yield from driver.time_out(second)
    yield from driver.run(TICK_MS)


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
    yield from driver.run(TICK_MS)


def split_vote(driver: Driver) -> Script:
    """Two candidates that have split the vote do not keep timing out together."""
    first, absent, second = NAMES
    yield from driver.crash(absent)
    yield from driver.time_out(first)
    yield from driver.time_out(second)
    yield from driver.wait(lambda: driver.moment.leader, f"{NO_LEADER} after the vote was split")
