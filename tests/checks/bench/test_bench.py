"""`learnetcd bench` measures what it says, and says when a goal is missed."""

import pytest

from learnetcd.checks.bench import core, figure
from learnetcd.errors import UserError
from learnetcd.stepping.simulator.invariants import InvariantChecker


def test_a_busy_cluster_is_healthy_and_writes():
    busy = core.BusyCluster(checker=InvariantChecker())
    assert busy.run_steps(2_000) > 0
    assert busy.world.judge is not None
    assert busy.world.judge.violations == ()
    assert busy.world.member(3).raft.log.commit_index > 40


def test_all_of_our_writes_are_committed(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(core, "WRITES", 60)
    assert core.time_learnetcd_writes(20) > 0  # asserts by itself that each one was done


def test_a_seed_gives_a_repeatable_run():
    (found,) = core.measure_determinism(3)
    assert (found.value, found.missed_goal) == ("3 of 3", "")


def test_a_goal_that_is_missed_is_named():
    assert figure.at_least(10, 15) == "15"
    assert figure.at_least(10, 5) == ""
    assert figure.at_most(60, 50, "ms") == "50 ms"
    assert figure.at_most(50, 50, "ms") == ""
    line = figure.format_measurement(figure.Figure("Events", "10", "counted", missed_goal="15"))
    assert line.endswith("MISSED: 15")


def test_a_part_is_announced_before_it_is_measured(capsys):
    announced = []

    def part():
        announced.append(capsys.readouterr().err)
        return []

    figure.measure([("Seeking", part), ("Memory", part)])
    assert announced == ["Measuring: Seeking\n", "Measuring: Memory\n"]


def test_failing_benchmark_does_not_hide_the_other_measurements(capsys: pytest.CaptureFixture[str]):
    def fails_halfway():
        yield figure.Figure("First half", "1", "")
        raise UserError("this machine is busy")

    def parts():
        yield "Halves", fails_halfway
        yield "Lock", lambda: figure.Figure("Hand-overs", "2", "")
        raise ConnectionError

    assert figure.measure(parts()) == 1
    output = capsys.readouterr().out
    assert "First half" in output
    assert "Hand-overs" in output
    assert "FAILED: Halves: this machine is busy\n" in output
    assert "FAILED: All remaining parts: ConnectionError\n" in output
    assert figure.measure([("Lock", list)]) == 0
