"""Member processes end with the process that started them."""

import os
import select
import subprocess
import sys
from contextlib import closing

import pytest

from learnetcd.etcd.server.local.processes import Processes
from tests.support.waiting import TIMEOUT_S, wait_until

pytestmark = pytest.mark.outside

PARENT = """
import os, signal, sys
from pathlib import Path
from learnetcd.etcd.server.local.processes import Processes

processes = Processes(Path(sys.argv[1]))
processes.start("awake", ["sleep", "999"], output="terminal")
stubborn = ["sh", "-c", "trap '' HUP; kill -STOP $$; exec sleep 999"]
frozen = processes.start("frozen", stubborn, output="terminal")
os.waitpid(frozen.pid, os.WUNTRACED)
os.kill(os.getpid(), signal.SIGKILL)
"""


def test_even_a_frozen_process_ends_when_its_parent_is_killed(tmp_path):
    with subprocess.Popen(
        [sys.executable, "-c", PARENT, tmp_path], stdout=subprocess.PIPE
    ) as parent:
        assert parent.wait(TIMEOUT_S) == -9
        # The pipe ends only when both children have closed it.
        assert select.select([parent.stdout], [], [], TIMEOUT_S)[0]
        assert os.read(parent.stdout.fileno(), 1) == b""


def test_only_an_exit_that_we_did_not_cause_is_reported_and_only_once(tmp_path):
    with closing(Processes(tmp_path)) as processes:
        processes.start("killed", ["sleep", "999"])
        left = processes.start("left", ["sleep", "999"])
        processes.start("failing", ["sh", "-c", "echo oh >&2; exit 3"])
        processes.kill("killed")
        assert wait_until(lambda: dict(processes.collect_exits())) == {"failing": 3}
        assert not list(processes.collect_exits())
        assert processes.log("failing") == "oh\n"
    assert left.returncode == -9
