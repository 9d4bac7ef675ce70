"""The project `read-index`: the leader reads without the log (Ongaro's thesis, §6.4).

`Safety` notices a stale read. The driver's `situation` then says what made that read difficult.
"""

from http import HTTPStatus

from learnetcd.tiny_stepper.frontends.scenarios.driver import ELECTION_MS, Driver, Script, require
from learnetcd.tiny_stepper.narration.beats.moment import Command


def read_everywhere(driver: Driver) -> Script:
    """Read at the leader, a lagging follower, a new leader, and two that have been replaced."""
    yield from driver.put("x", "1")
    yield from _read_at_the_leader(driver)
    yield from _read_at_a_lagging_follower(driver)
    old = driver.moment.leader
    yield from _read_at_a_new_leader(driver)
    yield from _read_at_an_isolated_leader(driver, old)
    yield from _read_at_the_leader(driver)
    yield from _read_with_delayed_replies(driver)


def _read_at_the_leader(driver: Driver) -> Script:
    yield from driver.elect()
    leader = driver.moment.leader
    last_index = driver.moment.states[leader].log.last_index
    start_ms = driver.now_ms

    def has_appended() -> bool:
        # Once time passes, a timer may append entries for other reasons, such as TTLs.
        entries = driver.moment.states[leader].log.entries
        commands = [entry.command for entry in entries if entry.index > last_index]
        return any(driver.now_ms == start_ms or "GET" in command for command in commands)

    first = yield from driver.send("get", "x")
    second = yield from driver.send("get", "y")
    yield from driver.run(ELECTION_MS, lambda: has_appended() or driver.response(first).status)
    require(
        not has_appended(),
        f"A quorum read at the leader, {leader}, added an entry to the log. It must add none.",
    )
    yield from driver.expect(first, HTTPStatus.OK, "Two reads overlap at the leader, and x exists")
    yield from driver.expect(
        second, HTTPStatus.NOT_FOUND, "Two reads overlap at the leader, and y does not exist"
    )


def _read_at_a_lagging_follower(driver: Driver) -> Script:
    lagging = driver.followers[0]
    yield from driver.isolate(lagging)
    yield from driver.put("x", "2")
    peer = next(name for name in driver.followers if name != lagging)
    read = yield from driver.send("get", "x")
    fact = f"A majority, {peer} and the leader itself, was reachable, so a read should succeed"
    yield from driver.expect(read, HTTPStatus.OK, fact)
    yield Command("heal")
    driver.situation = f"{lagging} is a follower that has not applied that write yet."
    yield from _read_while_entries_are_lost(driver, lagging, "A follower must serve quorum reads")


def _read_at_a_new_leader(driver: Driver) -> Script:
    yield from driver.put("x", "3")
    yield from driver.isolate(driver.moment.leader)  # before the others learn of the commit
    yield from _replace_the_leader(driver)
    new = driver.moment.leader
    driver.situation = f"{new} is a new leader, which has not yet applied an entry of its own term."
    yield from _read_while_entries_are_lost(
        driver, new, "A read must wait for a new leader's first commit, and then succeed"
    )


def _read_at_an_isolated_leader(driver: Driver, old: str) -> Script:
    yield from driver.put("x", "4")
    driver.situation = f"{old} has been replaced, and no majority has replied since the read began."
    read = yield from driver.send("get", "x", at=old)
    yield from driver.wait_for(read)
    require(
        driver.response(read).state != "waiting",
        f"{old} is cut off, so its quorum read must time out, but the client is still waiting.",
    )
    driver.situation = ""
    yield Command("heal")
    yield from driver.run(300)


def _read_with_delayed_replies(driver: Driver) -> Script:
    """The replies to one read arrive during the next, after another leader has written."""
    yield from driver.elect()
    old = driver.moment.leader
    driver.delayed_links = frozenset((peer, old) for peer in driver.followers)
    yield from driver.send("get", "x")
    yield from driver.run(200)
    driver.delayed_links |= {(old, peer) for peer in driver.followers}
    yield from _replace_the_leader(driver)
    write = yield from driver.send("put", "x", "5")
    yield from driver.expect(write, HTTPStatus.OK, "The new leader has a majority")
    driver.situation = (
        f"{old} has been replaced, and its peers last confirmed its term before the read began."
    )
    read = yield from driver.send("get", "x", at=old)
    yield from driver.run(200)
    driver.delayed_links = frozenset()
    yield from driver.run(500, lambda: driver.response(read).state != "waiting")


def _read_while_entries_are_lost(driver: Driver, name: str, rule: str) -> Script:
    read = yield from driver.send("get", "x", at=name)
    yield from driver.run(200, drops_entries=True)
    yield from driver.expect(read, HTTPStatus.OK, rule)
    driver.situation = ""


def _replace_the_leader(driver: Driver) -> Script:
    """The followers' clocks are fast, which defeats a lease. With PreVote, both must time out."""
    followers = driver.followers

    def is_replaced() -> bool:
        return driver.moment.leader in followers

    for name in followers:
        yield from driver.run(0, is_replaced)
        if not is_replaced():
            yield from driver.time_out(name)
    yield from driver.run(4 * ELECTION_MS, is_replaced)
    require(is_replaced(), "The cluster is stuck: no leader was elected.")
