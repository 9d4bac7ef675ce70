"""A demo on a simulated cluster tells the same story as on a real one."""

import pytest

from learnetcd.errors import UserError
from learnetcd.recipes.demo.plays import PLAYS
from learnetcd.recipes.demo.rehearsal import COLUMNS, outcomes, rehearse


def test_a_rehearsal_says_what_each_program_did_and_when():
    naive = str(rehearse("lock", "paused", naive=True))
    assert " 4.0 s  b       acquires the lock with fencing token 3\n" in naive
    assert naive.endswith("BROKEN: each program gets its turn, and none writes after a later lock "
                          "holder. b (token 3), then a (token 1).")  # fmt: skip
    assert "a       is rejected: fencing token 1 is stale" in str(rehearse("lock", "paused"))


def test_a_rehearsal_is_the_same_each_time():
    """Although trio wakes tasks in a random order."""
    assert len({str(rehearse("election", "cut", naive=True)) for _ in range(5)}) == 1


def test_the_table_has_the_verdict_of_each_demo_under_each_fault_of_a_program():
    def expected(name: str, fault: str | None) -> str:
        if fault not in (None, *PLAYS[name].faults):
            return "-"
        return "BROKEN" if fault in PLAYS[name].breaks_naive else "kept"

    rows = [row.split() for row in outcomes(naive=True).splitlines()[1:]]
    assert rows == [[name, *(expected(name, fault) for fault in COLUMNS)] for name in PLAYS]


def test_an_unknown_demo_or_fault_is_named():
    with pytest.raises(UserError, match="lokc"):
        rehearse("lokc")
    with pytest.raises(UserError, match="pubsub fault"):
        rehearse("pubsub", "killed")
