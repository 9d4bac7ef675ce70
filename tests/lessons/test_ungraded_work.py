"""Work that cannot be read, or whose check breaks down, gets a flag instead of points."""

from dataclasses import replace
from pathlib import Path
from string import ascii_uppercase

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons import certificate
from learnetcd_lessons.assignments import handout, submission_process
from learnetcd_lessons.assignments.assignment import read_assignment
from learnetcd_lessons.assignments.results import gradescope_test
from learnetcd_lessons.assignments.runner import CheckedExercise
from learnetcd_lessons.assignments.sandbox import Sandbox
from learnetcd_lessons.assignments.scoring import grade_submission
from learnetcd_lessons.assignments.student_check import check_sheet_is_complete
from learnetcd_lessons.checks.verdict import ExerciseResult, result_from_timeout
from learnetcd_lessons.grading import answer_sheet, folder

VOTES = "predict.votes"


class Homework:
    """Ann's folder for an assignment of one exercise, which is worth five points."""

    def __init__(self, directory: Path, id_: str) -> None:
        path = directory / "hw.toml"
        path.write_text(f'seed = "s"\nstudents = ["ann"]\n[points]\n{id_} = 5')
        self.assignment = read_assignment(path)
        (self.folder,) = handout.write_handouts(self.assignment, directory)
        self.file = handout.file_of(self.folder, id_)

    def answer(self, template: str) -> None:
        """Write each correct letter of the personal sheet in the given form."""
        text = self.file.read_text()
        questions = handout.personal_questions(self.assignment, "ann", VOTES)
        for number, question in enumerate(questions, 1):
            letter = ascii_uppercase[question.correct_index()]
            wide = chr(ord(letter) + 0xFEE0)
            text = answer_sheet.with_answer(text, number, template.format(letter=letter, wide=wide))
        self.file.write_text(text)

    def grade(self):
        (grade,) = grade_submission([self.folder], Sandbox(), self.assignment).grades
        return grade


@pytest.mark.parametrize("template", ["{letter}", "({letter})  # sure", "{wide}", "\n{letter}"])
def test_a_sheet_that_the_students_check_accepts_gets_its_points(tmp_path, template):
    homework = Homework(tmp_path, VOTES)
    homework.answer(template)
    assert check_sheet_is_complete(homework.file).passed
    assert (homework.grade().points, homework.grade().flags) == (5, ())


@pytest.mark.parametrize("template", ["2", "{letter} (2)", "Z", "A\nanswer 1: B"])
def test_a_sheet_that_the_students_check_rejects_is_flagged_in_the_same_words(tmp_path, template):
    homework = Homework(tmp_path, VOTES)
    homework.answer(template)
    complaint = check_sheet_is_complete(homework.file).sentence.removesuffix(".")
    grade = homework.grade()
    assert (grade.points, grade.flags) == (None, (f"not graded: {complaint}",))
    assert "correct" not in gradescope_test(grade)["output"], "a student sees this at once"


@pytest.mark.parametrize(
    ("id_", "contents", "reason"),
    [
        ("3.1", b"answer 1: S2\n", "Answer 1: expected one of"),
        ("3.2", b"{\\rtf1\\ansi time out S1}", "not a plain text file"),
        ("3.3", b"PK\x03\x04\x14\x00\x06\x00", "not a plain text file"),
        ("3.5", b"learnetcd serve --name $(hostname)", "there is no shell"),
    ],
)
def test_a_file_that_cannot_be_read_is_not_graded(tmp_path, id_, contents, reason):
    homework = Homework(tmp_path, id_)
    homework.file.write_bytes(contents)
    grade = homework.grade()
    assert grade.points is None
    assert reason in grade.flags[0]


def test_a_wrong_run_scores_zero_unless_its_recording_cannot_be_read(tmp_path):
    homework = Homework(tmp_path, "3.2")
    homework.file.write_text(homework.file.read_text() + "\nrestart S1\n")
    assert homework.grade().points == 0
    homework.file.with_suffix(folder.RECORDING_SUFFIX).write_text("cut off in the mid")
    assert homework.grade().points is None


def test_a_file_that_was_skipped_in_a_lessons_folder_is_not_graded(tmp_path):
    folder.write(tmp_path / folder.PROGRESS_FILE, "{}")
    folder.write(folder.path_of(tmp_path, "3.2"), "#" * (5 << 20))
    points = {
        grade.id: grade.points for grade in grade_submission([tmp_path], Sandbox(), None).grades
    }
    assert (points["3.2"], points["3.3"]) == (None, 0)


def break_down(*_):
    raise OSError("No space left on device")


@pytest.mark.parametrize(
    ("grade", "is_graded"),
    [
        (lambda *_: ExerciseResult(False, "Wrong."), True),
        (lambda *_: result_from_timeout("The exercise's setup failed."), False),
        (break_down, False),
        (lambda *_: submission_process.os._exit(3), False),
    ],
)
def test_a_failure_of_the_check_itself_is_not_graded(tmp_path, monkeypatch, grade, is_graded):
    monkeypatch.setattr(submission_process, "grade", grade)
    monkeypatch.setattr(submission_process, "end_children", lambda _: None)  # they are pytest's
    job = submission_process.Job(str(tmp_path), ["3.5"], token="")
    result = submission_process.grade_in_child(job, "3.5", share_s=float("inf"))
    assert CheckedExercise.from_result(result).is_graded == is_graded


def test_the_tests_that_passed_before_the_time_ran_out_still_count():
    result = replace(result_from_timeout("Stopped."), score="3 of 9")
    checked = CheckedExercise.from_result(result)
    assert checked.is_graded
    assert checked.flags


def test_a_certificate_is_not_called_invalid_because_its_check_timed_out(tmp_path, monkeypatch):
    monkeypatch.setattr(certificate, "grade_solution", lambda *_: result_from_timeout("Stopped."))
    titles = certificate.current_titles(["3.5"])
    work = certificate.CertificateData({"3.5": {}}, {}, "Ann", "today", "0.5.0", titles=titles)
    page = tmp_path / certificate.FILE
    page.write_text(certificate.render_page(work, {"3.5": titles["3.5"]}))
    with pytest.raises(UserError, match="could not be checked"):
        certificate.verify(page, runs_programs=True, sandbox=Sandbox())
