"""G9 in the v3 store: one content for each revision, and no key without its lease."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest


def submit_and_settle(cluster, *messages):
    for message in messages:
        cluster.submit(1, V3Request(message))
        cluster.settle()
    cluster.heartbeat(1)
    cluster.settle()


def test_healthy_v3_stores_break_nothing(make_cluster):
    cluster = make_cluster("etcd-3.3")
    cluster.elect(1)
    put = PutRequest(b"a", b"1", lease=7)
    submit_and_settle(
        cluster, LeaseGrantRequest(30, 7), put, LeaseRevokeRequest(7), PutRequest(b"b", b"1")
    )
    cluster.crash(2)
    cluster.start(2)
    submit_and_settle(cluster)
    assert cluster.violated == []
    assert cluster.members[2].v3.store.revision == 4


def test_a_write_applied_twice_breaks_g9(make_cluster):
    cluster = make_cluster("etcd-3.3")
    cluster.elect(1)
    submit_and_settle(cluster, PutRequest(b"a", b"1"))
    cluster.members[3].v3.store.put(PutRequest(b"a", b"1"))
    submit_and_settle(cluster, PutRequest(b"b", b"1"))
    assert cluster.violation_message("G9").startswith("its v3 store at revision 3 differs from S")


def test_a_key_that_outlives_its_lease_breaks_g9(make_cluster):
    cluster = make_cluster("etcd-3.3", members=(1,))
    cluster.elect(1)
    submit_and_settle(cluster, LeaseGrantRequest(30, 7), PutRequest(b"a", b"1", lease=7))
    cluster.members[1].v3.store.leases.detach(7, b"a")
    submit_and_settle(cluster, LeaseRevokeRequest(7))
    assert (
        cluster.violation_message("G9") == "its key a still exists, but the key's lease 7 does not"
    )
