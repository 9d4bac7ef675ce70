"""The cluster's members, derived as in etcd: from a snapshot and the log entries after it.

The database has a list too, but after a restore by etcd 3.4, it includes the old cluster's members.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.raftpb import ConfChangeType


def parse_member(member_id: int, text: bytes) -> ClusterMember:
    """Read a member's JSON, as it is in the database and in a membership change."""
    try:
        fields = json.loads(text)
        name = str(fields.get("name", ""))
        urls = tuple(map(str, fields.get("peerURLs") or ()))
    except (ValueError, AttributeError, TypeError, RecursionError):
        return ClusterMember(member_id)
    return ClusterMember(member_id, name, urls, is_learner=fields.get("isLearner") is True)


def decode_changes(entries: Iterable[raftpb.Entry]) -> Iterator[raftpb.ConfChange]:
    """The membership changes in some entries."""
    for entry in entries:
        if entry.type == raftpb.EntryType.CONF_CHANGE:
            with suppress(MalformedMessageError):
                yield raftpb.ConfChange.decode(entry.data or b"")


def is_forced(entry: raftpb.Entry) -> bool:
    """Whether `--force-new-cluster` wrote an entry. Any other removal has a request ID."""
    changes = decode_changes([entry])
    return any(change.type == ConfChangeType.REMOVE_NODE and not change.id for change in changes)


def apply_changes(
    start: Iterable[ClusterMember], entries: Iterable[raftpb.Entry], stored_ids: set[int]
) -> list[ClusterMember]:
    """Apply committed entries, except those that etcd rejected when it applied them.

    etcd allows one learner unless a flag raises the limit. The files do not record that flag, so
    another learner counts only if it is among `stored_ids`, the members in the database.
    """
    members = {member.id: member for member in start}
    for change in decode_changes(entries):
        context = change.context or b""
        new = parse_member(change.node_id, context)
        old = members.get(change.node_id)
        others = [member for member in members.values() if member is not old]
        has_learner = any(member.is_learner for member in members.values())
        is_extra_learner = new.is_learner and has_learner
        is_url_taken = any(set(other.peer_urls) & set(new.peer_urls) for other in others)
        if change.type == ConfChangeType.REMOVE_NODE:
            members.pop(new.id, None)
        elif is_url_taken:
            continue
        elif change.type == ConfChangeType.UPDATE_NODE:
            if old:
                members[new.id] = replace(old, peer_urls=new.peer_urls)
        elif b'"isPromote":true' in context:  # etcd logs a promotion as an addition with this flag
            if old:
                members[new.id] = replace(old, is_learner=False)
        elif not is_extra_learner or new.id in stored_ids:
            members.setdefault(new.id, new)
    return list(members.values())
