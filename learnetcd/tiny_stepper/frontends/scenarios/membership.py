"""The scenarios of `tiny/cluster/`."""

from collections.abc import Generator

from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    ELECTION_MS,
    Driver,
    Script,
    require,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command, etcdctl_command
from learnetcd.tiny_stepper.simulator.client import Request, Response
from learnetcd.tiny_stepper.simulator.loading.modules import peer_url


def join(driver: Driver) -> Script:
    """A fourth member counts before it runs, catches up by snapshot, and raises the quorum."""
    yield from driver.put("x", "1")
    leader = driver.moment.leader
    yield from _succeed(driver, _addition("S4", leader))
    require("S4" in driver.moment.states, "`member add` succeeded, but no roster lists S4.")
    yield from driver.wait(lambda: driver.moment.has_caught_up)
    yield Command("snapshot", leader)
    yield Command("restart", "S4")
    yield from driver.wait(lambda: driver.moment.states["S4"].store, "S4 has not caught up")
    yield from driver.settle()
    yield from _succeed(driver, etcdctl_command("member", "list", name=leader))
    listing = driver.moment.jobs[-1].output
    require("name=S4" in listing, "S4 is running, but `member list` does not name it.")
    first, second = driver.followers
    yield from driver.crash(first, second)
    write = yield from driver.send("put", "x", "2", at=leader)
    yield from driver.run(ELECTION_MS // 5)
    is_waiting = driver.response(write).state == "waiting"
    require(is_waiting, "x=2 was acknowledged with 2 of 4 copies, which is no majority.")
    yield Command("restart", first)
    yield from driver.serve(write)


def removed_leader(driver: Driver) -> Script:
    """A leader commits its own removal, and steps down. It stops once a peer knows of that."""
    yield from driver.elect()
    old = driver.moment.leader
    removal = yield from _send(driver, _removal(old, old))
    yield from driver.wait(
        lambda: old not in driver.moment.states[old].roster or driver.response(removal).text
    )
    is_listed = old in driver.moment.states[old].roster
    require(is_listed or driver.moment.leader != old, f"{old} has been removed, but still leads.")
    yield from driver.wait_for(removal)
    yield from _see_off(driver, old)
    yield from driver.put("x", "1")


def missed_removal(driver: Driver) -> Script:
    """A member that was removed while it was down campaigns in vain, until a peer tells it."""
    yield from driver.elect()
    leader, old = driver.moment.leader, driver.followers[0]
    yield from driver.crash(old)
    yield from _succeed(driver, _removal(old, leader))
    yield Command("restart", old)
    yield from driver.time_out(old)
    yield from driver.keep_leader(ELECTION_MS // 5, f"to {old}, which has been removed")
    yield from _see_off(driver, old)


def rival_changes(driver: Driver) -> Script:
    """Two members each add another at the same time. The leader drops the second change."""
    yield from driver.elect()
    requests = []
    for name, member in zip(("red", "blue"), driver.followers, strict=True):
        requests.append((yield from _send(driver, _addition(name, member))))
    for request in requests:
        yield from driver.wait_for(request)
    added = sum(driver.response(request).state == "ok" for request in requests)
    require(added == 1, f"{added} of two simultaneous changes succeeded. Expected one.")


def removal_crash(driver: Driver) -> Script:
    """Two members shrink to one, which loses power. It must remember that it is alone."""
    yield from driver.elect()
    leader = driver.moment.leader
    (other,) = driver.moment.states.keys() - {leader}
    yield from _succeed(driver, _removal(other, leader))
    yield from driver.crash(other, leader)
    yield Command("restart", leader)
    problem = f"{leader} waits for the vote of {other}, which has been removed"
    yield from driver.wait(lambda: driver.moment.leader, problem)
    yield from driver.put("x", "1")


def restore(driver: Driver) -> Script:
    """A backup undoes a mistake. A member that keeps its old disk cannot bring the mistake back."""
    yield from driver.put("x", "1")
    # The follower has yet to learn that x=1 is committed.
    command = etcdctl_command("backup", "--backup-dir=saved", name=driver.followers[0])
    backup = yield from _succeed(driver, command)
    yield from driver.put("x", "oops")
    yield from driver.settle()
    yield from driver.crash("S1", "S2", "S3")
    yield Command("restore", value=backup.value, groups=(("S1", "S2"),))
    for name in "S1", "S2", "S3":
        yield Command("restart", name)
    yield from driver.time_out("S3")
    yield from driver.run(0)
    votes = [name for name in ("S1", "S2") if driver.moment.states[name].voted_for]
    require(not votes, "A restored member has voted for S3, which has the old cluster's log.")
    yield from driver.crash("S3")
    yield from driver.get("x", "1")


def _addition(name: str, member: str) -> Command:
    return etcdctl_command("member", "add", name, peer_url(name), name=member)


def _removal(name: str, member: str) -> Command:
    return etcdctl_command("member", "remove", name, name=member)


def _send(driver: Driver, command: Command) -> Generator[Command, None, Request]:
    yield command
    return driver.moment.requests[-1]


def _succeed(driver: Driver, command: Command) -> Generator[Command, None, Response]:
    request = yield from _send(driver, command)
    yield from driver.wait_for(request)
    response = driver.response(request)
    problem = response.text or "no response"
    require(response.state == "ok", f"`{request.label}` at {request.name} failed: {problem}.")
    return response


def _see_off(driver: Driver, name: str) -> Script:
    yield from driver.run(2 * ELECTION_MS, lambda: driver.moment.states[name].has_left)
    require(driver.moment.states[name].has_left, f"{name} has been removed, but keeps running.")
