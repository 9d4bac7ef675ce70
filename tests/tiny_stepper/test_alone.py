"""What a `TinyCluster` may load of the full edition: for v2 nothing, and for v3 its messages."""

import subprocess
import sys

import pytest

from tests.support.waiting import TIMEOUT_S

pytestmark = pytest.mark.outside

MEMBER = ("etcd.raft", "etcd.member", "etcd.storage", "etcd.server")

V2 = """
cluster = TinyCluster()
cluster.on(events.KeyChanged, print)
cluster.put("x", "1")
cluster.leader.crash()
assert cluster.get("x") == "1"
assert cluster.is_linearizable()
print(cluster, cluster.why("S1"), cluster.fork().step())
for mistake in (
    "cluster.act",
    "cluster.sleep",
    "cluster.nonsense",
    "cluster['S1'].url",
    "cluster.run(1, 2)",
    "cluster.add_member(learner=True)",
    "TinyCluster(loss=1)",
    "cluster.on(events.LeaseGranted)",
):
    try:
        eval(mistake)
    except AttributeError, UserError:
        continue
    raise AssertionError(mistake)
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
def test_a_program_loads_none_of_the_full_edition(program, blocked):
    """It looks afterward, because `dataclass` would swallow the error of a blocked import."""
    start = "import sys\nfrom learnetcd import TinyCluster, UserError, events\n"
    finished = subprocess.run(
        [sys.executable, "-c", f"{start}{program}\nprint(*sys.modules)"],
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    assert finished.returncode == 0, finished.stderr
    assert "sets x to '1'" in finished.stdout
    loaded = finished.stdout.splitlines()[-1].split()
    assert "learnetcd.tiny_stepper" in loaded
    assert {f"learnetcd.{name}" for name in ("stepping", *blocked)}.isdisjoint(loaded)
