"""G9 and L11: equal content at equal indexes, and no watcher that misses an event."""

from dataclasses import replace

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import WatchRequest
from learnetcd.etcd.store_v3.watch import WatcherHub
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest


def test_healthy_stores_and_watches_break_nothing(make_cluster):
    cluster = make_cluster("etcd-3.3")
    cluster.elect(1)
    cluster.submit(2, WatchRequest("/x"))
    cluster.submit(3, WatchRequest("/x", stream=True))
    cluster.put(1, "a")
    cluster.put(1, "b")
    cluster.settle()
    cluster.heartbeat(1)
    cluster.settle()
    assert cluster.violated == []
    assert cluster.checker.check_count("G9") >= 9
    assert cluster.checker.check_count("L11") >= 2


def test_a_diverged_store_breaks_g9(cluster):
    cluster.elect(1)
    cluster.members[3].store.set("/1/y", "by its own clock, perhaps")
    cluster.put(1, "a")
    cluster.settle()
    cluster.heartbeat(1)
    cluster.settle()
    assert cluster.violation_message("G9").startswith("its store at entry 1 differs from S")


def test_a_store_that_differs_after_a_restart_breaks_g9(make_cluster):
    cluster = make_cluster("etcd-3.3", members=(1,))
    cluster.elect(1)
    for value in "ab":
        cluster.put(1, value)
        cluster.settle()
    cluster.crash(1)
    cluster.start(1)
    cluster.members[1].store.set("/1/y", "kept by mistake")
    cluster.heartbeat(1)  # it knows that the first write is committed: its disk says so
    cluster.settle()
    assert cluster.violation_message("G9").endswith("differs from its own earlier store")


def put_without_notifying(cluster, **options):
    """S1 leads alone, a client watches there, and the member does not send the event."""
    cluster.elect(1)
    cluster.submit(1, WatchRequest("/x", **options))
    watchers = cluster.members[1].watchers
    type(watchers).notify, original = lambda *_: [], type(watchers).notify
    try:
        cluster.put(1, "a")
        cluster.settle()
    finally:
        type(watchers).notify = original


@pytest.mark.plain("it replaces a method")
def test_a_watcher_that_misses_an_event_breaks_l11(make_cluster):
    cluster = make_cluster("paper", members=(1,))
    put_without_notifying(cluster)
    assert cluster.violation_message("L11") == "it did not notify watcher 1 of event 1 on /x"


@pytest.mark.plain("it replaces a method")
def test_a_stream_that_misses_an_event_breaks_l11(make_cluster):
    cluster = make_cluster("paper", members=(1,))
    put_without_notifying(cluster, stream=True)
    assert cluster.violation_message("L11") == "it did not notify watcher 1 of event 1 on /x"


def test_a_watch_for_a_later_index_gets_no_event(make_cluster):
    cluster = make_cluster("paper", members=(1,))
    put_without_notifying(cluster, since_index=2)
    assert cluster.violation_message("L11") == ""


# --- the v3 store -------------------------------------------------------------------------------


def l11_violation_after(make_cluster, change, **options):
    """A client watches `a` of the v3 store, and the notices of its member are changed."""
    cluster = make_cluster("paper", members=(1,))
    cluster.elect(1)
    for value in (b"1", b"2"):
        cluster.submit(1, V3Request(PutRequest(b"a", value)))
        cluster.settle()
    original = WatcherHub._deliver
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(
            WatcherHub,
            "_deliver",
            lambda *args, **kwargs: change(original(*args, **kwargs)),
            raising=True,
        )
        cluster.submit(1, V3Request(WatchCreateRequest(b"a", **options)))
        cluster.submit(1, V3Request(PutRequest(b"b", b"3")))
        cluster.submit(1, V3Request(PutRequest(b"a", b"4")))
        cluster.settle()
    return cluster.violation_message("L11")


@pytest.mark.parametrize("options", [{}, {"start_revision": 2}, {"start_revision": 9}])
def test_a_v3_watcher_that_gets_every_event_breaks_nothing(make_cluster, options):
    assert l11_violation_after(make_cluster, lambda notices: notices, **options) == ""


@pytest.mark.plain("it replaces a method")
def test_a_v3_watcher_that_misses_an_event_breaks_l11(make_cluster):
    found = l11_violation_after(make_cluster, lambda _: [])
    assert found == "it notified watcher 3 of nothing instead of revision 5"


@pytest.mark.plain("it replaces a method")
def test_a_v3_watcher_that_misses_past_events_breaks_l11(make_cluster):
    found = l11_violation_after(make_cluster, lambda _: [], start_revision=2)
    assert found == "it notified watcher 3 of nothing instead of revision 2, 3"


@pytest.mark.plain("it replaces a method")
def test_duplicated_or_reordered_v3_events_break_l11(make_cluster):
    twice = l11_violation_after(make_cluster, lambda notices: notices * 2)
    assert twice == "it notified watcher 3 of revision 5, 5 instead of revision 5"

    def reverse_events(notices):
        return [replace(notice, events=notice.events[::-1]) for notice in notices]

    found = l11_violation_after(make_cluster, reverse_events, start_revision=2)
    assert found == "it notified watcher 3 of revision 3, 2 instead of revision 2, 3"
