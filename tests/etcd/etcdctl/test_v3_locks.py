"""Locks and elections of the v3 API: by `learnetcd ctl`, by gRPC and by the gateway."""

import json
import subprocess
from contextlib import contextmanager

import pytest

from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.etcdctl.v3 import grpc
from learnetcd.etcd.etcdctl.v3.explain import LOCK_QUEUE
from learnetcd.etcd.etcdctl.v3.settings import settings
from learnetcd.etcd.wire.rpcpb.lock import LockRequest, LockResponse
from tests.etcd.etcdctl.running import CTL, PATIENT, environment, interrupt, run
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture
def url(our_cluster):
    return our_cluster.clients[0]


def ctl(url, *args):
    result = run("--endpoints", url, *args, ETCDCTL_API="3")
    assert result.code == 0, result.err
    return result.out


@contextmanager
def start_ctl(url, *args):
    """A command that goes on until its end, or until that of the block."""
    process = subprocess.Popen(
        [*CTL, "--endpoints", url, *args],
        env=environment(ETCDCTL_API="3", **PATIENT),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        yield process
    finally:
        process.kill()
        process.communicate()


def wait_for_clients(url, name, count):
    """Wait until so many clients are in a queue."""
    listing = ("get", "--prefix", "--keys-only", f"{name}/")
    wait_until(lambda: len(ctl(url, *listing).split()) == count, lambda: ctl(url, *listing))


def test_a_lock_goes_to_the_next_client_when_its_holder_ends_or_is_killed(url):
    with start_ctl(url, "lock", "--ttl=600", "l") as first:
        lease = first.stdout.readline().removeprefix("l/").strip()
        assert "granted with TTL(600s)" in ctl(url, "lease", "timetolive", lease)
        with start_ctl(url, "lock", "l") as second:
            wait_for_clients(url, "l", 2)
            with start_ctl(url, "lock", "l", "--", "sh", "-c", "echo $ETCD_LOCK_KEY") as third:
                wait_for_clients(url, "l", 3)
                first.kill()
                first.wait(TIMEOUT_S)
                wait_for_clients(url, "l", 3)  # its key stays until its lease ends
                ctl(url, "lease", "revoke", lease)
                assert second.stdout.readline().startswith("l/")
                assert third.poll() is None
                second.terminate()
                assert second.wait(TIMEOUT_S) == 0
                assert third.communicate(timeout=TIMEOUT_S)[0].startswith("l/")
                assert third.returncode == 0
    wait_for_clients(url, "l", 0)
    assert ctl(url, "lease", "list") == "found 0 leases\n"


def test_interrupted_waiter_leaves_the_lock_queue(url):
    with start_ctl(url, "lock", "q") as holder:
        assert holder.stdout.readline().startswith("q/")
        with start_ctl(url, "lock", "q") as waiter:
            wait_for_clients(url, "q", 2)
            interrupt(waiter)
            assert waiter.communicate(timeout=TIMEOUT_S) == ("", "Error: context canceled\n")
            assert waiter.returncode == 1
            wait_for_clients(url, "q", 1)


def test_an_observer_sees_one_leader_after_the_other(url):
    with (
        start_ctl(url, "elect", "--listen", "e") as observer,
        start_ctl(url, "elect", "e", "a") as a,
    ):
        assert a.stdout.readline().startswith("e/")
        assert observer.stdout.readline().startswith("e/")
        assert observer.stdout.readline() == "a\n"
        with start_ctl(url, "elect", "e", "b"):
            wait_for_clients(url, "e", 2)
            interrupt(a)
            assert observer.stdout.readline().startswith("e/")
            assert observer.stdout.readline() == "b\n"


def test_lock_can_be_acquired_over_grpc(url):
    client = EndpointClient(settings({"endpoints": url}))
    lease = int(ctl(url, "lease", "grant", "60").split()[1], 16)
    held = grpc.send_request(client, "v3lockpb.Lock/Lock", LockRequest(b"g", lease), LockResponse)
    assert held.key == b"g/%x" % lease
    with pytest.raises(RequestError, match="etcdserver: requested lease not found"):
        grpc.send_request(client, "v3lockpb.Lock/Lock", LockRequest(b"g", 7), LockResponse)


@pytest.mark.parametrize(
    ("path", "body", "error"),
    [
        ("election/proclaim", {}, '"leader" field must be provided'),
        ("election/resign", {}, '"leader" field must be provided'),
        ("election/proclaim", {"leader": {"key": "eA==", "rev": 9}}, "election: not leader"),
        (
            "election/campaign",
            {"name": "eA==", "lease": 7},
            "etcdserver: requested lease not found",
        ),
    ],
)
def test_invalid_election_requests_return_etcd_errors(url, path, body, error):
    command = ["curl", "-s", f"{url}/v3/{path}", "-d", json.dumps(body)]
    response = json.loads(subprocess.check_output(command))
    assert response == {"error": error, "message": error, "code": 2}


def test_explain_describes_a_lock_as_a_queue(url):
    result = run("--endpoints", url, "--explain", "lock", "x", "true", ETCDCTL_API="3")
    assert result.code == 0, result.err
    assert LOCK_QUEUE[:30] in result.out + result.err
