"""The cluster's members, derived as in etcd: from a snapshot and the log entries after it.

The database has a list too, which etcd uses from 3.6 on. Earlier releases let it drift: a restore
by 3.4 leaves the old cluster's members in it, and 3.5 before 3.5.20 does not save a promotion.
"""

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.raftpb import ConfChangeType
from learnetcd.util.text import text_to_bytes


def parse_member(member_id: int, text: bytes) -> ClusterMember:
    """Read a member's JSON, as it is in the database and in a membership change."""
    try:
        fields = json.loads(text)
        name = str(fields.get("name", ""))
        urls = tuple(map(str, fields.get("peerURLs") or ()))
    except ValueError, AttributeError, TypeError, RecursionError:
        return ClusterMember(member_id)
    return ClusterMember(member_id, name, urls, is_learner=fields.get("isLearner") is True)


def published_members(requests: Iterable[object]) -> Iterator[ClusterMember]:
    """The members that publish their names in some requests, as each does when it starts."""
    for request in requests:
        if isinstance(request, ClusterRequest) and (
            match := re.search(r"/members/([0-9a-f]+)/attributes$", request.path)
        ):
            yield parse_member(int(match[1], 16), text_to_bytes(request.value))


def list_differences(
    logged: Sequence[ClusterMember], stored: Sequence[ClusterMember], changing: set[int]
) -> list[str]:
    """How the database's list differs from the log's. It may yet add or remove `changing`."""
    log = {member.id: member.is_learner for member in logged}
    database = {member.id: member.is_learner for member in stored}
    promoted = {id_ for id_, is_learner in log.items() if database.get(id_) and not is_learner}
    differences = {
        "also lists {}": database.keys() - log.keys() - changing,
        "lacks {}": log.keys() - database.keys() - changing,
        "does not have the promotion of {}": promoted,
    }
    return [
        template.format(", ".join(f"{id_:x}" for id_ in sorted(ids)))
        for template, ids in differences.items()
        if ids
    ]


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
