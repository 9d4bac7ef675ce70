"""The last thousand events, and what a watcher that comes late is told from them."""

import pytest

from learnetcd.etcd.store_v2 import EtcdError, Store, WatcherHub
from learnetcd.etcd.store_v2.history import BLOCK_SIZE, CAPACITY, History


def store_after(writes):
    store = Store()
    for number in range(writes):
        store.set(f"/k{number % 7}", str(number))
    return store


@pytest.mark.parametrize(
    "writes", [0, 1, BLOCK_SIZE - 1, BLOCK_SIZE, BLOCK_SIZE + 1, 999, 1000, 1001, 1049, 3333]
)
def test_exactly_the_last_thousand_events_are_kept(writes):
    history = store_after(writes).history
    indexes = [event.node.modified_index for event in history]
    assert indexes == list(range(max(1, writes - CAPACITY + 1), writes + 1))
    assert len(history) == min(writes, CAPACITY)
    assert (history.start_index, history.last_index) == (
        (indexes[0], indexes[-1]) if indexes else (0, 0)
    )


def test_history_retains_at_most_one_block_of_evicted_events():
    history = store_after(5_000).history
    stored_count = sum(len(block) for block in history._blocks) + len(history._last_block)
    assert CAPACITY <= stored_count < CAPACITY + BLOCK_SIZE


@pytest.mark.parametrize("limit", [1, 8, BLOCK_SIZE, BLOCK_SIZE + 1])
def test_history_limit_applies_to_the_store_and_its_forks(limit):
    store = store_after(120)
    store.history.set_capacity(limit)
    assert [event.node.modified_index for event in store.history] == list(range(121 - limit, 121))
    fork = store.fork()
    fork.set("/fork", "x")
    assert [event.node.modified_index for event in fork.history] == list(range(122 - limit, 122))


def test_fork_evicts_events_independently():
    store = store_after(1_020)
    fork = store.fork()
    for _ in range(500):
        fork.set("/fork", "x")
    assert [event.node.modified_index for event in store.history] == list(range(21, 1_021))
    assert all(event.node.key != "/fork" for event in store.history)
    assert fork.history.start_index == 521


def test_watch_from_a_cleared_index_reports_the_oldest_index():
    """etcd: error 401, its cause `[oldest kept/asked]`."""
    store = store_after(1_050)
    with pytest.raises(EtcdError) as raised:
        WatcherHub().watch(1, store, "/k1", since_index=50)
    cause = "the requested history has been cleared [51/50]"
    assert raised.value == EtcdError(401, cause, 1_050)
    notice = WatcherHub().watch(1, store, "/k1", since_index=51)
    assert notice is not None
    assert notice.event.node.modified_index == 51 + (1 - 50) % 7


def test_consecutive_watches_miss_no_event():
    """A client that asks each time from the index after its last event sees every change."""
    store = store_after(100)
    values, since = [], 1
    while notice := WatcherHub().watch(1, store, "/k3", since_index=since):
        values.append(notice.event.node.value)
        since = notice.event.node.modified_index + 1
    assert values == [str(number) for number in range(100) if number % 7 == 3]


def test_history_rejects_an_event_out_of_order():
    history, other = History(), store_after(3).history
    history.add(other.event(1))
    with pytest.raises(AssertionError, match="after 1 came 3"):
        history.add(other.event(3))


def test_history_scan_matches_a_deleted_directory_by_bare_prefix_as_in_etcd():
    """etcd 2.3 store/event_history.go, scan: the prefix has no slash, so /ab hears of /a."""
    store = Store()
    store.set("/a", is_dir=True)
    store.delete("/a", is_dir=True)
    for key in ("/a", "/a/b", "/ab"):
        assert WatcherHub().watch(1, store, key, since_index=2) is not None
    assert WatcherHub().watch(1, store, "/b", since_index=2) is None
