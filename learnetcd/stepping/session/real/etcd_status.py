"""Collects a real etcd's status from its HTTP endpoints, in the format of `member_status`.

    /v2/stats/self     name, ID, and whether it is the leader
    /debug/vars        Raft state: term, vote, commit index, and a leader's view of its peers
    /v2/members        cluster membership
    /v2/keys           the keys that clients can read on this member
    /v2/stats/store    the number of watchers
    a watch            each change, as soon as this member applies it

The v3 gateway provides the v3 keys and their watch, and without v2 also the name and the members.

etcd exposes its commit index, but not its log entries, timers, disk or messages, so the view omits
those.

Source: etcd 3.4 etcdserver/api/etcdhttp/base.go (raft.status), etcdserver/api/v2stats.
"""

from __future__ import annotations

from base64 import b64decode
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from typing import Any

from learnetcd.etcd.api_v2.trace_json import truncate
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.server.observe.trace_client import KEYS
from learnetcd.etcd.server.observe.v3_observer import MEMBERS, RANGE, STATUS, summarize
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.stepping.session.build_views.v3_keyspace import describe_version
from learnetcd.stepping.session.real.member_status import NO_KEYS, UNKNOWN_STATUS
from learnetcd.stepping.session.views.v3_store import V3KeyView, V3StoreView, VersionView

Json = Mapping[str, Any]

ROLES = {
    "StateLeader": "leader",
    "StateFollower": "follower",
    "StateCandidate": "candidate",
    "StatePreCandidate": "pre-candidate",
}
MODES = {"StateProbe": "probe", "StateReplicate": "replicate", "StateSnapshot": "snapshot"}
MAX_KEYS = 60


def parse_status(pages: Mapping[str, Json]) -> dict[str, Any]:
    """Build the status from the responses; raise `LookupError` or similar if they're malformed."""
    # etcd writes member IDs in hexadecimal, except in the responses of the v3 gateway.
    identity, members = v3_identity(pages) if STATUS in pages else v2_identity(pages)
    status = pages["/debug/vars"]["raft.status"]
    commit = int(status["commit"])
    voters = " ".join(map(str, members))
    store = v3_store(pages[RANGE]) if RANGE in pages else {}
    return UNKNOWN_STATUS | {
        "id": int(identity["id"], 16),
        "name": str(identity["name"]),
        "role": ROLES[status["raftState"]],
        "term": int(status["term"]),
        "vote": int(status["vote"], 16),
        "leader": int(status["lead"], 16),
        "votes_needed": majority(len(members)),
        "peers": [
            peer_status(member, progress)
            for member, progress in status["progress"].items()
            if member != identity["id"]
        ],
        "first_index": commit + 1,  # etcd doesn't expose its entries
        "last_index": commit,
        "last_term": int(status["term"]),
        "durable_index": commit,
        "commit_index": commit,
        "applied_index": int(status["applied"]),
        "configuration": f"voters=({voters})",
        "learner": bool(pages.get(STATUS, {}).get("isLearner")),
        "keyspace": keyspace(pages.get(KEYS, {}), pages),
        "v3_store": store,
        "gates": {},
        "members": list(listed_members(pages)),
    }


def listed_members(pages: Mapping[str, Json]) -> Iterator[tuple[int, str, list[str]]]:
    """The ID, the name and the client URLs of each member."""
    page = pages[MEMBERS] if STATUS in pages else pages["/v2/members"]
    for member in page.get("members", []):
        member_id = int(member["ID"]) if STATUS in pages else int(member["id"], 16)
        yield member_id, member.get("name", ""), member.get("clientURLs") or []


def v2_identity(pages: Mapping[str, Json]) -> tuple[Json, list[int]]:
    """Return the member's ID and name, and the IDs of the voters."""
    members = [int(member["id"], 16) for member in pages["/v2/members"]["members"]]
    return pages["/v2/stats/self"], members


def v3_identity(pages: Mapping[str, Json]) -> tuple[Json, list[int]]:
    """Like `v2_identity`, from the responses of the v3 gateway."""
    member_id = int(pages[STATUS]["header"]["member_id"])
    members = pages[MEMBERS].get("members", [])
    names = {int(member["ID"]): member.get("name", "") for member in members}
    voters = [int(member["ID"]) for member in members if not member.get("isLearner")]
    return {"id": f"{member_id:x}", "name": names.get(member_id, "")}, voters


def peer_status(member: str, progress: Json) -> dict[str, Any]:
    """Convert the leader's record of a peer's replication progress."""
    return {
        "member": int(member, 16),
        "next_index": int(progress["next"]),
        "match_index": int(progress["match"]),
        "mode": MODES.get(progress["state"], str(progress["state"])),
        "paused": False,
        "inflight": 0,
    }


def keyspace(tree: Json, pages: Mapping[str, Json]) -> dict[str, Any]:
    """Return the key space that clients see on this member."""
    keys = list(flatten_nodes(tree.get("node", {}).get("nodes", [])))
    watchers = int(pages.get("/v2/stats/store", {}).get("watchers", 0))
    watcher_lines = []
    if watchers:
        watcher_lines.append(f"{watchers}, including this TUI; their keys are not reported")
    return NO_KEYS | {
        "etcd_index": max((key["modified_index"] for key in keys), default=0),
        "keys": keys[:MAX_KEYS],
        "watchers": watcher_lines,
    }


def flatten_nodes(found: list[Json]) -> Iterator[dict[str, Any]]:
    """All nodes, each directory before its contents."""
    for node in found:
        yield {
            "path": str(node["key"]),
            "value": truncate(str(node.get("value", ""))),
            "is_dir": bool(node.get("dir", False)),
            "created_index": int(node["createdIndex"]),
            "modified_index": int(node["modifiedIndex"]),
            "seconds_left": node.get("ttl"),
        }
        yield from flatten_nodes(node.get("nodes", []))


def v3_store(response: Json) -> dict[str, Any]:
    """Convert a range response to a view of the v3 store, with each key's latest version."""
    keys = tuple(map(v3_key_status, response.get("kvs", [])))
    return asdict(V3StoreView(int(response["header"]["revision"]), keys=keys))


def v3_key_status(kv: Json) -> V3KeyView:
    """Convert one key-value pair."""
    key = b64decode(kv["key"])
    object_name, text = describe_version(key, b64decode(kv.get("value", "")), b"")
    latest = VersionView(int(kv["mod_revision"]), text, int(kv["version"]), bool(object_name))
    lease = int(kv.get("lease", 0))
    return V3KeyView(format_bytes(key), (latest,), lease, is_cut=False, object_name=object_name)


def event_to_trace_line(event: Json, name: str) -> dict[str, Any]:
    """Convert a watch event to a line of the trace stream."""
    if "kv" in event:  # only v3 events have this field
        summary = summarize(dict(event))
        change = str(summary["change"])
        counter = "revision"
        position = int(summary["revision"])
        citation = "etcd v3: Watch"
    else:
        node = event["node"]
        value = "" if "value" not in node else f"={node['value']}"
        change = f"{event['action']} {node['key']}{value}"
        counter = "etcd index"
        position = int(node["modifiedIndex"])
        citation = "etcd v2: wait=true, recursive, stream"
    return {
        "kind": "KeyChanged",
        "fields": {"change": truncate(change), "counter": counter, "position": position},
        "sentence": f"{name} has applied {truncate(change)} at {counter} {position}.",
        "citation": citation,
        "source": "",
        "landmark": True,
        "aside": False,
    }
