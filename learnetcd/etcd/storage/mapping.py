"""Mapping: conversions between our Raft types and etcd's protobuf messages.

    learnetcd.etcd.raft                              etcd
    Entry(5, 2, b"hi")                               Entry(NORMAL, term=2, index=5, data=b"hi")
    Entry(5, 2, b"")                                 Entry(NORMAL, term=2, index=5, data=None)
    Entry(5, 2, ConfigChange(add voter 4, legacy))   Entry(CONF_CHANGE, ..., data=ConfChange)
    Entry(5, 2, ConfigChange(add voter 4))           Entry(CONF_CHANGE_V2, ..., data=ConfChangeV2)
    Configuration(voters=(1, 2))                     ConfState(voters=(1, 2))
    Snapshot(44, 2, configuration, Store)            Snapshot({"Root":{"Path":"/", ..., metadata)

etcd's legacy `ConfChange` has a field for the ID of the request that proposed the change. We carry
that ID in the context instead (see `learnetcd.etcd.member.request.with_request_id`), and this
module moves it between the two.

Source: etcd 3.4 raft/raftpb.
"""

from learnetcd.etcd.member.request import request_id_of, with_request_id
from learnetcd.etcd.raft.configuration import (
    Change,
    ChangeKind,
    ConfigChange,
    Configuration,
    Transition,
)
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.store_v2.snapshot_json import decode_store, snapshot_json
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.raftpb import ConfChangeTransition, ConfChangeType, EntryType

_KINDS = {
    ChangeKind.ADD_VOTER: ConfChangeType.ADD_NODE,
    ChangeKind.REMOVE: ConfChangeType.REMOVE_NODE,
    ChangeKind.UPDATE: ConfChangeType.UPDATE_NODE,
    ChangeKind.ADD_LEARNER: ConfChangeType.ADD_LEARNER_NODE,
}
_KINDS_BACK = {theirs: ours for ours, theirs in _KINDS.items()}

_TRANSITIONS = {
    Transition.AUTO: ConfChangeTransition.AUTO,
    Transition.JOINT_IMPLICIT: ConfChangeTransition.JOINT_IMPLICIT,
    Transition.JOINT_EXPLICIT: ConfChangeTransition.JOINT_EXPLICIT,
}
_TRANSITIONS_BACK = {theirs: ours for ours, theirs in _TRANSITIONS.items()}


# --- entries ------------------------------------------------------------------------------------


def to_entry(entry: Entry) -> raftpb.Entry:
    """Convert an entry to etcd's form."""
    payload = entry.payload
    if isinstance(payload, bytes):
        return raftpb.Entry(EntryType.NORMAL, entry.term, entry.index, payload or None)
    kind = EntryType.CONF_CHANGE if payload.legacy else EntryType.CONF_CHANGE_V2
    return raftpb.Entry(kind, entry.term, entry.index, to_change(payload).encode())


def from_entry(entry: raftpb.Entry) -> Entry:
    """Convert an entry from etcd's form.

    Raises `MalformedMessageError` if the data does not fit the type.
    """
    data = entry.data or b""
    payload: bytes | ConfigChange = data
    # A configuration change always has data. The decoder rejects an empty one.
    if entry.type == EntryType.CONF_CHANGE:
        payload = from_change(raftpb.ConfChange.decode(data))
    elif entry.type == EntryType.CONF_CHANGE_V2:
        payload = from_change_v2(raftpb.ConfChangeV2.decode(data))
    return Entry(entry.index, entry.term, payload)


def to_change(change: ConfigChange) -> raftpb.ConfChange | raftpb.ConfChangeV2:
    """Convert a configuration change to etcd's form."""
    if not change.legacy:
        return _to_change_v2(change)
    (single,) = change.changes
    kind = _KINDS[single.kind]
    request_id = request_id_of(change)
    id_prefix = b"%d " % request_id  # as `with_request_id` writes it
    # A context may begin with a number that is no such prefix, or that etcd's field cannot hold.
    if 0 < request_id < 2**64 and change.context.startswith(id_prefix):
        context = change.context.removeprefix(id_prefix)
        return raftpb.ConfChange(request_id, kind, single.member, context or None)
    return raftpb.ConfChange(0, kind, single.member, change.context or None)


def _to_change_v2(change: ConfigChange) -> raftpb.ConfChangeV2:
    changes = tuple(
        raftpb.ConfChangeSingle(_KINDS[single.kind], single.member) for single in change.changes
    )
    return raftpb.ConfChangeV2(_TRANSITIONS[change.transition], changes, change.context or None)


def from_change(change: raftpb.ConfChange) -> ConfigChange:
    """Convert a legacy configuration change from etcd's form."""
    single = Change(_KINDS_BACK[change.type], change.node_id)
    ours = ConfigChange((single,), context=change.context or b"", legacy=True)
    return with_request_id(ours, change.id) if change.id else ours


def from_change_v2(change: raftpb.ConfChangeV2) -> ConfigChange:
    """Convert a `ConfChangeV2` from etcd's form."""
    changes = tuple(Change(_KINDS_BACK[single.type], single.node_id) for single in change.changes)
    return ConfigChange(changes, _TRANSITIONS_BACK[change.transition], change.context or b"")


# --- hard state, snapshots ----------------------------------------------------------------------


def to_hard_state(hard_state: HardState) -> raftpb.HardState:
    """Convert a hard state to etcd's form."""
    return raftpb.HardState(hard_state.term, hard_state.vote, hard_state.commit_index)


def from_hard_state(hard_state: raftpb.HardState) -> HardState:
    """Convert a hard state from etcd's form."""
    return HardState(hard_state.term, hard_state.vote, hard_state.commit)


def to_snapshot(snapshot: Snapshot) -> raftpb.Snapshot:
    """Convert a snapshot to etcd's form. This modifies nothing, so it is safe in any thread."""
    assert isinstance(snapshot.state, Store), f"not a store: {snapshot.state!r}"
    members = snapshot.configuration
    conf_state = raftpb.ConfState(
        members.voters,
        members.learners,
        members.outgoing,
        members.learners_next,
        members.auto_leave,
    )
    metadata = raftpb.SnapshotMetadata(conf_state, snapshot.index, snapshot.term)
    return raftpb.Snapshot(snapshot_json(snapshot.state), metadata)


def from_snapshot(snapshot: raftpb.Snapshot) -> Snapshot:
    """Convert a snapshot from etcd's form.

    Raises `InvalidStoreSnapshotError` if its store is invalid.
    """
    metadata = snapshot.metadata
    members = metadata.conf_state
    configuration = Configuration(
        voters=members.voters,
        outgoing=members.voters_outgoing,
        learners=members.learners,
        learners_next=members.learners_next,
        auto_leave=members.auto_leave,
    )
    return Snapshot(
        metadata.index, metadata.term, configuration, decode_store(snapshot.data or b"")
    )
