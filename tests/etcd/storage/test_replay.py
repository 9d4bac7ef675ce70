"""What a marker means for the entries before it."""

import pytest

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot
from learnetcd.etcd.storage.replay import InvalidHistoryError, Replay

SNAPSHOT = Snapshot(20, 2, Configuration((1,)))


def replay_with_late_marker(entries, state):
    """Entries and a state, and only then the marker of the snapshot."""
    replay = Replay(SNAPSHOT)
    for entry in entries:
        replay.read_entry(entry)
    replay.read_state(state)
    replay.read_marker(20, 2)
    return replay.stored_state()


def test_entries_before_the_marker_of_an_etcdctl_backup_are_kept():
    entries = (Entry(21, 2), Entry(22, 3))
    stored = replay_with_late_marker(entries, HardState(3, 1, 22))
    assert (stored.snapshot, stored.entries) == (SNAPSHOT, entries)


def test_entries_of_an_earlier_term_cannot_follow_a_snapshot():
    with pytest.raises(InvalidHistoryError, match="but the log ends at 20"):
        replay_with_late_marker([Entry(21, 1)], HardState(3, 1, 21))


def test_a_snapshot_of_the_leader_replaces_a_log_that_contradicts_it():
    entries = [Entry(20, 1), Entry(21, 1)]
    assert replay_with_late_marker(entries, HardState(3, 1, 20)).entries == ()


def test_local_snapshot_keeps_the_entries_after_it():
    entries = [Entry(20, 2), Entry(21, 2)]
    assert replay_with_late_marker(entries, HardState(2, 1, 20)).entries == (Entry(21, 2),)


def test_log_may_continue_after_an_older_leader_snapshot():
    """It was ahead of the log; the member's own, at 20, was taken later."""
    replay = Replay(SNAPSHOT)
    for entry in (Entry(1, 1), Entry(2, 1)):
        replay.read_entry(entry)
    replay.read_marker(15, 2)
    for index in range(16, 23):
        replay.read_entry(Entry(index, 2))
    replay.read_state(HardState(2, 1, 21))
    replay.read_marker(20, 2)
    assert replay.stored_state().entries == (Entry(21, 2), Entry(22, 2))


def test_a_gap_that_no_snapshot_explains_is_rejected():
    replay = Replay(SNAPSHOT)
    replay.read_entry(Entry(1, 1))
    replay.read_marker(15, 2)
    with pytest.raises(InvalidHistoryError, match="entry 17@2 leaves a gap: the log ends at 15"):
        replay.read_entry(Entry(17, 2))


def replay_up_to_leader_snapshot():
    """A log of a term that was overruled, up to 25; then the leader sent its snapshot at 24."""
    replay = Replay(SNAPSHOT)
    for index in range(19, 26):
        replay.read_entry(Entry(index, 2))
    replay.read_marker(20, 2)
    replay.read_marker(24, 4)
    return replay


def test_a_log_that_a_lost_snapshot_has_replaced_is_rejected():
    """With the file of 24@4 unreadable, entries 21 to 24 are not those that were committed."""
    replay = replay_up_to_leader_snapshot()
    with pytest.raises(InvalidHistoryError, match="24@4 replaced the log, but cannot be read"):
        replay.read_state(HardState(4, 1, 24))


def test_a_lost_snapshot_does_no_harm_if_the_log_has_its_entries():
    replay = replay_up_to_leader_snapshot()
    replay.read_state(HardState(4, 1, 20))
    entries = tuple(Entry(index, 4) for index in range(21, 26))
    for entry in entries:
        replay.read_entry(entry)
    replay.read_state(HardState(4, 1, 25))
    assert replay.stored_state().entries == entries
