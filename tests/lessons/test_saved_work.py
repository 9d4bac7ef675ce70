"""A learner's work is never lost or silently unsaved: notebook, editor, terminal and site."""

import base64
import errno
import io
import json
import random
import shutil
import sys
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from learnetcd.cli import main
from learnetcd.stepping.session.session import Session
from learnetcd_book import exercises_in_page, in_page
from learnetcd_lessons.belief_test.answers import DONT_KNOW, Answers
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.unnumbered import FULL, RUN
from learnetcd_lessons.grading import answer_sheet, folder, grader, my_etcd, sheet_grader
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import cell_source, checker, lab, notebook, notebook_file
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.notebook_file import NotebookFile

pytestmark = pytest.mark.usefixtures("warm_graders")

CHAPTER, EXERCISE = exercise_by_id("3.3")
SOLUTION = CHAPTER.text("grant_vote/solution.py")
WRONG = "def grant_vote(voter, request):\n    return True\n"
CHECK = 'lesson.check("grant_vote", grant_vote)'

RunCell = Callable[[str], object]


@pytest.fixture
def current_folder(lesson_folder: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(folder.chapter_dir(lesson_folder, CHAPTER))
    monkeypatch.setattr(exercises_in_page, "LESSONS_FOLDER", lesson_folder)
    return lesson_folder


@pytest.fixture
def run_cell(current_folder: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[RunCell]:
    """Runs a cell in a real IPython shell, and returns its value."""
    monkeypatch.setenv("IPYTHONDIR", str(current_folder.parent / "ipython"))
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # IPython replaces it
    monkeypatch.setattr(sys, "path", [*sys.path])
    shell = InteractiveShell(config=Config(HistoryManager={"enabled": False}))
    shell.user_ns["lesson"] = Lesson(3)

    def run(cell: str) -> object:
        shell.user_ns.pop("result", None)
        shell.run_cell(cell.replace(CHECK, f"result = {CHECK}"), store_history=True).raise_error()
        return shell.user_ns.get("result")

    yield run
    shell.cleanup()


def request(**fields: object) -> dict[str, str]:
    reply: dict[str, str] = json.loads(in_page.reply(json.dumps(fields)))
    return reply


def zipped(files: dict[str, str]) -> str:
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as archive:
        for name, text in ({folder.PROGRESS_FILE: folder.NO_PROGRESS} | files).items():
            archive.writestr(f"raft/{name}", text)
    return base64.b64encode(out.getvalue()).decode()


def test_running_the_notebook_again_keeps_a_solution_from_the_editor(
    current_folder: Path, run_cell: RunCell
):
    path = folder.path_of(current_folder, "3.3")
    assert repr(run_cell(f"{WRONG}{CHECK}")).startswith("Not yet")
    path.write_text(SOLUTION)
    result = repr(run_cell(f"{WRONG}{CHECK}"))
    assert result.startswith("Done")
    assert "the result of 3_grant_vote.py, which you have edited" in result
    assert "copy it from the file" in result
    assert path.read_text() == SOLUTION

    result = run_cell(f"# edited\n{WRONG}{CHECK}")
    assert result.text.startswith("Not yet")
    assert "stays in 3_grant_vote.py" in result.text.partition("\nWatch it:")[0]
    assert result.run
    assert path.read_text() == SOLUTION

    assert "3_grant_vote.py.before" in run_cell(f"# edited\n{SOLUTION}{CHECK}").text
    assert path.with_name("3_grant_vote.py.before").read_text() == SOLUTION


def test_a_notebook_that_was_saved_too_early_loses_no_unfinished_work(current_folder: Path):
    later = f"# almost\n{WRONG}"
    Lesson(3).check_cell(EXERCISE, later, later)
    Lesson(3).check_cell(EXERCISE, WRONG, WRONG)
    assert Path("3_grant_vote.py.before").read_text() == later


def test_an_update_keeps_the_old_notebook_and_brings_the_solutions(
    current_folder: Path, run_cell: RunCell, monkeypatch: pytest.MonkeyPatch, capsys
):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(current_folder.parent / "jupyter"))
    file = NotebookFile(current_folder, CHAPTER)
    old = notebook.serialize_notebook([notebook.markdown_cell("My notes")])
    file.path.write_text(old)
    presenting = NotebookFile(current_folder, FULL)
    presenting.path.write_text(old)
    solved = f"{folder.heading(CHAPTER, EXERCISE)}\n\n{SOLUTION}"
    Path("3_grant_vote.py").write_text(solved)
    commands = CHAPTER.id_of(CHAPTER.exercise("three_members"))
    folder.path_of(current_folder, commands).write_text("learnetcd serve --name mine\n")
    lab.handle_outdated(current_folder, update=False)
    assert "--update" in capsys.readouterr().out
    assert file.path.read_text() == old

    lab.handle_outdated(current_folder, update=True)
    assert file.path.with_suffix(".before.ipynb").read_text() == old
    sources = ["".join(cell["source"]) for cell in json.loads(file.path.read_text())["cells"]]
    assert "three_members = r'''\nlearnetcd serve --name mine\n'''" in sources
    sources = ["".join(cell["source"]) for cell in json.loads(presenting.path.read_text())["cells"]]
    run_cell("lesson = type(lesson)(17)")
    cell = sources[sources.index(CHECK) - 1]
    assert cell == SOLUTION.strip()
    run_cell(cell)
    assert run_cell(CHECK).text.startswith("Done")
    assert Path("3_grant_vote.py").read_text() == solved

    file.path.write_text(file.path.read_text().replace("--name mine", "--name edited"))
    assert not file.is_outdated()


@pytest.mark.parametrize("has_checksum", [True, False])
@pytest.mark.parametrize(
    ("change", "is_mentioned"),
    [
        ({}, False),
        ({"execution_count": 1, "outputs": [{"output_type": "stream", "text": "mine"}]}, False),
        ({"source": ["My note"]}, True),
        ({"metadata": {"tags": ["ask"]}}, True),
        ({"attachments": {"a.png": {"image/png": "AAAA"}}}, True),
    ],
)
def test_an_update_keeps_whatever_the_learner_added_but_mentions_only_edits(
    change, is_mentioned, has_checksum, current_folder: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(current_folder.parent / "jupyter"))
    file = NotebookFile(current_folder, RUN)
    file.create()
    contents = json.loads(file.path.read_text())
    if not has_checksum:  # as up to 0.15.0
        del contents["metadata"][notebook_file.CELLS_KEY]
        del contents["metadata"][notebook_file.CONTENTS_KEY]
    contents["cells"][1] |= change
    file.path.write_text(json.dumps(contents))
    assert (file.update() is not None) == (is_mentioned or not has_checksum)
    copies = [json.loads(copy.read_text()) for copy in current_folder.glob("*/*.before*")]
    assert copies == ([contents] if change or not has_checksum else [])


@pytest.mark.parametrize("seed", range(8))
def test_no_order_of_actions_loses_work(
    seed: int,
    current_folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
):
    """A version may vanish only if the tool that wrote it replaces it, and it has not passed."""

    def grade(_chapter: object, _exercise: object, path: Path) -> ExerciseResult:
        return ExerciseResult("passes" in path.read_text(), "Graded.")  # a real check takes seconds

    for module in (grader, checker):
        monkeypatch.setattr(module, "grade_exercise", grade)
    choices, path = random.Random(seed), folder.path_of(current_folder, "3.3")
    cell = folder.strip_task_comment(folder.stub(CHAPTER, EXERCISE))
    bases = dict.fromkeys(("first tab", "second tab"), request(exercise="3.3")["text"])
    versions: dict[str, str] = {}  # each version that must still exist, and its author
    actions = ["cell", "rerun", "editor", "reset", "start", "check", "site reset", "import", *bases]
    lesson = Lesson(3)
    for step in range(40):
        action = choices.choice(actions)
        text = f"# version {step} {choices.choice(['passes', 'fails'])}\n"
        current = next((version for version in versions if version in path.read_text()), "")
        author = "cell" if action == "rerun" else action
        is_own_edit = versions.get(current) == author != "import"
        is_seen = action == "editor" or (action in bases and bases[action] == current)
        if is_seen or (is_own_edit and action == "cell" and "fails" in current):
            versions.pop(current, None)
        copies, report = {*path.parent.glob("*.before*")}, ""
        before = path.read_text()
        match action:
            case "cell" | "rerun":
                cell = text if action == "cell" else cell
                lesson = choices.choice([lesson, Lesson(3)])
                report = lesson.check_cell(EXERCISE, cell, cell)[1]
            case "editor":
                path.write_text(text)
            case "reset" | "check" | "start":
                main(["lesson", action, str(current_folder) if action == "start" else "3.3"])
                report = capsys.readouterr().out
            case "site reset":
                report = request(exercise="3.3", wants="reset")["said"]
            case "import":
                report = request(folder=zipped({str(path.relative_to(current_folder)): text}))[
                    "said"
                ]
            case tab:
                reply = request(exercise="3.3", draft=text, base=bases[tab])
                bases[tab], report = reply["text"], reply["said"]
        if action in ("cell", "rerun") and "passes" in before and "passes" not in cell:
            assert path.read_text() == before, (step, action)
        elif action == "import" and Progress.read(current_folder).for_exercise("3.3").done:
            versions[text] = action  # the imported folder has not solved it, so this may be a copy
        elif action in ("cell", "editor", "import", *bases):
            versions[text] = action
            assert text in path.read_text(), (step, action)
        stored = "".join(file.read_text() for file in path.parent.glob(f"{path.name}*"))
        assert [version for version in versions if version not in stored] == [], (step, action)
        for copy in {*path.parent.glob("*.before*")} - copies:
            assert copy.name in report, (step, action)


def test_a_solution_may_use_other_cells_and_magics(current_folder: Path, run_cell: RunCell):
    run_cell("import operator as op\nfrom functools import cache\nVERDICTS = {True: True}")
    run_cell("VERDICTS[False] = False\nunrelated = 1 / 1\n%pwd")
    run_cell(SOLUTION.replace("def grant_vote", "def decide"))
    run_cell("class Box:\n    value = 0\n@cache\ndef truth(x):\n    return VERDICTS[op.truth(x)]")
    cell = "where = %pwd\nprint(where)\n"
    cell += (
        "def grant_vote(voter, request):\n    return truth(Box.value or decide(voter, request))\n"
    )
    assert repr(run_cell(cell + CHECK)).startswith("Done")
    assert "unrelated" not in folder.path_of(current_folder, "3.3").read_text()


def test_a_variable_that_cannot_be_copied_is_named():
    text, remark = cell_source.make_standalone("def f():\n    return thing\n", {"thing": object()})
    assert text == "def f():\n    return thing\n"
    assert "Define thing in the same cell" in remark


def test_a_kernel_in_the_parent_folder_finds_the_lessons_or_warns(
    current_folder: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(current_folder.parent)
    assert Lesson(3).lessons_dir == current_folder
    other = shutil.copytree(current_folder, current_folder.with_name("other"))
    lesson, session = Lesson(3), Session.open()
    for member in (1, 2, 3):
        session.time_out(member)
    replies = [lesson.quiz("split", letter).text for letter in "ABC"]
    replies += [
        lesson.predict("next_leader", 1, "B").text,
        lesson.check("split_vote", session).text,
    ]
    replies += [lesson.check_cell(EXERCISE, SOLUTION, SOLUTION)[1]]
    for reply in replies:
        assert "Not saved" in reply
        assert 'Lesson(3, folder="raft"' in reply
    assert Lesson(3, folder="other").lessons_dir == other
    notebook = str(folder.chapter_dir(current_folder, CHAPTER) / "03.ipynb")
    monkeypatch.setattr(sys.modules["__main__"], "__vsc_ipynb_file__", notebook, raising=False)
    assert Lesson(3).lessons_dir == current_folder


def test_a_full_disk_is_reported_and_truncates_nothing(
    current_folder: Path, monkeypatch: pytest.MonkeyPatch
):
    def fail(path: Path, _data: bytes) -> None:
        path.write_text("")
        raise OSError(errno.ENOSPC, "No space left on device")

    before = {path: path.read_bytes() for path in Path().glob("*.*")}
    monkeypatch.setattr(Path, "write_bytes", fail)
    verdict, warning = Lesson(3).check_cell(EXERCISE, SOLUTION, SOLUTION)
    assert verdict.passed
    for reply in (warning, Lesson(3).quiz("split", "A").text):
        assert "Not saved: cannot write to your lessons folder (No space left" in reply
    assert {path: path.read_bytes() for path in Path().glob("*.*")} == before


def test_an_answer_creates_a_missing_sheet_and_keeps_comments(current_folder: Path):
    path = folder.path_of(current_folder, "3.1")
    path.unlink()
    Lesson(3).predict("next_leader", 1, "A")
    path.write_text(path.read_text().replace("answer 1: A", "answer 1: A # a guess"))
    Lesson(3).predict("next_leader", 1, "B")
    assert "answer 1: B  # a guess\n" in path.read_text()


def test_exploring_other_options_keeps_a_correct_answer(current_folder: Path):
    for letter in "ABC":
        Lesson(3).predict("next_leader", 1, letter)
        request(answers=[["3.quiz", 1, letter]])
    request(answers=[["3.quiz", 1, "AB"]])
    for id_ in ("3.1", "3.quiz"):
        assert grader.grade(current_folder, id_).score.startswith("1 of ")


def test_a_solved_run_is_saved_again_if_its_recording_is_gone(current_folder: Path):
    session, recording = (
        Session.open(),
        folder.path_of(current_folder, "3.2").with_suffix(".recording"),
    )
    for member in (1, 2, 3):
        session.time_out(member)
    Lesson(3).check("split_vote", session)
    recording.unlink()
    Lesson(3).check("split_vote", session)
    assert grader.grade(current_folder, "3.2").passed


def test_two_open_tools_keep_each_others_results(current_folder: Path):
    stale, tests = (
        Progress.read(current_folder),
        [Answers.read(current_folder), Answers.read(current_folder)],
    )
    Progress.read(current_folder).record("3.2", ExerciseResult(True, ""))
    stale.next_hint("3.3", ["A hint."])
    assert Progress.read(current_folder).for_exercise("3.2").done
    for number, answers in enumerate(tests, 1):
        answers.record("before", number, DONT_KNOW)
    assert len(Answers.read(current_folder).by_form["before"]) == 2


def test_an_import_keeps_work_that_the_imported_folder_lacks(current_folder: Path):
    path = folder.path_of(current_folder, "3.3")
    untouched = {str(path.relative_to(current_folder)): path.read_text()}
    path.write_text(SOLUTION)
    Progress.read(current_folder).record("3.3", ExerciseResult(True, ""))
    assert "corrupt" in request(folder=zipped({folder.PROGRESS_FILE: "["}))["error"]
    request(folder=zipped(untouched | {folder.PROGRESS_FILE: '{"3.2": {"done": true}, "3.3": {}}'}))
    assert path.read_text() == SOLUTION
    assert Progress.read(current_folder).for_exercise("3.2").done
    assert Progress.read(current_folder).for_exercise("3.3").done


def test_a_sheet_from_before_a_new_round_still_counts(current_folder: Path):
    exercise, path = exercise_by_id("3.1")[1], folder.path_of(current_folder, "3.1")
    for number, round_ in enumerate(exercise.rounds, 1):
        right = answer_sheet.correct_option_index(round_, answer_sheet.run_to_end(round_)[0].world)
        path.write_text(answer_sheet.with_answer(path.read_text(), number, "ABCDEF"[right]))
    count = len(exercise.rounds)
    longer = replace(exercise, rounds=(*exercise.rounds, exercise.rounds[0]))
    chapter = replace(CHAPTER, exercises=(longer, *CHAPTER.exercises[1:]))
    verdict = grader.grade_exercise(chapter, longer, path)
    assert (verdict.passed, verdict.score) == (True, f"{count} of {count}")
    assert f"Question {count + 1} is new, and still open" in verdict.sentence
    assert exercise.rounds[0].options[0].text in verdict.sentence

    path.write_text(path.read_text().partition("question 2:")[0])
    assert "'answer 2:' is missing" in grader.grade(current_folder, "3.1").sentence, (
        "a deleted question"
    )


def test_a_sheet_from_before_a_new_quiz_still_counts(current_folder: Path):
    Lesson(3).quiz("split", "A")
    path, quizzes = folder.path_of(current_folder, "3.quiz"), chapter_by_number(3).quizzes
    longer = replace(CHAPTER, quizzes=(*quizzes, replace(quizzes[0], name="added")))
    verdict = sheet_grader.grade_quizzes(longer, path)
    assert verdict.score == grader.grade(current_folder, "3.quiz").score
    assert f"Question {len(quizzes) + 1} is new, and still open" in verdict.sentence


def test_marimo_gets_a_quiz_as_text(current_folder: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setitem(sys.modules, "marimo", SimpleNamespace(running_in_notebook=lambda: True))
    text = Lesson(3).quiz("split").text
    assert CHAPTER.quiz("split").question in text
    assert 'lesson.quiz("split", "A")' in text


def test_a_method_may_be_written_as_the_tutorials_do(run_cell, current_folder):
    chapter, exercise = exercise_by_id("6.5")
    method = chapter.attempt(exercise, "solution.py").replace("self.replace(", "self.rewrite(")
    run_cell("class Wal: pass\ndef method_of(cls): return lambda f: setattr(cls, f.__name__, f)")
    run_cell("Record = object\n@method_of(Wal)\ndef rewrite(self, data): self.replace(data)")
    run_cell(f"# one\fline of\u2028my text\n@method_of(Wal)\n{method}")
    assert run_cell('result = type(lesson)(6).check("recover", recover)').text.startswith("Done")
    assert my_etcd.statuses(current_folder / "my_etcd")["6.5"] == "answered"
