"""The scenario `store`: what clients may expect of a cluster without faults."""

from __future__ import annotations

from http import HTTPStatus

from learnetcd.stepping.tiny_cluster.client import Request, Response
from learnetcd.stepping.tiny_cluster.scenarios.driver import ELECTION_MS, Driver, Script, require


def use_the_store(driver: Driver) -> Script:
    """Stay idle, and then swap, delete and watch a key."""
    yield from driver.put("x", "1")
    changes = [driver.moment.responses[-1]]
    yield from driver.keep_leader(
        ELECTION_MS, "without any fault. Heartbeats must prevent elections"
    )

    watch = yield from driver.send("watch", "x", at=driver.followers[0])
    create = yield from driver.send("put", "y", "7", prevExist="false")
    yield from driver.expect(create, HTTPStatus.CREATED, "y did not exist")
    yield from _try_false_conditions(driver)

    swap = yield from driver.send("put", "x", "2", prevValue="1")
    yield from driver.expect(swap, HTTPStatus.OK, "x was 1")
    changes.append(driver.response(swap))
    yield from _expect_event(driver, watch, changes[-1])

    delete = yield from driver.send("delete", "x", prevIndex=str(changes[-1].index))
    yield from driver.expect(delete, HTTPStatus.OK, "x was last modified at that index")
    changes.append(driver.response(delete))
    update = yield from driver.send("put", "x", "9", prevExist="true")
    yield from driver.expect(update, HTTPStatus.NOT_FOUND, "x was deleted")

    since = changes[0].index
    for change in changes:
        watch = yield from driver.send("watch", "x", waitIndex=str(since))
        yield from _expect_event(driver, watch, change)
        since = change.index + 1


def _try_false_conditions(driver: Driver) -> Script:
    for condition in {"prevValue": "0"}, {"prevIndex": "99"}, {"prevExist": "false"}:
        swap = yield from driver.send("put", "x", "9", **condition)
        yield from driver.expect(swap, HTTPStatus.PRECONDITION_FAILED, "The condition is false")
    delete = yield from driver.send("delete", "x", prevValue="0")
    yield from driver.expect(delete, HTTPStatus.PRECONDITION_FAILED, "The condition is false")


def _expect_event(driver: Driver, watch: Request, change: Response) -> Script:
    what = "deleted" if change.value is None else f"set to {change.value}"
    fact = f"x was {what} at index {change.index}"
    yield from driver.expect(watch, HTTPStatus.OK, fact)
    event = driver.response(watch)
    require(
        (event.value, event.index) == (change.value, change.index),
        f"{fact}, but `{watch.label}` got `{event.text}`, at index {event.index}.",
    )
