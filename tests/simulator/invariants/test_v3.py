"""G9 in the v3 store: one content for each revision, and no key without its lease."""

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.core.wire.rpcpb.lease import LeaseGrantRequest, LeaseRevokeRequest


def ask(stage, *messages):
    for message in messages:
        stage.ask(1, V3Request(message))
        stage.settle()
    stage.heartbeat(1)
    stage.settle()


def test_healthy_v3_stores_break_nothing(make_stage):
    stage = make_stage("etcd-3.3")
    stage.elect(1)
    put = PutRequest(b"a", b"1", lease=7)
    ask(stage, LeaseGrantRequest(30, 7), put, LeaseRevokeRequest(7), PutRequest(b"b", b"1"))
    stage.crash(2)
    stage.start(2)
    ask(stage)
    assert stage.broken == []
    assert stage.members[2].v3.store.revision == 4


def test_a_write_that_is_done_twice_is_noticed(make_stage):
    stage = make_stage("etcd-3.3")
    stage.elect(1)
    ask(stage, PutRequest(b"a", b"1"))
    stage.members[3].v3.store.put(PutRequest(b"a", b"1"))
    ask(stage, PutRequest(b"b", b"1"))
    assert stage.found("G9").startswith("its v3 store at revision 3 differs from S")


def test_a_key_that_outlives_its_lease_is_noticed(make_stage):
    stage = make_stage("etcd-3.3", members=(1,))
    stage.elect(1)
    ask(stage, LeaseGrantRequest(30, 7), PutRequest(b"a", b"1", lease=7))
    stage.members[1].v3.store.leases.detach(7, b"a")
    ask(stage, LeaseRevokeRequest(7))
    assert stage.found("G9") == "its key a still exists, but the key's lease 7 does not"
