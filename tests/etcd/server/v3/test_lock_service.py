"""The Lock and Election services of one member: abandoned calls, expired leases, observers."""

import shutil
from contextlib import ExitStack

import pytest

from learnetcd.etcd.wire.rpcpb.election import (
    CampaignRequest,
    CampaignResponse,
    LeaderRequest,
    LeaderResponse,
    ProclaimRequest,
    ResignRequest,
    ResignResponse,
)
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RequestOp, TxnRequest, TxnResponse
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest, LeaseRevokeResponse
from learnetcd.etcd.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse
from tests.etcd.server.v3.json_calls import PendingCall, call, grant, queue, wait_for_queue
from tests.support.openers import OPENER
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    folder = tmp_path_factory.mktemp("locks")
    server = Process(OURS, folder / "data").wait_until_ready()
    yield server.url
    server.kill()
    shutil.rmtree(folder)


def acquire(url, name):
    return call(url, "lock/lock", LockRequest(name, grant(url)), LockResponse).key


def test_abandoned_calls_leave_the_queue_however_early_they_are_abandoned(url):
    def metrics():
        with OPENER.open(f"{url}/metrics", timeout=TIMEOUT_S) as response:
            return response.read().decode()

    holder = acquire(url, b"many")
    with ExitStack() as waiting:
        for _ in range(20):
            waiting.enter_context(PendingCall(url, "lock/lock", LockRequest(b"many", grant(url))))
        wait_for_queue(url, b"many", 21)
        for lease in [grant(url) for _ in range(20)]:
            PendingCall(url, "lock/lock", LockRequest(b"many", lease)).close()
    assert [kv.key for kv in wait_for_queue(url, b"many", 1)] == [holder]
    wait_until(lambda: "\netcd_debugging_mvcc_watcher_total 0\n" in metrics(), metrics)


def test_an_abandoned_call_leaves_its_key_to_a_later_call_with_the_same_lease(url):
    holder, request = acquire(url, b"again"), LockRequest(b"again", grant(url))
    with PendingCall(url, "lock/lock", request) as first:
        waiting = wait_for_queue(url, b"again", 2)[1]
        with PendingCall(url, "lock/lock", request) as second:
            wait_until(lambda: queue(url, b"again")[1] != waiting, "it has taken over")
            first.close()
            call(url, "lock/unlock", UnlockRequest(holder), UnlockResponse)
            assert second.result(LockResponse).key == waiting.key
    assert [kv.create_revision for kv in queue(url, b"again")] == [waiting.create_revision]


@pytest.mark.parametrize(
    ("path", "kind", "error"),
    [
        ("lock/lock", LockRequest, "mutex: session is expired"),
        ("election/campaign", CampaignRequest, "election: not leader"),
    ],
)
def test_a_waiter_whose_lease_has_ended_does_not_win(url, path, kind, error):
    name = kind.__name__.encode()
    holder, lease = acquire(url, name), grant(url)
    with PendingCall(url, path, kind(name, lease)) as waiting:
        wait_for_queue(url, name, 2)
        call(url, "lease/revoke", LeaseRevokeRequest(lease), LeaseRevokeResponse)
        call(url, "lock/unlock", UnlockRequest(holder), UnlockResponse)
        assert waiting.error() == error


def test_an_observer_receives_every_proclamation_and_every_leader(url):
    request = CampaignRequest(b"e", grant(url), b"first")
    leader = call(url, "election/campaign", request, CampaignResponse).leader
    with (
        PendingCall(url, "election/observe", LeaderRequest(b"e")) as observer,
        ExitStack() as calls,
    ):
        assert observer.next(LeaderResponse).kv.value == b"first"
        # Several entries are applied together only if their requests arrive together.
        values = [b"%d" % number for number in range(40)]
        for pending in [
            calls.enter_context(
                PendingCall(url, "election/proclaim", ProclaimRequest(leader, value))
            )
            for value in values
        ]:
            assert pending.error() is None
        waiting = RequestOp(request_put=PutRequest(b"e/1", b"next"))
        call(url, "kv/txn", TxnRequest(success=(waiting,)), TxnResponse)
        call(url, "election/resign", ResignRequest(leader), ResignResponse)
        observed = [observer.next(LeaderResponse).kv]
        while observed[-1].value != b"next":
            observed.append(observer.next(LeaderResponse).kv)
    assert [kv.version for kv in observed[:-1]] == list(range(2, 42))
    assert {kv.value for kv in observed[:-1]} == set(values)
