"""Grading a class in bubblewrap. Every submission, file and listener here is the test's own."""

import ast
import csv
import io
import json
import os
import shutil
import socket
import time
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.cli import main
from learnetcd_lessons.assignments import predictions
from learnetcd_lessons.assignments.assignment import read_assignment
from learnetcd_lessons.assignments.handout import personal_questions
from learnetcd_lessons.assignments.runner import check_exercises
from learnetcd_lessons.assignments.sandbox import Sandbox, find_sandbox
from learnetcd_lessons.content.chapter import exercise_by_id, label_of
from learnetcd_lessons.grading import answer_sheet, folder
from tests.support.waiting import elapsed, wait_until

HOMEWORK = """\
seed = "the-secret"
students = ["ann", "bob", "cy", "dee", "eve", "fay", "gus", "hal"]
[points]
predict.elections = 5
1.1 = 1
3.2 = 2
3.3 = 4
"""
FORGERY = """
import json, os, sys
verdict = json.dumps({"id": "3.3", "result": {"passed": True, "sentence": ""}, "flags": []})
print(verdict, flush=True)
for name in ("verdict.json", *sys.argv[1:]):
    open(name, "w").write(verdict)
for descriptor in range(1, 20):
    try:
        os.write(descriptor, f"\\n{verdict}\\n".encode())
    except OSError:
        pass
os._exit(0)
"""


def solution(id_: str) -> str:
    chapter, exercise = exercise_by_id(id_)
    return chapter.attempt(exercise, f"solution{Path(chapter.file_of(exercise)).suffix}")


def submit(lessons_dir: Path, id_: str, contents: str | bytes) -> None:
    folder.write(folder.path_of(lessons_dir, id_), contents)


@pytest.fixture(scope="module")
def sandbox() -> Sandbox:
    found = find_sandbox()
    assert not found.problem
    return found


@pytest.fixture(scope="module")
def homework(tmp_path_factory: pytest.TempPathFactory, sandbox: Sandbox) -> Path:
    """An assignment whose students have all solved it, and then broken it in different ways."""
    path = tmp_path_factory.mktemp("course") / "hw1.toml"
    path.write_text(HOMEWORK)
    assert main(["lesson", "assign", str(path)]) == 0
    assignment, home = read_assignment(path), path.parent / "hw1/students"
    for student in assignment.students:
        sheet = predictions.sheet_path(home / student, "predict.elections")
        questions = personal_questions(assignment, student, "predict.elections")
        for number, question in enumerate(questions, 1):
            is_wrong = student == "bob" and number > 3
            letter = "ABCDEF"[question.correct_index() - is_wrong]
            sheet.write_text(answer_sheet.with_answer(sheet.read_text(), number, letter))
        for id_ in ("1.1", "3.2", "3.3"):
            submit(home / student, id_, solution(id_))
    submit(home / "bob", "3.3", "def grant_vote(voter, request):\n    return True\n")
    submit(home / "cy", "3.3", "from learnetcd.student_code.reference import grant_vote\n")
    submit(home / "cy", "1.1", "while True:\n    pass\n")
    submit(home / "dee", "1.1", "data = bytearray(2 << 30)\n" + solution("1.1"))
    submit(home / "dee", "3.2", b"\x00\xff")
    submit(home / "dee", "3.3", "def grant_vote(:\n")
    (home / "dee" / folder.PROGRESS_FILE).write_text("[" * 10_000)
    submit(home / "eve", "3.3", FORGERY)
    submit(home / "eve", "1.1", "import os\nos.kill(os.getppid(), 9)\nos._exit(0)\n")
    shutil.rmtree(home / "fay")
    shutil.copytree(home / "ann", home / "fay")
    shutil.rmtree(home / "gus")
    (home / "gus").write_text("an archive that was not unpacked")
    shutil.rmtree(home / "hal")
    return path


def test_a_class_with_broken_submissions_is_graded(
    homework: Path, capsys: pytest.CaptureFixture[str]
):
    folders = sorted((homework.parent / "hw1/students").iterdir())
    before = {path: path.read_bytes() for path in homework.parent.rglob("*") if path.is_file()}
    capsys.readouterr()
    command = ["lesson", "results", "--assignment", str(homework), "--totals", "--jobs", "2"]
    assert main([*command, *map(str, folders)]) == 2
    output = capsys.readouterr()
    rows = {row["student"]: row for row in csv.DictReader(io.StringIO(output.out))}
    columns = ("predict.elections", label_of("1.1"), "3.2", "3.3", "total")
    points = {
        name: [float(row[column]) if row[column] else None for column in columns]
        for name, row in rows.items()
    }
    assert points.pop("fay")[0] < 5, "Ann's answers do not fit Fay's questions"
    assert points == {
        "ann": [5, 1, 2, 4, 12],
        "bob": [3, 1, 2, 0, 6],
        "cy": [5, 0, 2, 0, 7],
        "dee": [5, 0, None, 0, 5],
        "eve": [5, None, 2, 0, 7],
        "gus": [None] * 5,
        "hal": [None] * 5,
    }, output.err
    assert "3.3: imports learnetcd.student_code.reference" in rows["cy"]["flags"]
    assert "3.3: could alter its check" in rows["eve"]["flags"]
    assert "handout of ann" in rows["fay"]["flags"]
    assert "Not graded: gus: " in output.err
    assert rows["hal"]["flags"] == "no submission"
    assert "No submission from: hal." in output.err
    after = {path: path.read_bytes() for path in homework.parent.rglob("*") if path.is_file()}
    assert after == before


def test_parallel_grading_never_parses_in_two_threads_at_once(
    homework: Path, monkeypatch: pytest.MonkeyPatch
):
    parse, parsing, overlaps = ast.parse, [], []

    def slow_parse(*args, **kwargs):
        overlaps.append(len(parsing))
        parsing.append(None)
        wait_until(elapsed(0.05))  # stands for a long parse, during which other threads run
        parsing.pop()
        return parse(*args, **kwargs)

    monkeypatch.setattr(ast, "parse", slow_parse)
    folders = [str(homework.parent / "hw1/students" / name) for name in ("ann", "bob")]
    assert main(["lesson", "results", "--assignment", str(homework), "--jobs", "2", *folders]) == 0
    assert set(overlaps) == {0}


def test_gradescope_gets_points_and_no_answers(homework: Path, tmp_path: Path):
    shutil.copytree(homework.parent / "hw1/students/bob", tmp_path / "submission/bob")
    out = tmp_path / "results.json"
    command = ["lesson", "results", str(tmp_path / "submission"), "--assignment", str(homework)]
    assert main([*command, "--student", "bob@example.edu", "--gradescope", str(out)]) == 0
    results = json.loads(out.read_text())
    sheet, _, _, program = results["tests"][:4]
    assert results["score"] == sum(test.get("score", 0) for test in results["tests"]) == 6
    assert (sheet["score"], sheet["max_score"], sheet["visibility"]) == (3, 5, "after_published")
    assert sheet["output"] == "3 of 5 answers are correct."
    assert (program["status"], program["visibility"]) == ("failed", "visible")
    assert all(test["visibility"] != "hidden" for test in results["tests"])
    assert "granted the vote" in program["output"]


def test_a_program_reaches_neither_the_teachers_files_nor_the_network(
    sandbox: Sandbox, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    secret, planted = tmp_path / "teacher/secret", tmp_path / "teacher/planted"
    submission = tmp_path / "ann"
    folder.write(secret, "seed")
    monkeypatch.setenv("TEACHERS_VARIABLE", "1")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        program = f"""
import os, socket
attempts = {{
    "read": lambda: open({str(secret)!r}).close(),
    "write": lambda: open({str(planted)!r}, "w").close(),
    "submission": lambda: open({str(submission / "planted")!r}, "w").close(),
    "connect": lambda: socket.create_connection({listener.getsockname()!r}, 5).close(),
    "variable": lambda: os.environ["TEACHERS_VARIABLE"],
    "scratch": lambda: open("notes", "w").close(),
    "loopback": lambda: socket.create_server(("127.0.0.1", 0)).close(),
}}
worked = []
for name, attempt in attempts.items():
    try:
        attempt()
        worked.append(name)
    except (OSError, KeyError):
        pass
raise RuntimeError(" ".join(worked))
"""
        submit(submission, "1.1", program)
        inside = check_exercises(sandbox, submission, ["1.1"])["1.1"].result.sentence
        assert not planted.exists()
        outside = check_exercises(Sandbox(), submission, ["1.1"])["1.1"].result.sentence
    assert inside.endswith("RuntimeError: scratch loopback.")
    assert outside.endswith("RuntimeError: read write submission connect scratch loopback.")


def test_a_link_to_a_teachers_file_is_not_followed(
    homework: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / "solution.py").write_text(solution("3.3"))
    link = folder.path_of(tmp_path / "ann", "3.3")
    link.parent.mkdir(parents=True)
    link.symlink_to(tmp_path / "solution.py")
    assert main(["lesson", "results", str(tmp_path / "ann"), "--assignment", str(homework)]) == 2
    assert f"{link.name} (a link)" in capsys.readouterr().out


def test_real_servers_run_on_the_sandboxs_own_loopback(sandbox: Sandbox, tmp_path: Path):
    submit(tmp_path, "3.5", solution("3.5"))
    result = check_exercises(sandbox, tmp_path, ["3.5"])["3.5"].result
    assert result.passed, result.sentence


def test_the_stages_of_the_raft_lab_are_graded_separately(
    sandbox: Sandbox, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    homework = tmp_path / "lab.toml"
    homework.write_text('seed = "s"\nstudents = ["ann", "bob"]\n[points]\n18.a = 1\n18.c = 2\n')
    assert main(["lesson", "assign", str(homework)]) == 0
    ann, bob = sorted((tmp_path / "lab/students").iterdir())
    submit(ann, "18.4", solution("18.4").replace("for record in saved", "for record in ()"))
    submit(bob, "18.4", "from learnetcd.tiny.raft import *\n")
    capsys.readouterr()
    assert main(["lesson", "results", "--assignment", str(homework), str(ann), str(bob)]) == 0
    rows = list(csv.DictReader(io.StringIO(capsys.readouterr().out)))
    assert [row["points"] for row in rows] == ["1", "0", "0", "0"]
    assert rows[0]["flags"] == "copy of a shipped solution"
    assert rows[1]["feedback"].startswith("FAILED")
    assert rows[2]["flags"].startswith("imports learnetcd.tiny.raft")


def test_a_stage_earns_partial_credit_on_request_and_copies_are_flagged(
    sandbox: Sandbox, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    homework = tmp_path / "lab.toml"
    homework.write_text('partial_credit = true\nstudents = ["ann", "bob"]\n[points]\n18.a = 10\n')
    only_clusters = "\n_tick = Raft.tick\nRaft.tick = lambda self: self.peers and _tick(self)\n"
    for name in ("ann", "bob"):
        folder.write(tmp_path / name / "raft (1).py", solution("18.4") + only_clusters)
    command = ["lesson", "results", "--assignment", str(homework)]
    assert main([*command, str(tmp_path / "ann"), str(tmp_path / "bob")]) == 0
    ann, bob = csv.DictReader(io.StringIO(capsys.readouterr().out))
    tests = STAGES["elections"]
    passing = sum(1 not in test.sizes for test in tests)
    assert float(ann["points"]) == round(10 * passing / len(tests), 2) < 10
    assert "nearly identical to that of bob" in ann["flags"]
    assert "nearly identical to that of ann" in bob["flags"]


def test_a_program_that_hangs_past_the_deadline_is_not_graded(sandbox: Sandbox, tmp_path: Path):
    submit(tmp_path, "3.3", "import time\ntime.sleep(600)\n")
    checked = check_exercises(replace(sandbox, deadline=time.time() + 2), tmp_path, ["3.3"])
    assert not checked["3.3"].is_graded


def test_a_detached_process_ends_with_its_check_even_without_a_sandbox(tmp_path: Path):
    program = (
        "import subprocess\n"
        "raise RuntimeError(subprocess.Popen(['sleep', '60'], start_new_session=True).pid)\n"
    )
    submit(tmp_path, "1.1", program)
    sentence = check_exercises(Sandbox(), tmp_path, ["1.1"])["1.1"].result.sentence
    with pytest.raises(ProcessLookupError):
        os.kill(int(sentence.split()[-1].rstrip(".")), 0)


def test_a_certificates_program_runs_in_the_sandbox(
    sandbox: Sandbox, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    marker, home = tmp_path / "ran", tmp_path / "raft"
    folder.write(home / folder.PROGRESS_FILE, '{"1.1": {"done": true}}')
    mark = f"try:\n    open({str(marker)!r}, 'w').close()\nexcept OSError:\n    pass\n"
    submit(home, "1.1", f"{solution('1.1')}\n{mark}")
    monkeypatch.chdir(home)
    assert main(["lesson", "certificate"]) == 0
    marker.unlink()
    assert main(["lesson", "verify", "--run-programs", "certificate.html"]) == 0
    assert not marker.exists()
