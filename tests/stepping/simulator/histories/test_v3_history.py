"""The v3 histories of runs, as a program asks for them."""

import pytest

from learnetcd import Cluster, NoSpaceError, UserError
from learnetcd.stepping.simulator.decisions import MeasureDatabase
from learnetcd.stepping.simulator.histories.v3_writes import WriteRecorder


def lagging_follower(cluster):
    cluster.run(ms=300)
    follower = cluster.followers[0]
    cluster.isolate(follower)
    return follower


def test_transactions_ranges_revisions_and_leases_are_all_placed():
    cluster = Cluster(3)
    first = cluster.put("a/1", "1")
    assert cluster.compare_and_swap("a/1", "1", "2")
    assert not cluster.compare_and_swap("a/1", None, "3")
    cluster.put("a/2", "1", lease=cluster.grant_lease(2))
    cluster.run(ms=4000)
    assert cluster.get("a/", prefix=True) == {"a/1": "2"}
    cluster.get("a/1", revision=first)
    cluster.delete("a/", prefix=True)
    assert all(cluster.is_linearizable(key) for key in (None, "a/", "a/1", "a/2", "a/3"))
    _, _, *rows, _ = cluster.draw("operations").text.splitlines()
    assert [row.split()[0] for row in rows] == list("12345678")
    assert "expires" in rows[4]


def test_a_stale_prefix_read_counts_for_the_keys_in_its_range_only():
    cluster = Cluster(3)
    cluster.put("a/1", "1")
    cluster.put("z", "1")
    follower = lagging_follower(cluster)
    cluster.put("a/1", "2")
    cluster.get("", prefix=True)
    follower.get("z", serializable=True)
    assert cluster.is_linearizable()
    follower.get("a/", prefix=True, serializable=True)
    assert not any(cluster.is_linearizable(key) for key in (None, "a/", "a/1"))
    assert cluster.is_linearizable("z")
    assert "it would return a/1=2" in cluster.draw("operations").text


def test_an_unacknowledged_write_makes_a_read_stale_only_once_a_client_has_seen_it():
    cluster = Cluster(3)
    cluster.put("x", "1")
    follower = lagging_follower(cluster)
    cluster.put("x", "2", wait=False).cancel()
    cluster.run(ms=100)
    assert follower.get("x", serializable=True) == "1"
    assert cluster.is_linearizable("x")
    assert cluster.get("x") == "2"
    assert cluster.is_linearizable("x")
    follower.get("x", serializable=True)
    assert not cluster.is_linearizable("x")


def test_a_stale_read_is_found_among_many_concurrent_requests():
    cluster = Cluster(3)
    cluster.put("x", "old")
    follower = lagging_follower(cluster)
    for number in range(40):
        cluster.put("x", str(number), wait=False)
        cluster.get("x", wait=False)
    cluster.run(ms=500)
    assert cluster.is_linearizable("x")
    follower.get("x", serializable=True)
    assert not cluster.is_linearizable("x")


def test_an_acknowledged_write_that_a_disk_loses_is_found():
    cluster = Cluster(1)
    cluster.put("y", "1")
    cluster["S1"].fail_disk("lying")
    cluster.put("x", "1")
    cluster["S1"].crash()
    cluster["S1"].restart()
    assert cluster.get("x") is None
    cluster.put("y", "2")
    assert not cluster.is_linearizable("x")
    assert cluster.is_linearizable("y")


def test_a_v2_operation_without_a_model_is_reported():
    cluster = Cluster(3)
    cluster.put("x", "1")
    cluster.act(f"v2 post {cluster.leader} jobs=1").wait()
    assert cluster.is_linearizable("x")
    for key in (None, "jobs"):
        with pytest.raises(UserError, match="Cannot check the v2 key '/jobs'"):
            cluster.is_linearizable(key)


def test_a_write_that_fails_with_nospace_counts_if_it_was_applied():
    cluster = Cluster(3, quota_bytes=100_000)
    leader = cluster.wait_for_leader()
    cluster.run(ms=300)
    put = leader.put("x", "1", wait=False)
    cluster._runner.execute(MeasureDatabase(leader._id, 100_000))
    assert isinstance(put.wait().error, NoSpaceError)
    assert "may have taken effect" in cluster.draw("history").text
    assert cluster.get("x") == "1"
    assert cluster.is_linearizable()


def test_a_key_that_was_written_before_the_recorder_began_is_reported(monkeypatch):
    cluster = Cluster(1, snapshot_entries=2, keep_entries=0)
    for value in "1234":
        cluster.put("old", value)
    cluster.run(ms=500)
    began = cluster.trace()[-1].step
    observe = WriteRecorder.observe

    def observe_late(recorder, world, *step):
        if world.step > began:
            observe(recorder, world, *step)

    monkeypatch.setattr(WriteRecorder, "observe", observe_late)
    cluster.put("new", "1")
    assert cluster.is_linearizable("new")
    cluster.get("", prefix=True)
    with pytest.raises(UserError, match="'old', which was written outside this run"):
        cluster.is_linearizable("new")


def test_compacting_the_log_hides_no_write():
    cluster = Cluster(1, snapshot_entries=2, keep_entries=0)
    cluster.wait_for_leader()
    for value in "1234":
        cluster.act(f"v2 put S1 y={value}").wait()
    cluster.run(ms=500)
    cluster.put("x", "1")
    assert cluster.is_linearizable("x")


def test_a_key_whose_only_request_failed_is_linearizable():
    cluster = Cluster(3)
    cluster.wait_for_leader()
    assert cluster.put("x", "1", lease=7, wait=False).wait().status == "rejected"
    assert cluster.is_linearizable("x")
