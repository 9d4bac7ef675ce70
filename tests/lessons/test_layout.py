"""A lesson folder lists its notebooks in reading order, and their links work in both layouts."""

import re

import pytest

from learnetcd_lessons.content.course import MAIN_ROUTE
from learnetcd_lessons.content.unnumbered import PAGES, TUTORIALS
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.jupyter.layout import notebook_path, resolve_links
from learnetcd_lessons.jupyter.notebook_file import NotebookFile


@pytest.fixture
def lessons_dir(tmp_path):
    folder.start(tmp_path, only=[])
    return tmp_path


def test_the_main_route_has_folders_that_sort_in_reading_order(lessons_dir):
    folders = [notebook_path(lessons_dir, page).parent for page in MAIN_ROUTE.pages()]
    assert {path.parent for path in folders} == {lessons_dir}
    assert folders == sorted(set(folders))


@pytest.mark.parametrize("at_top", [(), TUTORIALS[:2], TUTORIALS])
def test_each_notebook_can_link_to_every_other(lessons_dir, at_top):
    for page in at_top:
        (lessons_dir / page.file_name).touch()
        assert notebook_path(lessons_dir, page).parent == lessons_dir
    paths = [notebook_path(lessons_dir, page) for page in MAIN_ROUTE.pages()]
    text = " ".join(f"[a notebook]({path.name})" for path in paths)
    for path in paths:
        targets = re.findall(r"\((.+?)\)", resolve_links(text, lessons_dir, path.parent))
        assert [(path.parent / target).resolve() for target in targets] == paths


def test_other_links_are_left_alone(lessons_dir):
    text = "[mine](notes/mine.ipynb) [web](https://example.org/08a_a_member.ipynb)"
    assert resolve_links(text, lessons_dir, lessons_dir) == text


def test_a_notebook_is_outdated_once_a_tutorial_that_it_links_to_has_moved(lessons_dir):
    at_top = lessons_dir / PAGES["wal"].file_name
    at_top.touch()
    file = NotebookFile(lessons_dir, PAGES["server"])
    file.create()
    assert not file.is_outdated()
    at_top.unlink()
    assert file.is_outdated()


def test_only_missing_files_are_generated(lesson_folder, monkeypatch):
    missing = folder.path_of(lesson_folder, "3.1")
    missing.unlink()
    generated = []
    monkeypatch.setattr(folder, "_file_generators", folder._file_generators.__wrapped__)
    monkeypatch.setattr(answer_sheet, "format_prediction_sheet", generated.append)
    folder.start(lesson_folder)
    assert [exercise.name for exercise in generated] == ["next_leader"]


def test_a_link_whose_text_is_a_heading_leads_to_it(tmp_path):
    text = '["You can [ask your own question](01_a_first_cluster.ipynb)"]'
    resolved = resolve_links(text, tmp_path, tmp_path)
    assert resolved.endswith('/01_a_first_cluster.ipynb#Ask-your-own-question)"]')
    assert resolve_links(resolved, tmp_path, tmp_path) == resolved
