"""Membership as the store has it, written as real etcd wrote it for the same log."""

import json
from pathlib import Path

import pytest

from learnetcd.etcd.member.apply import apply_entry
from learnetcd.etcd.member.bootstrap import initial_entries, initial_stored_state
from learnetcd.etcd.member.cluster import (
    ClusterMember,
    encode_context,
    members,
    removed_member_ids,
    version,
)
from learnetcd.etcd.member.command import Command
from learnetcd.etcd.member.inputs import ApplyDue, CampaignAsked, WalSynced
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import ClusterRequest, MembershipRequest, Outcome
from learnetcd.etcd.raft import (
    PROFILES,
    Change,
    ChangeKind,
    ConfigChange,
    Configuration,
    Entry,
    Snapshot,
    StoredState,
)
from learnetcd.etcd.storage import mapping
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.store_v2 import EtcdError
from learnetcd.etcd.store_v2.snapshot_json import decode_store, snapshot_json
from learnetcd.etcd.wire import raftpb, snappb
from tests.support.paths import VECTORS

SINGLE_MEMBER = ClusterMember(0x8E9E05C52164694D, "a", ("http://localhost:2380",))
THREE_MEMBERS = [
    ClusterMember(number, "abc"[number - 1], (f"http://{number}:2380",)) for number in (3, 1, 2)
]


def bootstrap_member(*initial_members: ClusterMember) -> Member:
    """A member of a new cluster, with its first entries applied."""
    member = Member(
        initial_members[0].id, PROFILES["etcd-3.3"], initial_stored_state(initial_members), seed=1
    )
    member.start()
    member.step(ApplyDue(0, len(initial_members)))
    return member


def apply_change(member: Member, change: ConfigChange) -> EtcdError | None:
    """Apply a change of members as the next entry; give the refusal."""
    events = []
    member.tracer = lambda _, event: events.append(event)
    apply_entry(member, Entry(member.applied_index + 1, 2, change), [])
    (result,) = [event.result for event in events if type(event).__name__ == "EntryApplied"]
    return result


def change(kind: ChangeKind, target: ClusterMember, **options) -> ConfigChange:
    removes = kind is ChangeKind.REMOVE
    encoded_context = b"" if removes else encode_context(target, **options)
    return ConfigChange((Change(kind, target.id),), context=encoded_context, legacy=True)


# -- beginning --------------------------------------------------------------------------------


def test_a_new_cluster_begins_with_the_bytes_that_etcd_writes():
    records = json.loads((VECTORS / "single" / "wal.json").read_text())["records"]
    (first,) = [record["entry"] for record in records if record.get("entry", {}).get("index") == 1]
    conf_change = first["conf_change"]
    founder = json.loads(conf_change["context"])
    (entry,) = initial_entries(
        [ClusterMember(founder["id"], founder["name"], tuple(founder["peerURLs"]))]
    )
    wire_entry = mapping.to_entry(entry)
    assert (wire_entry.index, wire_entry.term) == (1, 1)
    assert (
        wire_entry.data
        == raftpb.ConfChange(
            0, raftpb.ConfChangeType.ADD_NODE, founder["id"], conf_change["context"].encode()
        ).encode()
    )


def test_bootstrapped_member_knows_all_initial_members():
    member = bootstrap_member(*THREE_MEMBERS)
    assert member.raft.configuration.voters == (1, 2, 3)
    assert [peer.id for peer in members(member.store)] == [1, 2, 3]
    assert members(member.store)[0].peer_urls == ("http://1:2380",)
    assert member.store.etcd_index == 3
    assert (member.raft.term, member.raft.log.commit_index) == (1, 3)


def test_a_cluster_of_one_elects_itself_and_publishes_its_name():
    member = bootstrap_member(SINGLE_MEMBER)
    member.step(CampaignAsked(0))
    member.step(WalSynced(0, 9))
    member.step(ApplyDue(0, 9))
    assert member.raft.leader == SINGLE_MEMBER.id
    publish(member, "attributes", '{"clientURLs":["http://localhost:2379"],"name":"a&b"}')
    (published,) = members(member.store)
    assert published == ClusterMember(
        SINGLE_MEMBER.id, "a&b", SINGLE_MEMBER.peer_urls, ("http://localhost:2379",)
    )
    attributes = member.store.get(f"/0/members/{SINGLE_MEMBER.id:x}/attributes").node.value
    assert attributes == '{"name":"a\\u0026b","clientURLs":["http://localhost:2379"]}'


def publish(member: Member, name: str, value: str, member_id: int = SINGLE_MEMBER.id) -> None:
    """Apply a write of the cluster's own."""
    request = ClusterRequest(f"/0/members/{member_id:x}/{name}", value)
    entry = Entry(member.applied_index + 1, 2, Command(7, request).encode())
    apply_entry(member, entry, [])


def test_cluster_version_is_read_from_the_store():
    member = bootstrap_member(SINGLE_MEMBER)
    assert version(member.store) == ""
    command = Command(7, ClusterRequest("/0/version", "3.4.0"))
    apply_entry(member, Entry(2, 2, command.encode()), [])
    assert version(member.store) == "3.4.0"
    assert member.store.etcd_index == 2


# -- changing ---------------------------------------------------------------------------------

NEW_MEMBER = ClusterMember(9, peer_urls=("http://9:2380",))
LEARNER = ClusterMember(9, peer_urls=("http://9:2380",), is_learner=True)


def test_adding_a_member_raises_the_index_by_one_and_removing_by_two():
    member = bootstrap_member(*THREE_MEMBERS)
    assert apply_change(member, change(ChangeKind.ADD_VOTER, NEW_MEMBER)) is None
    assert member.store.etcd_index == 4
    assert apply_change(member, change(ChangeKind.REMOVE, NEW_MEMBER)) is None
    assert member.store.etcd_index == 6
    assert removed_member_ids(member.store) == {9}
    assert [peer.id for peer in members(member.store)] == [1, 2, 3]


def test_promoted_learner_keeps_its_peer_urls():
    member = bootstrap_member(*THREE_MEMBERS)
    assert apply_change(member, change(ChangeKind.ADD_LEARNER, LEARNER)) is None
    assert members(member.store)[-1] == LEARNER
    promotion = change(ChangeKind.ADD_VOTER, ClusterMember(9), is_promotion=True)
    assert apply_change(member, promotion) is None
    assert members(member.store)[-1] == NEW_MEMBER
    assert member.raft.configuration.voters == (1, 2, 3, 9)


def test_member_update_changes_its_peer_urls():
    member = bootstrap_member(*THREE_MEMBERS)
    moved = ClusterMember(2, peer_urls=("http://new:2380",))
    assert apply_change(member, change(ChangeKind.UPDATE, moved)) is None
    assert members(member.store)[1].peer_urls == ("http://new:2380",)


@pytest.mark.parametrize(
    ("before", "invalid_change", "reason"),
    [
        ([], change(ChangeKind.ADD_VOTER, THREE_MEMBERS[0]), "ID exists"),
        ([], change(ChangeKind.REMOVE, NEW_MEMBER), "ID not found"),
        ([], change(ChangeKind.UPDATE, NEW_MEMBER), "ID not found"),
        ([], change(ChangeKind.ADD_VOTER, NEW_MEMBER, is_promotion=True), "ID not found"),
        (
            [],
            change(ChangeKind.ADD_VOTER, THREE_MEMBERS[0], is_promotion=True),
            "only promote a learner",
        ),
        ([], change(ChangeKind.ADD_VOTER, ClusterMember(9, "", ("http://1:2380",))), "peerURL"),
        ([], change(ChangeKind.UPDATE, ClusterMember(2, "", ("http://1:2380",))), "peerURL"),
        (
            [change(ChangeKind.REMOVE, THREE_MEMBERS[0])],
            change(ChangeKind.ADD_VOTER, THREE_MEMBERS[0]),
            "removed",
        ),
        (
            [change(ChangeKind.ADD_LEARNER, LEARNER)],
            change(ChangeKind.ADD_LEARNER, ClusterMember(8, "", ("http://8",), is_learner=True)),
            "too many learner",
        ),
    ],
)
def test_invalid_membership_change_is_rejected_and_changes_nothing(before, invalid_change, reason):
    member = bootstrap_member(*THREE_MEMBERS)
    for earlier_change in before:
        assert apply_change(member, earlier_change) is None
    state_before = (member.store.digest(), member.raft.configuration)
    error = apply_change(member, invalid_change)
    assert error.code == 300
    assert reason in error.cause
    assert (member.store.digest(), member.raft.configuration) == state_before


def test_attributes_of_a_removed_member_are_not_written():
    member = bootstrap_member(*THREE_MEMBERS)
    assert apply_change(member, change(ChangeKind.REMOVE, THREE_MEMBERS[0])) is None
    state_before = member.store.digest()
    publish(member, "attributes", '{"name":"c"}', member_id=THREE_MEMBERS[0].id)
    assert member.store.digest() == state_before


def test_malformed_member_attributes_are_not_written():
    member = bootstrap_member(SINGLE_MEMBER)
    for name, value in (
        ("attributes", "no JSON"),
        ("attributes", "[]"),
        ("attributes", '{"name":5}'),
        ("raftAttributes/x", "below a file"),
    ):
        state_before = member.store.digest()
        publish(member, name, value)
        assert member.store.digest() == state_before


def test_membership_change_works_without_member_records_in_the_store(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    add = ConfigChange((Change(ChangeKind.ADD_LEARNER, 4),))
    request_id = cluster.submit(1, MembershipRequest(add))
    cluster.settle()
    assert cluster.responses[request_id].outcome is Outcome.DONE
    assert cluster.members[1].store.etcd_index == 0


# -- against etcd -----------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("directory", "snapshot"),
    [
        ("single", "0000000000000002-0000000000000016"),
        ("single", "0000000000000002-0000000000000021"),
        ("cluster/a", "0000000000000003-0000000000000017"),
        ("cluster/c", "0000000000000003-0000000000000012"),
    ],
)
def test_replaying_an_etcd_log_reproduces_its_snapshot(directory, snapshot):
    """Every entry from the first on, applied here: keys, members, version, expiry, all of it."""
    ours = replay_log(VECTORS / directory, until=int(snapshot[17:], 16))
    theirs = decode_store(
        read_snapshot_data(VECTORS / directory / "member" / "snap" / f"{snapshot}.snap")
    )
    assert ours.digest() == theirs.digest()
    assert without_volatile_fields(ours) == without_volatile_fields(theirs)


def replay_log(data_dir: Path, until: int):
    """The store after the entries of a data directory up to an index, each applied by a member."""
    wal_scan = scan(RealFiles(), Directory(str(data_dir)))
    entries = {}
    for record in wal_scan.records:
        if record.type.name == "ENTRY":
            entry = mapping.from_entry(raftpb.Entry.decode(record.data))
            entries[entry.index] = entry  # what comes later replaces what was there
    empty_state = StoredState(Snapshot(0, 0, Configuration(())))
    member = Member(1, PROFILES["etcd-3.3"], empty_state, seed=1)
    for index in range(1, until + 1):
        apply_entry(member, entries[index], [])
    return member.store


def read_snapshot_data(path: Path) -> bytes:
    envelope = snappb.Snapshot.decode(path.read_bytes())
    return raftpb.Snapshot.decode(envelope.data).data


def without_volatile_fields(store) -> object:
    """A saved store, but for what members see differently: seconds left, and their own reads."""
    document = json.loads(snapshot_json(store))
    for event in document["WatcherHub"]["EventHistory"]["Queue"]["Events"]:
        for node in (event or {}).values():
            if isinstance(node, dict):
                node.pop("ttl", None)
    for name in ("getsSuccess", "getsFail", "watchers"):
        del document["Stats"][name]
    return document
