"""Buckets: how the store is laid out in etcd's bbolt database file, `db`.

The file is a set of buckets, each a sorted map from bytes to bytes. The store uses seven:

    bucket      key                        value
    key         revision                   KeyValue; for a tombstone, only its key
    lease       id, 8 bytes                Lease
    alarm       AlarmMember                (empty)
    auth        authEnabled                one byte: 1 if clients must authenticate
                authRevision               8 bytes
    authUsers   name                       User
    authRoles   name                       Role
    meta        consistent_index           8 bytes
                scheduledCompactRev        revision of the last compaction that was asked for
                finishedCompactRev         the same, when the old records are gone

A member does not rewrite the whole file each time. It keeps a fork of the store as it was last
saved, and writes only the differences:

    saved = store.fork()
    ...
    writes = changes(store, since=saved)          [(b"key", b"...", b"..."), ...]

The whole list must be written in one database transaction, including the consistent index. If the
index were saved separately, a crash between the two writes could cause entries to be applied twice
or not at all.

Source: etcd 3.4 mvcc/kvstore.go (restore), lease/lessor.go, etcdserver/api/v3alarm/alarms.go,
auth/store.go.
"""

from collections.abc import Iterable, Iterator, Mapping
from struct import Struct
from typing import NamedTuple

from learnetcd.etcd.store_v3.accounts import Accounts
from learnetcd.etcd.store_v3.alarms import sort_alarms
from learnetcd.etcd.store_v3.hash_kv import encode_record, encode_record_key
from learnetcd.etcd.store_v3.key_space import NEVER_COMPACTED, KeySpace
from learnetcd.etcd.store_v3.leases import MIN_TTL, Leases
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.revision import Revision, read_revision
from learnetcd.etcd.wire.rpcpb.auth import Role, User
from learnetcd.etcd.wire.rpcpb.lease import Lease
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember
from learnetcd.etcd.wire.rpcpb.values import KeyValue

KEY = b"key"
LEASE = b"lease"
ALARM = b"alarm"
META = b"meta"
AUTH = b"auth"
USERS = b"authUsers"
ROLES = b"authRoles"
STORE_BUCKETS = (KEY, LEASE, ALARM, AUTH, USERS, ROLES, META)

AUTH_ENABLED = b"authEnabled"
AUTH_REVISION = b"authRevision"
CONSISTENT_INDEX = b"consistent_index"
SCHEDULED_COMPACTION = b"scheduledCompactRev"
FINISHED_COMPACTION = b"finishedCompactRev"

UNSIGNED = Struct(">Q")
SIGNED = Struct(">q")


class BucketWrite(NamedTuple):
    """A single write to the database."""

    bucket: bytes
    key: bytes
    value: bytes | None
    """None: delete the key."""


# --- writing ------------------------------------------------------------------------------------


def changes(store: Mvcc, since: Mvcc | None = None) -> list[BucketWrite]:
    """Return the writes that bring a database containing `since` up to date with `store`."""
    since = since or empty_database()
    writes = _record_changes(store.keys, since.keys)
    writes += _lease_changes(store.leases, since.leases)
    writes += _alarm_changes(store.alarms, since.alarms)
    writes += _compaction_changes(store.keys, since.keys)
    writes += account_changes(store.accounts, since.accounts)
    writes.append(BucketWrite(META, CONSISTENT_INDEX, UNSIGNED.pack(store.consistent_index)))
    return writes


def _record_changes(keys: KeySpace, since: KeySpace) -> list[BucketWrite]:
    """Return the writes that add new records and delete compacted ones."""
    writes = []
    for revision, record in keys.records.changes_since(since.records):
        if record is None:
            removed = since.records.get(revision)
            assert removed is not None
            writes.append(BucketWrite(KEY, encode_record_key(removed), None))
        else:
            writes.append(BucketWrite(KEY, *encode_record(record)))
    return writes


def _lease_changes(leases: Leases, since: Leases) -> list[BucketWrite]:
    """Return the writes that add granted leases and delete revoked ones."""
    writes = []
    for lease_id, lease in leases.by_id.changes_since(since.by_id):
        # The remaining TTL is not persisted: see `Leases.checkpoint`.
        value = None if lease is None else Lease(lease.ID, lease.TTL).encode()
        writes.append(BucketWrite(LEASE, SIGNED.pack(lease_id), value))
    return writes


def _alarm_changes(
    alarms: tuple[AlarmMember, ...], since: tuple[AlarmMember, ...]
) -> list[BucketWrite]:
    """Return the writes that delete disarmed alarms and add raised ones."""
    disarmed = [BucketWrite(ALARM, alarm.encode(), None) for alarm in since if alarm not in alarms]
    raised = [BucketWrite(ALARM, alarm.encode(), b"") for alarm in alarms if alarm not in since]
    return disarmed + raised


def _compaction_changes(keys: KeySpace, since: KeySpace) -> list[BucketWrite]:
    """Return the writes that record that a compaction has begun, and whether it has finished."""
    if keys.compact_revision == since.compact_revision and not since.is_compacting:
        return []
    compacted = Revision(keys.compact_revision).encode()
    writes = [BucketWrite(META, SCHEDULED_COMPACTION, compacted)]
    if not keys.is_compacting:
        writes.append(BucketWrite(META, FINISHED_COMPACTION, compacted))
    return writes


def remaining_compaction_writes(
    meta: Mapping[bytes, bytes], records: Iterable[tuple[bytes, bytes]], store: Mvcc
) -> list[BucketWrite]:
    """Return the writes that finish a compaction which `load` has finished only in memory.

    Without them, an old version would stay in the file after later compactions had removed all
    newer ones, and the next restart would bring a deleted key back.
    """
    if meta.get(SCHEDULED_COMPACTION) == meta.get(FINISHED_COMPACTION):
        return []
    writes = []
    for key, _ in records:
        revision, _is_tombstone = read_revision(key)
        if store.keys.records.get(revision) is None:
            writes.append(BucketWrite(KEY, key, None))
    finished = Revision(store.keys.compact_revision).encode()
    writes.append(BucketWrite(META, FINISHED_COMPACTION, finished))
    return writes


def empty_database() -> Mvcc:
    """The contents of a new database, which lacks even an auth revision."""
    store = Mvcc()
    store.accounts.revision = 0
    return store


def account_changes(accounts: Accounts, since: Accounts) -> Iterator[BucketWrite]:
    """Yield the writes that update users and roles."""
    if accounts.enabled != since.enabled:
        yield BucketWrite(AUTH, AUTH_ENABLED, bytes([accounts.enabled]))
    if accounts.revision != since.revision:
        yield BucketWrite(AUTH, AUTH_REVISION, UNSIGNED.pack(accounts.revision))
    for name, user in accounts.users.changes_since(since.users):
        value = None if user is None else user.encode()
        yield BucketWrite(USERS, name, value)
    for name, role in accounts.roles.changes_since(since.roles):
        value = None if role is None else role.encode()
        yield BucketWrite(ROLES, name, value)


# --- reading ------------------------------------------------------------------------------------


def load(
    buckets: Mapping[bytes, Iterable[tuple[bytes, bytes]]], shortest_ttl: int = MIN_TTL
) -> Mvcc:
    """Load a store from its buckets, each of which must yield its items in key order."""
    store = Mvcc(shortest_ttl)
    meta = dict(buckets.get(META, ()))
    if CONSISTENT_INDEX in meta:
        (store.consistent_index,) = UNSIGNED.unpack(meta[CONSISTENT_INDEX])
    for _, value in buckets.get(LEASE, ()):
        lease = Lease.decode(value)
        store.leases.by_id[lease.ID] = lease
    store.alarms = sort_alarms(AlarmMember.decode(key) for key, _ in buckets.get(ALARM, ()))
    store.accounts = load_accounts(buckets)
    for key, value in buckets.get(KEY, ()):
        revision, is_tombstone = read_revision(key)
        kv = KeyValue.decode(value)
        if not kv.key:  # `etcdutl snapshot restore --bump-revision` adds an empty record
            store.keys.revision = revision.main
            continue
        if is_tombstone:
            kv = KeyValue(kv.key, mod_revision=revision.main)
        store.keys.restore(revision, kv)
    # The file does not list a lease's keys. Instead, each key's newest record names its lease.
    for _, record in store.keys.newest.items(b""):
        if record.kv.lease in store.leases and not record.is_tombstone:
            store.leases.attach(record.kv.lease, record.kv.key)
    restore_compaction(store.keys, meta)
    return store


def load_accounts(buckets: Mapping[bytes, Iterable[tuple[bytes, bytes]]]) -> Accounts:
    """Load users and roles."""
    accounts = Accounts()
    auth_bucket = dict(buckets.get(AUTH, ()))
    accounts.enabled = auth_bucket.get(AUTH_ENABLED) == b"\1"
    if AUTH_REVISION in auth_bucket:
        (accounts.revision,) = UNSIGNED.unpack(auth_bucket[AUTH_REVISION])
    for name, value in buckets.get(USERS, ()):
        accounts.users[name] = User.decode(value)
    for name, value in buckets.get(ROLES, ()):
        accounts.roles[name] = Role.decode(value)
    return accounts


def restore_compaction(keys: KeySpace, meta: Mapping[bytes, bytes]) -> None:
    """Restore the compact revision, and finish any compaction that a crash interrupted."""
    scheduled = _compaction_revision(meta, SCHEDULED_COMPACTION)
    finished = _compaction_revision(meta, FINISHED_COMPACTION)
    keys.compact_revision = finished.main
    # Compaction may have removed the newest records, if they were tombstones. Their revisions must
    # not be reused.
    keys.revision = max(keys.revision, finished.main, scheduled.main)
    if scheduled > finished:
        keys.compact(scheduled.main)


def _compaction_revision(meta: Mapping[bytes, bytes], name: bytes) -> Revision:
    if name not in meta:
        return Revision(NEVER_COMPACTED)
    revision, _ = read_revision(meta[name])
    return revision
