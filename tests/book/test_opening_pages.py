"""The site's versions of "etcd in one hour" and "Run it yourself"."""

import pytest

from learnetcd_book.chapter_page import unnumbered_page
from learnetcd_lessons.content.endings import ETCDCTL, KUBECTL
from learnetcd_lessons.content.unnumbered import HOUR, OPENING_PAGES


@pytest.mark.parametrize("page", OPENING_PAGES, ids=lambda page: page.name)
def test_the_site_has_no_instruction_for_a_notebook(page):
    text = unnumbered_page(page)
    for words in ("Shift+Enter", "In a notebook", "lesson.terminal", "book --open"):
        assert words not in text


def test_the_hour_saves_no_answer():
    assert "data-answers" not in unnumbered_page(HOUR)


def test_each_ending_says_how_to_continue_with_the_readers_code():
    pages = {
        ETCDCTL: unnumbered_page(ETCDCTL.page, has_lab=True),
        KUBECTL: unnumbered_page(KUBECTL.page, has_lab=True),
    }
    for ending, page in pages.items():
        assert f"$ {ending.run_command}" in page
        assert page.count("own-files") == 1
