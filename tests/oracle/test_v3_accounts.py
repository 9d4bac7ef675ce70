"""Users and roles of the v3 API: ours are etcd's, on disk, in a cluster and on the command line."""

import json
import os
import random
import re
import signal
import subprocess
from base64 import b64encode
from urllib.request import Request

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl.running import CTL, environment, run_in_process
from tests.support.openers import ANY_STATUS_OPENER
from tests.support.processes import OURS, PATIENT_V3, REAL, Process
from tests.support.waiting import TIMEOUT_S, wait_until

MORE_THAN_A_LEADER_KEEPS = 5_600
ROOT = "--user=root:secret"


def etcdctl(port, *args):
    """Exit code, and what was said."""
    result = subprocess.run(
        ["etcdctl", *PATIENT_V3, f"--endpoints=http://127.0.0.1:{port}", *args],
        env={**os.environ, "ETCDCTL_API": "3"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    return result.returncode, result.stdout + result.stderr


def etcdctl_ok(port, *args):
    code, output = etcdctl(port, *args)
    assert code == 0, output
    return output


def enable_auth(port):
    etcdctl_ok(port, "user", "add", "root:secret")
    etcdctl_ok(port, "auth", "enable")


def add_user(port, name):
    """A user who may write only below its own name."""
    etcdctl_ok(port, ROOT, "user", "add", f"{name}:of {name}")
    etcdctl_ok(port, ROOT, "role", "add", name)
    etcdctl_ok(port, ROOT, "role", "grant-permission", name, "readwrite", f"{name}/", "--prefix")
    etcdctl_ok(port, ROOT, "user", "grant-role", name, name)


def check_user_access(port, name):
    """The user can log in, write its own keys and no others."""
    user = f"--user={name}:of {name}"
    etcdctl_ok(port, user, "put", f"{name}/x", "1")
    assert "permission denied" in etcdctl(port, user, "put", "x", "1")[1]
    assert "invalid user ID or password" in etcdctl(port, f"--user={name}:x", "get", "x")[1]
    assert "user name is empty" in etcdctl(port, "get", f"{name}/x")[1]
    return True


@pytest.mark.parametrize("stop_signal", [signal.SIGKILL, signal.SIGTERM])
def test_users_survive_switching_between_etcd_and_ours(tmp_path, stop_signal):
    names = []
    for turn, command in enumerate((REAL, OURS, REAL, OURS, OURS, REAL)):
        rare_commits = ["--backend-batch-interval=1h"] if command == OURS else []
        server = Process(command, tmp_path / "data", "--snapshot-count=25", *rare_commits)
        try:
            server.wait_until_serving()
            if not turn:
                enable_auth(server.port)
            assert all(check_user_access(server.port, name) for name in names)
            names.append(f"user{turn}")
            add_user(server.port, names[-1])
        finally:
            server.stop(stop_signal)


def test_mixed_cluster_authenticates_the_same_users(tmp_path):
    cluster = Cluster(tmp_path, (OURS, REAL, OURS), "--snapshot-count=100", STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        enable_auth(cluster.processes[1].port)
        for number, process in cluster.processes.items():
            add_user(process.port, f"user{number}")
        for process in cluster.processes.values():
            assert all(check_user_access(process.port, f"user{number}") for number in (1, 2, 3))
        etcd, ours = cluster.processes[2].port, cluster.processes[3].port
        etcdctl_ok(etcd, ROOT, "user", "passwd", "user1", "--interactive=false")
        assert "invalid user" in etcdctl(ours, "--user=user1:of user1", "get", "x")[1]
    finally:
        cluster.kill_all()


@pytest.mark.parametrize(
    ("commands", "leader"), [((REAL, OURS, OURS), 2), ((OURS, REAL, REAL), 2)], ids=["ours", "etcd"]
)
def test_lagging_member_of_the_other_kind_gets_all_users(tmp_path, commands, leader):
    cluster = Cluster(tmp_path, commands, "--snapshot-count=100", STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        enable_auth(cluster.processes[leader].port)
        cluster.end(1)
        cluster.wait_for_leader()
        add_user(cluster.processes[leader].port, "new")
        cluster.put_many(leader, "/n", MORE_THAN_A_LEADER_KEEPS, user="root:secret")
        cluster.start(1).wait_until_serving()
        assert check_user_access(cluster.processes[1].port, "new")
        assert "snapshot" in cluster.processes[1].server_log()
    finally:
        cluster.kill_all()


def test_our_leader_can_expire_a_lease_among_etcds_with_auth_enabled(tmp_path):
    """It asks for that in the name of root."""
    cluster = Cluster(tmp_path, (OURS, REAL, REAL), STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        leader, port = cluster.wait_for_leader(), cluster.processes[2].port
        if leader != 1:
            [ours] = [member["id"] for member in cluster.members(2) if member["name"] == "n1"]
            etcdctl_ok(cluster.processes[leader].port, "move-leader", ours)
        enable_auth(port)

        def put_with_short_lease():
            lease = etcdctl_ok(port, ROOT, "lease", "grant", "2").split()[1]
            return etcdctl(port, ROOT, "put", "short", "x", f"--lease={lease}")[0] == 0

        wait_until(put_with_short_lease)  # after a stall, the lease has already expired
        wait_until(lambda: not etcdctl_ok(port, ROOT, "get", "short"), cluster.server_logs)
    finally:
        cluster.kill_all()


# --- the command line ---------------------------------------------------------------------------

LINES = """
user add ann:pw -w json
user add bob:pw -w fields
user add dan:
user add :x
user add eve:pw --no-password
user add a b
role add r -w fields
role grant-permission r READ a
role grant-permission r readwrite b c -w fields
role grant-permission r readwrite b c --prefix
role grant-permission r readwrite b --prefix --from-key
role grant-permission r read q c d
role get r -w fields
role get r
role get r -w json
role get
role list -w fields
role list x
user grant-role ann r -w fields
user grant-role ann
user revoke-role ann
user get ann -w fields
user get ann -w json
user get ann --detail
user get ann --detail -w json
user get
user list -w fields
user list -w table
user list -w json
user list x
user passwd
user passwd ann --interactive=false
user delete
user revoke-role ann r -w json
user revoke-role ann r
role revoke-permission r b -w fields
role revoke-permission r
role revoke-permission r q c
role revoke-permission r b c --prefix
role delete
role delete r -w json
auth enable x
auth disable
user add root:pw
auth enable -w json
auth enable
--user root:wrong auth disable
--user root:pw auth disable -w json
"""
"""What no recorded case shows."""


def test_our_ctl_auth_output_matches_etcdctl(tmp_path):
    outputs = []
    for program, run in ((["etcdctl"], run_in_subprocess), (CTL, run_in_process)):
        server = Process(REAL, tmp_path / program[-1])
        try:
            server.wait_until_serving()
            outputs.append([])
            for line in LINES.strip().splitlines():
                command = [*program, *PATIENT_V3, "--endpoints", server.url, *line.split()]
                code, out, err = run(command, b"new\n", environment(ETCDCTL_API="3"), 60)
                err = re.sub(r'^\{"level".*\n', "", err.decode(), flags=re.MULTILINE)
                outputs[-1].append((line, code, re.sub("[0-9]{6,}", "N", out.decode()), err))
        finally:
            server.stop()
    assert outputs[1] == outputs[0]


def run_in_subprocess(command, stdin, variables, timeout_s):
    result = subprocess.run(
        command, input=stdin, env=variables, capture_output=True, timeout=timeout_s, check=False
    )
    return result.returncode, result.stdout, result.stderr


# --- random requests ----------------------------------------------------------------------------

NAMES, KEYS, ENDS = ("ann", "bob", "root"), ("a", "b", "c", "d"), ("", "", "c", "d", "\0")
PASSWORDS = ("x", "y")


class RandomRequests(random.Random):
    """Requests about few users, roles and keys, so that they often meet."""

    def request(self):
        """A path below `/v3/`, and a body."""
        name, role, key = self.choice(NAMES), self.choice(NAMES), self.choice(KEYS)
        keys = {"key": to_base64(key), "range_end": to_base64(self.choice(ENDS))}
        put = {"key": to_base64(key), "value": "", "prev_kv": self.random() < 0.3}
        kind = self.choice(("READ", "WRITE", "READWRITE"))
        changes = {
            "user/add": {"name": name, "password": self.choice(PASSWORDS)},
            "user/delete": {"name": name},
            "user/changepw": {"name": name, "password": self.choice(PASSWORDS)},
            "user/grant": {"user": name, "role": role},
            "user/revoke": {"name": name, "role": role},
            "user/get": {"name": name},
            "user/list": {},
            "role/add": {"name": role},
            "role/delete": {"role": role},
            "role/get": {"role": role},
            "role/grant": {"name": role, "perm": {"permType": kind, **keys}},
            "role/revoke": {"role": role, **keys},
        }
        path = self.choice(list(changes))
        return self.choice(
            (
                (f"auth/{path}", changes[path]),
                ("kv/range", keys),
                ("kv/deleterange", {**keys, "prev_kv": self.random() < 0.3}),
                ("kv/put", put),
                ("kv/txn", {"success": [{"request_put": put}, {"request_range": keys}]}),
            )
        )


def to_base64(text):
    return b64encode(text.encode()).decode()


class GatewayClient:
    """A server, and the tokens that it has given."""

    def __init__(self, url):
        self.url = url
        self.tokens = {}

    def request(self, path, body, name=""):
        """Ask as a user; one that is not known any more logs in again, by either password."""
        headers = {"Authorization": self.tokens[name]} if name in self.tokens else {}
        status, payload = self.post(path, body, headers)
        if status == 401:
            del self.tokens[name]
        if name and name not in self.tokens:
            for password in PASSWORDS:
                login = self.post("auth/authenticate", {"name": name, "password": password}, {})[1]
                if "token" in login:
                    self.tokens[name] = login["token"]
        return status, payload

    def post(self, path, body, headers):
        request = Request(f"{self.url}/v3/{path}", json.dumps(body).encode(), headers)
        with ANY_STATUS_OPENER.open(request) as response:
            payload = json.load(response)
        if response.status == 200:
            payload["header"] = payload["header"]["revision"]
        return response.status, payload


@pytest.mark.parametrize("seed", range(3))
def test_permissions_match_etcd_on_random_requests(tmp_path, seed):
    programs = ((REAL, "etcd"), (OURS, "ours"))
    servers = [Process(command, tmp_path / name, "--bcrypt-cost=4") for command, name in programs]
    try:
        for server in servers:
            server.wait_until_serving()
            etcdctl_ok(server.port, "user", "add", "root:x")
            etcdctl_ok(server.port, "auth", "enable")
        etcd, ours = (GatewayClient(server.url) for server in servers)
        rng, allowed = RandomRequests(seed), 0
        for number in range(300):
            path, body = rng.request()
            name = rng.choice(("", *NAMES, "root"))
            expected = etcd.request(path, body, name)
            assert ours.request(path, body, name) == expected, (
                f"{number}: {name} asks {path} {body}"
            )
            allowed += expected[0] == 200
        assert 60 < allowed < 240
    finally:
        for server in servers:
            server.stop()
