"""Imports are most of a command's startup time, so a command loads only what it needs."""

import gc
import subprocess
import sys
from pathlib import Path

import pytest

from learnetcd.imports import import_at_startup

TIMEOUT_S = 120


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
        *("learnetcd.server.secure.certificates", "learnetcd.server.v2proxy"),
        *("learnetcd.session", "learnetcd.simulator", "learnetcd.student_code"),
    }


def test_the_tui_starts_without_the_server_the_exports_or_the_prompt():
    assert not modules_loaded_by("learnetcd_tui.main, learnetcd_tui.app") & {
        *("learnetcd.figures.exports", "learnetcd.prompt", "learnetcd.student_code"),
        *("learnetcd.server", "learnetcd_lessons", "trio"),
    }


def test_an_import_at_startup_freezes_its_objects_and_restores_the_thresholds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    (tmp_path / "long_lived.py").write_text("ROWS = [[number] for number in range(20_000)]")
    monkeypatch.syspath_prepend(tmp_path)
    thresholds = gc.get_threshold()
    try:
        rows = import_at_startup("long_lived").ROWS
        assert not any(found is rows for found in gc.get_objects())
        with pytest.raises(ModuleNotFoundError):
            import_at_startup("long_lived_too")
        assert gc.get_threshold() == thresholds
    finally:
        gc.unfreeze()
        sys.modules.pop("long_lived", None)
