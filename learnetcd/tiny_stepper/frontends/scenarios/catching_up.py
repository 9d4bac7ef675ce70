"""The scenarios in which a member falls behind, and must end up with the leader's store."""

from http import HTTPStatus

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script, require
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.world import TICK_MS


def missed_write(driver: Driver) -> Script:
    """A new leader finds out where a follower's log ends, and sends it the rest."""
    yield from driver.elect()
    successor, lagging = driver.followers
    yield from driver.crash(lagging)
    yield from driver.put("x", "1")
    yield from driver.elect()  # meanwhile, the successor applies the write
    yield from driver.crash(driver.moment.leader)
    yield from driver.restart(lagging)
    yield from driver.time_out(successor)
    write = yield from driver.send("put", "y", "2")
    yield from catch_up(driver, lagging)
    yield from driver.serve(write)
    read = yield from driver.read_locally("x", lagging)
    yield from driver.expect(read, HTTPStatus.OK, f"{lagging} has caught up")


def lost_ack(driver: Driver) -> Script:
    """A follower replies to entries that it has already committed, so that the leader moves on."""
    yield from driver.elect()
    lagging = driver.followers[-1]
    yield from driver.isolate(lagging)
    yield from driver.put("x", "1")
    yield Command("heal")
    yield from driver.wait(
        lambda: driver.moment.states[lagging].commit_index == driver.highest_commit_index
    )
    yield from driver.isolate(lagging)  # before its acknowledgment arrives
    yield from driver.put("y", "2")
    yield Command("heal")
    yield from catch_up(driver, lagging)


def conflict(driver: Driver) -> Script:
    """A deposed leader's write is neither acknowledged nor applied, but overwritten."""
    yield from driver.elect()
    old = driver.moment.leader
    successor, _ = driver.followers
    yield from driver.isolate(old)
    write = yield from driver.send("put", "x", "1", at=old)
    yield from driver.time_out(successor)
    yield from driver.put("y", "2")
    require(
        driver.response(write).state != "ok",
        f"The acknowledged write x=1 is lost: only {old} has it, and {driver.moment.leader} "
        "has committed another entry in its place.",
    )
    # The next leader starts at the end of its own log, and has to go back past the conflict.
    yield from driver.crash(driver.moment.leader)
    yield Command("heal")
    yield from driver.put("z", "3")
    yield from catch_up(driver, old)
    read = yield from driver.read_locally("x", old)
    yield from driver.expect(read, HTTPStatus.NOT_FOUND, "x=1 was never committed")


def missed_delete(driver: Driver) -> Script:
    """The leader's snapshot replaces a follower's keys, and the history that its watches use."""
    yield from driver.put("x", "1")
    lagging = driver.followers[-1]
    yield from catch_up(driver, lagging)
    yield from driver.isolate(lagging)  # after a crash, it would have no old state to replace
    delete = yield from driver.send("delete", "x")
    yield from driver.expect(delete, HTTPStatus.OK, "x exists")
    yield from driver.put("y", "2")
    yield from driver.put("z", "3")  # these two entries follow the snapshot
    yield Command("heal")
    yield from catch_up(driver, lagging)
    read = yield from driver.read_locally("x", lagging)
    yield from driver.expect(read, HTTPStatus.NOT_FOUND, "x was deleted")

    index = driver.response(delete).index
    watch = yield from driver.send("watch", "x", at=lagging, waitIndex=str(index))
    yield from driver.run(5 * TICK_MS, lambda: driver.response(watch).state != "waiting")
    event = driver.response(watch)
    require(
        event.state == "failed" or (event.state, event.index) == ("ok", index),
        f"A watch at {lagging} missed the delete of x at index {index}. It must get that event, "
        "or an error if the history no longer has it.",
    )


def catch_up(driver: Driver, name: str) -> Script:
    """Wait until a member has applied all that any member has committed."""
    target = driver.highest_commit_index

    def has_caught_up() -> bool:
        return driver.moment.states[name].applied_index >= target

    yield from driver.wait(has_caught_up)
    require(
        has_caught_up(),
        f"The cluster is stuck: {name} does not catch up with the committed entry {target}."
        + _describe_false_ack(driver, name),
    )


def _describe_false_ack(driver: Driver, name: str) -> str:
    """Explain the stall if a follower has committed and acknowledged more than its log holds."""
    states = driver.moment.states
    leader = states.get(driver.moment.leader)
    match = (leader.match_index or {}).get(name, 0) if leader else 0
    if min(match, states[name].commit_index) <= states[name].log.last_index:
        return ""
    return " Its commit index is past the end of its log, so it acknowledges entries that it lacks."
