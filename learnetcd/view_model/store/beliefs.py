"""Beliefs: what a client has received, and where that differs from the store.

A client knows only its own responses and events. Everything here compares those with the store, so
no author has to say that a client is wrong.
"""

import re
from itertools import pairwise

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.model.sentence import READER
from learnetcd.view_model.store.exchanges import Exchange
from learnetcd.view_model.store.run import StoreClient, StoreRun
from learnetcd.view_model.store.versions import (
    SCAN_LIMIT,
    Keys,
    Version,
    Versions,
    changes_since,
    latest_version,
)

LOCK_NAME = re.compile(rb"(?<![bc])lock|leader|(?<!s)election")
"""The store has no notion of a lock. A key is one if its name says so, or its client queues."""
RECENT_REVISIONS = 10
"""How far back to search for a change that a client has missed."""


def knowledge(exchanges: tuple[Exchange, ...]) -> dict[bytes, Version]:
    """The version of each key that a client believes to be current, most recent last."""
    known: dict[bytes, Version] = {}
    for exchange in exchanges:
        if exchange.kind == "read" and exchange.requested_revision:
            continue
        for version in (*exchange.seen, *exchange.written):
            known.pop(version.key, None)  # so that it moves to the end
            known[version.key] = version
        written = {version.key for version in exchange.written}
        for key in exchange.absent_keys(known.keys() - written):
            known[key] = Version(key, exchange.revision, None)
    watches = (exchange for exchange in exchanges if exchange.kind == "watch")
    for watch in watches:  # an open watch also reports what happens after later requests
        for version in watch.seen:
            if version.revision > known[version.key].revision:
                del known[version.key]
                known[version.key] = version
    return known


def is_superseded(store: Versions, version: Version) -> bool:
    """Whether a key has changed since this version."""
    latest = latest_version(store, version.key)
    if latest is None:  # if it was deleted, the tombstone is gone too
        return version.value is not None and store.revision > version.revision
    is_still_missing = version.value is None and latest.value is None
    return latest.revision > version.revision and not is_still_missing


def superseding_revision(store: Versions, version: Version) -> int:
    """The revision that replaced a superseded version, or 0 if that is no longer known."""
    for newer, older in pairwise(store.history(version.key)):
        if older.revision <= version.revision:
            return newer.revision
    for revision in range(version.revision + 1, version.revision + SCAN_LIMIT):
        if any(change.key == version.key for change in store.changes_at(revision)):
            return revision
        if not store.remembers(revision):
            break
    return 0


@fast_dataclass(frozen=True, slots=True)
class LostUpdate:
    """A client read a key and wrote it back, over a version that it never saw."""

    read: Version
    lost: Version
    written: Version


def find_lost_update(store: Versions, client: StoreClient) -> LostUpdate | None:
    """The update that a named client's latest request has overwritten, if any."""
    if not (client.is_named and client.exchanges):
        return None
    write = client.exchanges[-1]
    if write.kind != "write" or not write.written:
        return None
    written = write.written[0]
    if written.value is None:
        return None  # a deletion is not computed from what the client has read
    earlier = client.exchanges[:-1]
    read = knowledge(earlier).get(written.key)
    if read is None or not any(read in exchange.seen for exchange in earlier):
        return None
    older = (old for old in store.history(written.key) if old.revision < written.revision)
    lost = next(older, None)
    if lost is None or lost.revision <= read.revision:
        return None
    if any(_may_have_written(exchange, lost) for exchange in earlier):
        return None
    return LostUpdate(read, lost, written)


def _may_have_written(exchange: Exchange, version: Version) -> bool:
    if exchange.kind not in ("write", "transaction") or exchange.outcome == "refused":
        return False
    return exchange.revision in (0, version.revision)  # without a response, the revision is 0


def find_overwriting_client(run: StoreRun, version: Version) -> StoreClient | None:
    """The client that has just overwritten a version without seeing it."""
    for client in run.clients:
        update = find_lost_update(run.store, client)
        if update and (update.lost.key, update.lost.revision) == (version.key, version.revision):
            return client
    return None


def find_rolled_back_revision(run: StoreRun, client: StoreClient) -> int:
    """A revision that a client has seen, but that a restore from a backup has undone, or 0."""
    versions = (version for exchange in client.exchanges for version in exchange.seen)
    newest = max((version.revision for version in versions), default=0)
    # Without a restore, the store is only behind.
    return newest if newest > run.store.revision and run.before_restore() else 0


def first_unreported_revision(store: Versions, watch: Exchange) -> int:
    """The first recent revision that changed a watched key without an event so far, or 0."""
    first = max(last_seen_revision(watch) + 1, store.revision - RECENT_REVISIONS)
    for change in changes_since(store, first):
        if watch.keys and change.key in watch.keys:
            return change.revision
    return 0


def missed_events(store: Versions, client: StoreClient, first: int) -> list[Version]:
    """The changes from revision `first` on that a client's watches have skipped since its read."""
    watch = client.watch
    if watch is None or watch.keys is None or watch.is_compacted:
        return []
    skipped: list[int] = []
    known = 0
    for exchange in client.exchanges[: client.exchanges.index(watch) + 1]:
        if exchange.keys != watch.keys or not exchange.revision:
            continue
        if exchange.kind == "read":
            skipped = [at for at in skipped if at > last_seen_revision(exchange)]
        elif exchange.kind != "watch":
            continue
        elif known:
            start = min(exchange.first_watched_revision, store.revision + 1)
            skipped = [at for at in skipped if at < start]
            skipped += range(max(first, known + 1), start)
        known = max(known, last_seen_revision(exchange))
    return [change for at in skipped for change in store.changes_at(at) if change.key in watch.keys]


def last_seen_revision(exchange: Exchange) -> int:
    """The revision up to which a read or a watch has informed its client."""
    if exchange.kind != "watch":
        return exchange.requested_revision or exchange.revision
    return exchange.seen[-1].revision if exchange.seen else exchange.first_watched_revision - 1


@fast_dataclass(frozen=True, slots=True)
class Lock:
    """A key that a client created on the condition that it did not exist."""

    version: Version
    """Its revision is the fencing token."""
    is_held: bool
    is_waiting: bool
    """Whether an older key in the same directory is ahead of it."""
    knows_of_loss: bool


def last_acquired_lock(store: Versions, client: StoreClient) -> Lock | None:
    """The lock that a named client last acquired, unless it has released it."""
    if not client.is_named:
        return None
    lock: Version | None = None
    was_rejected = False
    for exchange in client.exchanges:
        if acquired := _acquired_lock(client, exchange):
            lock = acquired
            was_rejected = False
        elif lock and _releases_lock(exchange, lock):
            lock = None
        elif lock and any(one.keys.low == lock.key for one in exchange.failed_compares):
            was_rejected = True
    if lock is None:
        return None
    current = latest_version(store, lock.key)
    is_held = current is not None and current.created == lock.revision
    has_seen_change = knowledge(client.exchanges)[lock.key].value != lock.value
    knows_of_loss = was_rejected or has_seen_change or assumed_lease_id(client) != lock.lease
    return Lock(lock, is_held, _is_queued(store, client, lock), knows_of_loss)


def has_seen_rival(client: StoreClient, lock: Version) -> bool:
    """Whether a client's last read of its lock's queue showed an older key, which it waits for."""
    known = knowledge(client.exchanges)
    directory, _, _ = lock.key.rpartition(b"/")
    queue = _keys_in(directory)
    for exchange in reversed(client.exchanges):
        if exchange.kind == "read" and exchange.is_done and exchange.keys == queue:
            rivals = (known.get(version.key, version) for version in exchange.seen)
            return any(
                rival.value is not None and rival.created < lock.revision for rival in rivals
            )
    return False


def _keys_in(directory: bytes) -> Keys:
    return Keys(directory + b"/", directory + b"0")  # "0" follows "/"


def _joins_queue(client: StoreClient, own: Version) -> bool:
    """Whether a client follows the protocol of etcd's locks, in which the oldest key wins."""
    directory, _, _ = own.key.rpartition(b"/")
    return any(directory in exchange.queues for exchange in client.exchanges)


def _is_queued(store: Versions, client: StoreClient, lock: Version) -> bool:
    """Whether a lock's directory is a queue of contenders, and holds an older key."""
    directory, _, _ = lock.key.rpartition(b"/")
    is_named_lock = any(word.end() == len(directory) for word in LOCK_NAME.finditer(directory))
    if not is_named_lock and not _joins_queue(client, lock):
        return False
    rivals = store.current(_keys_in(directory))
    return any(rival.created < lock.revision for rival in rivals)


def _acquired_lock(client: StoreClient, exchange: Exchange) -> Version | None:
    for version in exchange.written:
        if not exchange.has_created(version.key):
            continue
        if LOCK_NAME.search(version.key) or (version.lease and _joins_queue(client, version)):
            return version
    return None


def _releases_lock(exchange: Exchange, lock: Version) -> bool:
    """Whether a client has given up a lock, even if it got no response."""
    is_unanswered = exchange.outcome == "unknown"
    if exchange.leases.revoked:
        return (exchange.is_done or is_unanswered) and lock.lease == exchange.leases.revoked
    if is_unanswered:
        return lock.key in exchange.deletes
    return any(version.key == lock.key and version.value is None for version in exchange.written)


def assumed_lease_id(client: StoreClient) -> int:
    """The lease that a client believes it has, or 0."""
    lease = 0
    # Each typed command is a process of its own, which remembers no lease.
    remembered = client.exchanges[-1:] if client.name == READER else client.exchanges
    for exchange in remembered:
        lease = exchange.leases.confirmed or lease
        if exchange.leases.ended == lease:
            lease = 0
        lease = next((version.lease for version in exchange.written if version.lease), lease)
        is_revoked = exchange.is_done and exchange.leases.revoked == lease
        if is_revoked or "lease not found" in exchange.error:
            lease = 0
    return lease
