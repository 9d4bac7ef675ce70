"""A student's methods are graded on their own lines, and add up to a program that runs."""

import json
import re
from contextlib import chdir
from pathlib import PurePosixPath

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd_lessons.assignments.submission import classify
from learnetcd_lessons.checks.exercise import NOT_SHOWN
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, exercise_by_id
from learnetcd_lessons.content.course import MAIN_ROUTE
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.lesson import Prose
from learnetcd_lessons.content.splice import splice
from learnetcd_lessons.content.unnumbered import PAGES
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.edited_raft import TESTS
from learnetcd_lessons.grading.grader_process import grade_in_process
from learnetcd_lessons.grading.line_numbers import with_editor_lines
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import contents
from learnetcd_lessons.jupyter.notebook_file import NotebookFile
from learnetcd_lessons.terminal import messages
from learnetcd_lessons.terminal.cell_runner import run_cell
from learnetcd_lessons.terminal.output import code_cells

pytestmark = pytest.mark.usefixtures("warm_graders")

PASSED = ExerciseResult(True, "")
FILMED = {id_: each for id_, each in my_etcd.methods().items() if not each.is_v3}
WITH_HELPERS = """\
from heapq import nlargest
from learnetcd.tiny.raft import Raft

def stored(raft: Raft):
\treturn [raft.log.last.index, *raft.match_index.values()]

def on_a_majority(self):
\treturn nlargest(self.quorum, stored(self))[-1]

def advance_commit(self):
\tif self.on_a_majority() > self.commit_index:
\t\tself.commit_index = self.on_a_majority()
\t\tself.broadcast_append()

raise SystemExit("an experiment, which is left behind")
"""


def answer(id_):
    chapter, exercise = exercise_by_id(id_)
    return chapter.attempt(exercise, "second.py")


def check(lessons_dir, id_, text=None):
    path = folder.path_of(lessons_dir, id_)
    if text is not None:
        path.write_text(text)
    return grade_in_process(exercise_by_id(id_)[1], path)


def test_the_chapters_list_every_line_of_rafts_methods():
    listing = [*MAIN_ROUTE.chapters(), chapter_by_number(14)]  # which has the membership changes
    parts = [part for chapter in listing for part in chapter.body()]
    text = "\n".join(part.text for part in parts if isinstance(part, Prose))
    shown = {line.strip() for line in text.split("\n")}
    _, _, classes = module_text("raft").partition("\nclass Log:")
    lines = re.findall(r"^ {4}(?:def| {4}).*", classes, re.M)
    assert len(lines) > 150
    assert [line for line in lines if line.strip() not in shown] == []


@pytest.mark.parametrize("id_", ["5.7", *my_etcd.methods()])
def test_a_methods_file_names_every_attribute_that_its_solution_needs(id_):
    """Otherwise the learner looks it up in `my_etcd/`, beside the answer."""
    chapter, exercise = exercise_by_id(id_)
    solution = chapter.attempt(exercise, "solution.py")
    needed = set(re.findall(r"\b(?:self\.log|self\.store|self|request)\.(\w+)", solution))
    assert needed - set(re.findall(r"\w+", folder.stub(chapter, exercise))) == set()


def test_an_exercise_is_shown_where_it_says_and_names_only_existing_tests():
    for exercise in (each for chapter in chapters() for each in chapter.exercises):
        assert {*getattr(exercise, "only_tests", ())} <= {test.name for test in TESTS}
        if (place := exercise.shown_in) not in ("", NOT_SHOWN):
            host = PAGES[place].subfolder() if place in PAGES else chapter_by_number(int(place))
            assert f"{{exercise}} {exercise.name}\n" in host.full_text()


@pytest.mark.parametrize("id_", ["5.7", *FILMED])
def test_a_stubs_film_opens_on_the_lines_of_the_students_editor(id_, lesson_folder):
    cell = folder.code_stub(*exercise_by_id(id_))
    result = with_editor_lines(check(lesson_folder, id_), folder.path_of(lesson_folder, id_), cell)
    assert not result.passed
    assert "no-op" not in result.sentence
    _, *body = result.film["beats"][result.film["number"]]["code"]["lines"]
    assert body
    for line in body:
        assert line["text"] == cell.split("\n")[line["number"] - 1]


@pytest.mark.parametrize(
    ("text", "warns"),
    [
        ("from helper import note\ndef advance_commit(self): note()", True),
        ("def advance_commit(self): import helper as h", True),
        ("import helper, trio\ndef advance_commit(self): return trio", False),
    ],
)
def test_an_import_that_only_its_chapter_can_find_gets_a_warning(text, warns, lesson_folder):
    folder.path_of(lesson_folder, "8.6").with_name("helper.py").write_text("note = print")
    assert ("it imports `helper`" in my_etcd.add(lesson_folder, "8.6", text)) == warns


def test_imports_and_helpers_go_with_a_method(lesson_folder):
    assert check(lesson_folder, "5.7", WITH_HELPERS).passed
    misspelled = check(lesson_folder, "5.7", WITH_HELPERS.replace("raft.log", "raft.lag"))
    assert "7_commit.py, line 5, in stored: AttributeError" in misspelled.sentence


@pytest.mark.parametrize("change", ["SEEN.append(1)", "SEEN[0] = 1", "SEEN += [1]"])
def test_a_change_to_a_helper_is_named_when_it_is_left_out(change, lesson_folder):
    text = f"""\
SEEN = [0]
scratch = []
scratch.append(SEEN)
for _ in range(2):
    {change}
def advance_commit(self):
    SEEN.pop(5)
"""
    assert f"leave out `{change}`. " in check(lesson_folder, "5.7", text).sentence


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("super().advance_commit()", "line 2, in advance_commit: AttributeError"),
        ("while True: pass", "line 2, in advance_commit: this loop never ends"),
        ("await self.commit", "Syntax error on line 2"),
    ],
)
def test_broken_code_is_reported_at_its_line(body, expected, lesson_folder):
    assert expected in check(lesson_folder, "5.7", f"def advance_commit(self):\n {body}").sentence


@pytest.mark.parametrize(
    "text",
    [
        "def other(self): pass",
        "def save(self): pass\ndef tick(self): self.save()",
        "MAX_ENTRIES = 1\ndef tick(self): return MAX_ENTRIES",
        "from learnetcd.tiny import raft\ndef tick(self): raft.Raft.tick(self)",
    ],
)
def test_an_answer_replaces_its_method_and_nothing_else(text):
    with pytest.raises(UserError):
        splice(module_text("raft"), "Raft", "tick", text)


def test_the_member_notebook_runs_the_students_five_methods_in_real_processes(lesson_folder):
    methods = dict(FILMED)
    del methods["12.6"]  # it comes after this notebook
    for id_, exercise in methods.items():
        trace = f"    open({str(lesson_folder / exercise.function)!r}, 'w').close()\n"
        text = re.sub(r'^    """.*\n', trace, answer(id_), flags=re.M)
        my_etcd.add(lesson_folder, id_, text)
    names = {}
    with chdir(lesson_folder):
        outputs = [run_cell(cell, names) for cell in code_cells(PAGES["member"].subfolder())]
    (finale,) = (output for output in outputs if "m2 stores" in output.text)
    assert finale.text.count("yours") == 5
    assert finale.text.endswith("m3 returns red")
    assert all((lesson_folder / each.function).exists() for each in methods.values())


def test_only_a_passing_method_enters(lesson_folder, monkeypatch):
    monkeypatch.chdir(lesson_folder)
    path = folder.path_of(lesson_folder, "6.5")
    path.write_text(answer("6.5"))
    assert main(["lesson", "check", "6.5"]) == 0
    path.write_text("def recover(self): return []")
    assert main(["lesson", "check", "6.5"]) == 1
    my_etcd.update(lesson_folder)
    assert "the line at byte" in (lesson_folder / "my_etcd/wal.py").read_text()


def test_an_update_brings_an_answer_into_the_program_and_its_notebook(lesson_folder):
    folder.path_of(lesson_folder, "6.5").write_text(answer("6.5"))
    Progress.read(lesson_folder).record("6.5", PASSED)
    my_etcd.update(lesson_folder)
    assert re.search(r"recover +yours", my_etcd.describe(lesson_folder))
    file = NotebookFile(lesson_folder, PAGES["wal"])
    file.create()
    file.update()
    cells = json.loads(file.path.read_text())["cells"]
    assert answer("6.5").strip() in ["".join(cell["source"]) for cell in cells]


@pytest.mark.parametrize(("number", "exercises"), [(3, 4), (5, 6), (6, 4), (7, 4), (8, 5), (12, 5)])
def test_a_chapter_that_was_finished_without_methods_stays_finished(
    number, exercises, lesson_folder
):
    stored = {f"{number}.{suffix}": {"done": True} for suffix in [*range(1, exercises + 1), "quiz"]}
    folder.write(lesson_folder / folder.PROGRESS_FILE, json.dumps(stored | {"edition": 2}))
    progress = Progress.read(lesson_folder)
    assert "is complete" in contents.checklist(chapter_by_number(number), progress)


def test_next_leads_through_the_build_alongs(lesson_folder):
    progress = Progress.read(lesson_folder)
    visits = []
    while (id_ := progress.next_id()) != "13.quiz":
        step = messages.next_step_text(progress)
        names = re.findall(r"lesson (server|wal|member|faults|kubectl)\b", step)
        visits += [f"{name} {id_.partition('.')[0]}" for name in names]
        progress.for_exercise(id_).skipped = True
    assert [*dict.fromkeys(visits)] == ["server 4", "wal 6", "member 8", "faults 15", "kubectl 13"]


def test_a_section_includes_its_subsections(capsys):
    assert main(["lesson", "19", "--section", "A drill", "--text"]) == 0
    out = capsys.readouterr().out
    assert "### Taking a backup" in out
    assert "Further reading" not in out


def test_a_missing_await_is_reported_at_its_line(lesson_folder):
    text = answer("8.7").replace("await ", "")
    number = text[: text.index("self.save_records")].count("\n") + 1
    assert check(lesson_folder, "8.7", text).sentence.startswith(f"7_loop.py, line {number}:")


def test_a_submitted_program_is_not_taken_for_the_labs_raft():
    assert classify(PurePosixPath("my_etcd/raft.py"), module_text("raft"), ["18.4"]) == ""
