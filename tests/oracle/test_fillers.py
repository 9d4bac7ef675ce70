"""etcd 3.4 never applies the filler that stands for a password in our log."""

import re
from base64 import b64encode

import bcrypt
import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.storage import create
from learnetcd.etcd.wire.rpcpb import auth
from learnetcd.etcd.wire.rpcpb.errors import AUTH_FAILED, TIMEOUT
from tests.etcd.conformance.clusters import Cluster
from tests.etcd.server.v3.json_calls import PendingCall
from tests.etcd.server.v3.test_promises import ENABLE, add_administrator, administer, log_in
from tests.oracle.test_our_data import ME, bootstrap
from tests.support.processes import OURS, REAL, Process

FILLER = re.compile(rb"(?:unused|filler):[0-9a-f]{64}")
JOIN = "--initial-cluster-state=existing"


@pytest.fixture
def start_cluster(tmp_path):
    clusters = []

    def start(*commands):
        clusters.append(Cluster(tmp_path, commands))
        clusters[-1].wait_until_they_serve()
        return clusters[-1]

    yield start
    for cluster in clusters:
        cluster.kill_all()


def fillers_in(data):
    files = data.glob("member/wal/*.wal")
    return {found.decode() for file in files for found in FILLER.findall(file.read_bytes())}


def check_only_the_password_logs_in(url, fillers):
    assert fillers
    assert log_in(url, "root")
    for filler in fillers:
        login = auth.AuthenticateRequest("root", filler)
        with PendingCall(url, "auth/authenticate", login) as pending:
            assert pending.error() == AUTH_FAILED.message


def add_etcd(cluster, folder):
    number = cluster.add_member_spec(folder, REAL)
    new_member = {"peerURLs": [cluster.peers[number - 1]]}
    assert cluster.request(1, "POST", "/v2/members", json_body=new_member).status == 201
    return number


def test_an_etcd_that_joins_gets_the_hash(start_cluster, tmp_path):
    cluster = start_cluster(OURS)
    administer(cluster.clients[0], "", *add_administrator("root"))
    etcd = cluster.start(add_etcd(cluster, tmp_path), JOIN).wait_until_serving()
    administer(etcd.url, "", ENABLE)
    check_only_the_password_logs_in(etcd.url, fillers_in(cluster.folder))
    assert not fillers_in(etcd.data)


def test_an_etcd_that_was_down_while_the_others_restarted_gets_the_hash(start_cluster):
    cluster = start_cluster(OURS, OURS, REAL)
    cluster.kill_all()
    cluster.start(1), cluster.start(2)
    cluster.wait_until_they_serve()
    administer(cluster.clients[0], "", *add_administrator("root"), ENABLE)
    etcd = cluster.start(3).wait_until_serving()
    check_only_the_password_logs_in(etcd.url, fillers_in(cluster.folder))
    assert not fillers_in(etcd.data)


def test_no_filler_is_proposed_while_a_silent_member_may_be_etcd(start_cluster, tmp_path):
    """No quorum could commit it, and etcd would wait for it forever."""
    cluster = start_cluster(OURS)
    number = add_etcd(cluster, tmp_path)
    ours = cluster.processes[1]
    with PendingCall(ours.url, "auth/user/add", auth.AuthUserAddRequest("ann", "x")) as pending:
        assert pending.error() == TIMEOUT.message
    assert not fillers_in(ours.data)
    etcd = cluster.start(number, JOIN).wait_until_serving()
    administer(ours.url, "", *add_administrator("root"), ENABLE)
    assert log_in(etcd.url, "root")


def crash_after_filler(data, prefix):
    """The directory of a member that has committed root's password, but has taken no snapshot."""
    hashed = b64encode(bcrypt.hashpw(b"secret", bcrypt.gensalt(4, b"2a"))).decode()
    requests = [
        auth.AuthUserAddRequest("root", prefix + "0" * 64, hashedPassword=hashed),
        auth.AuthUserGrantRoleRequest("root", "root"),
        auth.AuthEnableRequest(),
    ]
    entries = [bootstrap()]
    for index, request in enumerate(requests, start=2):
        entries.append(Entry(index, 2, V3Command(index, V3Request(request)).encode()))
    state = HardState(2, ME.node_id, len(entries))
    stored = StoredState(Snapshot(0, 0, Configuration(())), state, tuple(entries))
    create(RealFiles(), str(data), ME, stored=stored).close()


def test_an_etcd_that_takes_over_before_the_snapshot_exits_and_says_what_to_do(tmp_path):
    crash_after_filler(tmp_path / "data", "unused:")
    etcd = Process(REAL, tmp_path / "data")
    try:
        assert etcd.exit_code() != 0
    finally:
        etcd.kill()
    assert "run learnetcd on this data directory" in etcd.server_log()
    check_takeover_after_a_run_of_ours(tmp_path / "data")


def test_a_run_of_ours_makes_a_filler_of_0_18_harmless(tmp_path):
    crash_after_filler(tmp_path / "data", "filler:")
    check_takeover_after_a_run_of_ours(tmp_path / "data")


def check_takeover_after_a_run_of_ours(data):
    fillers = fillers_in(data)
    for command in (OURS, REAL):
        server = Process(command, data)
        try:
            check_only_the_password_logs_in(server.wait_until_serving().url, fillers)
        finally:
            server.stop()
