"""A suggestion's answer stays hidden until the reader asks for it, in every edition."""

import pytest

from learnetcd.errors import UserError
from learnetcd_book import chapter_page
from learnetcd_book.printed.chapter import ChapterPrinter
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.lesson import Suggestion, parse
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.terminal import messages, pages

CHAPTER = chapter_by_number(1)
SUGGESTION, _ = [part for part in CHAPTER.body() if isinstance(part, Suggestion)]
ANSWER = "The client sees the same"
OUTPUT = "was closed after 0 ms"


def assert_revealed_later(shown, hidden):
    assert "What if S1 crashes earlier" in shown
    for spoiler in (ANSWER, OUTPUT):
        assert spoiler not in shown
        assert spoiler in hidden


@pytest.mark.parametrize("body", ["", "Why?\n---\n1 + 1", "Why?\n---\n\n---\nBecause."])
def test_an_incomplete_suggestion_is_rejected(body):
    with pytest.raises(UserError, match="a question, code and an answer"):
        parse(f"```{{try}} name\n{body}\n```")


def test_a_notebook_has_a_cell_to_run_and_a_folded_answer():
    _, code, answer = notebook.part_cells(CHAPTER, SUGGESTION)
    assert code["outputs"] == []
    assert answer["source"][0].startswith("<details>")
    assert ANSWER in "".join(answer["source"])


def test_the_site_folds_the_answer():
    assert_revealed_later(*chapter_page.part_text(CHAPTER, SUGGESTION).split("<details"))


def test_the_tui_answers_on_the_next_page():
    question, answer = pages.pages(CHAPTER, pages.WorkSaver(CHAPTER, None), [SUGGESTION])
    assert_revealed_later(question.text, answer.text)


def test_plain_text_answers_at_the_end():
    assert_revealed_later(*messages.chapter_text(CHAPTER, None).split("## Answers"))


def test_the_printed_book_answers_in_its_appendix():
    printer = ChapterPrinter(CHAPTER, {})
    assert_revealed_later(printer.part(SUGGESTION), printer.answers.text())
