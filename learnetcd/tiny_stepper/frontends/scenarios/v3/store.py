"""Stories of the v3 store: its revisions, transactions, compactions, leases and snapshots."""

from functools import partial

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.api import Compare, Put, Range, Txn
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import call, refused

IMAGE = api.only("image")
ALL = Range(api.Keys())


def key_history(driver: Driver) -> Script:
    """Each write adds a version at a new revision, and a deletion starts a key afresh."""
    yield from driver.elect()
    yield from call(driver, "Alice", Put("image", "v1"), revision=2)
    yield from call(driver, "Alice", Put("image", "v2"), revision=3, keys="image=v1", count=1)
    why = "Alice has created it at revision 2, and has put it again at 3."
    read = Range(IMAGE)
    yield from call(driver, "Bob", read, version=2, create_revision=2, mod_revision=3, why=why)
    yield from call(driver, "Alice", api.Delete(IMAGE), revision=4, keys="image=v2", count=1)
    yield from call(driver, "Bob", Range(IMAGE), keys="no key", why="Alice has deleted it.")
    yield from call(driver, "Bob", Range(IMAGE, revision=2), keys="image=v1", why=why)
    why = "Only a change makes a new revision, and the key was already deleted."
    yield from call(driver, "Alice", api.Delete(IMAGE), revision=4, why=why)
    yield from call(driver, "Alice", Put("image", "v3"))
    why = "Alice has deleted it, and has created it again at revision 5."
    yield from call(driver, "Bob", Range(IMAGE), version=1, create_revision=5, why=why)
    why = "The latest revision is 5."
    yield from refused(driver, "Bob", Range(IMAGE, revision=6), api.FUTURE_REVISION, why)


def key_ranges(driver: Driver) -> Script:
    """A range has its keys in order, and ends before its end."""
    yield from driver.elect()
    for key in "b", "ab", "a":
        yield from call(driver, "Alice", Put(key, "1"))
    yield from call(driver, "Bob", Range(api.only("a")), keys="a=1")
    why = "Keys come in the order of their names, and the count ignores the limit."
    yield from call(driver, "Bob", Range(api.Keys(), limit=2), keys="a=1, ab=1", count=3, why=why)
    why = "A range has the keys from its start up to, but not including, its end."
    yield from call(driver, "Alice", api.Delete(api.Keys("a", "b")), keys="a=1, ab=1", why=why)
    yield from call(driver, "Bob", ALL, keys="b=1", why="Alice has deleted a and ab.")


def atomic_transaction(driver: Driver) -> Script:
    """A transaction takes one branch, and performs all of it at one revision, or none of it."""
    yield from driver.elect()
    both = Txn([Compare("a", "version", "=", 0)], [Put("a", "1"), Put("b", "1")], [ALL])
    why = "The key a did not exist, and all of a transaction's changes share one revision."
    yield from call(driver, "Alice", both, branch="success", revision=2, why=why)
    why = "Alice has created a and b at revision 2, so Bob's transaction only reads."
    yield from call(driver, "Bob", both, branch="failure", keys="a=1, b=1", revision=2, why=why)
    a_is, b_is = partial(Compare, "a", "value"), partial(Compare, "b", "value")
    conditions = {
        "Every condition must hold, but b is not 2.": [a_is("=", "1"), b_is("=", "2")],
        "A condition on a missing key's value is always false.": [Compare("c", "value", "!=", "1")],
        "The value of a is 1, which is not less than 1.": [a_is("<", "1")],
        "The value of a is 1, which is not greater than 1.": [a_is(">", "1")],
        "The value of a is 1, which is not greater than 2.": [a_is(">", "2")],
    }
    for why, compares in conditions.items():
        yield from call(driver, "Bob", Txn(compares, [Put("c", "2")]), branch="failure", why=why)
    halfway = Txn(success=[Put("a", "2"), Put("b", "2", lease=7)])
    why = "Its second put names lease 7, which nobody has granted."
    yield from refused(driver, "Alice", halfway, api.LEASE_NOT_FOUND, why)
    why = "Alice's transaction has failed, so it must have changed nothing."
    yield from call(driver, "Bob", ALL, keys="a=1, b=1", revision=2, why=why)


def compacted_history(driver: Driver) -> Script:
    """A compaction drops old versions, but no key, however long ago it was written."""
    yield from driver.elect()
    for request in Put("owner", "Alice"), Put("image", "v1"), Put("image", "v2"), Put("x", "1"):
        yield from call(driver, "Alice", request)
    yield from call(driver, "Alice", api.Compact(5))
    why = "A compaction at revision 5 must keep every key as it was at 5."
    yield from call(driver, "Bob", Range(api.Keys(), 5), keys="image=v2, owner=Alice, x=1", why=why)
    why = "Alice has compacted the history before revision 5."
    yield from refused(driver, "Bob", Range(IMAGE, revision=4), api.COMPACTED, why)
    yield from refused(driver, "Bob", api.Compact(5), api.COMPACTED, why)
    yield from refused(driver, "Bob", api.Compact(6), api.FUTURE_REVISION, "The latest is 5.")


def revoked_lease(driver: Driver) -> Script:
    """A revocation deletes the keys that its lease has now, at one revision."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Grant(60, id=1), TTL=60)
    yield from call(driver, "Bob", api.Grant(60, id=2))
    yield from refused(driver, "Bob", api.Grant(60, id=1), api.LEASE_EXISTS, "Alice has lease 1.")
    yield from call(driver, "Alice", Txn(success=[Put(key, "Alice", lease=1) for key in "abc"]))
    yield from call(driver, "Bob", Put("c", "Bob", lease=2))
    why = "All the keys of a lease are deleted at one new revision."
    yield from call(driver, "Alice", api.Revoke(1), revision=4, why=why)
    why = "Alice has revoked lease 1, which had a and b. Bob had moved c to lease 2."
    yield from call(driver, "Bob", ALL, keys="c=Bob", why=why)
    yield from refused(driver, "Alice", Put("a", "Alice", lease=1), api.LEASE_NOT_FOUND, why)
    yield from call(driver, "Bob", api.Delete(api.only("c")))
    why = "Only a change to a key makes a new revision, and lease 2 has no key left."
    yield from call(driver, "Bob", api.Revoke(2), revision=5, why=why)


def expiring_lease(driver: Driver) -> Script:
    """A lease lasts at least two seconds. To ask for its time does not renew it."""
    yield from driver.elect()
    why = "A lease must be able to outlast an election."
    yield from call(driver, "Alice", api.Grant(1, id=1), TTL=2, why=why)
    yield from call(driver, "Alice", Put("lock", "Alice", lease=1))
    yield from driver.run(1500)
    why = "Half a second of its TTL is left, which is rounded down."
    yield from call(driver, "Bob", api.TimeLeft(1), TTL=0, why=why)
    yield from driver.run(1500)
    why = "Alice's lease of 2 s was granted 3 s ago, and nobody has renewed it."
    yield from call(driver, "Bob", ALL, keys="no key", why=why)
    yield from refused(driver, "Alice", api.Renew(1), api.LEASE_NOT_FOUND, why)


def restored_history(driver: Driver) -> Script:
    """A snapshot has the history and the leases, so that a restart changes no response."""
    yield from driver.elect()
    yield from call(driver, "Alice", api.Grant(60, id=1))
    for request in Put("image", "v1"), Put("image", "v2"), api.Compact(2):
        yield from call(driver, "Alice", request)
    yield from driver.settle()
    names = list(driver.moment.states)
    yield from driver.crash(*names)
    yield from driver.restart(*names)
    why = "Before the restart, the store was at revision 3, and compacted at 2."
    yield from call(driver, "Bob", Range(IMAGE, 2), keys="image=v1", revision=3, why=why)
    yield from refused(driver, "Bob", Range(IMAGE, 1), api.COMPACTED, why)
    yield from call(driver, "Alice", Put("lock", "Alice", lease=1))
