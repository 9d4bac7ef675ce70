"""Real members that are added, removed and restored."""

import json
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from http.client import HTTPException
from itertools import count
from threading import Event

from tests.support.processes import free_port_range, url_of
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.cluster import TINY, TinyCluster, TinyMember, request
from tests.tiny.test_v3_server import etcdctl

REMOVED = "has been permanently removed"


def listed(member):
    """The members' IDs, by peer URL."""
    members = request(member.port, "GET", "/v2/members")[1]["members"]
    return {each["peerURLs"][0]: each["id"] for each in members}


def add(member, new):
    body, headers = json.dumps({"peerURLs": [new.peer_url]}), {"Content-Type": "application/json"}
    return request(member.port, "POST", "/v2/members", body, headers=headers)


def remove(member, old):
    """Retry until it is gone: a busy machine can cause an election."""

    def is_gone():
        if member_id := listed(member).get(old.peer_url):
            request(member.port, "DELETE", f"/v2/members/{member_id}")
        return not member_id

    wait_until(is_gone)


def restore(cluster, member, file, *options):
    flags = f"--name={member.name}", f"--data-dir={member.data}", f"--restore={file}"
    command = [*TINY, *flags, f"--initial-cluster={cluster.flag}", *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT_S)


def test_three_members_grow_to_four_and_lose_their_leader_but_no_write(tmp_path):
    acknowledged, done = [], Event()

    def write(members):
        for number in count():
            if done.wait(0.02):
                return
            with suppress(OSError, HTTPException):
                member = members[number % len(members)]
                if member.request("PUT", f"/{number}", "value=v", timeout=0.5)[0] < 300:
                    acknowledged.append(f"/{number}")

    def wait_for_writes():
        before = len(acknowledged)
        wait_until(lambda: len(acknowledged) > before + 3)

    with TinyCluster(tmp_path) as cluster, ThreadPoolExecutor() as pool:
        first, new = cluster.members[0], TinyMember(tmp_path, "m4")
        writer = pool.submit(write, [*cluster.members, new])
        try:
            cluster.members[2].kill()
            assert add(first, new)[0] == 500  # the quorum would rise to all that are left
            cluster.start(cluster.members[2])
            wait_until(lambda: add(first, new)[0] in (201, 409))
            first.kill()  # it restarts with the old --initial-cluster
            cluster.start(first)
            joining = f"{cluster.flag},m4={new.peer_url}", "--initial-cluster-state=existing"
            for _ in range(2):
                new.start(*joining)
                cluster.members.append(new)
                new.wait_until_serving()
                wait_for_writes()
                cluster.members.pop().kill()
            new.start(*joining)
            cluster.members.append(new)
            new.wait_until_serving()

            paused = cluster.leader()
            paused.process.send_signal(signal.SIGSTOP)
            wait_until(lambda: cluster.leader() is not paused)
            wait_for_writes()
            leader = cluster.leader()
            paused.process.send_signal(signal.SIGCONT)
            remove(paused, leader)
            assert leader.process.wait(TIMEOUT_S) == 0
            assert REMOVED in leader.output()

            rest = [member for member in cluster.members if member is not leader]
            rest[0].kill()  # two of three are a majority, and two of four were not
            wait_for_writes()
        finally:
            done.set()
        writer.result()
        for member in rest[1:]:
            member.wait_until_serving()
            keys = {node["key"] for node in member.request("GET", "/")[1]["node"]["nodes"]}
            assert keys >= set(acknowledged)


def test_two_members_shrink_to_one_that_survives_a_crash(tmp_path):
    with TinyCluster(tmp_path, size=2) as cluster:
        survivor, old = cluster.members
        survivor.put("/a", "1")
        remove(survivor, old)
        assert old.process.wait(TIMEOUT_S) == 0
        survivor.kill()
        cluster.start(survivor)
        assert survivor.request("GET", "/a")[1]["node"]["value"] == "1"
        old.start(cluster.flag)
        assert old.process.wait(TIMEOUT_S) == 0
        assert REMOVED in old.output()


def test_a_restored_member_refuses_an_old_one_and_keeps_v3_data(tmp_path):
    with TinyCluster(tmp_path, size=2, options=["--v3"]) as cluster:
        first, second = cluster.members
        file = tmp_path / "backup"
        lease = etcdctl(first, "lease", "grant", "600").out.split()[1]
        etcdctl(first, "put", "kept", "1", f"--lease={lease}")
        assert "Snapshot saved" in etcdctl(first, "snapshot", "save", str(file)).out
        etcdctl(first, "put", "later", "2")
        first.kill()
        assert "already has data" in restore(cluster, first, file, "--v3").stderr
        shutil.rmtree(first.data)
        assert "Add --v3" in restore(cluster, first, file).stderr
        assert restore(cluster, first, file, "--v3").returncode == 0
        first.start(cluster.flag, "--v3")
        for member in cluster.members:
            wait_until(lambda member=member: "cluster ID mismatch" in member.output())

        second.kill()
        shutil.rmtree(second.data)
        restore(cluster, second, file, "--v3")
        cluster.start(second)
        assert etcdctl(second, "get", "", "--prefix").out == "kept\n1\n"
        assert "keys([kept])" in etcdctl(second, "lease", "timetolive", lease, "--keys").out

        second.kill()  # to restore it again would erase its votes
        shutil.rmtree(second.data)
        restore(cluster, second, file, "--v3")
        second.start(cluster.flag, "--v3")
        assert second.process.wait(TIMEOUT_S) == 1
        assert "has already run from this backup" in second.output()


def test_a_member_that_was_never_added_is_told_so(tmp_path):
    with TinyCluster(tmp_path, size=1) as cluster:
        new = TinyMember(tmp_path, "m2")
        for state in "new", "existing":
            new.start(f"{cluster.flag},m2={new.peer_url}", f"--initial-cluster-state={state}")
            assert new.process.wait(TIMEOUT_S) == 1
            assert "etcdctl member add" in new.output()


def test_a_wrong_method_at_the_peer_port_stops_no_member(tmp_path):
    with TinyCluster(tmp_path, size=1) as cluster:
        (member,) = cluster.members
        for target in "/report", "/gossip":
            assert request(member.peer_port, "CONNECT", target)[0] == 400
        member.put("/alive", "yes")


def test_a_restart_with_a_shorter_list_of_members_lowers_no_quorum(tmp_path):
    with TinyCluster(tmp_path, size=2) as cluster:
        first, second = cluster.members
        first.kill()
        first.start(f"m1={first.peer_url}")
        first.wait_until_serving()
        assert listed(first).keys() == {first.peer_url, second.peer_url}
        first.kill()
        first.start(f"other={first.peer_url}", "--name=other")
        assert first.process.wait(TIMEOUT_S) == 1
        assert "--name m1" in first.output()


def test_a_new_disk_with_other_files_is_no_wal(tmp_path):
    with TinyCluster(tmp_path, size=2) as cluster:
        member = cluster.members[0]
        member.kill()
        shutil.rmtree(member.data)
        (member.data / "lost+found").mkdir(parents=True)
        (member.data / "README").write_text("A new disk")
        member.start(cluster.flag)
        assert member.process.wait(TIMEOUT_S) == 1
        assert "has no WAL" in member.output()


def test_a_member_that_joins_without_v3_is_told_before_it_has_data(tmp_path):
    with TinyCluster(tmp_path, size=1, options=["--v3"]) as cluster:
        new = TinyMember(tmp_path, "m2")
        assert add(cluster.members[0], new)[0] == 201
        new.start(f"{cluster.flag},m2={new.peer_url}", "--initial-cluster-state=existing")
        assert new.process.wait(TIMEOUT_S) == 1
        assert "with --v3" in new.output()
        assert not new.data.exists()


@contextmanager
def whole_cluster(founder, directory):
    """Run the command without --name, and yield a function that reads its output."""
    log = founder.log
    command = [*TINY, f"--initial-cluster=m1={founder.peer_url}", f"--data-dir={directory}"]
    with log.open("wb") as file, subprocess.Popen(command, stdout=file, stderr=file) as process:
        try:
            wait_until(lambda: "m1 serves clients" in log.read_text(), log.read_text)
            yield log.read_text
        finally:
            process.terminate()


def test_one_command_restarts_an_added_member_which_takes_over_no_other_cluster(tmp_path):
    founder, new = TinyMember(tmp_path, "m1"), TinyMember(tmp_path / "old", "m2")
    port = free_port_range(4)  # without flags, a client port is the peer port - 1
    for member, first in (founder, port), (new, port + 2):
        member.port, member.url, member.peer_url = first, url_of(first), url_of(first + 1)
    flags = f"m1={founder.peer_url},m2={new.peer_url}", "--initial-cluster-state=existing"
    with whole_cluster(founder, tmp_path / "old"):
        founder.put("/old", "1")
        assert add(founder, new)[0] == 201
        new.start(*flags)
        try:
            new.wait_until_serving()
        finally:
            new.kill()
    with whole_cluster(founder, tmp_path / "old"):
        founder.put("/old", "2")  # this needs both
    new.start(*flags)
    try:
        with whole_cluster(founder, tmp_path / "new") as output:
            wait_until(lambda: "ID mismatch" in output(), output)
            assert founder.request("GET", "/old?quorum=true")[0] == 404
    finally:
        new.kill()


def test_members_with_different_tokens_refuse_each_other(tmp_path):
    cluster = TinyCluster(tmp_path, size=2)
    first, second = cluster.members
    first.start(cluster.flag, "--initial-cluster-token=another")
    second.start(cluster.flag)
    try:
        wait_until(lambda: all("ID mismatch" in member.output() for member in cluster.members))
    finally:
        cluster.__exit__()
    assert "becomes leader" not in first.output() + second.output()


def test_directories_without_an_id_form_their_cluster_on_other_ports(tmp_path):
    with TinyCluster(tmp_path, size=2) as cluster:
        cluster.members[0].put("/a", "1")
    (cluster.members[0].data / "identity.json").unlink()
    with TinyCluster(tmp_path, size=2, options=["--initial-cluster-token=ignored"]) as moved:
        assert moved.members[0].request("GET", "/a")[1]["node"]["value"] == "1"
