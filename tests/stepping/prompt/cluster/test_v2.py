"""etcdctl's v2 verbs at the prompt. tests/etcd/conformance compares the same code with etcd's."""

import re
import shlex

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.cluster import etcdctl_lines, v2
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.setup import Setup
from tests.etcd.etcdctl import v2_tutorial
from tests.stepping.prompt.cluster.test_repairs import SETUP, Operator


@pytest.fixture(params=[SETUP, Setup(api="v3")], ids=["incident", "plain"])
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


def test_the_first_read_that_is_not_drawn_says_so(operator):
    operator.succeeds("set x 1")
    reads = ["get --quorum x", "get x", "etcdctl ls"]
    printed = [[shown.text for shown in operator.prompt.run(read)] for read in reads]
    assert [v2.LOCAL_READ in texts for texts in printed] == [False, True, False]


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


@pytest.mark.parametrize("words", ["backup", "user list", "member update 3 x", "-u a ls"])
def test_what_needs_a_real_machine_is_refused(operator, words):
    assert "not support" in operator.types(f"etcdctl {words}")


def test_exec_watch_runs_a_command_for_each_change(operator):
    operator.succeeds("exec-watch --recursive / -- sh -c 'echo $ETCD_WATCH_VALUE >> seen'")
    operator.succeeds("set /x 1; set /y 2", "^C")
    assert operator.types("cat seen; jobs") == "1\n2"


def test_members_are_added_and_removed(operator):
    assert "with ID 4" in operator.types("member add etcd3 http://192.168.1.100:2380")
    assert "192.168.1.100" in operator.types("ETCDCTL_API=3 etcdctl member list")
    assert operator.types("member remove 4") == "Removed member 4 from cluster"
    assert "peerURL exists" in operator.types("member add again http://127.0.0.1:2380")
    assert len(operator.types("member list").splitlines()) == 3


def test_each_v2_line_that_fails_in_v3_says_how_to_run_it():
    prompt = Prompt(Session.open())
    typed = {
        shlex.join(step["args"])
        for step in v2_tutorial.LINES + v2_tutorial.SESSION
        if "args" in step
    }
    hints = {}
    for line in sorted(typed):
        printed = prompt.run(f"etcdctl {line}")
        if any(re.match("Error: (unknown|too many)", shown.text) for shown in printed):
            hints[line] = [shown.text for shown in printed if shown.kind == "hint"]
    assert len(hints) > 30
    assert {line for line in hints if hints[line] != [etcdctl_lines.USE_V2]} == set()


@pytest.mark.parametrize("line", ["get x --prefx", "etcdctl gte x", "get x --rev=9", "put x"])
def test_a_mistake_in_v3_does_not_lead_to_v2(line):
    assert etcdctl_lines.USE_V2 not in [shown.text for shown in Prompt(Session.open()).run(line)]


def test_the_hint_for_an_exec_watch_without_a_flag_makes_it_work(operator):
    printed = operator.prompt.run("exec-watch /k -- echo changed")
    assert operator.types("set /k 1") == "1"
    start = next(line.text for line in printed if line.kind == "hint").split("`")[1]
    operator.succeeds(f"{start} -- echo changed")
    assert "changed" in operator.types("set /k 2")


@pytest.mark.parametrize("key", ["msg", "/msg"])
def test_a_v3_read_of_a_v2_key_names_it_as_it_was_typed(operator, key):
    operator.succeeds(f"set {key} hello", "export ETCDCTL_API=3")
    hint = operator.prompt.run(f"get {key}")[-1].text
    assert hint.startswith(f"{key} is in the v2 store")
    assert operator.types(hint.split("`")[1]) == "hello"
