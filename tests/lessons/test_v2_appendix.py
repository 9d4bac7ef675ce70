"""The appendix on the v2 API can be read in each format, and its work counts for its chapters."""

import json
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.unnumbered import V2
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.terminal import menu, pages, sections

LABELS = "1.e 9.f 10.d 10.e 10.f 12.e 13.d 15.e 15.f 16.d"


def test_its_exercises_keep_their_released_labels():
    shown = [(c, part) for c, part in V2.parts() if isinstance(part, lesson.ExercisePart)]
    assert " ".join(c.label_of(c.exercise(part.exercise)) for c, part in shown) == LABELS


@pytest.mark.parametrize(
    ("words", "is_shown"),
    [
        (["v2"], True),
        (["v2", "--section", "watches"], True),
        (["11", "--section", "v2"], True),
        (["11", "--section", "Optional: watches in the v2 API"], True),
        (["11"], False),
    ],
)
def test_it_is_printed_on_request(words: list[str], is_shown: bool, capsys):
    assert main(["lesson", *words, "--text"]) == 0
    assert ("waitIndex=4" in capsys.readouterr().out) == is_shown


def test_each_section_opens_on_its_own_page():
    for heading in sections.headings(V2):
        assert menu.open_chapter(V2, heading)[1].page.title == heading


def test_an_answer_goes_to_the_sheet_of_its_chapter(tmp_path: Path):
    folder.start(tmp_path, [chapter_by_number(10)])
    before = folder.path_of(tmp_path, "10.quiz").read_text()
    quiz = next(
        page for page in pages.unnumbered_guide(V2, tmp_path).pages if "quiz" in page.title.lower()
    )
    quiz.check_answer("A")
    assert folder.path_of(tmp_path, "10.quiz").read_text() != before


def test_its_notebook_runs_from_top_to_bottom(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.chdir(tmp_path)
    cells = json.loads(notebook.appendix_text())["cells"]
    sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    assert any('lessons[10].check("apply"' in source for source in sources)
    names: dict[str, object] = {}
    for source in sources:
        if ".check(" not in source:  # some start servers, and the chapters' lint runs them all
            exec(source, names)
