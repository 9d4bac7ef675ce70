"""The labels of log entries: `x=1`, `-x`, `no-op`, `txn x=1`, `promote S4`."""

from collections.abc import Collection, Iterable
from functools import lru_cache

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import Command, Expiry, decode_command
from learnetcd.etcd.member.request import ClusterRequest, KeyRequest, Method
from learnetcd.etcd.raft.configuration import ChangeKind, ConfigChange
from learnetcd.etcd.raft.entry import Entry, StoredState
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest
from learnetcd.stepping.labels.requests import (
    change_label,
    range_label,
    short_request_label,
    v2_operand,
)
from learnetcd.view_model.labels.entries import NO_OP, message_label
from learnetcd.view_model.labels.label import Label


def entry_label(entry: Entry, log: RaftLog | StoredState | None = None) -> Label:
    """The text on an entry's tile. Only its log can tell a promotion from an addition."""
    if log is None or not isinstance(entry.payload, ConfigChange):
        return payload_label(entry.payload)
    if isinstance(log, StoredState):
        earlier = [other for other in log.entries if other.index < entry.index]
    else:
        end = min(entry.index, log.last_index + 1)
        earlier = [log.entry(index) for index in range(log.first_index, end)]
    changes = (other.payload for other in earlier if isinstance(other.payload, ConfigChange))
    return change_label(entry.payload, learners_after(log.snapshot.configuration.learners, changes))


def payload_label(payload: bytes | ConfigChange, learners: Collection[int] = ()) -> Label:
    """The same for the payload of an entry or of a forwarded proposal."""
    if isinstance(payload, ConfigChange):
        return change_label(payload, learners)
    return _command_label(payload) if payload else NO_OP


@lru_cache(maxsize=32)  # each frame has the same few entries in every log
def _command_label(payload: bytes) -> Label:
    match decode_command(payload):
        case Expiry():
            return Label("TTL check")
        case Command(request=ClusterRequest(path=path)):
            return Label("version" if path == "/0/version" else "member", verb="publish")
        case Command(request=KeyRequest(method=Method.DELETE) as request):
            return Label("-", v2_operand(request), verb="delete")
        case Command(request=KeyRequest(method=Method.POST) as request):
            return Label(v2_operand(request), verb="post")
        case V3Command(request=V3Request(DeleteRangeRequest() as delete)):
            return Label("-", range_label(delete.key, delete.range_end), verb="delete")
        case Command() | V3Command() as command:
            label = short_request_label(command.request)
            return label if label.verb == "txn" else message_label(label)
        case _:
            return Label("(no effect)")


def learners_after(before: Iterable[int], changes: Iterable[ConfigChange]) -> set[int]:
    """The learners after some membership changes, given those before them."""
    learners = set(before)
    for change in changes:
        for step in change.changes:
            if step.kind is ChangeKind.ADD_LEARNER:
                learners.add(step.member)
            elif step.kind is not ChangeKind.UPDATE:
                learners.discard(step.member)
    return learners
