"""The scenarios `store` and `forward`: what clients may expect of a healthy cluster."""

from http import HTTPStatus

from learnetcd.tiny_stepper.frontends.scenarios.driver import ELECTION_MS, Driver, Script, require
from learnetcd.tiny_stepper.simulator.client import Request, Response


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


def forward(driver: Driver) -> Script:
    """A follower serves writes, and each client gets the response to its own request."""
    yield from driver.elect()
    follower = driver.followers[0]
    at_leader = yield from driver.send("put", "x", "1")
    at_follower = yield from driver.send("put", "y", "2", at=follower)
    for write in at_leader, at_follower:
        yield from _expect_own_response(driver, write, "those of other members")
    yield from driver.crash(follower)
    yield from driver.restart(follower)  # it will apply both writes again
    write = yield from driver.send("put", "z", "3", at=follower)
    yield from _expect_own_response(driver, write, "those before a restart")


def _expect_own_response(driver: Driver, write: Request, other_ids: str) -> Script:
    yield from driver.serve(write)
    response = driver.response(write)
    require(
        response.state != "ok" or response.value == write.value,
        f"`{write.label}` at {write.name} got the response to another write, with the value "
        f"{response.value}. A request's ID must differ from {other_ids}.",
    )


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
