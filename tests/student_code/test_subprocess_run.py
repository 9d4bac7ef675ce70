"""A file that does what any program may do is tried all the same, and nothing stays of it."""

import os
import signal
from pathlib import Path

import pytest

from learnetcd.checks.jobs import runner
from learnetcd.errors import UserError
from learnetcd.student_code import trial
from tests.support.processes import thread_states
from tests.support.waiting import WaitTimeoutError, elapsed, wait_until

PART = "\ndef grant_vote(voter, request):\n    return False\n"


def divergence_message(tmp_path: Path, head: str) -> str:
    path = tmp_path / "mine.py"
    path.write_text(head + PART, encoding="utf-8")
    found = trial.run_trial(path, ["first-leader"], 0, cases=False)
    assert found is not None
    return found.sentence


@pytest.mark.parametrize(
    "head",
    [
        "import atexit\natexit.register(print, 'bye')\n",
        "import os\nos.close(1)\n",
        "import threading, time\nthreading.Thread(target=time.sleep, args=(60,)).start()\n",
    ],
    ids=["prints at its end", "closes its output", "leaves a thread"],
)
def test_the_divergence_is_found_whatever_else_the_file_does(tmp_path: Path, head: str):
    assert "yours rejected it" in divergence_message(tmp_path, head)


def test_a_leftover_child_process_is_killed(tmp_path: Path):
    has_waited_for_it = elapsed(600)
    pid_file = tmp_path / "pid"
    head = f"""
import os, pathlib, time
if (pid := os.fork()) == 0:
    time.sleep(600)
    os._exit(0)
pathlib.Path({str(pid_file)!r}).write_text(str(pid))
"""
    assert "yours rejected it" in divergence_message(tmp_path, head)
    assert not has_waited_for_it()
    assert is_gone(int(pid_file.read_text()))


def is_gone(pid: int) -> bool:
    """Whether a process has ended: it may take a moment, and init may be slow to bury it."""
    try:
        return wait_until(lambda: set(thread_states(pid)) <= {"Z"})
    except WaitTimeoutError:
        os.kill(pid, signal.SIGKILL)
        return False


def test_endless_output_is_stopped(tmp_path: Path):
    with pytest.raises(UserError, match=r"line 2: OSError: .*too large"):
        divergence_message(tmp_path, "while True:\n    print('x' * 100_000)\n")


def test_an_early_exit_is_reported(tmp_path: Path):
    with pytest.raises(UserError, match=r"Cannot test .* \(no output\)"):
        divergence_message(tmp_path, "import os\nos._exit(0)\n")


def test_a_file_that_exits_is_not_loaded_in_process(tmp_path: Path):
    path = tmp_path / "mine.py"
    path.write_text("import os\nos._exit(0)\n", encoding="utf-8")
    with pytest.raises(UserError, match="Cannot test"):
        trial.load_after_trial(path)


@pytest.mark.parametrize(
    ("head", "body", "left"),
    [
        ("", "threading.Thread(target=time.sleep, args=(60,)).start()", "a thread"),
        ("subprocess.Popen(['sleep', '60'])", "0", "a process"),
    ],
)
def test_a_file_that_leaves_something_running_is_not_loaded_in_process(tmp_path, head, body, left):
    """It would hold up the end of a search, for ever."""
    path = tmp_path / "mine.py"
    text = f"import subprocess, threading, time\n{head}\ndef grant_vote(a, b):\n    {body}\n"
    path.write_text(text, encoding="utf-8")
    with pytest.raises(UserError, match=f"mine.py leaves {left} running"):
        trial.load_after_trial(path)


def test_a_file_that_never_returns_is_not_loaded_in_process(tmp_path: Path):
    path = tmp_path / "mine.py"
    path.write_text("def advance_commit(leader):\n    return 10 ** 10**9\n", encoding="utf-8")
    with pytest.raises(UserError, match=r"line 2 of mine\.py: it did not finish within 2 s"):
        trial.load_after_trial(path, seconds=2)


def test_a_thread_started_later_does_not_block_a_check(tmp_path: Path):
    path = tmp_path / "mine.py"
    late = "\ndef grant_vote(voter, request):\n    begin()\n    return False\n"
    head = (
        "import threading, time\nbegin = threading.Thread(target=time.sleep, args=(600,)).start\n"
    )
    path.write_text(head + late, encoding="utf-8")
    has_waited_for_it = elapsed(600)
    reports = runner.child_reports(runner.UNMODIFIED, "swarm", ["1", "2", "1", "60"], own=str(path))
    assert [report["seed"] for report in reports] == [1]
    assert not has_waited_for_it()


def test_printed_output_is_not_mistaken_for_a_check_report(tmp_path: Path):
    path = tmp_path / "mine.py"
    path.write_text(
        "import atexit\nprint('{}')\natexit.register(print, 'bye')\n" + PART, encoding="utf-8"
    )
    (report,) = runner.child_reports(
        runner.UNMODIFIED, "swarm", ["1", "2", "1", "60"], own=str(path)
    )
    assert report["seed"] == 1
