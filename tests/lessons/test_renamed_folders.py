"""Learners rename their folders, and authors number their own chapters."""

import os
from dataclasses import replace

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.util.input_limits import SAVED_WORK
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.chapter.catalog import in_order
from learnetcd_lessons.content.unnumbered import TUTORIALS
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import layout
from learnetcd_lessons.jupyter.cells import Lesson

CHAPTER = chapter_by_number(23)


@pytest.fixture
def work(tmp_path, monkeypatch):
    folder.start(tmp_path / "work", only=[CHAPTER])
    monkeypatch.chdir(tmp_path / "work")
    return tmp_path / "work"


@pytest.mark.parametrize("name", [f"{CHAPTER.slug} DONE", "23 (pages)"])
def test_a_renamed_chapter_is_found_by_its_number(work, name):
    folder.path_of(work, "23.2").write_text(CHAPTER.text("compact_index/solution.py"))
    (work / CHAPTER.slug).rename(work / name)
    (work / "23 (a folder of notes)").mkdir()
    assert main(["lesson", "check", "23.2"]) == 0
    Lesson(23).quiz("after_compaction", "A")
    assert not (work / CHAPTER.slug).exists()
    assert " " not in layout.resolve_links(f"[x]({layout.file_name(CHAPTER)})", work, work)


def test_a_renamed_tutorial_is_found(work):
    page = TUTORIALS[0]
    path = work / f"{page.slug} DONE" / page.file_name
    folder.write(path, "{}")
    assert layout.notebook_path(work, page) == path


def test_a_notebook_says_that_its_folder_has_moved_and_does_not_create_it_again(work):
    lesson = Lesson(23)
    work.rename(work.with_name("moved"))
    _, note = lesson.check_cell(CHAPTER.exercise("compact_index"), "x = 1", "x = 1")
    for output in note, lesson.quiz("after_compaction", "A"), lesson.progress():
        assert "Move it back" in " ".join(str(output).split())
    assert not work.exists()


def test_two_chapters_with_one_number_are_both_named():
    other = chapter_by_number(1)
    with pytest.raises(UserError, match=rf'{other.folder} and .*{CHAPTER.folder}.*"23\.1"'):
        in_order([CHAPTER, replace(other, number=23)])


def test_an_oversized_answer_is_bad_input(work, capsys):
    os.truncate(folder.path_of(work, "23.quiz"), SAVED_WORK.maximum + 1)
    assert main(["lesson", "check", "23.quiz"]) == 2
    assert "over the limit" in capsys.readouterr().err
