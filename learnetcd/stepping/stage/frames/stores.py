"""The stores of the full edition's members, reduced to the few keys that a frame can hold."""

from collections.abc import Iterable, Iterator
from itertools import islice

from learnetcd.etcd.member import namespace
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import find, walk_nodes
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model import Client, Frame
from learnetcd.view_model.model.stores import MAX_KEYS, Contents, Stores, compare_stores

RECENT_REVISIONS = 32
"""Only the keys of this many revisions are compared, so that a large store costs no more."""
MAX_V2_NODES = 200
"""A v2 store has no index by change, so a larger one is not drawn."""


def stores_in(frame: Frame, world: World, furthest: Member | None) -> Stores | None:
    """None until the first request. `furthest` has applied the most, and may have crashed since."""
    running = {member.id: member for member in running_members(world)}
    known = [*running.values(), *filter(None, [furthest])]
    if not known or not all(map(_is_readable, known)):
        return None
    newest = max(known, key=lambda member: member.applied_index)
    revisions = _recent_keys([newest, *running.values()])
    if not revisions and not frame.clients:
        return None
    requests = frame.clients[-1:]
    revisions = dict.fromkeys(_v3_keys(requests, world), 0) | revisions
    members: dict[int, Contents | None] = {}
    for member in frame.members:
        if member.id in running:
            members[member.id] = _contents(running[member.id], revisions)
        elif member.status == "crashed":
            members[member.id] = None
    subjects = [Label(client.request).key for client in requests]
    return compare_stores(members, _contents(newest, revisions), revisions, subjects)


def changed_stores(before: World, after: World) -> Iterator[int]:
    """The members that run in both worlds, but with different keys or values."""
    for member in filter(before.alive, after.alive_ids):
        old = before.member(member)
        new = after.member(member)
        if old.applied_index != new.applied_index and _is_readable(old) and _is_readable(new):
            keys = _recent_keys([old, new])
            if _contents(old, keys).values != _contents(new, keys).values:
                yield member


def _is_readable(member: Member) -> bool:
    """A student's own store may have any structure."""
    v2: object = member.store
    v3: object = member.v3.store
    return isinstance(v2, Store) and len(v2) <= MAX_V2_NODES and isinstance(v3, Mvcc)


def _v3_keys(clients: Iterable[Client], world: World) -> Iterator[bytes]:
    """The keys that some requests read, which may not have changed for a long time."""
    for client in clients:
        match world.clients[client.id].request:
            case V3Request(RangeRequest(key=key)):
                yield key


def _recent_keys(members: Iterable[Member]) -> dict[bytes, int]:
    """The keys that some members have changed lately and their first few, with their revisions."""
    changes: set[tuple[bytes, int]] = set()
    for member in set(members):
        space = member.v3.store.keys
        recent = space.changes(max(1, space.revision - RECENT_REVISIONS))
        live = (record for _, record in space.newest if not record.is_tombstone)
        changes.update(
            (record.kv.key, record.revision.main) for record in (*recent, *islice(live, MAX_KEYS))
        )
        changes.update((key, index) for key, _, index in _v2_keys(member))
    return dict(sorted(changes))  # each key keeps its highest revision


def _contents(member: Member, v3_keys: Iterable[bytes]) -> Contents:
    space = member.v3.store.keys
    v2 = {key: value for key, value, _ in _v2_keys(member)}
    v3 = {key: found.value for key in v3_keys if (found := space.get(key))}
    return Contents(v2 | v3, len(v2) + space.key_count, member.applied_index)


def _v2_keys(member: Member) -> Iterator[tuple[bytes, bytes, int]]:
    """Each key with its value, and the index of its last change."""
    root = find(member.store.root, namespace.CLIENTS)
    for node in walk_nodes(root) if root else ():
        if not node.is_dir:
            key = namespace.to_client_path(node.key).removeprefix("/")
            value = node.value or ""
            yield key.encode(errors="replace"), value.encode(errors="replace"), node.modified_index
