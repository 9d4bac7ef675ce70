"""The pictures and captions of code that the simulator has not seen."""

from learnetcd import TinyCluster
from tests.stepping.tiny_cluster.extensions import with_pre_vote


def test_the_raft_that_the_member_imports_runs_with_its_new_role(tmp_path):
    cluster = TinyCluster(with_pre_vote(tmp_path))
    cluster.step()
    assert "pre-candidate" in [member.role for member in cluster.members]
    cluster.put("x", "1")
    assert cluster.get("x") == "1"
