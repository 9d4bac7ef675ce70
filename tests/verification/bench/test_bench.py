"""`learnetcd bench` measures what it says, and says when a goal is missed."""

import pytest

from learnetcd.errors import UserError
from learnetcd.simulator.invariants import Judge
from learnetcd.verification.bench import core, figure


def test_a_busy_cluster_is_healthy_and_writes():
    busy = core.Busy(judge=Judge())
    assert busy.go(2_000) > 0
    assert busy.world.judge is not None
    assert busy.world.judge.violations == ()
    assert busy.world.member(3).raft.log.commit_index > 40


def test_all_of_our_writes_are_committed(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(core, "WRITES", 60)
    assert core.our_writes(20) > 0  # asserts by itself that each one was done


def test_a_seed_is_repeated():
    (found,) = core.repeats(3)
    assert (found.value, found.missed) == ("3 of 3", "")


def test_a_goal_that_is_missed_is_named():
    assert figure.missed(10, 15, "15") == "15"
    assert figure.missed(10, 5, "5") == ""
    assert figure.missed(60, 50, "50 ms", at_least=False) == "50 ms"
    line = figure.line(figure.Figure("Events", "10", "counted", missed="15"))
    assert line.endswith("MISSED: 15")


def test_a_part_that_fails_takes_no_other_figure_with_it(capsys: pytest.CaptureFixture[str]):
    def by_halves():
        yield figure.Figure("First half", "1", "")
        raise UserError("this machine is busy")

    def parts():
        yield "Halves", by_halves
        yield "Lock", lambda: figure.Figure("Hand-overs", "2", "")
        raise ConnectionError

    assert figure.measure(parts()) == 1
    said = capsys.readouterr().out
    assert "First half" in said
    assert "Hand-overs" in said
    assert "FAILED: Halves: this machine is busy\n" in said
    assert "FAILED: All remaining parts: ConnectionError\n" in said
    assert figure.measure([("Lock", list)]) == 0
