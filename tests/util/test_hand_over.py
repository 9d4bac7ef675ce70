"""The background tasks of `hand_over` last exactly as long as the program beside them."""

import os
import signal
import subprocess
import sys

import pytest

LAUNCHER = """
import os, signal, sys
from learnetcd.util.platforms import hand_over

signal.signal(signal.SIGINT, signal.default_int_handler)
server = '''
import signal
signal.signal(signal.SIGINT, signal.SIG_IGN)
print("started", flush=True)
signal.pause()
'''

def wait_for_a_line():
    print("started", flush=True)
    input()

tasks = [wait_for_a_line, lambda: os.write(2, b"the second task ran")]
sys.exit(hand_over([sys.executable, "-c", server], os.environ, tasks))
"""


@pytest.fixture
def server():
    """A program that survives Ctrl+C, and whose first background task is waiting."""
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    command = [sys.executable, "-c", LAUNCHER]
    with subprocess.Popen(command, **pipes, start_new_session=True) as server:
        assert server.stdout.read(2 * len("started\n")).count(b"started") == 2
        yield server
        server.kill()


def test_the_tasks_continue_after_ctrl_c(server):
    os.killpg(server.pid, signal.SIGINT)
    os.write(server.stdin.fileno(), b"\n")
    assert server.stderr.read1() == b"the second task ran"


def test_no_task_starts_after_the_program_has_ended(server):
    server.kill()
    server.wait()
    assert server.communicate(b"\n") == (b"", b"")
