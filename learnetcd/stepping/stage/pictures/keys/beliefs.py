"""Beliefs: what a client has received, and where that differs from the store.

A client knows only its own responses and events. Everything here compares those with the store, so
no author has to say that a client is wrong.
"""

import re
from itertools import pairwise

from learnetcd.etcd.api_v3 import lock_queue
from learnetcd.etcd.member.request import KeyRequest
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    RangeRequest,
    SortTarget,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator.histories.v3_operation import parts_of
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.stage.pictures.keys.clients import StoreClient, StoreRun
from learnetcd.stepping.stage.pictures.keys.exchanges import Exchange
from learnetcd.stepping.stage.pictures.keys.versions import (
    SCAN_LIMIT,
    Version,
    Versions,
    changes_since,
    has_caught_up_leader,
    latest_version,
)
from learnetcd.util.fast_dataclass import fast_dataclass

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
    if exchange.kind not in ("write", "transaction") or exchange.record.outcome == "refused":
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
    world = run.context.world
    if GroundTruth(world).is_intact or not has_caught_up_leader(world):
        return 0  # the stores may only be behind
    versions = (version for exchange in client.exchanges for version in exchange.seen)
    newest = max((version.revision for version in versions), default=0)
    return newest if newest > run.store.revision else 0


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
        elif lock and _fails_comparison(exchange, lock.key):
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
    queue = key_range(directory + b"/", directory + b"0")
    for exchange in reversed(client.exchanges):
        if exchange.kind == "read" and exchange.is_done and exchange.keys == queue:
            rivals = (known.get(version.key, version) for version in exchange.seen)
            return any(
                rival.value is not None and rival.created < lock.revision for rival in rivals
            )
    return False


def _fails_comparison(exchange: Exchange, key: bytes) -> bool:
    """Whether an exchange is a failed transaction that compared this key."""
    match exchange.message, exchange.response:
        case TxnRequest(compare=compares), TxnResponse(succeeded=False):
            return any(compare.key == key for compare in compares)
    return False


def _joins_queue(client: StoreClient, own: Version) -> bool:
    """Whether a client follows the protocol of etcd's locks, in which the oldest key wins."""
    directory, _, _ = own.key.rpartition(b"/")
    messages = [exchange.message for exchange in client.exchanges]
    if lock_queue.join(directory, own.lease, own.value or b"") in messages:
        return True
    parts = (part for message in messages for part in parts_of(message))
    reads = [part for part in parts if isinstance(part, RangeRequest)]
    return any(
        read.key == directory + b"/" and read.sort_target == SortTarget.CREATE for read in reads
    )


def _is_queued(store: Versions, client: StoreClient, lock: Version) -> bool:
    """Whether a lock's directory is a queue of contenders, and holds an older key."""
    directory, _, _ = lock.key.rpartition(b"/")
    is_named_lock = any(word.end() == len(directory) for word in LOCK_NAME.finditer(directory))
    if not is_named_lock and not _joins_queue(client, lock):
        return False
    rivals = store.current(key_range(directory + b"/", directory + b"0"))  # "0" follows "/"
    return any(rival.created < lock.revision for rival in rivals)


def _acquired_lock(client: StoreClient, exchange: Exchange) -> Version | None:
    message = exchange.message
    request = exchange.record.request
    absent: list[bytes] = []
    if isinstance(request, KeyRequest) and request.prev_exist is False:
        absent = [version.key for version in exchange.written]
    elif isinstance(message, TxnRequest) and getattr(exchange.response, "succeeded", False):
        absent = [compare.key for compare in message.compare if tests_absence(compare)]
    for version in exchange.written:
        if version.key not in absent:
            continue
        if LOCK_NAME.search(version.key) or (version.lease and _joins_queue(client, version)):
            return version
    return None


def tests_absence(compare: Compare) -> bool:
    """Whether a comparison holds only for a missing key, whose version and revisions are 0."""
    is_counter = compare.target not in (CompareTarget.VALUE, CompareTarget.LEASE)
    is_zero = not (compare.version or compare.create_revision or compare.mod_revision)
    return is_counter and is_zero and compare.result == CompareResult.EQUAL


def _releases_lock(exchange: Exchange, lock: Version) -> bool:
    """Whether a client has given up a lock, even if it got no response."""
    is_unanswered = exchange.record.outcome == "unknown"
    if isinstance(exchange.message, LeaseRevokeRequest):
        return (exchange.is_done or is_unanswered) and lock.lease == exchange.message.ID
    if is_unanswered and exchange.message:
        parts = parts_of(exchange.message)
        return any(isinstance(part, DeleteRangeRequest) and part.key == lock.key for part in parts)
    return any(version.key == lock.key and version.value is None for version in exchange.written)


def assumed_lease_id(client: StoreClient) -> int:
    """The lease that a client believes it has, or 0."""
    lease = 0
    # Each typed command is a process of its own, which remembers no lease.
    remembered = client.exchanges[-1:] if client.name == YOU else client.exchanges
    for exchange in remembered:
        match exchange.response:
            case LeaseGrantResponse(ID=granted):
                lease = granted
            case LeaseKeepAliveResponse(ID=renewed, TTL=ttl):
                if ttl > 0:
                    lease = renewed
                elif renewed == lease:
                    lease = 0
            case LeaseTimeToLiveResponse(ID=asked, TTL=-1) if asked == lease:  # it has ended
                lease = 0
        lease = next((version.lease for version in exchange.written if version.lease), lease)
        is_revoked = exchange.is_done and exchange.message == LeaseRevokeRequest(lease)
        if is_revoked or "lease not found" in exchange.error:
            lease = 0
    return lease


def has_expired(run: StoreRun, tombstone: Version, previous: Version | None) -> bool:
    """Whether a key was deleted because its time ran out, and not by a client."""
    if previous is None or not previous.lease:
        return tombstone.is_expiry
    if previous.lease in run.store.member.v3.store.leases:
        return False
    requests = run.context.world.clients
    if tombstone.revision in requests.writers:
        return requests.writers[tombstone.revision] not in requests
    for exchange in run.exchanges:
        has_revoked = exchange.message == LeaseRevokeRequest(previous.lease) and not exchange.error
        has_deleted = exchange.kind == "write" and exchange.revision == tombstone.revision
        if has_revoked or has_deleted or tombstone in exchange.written:
            return False
    return True
