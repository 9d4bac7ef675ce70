"""The data of a member that goes on alone: what its v3 store has counts as decided."""

import pytest

from learnetcd.etcd.member.standalone import commit_known_entries
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.server.data_directory import commit_through_v3_index
from learnetcd.etcd.store_v3 import Mvcc


def stored_with_database_at(index: int) -> StoredState:
    """The log ends with 7, and was committed up to 5; the database is at `index`."""
    store = Mvcc()
    store.advance_index(index)
    entries = tuple(Entry(entry_index, 2, b"x") for entry_index in (4, 5, 6, 7))
    return StoredState(Snapshot(3, 1, Configuration((1,)), v3=store), HardState(2, 1, 5), entries)


def test_database_behind_the_commit_index_leaves_the_stored_state_unchanged():
    stored = stored_with_database_at(4)
    assert commit_through_v3_index(stored) is stored


def test_commit_index_is_raised_to_the_database_index():
    stored = commit_through_v3_index(stored_with_database_at(6))
    assert stored.hard_state.commit_index == 6
    assert stored.entries == stored_with_database_at(6).entries


def test_log_that_ends_before_the_database_is_padded():
    """Else new writes would get indexes that the database takes for done."""
    stored = commit_through_v3_index(stored_with_database_at(9))
    assert stored.hard_state.commit_index == 9
    committed = stored_with_database_at(9).entries[:2]  # 6 and 7 may be a deposed leader's
    assert stored.entries == (*committed, *(Entry(index, 2) for index in range(6, 10)))


@pytest.mark.parametrize(("database", "committed"), [(4, 5), (6, 6), (7, 7), (9, 5)])
def test_only_a_database_within_the_log_proves_that_entries_are_committed(database, committed):
    stored = commit_known_entries(stored_with_database_at(database), member_id=2)
    assert stored.hard_state.commit_index == committed
