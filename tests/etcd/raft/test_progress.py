"""What a leader knows of a member: the table of modes, row by row, and the window of appends."""

import pytest

from learnetcd.etcd.raft import Mode, Progress
from learnetcd.etcd.raft.progress import Inflight
from tests.etcd.raft.network import make_entries


def progress(mode: Mode = Mode.PROBE, match: int = 0, next_index: int = 1, window: int = 3):
    follower = Progress(next_index, Inflight(window, 1 << 30))
    follower.match_index = match
    if mode is Mode.REPLICATE:
        follower.become_replicate()
        follower.next_index = next_index
    elif mode is Mode.SNAPSHOT:
        follower.become_snapshot(next_index - 1)
    return follower


def test_progress_starts_in_probe_mode_with_match_index_zero():
    follower = progress(next_index=5)
    assert (follower.mode, follower.match_index, follower.next_index) == (Mode.PROBE, 0, 5)
    assert not follower.paused
    assert not follower.recent_active


# -- probe ---------------------------------------------------------------------------------------


def test_in_probe_one_append_with_entries_is_sent_and_then_none():
    follower = progress(next_index=5)
    follower.record_sent(make_entries(1, 1), 0)
    assert follower.paused
    assert follower.next_index == 5  # it is only a guess until it is answered


def test_in_probe_an_empty_append_does_not_pause():
    """etcd/raft SentEntries: kept as it always was."""
    follower = progress(next_index=5)
    follower.record_sent((), 0)
    assert not follower.paused


def test_in_probe_an_acknowledgement_moves_match_and_next():
    follower = progress(next_index=5)
    follower.record_sent(make_entries(1), 0)
    assert follower.acknowledge(7)
    assert (follower.match_index, follower.next_index, follower.paused) == (7, 8, False)


@pytest.mark.parametrize(
    ("hint", "next_index"),
    [(8, 9), (5, 6), (0, 3), (99, 9)],  # never above the refused index, never below match + 1
)
def test_in_probe_a_rejection_moves_next_back_to_the_hint(hint, next_index):
    follower = progress(match=2, next_index=10)
    follower.record_sent(make_entries(1), 0)
    assert follower.handle_rejection(9, hint)
    assert (follower.next_index, follower.paused) == (next_index, False)


@pytest.mark.parametrize("rejected_index", [8, 10, 3])
def test_in_probe_a_rejection_of_another_index_is_ignored(rejected_index):
    follower = progress(next_index=10)
    follower.record_sent(make_entries(1), 0)
    assert not follower.handle_rejection(rejected_index, 0)
    assert (follower.next_index, follower.paused) == (10, True)


def test_in_probe_a_rejection_of_an_acknowledged_index_is_ignored():
    follower = progress(match=9, next_index=10)
    assert not follower.handle_rejection(9, 4)


# -- replicate -----------------------------------------------------------------------------------


def test_in_replicate_next_moves_as_entries_are_sent():
    follower = progress(Mode.REPLICATE, match=4, next_index=5)
    follower.record_sent(make_entries(1, 1), 0)
    follower.record_sent(make_entries(1), 0)
    assert (follower.match_index, follower.next_index, len(follower.inflight)) == (4, 8, 2)


def test_in_replicate_a_full_window_pauses():
    follower = progress(Mode.REPLICATE, window=2)
    follower.record_sent(make_entries(1), 0)
    assert not follower.paused
    follower.record_sent(make_entries(1), 0)
    assert follower.paused
    assert follower.inflight.full


def test_in_replicate_an_acknowledgement_frees_what_it_covers():
    follower = progress(Mode.REPLICATE, window=2)
    follower.record_sent(make_entries(1), 0)
    follower.record_sent(make_entries(1), 0)
    follower.acknowledge(1)
    follower.inflight.free_to(1)
    assert (follower.paused, follower.inflight.full, len(follower.inflight)) == (False, False, 1)


def test_in_replicate_a_rejection_resets_next_to_match_plus_one():
    follower = progress(Mode.REPLICATE, match=4, next_index=9)
    assert follower.handle_rejection(7, 6)
    assert follower.next_index == 5


@pytest.mark.parametrize("rejected_index", [3, 4])
def test_in_replicate_a_rejection_up_to_match_is_ignored(rejected_index):
    follower = progress(Mode.REPLICATE, match=4, next_index=9)
    assert not follower.handle_rejection(rejected_index, 1)
    assert follower.next_index == 9


def test_switch_from_replicate_to_probe_clears_the_inflight_window():
    follower = progress(Mode.REPLICATE, match=4, next_index=5, window=1)
    follower.record_sent(make_entries(1), 6)
    follower.become_probe()
    assert (follower.next_index, follower.paused, len(follower.inflight)) == (5, False, 0)
    assert follower.sent_commit == 4


# -- snapshot ------------------------------------------------------------------------------------


def test_in_snapshot_nothing_is_sent():
    follower = progress(Mode.SNAPSHOT, next_index=10)
    assert follower.paused
    assert (follower.pending_snapshot, follower.next_index, follower.sent_commit) == (9, 10, 9)
    follower.waiting = False
    assert follower.paused


def test_probe_after_a_delivered_snapshot_starts_after_the_snapshot():
    follower = progress(Mode.SNAPSHOT, match=3, next_index=10)
    follower.become_probe()
    assert (follower.next_index, follower.pending_snapshot) == (10, 0)


def test_probe_after_a_failed_snapshot_starts_after_the_match_index():
    follower = progress(Mode.SNAPSHOT, match=3, next_index=10)
    follower.pending_snapshot = 0
    follower.become_probe()
    assert follower.next_index == 4


# -- always --------------------------------------------------------------------------------------


@pytest.mark.parametrize("mode", Mode)
def test_match_never_falls_and_stays_below_next(mode):
    follower = progress(mode, match=5, next_index=8)
    assert not follower.acknowledge(4)
    assert not follower.acknowledge(5)
    assert follower.match_index == 5
    assert follower.acknowledge(9)
    assert follower.match_index == 9 < follower.next_index


@pytest.mark.parametrize(
    ("max_appends", "max_bytes", "fits"), [(3, 1 << 30, 3), (10, 100, 2), (10, 50, 1), (1, 1, 1)]
)
def test_the_window_counts_appends_and_bytes(max_appends, max_bytes, fits):
    window = Inflight(max_appends, max_bytes)
    count = 0
    while not window.full:
        count += 1
        window.add(count, 50)
    assert count == fits
    window.free_to(count)
    assert len(window) == 0
    assert not window.full


def test_progress_fork_is_independent():
    follower = progress(Mode.REPLICATE, match=1, next_index=2, window=2)
    fork = follower.fork()
    fork.record_sent(make_entries(1), 1)
    fork.acknowledge(2)
    assert (follower.match_index, follower.next_index, len(follower.inflight)) == (1, 2, 0)
