"""Locks and elections keep mutual exclusion while members freeze, stop and lose leadership."""

import os
import shutil
import signal
from contextlib import contextmanager, suppress

import pytest

from learnetcd.etcd.wire.rpcpb.kv import PutRequest, PutResponse
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest, LeaseKeepAliveResponse
from learnetcd.etcd.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest, UnlockResponse
from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl.test_v3_locks import start_ctl
from tests.etcd.server.v3.json_calls import PendingCall, call, grant, queue, wait_for_queue
from tests.support.processes import OURS
from tests.support.waiting import TIMEOUT_S

FOREVER = ("--", "sh", "-c", "echo $ETCD_LOCK_KEY; exec cat")
"""A command that holds the lock until its input ends."""


@pytest.fixture(scope="module")
def three_members(tmp_path_factory):
    folder = tmp_path_factory.mktemp("locks")
    cluster = Cluster(folder, [OURS] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        yield cluster
    finally:
        cluster.kill_all()
        shutil.rmtree(folder)


def leader_and_followers(cluster):
    """The leader, then the followers."""
    leader = cluster.wait_for_leader()
    return sorted(
        cluster.processes.values(), key=lambda process: process is not cluster.processes[leader]
    )


@contextmanager
def frozen(member):
    member.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        member.send_signal(signal.SIGCONT)


def endpoints(*members):
    return ",".join(member.url for member in members)


def acquire(member, name):
    return call(member.url, "lock/lock", LockRequest(name, grant(member.url)), LockResponse).key


def release(member, key):
    call(member.url, "lock/unlock", UnlockRequest(key), UnlockResponse)


def catch_up(member):
    """Let a member that was frozen handle all that has happened to its connections."""
    member.wait_until_serving()
    for _ in range(3):
        call(member.url, "kv/put", PutRequest(b"other", b""), PutResponse)


def test_ctl_leaves_a_frozen_follower_and_stays_the_only_holder(three_members):
    leader, follower, _ = leader_and_followers(three_members)
    first = acquire(leader, b"a")
    with start_ctl(endpoints(follower, leader), "lock", "--ttl=600", "a", *FOREVER) as waiter:
        waiter_key = wait_for_queue(leader.url, b"a", 2)[1]
        with frozen(follower):
            release(leader, first)
            assert waiter.stdout.readline() == f"{waiter_key.key.decode()}\n"
        catch_up(follower)
        assert queue(follower.url, b"a") == (waiter_key,)


def test_abandoned_call_at_a_frozen_member_does_not_release_the_lock(three_members):
    leader, follower, _ = leader_and_followers(three_members)
    first, request = acquire(leader, b"b"), LockRequest(b"b", grant(leader.url))
    with PendingCall(follower.url, "lock/lock", request) as abandoned:
        wait_for_queue(follower.url, b"b", 2)
        with frozen(follower):
            abandoned.close()
            release(leader, first)
            held = call(leader.url, "lock/lock", request, LockResponse)
    catch_up(follower)
    assert [kv.key for kv in queue(follower.url, b"b")] == [held.key]


@pytest.mark.parametrize("args", [("lock", "--ttl=600", "c"), ("elect", "d", "me")], ids=" ".join)
def test_waiter_keeps_its_queue_position_when_the_leader_stops(three_members, args):
    name = b"c" if "c" in args else b"d"
    leader, *followers = leader_and_followers(three_members)
    number = three_members.clients.index(leader.url) + 1
    first = acquire(leader, name)
    with start_ctl(endpoints(leader, *followers), *args) as waiter:
        waiter_key = wait_for_queue(leader.url, name, 2)[1]
        three_members.end(number)
        three_members.wait_for_leader()
        three_members.start(number).wait_until_serving()
        release(followers[0], first)
        assert waiter.stdout.readline() == f"{waiter_key.key.decode()}\n"
        assert queue(followers[0].url, name) == (waiter_key,)


def test_a_renewal_at_a_follower_does_not_wait_for_a_frozen_leader(three_members):
    leader, follower, _ = leader_and_followers(three_members)
    request = LeaseKeepAliveRequest(grant(leader.url))
    with frozen(leader), PendingCall(follower.url, "lease/keepalive", request) as renewal:
        assert renewal.next(LeaseKeepAliveResponse).TTL == 600
    catch_up(leader)


def test_a_command_is_stopped_with_its_children_when_its_lease_cannot_be_renewed(three_members):
    _, follower, _ = leader_and_followers(three_members)
    script = "trap '' TERM; sleep 600 & echo $!; wait"
    with start_ctl(follower.url, "lock", "--ttl=4", "e", "--", "sh", "-c", script) as holder:
        child = int(holder.stdout.readline())
        try:
            with frozen(follower):
                assert holder.stdout.read() == ""  # all that had it as their output have ended
        finally:
            with suppress(ProcessLookupError):
                os.kill(child, signal.SIGKILL)
        assert holder.wait(TIMEOUT_S) == 1
        assert "session expired" in holder.stderr.read()
    catch_up(follower)
