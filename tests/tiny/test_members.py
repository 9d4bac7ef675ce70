"""Real members that are added, removed and restored."""

import json
import re
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from copy import copy
from http.client import HTTPException
from itertools import count
from threading import Event

import pytest

from tests.support.processes import free_port_range, free_url, url_of
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.cluster import TINY, TinyCluster, TinyMember, request
from tests.tiny.test_v3_server import etcdctl

REMOVED = "has been permanently removed"


def listed(member):
    """The members' IDs, by peer URL."""
    return {each["peerURLs"][0]: each["id"] for each in member.members()}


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
            if done.wait(0.1):
                return
            with suppress(OSError, HTTPException):
                member = members[number % len(members)]
                if member.request("PUT", f"/{number}", "value=v", timeout=2)[0] < 300:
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

        cluster.wait_until_published()
        second.kill()  # to restore it again would erase its votes
        shutil.rmtree(second.data)
        restore(cluster, second, file, "--v3")
        second.start(cluster.flag, "--v3")
        assert second.process.wait(TIMEOUT_S) == 1
        assert "already been bootstrapped" in second.output()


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
        for target in "/members", "/raft":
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
        first.wait_until_serving()  # as in etcd, a name is only a label
        wait_until(lambda: {each["name"] for each in second.members()} == {"other", "m2"})


def test_a_new_disk_with_other_files_is_no_wal(tmp_path):
    with TinyCluster(tmp_path, size=2) as cluster:
        member = cluster.members[0]
        cluster.wait_until_published()
        member.kill()
        shutil.rmtree(member.data)
        (member.data / "lost+found").mkdir(parents=True)
        (member.data / "README").write_text("A new disk")
        member.start(cluster.flag)
        assert member.process.wait(TIMEOUT_S) == 1
        assert "already been bootstrapped" in member.output()


def test_a_member_that_joins_without_v3_stores_v3_data_all_the_same(tmp_path):
    with TinyCluster(tmp_path, size=1, options=["--v3"]) as cluster:
        (first,), new = cluster.members, TinyMember(tmp_path, "m2")
        etcdctl(first, "put", "a", "1")
        assert add(first, new)[0] == 201
        cluster.members.append(new)
        cluster.flag += f",m2={new.peer_url}"
        new.start(cluster.flag)  # it needs no --initial-cluster-state either
        new.wait_until_serving()
        new.kill()
        cluster.start(new)
        wait_until(lambda: etcdctl(new, "get", "a").out == "a\n1\n")


def test_a_member_that_joins_with_a_token_is_told_which_flag_it_lacks(tmp_path):
    with TinyCluster(tmp_path, size=1, options=["--initial-cluster-token=t"]) as cluster:
        (first,), new = cluster.members, TinyMember(tmp_path, "m2")
        assert add(first, new)[0] == 201
        cluster.members.append(new)
        cluster.flag += f",m2={new.peer_url}"
        new.start(cluster.flag, *cluster.options)
        assert new.process.wait(TIMEOUT_S) == 1
        assert "--initial-cluster-state existing" in new.output()
        new.start(cluster.flag, *cluster.options, "--initial-cluster-state=existing")
        new.wait_until_serving()


def test_members_with_different_tokens_refuse_each_other(tmp_path):
    cluster = TinyCluster(tmp_path, size=2)
    first, second = cluster.members
    with closing(first), closing(second):
        first.start(cluster.flag, "--initial-cluster-token=another")
        first.wait_until_listening()
        second.start(cluster.flag, "--initial-cluster-token=this")
        assert second.process.wait(TIMEOUT_S) == 1
        assert "the same --initial-cluster and token" in second.output()

        first.kill()  # now nobody can warn the second
        second.data = tmp_path / "elsewhere"
        second.start(cluster.flag)
        second.wait_until_listening()
        first.start(cluster.flag)
        wait_until(lambda: all("ID mismatch" in member.output() for member in cluster.members))
    assert "becomes leader" not in first.output() + second.output()


# --- The command without --name ---


def launched_member(folder, name):
    """Without flags, a client port is the peer port - 1."""
    member = TinyMember(folder, name)
    member.port = free_port_range(2)
    member.peer_port = member.port + 1
    member.url, member.peer_url = url_of(member.port), url_of(member.peer_port)
    return member


@contextmanager
def whole_cluster(folder, founders, running=()):
    """Run the command, and yield a function that reads its output."""
    log = folder.with_suffix(".log")
    flag = ",".join(f"{member.name}={member.peer_url}" for member in founders)
    command = [*TINY, f"--initial-cluster={flag}", f"--data-dir={folder}"]
    with log.open("wb") as file, subprocess.Popen(command, stdout=file, stderr=file) as process:
        try:
            lines = [f"{each.name} serves clients at {each.url}" for each in running or founders]
            wait_until(lambda: all(line in log.read_text() for line in lines), log.read_text)
            yield log.read_text
        finally:
            process.terminate()


def join(new, through):
    wait_until(lambda: add(through, new)[0] in (201, 409))
    flag = f"{through.name}={through.peer_url},{new.name}={new.peer_url}"
    new.start(flag, "--initial-cluster-state=existing")
    new.wait_until_serving()


def test_one_command_restarts_an_added_member_which_takes_over_no_other_cluster(tmp_path):
    old = tmp_path / "old"
    founder, new = launched_member(old, "m1"), launched_member(old, "m2")
    with whole_cluster(old, [founder]), closing(new):
        founder.put("/old", "1")
        join(new, founder)
    with whole_cluster(old, [founder], running=[founder, new]):
        founder.put("/old", "2")  # this needs both
    new.start(f"m2={new.peer_url}")
    with closing(new), whole_cluster(tmp_path / "new", [founder]) as output:
        wait_until(lambda: "ID mismatch" in output(), output)
        assert founder.request("GET", "/old?quorum=true")[0] == 404


def test_one_command_founds_no_second_cluster_once_the_founders_are_replaced(tmp_path):
    folder = tmp_path / "data"
    founder, heir = launched_member(folder, "m1"), launched_member(folder, "m4")
    with whole_cluster(folder, [founder]) as output, closing(heir):
        founder.put("/a", "1")
        join(heir, founder)
        remove(heir, founder)
        wait_until(lambda: "all members have exited" in output(), output)
        assert "To restart it" not in output()
    shutil.rmtree(founder.data)
    with whole_cluster(folder, [founder], running=[heir]) as output:
        assert heir.request("GET", "/a")[1]["node"]["value"] == "1"
        heir.put("/a", "2")
    assert "m1" not in output().replace(str(folder), "")
    assert not founder.data.exists()


def test_one_command_restarts_a_replacement_at_its_own_port_and_says_so(tmp_path):
    folder = tmp_path / "data"
    first, old, new = (launched_member(folder, name) for name in ("m1", "m2", "m2"))
    with whole_cluster(folder, [first, old]) as output, closing(new):
        remove(first, old)
        wait_until(lambda: REMOVED in output(), output)
        shutil.rmtree(old.data)
        join(new, first)
    with whole_cluster(folder, [first, old], running=[first, new]) as output:
        new.put("/a", "1")  # this needs both
        assert listed(first).keys() == {first.peer_url, new.peer_url}
        assert f"m2 stays at {new.peer_url}" in output()


def test_one_command_gives_the_ports_of_a_member_that_missed_its_removal_to_its_heir(tmp_path):
    folder = tmp_path / "data"
    first, old = (launched_member(folder, name) for name in ("m1", "m2"))
    heir = copy(old)
    heir.name, heir.data = "m3", folder / "m3"
    with whole_cluster(folder, [first, old]) as output, closing(heir):
        remove(first, old)
        wait_until(lambda: REMOVED in output(), output)
        (old.data / "removed").unlink()
        join(heir, first)
    with whole_cluster(folder, [first, old], running=[first, heir]) as output:
        heir.put("/a", "1")  # this needs both
        assert "m2 is not started" in output()


@pytest.mark.parametrize("is_beside", [False, True], ids=["elsewhere", "beside"])
def test_a_new_cluster_does_not_adopt_the_members_of_an_old_one(tmp_path, is_beside):
    """Both were started one by one, with the default token."""
    with TinyCluster(tmp_path, size=1 if is_beside else 2) as cluster:
        first = cluster.members[0]
        if is_beside:  # the flags are the same, and so are the IDs
            cluster.members.append(TinyMember(tmp_path, "m2"))
            join(cluster.members[1], first)
        cluster.wait_until_published()
        first.kill()
        shutil.rmtree(first.data)
        if not is_beside:
            first.data = tmp_path / "elsewhere"
        first.start(f"m1={first.peer_url}")
        if is_beside:
            assert first.process.wait(TIMEOUT_S) == 1
            assert "already been bootstrapped" in first.output()
        else:
            wait_until(lambda: "ID mismatch" in first.output())
            first.put("/a", "1")
            assert listed(first).keys() == {first.peer_url}


def test_no_flag_moves_a_member_but_the_command_that_it_prints_does(tmp_path):
    with TinyCluster(tmp_path, size=1, options=["--v3"]) as cluster:
        (member,) = cluster.members
        member.put("/a", "1")
        member.kill()
        url = free_url()
        member.start(f"m1={url}")
        assert member.process.wait(TIMEOUT_S) == 1
        advice = re.search("`etcdctl (member update .*)`", member.output())[1]
        cluster.start(member)
        assert etcdctl(member, *advice.split()).code == 0
        member.kill()
        member.start(f"m1={url}")
        member.wait_until_serving()
        assert listed(member).keys() == {url}
        assert member.request("GET", "/a")[0] == 200
