"""The code for Windows, run on Unix with Unix's modules, signals and selectors hidden."""

import os
import sys
from pathlib import Path

import pytest

from learnetcd.student_code.subprocess_run import run_isolated
from tests.lectures.test_room_server import ANN, event_stream, next_update, send_request
from tests.support.paths import ROOT
from tests.support.processes import free_port_range
from tests.support.waiting import TIMEOUT_S
from tests.tui import test_main_uses
from tests.tui.test_input_bytes import assert_quits_normally, start

__all__ = ["start"]

HERE = Path(__file__).parent


@pytest.fixture(autouse=True)
def hide_unix_from_subprocesses(monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(HERE / "without_unix"))
    monkeypatch.syspath_prepend(HERE / "without_unix")  # `isolated_environment` passes it on


def run_python(*args, timeout_s=TIMEOUT_S):
    return run_isolated([sys.executable, *args], timeout_s, ROOT)


def test_the_portable_tests_pass():
    options = ["--noconftest", "-p", "no:cacheprovider", "-k", "not kernel"]
    result = run_python("-m", "pytest", *options, HERE / "portable.py", timeout_s=5 * TIMEOUT_S)
    assert result.code == 0, result.printed


def test_the_tiny_edition_writes_a_key_recovers_a_member_and_saves_its_run(start, tmp_path):
    tui = start("tui --no-animation")
    right = test_main_uses.RIGHT
    for keys, expected in [
        (b"", b"Tour"),
        (right * 4 + b"P\r" + right * 3, b"Created"),
        (b"KU", b"restarts"),
        (b"w%s\r" % bytes(tmp_path / "my.run"), b"Saved"),
    ]:
        os.write(tui.master_fd, keys)
        tui.wait_for(expected)
    assert_quits_normally(tui)


def test_jupyterlab_starts(tmp_path):
    test_main_uses.test_jupyterlab_serves_chapter_1(tmp_path)


def test_a_class_takes_a_vote(start):
    port = free_port_range(1)
    lecture = start(f"class election --terminal --host 127.0.0.1 --port {port}")
    lecture.wait_for(b"127.0.0.1")
    with event_stream(port, "/news", **ANN) as page:
        os.write(lecture.master_fd, test_main_uses.PAGE_DOWN * 5)
        lecture.wait_for(b"When does S2")
        question = next_update(page, "question")
        assert send_request(port, "PUT", f"/votes/{question['number']}", "1", **ANN) == (204, "")
        lecture.wait_for(b"1 answer")
    assert_quits_normally(lecture)


@pytest.mark.parametrize(
    "command", ["serve", "check cluster", "tui --live --narrate", "lesson results ."]
)
def test_what_needs_unix_says_so_in_one_sentence(command):
    result = run_python("-m", "learnetcd", *command.split())
    assert result.code == 2
    (line,) = result.printed.splitlines()
    assert line.endswith("WSL.")


def test_all_other_commands_and_the_course_load_without_the_teachers_grader():
    program = """
import pkgutil, sys
import learnetcd.client, learnetcd.recipes, learnetcd_lessons.jupyter.cells
import learnetcd.tiny_stepper.frontends.films.walk, learnetcd_lessons.checks.lab
from learnetcd import Cluster, LiveCluster
from learnetcd.cli.commands import COMMANDS
from learnetcd_lessons.content.chapter import chapters
chapters()
for command in COMMANDS:
    if not command.needs_unix:
        pkgutil.resolve_name(command.handler)
assert "learnetcd_lessons.assignments.sandbox" not in sys.modules
"""
    result = run_python("-c", program)
    assert result.code == 0, result.printed


@pytest.mark.parametrize(
    ("statement", "message"),
    [("data = b'x' * 200_000_000", "out of memory"), ("print('x' * 100_000)", "too much")],
)
def test_memory_and_output_are_limited(statement, message):
    program = f"""
import threading
from learnetcd.util.platforms import limit_resources
limit_resources(memory_bytes=100_000_000, file_bytes=1000)
{statement}
threading.Event().wait()
"""
    assert message in run_python("-c", program).printed
