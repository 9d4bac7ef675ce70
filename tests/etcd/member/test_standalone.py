"""A member that goes on alone keeps all committed entries, and is the only member."""

import pytest

from learnetcd.etcd.member.bootstrap import EMPTY_SNAPSHOT, initial_stored_state
from learnetcd.etcd.member.cluster import ClusterMember, members, removed_member_ids
from learnetcd.etcd.member.command import Command
from learnetcd.etcd.member.effects import Apply, SyncWal
from learnetcd.etcd.member.inputs import ApplyDue, CampaignAsked, WalSynced
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.member.standalone import commit_sole_voter_entries, force_new_cluster
from learnetcd.etcd.raft import PROFILES
from learnetcd.etcd.raft.entry import Entry, HardState, StoredState
from learnetcd.etcd.raft.roles import Leader
from learnetcd.old_files.engine_1.disks import commit_own_entries
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World

THREE_MEMBERS = tuple(ClusterMember(id, f"n{id}", (f"http://h{id}:1",)) for id in (1, 2, 3))
NEW_URL = ("http://new:1",)


def put(index, key):
    return Entry(index, 2, Command(index, KeyRequest(Method.PUT, key, "1")).encode())


def stored_log(first_entries, commit_index):
    """The first members, then two keys."""
    last = len(first_entries)
    entries = (*first_entries, put(last + 1, "/a"), put(last + 2, "/b"))
    return StoredState(EMPTY_SNAPSHOT, HardState(2, 3, commit_index), entries)


def start_member(stored, member_id):
    """A member that has applied what it knows to be decided, and asked for votes."""
    member = Member(member_id, PROFILES["etcd-3.3"], stored, seed=1)
    execute_effects(member, member.start())
    execute_effects(member, member.step(CampaignAsked(0)))
    return member


def execute_effects(member, effects):
    for effect in effects:
        match effect:
            case Apply(through):
                execute_effects(member, member.step(ApplyDue(0, through)))
            case SyncWal(batch):
                execute_effects(member, member.step(WalSynced(0, batch)))


def test_forced_new_cluster_keeps_only_committed_entries_and_one_member():
    stored = force_new_cluster(
        stored_log(initial_stored_state(THREE_MEMBERS).entries, commit_index=4), 2, NEW_URL
    )
    assert [entry.index for entry in stored.entries] == [1, 2, 3, 4, 5, 6]
    assert stored.hard_state == HardState(2, 3, 6)
    member = start_member(stored, 2)
    assert member.raft.configuration.voters == (2,)
    # It was and is at its own address: only who starts on a backup must be told one.
    assert [(peer.id, peer.peer_urls) for peer in members(member.store)] == [(2, ("http://h2:1",))]
    assert removed_member_ids(member.store) == {1, 3}
    assert member.node_at("/a") is not None
    assert member.node_at("/b") is None  # no client got an answer for it


@pytest.mark.parametrize("old_urls", [NEW_URL, ("http://other:1",)], ids=["taken", "free"])
def test_member_restored_from_a_backup_replaces_all_old_members(old_urls):
    old = initial_stored_state([ClusterMember(1, "old", old_urls)]).entries
    member = start_member(force_new_cluster(stored_log(old, commit_index=3), 9, NEW_URL), 9)
    assert member.raft.configuration.voters == (9,)
    assert [(peer.id, peer.peer_urls) for peer in members(member.store)] == [(9, NEW_URL)]
    assert member.node_at("/b") is not None


def test_backup_without_members_can_start_a_cluster():
    member = start_member(force_new_cluster(stored_log((), commit_index=2), 9, NEW_URL), 9)
    assert isinstance(member.raft.role, Leader)
    assert [(peer.id, peer.peer_urls) for peer in members(member.store)] == [(9, NEW_URL)]


def test_forcing_a_new_cluster_is_idempotent():
    once = force_new_cluster(
        stored_log(initial_stored_state(THREE_MEMBERS).entries, commit_index=5), 2, NEW_URL
    )
    assert force_new_cluster(once, 2, NEW_URL) == once


@pytest.mark.parametrize(
    ("voters", "member_id", "saved_commit", "committed"),
    [(1, 1, 1, 3), (1, 1, 3, 3), (1, 9, 1, 1), (2, 1, 2, 2), (2, 1, 1, 2)],
    ids=["alone", "at rest", "another member", "one of two", "until a second one is added"],
)
def test_whole_log_of_a_single_voter_counts_as_committed(
    voters, member_id, saved_commit, committed
):
    stored = stored_log(
        initial_stored_state(THREE_MEMBERS[:voters]).entries, commit_index=saved_commit
    )
    assert commit_sole_voter_entries(stored, member_id).hard_state == HardState(2, 3, committed)


def test_a_rejected_addition_leaves_a_single_voter_alone():
    same_url = ClusterMember(2, "twin", THREE_MEMBERS[0].peer_urls)
    stored = stored_log(initial_stored_state([THREE_MEMBERS[0], same_url]).entries, commit_index=2)
    assert commit_sole_voter_entries(stored, 1).hard_state.commit_index == 4
    in_engine_1 = commit_own_entries(World(Setup()).machine(1), stored)
    assert in_engine_1.hard_state.commit_index == 2
