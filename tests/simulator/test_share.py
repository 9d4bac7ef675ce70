"""Share codes: they open in every later version, as far as it still does the same."""

import runpy

import pytest

from learnetcd.simulator import share
from learnetcd.simulator.decisions import Campaign, FireTimer, Restart, Sync
from learnetcd.simulator.setup import FILES, WALL_MS, Setup
from learnetcd.simulator.share import code_of, read_code

OF_0_1_0 = "LE1-ePn1iHSYo4ObYAFhBAAb6yDv"
"""What version 0.1.0 wrote for two decisions in a cluster as it is by default."""


@pytest.mark.plain("it replaces defaults")
def test_a_code_of_today_is_read_when_the_defaults_are_others(monkeypatch: pytest.MonkeyPatch):
    before = Setup()
    later = {"seed": 77, "network_ms": (3, 30), "disks": FILES, "wall_ms": WALL_MS + 1}
    names = Setup.__init__.__code__.co_varnames[1:]
    defaults = [later.get(name, getattr(before, name)) for name in names]
    monkeypatch.setattr(Setup.__init__, "__defaults__", tuple(defaults))
    assert Setup().seed == 77
    found = runpy.run_path(str(share.__file__))["read_code"](OF_0_1_0)
    assert found.setup == before
    assert found.decisions == (Campaign(2), Sync(2))


def test_a_code_whose_run_is_not_possible_any_more_opens_up_to_there():
    decisions = (Campaign(2), Restart(1), FireTimer(2))
    recording = read_code(code_of(Setup(), decisions))
    assert recording.decisions == decisions
    timeline, trouble = recording.follow()
    assert timeline.decisions() == [Campaign(2)]
    assert trouble.startswith("Step 2 of the recording, 'restart S1', is not possible: ")
    assert "It was written by another version" in trouble


def test_a_code_that_a_mail_has_broken_into_lines_is_read():
    assert read_code(f" {OF_0_1_0[:12]}\r\n{OF_0_1_0[12:]}\n") == read_code(OF_0_1_0)
