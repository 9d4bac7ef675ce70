"""A cache that is kept current by a watch."""

from contextlib import suppress

from learnetcd import Change, OutcomeUnknownError, RequestRejectedError
from learnetcd.client.v3 import get
from learnetcd_lessons.checks.etcd_client import Etcd


def mirror(etcd: Etcd, me: str) -> dict[str, str]:
    """List, then watch. Resume after a broken connection, and list again after a compaction."""
    cache, last_revision = load(etcd)
    while "web/end" not in cache:
        try:
            for change in receive(etcd, last_revision + 1):
                update(cache, change)
                last_revision = change.revision
        except OutcomeUnknownError:
            continue  # any member can resume from the same revision
        except RequestRejectedError:
            cache, last_revision = load(etcd)  # a new dict, so that deleted keys disappear
    return cache


def load(etcd: Etcd) -> tuple[dict[str, str], int]:
    """Return the current keys, and the revision at which they were read."""
    while True:
        with suppress(OutcomeUnknownError):
            listing = etcd.txn(then=[get("web/", prefix=True)])
            return {pair.key: pair.value for pair in listing.results[0]}, listing.revision


def receive(etcd: Etcd, start: int) -> list[Change]:
    """Watch for two seconds, so that a partitioned member cannot hold the program up."""
    watch = etcd.watch("web/", prefix=True, revision=start)
    etcd.sleep(2)
    watch.cancel()
    return watch.changes


def update(cache: dict[str, str], change: Change) -> None:
    """Apply one change to the cache."""
    if change.value is None:
        cache.pop(change.key, None)
    else:
        cache[change.key] = change.value
