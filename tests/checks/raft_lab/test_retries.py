"""The stage on retries: correct designs pass, and each mistake fails with its own rule."""

import pytest

from learnetcd.checks.raft_lab import report
from learnetcd.checks.raft_lab.retries import film, runner
from learnetcd.cli import main
from learnetcd_lessons.checks.lab import run_each_test
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from tests.checks.raft_lab import retries
from tests.checks.raft_lab.designs import edit
from tests.checks.raft_lab.retries import DESIGNS, MISTAKES, SOLUTION, design, load
from tests.tiny_stepper.occurrences import assert_consistent

CHAPTER = chapter_by_number(18)


def explain(tmp_path, edits):
    program = load(tmp_path, edit(SOLUTION, edits))
    failure = runner.first_failure(program)
    assert failure
    recorded = film.record(program, failure)
    return recorded, report.describe_failure(failure, recorded)


@pytest.mark.parametrize("name", DESIGNS)
def test_a_correct_design_passes(tmp_path, name):
    assert runner.first_failure(load(tmp_path, design(name))) is None


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_gets_its_rule_and_a_film(tmp_path, name):
    rule, edits = MISTAKES[name]
    recorded, text = explain(tmp_path, edits)
    assert recorded.rule == rule, text
    assert recorded.beats[-1].after.violation
    assert recorded.beats[-1].code
    assert_consistent(recorded.beats)


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({retries.LOOKUP: "serial, response = self.sessions[request.client]"}, "apply: KeyError"),
        ({"self.values: dict[str, str] = {}": "1 / 0"}, "__init__: ZeroDivisionError"),
        ({retries.COUNT: "while True: pass"}, "this loop never ends"),
        ({retries.SAVE: "self.values"}, "not a string"),
        ({retries.RETRY: '"""'}, "`retry` returned None"),
        ({"def restore": "def load"}, "Keep the attributes"),
    ],
)
def test_a_programming_error_is_explained_without_a_rule(tmp_path, edits, expected):
    recorded, text = explain(tmp_path, edits)
    assert expected in text
    assert not recorded.rule


@pytest.mark.parametrize(
    ("name", "edits"),
    [
        (
            "Server.sessions",
            {"self.sessions: ": "_: ", "    def get": "    sessions = {}\n    def get"},
        ),
        ("Server.sessions", {"__init__(self)": "__init__(self, rows={})", "= {}  #": "= rows  #"}),
        (
            "ROWS",
            {
                "class Server": "ROWS = {}\nclass Server",
                "self.sessions.get": "ROWS.get",
                "self.sessions[": "ROWS[",
            },
        ),
    ],
)
def test_a_shared_table_is_named_and_empty_when_the_film_starts(tmp_path, name, edits):
    recorded, text = explain(tmp_path, edits)
    assert f"All members share `{name}`" in text
    assert "m1 applies entry 2: x is 'a'" in text
    assert "m2 applies entry 2: x is ''" in text
    assert not recorded.rule


def test_a_constant_is_not_mistaken_for_a_shared_table(tmp_path):
    rule, edits = MISTAKES["an equal number counts as new"]
    constant = {"class Server": 'NONE = [0, ""]\nclass Server', '(0, ""))': "NONE)"}
    assert explain(tmp_path, edits | constant)[0].rule == rule


def test_the_other_exercises_keep_their_labels():
    assert [CHAPTER.label_of(exercise)[-1] for exercise in CHAPTER.exercises] == [*"fghabcdei"]


def test_a_student_without_a_raft_watches_the_stub_fail_and_then_solves_it(
    tmp_path, monkeypatch, capsys
):
    folder.start(tmp_path, [CHAPTER])
    monkeypatch.chdir(tmp_path)
    path = tmp_path / CHAPTER.slug / "i_retries.py"
    assert main(["lesson", "film", "18.i"]) == 0
    assert "x is 'aa', but should be 'a'" in capsys.readouterr().out
    results = list(run_each_test(CHAPTER.exercise("retries"), path))
    assert results[:3] == [True, False, True]
    path.write_text(SOLUTION, "utf-8")
    assert main(["lesson", "check", "18.i"]) == 0
