"""`is_linearizable()` and `duplicate()` do the same on every kind of cluster."""

from functools import partial
from shutil import copytree

import pytest

from learnetcd import Cluster, TinyCluster, UserError, events
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER

CLUSTERS = {"full": Cluster, "v2": TinyCluster, "v3": partial(TinyCluster, v3=True)}


@pytest.fixture(params=CLUSTERS)
def cluster(request):
    return CLUSTERS[request.param]()


def test_a_stale_serializable_read_spoils_only_its_key(cluster):
    assert cluster.is_linearizable()
    cluster.put("x", "1")
    cluster.put("y", "1")
    cluster.run(ms=300)
    follower = cluster.followers[0]
    cluster.isolate(follower)
    cluster.put("x", "2")
    assert follower.get("y", serializable=True) == "1"
    assert cluster.is_linearizable()
    assert follower.get("x", serializable=True) == "1"
    verdicts = [cluster.is_linearizable(key) for key in (None, "x", "y")]
    assert verdicts == [False, False, True]
    with pytest.raises(UserError, match="no history"):
        cluster.is_linearizable("z")


def test_a_write_without_a_response_may_take_effect(cluster):
    cluster.put("x", "1")
    cluster.on(events.EntryCommitted, lambda event: event.member.crash(), once=True)
    assert cluster.put("x", "2", wait=False).wait().status == "unknown"
    assert (cluster.get("x"), cluster.delete("x"), cluster.delete("x")) == ("2", 1, 0)
    assert cluster.is_linearizable()


def test_a_duplicated_proposal_is_applied_twice(cluster):
    cluster.put("x", "0")
    cluster.run(ms=300)
    first = cluster.followers[0].put("x", "1", wait=False)
    sent = [message for message in cluster.messages if message.kind == "ForwardProposal"]
    message = sent[0]
    cluster.put("x", "2", wait=False)
    copy = message.duplicate()
    assert (copy.in_flight, copy.body, copy == message) == (True, message.body, False)
    first.result()
    cluster.run(ms=300)
    assert [entry.value for entry in cluster.leader.log].count("1") == 2
    assert cluster.get("x") == "1"
    assert cluster.is_linearizable()
    assert len(cluster.trace(events.MessageSent, where=lambda e: e.kind == message.kind)) == 1
    assert cluster.draw("space-time").svg
    with pytest.raises(UserError, match="no longer in flight"):
        message.duplicate()


def test_raft_tolerates_a_copy_of_every_message(cluster):
    cluster.on(events.MessageSent, lambda event: event.message.duplicate())
    cluster.put("x", "1")
    cluster.followers[0].crash()
    assert (cluster.get("x"), cluster.violations) == ("1", [])
    assert cluster.draw("space-time").svg


def test_a_store_that_ignores_a_condition_is_not_linearizable(tmp_path):
    folder = copytree(FOLDER, tmp_path / "mine")
    store = folder / "v3/store.py"
    condition = "all(self.holds(compare) for compare in request.compares)"
    store.write_text(store.read_text().replace(condition, "True"))
    cluster = TinyCluster(folder, v3=True)
    assert cluster.compare_and_swap("x", None, "1")
    assert cluster.is_linearizable()
    assert cluster.compare_and_swap("x", None, "2")
    assert not cluster.is_linearizable()
