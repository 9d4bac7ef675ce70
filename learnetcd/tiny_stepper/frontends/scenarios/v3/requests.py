"""Stories of v3's reads, writes and leases. `learnetcd tui --scenario NAME` opens each in Data."""

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    ELECTION_MS,
    NO_LEADER,
    Driver,
    Script,
    require,
)
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps, call, receive, send, spread
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import Request

READ_IMAGE = api.Range(api.only("image"))
TTL_S = 3


def racing_transactions(driver: Driver) -> Script:
    """Two clients update what they have both read. The loser reads again, and retries."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "nginx"))
    seen = 2
    for client in "Alice", "Bob":
        yield from call(driver, client, READ_IMAGE, keys="image=nginx", mod_revision=seen)
    first = yield from send(driver, "Alice", _update("image", "caddy", seen))
    second = yield from send(driver, "Bob", _update("image", "httpd", seen))
    require((yield from receive(driver, first)).succeeded, "Alice's transaction failed needlessly.")
    require(
        not (yield from receive(driver, second)).succeeded,
        f"Both transactions succeeded, although each required image to be unchanged since "
        f"revision {seen}. Bob has overwritten Alice's update without seeing it.",
    )
    yield from spread(driver)
    yield from call(driver, "Bob", READ_IMAGE, keys="image=caddy", mod_revision=3)
    retry = yield from call(driver, "Bob", _update("image", "httpd", 3))
    require(retry.succeeded, "Bob's retry failed, although its condition was true.")


def stale_read(driver: Driver) -> Script:
    """A member that is cut off serves a serializable read, but no linearizable one."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "v1"))
    follower = driver.followers[0]
    yield from driver.isolate(follower)
    yield from call(driver, "Alice", api.Put("image", "v2"))
    keys = api.only("image")
    yield from call(driver, "Bob", api.Range(keys, serializable=True), follower, keys="image=v1")
    read = yield from send(driver, "Bob", api.Range(keys), follower)
    yield from driver.wait_for(read)
    require(
        driver.response(read).state != "ok",
        f"{follower} served a linearizable read, although it was cut off.",
    )
    yield from call(driver, "Bob", READ_IMAGE, keys="image=v2")


def deposed_read(driver: Driver) -> Script:
    """A leader that has been replaced gets no confirmation, so its read waits."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "v1"))
    old = driver.moment.leader
    yield from driver.isolate(old)
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "v2"))
    driver.situation = f"{old} had been replaced as the leader before this read began."
    read = yield from send(driver, "Bob", READ_IMAGE, old)
    yield from driver.run(ELECTION_MS, lambda: driver.moment.states[old].role != "leader")
    yield from driver.run(200)
    yield Command("heal")
    yield from driver.wait_for(read)
    yield from spread(driver)


def early_read(driver: Driver) -> Script:
    """A new leader does not know what is committed, so its read waits for its no-op."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "v1"))
    yield from receive(driver, (yield from send(driver, "Alice", api.Put("image", "v2"))))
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
    first = yield from send(driver, "Bob", READ_IMAGE)
    second = yield from send(driver, "Alice", READ_IMAGE, follower)
    yield from receive(driver, first)
    yield from receive(driver, second)
    yield from spread(driver)


def lagging_read(driver: Driver) -> Script:
    """A follower's second read needs a later round than its first, and the entries up to there."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Put("image", "v1"))
    follower = driver.followers[0]
    driver.delayed_links = frozenset({(driver.moment.leader, follower)})
    first = yield from send(driver, "Bob", READ_IMAGE, follower)
    yield from driver.run(0)  # the first read index is now on its way
    yield from driver.wait_for((yield from send(driver, "Alice", api.Put("image", "v2"))))
    second = yield from send(driver, "Alice", READ_IMAGE, follower)
    third = yield from send(driver, "Eve", api.Txn(success=[READ_IMAGE]), follower)
    driver.situation = f"{follower} had not applied that write, which ended before this read began."
    driver.delayed_links = frozenset()
    yield from driver.run(0, drops_entries=True)
    yield from receive(driver, first)
    yield from receive(driver, second)
    require(
        (yield from receive(driver, third)).revision == 3,
        "Eve's read-only transaction misses image=v2, which was acknowledged before it began.",
    )
    yield from spread(driver)


def retried_put(driver: Driver) -> Script:
    """A follower hears nothing of a put that is committed. To propose it again would repeat it."""
    yield from driver.elect()
    follower = driver.followers[0]
    driver.delayed_links = frozenset((peer, follower) for peer in driver.moment.states)
    put = yield from send(driver, "Alice", api.Put("image", "v1"), follower)
    yield from driver.run(1200)
    driver.delayed_links = frozenset()
    yield from driver.wait_for(put)
    yield from spread(driver)
    why = f"Alice has sent one put, to {follower}. Each put that is applied adds a version."
    yield from call(driver, "Bob", READ_IMAGE, keys="image=v1", version=1, why=why)


def batched_puts(driver: Driver) -> Script:
    """Puts that arrive together share an entry, and each client gets its own response."""
    yield from driver.elect()
    leader, follower = driver.moment.leader, driver.followers[0]
    puts = []
    for client, name in ("Alice", follower), ("Bob", follower), ("Eve", follower), ("Dan", leader):
        puts.append((yield from send(driver, client, api.Put(client.lower(), "1"), name)))
    revisions = []
    for put in puts:
        revisions.append((yield from receive(driver, put)).revision)
    require(
        sorted(revisions) == [2, 3, 4, 5],
        f"The four clients' puts get the revisions {revisions}, but each should get one of 2 to 5.",
    )
    create = api.Txn([api.Compare("lock", "version", ">", 0)], [], [api.Put("lock", "Alice")])
    yield from call(driver, "Alice", create, follower)
    why = f"{follower} has told Alice that her transaction, which puts that key, is done."
    yield from call(driver, "Bob", api.Range(api.only("lock")), keys="lock=Alice", why=why)


def lost_requests(driver: Driver) -> Script:
    """A lost question is asked again, and a lost put does not block the next."""
    yield from driver.elect()
    follower = driver.followers[0]
    read = yield from _send_and_lose(driver, READ_IMAGE, follower)
    yield from receive(driver, read)
    yield from _send_and_lose(driver, api.Put("image", "v1"), follower)
    yield from call(driver, "Alice", api.Put("image", "v2"), follower)


def lost_leader(driver: Driver) -> Script:
    """A read, a renewal and a put wait at a follower until there is a new leader."""
    yield from driver.elect()
    yield from call(driver, "Eve", api.Grant(60, id=1))
    follower = driver.followers[0]
    yield from driver.crash(driver.moment.leader)
    yield v3_command(READ_IMAGE, follower, "Bob")
    yield v3_command(api.Renew(1), follower, "Eve")
    read, renewal = driver.moment.requests[-2:]
    yield from driver.time_out(follower)
    yield v3_command(api.Put("image", "v1"), follower, "Alice")
    yield from receive(driver, driver.moment.requests[-1])
    yield from receive(driver, read)
    yield from receive(driver, renewal)


def _send_and_lose(driver: Driver, message: object, follower: str) -> Steps[Request]:
    """Let Bob send a follower a request, and lose what it forwards to the leader."""
    yield from spread(driver)
    driver.delayed_links = frozenset({(follower, driver.moment.leader)})
    request = yield from send(driver, "Bob", message, follower)
    yield from driver.run(0)
    for forwarded in driver.moment.beat.after.messages:
        yield Command("drop", message=forwarded.id)
    driver.delayed_links = frozenset()
    return request


def outliving_lease(driver: Driver) -> Script:
    """A new leader restarts a lease's clock, so a key outlives its TTL without any renewal."""
    yield from driver.elect()
    yield from _lock(driver)
    yield from driver.run(1000 * (TTL_S - 1))
    yield from driver.crash(driver.moment.leader)
    yield from driver.elect()
    yield from driver.run(2000)
    read = api.Range(api.only("lock"))
    why = "Under the new leader, Alice has not yet had a whole TTL in which to renew her lease."
    yield from call(driver, "Bob", read, keys="lock=Alice", why=why)
    yield from driver.run(1000 * TTL_S, lambda: not _has_lease(driver))
    yield from spread(driver)
    yield from call(driver, "Bob", read, keys="no key", why="Alice has never renewed her lease.")


def forwarded_renewal(driver: Driver) -> Script:
    """A follower forwards a renewal to the leader, which restarts the lease's clock."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    yield from driver.run(2000)
    renewal = yield from send(driver, "Alice", api.Renew(lease), driver.followers[0])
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
    renewal = yield from send(driver, "Alice", api.Renew(lease), old)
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
        renewal = yield from send(driver, "Alice", api.Renew(lease), name)
        yield from driver.run(400)
        driver.delayed_links = frozenset()
        yield from driver.serve(renewal)
        require(
            driver.response(renewal).text != api.LEASE_NOT_FOUND,
            f"Alice's renewal reached {leader} in time, but her lease ended while it waited there.",
        )
        yield from _receive_ttl(driver, renewal)
        yield from spread(driver)


def overdue_renewal(driver: Driver) -> Script:
    """A renewal fails once the lease's revocation is in the log, even before that is committed."""
    yield from driver.elect()
    lease = yield from _lock(driver)
    leader = driver.moment.leader
    last = driver.moment.states[leader].log.last_index
    yield from driver.run(2000 * TTL_S, lambda: driver.moment.states[leader].log.last_index > last)
    renewal = yield from send(driver, "Alice", api.Renew(lease))
    yield from driver.run(0, drops_entries=True)
    yield from driver.serve(renewal)
    if driver.response(renewal).state == "ok":
        yield from _await_expiry(driver, renewal)
    yield from spread(driver)


def _lock(driver: Driver) -> Steps[int]:
    """Let Alice put a key under a new lease, and return its ID."""
    lease = (yield from call(driver, "Alice", api.Grant(TTL_S))).lease
    require(lease, "The response to a grant has no lease.")
    assert lease is not None
    yield from call(driver, "Alice", api.Put("lock", "Alice", lease.id))
    return lease.id


def _receive_ttl(driver: Driver, renewal: Request) -> Script:
    lease = (yield from receive(driver, renewal)).lease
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
    yield from spread(driver)


def _update(key: str, value: str, seen: int) -> api.Txn:
    return api.Txn([api.Compare(key, "mod_revision", "=", seen)], [api.Put(key, value)])


def _has_lease(driver: Driver) -> bool:
    return any(
        state.keyspace.leases
        for state in driver.moment.states.values()
        if state.is_up and state.keyspace
    )
