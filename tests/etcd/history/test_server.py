"""etcd's fixes that show only on a running server."""

import json
from urllib.request import Request

import pytest

from learnetcd.etcd.api_v3.message_json import to_json
from learnetcd.etcd.peer.messages import to_wire
from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.wire.rpcpb import auth, cluster, errors, kv, lease, maintenance, watch
from learnetcd.etcd.wire.rpcpb.lock import LockRequest
from tests.etcd.conformance.clusters import Cluster, wait_until_a_change_is_applied
from tests.etcd.etcdctl.running import run
from tests.etcd.history.clusters import txn
from tests.support.openers import ANY_STATUS_OPENER, OPENER
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S, wait_until

pytestmark = pytest.mark.outside

PASSWORD, LEASE = "correct-horse", 7


def post(url, path, request, token=""):
    """The first response to a call through the JSON gateway."""
    headers = {"Authorization": token} if token else {}
    call = Request(f"{url}/v3/{path}", to_json(request).encode(), headers)
    with ANY_STATUS_OPENER.open(call, timeout=TIMEOUT_S) as response:
        return json.loads(response.readline())


def error_of(*arguments):
    error = post(*arguments).get("error")
    return error["message"] if isinstance(error, dict) else error


def enable_authentication(url):
    """Add root and a user who may only write k. Return their tokens."""
    write_k = auth.Permission(auth.PermissionType.WRITE, b"k")
    for path, request in (
        *(("user/add", auth.AuthUserAddRequest(name, PASSWORD)) for name in ("root", "writer")),
        ("user/grant", auth.AuthUserGrantRoleRequest("root", "root")),
        ("role/add", auth.AuthRoleAddRequest("r")),
        ("role/grant", auth.AuthRoleGrantPermissionRequest("r", write_k)),
        ("user/grant", auth.AuthUserGrantRoleRequest("writer", "r")),
        ("enable", auth.AuthEnableRequest()),
    ):
        assert error_of(url, f"auth/{path}", request) is None
    return {
        name: post(url, "auth/authenticate", auth.AuthenticateRequest(name, PASSWORD))["token"]
        for name in ("root", "writer")
    }


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    """A server with authentication, and a lease on a key that only root may use."""
    folder = tmp_path_factory.mktemp("history") / "data"
    process = Process(OURS, folder, "--debug")
    try:
        process.wait_until_ready()
        process.error_before_authentication = error_of(
            process.url, "kv/range", kv.RangeRequest(b"k"), "unknownUNKNOWNab.1"
        )
        post(process.url, "lease/grant", lease.LeaseGrantRequest(3600, LEASE))
        post(process.url, "kv/put", kv.PutRequest(b"secret", b"1", lease=LEASE))
        process.tokens = enable_authentication(process.url)
        yield process
    finally:
        process.kill()


NOSPACE = maintenance.AlarmRequest(
    maintenance.AlarmAction.ACTIVATE, 1, maintenance.AlarmType.NOSPACE
)
CALLS = [
    ("kv/compaction", kv.CompactionRequest(1), False),
    ("maintenance/alarm", NOSPACE, False),
    ("maintenance/transfer-leadership", maintenance.MoveLeaderRequest(1), False),
    ("lease/leases", lease.LeaseLeasesRequest(), False),
    ("lease/keepalive", lease.LeaseKeepAliveRequest(LEASE), False),
    ("lease/timetolive", lease.LeaseTimeToLiveRequest(LEASE, keys=True), False),
    ("kv/txn", txn(kv.PutRequest(b"k", prev_kv=True)), False),
    ("kv/txn", txn(kv.PutRequest(b"k", lease=LEASE)), False),
    ("kv/txn", txn(txn(kv.PutRequest(b"secret"))), False),
    ("lock/lock", LockRequest(b"k", LEASE), False),
    ("kv/txn", txn(kv.PutRequest(b"k")), True),
    ("maintenance/alarm", maintenance.AlarmRequest(), True),
    ("maintenance/status", maintenance.StatusRequest(), True),
    ("cluster/member/list", cluster.MemberListRequest(), True),
    ("lease/grant", lease.LeaseGrantRequest(3600), True),
    ("lease/keepalive", lease.LeaseKeepAliveRequest(LEASE + 1), True),
    ("lease/timetolive", lease.LeaseTimeToLiveRequest(LEASE), True),
]


@pytest.mark.parametrize(("path", "message", "is_for_users"), CALLS, ids=[c[0] for c in CALLS])
def test_a_call_needs_permission(server, path, message, is_for_users):
    """3.4.42, CVE-2026-33413; 3.4.43, #21551; 3.4.44, #21688; 3.5.32, #21815; 3.6.0, #14663."""
    assert error_of(server.url, path, message) == errors.USER_EMPTY.message
    expected = None if is_for_users else errors.PERMISSION_DENIED.message
    assert error_of(server.url, path, message, server.tokens["writer"]) == expected


@pytest.mark.parametrize("command", ["status", "health", "hashkv"])
def test_ctl_logs_in_before_it_lists_the_endpoints_of_the_cluster(server, command):
    """3.4.43, #21533; 3.6.1, #20121."""
    variables = {"ETCDCTL_ENDPOINTS": server.url, "ETCDCTL_USER": f"root:{PASSWORD}"}
    result = run("endpoint", command, "--cluster", ETCDCTL_API="3", **variables)
    assert result.code == 0, result.err
    assert server.url in result.out + result.err


def test_ctl_reports_a_snapshot_file_that_does_not_exist(tmp_path):
    """3.5.31, #21769."""
    result = run("snapshot", "status", str(tmp_path / "absent.db"), ETCDCTL_API="3")
    assert (result.code, "absent.db" in result.err) == (1, True)


def test_a_client_that_disconnects_leaves_no_watcher_behind(server):
    """3.4.35, #18785; 3.4.38, #20065."""

    def metrics():
        with OPENER.open(f"{server.url}/metrics", None, TIMEOUT_S) as response:
            return response.read().decode()

    for start_revision in (0, 1):
        request = watch.WatchRequest(watch.WatchCreateRequest(b"k", start_revision=start_revision))
        assert post(server.url, "watch", request, server.tokens["root"])["result"]["created"]
    wait_until(lambda: "_mvcc_watcher_total 0\n" in metrics(), metrics)


def test_a_token_is_ignored_while_authentication_is_disabled(server):
    """3.4.28, #16240."""
    assert server.error_before_authentication is None


def test_the_server_log_contains_no_password_and_no_token(server):
    """3.4.25, CVE-2021-28235; 3.4.40, #20943."""
    invalid = "unknownUNKNOWNab.1"
    assert error_of(server.url, "kv/put", kv.PutRequest(b"k"), invalid) is not None
    for secret in (PASSWORD, invalid, *server.tokens.values()):
        assert secret not in server.server_log()


def test_a_server_keeps_the_delete_at_the_compact_revision(server):
    """3.4.34, #18475."""
    url, root = server.url, server.tokens["root"]
    post(url, "kv/put", kv.PutRequest(b"k"), root)
    revision = int(
        post(url, "kv/deleterange", kv.DeleteRangeRequest(b"k"), root)["header"]["revision"]
    )
    assert (
        error_of(url, "kv/compaction", kv.CompactionRequest(revision, physical=True), root) is None
    )
    post(url, "kv/put", kv.PutRequest(b"k"), root)
    request = watch.WatchRequest(watch.WatchCreateRequest(b"k", start_revision=revision))
    with OPENER.open(
        Request(f"{url}/v3/watch", to_json(request).encode(), {"Authorization": root}),
        None,
        TIMEOUT_S,
    ) as stream:
        stream.readline()
        assert json.loads(stream.readline())["result"]["events"][0].get("type") == "DELETE"


def test_a_watch_from_a_negative_revision_is_rejected_without_closing_watch_0(server):
    """3.4.38, #20711; 3.5.6, #14563."""
    request = watch.WatchRequest(watch.WatchCreateRequest(b"k", start_revision=-1))
    result = post(server.url, "watch", request, server.tokens["root"])["result"]
    assert (result["watch_id"], result["cancel_reason"]) == ("-1", errors.COMPACTED.message)


def test_a_defragmentation_that_cannot_write_its_copy_does_not_stop_the_member(server):
    """3.4.35, #18843."""
    url, root, request = server.url, server.tokens["root"], maintenance.DefragmentRequest()
    obstacle = server.data / "member" / "snap" / "tmp.db"
    obstacle.mkdir()
    assert "failed to defragment" in error_of(url, "maintenance/defragment", request, root)
    obstacle.rmdir()
    assert error_of(url, "kv/put", kv.PutRequest(b"k"), root) is None
    assert error_of(url, "maintenance/defragment", request, root) is None


def test_defragmentation_ignores_the_file_of_an_interrupted_one(server):
    """3.5.0, #11613."""
    url, root, folder = server.url, server.tokens["root"], server.data / "member" / "snap"
    (folder / "tmp.db").write_bytes(b"left over" * 100_000)
    assert error_of(url, "maintenance/defragment", maintenance.DefragmentRequest(), root) is None
    assert b"left over" not in (folder / "db").read_bytes()


def test_a_raft_message_for_another_member_is_ignored(server):
    """3.4.32, #17814."""

    def header():
        request = maintenance.StatusRequest()
        return post(server.url, "maintenance/status", request, server.tokens["root"])["header"]

    before = header()
    body = to_wire(Heartbeat(sender=5, receiver=6, term=99, commit_index=0)).encode()
    headers = {"X-Etcd-Cluster-ID": f"{int(before['cluster_id']):x}", "X-Server-From": "5"}
    headers |= {"X-Server-Version": "3.4.23", "X-Min-Cluster-Version": "3.0.0"}
    OPENER.open(Request(f"{server.peer_url}/raft", body, headers), None, TIMEOUT_S).close()
    server.wait_for_log("ignored a message for another member")
    assert header()["raft_term"] == before["raft_term"]


def test_a_learner_serves_snapshots_and_can_be_promoted_through_a_follower(tmp_path):
    """3.4.28, #16990; 3.5.28, #21494."""
    members = Cluster(tmp_path, (OURS, OURS), "--strict-reconfig-check=false")
    try:
        members.wait_until_they_serve()
        follower = members.clients[2 - members.wait_for_leader()]
        learner = members.specs[members.add_member_spec(tmp_path, OURS) - 1]
        addition = cluster.MemberAddRequest((learner.peer_url,), isLearner=True)
        learner_id = int(post(follower, "cluster/member/add", addition)["member"]["ID"])
        wait_until_a_change_is_applied(members.clients[:2])
        members.start(3, "--initial-cluster-state=existing").wait_until_ready()
        assert error_of(learner.url, "maintenance/snapshot", maintenance.SnapshotRequest()) is None
        root = enable_authentication(follower)["root"]
        promotion = cluster.MemberPromoteRequest(learner_id)
        wait_until(
            lambda: error_of(follower, "cluster/member/promote", promotion, root) is None,
            members.server_logs,
        )
    finally:
        members.kill_all()
