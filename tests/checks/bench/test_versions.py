"""`learnetcd bench http --baseline` compares two checkouts."""

import shutil
from pathlib import Path

import pytest

from learnetcd.checks.bench import versions
from learnetcd.cli import main
from tests.support.paths import ROOT


def test_against_runs_the_other_checkout_and_reports_ratios(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    shutil.copytree(ROOT / "learnetcd", tmp_path / "learnetcd")
    with (tmp_path / "learnetcd/__init__.py").open("a") as file:
        file.write("BALLAST = b'x' * 200_000_000\n")
    monkeypatch.setattr(versions, "STARTS", 1)
    monkeypatch.setattr(versions, "ROUNDS", 1)
    monkeypatch.setattr(versions, "WRITES", 10)
    assert versions.run(tmp_path) == 0
    lines = [line for line in capsys.readouterr().out.splitlines() if "other version = 1" in line]
    ratios = {line.split(",")[0].strip(): float(line.split("= 1")[1].split()[0]) for line in lines}
    assert [*ratios] == [
        "Start: CPU time",
        "Start: memory",
        "10 writes: memory",
        "PUT: CPU time",
        "GET: CPU time",
    ]
    assert max(ratios["Start: memory"], ratios["10 writes: memory"]) < 0.5


def test_an_outlier_is_ignored_and_a_real_slowdown_misses_the_goal():
    assert versions.ratio_measurement("GET", [10, 10, 90, 10, 11, 11], "us").missed_goal == ""
    costly = versions.ratio_measurement("GET", [12, 10, 24, 20, 12, 10], "us")
    assert (costly.value, costly.missed_goal) == ("1.20 x", "1.05 x")


def test_a_folder_without_learnetcd_is_rejected(tmp_path: Path, capsys: pytest.CaptureFixture[str]):
    assert main(["bench", "http", "--baseline", str(tmp_path)]) == 2
    assert "is not a checkout of learnetcd" in capsys.readouterr().err
