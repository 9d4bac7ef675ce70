"""A `TinyCluster` swaps, deletes and watches, as a `Cluster` does."""

import pytest

from learnetcd import Cluster, TinyCluster
from learnetcd.errors import OutcomeUnknownError, RequestRejectedError, UserError
from tests.tiny_stepper.copies import copy_with


@pytest.mark.parametrize("kind", [Cluster, TinyCluster])
def test_both_editions_give_the_same_results(kind):
    cluster = kind()
    assert not cluster.compare_and_swap("x", "0", "1")
    assert cluster.compare_and_swap("x", None, "1")
    watch = cluster.watch("x")
    assert not cluster.compare_and_swap("x", None, "9")
    assert not cluster.compare_and_swap("x", "0", "9")
    assert (cluster.get("x"), watch.changes) == ("1", [])
    assert (cluster.delete("/y"), cluster.delete("x"), cluster.get("x")) == (0, 1, None)
    assert [(change.key, change.value) for change in watch.changes] == [("x", None)]
    assert cluster.violations == []


def test_a_watch_looks_back_and_follows_a_rewind():
    cluster = TinyCluster()
    watch = cluster.watch("x", revision=cluster.put("x", "1"))
    assert [change.value for change in watch.result()] == ["1"]
    cluster.back()
    assert watch.changes == []
    cluster.leader.crash()
    with pytest.raises(OutcomeUnknownError, match="connection lost"):
        watch.result()
    cluster.back(2)
    with pytest.raises(RequestRejectedError, match="ttl"):
        cluster.put("x", "2", ttl=1)
    with pytest.raises(UserError, match="undone"):
        watch.result()


def test_reading_a_deleted_key_is_a_violation(tmp_path):
    cluster = TinyCluster(copy_with(tmp_path, "store.py", {"del self.nodes[key]": "pass"}))
    cluster.put("x", "1")
    cluster.delete("x")
    assert cluster.get("x") == "1"
    assert "acknowledged delete of x" in cluster.violations[0].reason


def test_a_delete_is_named_in_the_log():
    cluster = TinyCluster()
    cluster.delete("x")
    entry = cluster.leader.log[-1]
    assert (entry.command, entry.key) == ("delete x", "x")
