"""Kubernetes on `learnetcd tiny --v3`, while each member is replaced and each leader is killed."""

import shutil
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from threading import Event

from tests.etcd.etcdctl.running import run_program
from tests.real_kubernetes.programs import apiserver
from tests.support.waiting import wait_until
from tests.tiny.cluster import TinyCluster, request


def ids_by_name(member):
    _, body = request(member.port, "GET", "/v2/members")
    return {each["name"]: each["id"] for each in body["members"]}


def config_maps_at(member):
    words = f"--endpoints={member.url}", "get", "/registry/configmaps/default/", "--prefix"
    keys = wait_until(lambda: run_program("etcdctl", *words, "--keys-only").out)
    return {key.rpartition("/")[2] for key in keys.split()}


def replace(cluster, member):
    """Follow etcd's procedure. A change that has timed out may have happened, so look each time."""
    other = next(each for each in cluster.members if each is not member)
    old_id = ids_by_name(other)[member.name]

    def etcdctl(*words):
        run_program("etcdctl", f"--endpoints={other.url}", "member", *words)
        return ids_by_name(other)

    wait_until(lambda: old_id not in etcdctl("remove", old_id).values())
    wait_until(lambda: member.process.poll() is not None)
    assert member.process.returncode == 0, member.output()
    shutil.rmtree(member.data)
    wait_until(lambda: len(etcdctl("add", member.name, f"--peer-urls={member.peer_url}")) == 3)
    member.start(cluster.flag, *cluster.options, "--initial-cluster-state=existing")
    member.wait_until_serving()
    wait_until(lambda: member.name in ids_by_name(other))


def test_no_write_is_lost(tmp_path):
    acknowledged = []
    is_done = Event()
    with (
        TinyCluster(tmp_path, options=["--v3"]) as cluster,
        apiserver(tmp_path, [member.url for member in cluster.members]) as kubectl,
        ThreadPoolExecutor() as pool,
    ):

        def create_until_done():
            for number in count():
                if is_done.is_set():
                    return
                if kubectl.attempt("create", "configmap", f"map-{number}").returncode == 0:
                    acknowledged.append(f"map-{number}")

        def wait_for_writes():
            before = len(acknowledged)
            wait_until(lambda: len(acknowledged) >= before + 3)

        writer = pool.submit(create_until_done)
        try:
            wait_for_writes()
            founders = ids_by_name(cluster.members[0])
            for member in cluster.members:
                replace(cluster, member)
                wait_for_writes()
                leader = cluster.leader()
                leader.kill()
                wait_for_writes()
                cluster.start(leader)
        finally:
            is_done.set()
        writer.result()
        last = ids_by_name(cluster.members[0])
        assert last.keys() == founders.keys()
        assert not {*last.values()} & {*founders.values()}
        for member in cluster.members:
            assert config_maps_at(member) >= {*acknowledged}
