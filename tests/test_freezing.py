"""`pytest --freeze` stops a test's processes, and leaves them as the test wants them."""

import signal
import subprocess
import sys

import psutil
import pytest

from tests.suite.freezing import Freezer
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S, wait_until

TEST_THAT_NEEDS_A_FREEZE = """
import subprocess, psutil
from tests.suite import freezing
from tests.support.waiting import wait_until

freezing.FREEZE_S = freezing.MEAN_INTERVAL_S = 0.1

def test_child():
    with subprocess.Popen("cat", stdin=subprocess.PIPE) as child:
        wait_until(lambda: psutil.Process(child.pid).status() == "stopped")
    assert child.returncode == 0
"""


@pytest.fixture
def child():
    process = psutil.Popen("cat", stdin=subprocess.PIPE)
    with process:
        yield process
        process.kill()


def is_stopped(process):
    return process.status() == psutil.STATUS_STOPPED


def test_the_option_stops_and_resumes_a_child_process(tmp_path):
    (path := tmp_path / "test_child.py").write_text(TEST_THAT_NEEDS_A_FREEZE)
    command = [sys.executable, "-m", "pytest", "-p", "tests.suite.freezing", "--freeze=1", path]
    variables = {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PATH": "/usr/bin:/bin"}
    subprocess.run(command, cwd=ROOT, env=variables, check=True, timeout=2 * TIMEOUT_S)


def test_a_process_resumes_after_an_exception(child):
    def interrupted_freeze():
        with Freezer(1).frozen([child]):
            wait_until(lambda: is_stopped(child))
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        interrupted_freeze()
    wait_until(lambda: not is_stopped(child))


def test_a_process_that_the_test_stops_during_a_freeze_stays_stopped(child):
    with Freezer(1).frozen([child]):
        child.send_signal(signal.SIGSTOP)
        wait_until(lambda: is_stopped(child))
    assert is_stopped(child)
