"""Imports are most of a command's startup time, so a command loads only what it needs."""

import os
import subprocess
import sys

from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S


def modules_loaded_by(modules: str) -> set[str]:
    program = f"import sys, {modules}; print(*sys.modules)"
    command = [sys.executable, "-c", program]
    finished = subprocess.run(
        command, capture_output=True, text=True, check=True, timeout=TIMEOUT_S
    )
    return set(finished.stdout.split())


def test_a_member_starts_without_its_optional_parts():
    assert not modules_loaded_by("learnetcd.cli.serve") & {
        *("bcrypt", "cryptography", "hpack", "importlib.metadata", "yaml"),
        *("learnetcd.etcd.server.secure.certificates", "learnetcd.etcd.server.v2proxy"),
        *("learnetcd.stepping.session", "learnetcd.stepping.simulator", "learnetcd.student_code"),
    }


def test_the_tui_starts_without_the_server_the_exports_or_the_prompt():
    assert not modules_loaded_by("learnetcd_tui.main, learnetcd_tui.app.application") & {
        *("learnetcd.views.figures.exports", "learnetcd.stepping.prompt", "learnetcd.student_code"),
        *("learnetcd.etcd.server", "learnetcd_lessons", "trio"),
    }


def test_the_tiny_edition_plays_its_tour_without_the_full_one(tmp_path):
    finished = subprocess.run(
        [sys.executable, "-m", "tests.tui.tiny_alone"],
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
        cwd=ROOT,
        env=os.environ | {"XDG_STATE_HOME": str(tmp_path), "HOME": str(tmp_path)},
    )
    assert finished.returncode == 0, finished.stderr
    assert int(finished.stdout) < 70_000
