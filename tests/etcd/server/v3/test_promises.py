"""Servers keep the promises of their responses despite pauses, crashes and slow disks."""

import json
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from http.client import HTTPConnection
from unittest.mock import AsyncMock, MagicMock, Mock

import pytest
import trio

from learnetcd.cli import main
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.raft.config import Config
from learnetcd.etcd.server.v3 import leases, lock_service
from learnetcd.etcd.server.v3.callers import Authenticator, Client
from learnetcd.etcd.wire.rpcpb import auth, kv, lease
from learnetcd.etcd.wire.rpcpb.cluster import MemberUpdateRequest
from learnetcd.etcd.wire.rpcpb.election import (
    CampaignRequest,
    CampaignResponse,
    LeaderKey,
    LeaderRequest,
    LeaderResponse,
    ProclaimRequest,
)
from learnetcd.etcd.wire.rpcpb.errors import (
    AUTH_OLD_REVISION,
    INVALID_TOKEN,
    PERMISSION_DENIED,
    TIMEOUT,
    USER_EMPTY,
    RpcError,
)
from learnetcd.etcd.wire.rpcpb.lock import LockRequest, LockResponse, UnlockRequest
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmRequest, StatusRequest, StatusResponse
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster, watcher_count
from tests.etcd.history.clusters import txn
from tests.etcd.server.test_member_driver import run
from tests.etcd.server.test_secrets import basic
from tests.etcd.server.v3.json_calls import PendingCall, call, grant
from tests.support.processes import OURS, PATIENT_V3, Process
from tests.support.waiting import TIMEOUT_S, elapsed, eventually, wait_until

pytestmark = pytest.mark.outside

LEASE = 7


@pytest.fixture
def folder(tmp_path):
    yield tmp_path
    shutil.rmtree(tmp_path)


@pytest.fixture
def cluster(folder):
    cluster = Cluster(folder, [OURS] * 3, STABLE_LEADER, "--pre-vote")
    try:
        cluster.wait_until_they_serve()
        yield cluster
    finally:
        cluster.kill_all()


def leader_and_follower(cluster):
    leader = cluster.wait_for_leader()
    return cluster.processes[leader], cluster.processes[leader % 3 + 1]


@contextmanager
def paused(server):
    server.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        server.send_signal(signal.SIGCONT)


def read(url, key):
    return call(url, "kv/range", kv.RangeRequest(key), kv.RangeResponse).kvs


def test_a_lease_that_was_reported_as_expired_stays_expired_after_a_crash(folder):
    def ask(path, request, response):
        return call(server.url, f"lease/{path}", request, response)

    server = Process(OURS, folder / "data", "--slow-disk=500ms")
    try:
        server.wait_until_ready()
        lease_id = ask("grant", lease.LeaseGrantRequest(2), lease.LeaseGrantResponse).ID
        put = kv.PutRequest(b"k", lease=lease_id)
        with PendingCall(server.url, "kv/put", put) as pending:
            pending.error()  # after a stall, the lease has expired already
        with paused(server):
            wait_until(elapsed(2.1))
            renewal = PendingCall(
                server.url, "lease/keepalive", lease.LeaseKeepAliveRequest(lease_id)
            )
        with renewal:
            assert renewal.next(lease.LeaseKeepAliveResponse).TTL == 0
        assert not read(server.url, b"k")
        server.kill()
        server = Process(OURS, folder / "data").wait_until_ready()
        request = lease.LeaseTimeToLiveRequest(lease_id)
        assert ask("timetolive", request, lease.LeaseTimeToLiveResponse).TTL == -1
    finally:
        server.kill()


@pytest.mark.plain("it delays a renewal")
def test_a_renewal_does_not_wait_for_an_earlier_one_but_its_response_does(monkeypatch):
    arrived = []
    stream = MagicMock(send=AsyncMock())
    stream.__aiter__.return_value = [lease.LeaseKeepAliveRequest(number) for number in (1, 2, 3)]

    async def renew_once_all_have_arrived(driver, peers, request, forwards):
        arrived.append(request.ID)
        if request.ID == 1:
            await eventually(lambda: len(arrived) == 3)
        if request.ID == 3:
            raise RpcError(TIMEOUT)
        return request.ID

    monkeypatch.setattr(leases, "execute_on_leader", renew_once_all_have_arrived)
    with pytest.RaisesGroup(RpcError):
        trio.run(leases.keep_alive, Mock(), Mock(), AsyncMock(), stream)
    assert [sent.args for sent in stream.send.await_args_list] == [(1,), (2,)]


def test_a_follower_responds_to_many_renewals_in_order(cluster):
    _, follower = leader_and_follower(cluster)
    ids = [grant(follower.url), grant(follower.url), 1] * 50
    renewals = "".join(to_json(lease.LeaseKeepAliveRequest(number)) for number in ids)
    with closing(HTTPConnection("127.0.0.1", follower.port, timeout=TIMEOUT_S)) as stream:
        stream.request("POST", "/v3/lease/keepalive", renewals)
        assert [int(json.loads(line)["result"]["ID"]) for line in stream.getresponse()] == ids


def test_etcdctl_watch_ends_at_a_member_without_a_leader(folder, capsys):
    cluster = Cluster(folder, [OURS] * 2, "--election-timeout=500")
    try:
        cluster.wait_until_they_serve()
        command = ["etcdctl", f"--endpoints={cluster.clients[0]}", "watch", "k"]
        with ThreadPoolExecutor() as threads:
            running = threads.submit(
                subprocess.run, [*OURS[:-1], *command], capture_output=True, timeout=TIMEOUT_S
            )
            wait_until(lambda: watcher_count(cluster.clients[0]) or running.done())
            cluster.kill(2)
        assert running.result().returncode == main(command) == 5
        for errors in (running.result().stderr.decode(), capsys.readouterr().err):
            assert errors.startswith("watch was canceled (etcdserver: no leader)")
    finally:
        cluster.kill_all()


def test_two_healthy_members_elect_a_leader_despite_an_eager_one_with_a_slow_disk(folder):
    slow = (*OURS, "--slow-disk=3s", "--election-timeout=500")
    cluster = Cluster(folder, [slow, OURS, OURS])
    try:
        assert cluster.put(2, "/x", "1")
    finally:
        cluster.kill_all()


@pytest.mark.plain("it delays a step of the Lock service")
@pytest.mark.parametrize(
    ("handler", "kind"),
    [(lock_service.lock, LockRequest), (lock_service.campaign, CampaignRequest)],
)
def test_a_winners_key_exists_at_the_revision_of_its_response(monkeypatch, handler, kind):
    """The lease is revoked right after the read that finds the key."""
    execute_now = Client.execute

    async def execute_then_revoke(client, message):
        response = await execute_now(client, message)
        if isinstance(message, kv.RangeRequest):
            await execute_now(client, lease.LeaseRevokeRequest(LEASE))
        return response

    async def scenario(driven):
        driver = driven.driver
        client = Client(driver, "")
        await client.execute(lease.LeaseGrantRequest(600, LEASE))
        await client.execute(kv.PutRequest(b"db/holder"))

        async def unlock():
            await eventually(lambda: len(driver.member.v3.watchers))
            await client.execute(kv.DeleteRangeRequest(b"db/holder"))

        waiting = Mock(metadata={}, request_of=AsyncMock(return_value=kind(b"db", LEASE)))
        async with trio.open_nursery() as nursery:
            nursery.start_soon(unlock)
            response = await handler(Authenticator(driver, ServerInfo("", 0)), waiting)
        store = driver.member.v3.store
        assert not store.range(kv.RangeRequest(b"db/7")).kvs
        assert store.range(kv.RangeRequest(b"db/7", revision=response.header.revision)).kvs

    monkeypatch.setattr(Client, "execute", execute_then_revoke)
    run(scenario)


# -- revoked tokens ---------------------------------------------------------------------------


def log_in(url, name):
    request = auth.AuthenticateRequest(name, "secret")
    return call(url, "auth/authenticate", request, auth.AuthenticateResponse).token


def administer(url, token, *calls):
    for path, request in calls:
        with PendingCall(url, path, request, token) as pending:
            assert pending.error() is None


def add_administrator(name):
    return [
        ("auth/user/add", auth.AuthUserAddRequest(name, "secret")),
        ("auth/user/grant", auth.AuthUserGrantRoleRequest(name, "root")),
    ]


ENABLE = ("auth/enable", auth.AuthEnableRequest())
DELETE_ANN = ("auth/user/delete", auth.AuthUserDeleteRequest("ann"))
NEW_PASSWORD = ("auth/user/changepw", auth.AuthUserChangePasswordRequest("ann", "secret"))
REVOCATIONS = {
    "new password": [NEW_PASSWORD],
    "deleted and added": [DELETE_ANN, *add_administrator("ann")],
    "disabled and enabled": [("auth/disable", auth.AuthDisableRequest()), ENABLE],
}
REJECTIONS = (INVALID_TOKEN.message, AUTH_OLD_REVISION.message, USER_EMPTY.message)
REQUESTS = [
    ("kv/range", kv.RangeRequest(b"k")),
    ("kv/range", kv.RangeRequest(b"k", revision=10**6)),
    ("kv/txn", txn(kv.RangeRequest(b"k"))),
    ("kv/txn", txn(kv.PutRequest(b"k"))),
    ("kv/put", kv.PutRequest(b"k")),
    ("kv/deleterange", kv.DeleteRangeRequest(b"k")),
    ("kv/compaction", kv.CompactionRequest(1)),
    ("lease/grant", lease.LeaseGrantRequest(600)),
    ("lease/revoke", lease.LeaseRevokeRequest(LEASE)),
    ("lease/timetolive", lease.LeaseTimeToLiveRequest(LEASE, keys=True)),
    ("auth/user/add", auth.AuthUserAddRequest("eve", "secret")),
    ("auth/role/add", auth.AuthRoleAddRequest("r")),
    ("auth/user/list", auth.AuthUserListRequest()),
    ("maintenance/alarm", AlarmRequest()),
    ("cluster/member/update", MemberUpdateRequest(1, ("http://127.0.0.1:1",))),
    ("lock/lock", LockRequest(b"e", LEASE)),
    ("lock/unlock", UnlockRequest(b"k")),
    ("election/leader", LeaderRequest(b"e")),
    ("election/proclaim", ProclaimRequest(LeaderKey(b"e", b"k", 1), b"v")),
]


def enable_authentication(url):
    users = [*add_administrator("root"), *add_administrator("ann")]
    administer(url, "", ("lease/grant", lease.LeaseGrantRequest(600, LEASE)), *users, ENABLE)


def test_a_member_that_lags_rejects_a_revoked_token(cluster):
    leader, follower = leader_and_follower(cluster)
    enable_authentication(leader.url)
    watch = WatchRequest(create_request=WatchCreateRequest(b"k"))
    accepted = []
    for name, revocation in REVOCATIONS.items():
        token = log_in(follower.url, "ann")
        with ExitStack() as stack:
            with paused(follower):
                # With a long backlog, it reads the requests before it applies the revocation.
                filler = [("kv/put", kv.PutRequest(b"filler", b"x" * 500_000))] * 8
                administer(leader.url, log_in(leader.url, "root"), *filler, *revocation)
                put = ("kv/put", kv.PutRequest(b"k", b"new"))
                administer(leader.url, log_in(leader.url, "root"), put)
                *calls, watcher = [
                    stack.enter_context(PendingCall(follower.url, path, request, token))
                    for path, request in [*REQUESTS, ("watch", watch)]
                ]
            for (path, _), pending in zip(REQUESTS, calls, strict=True):
                if (error := pending.error()) not in REJECTIONS:
                    accepted.append((name, path, error))
            while not (response := watcher.next(WatchResponse)).canceled and not response.events:
                pass
            if response.events:
                accepted.append((name, "watch", None))
    assert accepted == []


NEW_V2_ROOT = ("PUT", "/v2/auth/users/root", '{"user": "root", "password": "x"}')
V2_CHANGES = [
    NEW_V2_ROOT,
    ("PUT", "/v2/auth/roles/r", '{"role": "r"}'),
    ("PUT", "/v2/keys/k?value=1"),
    ("POST", "/v2/keys/queue?value=1"),
    ("DELETE", "/v2/keys/k"),
    ("DELETE", "/v2/members/1"),
]
V3_CHANGES = [
    ("POST", "/v3/lease/grant", '{"TTL": 600}'),
    ("POST", "/v3/kv/compaction", '{"revision": 1}'),
    ("POST", "/v3/maintenance/alarm", '{"action": "ACTIVATE", "alarm": "NOSPACE"}'),
    ("POST", "/v3/cluster/member/remove", '{"ID": 1}'),
]
WATCH = WatchRequest(create_request=WatchCreateRequest(b"k"))
PUT = ("kv/put", kv.PutRequest(b"k", b"secret"))


def is_cancelled_without_events(watcher):
    while not (response := watcher.next(WatchResponse)).canceled and not response.events:
        pass
    return not response.events


@pytest.mark.parametrize("knows_root", [True, False])
def test_a_member_that_has_missed_auth_enable_rejects_anonymous_clients(cluster, knows_root):
    leader, follower = leader_and_follower(cluster)
    changes = [*V2_CHANGES, *V3_CHANGES]
    if knows_root:
        administer(follower.url, "", *add_administrator("root"))
    with ExitStack() as stack:
        connect = partial(HTTPConnection, "127.0.0.1", follower.port, timeout=TIMEOUT_S)
        connections = [stack.enter_context(closing(connect())) for _ in changes]
        with paused(follower):
            filler = [("kv/put", kv.PutRequest(b"filler", b"x" * 500_000))] * 8
            missed_root = [] if knows_root else add_administrator("root")
            administer(leader.url, "", *filler, *missed_root, ENABLE)
            for connection, change in zip(connections, changes, strict=True):
                connection.request(*change)
            watcher = stack.enter_context(PendingCall(follower.url, "watch", WATCH))
        responses = [each.getresponse() for each in connections]
        assert {each.status for each in responses[: len(V2_CHANGES)]} == {401}
        assert {json.load(each).get("error") for each in responses[len(V2_CHANGES) :]} == {
            USER_EMPTY.message
        }
        administer(leader.url, log_in(leader.url, "root"), PUT)
        assert is_cancelled_without_events(watcher)


def test_a_deposed_leader_passes_no_anonymous_write_to_its_successor(folder):
    # With a slow disk, it appends the first write, and holds the others until it is deposed.
    cluster = Cluster(folder, [OURS] * 3, "--slow-disk=50ms")
    try:
        cluster.wait_until_they_serve()
        old, other = leader_and_follower(cluster)
        with ExitStack() as stack:
            connect = partial(HTTPConnection, "127.0.0.1", old.port, timeout=TIMEOUT_S)
            connections = [stack.enter_context(closing(connect())) for _ in range(8)]
            for connection in connections:
                connection.connect()
            old.wait_until_idle()
            with paused(old):
                wait_until(lambda: call_succeeds(other.url, "kv/range", kv.RangeRequest(b"k")))
                administer(other.url, "", *add_administrator("root"), ENABLE)
                for connection in connections:
                    connection.request("PUT", "/v2/keys/k?value=1")
            assert {each.getresponse().status for each in connections} <= {401, 500}
    finally:
        cluster.kill_all()


def call_succeeds(url, path, request):
    with PendingCall(url, path, request) as pending:
        return pending.error() is None


@pytest.fixture
def server(folder, request):
    server = Process(OURS, folder / "data", *getattr(request, "param", ()))
    try:
        yield server.wait_until_ready()
    finally:
        server.kill()


def test_auth_enable_ends_what_anonymous_clients_have_begun(server):
    connect = partial(HTTPConnection, "127.0.0.1", server.port, timeout=TIMEOUT_S)
    removal = b'{"ID": 1}'
    with (
        PendingCall(server.url, "watch", WATCH) as watcher,
        closing(connect()) as v2_anonymous,
        closing(connect()) as v2_root,
        closing(connect()) as unfinished,
    ):
        assert watcher.next(WatchResponse).created
        v2_anonymous.request("GET", "/v2/keys/k?wait=true")
        anonymous_events = v2_anonymous.getresponse()
        unfinished.request(
            "POST", "/v3/cluster/member/remove", None, {"Content-Length": len(removal)}
        )
        administer(server.url, "", *add_administrator("root"), ENABLE)
        root = basic("root:secret")
        v2_root.request("GET", "/v2/keys/k?wait=true", headers=root)
        root_events = v2_root.getresponse()

        unfinished.send(removal)
        assert json.load(unfinished.getresponse())["error"] == USER_EMPTY.message
        administer(server.url, log_in(server.url, "root"), PUT)
        assert is_cancelled_without_events(watcher)
        with closing(connect()) as writer:
            writer.request("PUT", "/v2/keys/k?value=secret", headers=root)
            assert b"secret" in root_events.read()
        assert anonymous_events.read() == b""


@pytest.mark.parametrize(
    ("server", "is_open"), [((), False), (("--enable-v2",), True)], indirect=["server"]
)
def test_v3_authentication_closes_v2_reads_unless_v2_was_asked_for(server, is_open):
    server.put("/k", "1")
    administer(server.url, "", *add_administrator("root"), ENABLE)
    assert ("node" in server.get("/k")) == is_open


def test_a_refused_password_change_does_not_reach_the_log(server):
    enable_authentication(server.url)
    token = log_in(server.url, "root")
    status = partial(call, server.url, "maintenance/status", StatusRequest(), StatusResponse, token)
    before = status().raftIndex
    for path, request in (add_administrator("eve")[0], NEW_PASSWORD):
        with PendingCall(server.url, path, request) as pending:
            assert pending.error() == USER_EMPTY.message
    assert status().raftIndex == before


def test_a_waiter_keeps_its_place_if_its_member_installs_a_snapshot(folder):
    cluster = Cluster(folder, [OURS] * 3, STABLE_LEADER, "--pre-vote", "--snapshot-count=100")
    try:
        cluster.wait_until_they_serve()
        leader, follower = leader_and_follower(cluster)
        enable_authentication(leader.url)
        root, token = log_in(leader.url, "root"), log_in(follower.url, "ann")
        held = call(leader.url, "lock/lock", LockRequest(b"db"), LockResponse, root)
        with PendingCall(follower.url, "lock/lock", LockRequest(b"db", LEASE), token) as waiter:
            key = kv.RangeRequest(b"db/%x" % LEASE)
            wait_until(lambda: call(follower.url, "kv/range", key, kv.RangeResponse, root).kvs)
            with paused(follower):
                # One at a time, these fill the follower's window, so no later entry is sent to it.
                put = ("kv/put", kv.PutRequest(b"k"))
                administer(leader.url, root, *[put] * Config().max_inflight_appends)
                administer(leader.url, root, ("auth/role/add", auth.AuthRoleAddRequest("r")))
                with ThreadPoolExecutor(20) as threads:
                    more_than_are_kept = [put] * (Config().keep_entries + 300)
                    list(threads.map(partial(administer, leader.url, root), more_than_are_kept))
            follower.wait_for_log("received a snapshot")
            administer(leader.url, root, ("lock/unlock", UnlockRequest(held.key)))
            assert waiter.result(LockResponse).key == key.key
    finally:
        cluster.kill_all()


def test_a_user_name_may_have_a_colon_if_the_password_has_its_own_flag(folder):
    server = Process(OURS, folder / "data")
    try:
        url = server.wait_until_ready().url
        administer(url, "", *add_administrator("team:app"))
        enable_authentication(url)
        get = ["etcdctl", f"--endpoints={url}", *PATIENT_V3, "get", "k"]
        assert main([*get, "--user=team:app", "--password=secret"]) == 0
        assert main([*get, "--user=ann:secret"]) == 0
        assert main([*get, "--user=ann:secret", "--password=secret"]) != 0
    finally:
        server.kill()


def test_a_revocation_ends_waiting_calls_but_not_an_established_watch(folder):
    server = Process(OURS, folder / "data")
    try:
        url = server.wait_until_ready().url
        enable_authentication(url)
        root, token = log_in(url, "root"), log_in(url, "ann")
        campaign = CampaignRequest(b"e", 0, b"old")
        leader = call(url, "election/campaign", campaign, CampaignResponse, root).leader
        watch = WatchRequest(create_request=WatchCreateRequest(leader.key))
        with (
            PendingCall(url, "watch", watch, token) as watcher,
            PendingCall(url, "election/observe", LeaderRequest(b"e"), token) as observer,
            PendingCall(url, "lock/lock", LockRequest(b"e", LEASE), token) as waiter,
        ):
            assert watcher.next(WatchResponse).created
            assert observer.next(LeaderResponse).kv.value == b"old"
            key = kv.RangeRequest(b"e/%x" % LEASE)
            wait_until(lambda: call(url, "kv/range", key, kv.RangeResponse, root).kvs)
            administer(
                url,
                root,
                NEW_PASSWORD,
                ("election/proclaim", ProclaimRequest(leader, b"new")),
                ("lock/unlock", UnlockRequest(leader.key)),
            )
            assert watcher.next(WatchResponse).events[0].kv.value == b"new"
            assert observer.next_json()["error"]["message"] == INVALID_TOKEN.message
            assert waiter.error() == INVALID_TOKEN.message
    finally:
        server.kill()


def test_a_user_cannot_join_a_queue_with_the_lease_of_keys_that_it_may_not_write(folder):
    """The lease's owner could no longer renew it, unless it may write the new key."""
    server = Process(OURS, folder / "data")
    try:
        url = server.wait_until_ready().url
        permission = auth.Permission(auth.PermissionType.READWRITE, b"e/", b"e0")
        administer(
            url,
            "",
            ("auth/role/add", auth.AuthRoleAddRequest("r")),
            ("auth/role/grant", auth.AuthRoleGrantPermissionRequest("r", permission)),
            ("auth/user/add", auth.AuthUserAddRequest("bob", "secret")),
            ("auth/user/grant", auth.AuthUserGrantRoleRequest("bob", "r")),
        )
        enable_authentication(url)
        administer(url, log_in(url, "ann"), ("kv/put", kv.PutRequest(b"k", lease=LEASE)))
        token = log_in(url, "bob")
        for path, kind in ("lock/lock", LockRequest), ("election/campaign", CampaignRequest):
            with PendingCall(url, path, kind(b"e", LEASE), token) as pending:
                assert pending.error() == PERMISSION_DENIED.message
        administer(url, token, ("lock/lock", LockRequest(b"e")))
    finally:
        server.kill()
