"""Clients who watch a key: told once, again and again, of the past, or that it is too late."""

from learnetcd.etcd.member.inputs import RequestCancelled
from learnetcd.etcd.member.request import KeyRequest, Method, Outcome, WatchRequest


def notifications(cluster):
    """Who was told of what, in which order."""
    return [
        (notice.request_id, notice.event.node.key, notice.event.node.modified_index, notice.done)
        for notice in cluster.notices
    ]


def cluster_with_leader(make_cluster, **settings):
    cluster = make_cluster(**settings)
    cluster.elect(1)
    return cluster


def write(cluster, key, value="1", **options):
    request_id = cluster.submit(1, KeyRequest(Method.PUT, key, value, **options))
    cluster.settle()
    cluster.heartbeat()
    return request_id


def test_watcher_gets_an_immediate_response_and_then_one_event(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    watcher = cluster.submit(2, WatchRequest("/x"))
    assert cluster.responses[watcher].outcome is Outcome.WAITING
    assert cluster.responses[watcher].etcd_index == 0
    write(cluster, "/x")
    write(cluster, "/x")
    assert notifications(cluster) == [(watcher, "/x", 1, True)]
    assert len(cluster.members[2].watchers) == 0


def test_streaming_watcher_gets_every_event_in_order(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    watcher = cluster.submit(3, WatchRequest("/d", recursive=True, stream=True))
    write(cluster, "/d/a")
    write(cluster, "/e")
    write(cluster, "/d/b")
    assert notifications(cluster) == [(watcher, "/d/a", 1, False), (watcher, "/d/b", 3, False)]


def test_past_event_is_delivered_right_after_the_response(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    for value in "123":
        write(cluster, "/x", value)
    once = cluster.submit(1, WatchRequest("/x", since_index=2))
    stream = cluster.submit(1, WatchRequest("/x", stream=True, since_index=2))
    assert notifications(cluster) == [(once, "/x", 2, True), (stream, "/x", 2, False)]
    write(cluster, "/x", "4")
    assert len(cluster.notices) == 2, "a stream from the past is one event long, in etcd too"


def test_watch_from_a_cleared_index_is_rejected(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    for number in range(1002):
        cluster.put(1, "/x", str(number))
    cluster.settle()
    request_id = cluster.submit(1, WatchRequest("/x", since_index=2))
    assert cluster.responses[request_id].outcome is Outcome.REFUSED
    assert cluster.responses[request_id].error.code == 401
    assert not cluster.notices


def test_event_history_limit_holds_after_a_restart(make_cluster):
    cluster = make_cluster((1,), kept_events=8, snapshot_entries=5)
    cluster.elect(1)
    for number in range(1, 15):
        cluster.put(1, "/x", str(number))
        cluster.settle()
    for _ in range(2):
        request_ids = [cluster.submit(1, WatchRequest("/x", since_index=index)) for index in (6, 7)]
        outcomes = [cluster.responses[request].outcome for request in request_ids]
        assert outcomes == [Outcome.REFUSED, Outcome.WAITING]
        cluster.crash(1)
        cluster.start(1)
        cluster.elect(1)
        cluster.settle()


def test_canceled_requests_get_no_response_or_notification(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    watcher = cluster.submit(1, WatchRequest("/x"))
    writer = cluster.put(1, "/x", "1")
    cluster.step(1, RequestCancelled(cluster.now, watcher))
    cluster.step(1, RequestCancelled(cluster.now, writer))
    cluster.settle()
    assert not cluster.notices
    assert writer not in cluster.responses
    assert cluster.members[1].node_at("/x").value == "1"


def test_reads_and_rejected_writes_notify_no_watcher(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    cluster.submit(1, WatchRequest("/x"))
    write(cluster, "/x", prev_exist=True)
    cluster.submit(1, KeyRequest(Method.GET, "/x"))
    assert not cluster.notices


def test_statistics_count_the_watchers(make_cluster):
    cluster = cluster_with_leader(make_cluster)
    for key in ("/x", "/y"):
        cluster.submit(1, WatchRequest(key))
    assert cluster.members[1].statistics["watchers"] == 2
    assert cluster.members[2].statistics["watchers"] == 0


# -- a watcher outlives the store --------------------------------------------------------------


def catch_up_by_snapshot(make_cluster, writes, **watch):
    """S3 is cut off, misses some writes, and gets them by a snapshot; a client watches there."""
    cluster = cluster_with_leader(make_cluster, snapshot_entries=4, keep_entries=0)
    write(cluster, "/x", "before")
    watcher = cluster.submit(3, WatchRequest("/x", **watch))
    cluster.isolated = {3}
    for number in range(writes):
        cluster.put(1, "/x", str(number))
    cluster.settle()
    cluster.isolated = set()
    cluster.heartbeat(3)
    assert cluster.members[3].store.etcd_index == writes + 1
    assert cluster.members[3].raft.log.snapshot_index > 2
    return cluster, watcher


def test_watcher_gets_the_event_from_an_installed_snapshot(make_cluster):
    cluster, watcher = catch_up_by_snapshot(make_cluster, writes=8)
    assert notifications(cluster) == [(watcher, "/x", 2, True)]


def test_streaming_watcher_gets_all_events_from_an_installed_snapshot(make_cluster):
    cluster, watcher = catch_up_by_snapshot(make_cluster, writes=8, stream=True)
    assert notifications(cluster) == [(watcher, "/x", index, False) for index in range(2, 10)]


def test_watch_ends_when_a_snapshot_lacks_the_missed_events(make_cluster):
    cluster, watcher = catch_up_by_snapshot(make_cluster, writes=1100)
    (notice,) = cluster.notices
    assert (notice.request_id, notice.event, notice.done) == (watcher, None, True)
    assert len(cluster.members[3].watchers) == 0


def test_watcher_of_a_future_index_survives_a_snapshot(make_cluster):
    cluster, watcher = catch_up_by_snapshot(make_cluster, writes=8, since_index=20)
    assert not cluster.notices
    assert watcher in cluster.members[3].watchers
