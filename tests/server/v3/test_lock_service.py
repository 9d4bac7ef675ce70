"""The Lock and Election services of one member: abandoned calls, expired leases, observers."""

import shutil
from contextlib import ExitStack

import pytest

from learnetcd.core.wire.rpcpb.election import (
    CampaignRequest,
    CampaignResponse,
    LeaderRequest,
    LeaderResponse,
    ProclaimRequest,
    ResignRequest,
    ResignResponse,
)
from learnetcd.core.wire.rpcpb.kv import PutRequest, RequestOp, TxnRequest, TxnResponse
from learnetcd.core.wire.rpcpb.lease import LeaseRevokeRequest, LeaseRevokeResponse
from learnetcd.core.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse
from tests.conformance.clusters import wait_until
from tests.processes import OPENER, OURS, TIMEOUT_S, Process
from tests.server.v3.json_calls import Pending, call, grant, queue, wait_for_queue


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    folder = tmp_path_factory.mktemp("locks")
    server = Process(OURS, folder / "data").wait_until_ready()
    yield server.url
    server.kill()
    shutil.rmtree(folder)


def hold(url, name):
    return call(url, "lock/lock", LockRequest(name, grant(url)), LockResponse).key


def test_abandoned_calls_leave_the_queue_however_early_they_are_abandoned(url):
    def metrics():
        with OPENER.open(f"{url}/metrics", timeout=TIMEOUT_S) as response:
            return response.read().decode()

    holder = hold(url, b"many")
    with ExitStack() as waiting:
        for _ in range(20):
            waiting.enter_context(Pending(url, "lock/lock", LockRequest(b"many", grant(url))))
        wait_for_queue(url, b"many", 21)
        for lease in [grant(url) for _ in range(20)]:
            Pending(url, "lock/lock", LockRequest(b"many", lease)).close()
    assert [kv.key for kv in wait_for_queue(url, b"many", 1)] == [holder]
    wait_until(
        lambda: "\netcd_debugging_mvcc_watcher_total 0\n" in metrics(), "none waits", metrics
    )


def test_an_abandoned_call_leaves_its_key_to_a_later_call_with_the_same_lease(url):
    holder, request = hold(url, b"again"), LockRequest(b"again", grant(url))
    with Pending(url, "lock/lock", request) as first:
        waiting = wait_for_queue(url, b"again", 2)[1]
        with Pending(url, "lock/lock", request) as second:
            wait_until(lambda: queue(url, b"again")[1] != waiting, "it has taken over", str)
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
    holder, lease = hold(url, name), grant(url)
    with Pending(url, path, kind(name, lease)) as waiting:
        wait_for_queue(url, name, 2)
        call(url, "lease/revoke", LeaseRevokeRequest(lease), LeaseRevokeResponse)
        call(url, "lock/unlock", UnlockRequest(holder), UnlockResponse)
        assert waiting.error() == error


def test_an_observer_receives_every_proclamation_and_every_leader(url):
    request = CampaignRequest(b"e", grant(url), b"first")
    leader = call(url, "election/campaign", request, CampaignResponse).leader
    with Pending(url, "election/observe", LeaderRequest(b"e")) as observer, ExitStack() as calls:
        assert observer.next(LeaderResponse).kv.value == b"first"
        # Several entries are applied together only if their requests arrive together.
        values = [b"%d" % number for number in range(40)]
        for pending in [
            calls.enter_context(Pending(url, "election/proclaim", ProclaimRequest(leader, value)))
            for value in values
        ]:
            assert pending.error() is None
        waiting = RequestOp(request_put=PutRequest(b"e/1", b"next"))
        call(url, "kv/txn", TxnRequest(success=(waiting,)), TxnResponse)
        call(url, "election/resign", ResignRequest(leader), ResignResponse)
        seen = [observer.next(LeaderResponse).kv]
        while seen[-1].value != b"next":
            seen.append(observer.next(LeaderResponse).kv)
    assert [kv.version for kv in seen[:-1]] == list(range(2, 42))
    assert {kv.value for kv in seen[:-1]} == set(values)
