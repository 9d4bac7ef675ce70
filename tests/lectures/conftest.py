"""No test of a class writes to the records of the user's own classes."""

from pathlib import Path

import pytest


@pytest.fixture(autouse=True)
def isolated_records(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))


@pytest.fixture(autouse=True)
def votes_take_no_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """Tests press keys faster than any lecturer."""
    monkeypatch.setattr("learnetcd_lectures.lecturer.presenter.MIN_VOTE_S", 0)
