"""The real etcdctl and curl against the members of the tiny edition."""

import json
import re
import shlex
import subprocess
import sys

from learnetcd_lessons.content.chapter import chapter_by_number
from tests.support.processes import PATIENT_V2, environment
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.cluster import TinyCluster


def etcdctl(member, *args):
    return subprocess.Popen(
        ["etcdctl", f"--endpoints={member.url}", *PATIENT_V2, *args],
        env=environment() | {"ETCDCTL_API": "2"},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


def output(member, *args):
    return etcdctl(member, *args).communicate(timeout=TIMEOUT_S)[0].strip()


def test_etcdctl_sets_gets_swaps_watches_and_removes_through_any_member(tmp_path):
    with TinyCluster(tmp_path) as cluster:
        m1, m2, m3 = cluster.members
        assert output(m1, "set", "/color", "red") == "red"
        assert output(m2, "get", "--quorum", "/color") == "red"
        assert output(m2, "get", "/color") == "red"
        assert output(m2, "cluster-health").endswith("cluster is healthy")
        with etcdctl(m2, "watch", "--after-index=1", "/color") as watch:
            try:
                error = output(m3, "set", "--swap-with-value=green", "/color", "blue")
                assert "101: Compare failed ([green != red])" in error
                assert output(m3, "set", "--swap-with-value=red", "/color", "blue") == "blue"
                assert watch.communicate(timeout=TIMEOUT_S)[0].split()[-1] == "blue"
            finally:
                watch.kill()
        assert "105: Key already exists" in output(m1, "mk", "/color", "again")
        assert output(m1, "rm", "/color") == "PrevNode.Value: blue"
        wait_until(lambda: "100: Key not found" in output(m3, "get", "/color"))


def test_the_commands_of_chapter_18_write_at_one_member_and_read_at_another(tmp_path):
    text = chapter_by_number(18).text("lesson.md")
    write, read = re.findall(r"^curl .*http://.+$", text, re.M)
    with TinyCluster(tmp_path) as cluster:
        m1, m2, m3 = cluster.members

        def value(command):
            command = command.replace("http://127.0.0.1:2379", m1.url)
            command = command.replace("http://127.0.0.1:2381", m2.url)
            assert m1.url in command or m2.url in command
            result = subprocess.run(
                shlex.split(command), capture_output=True, timeout=TIMEOUT_S, check=False
            )
            return json.loads(result.stdout or "{}").get("node", {}).get("value")

        wait_until(lambda: value(write) == "red")
        wait_until(lambda: value(read) == "red")
        args = [sys.executable, "-m", "learnetcd", "ctl", "--endpoints", m3.url, "get", "color"]

        def printed_by_ctl():
            return subprocess.run(
                args, env=environment(), capture_output=True, timeout=TIMEOUT_S, check=False
            ).stdout

        wait_until(lambda: printed_by_ctl() == b"red\n")
