"""Who is told of which event."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.store_v2 import EtcdError, Store, WatcherHub


class WatchedStore:
    """A store with a hub that is shown each event, and what each watcher was told."""

    def __init__(self):
        self.store, self.hub, self.notified = Store(), WatcherHub(), []

    def watch(self, watcher_id, key, **options):
        return self.hub.watch(watcher_id, self.store, key, **options)

    def __getattr__(self, action):
        def call(*args, **options):
            before = self.store.root
            event = getattr(self.store, action)(*args, **options)
            self.notified = [notice.watcher_id for notice in self.hub.notify(event, before)]
            return event

        return call


@pytest.fixture
def watched():
    return WatchedStore()


def test_watcher_is_notified_once_and_a_stream_repeatedly(watched):
    watched.watch(1, "/x")
    watched.watch(2, "/x", stream=True)
    watched.set("/x", "1")
    assert watched.notified == [1, 2]
    watched.set("/x", "2")
    assert watched.notified == [2]
    assert len(watched.hub) == 1


def test_watchers_of_ancestors_are_notified_only_if_recursive(watched):
    for number, (key, recursive) in enumerate(
        [("/", False), ("/", True), ("/a", False), ("/a", True), ("/a/b", False), ("/a/bc", True)]
    ):
        watched.watch(number, key, recursive=recursive, stream=True)
    watched.set("/a/b", "1")
    assert watched.notified == [1, 3, 4]


def test_hidden_key_notifies_only_watchers_at_or_below_the_hidden_name(watched):
    watched.watch(1, "/", recursive=True)
    watched.watch(2, "/a/_h", recursive=True)
    watched.watch(3, "/a/_h/x")
    watched.set("/a/_h/x", "1")
    assert watched.notified == [2, 3]


def test_deleting_a_directory_notifies_watchers_of_its_existing_keys(watched):
    watched.set("/d/a/b", "1")
    for number, key in enumerate(["/d/a/b", "/d/a", "/d/none", "/other", "/da"]):
        watched.watch(number, key)
    watched.delete("/d", recursive=True)
    assert watched.notified == [0, 1]


def test_stream_is_notified_twice_when_its_own_key_is_deleted(watched):
    """So it is in etcd: once where the node goes away, and once as of any other event."""
    watched.watch(1, "/x", stream=True)
    watched.watch(2, "/", recursive=True, stream=True)
    watched.set("/x", "1")
    watched.delete("/x")
    assert watched.notified == [1, 2, 1]


def test_refresh_notifies_no_watcher(watched):
    watched.set("/x", "1", expires_ns=10**18)
    watched.watch(1, "/x")
    event = watched.update("/x", refresh=True, expires_ns=2 * 10**18)
    assert event.is_refresh
    assert watched.notified == []
    assert watched.watch(2, "/x", since_index=2) is None


def test_events_before_the_wait_index_are_not_delivered(watched):
    watched.watch(1, "/x", since_index=3)
    watched.set("/x", "1")
    assert watched.notified == []
    watched.set("/x", "2")
    assert watched.notified == []
    watched.set("/x", "3")
    assert watched.notified == [1]


def test_canceled_watcher_is_not_notified_and_cancel_is_idempotent(watched):
    watched.watch(1, "/x")
    watched.watch(2, "/x")
    watched.hub.cancel(1)
    watched.hub.cancel(1)
    watched.set("/x", "1")
    assert watched.notified == [2]
    assert watched.hub._watchers == watched.hub._keys == {}


def test_past_event_is_returned_without_registering_a_watcher(watched):
    watched.set("/x", "1")
    notice = watched.watch(1, "/x", since_index=1, stream=True)
    assert notice.event.node.value == "1"
    assert len(watched.hub) == 0


def test_duplicate_watcher_id_raises(watched):
    watched.watch(1, "/x")
    with pytest.raises(AssertionError, match="already exists"):
        watched.watch(1, "/y")


def test_hub_fork_is_independent(watched):
    watched.watch(1, "/x")
    fork = watched.hub.fork()
    watched.set("/x", "1")
    assert (len(watched.hub), len(fork)) == (0, 1)
    fork.watch(2, watched.store, "/x")
    assert (len(watched.hub), len(fork)) == (0, 2)


def test_ten_thousand_watchers_are_notified_in_registration_order(watched):
    for number in range(10_000):
        watched.watch(number, "/x")
    watched.set("/x", "1")
    assert watched.notified == list(range(10_000))
    assert len(watched.hub) == 0


KEYS = st.sampled_from(["/a", "/a/b", "/a/_c", "/a/b/d", "/e"])


@settings(max_examples=2 * settings.default.max_examples)
@given(
    st.lists(st.tuples(st.sampled_from(["set", "delete", "make"]), KEYS), max_size=20),
    st.lists(st.tuples(KEYS, st.booleans()), max_size=5),
)
def test_live_watchers_get_the_same_events_as_watches_of_the_history(writes, watches):
    """But for hidden keys, and directories that were removed, where etcd itself differs."""
    watched = WatchedStore()
    for number, (key, recursive) in enumerate(watches):
        watched.watch(number, key, recursive=recursive)
    first = {}
    for action, key in writes:
        try:
            event = watched.set(key, is_dir=True) if action == "make" else (
                watched.set(key, "v") if action == "set" else watched.delete(key)
            )  # fmt: skip
        except EtcdError:
            continue
        for number in watched.notified:
            first.setdefault(number, event)
    for number, (key, recursive) in enumerate(watches):
        notice = WatcherHub().watch(0, watched.store, key, recursive=recursive, since_index=1)
        past_event = notice and notice.event
        if past_event is None or "/_" not in past_event.node.key[len(key) :]:
            assert first.get(number) == past_event
