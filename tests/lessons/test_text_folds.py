"""In a terminal, which has neither folds nor cells, no answer comes early and no task is lost."""

import re

import pytest

from learnetcd import check_client
from learnetcd.cli import main
from learnetcd_lessons.content.unnumbered import PAGES
from learnetcd_lessons.terminal import messages, pages


@pytest.mark.parametrize(
    ("name", "question", "answer"),
    [
        ("kubectl", "what does a yes promise?", "so a peer saves no vote"),
        ("kubectl", "finds that out?", "It is `txn`"),
        ("kubectl", "finds that out?", "cannot create Deployment web"),
        ("server", "your turn", "The increment becomes an ordinary put"),
        ("faults", "take to lose a write?", "It needs no fault at all"),
    ],
)
def test_an_answer_is_at_the_end(name, question, answer):
    text, answers = " ".join(messages.chapter_text(PAGES[name], None).split()).split("## Answers")
    assert question in text
    assert answer not in text
    assert answer in answers


def test_the_tui_has_an_answer_on_the_page_after_its_question():
    folder = PAGES["server"].subfolder()
    shown = [
        page.text for page in pages.pages(folder, pages.WorkSaver(folder, None), folder.body())
    ]
    (number,) = (n for n, text in enumerate(shown) if "The increment becomes" in text)
    assert "How would you change `apply`" in shown[number - 1]


def test_the_lock_of_chapter_15_has_a_file_that_stays_the_learners(
    lesson_folder, monkeypatch, capsys
):
    monkeypatch.chdir(lesson_folder)
    assert main(["lesson", "15", "--text"]) == 0
    path = lesson_folder / re.search(r"check client (\S+\.py)", capsys.readouterr().out)[1]
    assert str(check_client(path)).startswith("BROKEN: each program")
    path.write_text("# mine")
    assert main(["lesson", "15", "--text"]) == 0
    assert path.read_text() == "# mine"
