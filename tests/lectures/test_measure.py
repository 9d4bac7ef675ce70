"""`learnetcd bench class` measures real pages; here a few, and only for a moment."""

import pytest

from learnetcd.checks.bench.servers import start_client
from learnetcd_lectures import measure


def test_steps_and_answers_of_a_class_are_measured(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(measure, "STUDENTS", 20)
    monkeypatch.setattr(measure, "STEPS", 2)
    students = start_client("20", program="students")
    try:
        step, computing, votes = measure.figures(students)
    finally:
        students.kill()
        students.communicate()
    assert step.value.endswith(" ms")
    assert computing.value.endswith(" ms")
    assert (votes.value, votes.missed_goal) == ("20", "")
