"""G9 and L11: equal content at equal indexes, and no watcher that misses an event."""

from dataclasses import replace

import pytest

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import WatchRequest
from learnetcd.core.mvcc.watch import WatcherHub
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest


def test_healthy_stores_and_watches_break_nothing(make_stage):
    stage = make_stage("etcd-3.3")
    stage.elect(1)
    stage.ask(2, WatchRequest("/x"))
    stage.ask(3, WatchRequest("/x", stream=True))
    stage.put(1, "a")
    stage.put(1, "b")
    stage.settle()
    stage.heartbeat(1)
    stage.settle()
    assert stage.broken == []
    assert stage.judge.checked("G9") >= 9
    assert stage.judge.checked("L11") >= 2


def test_a_store_that_came_to_something_else_breaks_g9(stage):
    stage.elect(1)
    stage.members[3].store.set("/1/y", "by its own clock, perhaps")
    stage.put(1, "a")
    stage.settle()
    stage.heartbeat(1)
    stage.settle()
    assert stage.found("G9").startswith("its store at entry 1 differs from S")


def test_a_store_that_comes_back_different_breaks_g9(make_stage):
    stage = make_stage("etcd-3.3", members=(1,))
    stage.elect(1)
    for value in "ab":
        stage.put(1, value)
        stage.settle()
    stage.crash(1)
    stage.start(1)
    stage.members[1].store.set("/1/y", "kept by mistake")
    stage.heartbeat(1)  # it knows that the first write is committed: its disk says so
    stage.settle()
    assert stage.found("G9").endswith("differs from its own earlier store")


def watched(stage, **options):
    """S1 leads alone, a client watches there, and the member does not send the event."""
    stage.elect(1)
    stage.ask(1, WatchRequest("/x", **options))
    watchers = stage.members[1].watchers
    type(watchers).notify, kept = lambda *_: [], type(watchers).notify
    try:
        stage.put(1, "a")
        stage.settle()
    finally:
        type(watchers).notify = kept


@pytest.mark.plain("it replaces a method")
def test_a_watcher_that_misses_an_event_breaks_l11(make_stage):
    stage = make_stage("paper", members=(1,))
    watched(stage)
    assert stage.found("L11") == "it did not notify watcher 1 of event 1 on /x"


@pytest.mark.plain("it replaces a method")
def test_a_stream_that_is_not_told_breaks_l11(make_stage):
    stage = make_stage("paper", members=(1,))
    watched(stage, stream=True)
    assert stage.found("L11") == "it did not notify watcher 1 of event 1 on /x"


def test_a_watch_for_a_later_index_gets_no_event(make_stage):
    stage = make_stage("paper", members=(1,))
    watched(stage, since_index=2)
    assert stage.found("L11") == ""


# --- the v3 store -------------------------------------------------------------------------------


def told_after(make_stage, change, **options):
    """A client watches `a` of the v3 store, and the notices of its member are changed."""
    stage = make_stage("paper", members=(1,))
    stage.elect(1)
    for value in (b"1", b"2"):
        stage.ask(1, V3Request(PutRequest(b"a", value)))
        stage.settle()
    kept = WatcherHub._deliver
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(
            WatcherHub, "_deliver", lambda *them, **how: change(kept(*them, **how)), raising=True
        )
        stage.ask(1, V3Request(WatchCreateRequest(b"a", **options)))
        stage.ask(1, V3Request(PutRequest(b"b", b"3")))
        stage.ask(1, V3Request(PutRequest(b"a", b"4")))
        stage.settle()
    return stage.found("L11")


@pytest.mark.parametrize("options", [{}, {"start_revision": 2}, {"start_revision": 9}])
def test_a_v3_watcher_that_is_told_of_all_breaks_nothing(make_stage, options):
    assert told_after(make_stage, lambda notices: notices, **options) == ""


@pytest.mark.plain("it replaces a method")
def test_a_v3_watcher_that_misses_an_event_breaks_l11(make_stage):
    found = told_after(make_stage, lambda _: [])
    assert found == "it notified watcher 3 of nothing instead of revision 5"


@pytest.mark.plain("it replaces a method")
def test_a_v3_watcher_that_misses_the_past_breaks_l11(make_stage):
    found = told_after(make_stage, lambda _: [], start_revision=2)
    assert found == "it notified watcher 3 of nothing instead of revision 2, 3"


@pytest.mark.plain("it replaces a method")
def test_a_v3_watcher_that_is_told_twice_or_in_disorder_breaks_l11(make_stage):
    twice = told_after(make_stage, lambda notices: notices * 2)
    assert twice == "it notified watcher 3 of revision 5, 5 instead of revision 5"

    def turned(notices):
        return [replace(one, events=one.events[::-1]) for one in notices]

    found = told_after(make_stage, turned, start_revision=2)
    assert found == "it notified watcher 3 of revision 3, 2 instead of revision 2, 3"
