"""Scenarios that show the hard parts of v3. `learnetcd tui --scenario NAME` opens each in Data."""

from __future__ import annotations

from collections.abc import Generator

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.runs.moment import Command, v3_command
from learnetcd.tiny_stepper.scenarios.driver import Driver, Script, require
from learnetcd.tiny_stepper.simulation.client import Request

PODS = api.Keys("pods/", "pods0")
TTL_S = 5

type Outcome[Result] = Generator[Command, None, Result]


def racing_transactions(driver: Driver) -> Script:
    """Two clients update what they have both read. The loser reads again, and retries."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "nginx"))
    read = api.Range(api.only("image"))
    seen = _mod_revision((yield from _call(driver, "Alice", read)))
    yield from _call(driver, "Bob", read)
    first = yield from _send(driver, "Alice", _update("image", "caddy", seen))
    second = yield from _send(driver, "Bob", _update("image", "httpd", seen))
    require(
        (yield from _receive(driver, first)).succeeded, "Alice's transaction failed needlessly."
    )
    require(
        not (yield from _receive(driver, second)).succeeded,
        f"Both transactions succeeded, although each required image to be unchanged since "
        f"revision {seen}. Bob has overwritten Alice's update without seeing it.",
    )
    yield from _spread(driver)
    seen = _mod_revision((yield from _call(driver, "Bob", read)))
    retry = yield from _call(driver, "Bob", _update("image", "httpd", seen))
    require(retry.succeeded, "Bob's retry failed, although its condition was true.")


def stale_read(driver: Driver) -> Script:
    """A member that is cut off serves a serializable read, but no linearizable one."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "v1"))
    follower = driver.followers[0]
    yield from driver.isolate(follower)
    yield from _call(driver, "Alice", api.Put("image", "v2"))
    keys = api.only("image")
    stale = yield from _call(driver, "Bob", api.Range(keys, serializable=True), follower)
    require(_values(stale) == ["v1"], f"{follower}'s store has image=v1, but the read did not.")
    read = yield from _send(driver, "Bob", api.Range(keys), follower)
    yield from driver.wait_for(read)
    require(
        driver.response(read).state != "ok",
        f"{follower} served a linearizable read, although it was cut off.",
    )
    latest = yield from _call(driver, "Bob", api.Range(keys))
    require(_values(latest) == ["v2"], "A linearizable read missed the acknowledged image=v2.")


def silent_watcher(driver: Driver) -> Script:
    """A watcher gets neither events nor an error from a cut member, and resumes elsewhere."""
    yield from driver.elect()
    follower = driver.followers[0]
    watch = yield from _watch(driver, api.Watch(PODS), follower)
    yield from _call(driver, "Alice", api.Put("pods/a", "Pending"))
    _require_events(driver, watch, [2])
    yield from driver.isolate(follower)
    yield from _call(driver, "Alice", api.Put("pods/a", "Running"))
    yield from _call(driver, "Alice", api.Put("pods/b", "Pending"))
    _require_events(driver, watch, [2])
    watch = yield from _watch(driver, api.Watch(PODS, start_revision=3))
    _require_events(driver, watch, [3, 4])
    yield from _call(driver, "Alice", api.Put("pods/b", "Running"))
    _require_events(driver, watch, [3, 4, 5])


def compacted_watcher(driver: Driver) -> Script:
    """A compaction drops what a disconnected watcher has yet to see, so it must list again."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("pods/a", "Running"))
    follower = driver.followers[0]
    watch = yield from _watch(driver, api.Watch(PODS, start_revision=2), follower)
    _require_events(driver, watch, [2])
    yield from driver.crash(follower)
    yield from _call(driver, "Alice", api.Delete(api.only("pods/a")))
    yield from _call(driver, "Alice", api.Put("pods/b", "Pending"))
    yield from _call(driver, "Alice", api.Put("pods/b", "Running"))
    yield from _call(driver, "Alice", api.Compact(5))
    watch = yield from _watch(driver, api.Watch(PODS, start_revision=3))
    require(
        driver.response(watch).text == api.COMPACTED,
        "A watch from revision 3 was not canceled, although that revision is compacted. "
        "Bob will never learn that pods/a was deleted.",
    )
    listed = yield from _call(driver, "Bob", api.Range(PODS))
    require(_values(listed) == ["Running"], "After the compaction, only pods/b=Running exists.")
    watch = yield from _watch(driver, api.Watch(PODS, start_revision=listed.revision + 1))
    yield from _call(driver, "Alice", api.Put("pods/c", "Pending"))
    _require_events(driver, watch, [6])


def outliving_lease(driver: Driver) -> Script:
    """A new leader restarts a lease's clock, so a key outlives its TTL without any renewal."""
    yield from driver.elect()
    lease = (yield from _call(driver, "Alice", api.Grant(TTL_S))).lease
    require(lease, "The response to a grant has no lease.")
    assert lease is not None
    yield from _call(driver, "Alice", api.Put("lock", "Alice", lease.id))
    yield from driver.run(1000 * (TTL_S - 1))
    yield from driver.crash(driver.moment.leader)
    yield from driver.elect()
    yield from driver.run(2000)
    read = api.Range(api.only("lock"))
    require(
        _values((yield from _call(driver, "Bob", read))),
        "The new leader ended the lease before Alice had a whole TTL in which to renew it.",
    )
    yield from driver.run(1000 * TTL_S, lambda: not _has_lease(driver))
    yield from _spread(driver)
    require(not _values((yield from _call(driver, "Bob", read))), "The key outlived its lease.")


def _update(key: str, value: str, seen: int) -> api.Txn:
    return api.Txn([api.Compare(key, "mod_revision", "=", seen)], [api.Put(key, value)])


def _send(driver: Driver, client: str, message: object, at: str = "") -> Outcome[Request]:
    yield from driver.wait(lambda: driver.moment.lasting_leader, "no leader was elected")
    yield v3_command(message, at or driver.moment.leader, client)
    return driver.moment.requests[-1]


def _receive(driver: Driver, request: Request) -> Outcome[api.Response]:
    yield from driver.serve(request)
    response = driver.response(request)
    require(response.v3, f"`{request.label}` failed: {response.text}.")
    result: api.Response = response.v3
    return result


def _call(driver: Driver, client: str, message: object, at: str = "") -> Outcome[api.Response]:
    request = yield from _send(driver, client, message, at)
    response = yield from _receive(driver, request)
    yield from _spread(driver)
    return response


def _watch(driver: Driver, message: api.Watch, at: str = "") -> Outcome[Request]:
    request = yield from _send(driver, "Bob", message, at)
    yield from _spread(driver)
    return request


def _spread(driver: Driver) -> Script:
    """Let the members that the leader can reach apply its entries, and notify their watchers."""
    yield from driver.wait(lambda: driver.moment.has_caught_up)


def _has_lease(driver: Driver) -> bool:
    return any(
        state.keyspace.leases
        for state in driver.moment.states.values()
        if state.is_up and state.keyspace
    )


def _values(response: api.Response) -> list[str]:
    return [kv.value for result in response.results for kv in result.kvs]


def _mod_revision(response: api.Response) -> int:
    require(_values(response), "A read did not find a key that had been written.")
    return response.results[0].kvs[0].mod_revision


def _require_events(driver: Driver, watch: Request, expected: list[int]) -> None:
    notices = driver.moment.requests[watch.id - 1].notices
    found = [event.kv.mod_revision for notice in notices for event in notice.events]
    require(found == expected, f"Bob's watcher has received the revisions {found}, not {expected}.")
