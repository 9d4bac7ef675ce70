"""Member status: converts a running server's state to JSON, and that JSON to a view.

    status_of(member, at) ->  {"role": "leader", "term": 2, "entries": [[4, 2, "x=1"], ...], ...}
                                 |  over HTTP, from one process to another
    build_member_view(...) <-----+

A server with a trace stream serves this status at `/debug/member`, and an attached session draws it
like any other member. The status includes only the last few entries and the first few keys, so it
is small and cheap to build regardless of the size of the log or the store.

The format is internal to learnetcd and may change in any version.
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from functools import lru_cache
from itertools import islice
from math import ceil
from typing import Any

from learnetcd.etcd.api_v2.trace_json import REDACTED, is_safe_to_show, truncate
from learnetcd.etcd.member import cluster, namespace
from learnetcd.etcd.member.command import Command, decode_command
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.tree import Directory, Item, find, node_of
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.maintenance import alarm_kind
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.labels.reported import label_from_json, label_to_json, parse_entry
from learnetcd.stepping.session.build_views import marks
from learnetcd.stepping.session.build_views.cluster_view import peer_views, vote_tally, votes_needed
from learnetcd.stepping.session.build_views.keyspace import key_view, last_events, watcher_text
from learnetcd.stepping.session.build_views.v3_keyspace import store_view
from learnetcd.stepping.session.views import (
    EntryView,
    KeyspaceView,
    KeyView,
    Mark,
    MemberView,
    PeerView,
    TimerView,
)
from learnetcd.stepping.session.views.v3_store import (
    LeaseView,
    V3KeyView,
    V3StoreView,
    V3WatcherView,
    VersionView,
)
from learnetcd.stepping.simulator.formatting import payload_text
from learnetcd.stepping.simulator.machine import NORMAL_RATE
from learnetcd.util.text import printable
from learnetcd.view_model.labels import Label
from learnetcd.view_model.labels.label import PackedLabel, pack_label

MAX_ENTRIES = 200
MAX_KEYS = 60
MAX_V3_KEYS = 20
"""The maximum number of v3 keys, each of which includes its history."""
MAX_EVENTS = 20
MAX_CHILDREN = 500
"""The keys of a larger directory are not shown."""
MAX_PAYLOAD_BYTES = 4096
"""Longer entries are not decoded."""

UNREACHABLE = "unreachable"
NOT_OBSERVED = "not observed"
NOT_STARTED = "not started"
REMOVED = "removed"

NO_KEYS: dict[str, Any] = {
    "etcd_index": 0,
    "keys": [],
    "watchers": [],
    "events": [],
    "ring": [0, 0],
    "ring_size": 0,
}
"""The placeholder for an unknown key space."""

UNKNOWN_STATUS: dict[str, Any] = {
    "term": 0,
    "vote": 0,
    "leader": 0,
    "votes_needed": 0,
    "last_index": 0,
    "last_term": 0,
    "durable_index": 0,
    "commit_index": 0,
    "applied_index": 0,
    "snapshot_index": 0,
    "role": "down",
    "first_index": 1,
    "configuration": "",
    "learner": False,
    "unsynced_records": 0,
    "timer": None,
    "votes": [],
    "peers": [],
    "entries": [],
    "keyspace": NO_KEYS,
    "reports_log": False,
}
"""The placeholders for whatever a server does not report."""

# --- from a member to JSON ----------------------------------------------------------------------


def status_of(member: Member, at: int) -> dict[str, Any]:
    """Return a member's status at time `at` on its own clock."""
    raft = member.raft
    log = raft.log
    role = raft.role
    first = max(log.first_index, log.last_index - MAX_ENTRIES + 1)
    entries = log.entries(first, log.last_index) if first <= log.last_index else ()
    listed = cluster.members(member.store)
    names = {one.id: one.name for one in listed if one.name}
    votes = vote_tally(raft, role) if isinstance(role, Candidate) else []
    peers = peer_views(raft, role) if isinstance(role, Leader) else ()
    return {
        "id": member.id,
        "cluster_id": member.v3.cluster_id,
        "role": role.name,
        "term": raft.term,
        "vote": raft.vote,
        "leader": raft.leader,
        "timer": next_timer_status(member, at),
        "votes": votes,
        "votes_needed": votes_needed(raft),
        "peers": [asdict(peer) for peer in peers],
        "first_index": log.first_index,
        "last_index": log.last_index,
        "last_term": log.last_term,
        "durable_index": log.durable_index,
        "commit_index": log.commit_index,
        "applied_index": log.applied_index,
        "snapshot_index": log.snapshot_index,
        "configuration": str(raft.configuration),
        "learner": raft.configuration.is_learner(member.id),
        "unsynced_records": len(member.unsaved),
        "entries": [[entry.index, entry.term, entry_text(entry)] for entry in entries],
        "labels": [label_to_json(_reported_label(entry, log, names)) for entry in entries],
        "members": [[one.id, one.name, one.client_urls] for one in listed],
        "learners": [one.id for one in listed if one.is_learner],
        "alarms": sorted({alarm_kind(alarm) for alarm in member.v3.store.alarms}),
        "keyspace": keyspace_status(member),
        "v3_store": asdict(store_view(member, MAX_V3_KEYS)),
    }


def next_timer_status(member: Member, at: int) -> dict[str, Any] | None:
    """The Raft timer that fires next."""
    raft = member.raft
    tick_ms = member.config.tick_ms
    deadline = raft.deadline()
    if deadline is None:
        return None
    is_leader = isinstance(raft.role, Leader)
    ticks = raft.config.heartbeat_ticks if is_leader else raft.election_timeout
    remaining_ms = max(0, member.started_at + deadline * tick_ms - at)
    kind = "heartbeat" if is_leader else "election"
    return asdict(TimerView(kind, remaining_ms, ticks * tick_ms, ceil(remaining_ms / tick_ms)))


def entry_text(entry: Entry) -> str:
    """Describe an entry's contents, unless it is large or contains a secret."""
    return _placeholder(entry) or truncate(payload_text(entry.payload))


def _reported_label(entry: Entry, log: RaftLog, names: Mapping[int, str]) -> Label:
    if isinstance(entry.payload, ConfigChange) and names:
        return Label(with_names(entry_label(entry, log), names))
    return Label(_placeholder(entry)) or entry_label(entry, log)


def with_names(text: str, names: Mapping[int, str]) -> str:
    """Replace abbreviated member IDs, such as `S8e9e`, by the members' names."""
    by_abbreviation = {member_name(member): name for member, name in names.items()}
    return re.sub(r"\bS[0-9a-f]+\b", lambda match: by_abbreviation.get(match[0], match[0]), text)


def _placeholder(entry: Entry) -> str:
    """What is reported instead of a large entry or a secret; empty for any other entry."""
    payload = entry.payload
    if isinstance(payload, bytes) and payload:
        if len(payload) > MAX_PAYLOAD_BYTES:
            return f"({len(payload)} bytes)"
        command = decode_command(payload)
        if isinstance(command, Command) and not is_safe_to_show(command.request):
            return REDACTED
    return ""


def keyspace_status(member: Member) -> dict[str, Any]:
    """Return the key space that clients see on this member."""
    watchers = tuple(member.watchers)[-MAX_KEYS:]
    root = find(member.store.root, namespace.CLIENTS)
    nodes = () if root is None else walk_nodes_abridged(root)
    keys = islice(nodes, 1, MAX_KEYS)  # without the root itself
    return {
        "etcd_index": member.store.etcd_index,
        "keys": [asdict(key_view(truncate_node_value(node), member.wall_ns)) for node in keys],
        "watchers": [watcher_text(watcher) for watcher in watchers],
        "events": [truncate(event) for event in last_events(member.store, MAX_EVENTS)],
        "ring": [member.store.history.start_index, len(member.store.history)],
        "ring_size": member.store.history.capacity,
    }


def walk_nodes_abridged(item: Item) -> Iterator[Node]:
    """Yield a tree's nodes in order, replacing the contents of a large directory with a count.

    Sorting 100,000 keys takes a second, and the status is polled five times per second.
    """
    node = node_of(item)
    yield node
    if not isinstance(item, Directory):
        return
    if item.children.count > MAX_CHILDREN:
        placeholder = f"({item.children.count} keys: too many to show)"
        yield replace(node, key=f"{node.key}/...", is_dir=False, value=placeholder)
        return
    for _, child in item.children.items():
        yield from walk_nodes_abridged(child)


def truncate_node_value(node: Node) -> Node:
    """Return the node with its value truncated if it is long."""
    return node if node.value is None else replace(node, value=truncate(node.value))


# --- from JSON to a view ------------------------------------------------------------------------


PLAIN_FIELDS = (
    "id",
    "role",
    "term",
    "vote",
    "leader",
    "votes_needed",
    "first_index",
    "last_index",
    "last_term",
    "durable_index",
    "commit_index",
    "applied_index",
    "snapshot_index",
    "configuration",
    "learner",
    "unsynced_records",
)
"""The fields that are the same in a status and in a view."""


def build_member_view(status: Mapping[str, Any], committed_terms: Mapping[int, int]) -> MemberView:
    """Build a member's view; `committed_terms` maps committed indexes to their terms."""
    plain_fields = {name: status[name] for name in PLAIN_FIELDS}
    timer = TimerView(**status["timer"]) if status["timer"] else None
    conflicting = _conflicting_indexes(status, committed_terms)
    alarms = status.get("alarms", ())
    if "labels" in status:
        labels = [_packed_label(json.dumps(label)) for label in status["labels"]]
    else:
        labels = [pack_label(parse_entry(text)) for _, _, text in status["entries"]]
    entries = tuple(
        EntryView(
            index,
            term,
            text,
            entry_mark(status, index),
            index in conflicting,
            changed=False,
            packed_label=label,
        )
        for (index, term, text), label in zip(status["entries"], labels, strict=True)
    )
    return MemberView(
        **plain_fields,
        name=truncate(str(status.get("name") or member_name(status["id"]))),
        reports_log=bool(status.get("reports_log", True)),
        may_be_learner=bool(status.get("may_be_learner")),
        alarms=None if alarms is None else tuple(map(truncate, alarms)),
        store_note=printable(status.get("store_note", "")),
        alive=status["role"] != "down",
        paused=False,
        timer=timer,
        votes=tuple((voter, granted) for voter, granted in status["votes"]),
        peers=tuple(PeerView(**peer) for peer in status["peers"]),
        changed=frozenset(),
        clock_rate=NORMAL_RATE,
        own_parts=(),
        entries=lambda first, last: tuple(
            entry for entry in entries if first <= entry.index <= last
        ),
        records=lambda count: marks.entry_records(entries[-count:], status["durable_index"]),
        after_crash=lambda: f"its log up to at least entry {status['durable_index']}",
        keyspace=lambda count: keyspace_view(status["keyspace"], count),
        v3_store=lambda count: v3_store_view(status.get("v3_store", {}), count),
    )


@lru_cache(maxsize=2 * MAX_ENTRIES)  # all members report the same entries, again and again
def _packed_label(text: str) -> PackedLabel:
    return pack_label(label_from_json(json.loads(text)))


def _conflicting_indexes(status: Mapping[str, Any], committed_terms: Mapping[int, int]) -> set[int]:
    """Return the indexes at which a member's log conflicts with the committed entries."""
    terms = {index: term for index, term, _ in status["entries"]}
    differing = {index for index, term in terms.items() if committed_terms.get(index, term) != term}
    # Entries past the last committed index conflict if the logs differ at that index.
    last_committed = max(committed_terms, default=0)
    return {index for index in terms if min(index, last_committed) in differing}


def entry_mark(status: Mapping[str, Any], index: int) -> Mark:
    """Return whether an entry is applied, committed, durable or only stored on this member."""
    if index <= status["applied_index"]:
        return Mark.APPLIED
    if index <= status["commit_index"]:
        return Mark.COMMITTED
    return Mark.DURABLE if index <= status["durable_index"] else Mark.STORED


def keyspace_view(status: Mapping[str, Any], count: int) -> KeyspaceView:
    """The key space, with up to `count` keys, watchers and events."""
    return KeyspaceView(
        status["etcd_index"],
        tuple(KeyView(**key) for key in status["keys"][:count]),
        tuple(status["watchers"][-count:]),
        tuple(status["events"][:count]),
        tuple(status.get("ring", (0, 0))),
        status.get("ring_size", 0),
    )


def v3_store_view(status: Mapping[str, Any], count: int) -> V3StoreView:
    """The v3 store, with up to `count` keys, leases and watchers; empty if it is unknown."""
    if not status:
        return V3StoreView()
    # JSON has turned the nested views into dicts, and the tuples into lists.
    parts = {
        "keys": tuple(map(_v3_key_view, status["keys"][:count])),
        "leases": tuple(map(_lease_view, status["leases"][:count])),
        "watchers": tuple(V3WatcherView(**watcher) for watcher in status["watchers"][:count]),
        "comparisons": tuple((holds, text) for holds, text in status["comparisons"]),
        "accounts": tuple(status.get("accounts", ())[:count]),
    }
    return V3StoreView(**{**status, **parts})


def _v3_key_view(key: Mapping[str, Any]) -> V3KeyView:
    versions = tuple(VersionView(**version) for version in key["versions"])
    return replace(V3KeyView(**key), versions=versions)


def _lease_view(lease: Mapping[str, Any]) -> LeaseView:
    return replace(LeaseView(**lease), keys=tuple(lease["keys"]))


# --- multiple servers, and missing ones -----------------------------------------------------------


def committed_terms(statuses: Sequence[Mapping[str, Any]]) -> dict[int, int]:
    """The term of each entry that some member reports as committed, by index."""
    return {
        index: term
        for status in statuses
        for index, term, _ in status["entries"]
        if index <= status["commit_index"]
    }


HIGHLIGHTED_FIELDS = (
    "role",
    "term",
    "vote",
    "leader",
    "votes",
    "peers",
    "last_index",
    "last_term",
    "durable_index",
    "commit_index",
    "applied_index",
    "snapshot_index",
    "configuration",
)
"""The fields that are highlighted when they differ from the previous view."""


def view_with_changes(
    status: Mapping[str, Any], committed_terms: dict[int, int], before: MemberView | None
) -> MemberView:
    """The view of a member, with its changed fields marked."""
    view = build_member_view(status, committed_terms)
    if before is None:
        return view
    changed = (name for name in HIGHLIGHTED_FIELDS if getattr(before, name) != getattr(view, name))
    return replace(view, changed=frozenset(changed))


def placeholder_view(number: int) -> MemberView:
    """Return a placeholder view for a server that has not responded yet."""
    return replace(build_member_view(UNKNOWN_STATUS | {"id": number}, {}), absence=UNREACHABLE)
