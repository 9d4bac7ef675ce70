"""The scenes of chapter 10."""

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.api import Compare, Keys, Put, Range, Txn, only
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import (
    Client,
    has_succeeded,
    stored,
    values,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import S1, S2, S3, elect, start_store
from learnetcd.view_model.pictures import DATA

NO_APPEND = "etcd can't append to a value, so a client sends the whole new list."
BLIND_PUT = "A put replaces the value, whatever it is. Both writes are in the log."
ONE_COUNTER = "All keys share one revision counter, which puts their changes in one order."
PAST_READ = "For each key, a read finds the newest version at or before its revision."
LOG_ORDER = "Both transactions are in the log. When Bob's is applied, the key has already changed."
ELSE_BRANCH = "The else branch has returned the current list, so Bob needs no further read."
WHO_CHANGED = "Another client's write would have made the comparison fail in the same way."
REQUEST_KEY = "The new revisions match. Without the first comparison, the money would move again."


@scene("A lost update", v3=True, size=1, picture=DATA)
def lost_server(driver: Driver) -> Script:
    """Two clients read a list and write it back, and one client's update is lost."""
    ann, bob = Client(driver, "Ann"), Client(driver, "Bob")
    yield from start_store(driver, Put("web", "oak"))
    driver.say("Ann and Bob each add a server to the list. Do both servers stay?")
    anns = yield from ann.get("web")
    bobs = yield from bob.get("web")
    driver.say(
        "Ann and Bob both read the list, which holds only server oak.",
        anns.value == bobs.value == "oak",
        about="range",
    )
    yield from ann.put("web", "oak+elm")
    driver.say(
        "Ann adds elm, and writes the list. Bob's copy is now stale, but he doesn't know.",
        stored(driver) == {"web": "oak+elm"},
        why=NO_APPEND,
        about="put",
        is_key=True,
    )
    yield from bob.put("web", "oak+ash")
    driver.say(
        "Bob adds ash to his stale copy. His write succeeds too, and elm is lost.",
        stored(driver) == {"web": "oak+ash"},
        why=BLIND_PUT,
        about="put",
        is_key=True,
    )


@scene("Reading an old revision", v3=True, size=1, picture=DATA)
def old_versions(driver: Driver) -> Script:
    """Puts and deletes keep a key's old versions, which stay readable until they are compacted."""
    ann, bob = Client(driver, "Ann"), Client(driver, "Bob")
    yield from start_store(driver, Put("color", "red"))
    driver.say("When a key changes or is deleted, is its old value gone?")
    yield from ann.put("color", "blue")
    driver.say(
        "Ann writes blue. The store adds a version, and keeps the old one.",
        stored(driver).get("color") == "blue",
        about="put",
    )
    put = yield from ann.put("size", "big")
    driver.say(
        "A write to any key creates the next revision of the whole store.",
        put.index == 4,
        why=ONE_COUNTER,
        about="txn",
    )
    yield from ann.call(api.Delete(only("color")))
    driver.say(
        "Even a delete only adds a marker, called a tombstone.",
        stored(driver) == {"size": "big"},
        about="delete",
    )
    read = yield from bob.call(Range(Keys(), revision=4))
    driver.say(
        "Bob reads the store at revision 4, and finds size=big and color=blue.",
        values(read) == ["blue", "big"],
        why=PAST_READ,
        about="range",
        is_key=True,
    )
    compaction = yield from ann.call(api.Compact(4))
    driver.say(
        "Ann compacts at revision 4, which discards red. Revision 4 still needs blue.",
        compaction.state == "ok",
        about="compact",
    )
    read = yield from bob.call(Range(only("color"), revision=2))
    driver.say(
        "Old versions last only until compaction: Bob can no longer read revision 2.",
        read.text == api.COMPACTED,
        why="The store rejects a read of a compacted revision, because the result could be wrong.",
        about="range",
    )


@scene("Two conflicting transactions", v3=True, picture=DATA)
def one_transaction_wins(driver: Driver) -> Script:
    """Of two conflicting transactions, only the one that is applied first succeeds."""
    ann, bob = Client(driver, "Ann", S2), Client(driver, "Bob", S3)
    yield from start_store(driver, Put("web", "oak"))
    driver.say("Ann and Bob update the list at the same moment, with transactions. Who wins?")
    anns = yield from ann.get("web")
    bobs = yield from bob.get("web")
    driver.say(
        "Ann and Bob both read the list, last modified at revision 2.",
        anns.value == bobs.value == "oak",
        about="range",
    )
    first = yield from ann.send(_update("oak+elm", seen=2))
    yield from driver.sync()
    second = yield from bob.send(_update("oak+ash", seen=2))
    driver.say(
        "Each asks to write only if the list is still at revision 2.",
        why="They use different members, and neither member evaluates the comparison yet.",
    )
    anns = yield from ann.receive(first)
    bobs = yield from bob.receive(second)
    driver.say(
        "Ann's transaction is applied first and creates revision 3, so Bob's comparison fails.",
        has_succeeded(anns),
        values(bobs) == ["oak+elm"],
        why=LOG_ORDER,
        about="txn",
        is_key=True,
    )
    yield from bob.call(_update("oak+elm+ash", seen=3))
    driver.say(
        "Bob tries again with revision 3. Now the list has all three servers.",
        stored(driver) == {"web": "oak+elm+ash"},
        why=ELSE_BRANCH,
        about="txn",
    )


@scene("Atomic transactions", v3=True, size=1, picture=DATA)
def v3_one_revision(driver: Driver) -> Script:
    """A transaction creates a single revision, so no client sees only part of it."""
    ann, reader = Client(driver, "Ann"), Client(driver, "Reader")
    yield from start_store(driver, Put("ann", "10"), Put("ben", "0"))
    driver.say("Ann moves 7 coins to Ben's account. Can anyone see them in neither account?")
    transfer = Txn([Compare("ann", "value", "=", "10")], [Put("ann", "3"), Put("ben", "7")])
    response = yield from ann.call(transfer)
    driver.say(
        "Ann sends both writes in one transaction, and both keys change at revision 4.",
        response.index == 4,
        stored(driver) == {"ann": "3", "ben": "7"},
        why="A transaction creates one revision, however many keys it writes.",
        about="txn",
        is_key=True,
    )
    read = yield from reader.call(Range(Keys(), revision=3))
    driver.say(
        "At revision 3, a reader finds all 10 coins in Ann's account.",
        values(read) == ["10", "0"],
        why=PAST_READ,
        about="range",
    )
    read = yield from reader.call(Range(Keys(), revision=4))
    driver.say(
        "At revision 4, the transfer is complete. There is no revision in between.",
        values(read) == ["3", "7"],
        why="Both writes have the same revision, so a read sees both or neither.",
        about="range",
    )


@scene("Retrying a transaction", v3=True, picture=DATA)
def request_key(driver: Driver) -> Script:
    """A comparison keeps a retry from paying twice, and a request key shows that Ann has paid."""
    ann = Client(driver, "Ann")
    yield from start_store(driver, Put("ann", "10"), Put("ben", "0"))
    driver.say("Ann's transfer gets no response. How can she pay exactly once?")
    payment = Txn([_unchanged("ann", 2), _unchanged("ben", 3)], _payment(ann="7", ben="3"))
    first = yield from ann.send(payment)
    yield from driver.deliver(S1, S2)
    driver.say(
        "Ann sends payment 42, and the leader copies it to S2.",
        driver[S2].log.last_index == driver[S1].log.last_index > driver[S1].commit_index,
        why="The transaction also creates a key whose name is unique to this payment.",
    )
    yield from driver.crash(S1)
    driver.say("The leader crashes before it responds.", driver.response(first).state == "unknown")
    yield from elect(driver, S2)
    driver.say(
        "The new leader applies the transfer, together with its request key.",
        stored(driver, S2) == {"ann": "7", "ben": "3", "paid/42": "3"},
        about="txn",
        is_key=True,
    )
    response = yield from ann.call(payment)
    driver.say(
        "Ann resends the same transaction. The revisions have changed, so it does nothing.",
        not has_succeeded(response),
        why=WHO_CHANGED,
        about="txn",
        is_key=True,
    )
    compares = [Compare("paid/42", "version", "=", 0), _unchanged("ann", 4), _unchanged("ben", 4)]
    response = yield from ann.call(
        Txn(compares, _payment(ann="4", ben="6"), [Range(only("paid/42"))])
    )
    driver.say(
        "Ann starts over, but finds her request key, so she pays only once.",
        values(response) == ["3"],
        stored(driver, S2).get("ben") == "3",
        why=REQUEST_KEY,
        about="txn",
        is_key=True,
        labels={"paid/42": "proof of the first attempt"},
    )


def _unchanged(key: str, revision: int) -> Compare:
    return Compare(key, "mod_revision", "=", revision)


def _update(servers: str, *, seen: int) -> Txn:
    return Txn([_unchanged("web", seen)], [Put("web", servers)], [Range(only("web"))])


def _payment(*, ann: str, ben: str) -> list[api.Operation]:
    return [Put("ann", ann), Put("ben", ben), Put("paid/42", "3")]
