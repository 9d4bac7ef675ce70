"""Assignments: the teacher's file, personal questions, handouts, and the review of programs."""

import csv
import hashlib
import json
import re
import subprocess
import zipfile
from collections import Counter
from pathlib import Path

import pytest
import yaml

from learnetcd.cli import main
from learnetcd_lessons.assignments import predictions, services
from learnetcd_lessons.assignments.assignment import Assignment, read_assignment
from learnetcd_lessons.assignments.handout import FILE, personal_questions, write_handouts
from learnetcd_lessons.assignments.originality import review_program
from learnetcd_lessons.assignments.scoring import earned_share
from learnetcd_lessons.checks import fault_seeds
from learnetcd_lessons.checks.exercise import Code
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import chapters, exercise_by_id, label_of
from learnetcd_lessons.grading import answer_sheet, folder, grader_process
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.old_files.retired_questions import RETIRED_IN
from learnetcd_lessons.terminal.pages import correct_letter
from tests.support.paths import ROOT

HOMEWORK = """\
seed = "the-secret"
students = ["ann", "bob@example.edu"]
install = "git+https://example.edu/learnetcd.git@v1"
[points]
predict.elections = 5
3.1 = 1
3.3 = 2.5
"""


def solution(id_: str) -> str:
    chapter, exercise = exercise_by_id(id_)
    return chapter.attempt(exercise, "solution.py")


@pytest.fixture(scope="module")
def homework(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("course") / "hw1.toml"
    path.write_text(HOMEWORK)
    assert main(["lesson", "assign", str(path)]) == 0
    return path


# --- the teacher's file ---------------------------------------------------------------------------


def test_a_new_assignment_is_valid_and_has_its_own_seed(tmp_path: Path):
    paths = [tmp_path / "a.toml", tmp_path / "b.toml"]
    for path in paths:
        assert main(["lesson", "assign", "--new", str(path)]) == 0
    first, second = map(read_assignment, paths)
    assert first.seed != second.seed
    assert main(["lesson", "assign", "--new", str(paths[0])]) == 2
    assert read_assignment(paths[0]) == first


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[points", "not valid TOML"),
        ("", "Expected a section [points]"),
        ("[points]\n3.99 = 1", "3.99"),
        ("[points]\n3.3 = -1", "0 or more points"),
        ("[points]\n3.3 = nan", "0 or more points"),
        ("[points]\npredict.votes = 1", "needs a secret"),
        ("[points]\n3.3 = 1\nseed = 'x'", "above the line [points]"),
        ("students = ['../ann']\n[points]\n3.3 = 1", "user name"),
        ("students = ['ann', 'Ann']\n[points]\n3.3 = 1", "listed twice"),
        ("[points]\n18.a = 10\n18.4 = 3", "18.a is listed twice"),
        ("partial_credit = 'yes'\n[points]\n3.3 = 1", "true or false"),
        ("students = 'roster.csv'\n[points]\n3.3 = 1", "Cannot read the roster"),
        ("sead = 'x'\n[points]\n3.3 = 1", "seed"),
    ],
)
def test_an_invalid_assignment_is_explained(
    tmp_path: Path, text: str, message: str, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / "hw.toml").write_text(text)
    assert main(["lesson", "assign", str(tmp_path / "hw.toml")]) == 2
    assert message in capsys.readouterr().err


def test_an_exercise_is_assigned_by_its_label_or_its_id(tmp_path: Path):
    (tmp_path / "hw.toml").write_text(f"[points]\n{label_of('1.5')} = 1\n1.1 = 2")
    assert read_assignment(tmp_path / "hw.toml").points == {"1.5": 1, "1.1": 2}


def test_an_assigned_exercise_has_a_file_and_is_not_optional(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    path = tmp_path / "hw.toml"
    path.write_text('seed = "s"\nstudents = ["ann"]\n[points]\n1.c = 1\n9.5 = 1')
    (handout,) = write_handouts(read_assignment(path), tmp_path)
    assert "def read_forward" in folder.path_of(handout, "9.5").read_text()
    monkeypatch.chdir(handout)
    chapter, exercise = chapters()[0], chapters()[0].exercise("first_index")
    assert (exercise.optional, chapter.label_of(exercise)) == (True, "1.c")
    for words in ([], ["1", "--text"]):
        assert main(["lesson", *words]) == 0
        lines = capsys.readouterr().out.splitlines()
        headings = [line for line in lines if exercise.title in line]
        assert len(headings) == 1
        assert "optional" not in "".join(headings).lower()


def test_the_syllabus_assigns_exercises_that_exist(tmp_path: Path):
    rows = re.findall(r"^\| week \d.*", (ROOT / "docs/syllabus.md").read_text(), re.MULTILINE)
    assert len(rows) == 2 + 6
    for row in rows:
        lines = re.findall(r"`(\S+ = \d+)`", row)
        (tmp_path / "hw.toml").write_text("\n".join(['seed = "s"', "[points]", *lines]))
        assert len(read_assignment(tmp_path / "hw.toml").points) == len(lines)


def test_deleting_questions_does_not_raise_a_sheets_points():
    shortened = ExerciseResult(True, "", score="1 of 1")
    assert earned_share("3.1", shortened) == 1 / len(exercise_by_id("3.1")[1].rounds)


def test_an_assigned_optional_question_earns_nothing_if_blank_wrong_or_deleted(tmp_path, capsys):
    path = tmp_path / "hw.toml"
    path.write_text('students = ["right", "wrong", "blank", "deleted"]\n[points]\n21.quiz = 4')
    blank = answer_sheet.with_answer(
        folder.initial_text("21.quiz"), 1, correct_letter("21.quiz", 1)
    )
    right = correct_letter("21.quiz", 2)
    sheets = {
        "right": answer_sheet.with_answer(blank, 2, right),
        "wrong": answer_sheet.with_answer(blank, 2, "B" if right == "A" else "A"),
        "blank": blank,
        "deleted": blank.partition("question 2:")[0],
    }
    handouts = list(write_handouts(read_assignment(path), tmp_path))
    for handout in handouts:
        folder.write(folder.path_of(handout, "21.quiz"), sheets[handout.name])
    main(["lesson", "results", f"--assignment={path}", "--allow-no-sandbox", *map(str, handouts)])
    rows = csv.DictReader(capsys.readouterr().out.splitlines())
    points = {row["student"]: row["points"] for row in rows}
    assert points == {"right": "4", "wrong": "2", "blank": "2", "deleted": "2"}
    assert grade(tmp_path / "blank", "21.quiz").passed  # as it does outside an assignment


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_an_assigned_quiz_counts_the_questions_that_it_hands_out(chapter, tmp_path):
    id_ = f"{chapter.number}.quiz"
    sheet = folder.initial_text(id_)
    folder.write(folder.path_of(tmp_path, id_), sheet)
    count = len(answer_sheet.answer_lines(sheet))
    assert grade(tmp_path, id_, is_assigned=True).score == f"0 of {count}"


def test_deleting_a_retired_question_earns_nothing_or_is_flagged(tmp_path, capsys):
    path = tmp_path / "hw.toml"
    path.write_text('students = ["old", "new", "unknown"]\n[points]\n8.quiz = 10')
    versions = {"old": "0.12.0", "new": "0.13.0", "unknown": ""}
    sheet = answer_sheet.with_answer(folder.initial_text("8.quiz"), 3, correct_letter("8.quiz", 3))
    handouts = list(write_handouts(read_assignment(path), tmp_path))
    for handout in handouts:
        folder.write(folder.path_of(handout, "8.quiz"), sheet)
        record = json.loads((handout / FILE).read_text()) | {"version": versions[handout.name]}
        (handout / FILE).write_text(json.dumps(record))
    main(["lesson", "results", f"--assignment={path}", "--allow-no-sandbox", *map(str, handouts)])
    rows = csv.DictReader(capsys.readouterr().out.splitlines())
    found = {row["student"]: (row["points"], "lacks question 1" in row["flags"]) for row in rows}
    assert found == {"old": ("5", True), "new": ("10", False), "unknown": ("10", True)}


def test_each_retired_question_that_was_ever_assigned_has_its_version():
    retired = {
        (f"{chapter.number}.quiz", number)
        for chapter in chapters()
        for number, quiz in enumerate(chapter.quizzes, 1)
        if chapter.is_retired(quiz)
    }
    never_assigned = {("1.quiz", 2), ("8.quiz", 2), ("16.quiz", 4)}
    listed = {(id_, number) for id_, numbers in RETIRED_IN.items() for number in numbers}
    assert listed == retired - never_assigned


# --- what varies by student -----------------------------------------------------------------------

ISSUED_SHEETS = {
    "predict.elections": "5ece1783",
    "predict.votes": "643691f7",
    "predict.commits": "92037999",
    "predict.repair": "bdf25c38",
    "predict.reads": "e5dd4da3",
}
"""Teachers grade sheets that earlier versions handed out, so these digests must never change."""


@pytest.mark.parametrize("id_", predictions.TOPICS)
def test_a_topic_has_varied_answers_and_never_changes(id_: str):
    assignment = Assignment(seed="fixed")
    questions = [q for name in "abc" for q in personal_questions(assignment, name, id_)]
    answers = [question.correct_index() for question in questions]
    assert max(Counter(answers).values()) <= 8
    runs = [(q.round.setup.replace("; api v3", ""), q.round.start, q.round.then) for q in questions]
    assert len(set(runs)) == len(runs)
    assert hashlib.sha256(repr((runs, answers)).encode()).hexdigest()[:8] == ISSUED_SHEETS[id_]


@pytest.mark.parametrize("id_", predictions.TOPICS)
def test_a_sheet_is_recognized_by_its_questions_despite_notes(id_: str):
    own, *others = (predictions.draw_questions(id_, seed) for seed in range(20))
    sheet = predictions.format_sheet(id_, "ann", own)
    for text in (sheet, sheet.replace("pass", "pass (S1? S4!)"), "answer 1: A"):
        assert not predictions.has_other_questions(text, own)
    assert all(predictions.has_other_questions(sheet, other) for other in others)


def test_another_assignments_sheet_is_not_graded(homework: Path, tmp_path: Path, capsys):
    second = tmp_path / "hw2.toml"
    second.write_text('seed = "other"\nstudents = ["ann"]\n[points]\npredict.elections = 5')
    ann = homework.parent / "hw1/students/ann"
    main(["lesson", "results", f"--assignment={second}", "--allow-no-sandbox", str(ann)])
    (row,) = csv.DictReader(capsys.readouterr().out.splitlines())
    assert row["points"] == ""
    assert "not graded: the sheet has the questions of another assignment" in row["flags"]


def test_handouts_differ_and_contain_no_secret(homework: Path):
    ann, bob = sorted((homework.parent / "hw1/students").iterdir())
    sheets = [(path / "predictions/elections.txt").read_text() for path in (ann, bob)]
    assert sheets[0].partition("question 1")[2] != sheets[1].partition("question 1")[2]
    seeds = {
        json.loads((path / "assignment.json").read_text())["fault_seed"] for path in (ann, bob)
    }
    assert len(seeds) == 2
    assert not any("the-secret" in path.read_text() for path in ann.rglob("*") if path.is_file())


def test_a_handout_has_only_the_assigned_exercises_and_says_how_to_install(homework: Path):
    ann = homework.parent / "hw1/students/ann"
    assert {path for path in ann.glob("03_*/*") if path.is_file()} == {
        folder.path_of(ann, id_) for id_ in ("3.1", "3.3")
    }
    assert "pip install git+https://example.edu" in (ann / "README.md").read_text()


def test_a_students_check_is_the_same_for_every_answer(
    homework: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    ann = homework.parent / "hw1/students/ann"
    monkeypatch.chdir(ann)
    for id_, path in (
        ("predict.elections", ann / "predictions/elections.txt"),
        ("3.1", folder.path_of(ann, "3.1")),
    ):
        assert main(["lesson", "check", id_]) == 1
        assert "Unanswered" in capsys.readouterr().out
        outputs = set()
        for letter in "AB":
            for number in answer_sheet.QUESTION.findall(path.read_text()):
                path.write_text(answer_sheet.with_answer(path.read_text(), int(number), letter))
            assert main(["lesson", "check", id_]) == 0
            outputs.add(capsys.readouterr().out)
        assert len(outputs) == 1
    folder.path_of(ann, "3.3").write_text("from learnetcd.student_code.reference import *")
    assert main(["lesson", "check"]) == 1
    assert "earns no points" in capsys.readouterr().out


def test_a_students_fault_seed_adds_random_runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    def count_calls(seed: str) -> int:
        monkeypatch.setenv(fault_seeds.VARIABLE, seed)
        counter = tmp_path / f"calls{seed}"
        path = tmp_path / "vote.py"
        path.write_text(
            f"{solution('3.3')}\ndecide = grant_vote\n"
            f"def grant_vote(voter, request):\n"
            f"    with open({str(counter)!r}, 'a') as file: file.write('.')\n"
            f"    return decide(voter, request)\n"
        )
        assert grader_process.grade_in_process(exercise_by_id("3.3")[1], path).passed
        return counter.stat().st_size

    assert count_calls("1234") > count_calls("")


# --- the review of programs -----------------------------------------------------------------------


def review(tmp_path: Path, id_: str, text: str):
    path = tmp_path / "mine.py"
    path.write_text(text)
    return review_program(id_, path)


@pytest.mark.parametrize(
    "text",
    [
        "from learnetcd.student_code.reference import grant_vote",
        "from learnetcd.student_code.reference import *",
        "from learnetcd.student_code import reference as r\ngrant_vote = r.grant_vote",
        "from learnetcd.student_code import *\nf = FUNCTIONS['grant_vote'].reference",
        "import learnetcd.student_code as s\ngrant_vote = getattr(s, 'reference').grant_vote",
        "def grant_vote(a, b):\n  import learnetcd\n  return learnetcd.student_code.reference.grant_vote(a, b)",  # noqa: E501
        "from learnetcd_lessons.chapters.leader_election.grant_vote.solution import *",
        "import importlib\nm = importlib.import_module('learnetcd.student_code.reference')",
        "import sys\nm = sys.modules['learnetcd.student_code.reference']",
        "from helper import grant_vote",
    ],
)
def test_a_program_that_uses_a_shipped_solution_is_rejected(tmp_path: Path, text: str):
    (tmp_path / "helper.py").write_text("from learnetcd.student_code.reference import grant_vote")
    assert review(tmp_path, "3.3", text).rejection


def test_no_shipped_solution_or_stub_is_rejected_or_suspected_of_tampering(tmp_path: Path):
    for chapter in chapters():
        for exercise in (item for item in chapter.exercises if isinstance(item, Code)):
            id_ = chapter.id_of(exercise)
            assert review(tmp_path, id_, folder.stub(chapter, exercise)).flags == (), id_
            for attempt in chapter.attempts(exercise):
                if "/wrong/" not in attempt.path:
                    flags = review(tmp_path, id_, attempt.text).flags
                    assert set(flags) <= {"copy of a shipped solution"}, attempt.path


def test_only_the_tiny_editions_own_raft_is_flagged_in_the_lab(tmp_path: Path):
    assert review(tmp_path, "18.4", solution("18.4")).flags == ("copy of a shipped solution",)
    for name in ("literal.py", "pipelined.py"):
        text = (ROOT / "tests/checks/raft_lab/solutions" / name).read_text()
        text = text.replace("learnetcd.tiny.raft", "records")  # a student has them from the stub
        assert review(tmp_path, "18.4", text).flags == ()


def test_a_renamed_copy_is_flagged_but_an_independent_solution_is_not(tmp_path: Path):
    renamed = solution("7.2").replace("follower", "me").replace("request", "rpc")
    assert review(tmp_path, "7.2", f"# Mine!\n{renamed}").flags == ("copy of a shipped solution",)
    chapter, exercise = exercise_by_id("7.2")
    independent = [a for a in chapter.attempts(exercise) if "/right/" in a.path]
    assert independent
    assert all(review(tmp_path, "7.2", attempt.text).flags == () for attempt in independent)


@pytest.mark.parametrize(
    "text",
    ["import sys\nsys._getframe()", "import json\njson.dumps = str", "import gc", "exec('')"],
)
def test_a_program_that_could_alter_its_check_is_flagged(tmp_path: Path, text: str):
    (flag,) = review(tmp_path, "3.3", text).flags
    assert flag.startswith("could alter its check")


# --- grading services -----------------------------------------------------------------------------


def test_the_autograder_has_the_files_that_gradescope_requires(homework: Path):
    assert (homework.parent / "hw1/autograder.zip").stat().st_mode & 0o077 == 0  # it has the seed
    with zipfile.ZipFile(homework.parent / "hw1/autograder.zip") as archive:
        for name in ("setup.sh", "run_autograder"):
            assert archive.read(name).startswith(b"#!")
            assert archive.getinfo(name).external_attr >> 16 & 0o111
        assert archive.read("assignment.toml").decode() == HOMEWORK
        assert "trio" in archive.read("requirements.txt").decode()
        assert "packages/learnetcd_lessons/cli/parser.py" in archive.namelist()


def test_the_autograder_leaves_a_result_even_if_the_grader_cannot_start(tmp_path: Path):
    (tmp_path / "results").mkdir()
    subprocess.run(["bash", "-c", services.RUN_AUTOGRADER], cwd=tmp_path, check=True)
    results = json.loads((tmp_path / "results/results.json").read_text())
    assert results["output"].startswith("Not graded")


def test_the_workflow_installs_the_teachers_version(homework: Path):
    text = (homework.parent / "hw1/students/ann" / services.WORKFLOW_FILE).read_text()
    *_, install, check = yaml.safe_load(text)["jobs"]["check"]["steps"]
    assert install["env"]["SOURCE"] == "git+https://example.edu/learnetcd.git@v1"
    assert check["run"] == "learnetcd lesson check"


def test_without_a_sandbox_work_is_graded_only_on_request(
    homework: Path,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
):
    monkeypatch.setenv("PATH", str(tmp_path))
    marker = tmp_path / "ran"
    program = f"open({str(marker)!r}, 'w').close()\n{solution('3.3')}"
    folder.write(folder.path_of(tmp_path / "ann", "3.3"), program)
    command = ["lesson", "results", str(tmp_path / "ann"), "--assignment", str(homework)]
    assert main(command) == 2
    assert "no sandbox" in capsys.readouterr().err
    folder.start(tmp_path / "ann", only=[])
    assert main(command[:3]) == 2
    assert "--allow-no-sandbox" in capsys.readouterr().err
    assert not marker.exists()
    assert main([*command, "--allow-no-sandbox"]) == 0
    assert capsys.readouterr().err.startswith("Warning: There is no sandbox")
    assert marker.exists()
