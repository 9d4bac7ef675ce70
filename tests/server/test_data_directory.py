"""The data of a member that goes on alone: what its v3 store has counts as decided."""

from learnetcd.core.mvcc import Mvcc
from learnetcd.core.raft.configuration import Configuration
from learnetcd.core.raft.entry import Entry, HardState, Snapshot, Stored
from learnetcd.server.data_directory import with_all_v3


def found(index: int) -> Stored:
    """The log ends with 7, and was committed up to 5; the database is at `index`."""
    store = Mvcc()
    store.pass_by(index)
    entries = tuple(Entry(at, 2, b"x") for at in (4, 5, 6, 7))
    return Stored(Snapshot(3, 1, Configuration((1,)), v3=store), HardState(2, 1, 5), entries)


def test_a_database_behind_the_commit_index_changes_nothing():
    stored = found(4)
    assert with_all_v3(stored) is stored


def test_entries_that_the_database_has_are_committed():
    stored = with_all_v3(found(6))
    assert stored.hard_state.commit_index == 6
    assert stored.entries == found(6).entries


def test_a_log_that_ends_before_the_database_goes_on_behind_it():
    """Else new writes would get indexes that the database takes for done."""
    stored = with_all_v3(found(9))
    assert stored.hard_state.commit_index == 9
    assert stored.entries == (*found(9).entries, Entry(8, 2), Entry(9, 2))
