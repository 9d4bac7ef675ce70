"""Collects a real etcd's status from its HTTP endpoints, in the format of `member_status`.

`etcd_observer` lists the endpoints. Any but `/debug/vars` may be missing, so some facts have
several sources, of which the first that is available counts:

    the members    the v3 list, the v2 list, or a leader's progress records, which have only IDs
    its name       that list, its v2 statistics, or its command line
    the alarms     its v3 status, or its health

etcd exposes its commit index, but not its log entries, timers, disk or messages, so the view omits
those.

Source: etcd 3.4 etcdserver/api/etcdhttp/base.go (raft.status), etcdserver/api/v2stats.
"""

import re
from base64 import b64decode
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from functools import lru_cache
from itertools import pairwise
from typing import Any

from learnetcd.etcd.api_v2.trace_json import truncate
from learnetcd.etcd.api_v3.message_json import read_message
from learnetcd.etcd.kubernetes.writes import object_name_from_key
from learnetcd.etcd.member.api_v3.v3_descriptions import describe_event
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.server.observe.etcd_observer import (
    HEALTH,
    PROBLEMS,
    V2_MEMBERS,
    V2_SELF,
    V2_STORE,
    VARIABLES,
)
from learnetcd.etcd.server.observe.gateway import IS_LEARNER, MEMBERS, RANGE, STATUS
from learnetcd.etcd.server.observe.known_keys import KEYS, MAX_KEYS, flatten
from learnetcd.etcd.store_v3.rules import format_bytes
from learnetcd.etcd.wire.rpcpb.values import Event, EventType
from learnetcd.stepping.session.build_views.v3_keyspace import describe_version
from learnetcd.stepping.session.real.hidden_values import HIDDEN
from learnetcd.stepping.session.real.member_status import NO_KEYS, UNKNOWN_STATUS
from learnetcd.stepping.session.real.roster import ListedMember
from learnetcd.stepping.session.views.v3_store import V3KeyView, V3StoreView, VersionView

Json = Mapping[str, Any]

ROLES = {
    "StateLeader": "leader",
    "StateFollower": "follower",
    "StateCandidate": "candidate",
    "StatePreCandidate": "pre-candidate",
}
MODES = {"StateProbe": "probe", "StateReplicate": "replicate", "StateSnapshot": "snapshot"}
SOME_KEYS = "Only some keys are listed: the first ones, and those that have changed since."


def parse_status(pages: Mapping[str, Json]) -> dict[str, Any]:
    """Build the status from the responses; raise `LookupError` or similar if they're malformed."""
    # etcd writes member IDs in hexadecimal, except in the responses of the v3 gateway.
    status = pages[VARIABLES]["raft.status"]
    member_id = int(status["id"], 16)
    commit = int(status["commit"])
    members = list(listed_members(pages))
    voters = [member.id for member in members if not member.is_learner]
    names = {member.id: member.published_name for member in members}
    is_rejected_as_learner = pages.get(PROBLEMS, {}).get(MEMBERS) == IS_LEARNER
    v3_status = pages.get(STATUS, {})
    header = (v3_status or pages.get(MEMBERS, {})).get("header", {})
    return UNKNOWN_STATUS | {
        "cluster_id": int(header.get("cluster_id", 0)),
        "command_line": " ".join(pages[VARIABLES].get("cmdline", ())),
        "id": member_id,
        "name": names.get(member_id) or own_name(pages),
        "role": ROLES[status["raftState"]],
        "term": int(status["term"]),
        "vote": int(status["vote"], 16),
        "leader": int(status["lead"], 16),
        "votes_needed": majority(len(voters)),
        "peers": [
            peer_status(member, progress)
            for member, progress in status["progress"].items()
            if member != status["id"]
        ],
        "first_index": commit + 1,  # etcd doesn't expose its entries
        "last_index": commit,
        "last_term": int(status["term"]),
        "durable_index": commit,
        "commit_index": commit,
        # Raft's own `applied` includes the entries that are only queued for the applier.
        "applied_index": min(commit, int(v3_status.get("raftAppliedIndex", 0))),
        "configuration": f"voters=({' '.join(map(str, voters))})",
        "learner": bool(v3_status.get("isLearner")) or is_rejected_as_learner,
        "may_be_learner": not (v3_status or is_rejected_as_learner),
        "alarms": alarms(pages),
        "keyspace": keyspace(pages.get(KEYS, {}), pages),
        "v3_store": v3_store(pages[RANGE]) if RANGE in pages else {},
        "store_note": store_note(pages),
        "gates": {},
        "members": members,
    }


def listed_members(pages: Mapping[str, Json]) -> Iterator[ListedMember]:
    """The members, as far as this one reports them."""
    if MEMBERS in pages:
        for member in pages[MEMBERS].get("members", []):
            urls = tuple(member.get("clientURLs") or ())
            is_learner = bool(member.get("isLearner"))
            yield ListedMember(int(member["ID"]), member.get("name", ""), urls, is_learner)
    elif V2_MEMBERS in pages:
        for member in pages[V2_MEMBERS]["members"]:
            urls = tuple(member.get("clientURLs") or ())
            yield ListedMember(int(member["id"], 16), member.get("name", ""), urls)
    else:
        for member_id in sorted(pages[VARIABLES]["raft.status"]["progress"]):
            yield ListedMember(int(member_id, 16), "", ())


def own_name(pages: Mapping[str, Json]) -> str:
    """The member's name; empty if it comes from a variable or a file, and v2 is off."""
    if V2_SELF in pages:
        return str(pages[V2_SELF]["name"])
    words = [part for word in pages[VARIABLES].get("cmdline", ()) for part in word.split("=", 1)]
    return next((value for flag, value in pairwise(words) if flag in ("--name", "-name")), "")


def alarms(pages: Mapping[str, Json]) -> list[str] | None:
    """The kinds of the cluster's alarms, as this member has applied them; None if unknown."""
    if STATUS in pages:  # "memberID:7 alarm:NOSPACE "
        text = " ".join(pages[STATUS].get("errors", ()))
    elif HEALTH in pages:  # "ALARM NOSPACE"
        text = pages[HEALTH].get("reason", "")
    else:
        return None
    return sorted(set(re.findall(r"(?:alarm:|ALARM) *([A-Z]+)", text)))


def store_note(pages: Mapping[str, Json]) -> str:
    """Why some or all keys are missing."""
    problems = pages.get(PROBLEMS, {})
    for path, keys in ((RANGE, "v3 keys"), (KEYS, "v2 keys")):
        if path in problems:
            return f"Its {keys} are not shown: {problems[path]}."
    return SOME_KEYS if any(pages.get(path, {}).get("more") for path in (RANGE, KEYS)) else ""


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
    keys = list(map(v2_key_status, flatten(dict(tree.get("node", {})))))
    watchers = int(pages.get(V2_STORE, {}).get("watchers", 0))
    watcher_lines = []
    if watchers:
        watcher_lines.append(f"{watchers}, including this TUI; their keys are not reported")
    return NO_KEYS | {
        "etcd_index": max((key["modified_index"] for key in keys), default=0),
        "keys": keys[:MAX_KEYS],
        "watchers": watcher_lines,
    }


def v2_key_status(node: Json) -> dict[str, Any]:
    """Convert one node."""
    return {
        "path": str(node["key"]),
        "value": truncate(str(node.get("value", ""))),
        "is_dir": bool(node.get("dir", False)),
        "created_index": int(node["createdIndex"]),
        "modified_index": int(node["modifiedIndex"]),
        "seconds_left": node.get("ttl"),
    }


def v3_store(response: Json) -> dict[str, Any]:
    """Convert a range response to a view of the v3 store, with each key's latest version."""
    kvs = sorted(response.get("kvs", []), key=lambda kv: b64decode(kv["key"]))
    keys = tuple(map(v3_key_status, kvs))
    return asdict(V3StoreView(int(response["header"]["revision"]), keys=keys))


def v3_key_status(kv: Json) -> V3KeyView:
    """Convert one key-value pair."""
    object_name, text = _describe_version(kv["key"], kv.get("value", ""))
    latest = VersionView(int(kv["mod_revision"]), text, int(kv["version"]), bool(object_name))
    key = format_bytes(b64decode(kv["key"]))
    return V3KeyView(key, (latest,), int(kv.get("lease", 0)), is_cut=False, object_name=object_name)


@lru_cache(maxsize=2 * MAX_KEYS)  # every status has the same keys again
def _describe_version(key: str, value: str) -> tuple[str, str]:
    return describe_version(b64decode(key), b64decode(value), b"")


def event_to_trace_line(event: Json, name: str) -> dict[str, Any]:
    """Convert a watch event to a line of the trace stream, with a variant that hides the value."""
    if "kv" in event:  # only v3 events have this field
        parsed = read_message(Event, dict(event), "event")
        change = describe_event(parsed)
        hidden_change = _describe_without_value(parsed)
        counter = "revision"
        position = int(event["kv"]["mod_revision"])
        citation = "etcd v3: Watch"
    else:
        node = event["node"]
        change = hidden_change = f"{event['action']} {node['key']}"
        if "value" in node:
            change += f"={node['value']}"
            hidden_change += f"={HIDDEN}"
        counter = "etcd index"
        position = int(node["modifiedIndex"])
        citation = "etcd v2: wait=true, recursive, stream"

    def wording(text: str) -> dict[str, Any]:
        return {
            "fields": {"change": truncate(text), "counter": counter, "position": position},
            "sentence": f"{name} has applied {truncate(text)} at {counter} {position}.",
        }

    return wording(change) | {
        "kind": "KeyChanged",
        "without_value": wording(hidden_change),
        "citation": citation,
        "source": "",
        "landmark": True,
        "aside": False,
    }


def _describe_without_value(event: Event) -> str:
    assert event.kv is not None, "the caller has checked that"
    key = event.kv.key
    object_name = object_name_from_key(key)
    if event.type == EventType.DELETE:
        return f"delete {object_name or format_bytes(key)}"
    if object_name:
        return f"{'create' if event.kv.version == 1 else 'update'} {object_name}"
    return f"put {format_bytes(key)}={HIDDEN}"
