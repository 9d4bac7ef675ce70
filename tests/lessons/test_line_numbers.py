"""An error names the line that the reader sees, in a notebook's cell and in the site's editor."""

import re
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

from learnetcd_book import exercises_in_page
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.line_numbers import with_editor_lines
from learnetcd_lessons.jupyter.cells import Lesson

pytestmark = pytest.mark.usefixtures("warm_graders")

UNSOLVED = "    raise NotImplementedError"
MISTAKES = {
    "exception": ("    return 1 / 0", [0]),
    "syntax": ("    return 1 +", [0]),
    "second line in a syntax error": ("    if True:\n    pass", [1, 0]),
    "while loading": ("    pass\n1 / 0", [1]),
}
"""What replaces the stub's body, and the lines of it that the result must name."""


def stub_of(id_: str) -> tuple[str, re.Match[str]]:
    stub = folder.strip_task_comment(folder.stub(*exercise_by_id(id_))).lstrip("\n")
    return stub, re.search(rf"^{UNSOLVED}.*", stub, re.MULTILINE)


def line_at(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def named_lines(sentence: str) -> list[int]:
    assert ".py" not in sentence.partition("Watch it:")[0]
    return [int(number) for number in re.findall(r"(?i)line (\d+)", sentence)]


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(exercises_in_page, "LESSONS_FOLDER", tmp_path / "site")
    monkeypatch.setattr(sys, "platform", "emscripten")  # a browser checks code in its one process
    return exercises_in_page.handle_request


@pytest.mark.parametrize("mistake", MISTAKES)
@pytest.mark.parametrize("id_", ["1.1", "3.3"])  # a plain function, and a part of a member
def test_the_site_counts_from_the_top_of_its_editor(site, id_: str, mistake: str):
    (stub, body), (code, offsets) = stub_of(id_), MISTAKES[mistake]
    text = "\n\n" + stub[: body.start()] + code + stub[body.end() :]
    said = site({"exercise": id_, "text": text})["said"]
    assert named_lines(said) == [line_at(stub, body.start()) + 2 + offset for offset in offsets]
    assert site({"exercise": id_})["text"] == text


@pytest.mark.parametrize("id_", ["1.1", "3.3"])
def test_a_notebook_counts_from_the_top_of_the_cell_as_it_was_typed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, id_: str
):
    (chapter, exercise), (stub, body) = exercise_by_id(id_), stub_of(id_)
    shell = SimpleNamespace(history_manager=SimpleNamespace(input_hist_raw=[f"\n{stub}"]))
    shell.events = SimpleNamespace(register=lambda *_: None)
    monkeypatch.setitem(sys.modules, "IPython", SimpleNamespace(get_ipython=lambda: shell))
    folder.start(tmp_path, only=[])
    result, _ = Lesson(chapter.number, tmp_path).check_cell(exercise, stub, stub)
    assert named_lines(result.sentence) == [line_at(stub, body.start()) + 1]


@pytest.mark.parametrize(
    ("sentence", "expected"),
    [
        ("Line 1: E.", "Line 1 of a.py: E."),  # from another cell
        ("Line 3: E.", "Line 2: E."),
        ("Line 3: JSONDecodeError: line 3 column 1.", "Line 2: JSONDecodeError: line 3 column 1."),
        ("f, line 3 of b.py: E.", "f, line 3 of b.py: E."),
    ],
)
def test_only_the_lines_of_the_editor_are_converted(tmp_path: Path, sentence: str, expected: str):
    cell, path = "def f():\n    return g()\n", tmp_path / "a.py"
    path.write_text(f"def g(): return 1 / 0\n{cell}")
    assert with_editor_lines(ExerciseResult(False, sentence), path, cell).sentence == expected


def test_an_exception_comes_with_the_input_as_it_was_before_the_call(site):
    text = "def compact_index(generations, revision):\n    generations.clear()\n    {}['z']\n"
    said = site({"exercise": "23.2", "text": text})["said"]
    assert "Line 3: KeyError" in said
    assert "compact_index([[2]], 2)" in said
