"""`Cluster.txn`, which takes the Python client's conditions and operations."""

import pytest

from learnetcd import Cluster, RequestRejectedError, UserError
from learnetcd.client.v3 import Key, Pair, delete, get, put


def test_a_transaction_returns_the_results_of_its_branch():
    cluster = Cluster(3)
    create = {"when": [Key("x").version == 0], "then": [put("x", "1")], "otherwise": [get("x")]}
    assert cluster.txn(**create)
    second = cluster.followers[0].txn(**create)
    assert not second
    assert second.results[0].pair == Pair("x", "1", create_revision=2, mod_revision=2, version=1)
    with pytest.raises(RequestRejectedError, match="duplicate key"):
        cluster.txn(then=[put("x", "2"), put("x", "3")])
    assert cluster.is_linearizable()


def test_a_pending_transaction_completes_in_a_recording(tmp_path):
    cluster = Cluster(3)
    cluster.put("a b", "1")
    operations = [get("", prefix=True, order_by="version"), delete("a b", previous=True)]
    request = cluster.txn(when=[Key("a b").value != "é"], then=operations, wait=False)
    cluster.save(tmp_path / "run.recording")
    result = Cluster.load(tmp_path / "run.recording").run_until(request).result()
    assert result == request.result()
    assert [found.value for found in result.results] == ["1", "1"]


@pytest.mark.parametrize(
    "arguments",
    [
        {"when": Key("x").version == 0},
        {"when": [True]},
        {"then": put("x", "1")},
        {"then": [2]},
        {"then": [get("x", limit=10**30)]},
    ],
)
def test_an_invalid_transaction_is_not_sent(arguments):
    cluster = Cluster(1)
    with pytest.raises(UserError):
        cluster.txn(**arguments)
    assert not cluster.requests
