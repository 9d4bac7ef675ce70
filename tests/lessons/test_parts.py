"""The course's five parts, in the contents and at the end of each."""

import json
import re
from itertools import pairwise

import pytest

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_book import indexes
from learnetcd_lessons.content import course
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.offers import offer_after
from learnetcd_lessons.content.unnumbered import FINALE, PAGES
from learnetcd_lessons.jupyter import contents, layout, notebook
from learnetcd_lessons.terminal import menu, messages, overview

OFFERS = {
    "15a": [13, 17, 22],
    "16": [19, 17, 22],
    "18": [19, 22, 13],
    "21": [22, 17],
    "24": [13, 17, 19],
}
LISTS = {
    "terminal": lambda: overview.format_contents(None),
    "menu": lambda: "\n".join(f"{lesson.part}: {lesson.title}" for lesson in menu.lessons()),
    "notebook": lambda: contents.course_contents(None),
    "site": indexes.chapter_list,
}


@pytest.mark.parametrize("form", LISTS)
def test_each_list_has_the_chapters_in_order_below_their_parts(form):
    titles = [each.title for route in course.ROUTES for each in (route, *route.chapters())]
    assert re.search(".*?".join(map(re.escape, titles)), LISTS[form](), re.S)


def test_the_sidebar_has_each_part_with_its_pages_in_order():
    text = indexes.parts_menu()
    assert re.findall(":caption: (.*)", text) == [route.heading for route in course.ROUTES]
    slugs = re.findall(r"^(?:Build it: .* <)?(\d\w+)>?$", text, re.M)
    tutorials = [page for page in PAGES.values() if page.after]
    assert text.count("Build it") == len(tutorials)
    assert slugs == [page.slug for route in course.ROUTES for page in route.pages()]
    assert sorted(slugs) == sorted(page.slug for page in (*chapters(), *tutorials))


def test_a_new_chapter_is_listed_before_it_has_a_part(monkeypatch):
    monkeypatch.setattr(course, "ROUTES", course.ROUTES[:-1])
    assert re.search("Other chapters.*24  Who waits", overview.format_contents(None), re.S)


def test_only_the_last_page_of_a_part_makes_an_offer():
    offering = [page.slug for page in (*PAGES.values(), *chapters()) if offer_after(page)]
    assert [slug.partition("_")[0] for slug in offering] == [*OFFERS]


@pytest.mark.parametrize("label", OFFERS)
def test_the_terminal_and_the_notebook_offer_the_same_parts(label):
    page = FINALE if label == "15a" else chapter_by_number(int(label))
    _, _, text = messages.chapter_text(page, None).partition("## After this part")
    assert [*map(int, re.findall(r"learnetcd\s+lesson\s+(\d+)", text))] == OFFERS[label]
    links = re.findall(r"\]\((\w+)\.ipynb\)", json.dumps(notebook.next_step_cells(page)))
    assert links == [chapter_by_number(number).slug for number in OFFERS[label]]


def test_next_leads_along_the_main_path_to_kubectl():
    pages = course.MAIN_ROUTE.pages()
    labels = [page.slug.partition("_")[0] for page in pages]
    assert " ".join(labels) == "01 02 03 03a 04 05 06 06a 07 08 08a 09 10 11 12 12a 15 15a"
    for page, following in pairwise(pages):
        assert f"({following.slug}.ipynb)" in json.dumps(notebook.next_step_cells(page))
    assert chapter_by_number(14).next_chapter.number == 16


def test_a_learners_notebook_stays_in_the_folder_of_its_former_number(tmp_path):
    page = PAGES["server"]
    assert layout.notebook_path(tmp_path, page).name == "03a_a_server_and_a_store.ipynb"
    old = tmp_path / "02a_a_server_and_a_store/02a_a_server_and_a_store.ipynb"
    old.parent.mkdir()
    old.touch()
    assert layout.notebook_path(tmp_path, page) == old


def test_the_overview_fits_a_small_terminal():
    assert max(map(len, overview.format_contents(None).split("\n"))) <= 80


def test_the_incidents_are_numbered_in_reading_order():
    assert tuple(each.name for chapter in chapters() for each in chapter.incidents()) == INCIDENTS
