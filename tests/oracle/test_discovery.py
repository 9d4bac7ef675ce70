"""Members of both kinds find each other by discovery, at a registry of either kind."""

import shutil

import pytest

from tests.etcd.conformance.clusters import Cluster
from tests.etcd.server.forwarding import running_forward_proxy
from tests.support.processes import OURS, REAL


@pytest.mark.parametrize("registry", [OURS, REAL], ids=["at ours", "at a real one"])
def test_etcd_and_our_members_discover_each_other(tmp_path, registry):
    registry_cluster = Cluster(tmp_path / "known", (registry,))
    cluster = Cluster(tmp_path / "cluster", ())
    try:
        registry_cluster.wait_until_they_serve()
        registry_cluster.put(1, "/registry/a/_config/size", "3")
        discovery = f"--discovery={registry_cluster.clients[0]}/v2/keys/registry/a"
        for command in (REAL, OURS, REAL, OURS):
            cluster.add_member_spec(tmp_path / "cluster", command)
        with running_forward_proxy() as proxy:
            cluster.start(3, discovery)
            for number in (1, 2):  # one of each kind
                cluster.start(number, discovery, f"--discovery-proxy=http://{proxy.address}")
            cluster.wait_until_they_serve()
        created = [request for request in proxy.requests if request.startswith("PUT ")]
        assert len(created) == 2, proxy.requests
        assert [member["name"] for member in sorted_by_name(cluster)] == ["n1", "n2", "n3"]
        cluster.put(2, "/x", "1")
        cluster.check_that_trees_are_equal()
        # Whoever comes too late is told so.
        late = cluster.start(4, discovery, "--discovery-fallback=exit")
        assert late.exit_code() == 1
        assert "already has all its 3 members" in late.server_log()
        del cluster.processes[4]
        # Once it began, nobody asks the registry any more.
        registry_cluster.kill_all()
        cluster.kill(2)
        cluster.start(2, discovery).wait_until_serving()
    finally:
        registry_cluster.kill_all()
        cluster.kill_all()
        shutil.rmtree(tmp_path)


def sorted_by_name(cluster):
    return sorted(cluster.members(2), key=lambda member: member["name"])
