"""`learnetcd bench site` says what it misses; `tests/lab` measures a page in a real browser."""

import shutil
from argparse import Namespace
from pathlib import Path

import pytest

from learnetcd.checks.bench import site
from learnetcd.errors import UserError


def test_a_missing_site_or_chromium_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    with pytest.raises(UserError, match=f"Build them with: learnetcd site {tmp_path}"):
        site.run(Namespace(site=tmp_path))
    monkeypatch.setattr(shutil, "which", lambda _: None)
    with pytest.raises(UserError, match="Chromium was not found"), site.chromium():
        pass


def test_oversized_site_misses_the_size_goal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    (tmp_path / "page.html").write_bytes(bytes(2_000_000))
    assert (site.measure_size(tmp_path).value, site.measure_size(tmp_path).missed_goal) == (
        "2.0 MB",
        "",
    )
    monkeypatch.setattr(site, "MAX_MB", 1)
    assert site.measure_size(tmp_path).missed_goal == "1 MB"
