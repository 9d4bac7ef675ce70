"""The checks where no process and no thread can be started: Python in a web page."""

import subprocess
import sys
import threading
from pathlib import Path

import pytest

from learnetcd.cli import main


@pytest.fixture(autouse=True)
def emscripten(monkeypatch: pytest.MonkeyPatch) -> None:
    def unsupported(*_: object, **__: object) -> None:
        raise OSError(138, "emscripten does not support processes.")

    monkeypatch.setattr(sys, "platform", "emscripten")
    monkeypatch.setattr(subprocess, "Popen", unsupported)
    monkeypatch.setattr(threading.Thread, "start", unsupported)


def test_random_runs_work_without_processes(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "swarm", "--seeds", "2"]) == 0
    assert capsys.readouterr().out.startswith("2 seeds ")


def test_a_bug_in_student_code_is_found_and_recorded(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text("def grant_vote(voter, request):\n    return True\n")
    assert main(["check", "swarm", "--impl", "mine.py"]) == 1
    assert "violated L5 vote stability" in capsys.readouterr().out
    assert len([*tmp_path.glob("swarm-*.recording")]) == 1


def test_the_model_checker_runs_breadth_first_and_random_walks(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "model", "--minutes", "0.001"]) == 0
    breadth_first, random_walk = capsys.readouterr().out.split(" in random walks")[0].split("depth")
    assert int(breadth_first.split()[0]) > 0
    assert int(random_walk.split()[-1].replace(",", "")) > 0


def test_mutants_are_rejected_because_they_need_processes(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "mutants", "B02"]) == 2
    assert "needs its own process" in capsys.readouterr().err
