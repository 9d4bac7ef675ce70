"""Scenarios for an edit of `v3/`. The released store says what each client must receive."""

from typing import TYPE_CHECKING

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.scenarios.driver import Driver, Script

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.v3.stories.judged_client import Client


def _client(driver: Driver) -> Client:
    from learnetcd.tiny_stepper.v3.stories.judged_client import (
        Client,  # lazy: the tour needs no judge
    )

    return Client(driver)


def revisions(driver: Driver) -> Script:
    """Write, delete, and read the past."""
    yield from _client(driver).send(
        "put y 1", "put x 1", "put x 2", "get x --rev=3", "get x --rev=9", "get '' --prefix",
        api.Range(api.Keys(), limit=1), "del x", "get x", "del x", "put x 3", "get x",
    )  # fmt: skip


def transactions(driver: Driver) -> Script:
    """Take both branches, and fail halfway through one."""
    both = api.Txn(success=[api.Put("x", "2"), api.Put("y", "2")])
    halfway = api.Txn(success=[api.Put("x", "9"), api.Put("y", "9", lease=7)])
    yield from _client(driver).send(
        'txn\nmod("x") = "0"\n\nput x 1', 'txn\nmod("x") = "0"\n\nput x 9\n\nget x',
        'txn\nvalue("z") != "1"\n\nput z 9', both, halfway, "get '' --prefix",
    )  # fmt: skip


def watches(driver: Driver) -> Script:
    """Watch from now, from the past, from the future, and from before a compaction."""
    yield from _client(driver).send(
        "put x 1", "watch x", "watch x --rev=5", "put y 1", "put x 2", "watch x --rev=2", "del x",
        "compact 5", "watch x --rev=5", "watch x --rev=4", "get y", "get x --rev=4", "compact 5",
    )  # fmt: skip


def leases(driver: Driver) -> Script:
    """Revoke one lease, renew another, and let it end."""
    client = _client(driver)
    yield from client.send("lease grant 9")
    lease = client.lease
    yield from client.send(api.Put("x", "1", lease), api.Put("y", "1", lease), "put y 2")
    yield from client.send(api.Renew(lease), api.Revoke(lease))
    yield from client.send("get '' --prefix", api.Renew(lease), "lease grant 2")
    yield from client.send(api.Put("z", "1", client.lease))
    yield from driver.run(1500)
    yield from client.send(api.Renew(client.lease))
    yield from driver.run(1500)
    yield from client.send("get z")
    yield from client.expire(2000)
    yield from client.send("get z")


def faults(driver: Driver) -> Script:
    """Read at a follower that lags, renew during an election, and restart from snapshots."""
    client = _client(driver)
    yield from client.send("lease grant 60")
    yield from client.send(api.Put("x", "1", client.lease), "put x 2")
    yield from client.send("get x", at=driver.followers[0])
    yield from driver.settle()
    follower = driver.followers[0]
    yield from driver.crash(driver.moment.leader)
    yield from client.send(api.Renew(client.lease), at=follower)
    yield from driver.power_cycle()
    yield from client.send("get x --rev=2", api.Renew(client.lease))
