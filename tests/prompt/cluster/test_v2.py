"""etcdctl's v2 verbs at the prompt. tests/conformance compares the same code with etcd's."""

import pytest

from learnetcd.prompt import Prompt
from learnetcd.session.session import Session
from learnetcd.simulator.setup import Setup
from tests.prompt.cluster.test_repairs import SETUP, Operator


@pytest.fixture(params=[SETUP, Setup(api="v3").with_corrections()], ids=["incident", "plain"])
def operator(request):
    operator = Operator(request.param)
    operator.succeeds("export ETCDCTL_API=2")
    return operator


def test_keys_and_directories_work_as_in_an_old_tutorial(operator, capsys):
    assert operator.types("set /d/x 1", "echo -n 2 | mk /d/y", "update /d/x 3") == "1\n2\n3"
    assert operator.types("etcdctl mkdir /d/e; etcdctl ls -p --sort /d") == "/d/e/\n/d/x\n/d/y"
    assert "Compare failed" in operator.types("set /d/x 4 --swap-with-value 1")
    assert "Index: 0" not in operator.types("etcdctl -o extended get --quorum /d/x")
    operator.succeeds("etcdctl rmdir /d/e; etcdctl rm /d/x; set /d/y 5 --ttl 1; sleep 3")
    assert operator.types("etcdctl ls /d") == ""
    assert "Key not found" in operator.types("get a")
    assert Prompt(Session.load(operator.session.share_code())).lines() == operator.prompt.lines()
    assert capsys.readouterr() == ("", "")


def test_a_watch_reports_each_change(operator):
    operator.succeeds("watch --forever --recursive /d > seen", "set /d/x 1; set /d/y 2", "^C")
    assert operator.types("cat seen; jobs") == "[set] /d/x\n1\n[set] /d/y\n2"


def test_a_member_that_is_cut_off_is_stale_and_unhealthy(operator):
    operator.succeeds("set x 1", "partition 12|3", "set x 2")
    assert operator.types("etcdctl -C http://127.0.0.1:2383 get x") == "1"
    assert "Error" in operator.types("etcdctl --endpoints S3 get --quorum x")
    assert operator.types("member list | grep isLeader=true").startswith("1: name=S1")
    health = operator.types("cluster-health")
    assert "member 3 is unhealthy" in health
    assert health.endswith("cluster is degraded")


@pytest.mark.parametrize("words", ["backup", "exec-watch x -- true", "member remove 3", "-u a ls"])
def test_what_needs_a_real_machine_is_refused(operator, words):
    assert "not support" in operator.types(f"etcdctl {words}")
