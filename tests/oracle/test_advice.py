"""What our hints offer as an equivalent has the same effect in the real etcd and etcdctl."""

import subprocess

import pytest

from learnetcd.etcd.etcdctl.hints import V2_EQUIVALENTS
from learnetcd.etcd.etcdctl.v3.hints import V3_EQUIVALENTS, V3_FLAG_NAMES
from tests.support.processes import environment
from tests.support.waiting import TIMEOUT_S

KEYS = ("/dir/k", "/dir/k2", "/dir2/k")


@pytest.fixture
def etcdctl(start_etcd, folder):
    etcd = start_etcd(folder / "data")

    def run(api, line):
        timeout = "--total-timeout" if api == 2 else V3_FLAG_NAMES["--total-timeout"]
        words = ["etcdctl", f"--endpoints={etcd.url}", f"{timeout}={TIMEOUT_S}s", *line.split()]
        variables = environment() | {"ETCDCTL_API": str(api)}
        return subprocess.run(words, env=variables, capture_output=True, text=True, check=False)

    return run


def test_an_equivalent_leaves_the_same_keys(etcdctl):
    def values_after(api, command, target):
        write, read = {2: ("set", "get"), 3: ("put", "get --print-value-only")}[api]
        for key in KEYS:
            assert etcdctl(api, f"{write} {key} old").returncode == 0
        result = etcdctl(api, command.replace("KEY", target))
        assert result.returncode == 0 or target not in KEYS, result.stderr
        return [etcdctl(api, f"{read} {key}").stdout for key in (*KEYS, "/new")]

    for old, new in V3_EQUIVALENTS.items():
        for target in ("/dir/k", "/dir", "/new"):
            assert values_after(2, old, target) == values_after(3, new, target), (old, target)


def test_the_hints_of_v2_are_the_same_pairs():
    verbs = {new.split()[0]: old.split()[0] for old, new in V3_EQUIVALENTS.items()}
    assert V2_EQUIVALENTS.items() <= verbs.items()
