"""What a member says of itself and of its cluster."""

from learnetcd.etcd.api_v3 import state
from learnetcd.etcd.wire.rpcpb.cluster import Member
from tests.etcd.api_v2.in_memory_server import CLIENT_URL, InMemoryServer, peer_url

CLUSTER = 0xCDF818194E3A8C32


def test_a_member_lists_its_cluster_without_a_revision():
    server = InMemoryServer()
    server.member.v3.cluster_id = CLUSTER
    listed = state.member_list(server.member)
    assert listed.header is not None
    assert (listed.header.cluster_id, listed.header.member_id) == (CLUSTER, 1)
    assert listed.header.revision == 0
    (member,) = listed.members
    assert member == Member(1, member.name, (peer_url(1),), (CLIENT_URL,))


def test_status_reports_the_leader_and_raft_indexes():
    server = InMemoryServer()
    status = state.status(server.member)
    assert (status.leader, status.errors, status.isLearner) == (1, (), False)
    assert status.raftIndex == status.raftAppliedIndex > 0
    assert status.header is not None
    assert status.raftTerm == status.header.raft_term > 0


def test_status_reports_a_missing_leader():
    status = state.status(InMemoryServer(members=(1, 2, 3)).member)
    assert (status.leader, status.errors) == (0, ("etcdserver: no leader",))
