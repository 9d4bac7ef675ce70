"""Share codes: they open in every later version, as far as it still does the same."""

import runpy
from dataclasses import replace

import pytest

from learnetcd.stepping.simulator import share
from learnetcd.stepping.simulator.decisions import Campaign, FireTimer, Restart, Sync
from learnetcd.stepping.simulator.setup import FILES, WALL_MS, Setup
from learnetcd.stepping.simulator.share import make_share_code, read_code

CODE_FROM_0_1_0 = "LE1-ePn1iHSYo4ObYAFhBAAb6yDv"
"""What version 0.1.0 wrote for two decisions in a cluster as it is by default."""


@pytest.mark.plain("it replaces defaults")
def test_an_old_share_code_is_unaffected_by_new_defaults(monkeypatch: pytest.MonkeyPatch):
    before = Setup()
    later = {"seed": 77, "network_ms": (3, 30), "disks": FILES, "wall_ms": WALL_MS + 1}
    names = Setup.__init__.__code__.co_varnames[1:]
    defaults = [later.get(name, getattr(before, name)) for name in names]
    monkeypatch.setattr(Setup.__init__, "__defaults__", tuple(defaults))
    assert Setup().seed == 77
    found = runpy.run_path(str(share.__file__))["read_code"](CODE_FROM_0_1_0)
    assert found.setup == replace(before, engine=1)
    assert found.decisions == (Campaign(2), Sync(2))


def test_a_share_code_replays_up_to_its_first_impossible_decision():
    decisions = (Campaign(2), Restart(1), FireTimer(2))
    recording = read_code(make_share_code(Setup(), decisions))
    assert recording.decisions == decisions
    timeline, error = recording.play_until_divergence()
    assert timeline.decisions() == [Campaign(2)]
    assert error.startswith("Step 2 of the recording, 'restart S1', is not possible: ")
    assert "It was written by another version" in error


def test_a_share_code_may_contain_line_breaks():
    assert read_code(f" {CODE_FROM_0_1_0[:12]}\r\n{CODE_FROM_0_1_0[12:]}\n") == read_code(
        CODE_FROM_0_1_0
    )
