"""`learnetcd demo` on real members: of ours that it starts itself, and a real etcd."""

import subprocess
import sys

import pytest

from tests.oracle.test_v3 import etcdctl_v3
from tests.support.waiting import TIMEOUT_S

DEMO = (sys.executable, "-m", "learnetcd", "demo")


def run_demo(*args: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*DEMO, *args], capture_output=True, text=True, check=False, timeout=TIMEOUT_S
    )


@pytest.mark.parametrize(
    ("args", "code", "verdict"),
    [(("--naive",), 1, "BROKEN: "), (("--fault", "leader"), 0, "KEPT: ")],
)
def test_demo_runs_on_its_own_members(args, code, verdict):
    result = run_demo("coordinate", *args)
    assert (result.returncode, result.stderr) == (code, "")
    assert result.stdout.splitlines()[-1].startswith(verdict)


@pytest.mark.parametrize("api", [(), ("--v3",)])
def test_demo_on_a_real_etcd_leaves_no_keys(folder, start_etcd, api):
    etcd = start_etcd(folder / "data")
    result = run_demo("lock", *api, "--fault", "paused", "--endpoint", etcd.url)
    assert (result.returncode, result.stderr) == (0, "")
    assert "Alice | is rejected: " in result.stdout
    assert etcd.request("GET", "/").body["node"].get("nodes", []) == []
    assert etcdctl_v3(etcd.port, "get", "--prefix", "") == ""


def test_demo_does_not_start_if_its_keys_already_exist(folder, start_etcd):
    etcd = start_etcd(folder / "data")
    etcdctl_v3(etcd.port, "put", "/config/ours", "1")
    result = run_demo("lock", "--v3", "--endpoint", etcd.url)
    assert (result.returncode, result.stdout) == (
        2,
        f"Connecting to the cluster at {etcd.url} ...\n",
    )
    assert "The cluster already has keys under /config," in result.stderr
    etcd.put("/config/ours", "1")
    result = run_demo("lock", "--endpoint", etcd.url)
    assert (result.returncode, result.stdout) == (
        2,
        f"Connecting to the cluster at {etcd.url} ...\n",
    )
    assert "The cluster already has keys under /config," in result.stderr
    assert etcd.value("/config/ours") == "1"
