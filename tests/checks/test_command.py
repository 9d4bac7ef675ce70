"""What `learnetcd check` prints, and with which exit code."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from learnetcd.checks.jobs import seeds
from learnetcd.checks.random_runs import swarm_plans
from learnetcd.cli import check, main
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.share import open_recording
from tests.support.waiting import TIMEOUT_S


def test_swarm_reruns_a_single_seed(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "swarm", "--seed", "6"]) == 0
    out = capsys.readouterr().out
    assert out.startswith("1 seed (")
    assert "0 violations" in out


def test_swarm_stops_after_the_given_number_of_seeds(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "swarm", "--seeds", "3"]) == 0
    out = capsys.readouterr().out
    assert "\r3 seeds (" in out or out.startswith("3 seeds (")
    assert "0 violations" in out


def test_an_unknown_mutant_gets_a_suggestion(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "mutants", "second-vot"]) == 2
    assert "Did you mean 'second-vote'?" in capsys.readouterr().err


def test_mutants_are_found_by_id_and_by_name():
    assert check.find_mutant("b02") is check.find_mutant("second-vote")


def test_a_finding_writes_a_recording_and_shows_how_to_open_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.chdir(tmp_path)
    found = {
        "seed": 12,
        "found": "G1 election safety",
        "sentence": "two",
        "steps": 40,
        "recording": "x",
        "code": "LE1-abc",
    }
    check.report_finding(found)
    assert (tmp_path / "swarm-12.recording").read_text() == "x"
    output = capsys.readouterr().out
    assert "learnetcd tui --recording swarm-12.recording" in output
    assert "learnetcd replay LE1-abc" in output


def test_a_finding_is_reported_even_if_its_recording_cannot_be_written(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    def fail(*_: object, **__: object) -> None:
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(Path, "write_text", fail)
    found = {"seed": 12, "found": "G1", "sentence": "two", "steps": 40, "recording": "x"}
    found["code"] = "LE1-abc"
    check.report_finding(found)
    output = capsys.readouterr().out
    assert "learnetcd check swarm --seed 12" in output
    assert "Cannot write swarm-12.recording: Permission denied." in output


def test_a_scene_is_checked_by_name(capsys: pytest.CaptureFixture[str]):
    assert main(["check", "scenes", "first-leader"]) == 0
    assert "1 scene passed." in capsys.readouterr().out


def test_the_share_code_of_a_finding_rebuilds_the_run(monkeypatch: pytest.MonkeyPatch):
    """In one line, and without the plan of its seed."""
    plan = swarm_plans.draw_plan(2)
    plan.broken_rules = ("own-term", "up-to-date", "one-vote")
    monkeypatch.setattr(seeds, "draw_plan", lambda *_: plan)
    report = seeds.run_swarm_seed(2)
    assert report["found"]
    code = report["code"]
    assert "\n" not in code
    assert open_recording(code).decisions == Recording.parse(report["recording"]).decisions


def test_ctrl_c_ends_a_check_of_mutants_at_once():
    """The second mutant is still tried by unit tests, in a child that Ctrl+C does not reach."""
    process = subprocess.Popen(
        [sys.executable, "-m", "learnetcd", "check", "mutants", "B02", "A02"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        process_group=0,
        restore_signals=True,
    )
    assert process.stdout is not None
    while not process.stdout.readline().startswith("B02 second-vote  "):
        assert process.poll() is None
    os.killpg(process.pid, signal.SIGINT)
    output, _ = process.communicate(timeout=TIMEOUT_S)
    assert (process.returncode, output) == (130, "")


@pytest.mark.parametrize(
    ("args", "expected"),
    [
        (("--scene", "no-such-scene"), "There is no scene 'no-such-scene'"),
        (("--impl", "mine.py", "--broken", "own-term"), "--impl cannot be used with --broken"),
    ],
)
def test_invalid_model_check_options_are_rejected_up_front(args, expected, capsys):
    assert main(["check", "model", *args]) == 2
    assert expected in capsys.readouterr().err
