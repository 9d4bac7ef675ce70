"""The bench of the model checker and the swarm: the figures that do not depend on the machine."""

import pytest

from learnetcd import cli
from learnetcd.checks.bench import checks


def test_more_depth_and_more_members_have_more_states():
    assert checks.count_states(3, 4) > 2 * checks.count_states(3, 3)
    assert checks.count_states(4, 4) > checks.count_states(3, 4) > checks.count_states(1, 4)


def test_the_same_states_are_counted_every_time():
    assert checks.count_states(3, 4) == checks.count_states(3, 4)


def test_the_table_shows_transitions_events_and_growth(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.setattr(checks, "tune_for_search", lambda: None)  # that is for whole processes
    monkeypatch.setattr(checks.measure_rates, "__defaults__", (0.2,))
    monkeypatch.setattr(checks.measure_swarm_rate, "__defaults__", (1,))
    monkeypatch.setattr(checks.measure_state_growth, "__defaults__", (4,))
    assert cli.main(["bench", "check"]) == 0
    output = capsys.readouterr().out
    assert "Model checker, breadth first: transitions per second" in output
    assert "Randomized runs: events per second" in output
    assert "times as many as up to depth 3: " in output
