"""The parts of the project `ttl`. Each starts a new cluster, so that it is quick to replay."""

from collections.abc import Generator
from http import HTTPStatus

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script, require
from learnetcd.tiny_stepper.narration.beats.moment import Command

MARGIN_MS = 300
"""A key must still exist this long before its TTL ends."""
GRACE_MS = 1500
"""It must be gone this long afterward. The project asks for one second."""
DELAY_MS = 800
"""How long a write stays uncommitted. Any longer, and the followers would start an election."""


def expiry(driver: Driver) -> Script:
    """A key expires on time and on every member, and its watcher is notified."""
    yield from driver.put("x", "1")
    end_ms = yield from _create(driver, "web", ttl_s=2)
    yield from _create(driver, "db", ttl_s=2)
    delete = yield from driver.send("delete", "db")
    yield from driver.expect(delete, HTTPStatus.OK, "db's TTL has not ended")
    yield from _expect_kept(driver, "web", end_ms - MARGIN_MS, "web's TTL of 2 s has not ended")
    watch = yield from driver.send("watch", "web", at=driver.followers[0])
    yield from _expect_gone(driver, "web", end_ms, "web's TTL ended over a second ago")
    yield from driver.expect(watch, HTTPStatus.OK, "web's expiry is a change")
    event = driver.response(watch)
    require(event.value is None, f"web has expired, but its watcher got `{event.text}`.")
    yield from _read_everywhere(driver, "x", HTTPStatus.OK, "x has no TTL")
    invalid = yield from driver.send("put", "web", "1", ttl="soon")
    yield from driver.expect(invalid, HTTPStatus.BAD_REQUEST, "A TTL must be a number")


def renewal(driver: Driver) -> Script:
    """A write replaces the TTL, even if it commits late. A read or a failed write does not."""
    end_ms = yield from _create(driver, "web", ttl_s=2)
    yield from driver.run(end_ms - MARGIN_MS - driver.now_ms)
    end_ms = driver.now_ms + 2000
    renew = yield from driver.send("put", "web", "1", ttl="2")
    yield from driver.expect(renew, HTTPStatus.OK, "web's TTL has not ended")
    yield from _expect_kept(driver, "web", end_ms - MARGIN_MS, "A second write renewed web's TTL")
    yield from driver.get("web", "1")
    swap = yield from driver.send("put", "web", "2", ttl="60", prevValue="0")
    yield from driver.expect(swap, HTTPStatus.PRECONDITION_FAILED, "The condition is false")
    fact = "web's second TTL has ended, and neither a quorum read nor a failed swap changes it"
    yield from _expect_gone(driver, "web", end_ms, fact)

    end_ms = yield from _create(driver, "db", ttl_s=1)
    yield from driver.run(end_ms - 100 - driver.now_ms)
    rewrite = yield from driver.send("put", "db", "2")
    yield from driver.run(DELAY_MS, drops_entries=True)
    yield from driver.wait_for(rewrite)
    if driver.response(rewrite).state == "ok":  # with shorter timeouts, an election may lose it
        fact = "db=2 has no TTL, and was committed just after the TTL of db=1 ended"
        yield from _expect_kept(driver, "db", driver.now_ms + GRACE_MS, fact)
    else:
        driver.untested.append(
            "Not tested: a write that commits just after its key's TTL ends, because it failed."
        )


def failover(driver: Driver) -> Script:
    """A new leader expires the keys that the old one has written."""
    yield from _create(driver, "db", ttl_s=1)
    yield from driver.run(1000 - MARGIN_MS)
    end_ms = yield from _create(driver, "web", ttl_s=3)
    old = driver.moment.leader
    yield from driver.crash(old)
    yield from _expect_expiry_after(driver, "a change of leader", end_ms)
    fact = "db's TTL ended while there was no leader, so the new one must delete it"
    yield from _read_everywhere(driver, "db", HTTPStatus.NOT_FOUND, fact)
    yield from driver.restart(old)
    yield from driver.run(500)
    yield from _read_everywhere(
        driver, "web", HTTPStatus.NOT_FOUND, "web expired before the restart"
    )


def snapshot(driver: Driver) -> Script:
    """A TTL survives in a snapshot."""
    end_ms = yield from _create(driver, "web", ttl_s=3)
    yield from driver.put("x", "1")
    yield from driver.run(200)
    yield from driver.power_cycle()
    yield from _expect_expiry_after(driver, "a restart from a snapshot", end_ms)


def _create(driver: Driver, key: str, ttl_s: int) -> Generator[Command, None, int]:
    """Write a new key, and return the time at which its TTL ends."""
    yield from driver.elect()
    end_ms = driver.now_ms + 1000 * ttl_s
    put = yield from driver.send("put", key, "1", ttl=str(ttl_s))
    yield from driver.expect(put, HTTPStatus.CREATED, "A write may have a TTL")
    return end_ms


def _expect_expiry_after(driver: Driver, fault: str, end_ms: int) -> Script:
    yield from driver.put("y", "1")  # this also commits the entries of earlier terms
    restarted_end_ms = driver.now_ms + 3000  # a new leader may start the TTL again
    yield from driver.run(200)
    if driver.now_ms < end_ms - MARGIN_MS:
        yield from _expect_kept(
            driver, "web", end_ms - MARGIN_MS, f"{fault.capitalize()} must not shorten a TTL"
        )
    else:
        driver.untested.append(
            f"Not tested: whether {fault} shortens a TTL, because the election outlasted it."
        )
    yield from _expect_gone(
        driver, "web", restarted_end_ms, f"web's whole TTL has passed since {fault}"
    )


def _expect_kept(driver: Driver, key: str, until_ms: int, fact: str) -> Script:
    """Stop early if the leader drops the key, so that the run ends near the mistake."""
    leader = driver.moment.leader

    def is_missing() -> bool:
        return key not in driver.moment.states[leader].store

    yield from driver.run(until_ms - driver.now_ms, is_missing)
    read = yield from driver.read_locally(key, leader)
    yield from driver.expect(read, HTTPStatus.OK, fact)
    yield from driver.run(until_ms - driver.now_ms)  # the simulator cannot see into every store
    yield from _read_everywhere(driver, key, HTTPStatus.OK, fact)


def _expect_gone(driver: Driver, key: str, end_ms: int, fact: str) -> Script:
    yield from driver.run(end_ms + GRACE_MS - driver.now_ms)
    yield from _read_everywhere(driver, key, HTTPStatus.NOT_FOUND, fact)


def _read_everywhere(driver: Driver, key: str, status: HTTPStatus, fact: str) -> Script:
    for name, state in driver.moment.states.items():
        if state.is_up:
            read = yield from driver.read_locally(key, name)
            yield from driver.expect(read, status, fact)
