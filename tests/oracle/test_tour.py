"""`docs/tour.md` names the functions that a put from etcd's own `etcdctl` runs."""

import subprocess
import sys

import pytest

from learnetcd_book.manual.source_links import SOURCE_LINK, symbol_of
from tests.support.paths import ROOT

# In a process of its own, because a profile function applies only to threads that start later.
PUT = """
import subprocess, threading
from learnetcd import LiveCluster

called = set()

def record(frame, event, _):
    if event == "call":
        called.add(f"{frame.f_globals.get('__name__')}:{frame.f_code.co_qualname}")

threading.setprofile(record)
with LiveCluster(3) as cluster:
    etcdctl = ["etcdctl", "--endpoints", cluster.leader.url]
    called.clear()
    subprocess.run([*etcdctl, "--command-timeout=60s", "put", "x", "1"], check=True)
    print(*called.copy())
"""


@pytest.mark.plain(reason="compiled functions are not profiled")
def test_a_put_runs_every_part_that_the_real_server_adds():
    section = (ROOT / "docs/tour.md").read_text("utf-8").split("## What the real server adds")[1]
    parts, _ = section.split("The server also saves")
    named = {symbol_of(link) for link in SOURCE_LINK.finditer(parts)}
    assert named
    called = subprocess.check_output([sys.executable, "-c", PUT], text=True).split()
    assert named - set(called) == set()
