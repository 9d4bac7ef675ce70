"""The recorded command lines of the v3 API: etcdctl on both servers, and our ctl on etcd.

`tests/etcd/etcdctl/test_v3.py` plays our ctl on our server.
"""

import shutil

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl.player import run_in_subprocess
from tests.etcd.etcdctl.running import CTL, run_in_process
from tests.etcd.etcdctl.v3_player import CASES, Player
from tests.support.processes import OURS, REAL


@pytest.fixture(scope="module")
def clusters(tmp_path_factory):
    """Clusters by the kind of server; each is started when a case first needs it."""
    started = {}

    def get_cluster(server, kind):
        key = server, kind
        if kind == "auth" and key in started:  # each case begins without users and roles
            started.pop(key).kill_all()
        if key not in started:
            folder = tmp_path_factory.mktemp(kind)
            size, options = (3, [STABLE_LEADER]) if kind == "three" else (1, [])
            cluster = started[key] = Cluster(folder, [server] * size, *options)
            cluster.wait_until_they_serve()
            cluster.wait_for_leader()
        return started[key]

    yield get_cluster
    for cluster in started.values():
        cluster.kill_all()
        shutil.rmtree(cluster.folder.parent)


@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("server", [OURS, REAL], ids=["on ours", "on theirs"])
def test_etcdctl_output_matches_the_recording(clusters, server, name, tmp_path):
    Player(["etcdctl"], clusters(server, CASES[name]["server"]), CASES[name], tmp_path).play()


@pytest.mark.parametrize("name", CASES)
def test_our_ctl_output_matches_the_recording(clusters, name, tmp_path):
    kind = CASES[name]["server"]
    cluster = clusters(REAL, "another" if kind == "solo" else kind)  # a new one, as for etcdctl
    runner = run_in_subprocess if name == "lock" else run_in_process  # its commands print, too
    Player(CTL, cluster, CASES[name], tmp_path, runner).play()
