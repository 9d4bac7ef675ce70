"""Chapter 4: the figures of its table are computed here from our own functions."""

import re
from math import comb

import pytest

from learnetcd.etcd.raft.quorum import majority, tolerance
from learnetcd_lessons.content.chapter import chapter_by_number

SECONDS = {"hours": 3600, "minutes": 60, "seconds": 1}
ROW = re.compile(r"\| (\d) \| (\d) \| (\d) \| ([\d.]+) (\w+) \|")
ROWS = ROW.findall(chapter_by_number(4).text("lesson.md"))


def seconds_without_a_majority(size: int, down: float = 0.01) -> float:
    """In a year, if each member is down for 1% of the time, independently of the others."""
    chance = sum(
        comb(size, dead) * down**dead * (1 - down) ** (size - dead)
        for dead in range(tolerance(size) + 1, size + 1)
    )
    return 365.25 * 24 * 3600 * chance


@pytest.mark.parametrize(("members", "needed", "may_die", "amount", "unit"), ROWS)
def test_the_table_matches_the_computed_values(
    members: str, needed: str, may_die: str, amount: str, unit: str
):
    size = int(members)
    assert (majority(size), tolerance(size)) == (int(needed), int(may_die))
    seconds = seconds_without_a_majority(size)
    assert float(amount) * SECONDS[unit] == pytest.approx(seconds, rel=0.05)


def test_the_table_has_all_sizes():
    assert [int(row[0]) for row in ROWS] == [*range(1, 8)]
