"""Cluster metadata in the store: the members and the agreed cluster version.

    /0/members/8e9e05c52164694d/raftAttributes   {"peerURLs":["http://10.0.0.1:2380"]}
    /0/members/8e9e05c52164694d/attributes       {"name":"a","clientURLs":["http://10.0.0.1:2379"]}
    /0/removed_members/2d2e457c6a1a76cb          (empty)
    /0/version                                   3.4.0

Raft knows members only by ID. The change that adds a member carries its peer URLs as JSON in its
context, and each member publishes its own name and client URLs when it starts. When these entries
are applied, the data is written to the same tree as client keys. Every member and every snapshot
therefore has it, and each such write increments the etcd index.

A change is validated again when it is applied. Two requests to add the same member may both have
been valid on arrival, in which case every member rejects the second. A removed member can never
rejoin with the same ID, because it might still act on an old vote.

Simulated clusters do not record their members here, so their changes affect only Raft.

Source: etcd 3.4 etcdserver/api/membership/cluster.go, store.go; etcdserver/apply_v2.go, Put.

Differs: an etcd member exits if attributes are published for an unknown member or are not valid
JSON. A learnetcd member ignores them and keeps running. It also learns another member's name only
when that member publishes it, not from `--initial-cluster`.
"""

import json
from collections.abc import Iterable, Iterator

from learnetcd.etcd.member.namespace import CLUSTER
from learnetcd.etcd.member.request import ClusterRequest, context_of
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.store_v2 import event_json
from learnetcd.etcd.store_v2.errors import INVALID_FIELD, EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import child
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import Directory, find, node_of
from learnetcd.util.fast_dataclass import fast_dataclass

MEMBERS = f"{CLUSTER}/members"
REMOVED = f"{CLUSTER}/removed_members"
VERSION = f"{CLUSTER}/version"
RAFT_ATTRIBUTES = "raftAttributes"
ATTRIBUTES = "attributes"


@fast_dataclass(frozen=True, slots=True)
class ClusterMember:
    """A member, as the cluster records it."""

    id: int
    name: str = ""
    """Empty until the member has published its name."""
    peer_urls: tuple[str, ...] = ()
    client_urls: tuple[str, ...] = ()
    is_learner: bool = False


def format_id(member_id: int) -> str:
    """Format an ID in hexadecimal, without leading zeros."""
    return f"{member_id:x}"


def key_of(member_id: int) -> str:
    """The directory that holds a member's attributes."""
    return child(MEMBERS, format_id(member_id))


def member_to_dict(member: ClusterMember) -> dict[str, object]:
    """Describe a member for the peer API and the database, where the ID is a number."""
    document: dict[str, object] = {"id": member.id, "peerURLs": list(member.peer_urls)}
    if member.is_learner:
        document["isLearner"] = True
    if member.name:
        document["name"] = member.name
    if member.client_urls:
        document["clientURLs"] = list(member.client_urls)
    return document


# -- reading ----------------------------------------------------------------------------------


def members(store: Store) -> tuple[ClusterMember, ...]:
    """Return all members, sorted by ID."""
    member_ids = sorted(int(node.name, 16) for node in _child_nodes(store, MEMBERS))
    return tuple(_read_member(member_id, store) for member_id in member_ids)


def removed_member_ids(store: Store) -> frozenset[int]:
    """Return the IDs of removed members, which can never be reused."""
    return frozenset(int(node.name, 16) for node in _child_nodes(store, REMOVED))


def version(store: Store) -> str:
    """Return the cluster version, or "" if none has been agreed yet."""
    return _read_value(store, VERSION)


def _read_member(member_id: int, store: Store) -> ClusterMember:
    key = key_of(member_id)
    raft = json.loads(_read_value(store, child(key, RAFT_ATTRIBUTES)) or "{}")
    attributes = json.loads(_read_value(store, child(key, ATTRIBUTES)) or "{}")
    return ClusterMember(
        member_id,
        attributes.get("name", ""),
        tuple(raft.get("peerURLs") or ()),
        tuple(attributes.get("clientURLs") or ()),
        raft.get("isLearner") is True,
    )


def _child_nodes(store: Store, key: str) -> Iterator[Node]:
    directory = find(store.root, key)
    if isinstance(directory, Directory):
        for _, item in directory.children.items():
            yield node_of(item)


def _read_value(store: Store, key: str) -> str:
    item = find(store.root, key)
    if item is None:
        return ""
    return node_of(item).value or ""


# -- what members publish ---------------------------------------------------------------------


def publish(store: Store, request: ClusterRequest) -> Event | EtcdError | None:
    """Write a member's attributes or other cluster data. Return None for an unknown member."""
    directory, _, name = request.path.rpartition("/")
    value = request.value
    try:
        if name == ATTRIBUTES and directory.startswith(f"{MEMBERS}/"):
            if find(store.root, directory) is None:
                return None  # it has since been removed
            attributes = json.loads(value)
            value = encode_attributes(
                attributes.get("name", ""), tuple(attributes.get("clientURLs") or ())
            )
        return store.set(request.path, value)
    except EtcdError as error:
        return error.with_traceback(None)
    except ValueError, AttributeError, TypeError:  # not JSON, or the wrong structure
        return EtcdError(INVALID_FIELD, value, store.etcd_index)


def encode_attributes(name: str, client_urls: tuple[str, ...]) -> str:
    """Serialize the attributes that a member publishes about itself, in etcd's format."""
    pairs = []
    if name:
        pairs.append(("name", event_json.encode_string(name)))
    if client_urls:
        pairs.append(("clientURLs", _encode_urls(client_urls)))
    return event_json.encode_object(pairs)


def encode_raft_attributes(peer_urls: tuple[str, ...], is_learner: bool) -> str:
    """Serialize a member's peer URLs and learner flag, in etcd's format."""
    pairs = [("peerURLs", _encode_urls(peer_urls))]
    if is_learner:
        pairs.append(("isLearner", "true"))
    return event_json.encode_object(pairs)


def _encode_urls(urls: tuple[str, ...]) -> str:
    return f"[{','.join(event_json.encode_string(url) for url in urls)}]"


# -- changes of members -----------------------------------------------------------------------


def legacy_change(kind: ChangeKind, member_id: int, context: bytes = b"") -> ConfigChange:
    """Build a single change in etcd 3.4's format."""
    return ConfigChange((Change(kind, member_id),), context=context, legacy=True)


def encode_context(member: ClusterMember, *, is_promotion: bool = False) -> bytes:
    """Serialize a member as the context of a membership change, in etcd's format."""
    if is_promotion:
        document: dict[str, object] = {"id": member.id, "peerURLs": None, "isPromote": True}
    else:
        document = member_to_dict(member)
        document.pop("clientURLs", None)
    return event_json.encode_value(document).encode()


def validate_change(store: Store, change: ConfigChange) -> str:
    """Return etcd's error for an invalid change; "" if valid or if no members are recorded."""
    if find(store.root, MEMBERS) is None:
        return ""
    return validate_against(members(store), removed_member_ids(store), change)


def validate_against(
    listed: Iterable[ClusterMember], removed_ids: frozenset[int], change: ConfigChange
) -> str:
    """Return etcd's error for a change that is invalid for these members, or ""."""
    members_by_id = {member.id: member for member in listed}
    details = _parse_member_details(change)
    for single in change.changes:
        if reason := _validate_single_change(members_by_id, removed_ids, single, details):
            return f"membership: {reason}"
    return ""


def _validate_single_change(
    members_by_id: dict[int, ClusterMember],
    removed_ids: frozenset[int],
    change: Change,
    details: dict[str, object],
) -> str:
    exists = change.member in members_by_id
    if change.member in removed_ids:
        return "ID removed"
    if change.kind in (ChangeKind.REMOVE, ChangeKind.UPDATE) or details.get("isPromote"):
        if not exists:
            return "ID not found"
        if details.get("isPromote") and not members_by_id[change.member].is_learner:
            return "can only promote a learner member"
    elif exists:
        return "ID exists"
    others = [member for member in members_by_id.values() if member.id != change.member]
    if any(set(member.peer_urls) & set(_peer_urls(details)) for member in others):
        return "peerURL exists"
    is_learner = details.get("isLearner") is True
    if is_learner and not exists and any(member.is_learner for member in others):
        return "too many learner members in cluster"
    return ""


def write_change(store: Store, change: ConfigChange) -> None:
    """Record a membership change in the store, using the member details in its context."""
    details = _parse_member_details(change)
    for single in change.changes:
        key = key_of(single.member)
        attributes = child(key, RAFT_ATTRIBUTES)
        if single.kind is ChangeKind.REMOVE:
            if find(store.root, key) is not None:
                store.delete(key, is_dir=True, recursive=True)
                store.create(child(REMOVED, format_id(single.member)))
        elif details.get("isPromote"):
            peer_urls = _read_member(single.member, store).peer_urls
            store.update(attributes, encode_raft_attributes(peer_urls, is_learner=False))
        elif details and single.kind is ChangeKind.UPDATE:
            is_learner = _read_member(single.member, store).is_learner
            store.update(attributes, encode_raft_attributes(_peer_urls(details), is_learner))
        elif details:
            is_learner = details.get("isLearner") is True
            store.create(attributes, encode_raft_attributes(_peer_urls(details), is_learner))


def _parse_member_details(change: ConfigChange) -> dict[str, object]:
    """Parse the member details in a change's context. The result is empty if there are none."""
    context_bytes = context_of(change)
    if not context_bytes.startswith(b"{"):
        return {}
    details: dict[str, object] = json.loads(context_bytes.decode("utf-8", "surrogateescape"))
    return details


def _peer_urls(details: dict[str, object]) -> tuple[str, ...]:
    urls = details.get("peerURLs")
    return tuple(str(url) for url in urls) if isinstance(urls, list) else ()
