"""The view of a member's v3 store: key history, leases, watchers and the last transaction.

    revision 5, compacted at 3
    x = 3                  version 3 at 4
      = 2                  version 2 at 3        version 1 was compacted
    lock                   deleted at 5
    lease 7                1 of 2 s left, by the leader's clock; its key is `here`
    c5 watches x           has seen revision 5
    else                   - the version of lock is 1, not equal to 0
    user ann: clerk        has the permissions of the role clerk

Members that have applied the same entries have the same keys and leases. However, each member has
its own watchers, and only the leader tracks a lease's remaining TTL.
"""

from collections.abc import Iterator
from functools import lru_cache
from heapq import nsmallest
from itertools import islice

from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.member.api_v3.v3_descriptions import (
    describe_key_range,
    describe_permission,
    describe_value,
)
from learnetcd.etcd.member.leases import now_ns
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v3.accounts import Accounts
from learnetcd.etcd.store_v3.key_space import KeySpace, Record
from learnetcd.etcd.store_v3.rules import MAX_DISPLAY_BYTES, format_bytes
from learnetcd.etcd.store_v3.watch import Watcher
from learnetcd.etcd.wire.rpcpb.lease import Lease
from learnetcd.stepping.session.views.v3_store import (
    LeaseView,
    V3KeyView,
    V3StoreView,
    V3WatcherView,
    VersionView,
)
from learnetcd.util.graphemes import head
from learnetcd.util.text import bytes_to_text, printable, text_to_bytes

MAX_VERSIONS = 20
"""The maximum number of versions shown per key."""


def store_view(member: Member, count: int) -> V3StoreView:
    """Build the view of the store, with up to `count` keys, leases and watchers."""
    store = member.v3.store
    keys = store.keys
    # However large the store is, the view shows what just changed and who was notified.
    latest_changes = list(islice(keys.changes(keys.revision), count))
    taken = member.v3.last_branch
    branch = "" if taken is None else taken.branch
    comparisons = () if taken is None else taken.comparisons
    return V3StoreView(
        revision=keys.revision,
        compacted=max(0, keys.compact_revision),  # negative until the first compaction
        keys=tuple(key_view(keys, key) for key in _select_keys(keys, latest_changes, count)),
        leases=tuple(lease_view(member, lease) for _, lease in islice(store.leases.by_id, count)),
        watchers=_watcher_views(member, latest_changes, count),
        branch=branch,
        comparisons=comparisons,
        accounts=tuple(islice(describe_accounts(store.accounts), count)),
    )


def _select_keys(keys: KeySpace, changes: list[Record], count: int) -> list[bytes]:
    """Select up to `count` keys, preferring those in `changes`, and sort them."""
    changed_keys = [record.kv.key for record in changes]
    first_keys = [key for key, _ in islice(keys.newest, count)]
    distinct_keys = list(dict.fromkeys(changed_keys + first_keys))
    return sorted(distinct_keys[:count])


def _watcher_views(member: Member, changes: list[Record], count: int) -> tuple[V3WatcherView, ...]:
    """Build the views of up to `count` watchers, starting with those notified of `changes`."""
    watchers = member.v3.watchers
    notified: set[int] = set()
    for record in changes:
        notified.update(watchers.notified_watchers(record))

    def notified_first(progress: tuple[Watcher, int]) -> int:
        watcher, _ = progress
        return 0 if watcher.id in notified else 1

    selected = nsmallest(count, watchers.all_progress(), key=notified_first)
    return tuple(
        watcher_view(watcher, last_revision, is_notified=watcher.id in notified)
        for watcher, last_revision in selected
    )


def key_view(keys: KeySpace, key: bytes) -> V3KeyView:
    """Build the view of a key and its most recent versions."""
    # A version is described relative to its predecessor, so fetch one more than is shown.
    newest_first = list(islice(keys.history(key), MAX_VERSIONS + 1))
    previous_values = [record.kv.value for record in newest_first[1:]] + [b""]
    versions = []
    object_name = ""
    for record, previous_value in zip(newest_first, previous_values, strict=True):
        name, text = describe_version(key, record.kv.value, previous_value)
        versions.append(
            VersionView(record.revision.main, text, record.kv.version, is_object=bool(name))
        )
        if not object_name:  # a deleted object has a name only in its earlier versions
            object_name = name
    return V3KeyView(
        key=format_bytes(key),
        versions=tuple(versions[:MAX_VERSIONS]),
        lease=newest_first[0].kv.lease,
        is_cut=_are_older_versions_compacted(newest_first),
        object_name=object_name,
    )


def _are_older_versions_compacted(newest_first: list[Record]) -> bool:
    """Whether a compaction has removed the versions before the oldest one shown."""
    if len(newest_first) > MAX_VERSIONS:
        return False  # the store still has an older version, which only the view omits
    oldest = newest_first[-1]
    return oldest.kv.version > 1  # a key starts at version 1


@lru_cache(maxsize=2048)  # every redraw asks for the same versions
def describe_version(key: bytes, value: bytes, before: bytes) -> tuple[str, str]:
    """Return the name of the Kubernetes object in a value, if any, and the value as text."""
    name = objects.format_object_name(key, value)
    text = objects.summarize(value, before) if name else describe_value(key, value)
    if len(value) > MAX_DISPLAY_BYTES and text == format_bytes(value):
        text = f"{format_bytes(_displayed_start(value))}..."
    return name, text


def _displayed_start(value: bytes) -> bytes:
    """The whole graphemes among the bytes that `format_bytes` would show."""
    text = bytes_to_text(value[: 2 * MAX_DISPLAY_BYTES])
    while len(text_to_bytes(text)) > MAX_DISPLAY_BYTES:
        text = head(text, min(len(text) - 1, MAX_DISPLAY_BYTES))
    return text_to_bytes(text)


def lease_view(member: Member, lease: Lease) -> LeaseView:
    """Build the view of a lease, with its remaining TTL if this member tracks it."""
    clock = member.v3.lease_clock
    remaining_s = None
    if clock is not None:
        remaining_s = max(0, clock.remaining_seconds(lease.ID, now_ns(member)))
    attached_keys = member.v3.store.leases.keys_of(lease.ID)
    return LeaseView(lease.ID, lease.TTL, remaining_s, tuple(map(format_bytes, attached_keys)))


def describe_accounts(accounts: Accounts) -> Iterator[str]:
    """Describe the users and roles: `user ann: clerk`, `role clerk: write x, read a to c`."""
    if accounts.enabled:
        yield "authentication is enabled"
    for name, user in accounts.users:
        roles = printable(", ".join(user.roles))
        yield f"user {format_bytes(name)}: {roles or 'no role'}"
    for name, role in accounts.roles:
        permissions = ", ".join(map(describe_permission, role.keyPermission))
        yield f"role {format_bytes(name)}: {permissions or 'no keys'}"


def watcher_view(watcher: Watcher, last_revision: int, is_notified: bool = False) -> V3WatcherView:
    """Build the view of a watcher, with the last revision that it has seen."""
    low, high = watcher.keys
    if high is None:
        end = b"\0"  # etcd's notation for a range with no upper bound
    elif high == low + b"\0":
        end = b""  # a single key
    else:
        end = high
    return V3WatcherView(watcher.id, describe_key_range(low, end), last_revision, is_notified)
