"""Raft's values and etcd's, there and back."""

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.member.request import with_request_id
from learnetcd.etcd.raft.configuration import (
    Change,
    ChangeKind,
    ConfigChange,
    Configuration,
    Transition,
)
from learnetcd.etcd.raft.entry import MAX_PAYLOAD_BYTES, Entry, HardState, Snapshot
from learnetcd.etcd.storage import mapping
from learnetcd.etcd.storage.record import MAX_DATA
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.wire import raftpb

UINT64 = st.integers(0, 2**64 - 1)
CHANGES = st.builds(Change, st.sampled_from(ChangeKind), UINT64)
V1_CHANGES = st.builds(
    ConfigChange, st.tuples(CHANGES), context=st.binary(max_size=30), legacy=st.just(True)
)
V2_CHANGES = st.builds(
    ConfigChange,
    st.lists(CHANGES, max_size=3).map(tuple),
    st.sampled_from(Transition),
    st.binary(max_size=30),
)
ENTRIES = st.builds(Entry, UINT64, UINT64, st.binary(max_size=50) | V1_CHANGES | V2_CHANGES)
IDS = st.lists(UINT64, max_size=4).map(tuple)


def store_with(values):
    store = Store(("0", "1"))
    for value in values:
        store.create("/1/queue", value, in_order=True)
    return store


SNAPSHOTS = st.builds(
    Snapshot,
    UINT64,
    UINT64,
    st.builds(Configuration, IDS, IDS, IDS, IDS, st.booleans()),
    st.lists(st.text(), max_size=3).map(store_with),
)


@given(ENTRIES)
def test_entries_round_trip(entry):
    data = mapping.to_entry(entry).encode()
    assert mapping.from_entry(raftpb.Entry.decode(data)) == entry


def test_largest_payload_fits_in_a_record_with_any_index_and_term():
    last = 2**64 - 1
    change = ConfigChange(
        (Change(ChangeKind.ADD_VOTER, last),), context=bytes(MAX_PAYLOAD_BYTES), legacy=True
    )
    for payload in (bytes(MAX_PAYLOAD_BYTES), change, replace(change, legacy=False)):
        assert len(mapping.to_entry(Entry(last, last, payload)).encode()) < MAX_DATA


@given(V1_CHANGES, st.integers(1, 2**64 - 1))
def test_request_id_is_stored_in_the_conf_change_id_field(change, request_id):
    marked = with_request_id(change, request_id)
    wire = mapping.to_change(marked)
    assert isinstance(wire, raftpb.ConfChange)
    assert (wire.id, wire.context or b"") == (request_id, change.context)
    assert mapping.from_change(wire) == marked


@given(SNAPSHOTS)
def test_snapshots_round_trip(snapshot):
    data = mapping.to_snapshot(snapshot).encode()
    decoded = mapping.from_snapshot(raftpb.Snapshot.decode(data))
    assert decoded.state.digest() == snapshot.state.digest()
    assert replace(decoded, state=None) == replace(snapshot, state=None)
    assert mapping.to_snapshot(decoded).encode() == data


def test_an_empty_entry_has_no_data():
    assert mapping.to_entry(Entry(5, 2)).encode().hex(" ") == "08 00 10 02 18 05"


def test_hard_state_round_trips():
    state = HardState(3, 2**63, 17)
    assert mapping.from_hard_state(mapping.to_hard_state(state)) == state
