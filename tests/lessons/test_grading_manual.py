"""The grades that the manual shows are those of its own assignment."""

import re
import shutil
from pathlib import Path

from learnetcd.cli import main
from learnetcd_lessons.assignments import handout, predictions
from learnetcd_lessons.assignments.assignment import read_assignment
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import answer_sheet
from tests.support.paths import ROOT

MANUAL = (ROOT / "docs" / "grading.md").read_text(encoding="utf-8")


def block_starting_with(text):
    return re.search(rf"^{text}.*?(?=^```)", MANUAL, re.M | re.S)[0]


def answer_questions(assignment, student, folder, wrong):
    sheet = predictions.sheet_path(folder, "predict.votes")
    questions = handout.personal_questions(assignment, student, "predict.votes")
    for number, question in enumerate(questions, 1):
        letter = "ABCDEF"[question.correct_index() - (number <= wrong)]
        sheet.write_text(answer_sheet.with_answer(sheet.read_text(), number, letter))


def test_the_sample_of_totals_is_what_the_grader_prints(tmp_path, capsys):
    path = tmp_path / "hw1.toml"
    path.write_text(block_starting_with("title = "))
    assignment = read_assignment(path)
    ann, bob, cy = handout.write_handouts(assignment, tmp_path)
    shutil.rmtree(cy)
    answer_questions(assignment, "ann", ann, wrong=1)
    answer_questions(assignment, "bob@example.edu", bob, wrong=0)
    (id_,) = set(assignment.points) - {"predict.votes"}
    chapter, exercise = exercise_by_id(id_)
    solution = chapter.attempt(exercise, f"solution{Path(chapter.file_of(exercise)).suffix}")
    handout.file_of(ann, id_).write_text(solution)
    handout.file_of(bob, id_).write_text(
        "from learnetcd.student_code.reference import grant_vote\n"
    )
    folders = [str(ann.rename(tmp_path / "hw1-ann")), str(bob)]
    main(["lesson", "results", f"--assignment={path}", "--totals", "--allow-no-sandbox", *folders])
    assert capsys.readouterr().out.splitlines() == block_starting_with("student,").splitlines()
