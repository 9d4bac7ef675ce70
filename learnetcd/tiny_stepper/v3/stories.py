"""Scenarios that show the hard parts of v3. `learnetcd tui --scenario NAME` opens each in Data."""

from __future__ import annotations

from collections.abc import Generator

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.runs.moment import Command, v3_command
from learnetcd.tiny_stepper.scenarios.driver import ELECTION_MS, NO_LEADER, Driver, Script, require
from learnetcd.tiny_stepper.simulation.client import Request

PODS = api.Keys("pods/", "pods0")
READ_IMAGE = api.Range(api.only("image"))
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


def deposed_read(driver: Driver) -> Script:
    """A leader that has been replaced gets no confirmation, so its read waits."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "v1"))
    old = driver.moment.leader
    yield from driver.isolate(old)
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "v2"))
    driver.situation = f"{old} had been replaced as the leader before this read began."
    read = yield from _send(driver, "Bob", READ_IMAGE, old)
    yield from driver.run(ELECTION_MS, lambda: driver.moment.states[old].role != "leader")
    yield from driver.run(200)
    yield Command("heal")
    yield from driver.wait_for(read)
    yield from _spread(driver)


def early_read(driver: Driver) -> Script:
    """A new leader does not know what is committed, so its read waits for its no-op."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "v1"))
    yield from _receive(driver, (yield from _send(driver, "Alice", api.Put("image", "v2"))))
    yield from driver.isolate(driver.moment.leader)  # before the others learn of the commit
    yield from driver.wait(lambda: driver.moment.lasting_leader, NO_LEADER)
    leader = driver.moment.leader
    follower = next(name for name in driver.moment.side_of(leader) if name != leader)
    driver.delayed_links = frozenset({(follower, leader)})
    yield from driver.run(0)
    for acknowledgment in driver.moment.beat.after.messages:
        yield Command("drop", message=acknowledgment.id)
    driver.delayed_links = frozenset()
    driver.situation = f"{leader} had just been elected, and had not committed its no-op."
    first = yield from _send(driver, "Bob", READ_IMAGE)
    second = yield from _send(driver, "Alice", READ_IMAGE, follower)
    yield from _receive(driver, first)
    yield from _receive(driver, second)
    yield from _spread(driver)


def lagging_read(driver: Driver) -> Script:
    """A follower's second read needs a later round than its first, and the entries up to there."""
    yield from driver.elect()
    yield from _call(driver, "Alice", api.Put("image", "v1"))
    follower = driver.followers[0]
    driver.delayed_links = frozenset({(driver.moment.leader, follower)})
    first = yield from _send(driver, "Bob", READ_IMAGE, follower)
    yield from driver.run(0)  # the first read index is now on its way
    yield from driver.wait_for((yield from _send(driver, "Alice", api.Put("image", "v2"))))
    second = yield from _send(driver, "Alice", READ_IMAGE, follower)
    driver.situation = f"{follower} had not applied that write, which ended before this read began."
    driver.delayed_links = frozenset()
    yield from driver.run(0, drops_entries=True)
    yield from _receive(driver, first)
    yield from _receive(driver, second)
    yield from _spread(driver)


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
    yield from _lock(driver)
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


def forwarded_renewal(driver: Driver) -> Script:
    """A follower forwards a renewal to the leader, which restarts the lease's clock."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    yield from driver.run(2000)
    renewal = yield from _send(driver, "Alice", api.Renew(lease), driver.followers[0])
    yield from _await_expiry(driver, renewal)


def deposed_renewal(driver: Driver) -> Script:
    """A leader that has been replaced gets no confirmation, so its successor gets the renewal."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    old = driver.moment.leader
    yield from driver.isolate(old)
    yield from driver.elect()
    yield from driver.run(500)
    yield Command("heal")
    driver.delayed_links = frozenset({(driver.moment.leader, old)})
    renewal = yield from _send(driver, "Alice", api.Renew(lease), old)
    yield from driver.run(100)  # it learns of the new term, but not yet who leads
    driver.delayed_links = frozenset()
    yield from _await_expiry(driver, renewal)


def late_renewal(driver: Driver) -> Script:
    """A renewal at the last moment saves a lease, even if the leader's confirmation is slow."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    leader = driver.moment.leader
    for name in leader, driver.followers[0]:
        yield from driver.run(1000 * TTL_S - 200)
        driver.delayed_links = frozenset((leader, peer) for peer in driver.followers)
        renewal = yield from _send(driver, "Alice", api.Renew(lease), name)
        yield from driver.run(400)
        driver.delayed_links = frozenset()
        yield from driver.serve(renewal)
        require(
            driver.response(renewal).text != api.LEASE_NOT_FOUND,
            f"Alice's renewal reached {leader} in time, but her lease ended while it waited there.",
        )
        yield from _receive_ttl(driver, renewal)
        yield from _spread(driver)


def overdue_renewal(driver: Driver) -> Script:
    """A renewal fails once the lease's revocation is in the log, even before that is committed."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    leader = driver.moment.leader
    last = driver.moment.states[leader].log.last_index
    yield from driver.run(2000 * TTL_S, lambda: driver.moment.states[leader].log.last_index > last)
    renewal = yield from _send(driver, "Alice", api.Renew(lease))
    yield from driver.run(0, drops_entries=True)
    yield from driver.serve(renewal)
    if driver.response(renewal).state == "ok":
        yield from _await_expiry(driver, renewal)
    yield from _spread(driver)


def _lock(driver: Driver) -> Outcome[int]:
    """Let Alice put a key under a new lease, and return its ID."""
    lease = (yield from _call(driver, "Alice", api.Grant(TTL_S))).lease
    require(lease, "The response to a grant has no lease.")
    assert lease is not None
    yield from _call(driver, "Alice", api.Put("lock", "Alice", lease.id))
    return lease.id


def _receive_ttl(driver: Driver, renewal: Request) -> Script:
    lease = (yield from _receive(driver, renewal)).lease
    ttl = lease and lease.ttl
    require(ttl == TTL_S, f"Alice's renewal gets a TTL of {ttl}, although her lease's is {TTL_S}.")


def _await_expiry(driver: Driver, renewal: Request) -> Script:
    """A renewal must succeed. Its lease must then last for one more TTL, and end."""
    yield from _receive_ttl(driver, renewal)
    yield from driver.run(2000 * TTL_S, lambda: not _has_lease(driver))
    require(not _has_lease(driver), f"Alice's lease still exists {2 * TTL_S} s after its renewal.")
    lasted_s = (driver.now_ms - renewal.sent_ms) / 1000
    require(
        lasted_s >= TTL_S,
        f"Alice's lease has ended {lasted_s:.1f} s after her renewal, although {renewal.name} "
        f"promised her {TTL_S} s.",
    )
    yield from _spread(driver)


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
