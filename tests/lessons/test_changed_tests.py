"""Work that passed the tests of an earlier version, and fails a newer one."""

import json

import pytest

from learnetcd import __version__
from learnetcd.checks.raft_lab import report
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd_lessons import certificate
from learnetcd_lessons.assignments import handout
from learnetcd_lessons.assignments.assignment import read_assignment
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.old_files.changed_tests import (
    ADDED_LAB_TESTS,
    added_test_note,
    handout_note,
)

CHAPTER = chapter_by_number(18)
RETRIES = CHAPTER.id_of(CHAPTER.exercise("retries"))
FORGETFUL = CHAPTER.text("retries/solution.py").replace(
    "if request.serial > serial:", "if not serial - 100 < request.serial <= serial:"
)
NEW_TEST = "a request arrives after a thousand later ones"
NOTE = f'the tests changed: it fails "{NEW_TEST}", which learnetcd 0.4.0 added'
FAILURE = ExerciseResult(False, f"    ok      first\n    FAILED  {NEW_TEST} (2 of 2)")


def test_every_test_that_was_added_to_the_lab_is_listed():
    names = [name for stage in [*STAGES, "retries"] for name in report.test_names(stage)]
    assert set(ADDED_LAB_TESTS) <= set(names)
    assert len(names) - len(ADDED_LAB_TESTS) == 88  # those with which the stages were released


@pytest.mark.parametrize(
    ("id_", "name", "is_new"),
    [
        ("3.5", "copied_client_url", True),
        ("13.4", "peer_url_unreachable", True),
        ("14.4", "restarts_a_survivor", True),
        ("14.4", "adds_first", False),
        ("19.3", "deletes_other_keys", True),
    ],
)
def test_commands_that_passed_in_0_5_0_get_a_note(id_, name, is_new):
    chapter, exercise = exercise_by_id(id_)
    feedback = chapter.read_attempt(exercise, f"wrong/{name}.txt").expected_feedback
    failure = ExerciseResult(False, feedback)
    assert bool(added_test_note(failure, "0.5.0")) == is_new
    assert not added_test_note(failure, "0.6.0")


def test_only_a_failure_under_another_version_gets_a_note():
    assert NOTE in handout_note(FAILURE, "0.3.0")
    assert "may differ" in handout_note(ExerciseResult(False, "Not yet."), "0.3.0")
    assert "Upgrade" in handout_note(FAILURE, "99.0.0")
    assert not handout_note(FAILURE, __version__)
    assert not handout_note(ExerciseResult(True, ""), "0.3.0")
    assert not handout_note(ExerciseResult(False, "Not yet."), "")


def test_the_grade_of_an_earlier_handout_names_the_new_test(tmp_path, capsys):
    path = tmp_path / "hw.toml"
    path.write_text('seed = "s"\nstudents = ["ann"]\n[points]\n18.i = 40')
    (ann,) = handout.write_handouts(read_assignment(path), tmp_path)
    data = json.loads((ann / handout.FILE).read_text())
    assert data.pop("version") == __version__
    (ann / handout.FILE).write_text(json.dumps(data))
    list(handout.write_handouts(read_assignment(path), tmp_path))  # it stays an earlier one
    handout.file_of(ann, RETRIES).write_text(FORGETFUL)
    main(["lesson", "results", f"--assignment={path}", "--totals", "--allow-no-sandbox", str(ann)])
    assert NOTE in capsys.readouterr().out.replace('""', '"')


@pytest.mark.parametrize(
    ("version", "expected"), [("0.3.0", NOTE), ("0.4.0", f"FAILED {NEW_TEST}")]
)
def test_verify_names_the_failed_test(tmp_path, capsys, monkeypatch, version, expected):
    monkeypatch.setattr(certificate, "grade_solution", lambda *_: FAILURE)
    titles = certificate.current_titles([RETRIES])
    work = certificate.CertificateData({RETRIES: {}}, {}, "Ann", "today", version, titles=titles)
    page = tmp_path / certificate.FILE
    page.write_text(certificate.render_page(work, {RETRIES: titles[RETRIES]}))
    assert main(["lesson", "verify", "--run-programs", str(page)]) == 1
    printed = capsys.readouterr().out
    assert expected in printed
    assert ("Invalid" in printed) == (version == "0.4.0")


def test_unreadable_files_of_a_newer_version_say_to_upgrade(tmp_path):
    data = json.dumps({"version": "99.0.0", "points": {"3.99": 1}, "solutions": {"3.99": {}}})
    (tmp_path / handout.FILE).write_text(data)
    with pytest.raises(UserError, match="Upgrade learnetcd"):
        handout.read_handout(tmp_path)
    with pytest.raises(UserError, match="Upgrade learnetcd"):
        certificate.read(tmp_path, f'<script type="application/json" id="work">{data}</script>')
