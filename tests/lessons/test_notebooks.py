"""The notebooks are what the chapters say, and run from top to bottom."""

import json
import linecache
import os
import re
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.extras import how_to_add
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.judging import judge
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import lab, notebook
from learnetcd_lessons.jupyter.cells import Lesson
from tests.places import ROOT

NOTEBOOKS = ROOT / "notebooks"
EVERY_CHAPTER = pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)


@EVERY_CHAPTER
def test_the_notebook_in_the_repository_is_the_one_that_the_chapter_makes(chapter: Chapter):
    """Letter for letter, also what its cells show. LEARNETCD_UPDATE_NOTEBOOKS=1 writes it anew."""
    path, text = NOTEBOOKS / notebook.file_name(chapter), notebook.text_of(chapter)
    if os.environ.get("LEARNETCD_UPDATE_NOTEBOOKS"):
        for earlier in NOTEBOOKS.glob(f"{chapter.number:02}_*.ipynb"):
            earlier.unlink()
        path.write_text(text, encoding="utf-8")
    is_equal = path.read_text(encoding="utf-8") == text
    assert is_equal, "LEARNETCD_UPDATE_NOTEBOOKS=1 make tests ARGS=tests/lessons/test_notebooks.py"


def run(chapter: Chapter) -> list[object]:
    """Run all cells in this process, and give what each would show."""
    names: dict[str, object] = {}
    shown = []
    text = notebook.text_of(chapter)
    for number, cell in enumerate(json.loads(text)["cells"]):
        if cell["cell_type"] != "code":
            continue
        code, name = "".join(cell["source"]), f"<cell {chapter.number}.{number}>"
        linecache.cache[name] = (len(code), None, code.splitlines(keepends=True), name)
        *_, last = code.rstrip().split("\n")
        if last.startswith(("lesson.", "c")) and "=" not in last.split("(")[0]:
            code = code.rstrip().removesuffix(last) + f"_ = {last}"
        names["_"] = None
        exec(compile(code, name, "exec"), names)
        shown.append(names["_"])
    return shown


@EVERY_CHAPTER
def test_every_cell_runs_from_top_to_bottom(
    chapter: Chapter, begun: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(folder.home(begun, chapter))
    shown = [one for one in run(chapter) if one is not None]
    assert len(shown) > 5
    done = [id_ for id_, one in Progress.read(begun).by_id.items() if one.done]
    assert done == [], "who only runs the cells has solved nothing"


# --- what is typed in them ------------------------------------------------------------------------


@pytest.fixture
def lesson(begun: Path, monkeypatch: pytest.MonkeyPatch) -> Lesson:
    monkeypatch.chdir(folder.home(begun, chapter_by_number(3)))
    return Lesson(3)


def test_an_answer_in_a_notebook_is_on_the_sheet_of_the_runner(lesson: Lesson):
    asked = repr(lesson.predict("next_leader", 1))
    assert "the leader of term" not in asked
    widget = lesson.predict("next_leader")
    widget._handle_custom_msg({"number": 2}, [])
    assert (widget.question["number"], widget.question["right"]) == (2, 3)
    widget._handle_custom_msg({"number": 2, "letter": "D"}, [])
    said = lesson.predict("next_leader", 1, "b")
    assert said.text.startswith("Correct")
    assert "S2→S1" in repr(said)
    assert lesson.here is not None
    assert judge(lesson.here, "3.1").score.startswith("2 of ")


def test_a_wrong_answer_of_a_quiz_shows_the_run_that_refutes_it(lesson: Lesson):
    _, *buttons, _ = lesson.quiz("split").children
    replies = [lesson.quiz("split", one.description[0]) for one in buttons]
    said = next(one for one in replies if "A split vote is a split brain." in one.text)
    assert said.run.view().length > said.run.view().step


def test_a_function_of_a_cell_is_checked_and_becomes_the_file_of_the_exercise(lesson: Lesson):
    code = lesson.chapter.text("grant_vote/solution.py")
    names: dict[str, object] = {}
    linecache.cache["<mine>"] = (len(code), None, code.splitlines(keepends=True), "<mine>")
    exec(compile(code, "<mine>", "exec"), names)
    assert repr(lesson.check("grant_vote", names["grant_vote"])).startswith("Done")
    assert lesson.here is not None
    assert judge(lesson.here, "3.3").passed


def test_a_cluster_in_which_it_happened_is_judged_and_kept(lesson: Lesson):
    from learnetcd.session.session import Session

    session = Session.open()
    for member in (1, 2, 3):
        session.time_out(member)
    assert repr(lesson.check("split_vote", session)).startswith("Done")
    assert lesson.here is not None
    assert judge(lesson.here, "3.2").passed


def test_commands_for_real_servers_are_checked_from_a_cell(lesson: Lesson):
    assert repr(lesson.check("three_members", "no-such-program")).startswith("Not yet")
    assert lesson.here is not None
    path = folder.path_of(
        lesson.here, lesson.chapter.id_of(lesson.chapter.exercise("three_members"))
    )
    assert path.read_text() == "no-such-program"


def test_the_whole_member_is_assembled_and_checked_from_a_cell(lesson: Lesson):
    assert lesson.here is not None
    assert "3.3" in repr(Lesson(17).check("first_life"))
    folder.path_of(lesson.here, "3.3").write_text(lesson.chapter.text("grant_vote/solution.py"))
    assert repr(Lesson(17).check("first_life")).startswith("Done")


def test_the_cluster_of_another_exercise_is_not_judged(lesson: Lesson):
    said = lesson.check("split_vote", lesson.open("two_leaders"))
    assert "This cluster belongs to 'two_leaders'" in repr(said)


def test_our_code_is_folded_until_its_exercise_is_solved_in_this_notebook(lesson: Lesson):
    symbol = "learnetcd.core.raft.rules:GRANT_VOTE"
    assert "Solve exercise 3.3 to see" in repr(lesson.source(symbol))
    lesson.solved.add("grant_vote")
    assert repr(lesson.source(symbol)).startswith("GRANT_VOTE: Rule")


@pytest.mark.parametrize(
    ("call", "said"),
    [
        (lambda lesson: lesson.check("split_vote"), "Pass the cluster"),
        (lambda lesson: lesson.check("grant_vote"), "Pass your function"),
        (lambda lesson: lesson.quiz("split", "X"), "Type one letter, A to C."),
        (lambda lesson: lesson.predict("next_leader", 1, "X"), "Type one letter, A to D."),
        (lambda lesson: lesson.hint("split_vote"), "Hint 1 of 3"),
    ],
)
def test_what_is_missing_is_said(lesson: Lesson, call, said: str):
    assert said in repr(call(lesson))


def test_a_form_answers_each_change_of_a_file(lesson: Lesson):
    form = Lesson(13).form("hosts")
    examples, texts, said = form.children
    assert "etcd-0-14 form a cluster." in said.value
    examples.value = "etcd-0-14 has a different token"
    assert "its --initial-cluster-token must differ" in said.value
    texts.children[2].value = texts.children[2].value.replace("token-2", "token")
    assert "etcd-0-14 form a cluster." in said.value
    texts.children[0].value = texts.children[1].value = ""
    assert "No cluster" in said.value


# --- the lab --------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("command", "extra", "module"), [("lab", "lab", "jupyterlab"), ("book", "book", "myst_nb")]
)
def test_a_command_without_its_extra_says_what_to_type(
    command: str,
    extra: str,
    module: str,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
):
    monkeypatch.setattr(lab, "find_spec", lambda name: None if name == module else object())
    assert main([command]) == 2
    assert f"are missing: {module}." in capsys.readouterr().err
    assert main([command]) == 2
    assert f"run: {how_to_add(extra)}\n" in capsys.readouterr().err


def test_the_lab_becomes_jupyterlab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    begun: list[list[str]] = []
    monkeypatch.setattr(lab.os, "fork", lambda: 4712)
    monkeypatch.setattr(lab.os, "execve", lambda _, words, __: begun.append(words))
    main(["lab", str(tmp_path), "--no-browser", "--port", "8931"])
    assert [path.name for path in tmp_path.glob("*/*.ipynb")] == [notebook.file_name(chapters()[0])]
    assert begun[0][1:4] == ["-m", "jupyterlab", f"--ServerApp.root_dir={tmp_path}"]
    assert begun[0][-2:] == ["--no-browser", "--port=8931"]


def test_a_cell_of_jupyterlab_gets_the_notebooks_and_no_second_server(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.setenv("JPY_SESSION_NAME", "Untitled.ipynb")
    monkeypatch.setattr(lab.os, "execve", lambda *_: pytest.fail("it starts a server"))
    monkeypatch.setattr(lab, "prepared", lambda _: tmp_path)
    assert main(["lab"]) == 0
    assert f"The notebooks are in {tmp_path}." in capsys.readouterr().out


def test_the_lab_lies_in_the_folder_of_the_lessons_and_keeps_what_is_there(tmp_path: Path):
    here = lab.prepared(str(tmp_path / "raft"))
    notebooks = sorted(path.parent.name for path in here.glob("*/*.ipynb"))
    assert notebooks == sorted(chapter.slug for chapter in chapters())
    for path in here.glob("*/*.ipynb"):
        for target in re.findall(r"\]\(([^)]+\.ipynb)\)", path.read_text()):
            assert (path.parent / target).is_file()
    mine = here / notebooks[0] / notebook.file_name(chapters()[0])
    assert notebook.file_name(chapters()[1]) in mine.read_text()
    mine.write_text("mine")
    lab.prepared(str(here))
    assert mine.read_text() == "mine"
