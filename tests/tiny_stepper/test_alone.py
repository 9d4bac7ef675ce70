"""What a `TinyCluster` may load of the full edition: for v2 nothing, and for v3 its messages."""

import subprocess
import sys

import pytest

from tests.support.waiting import TIMEOUT_S

pytestmark = pytest.mark.outside

ENGINES = ("stepping.simulator", "stepping.session", "stepping.stage")
MEMBER = ("etcd.raft", "etcd.member", "etcd.storage", "etcd.server")

V2 = """
cluster = TinyCluster()
cluster.on(events.KeyChanged, print)
cluster.put("x", "1")
cluster.leader.crash()
assert cluster.get("x") == "1"
"""
V3 = """
from learnetcd.client.v3 import Key, put

cluster = TinyCluster(v3=True)
cluster.on(events.KeyChanged, print)
watch = cluster.watch("x")
cluster.put("x", "1", lease=cluster.grant_lease(5))
assert cluster.txn(when=[Key("x").value == "1"], then=[put("x", "2")]).succeeded
assert len(watch.changes) == 2
"""


@pytest.mark.parametrize(("program", "blocked"), [(V2, ("etcd",)), (V3, MEMBER)], ids=["v2", "v3"])
def test_a_program_runs_while_the_full_edition_cannot_be_imported(program, blocked):
    names = [f"learnetcd.{name}" for name in (*ENGINES, *blocked)]
    start = f"import sys; sys.modules.update(dict.fromkeys({names}))\n"
    start += "from learnetcd import TinyCluster, events\n"
    finished = subprocess.run(
        [sys.executable, "-c", start + program],
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    assert finished.returncode == 0, finished.stderr
    assert "sets x to '1'" in finished.stdout
