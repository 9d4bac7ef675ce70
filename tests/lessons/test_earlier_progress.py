"""What was finished in version 0.20.0 stays finished, whatever the course has gained since.

That version wrote `released_progress.json`, for a learner who had completed its course.
"""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import catalog, chapter_by_number, chapters, ids
from learnetcd_lessons.content.endings import ETCDCTL
from learnetcd_lessons.grading import folder, folder_merge, my_etcd
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.old_files import second_edition
from learnetcd_lessons.terminal import messages
from learnetcd_lessons.terminal.etcd_map import draw_map

RELEASED = json.loads(Path(__file__).with_name("released_progress.json").read_text())
PASSED = ExerciseResult(True, "")


def released(home, keeps=lambda id_: True, **settings):
    kept = {key: value for key, value in RELEASED.items() if key[0].isalpha() or keeps(key)}
    folder.write(home / folder.PROGRESS_FILE, json.dumps(kept | settings))
    return Progress.read(home)


@pytest.fixture
def gained(monkeypatch):
    """The ID of one more required exercise in chapter 3."""
    chapter = chapter_by_number(3)
    new = replace(chapter.exercise("split_vote"), name="new", optional=False)
    grown = replace(chapter, exercises=(*chapter.exercises, new))
    course = tuple(grown if each is chapter else each for each in chapters())
    for module in catalog, ids:
        monkeypatch.setattr(module, "chapters", lambda: course)
    monkeypatch.setattr("learnetcd_lessons.grading.progress.chapters", lambda: course)
    return grown.id_of(new)


def test_a_finished_course_stays_finished(tmp_path, gained):
    released(tmp_path).save()
    progress = Progress.read(tmp_path)
    assert messages.next_step_text(progress).startswith("You have completed the course.")
    assert all(progress.for_exercise(id_).done for id_ in progress.methods_before(ETCDCTL))


def test_a_finished_main_path_stays_finished(tmp_path, gained):
    progress = released(tmp_path, lambda id_: int(id_.partition(".")[0]) <= 12, path="main")
    progress.skipped_endings.add(ETCDCTL.name)
    assert messages.next_step_text(progress).startswith("You have completed the main path.\nNext")


def test_a_chapter_that_was_unfinished_needs_what_it_has_gained(tmp_path, gained):
    released(tmp_path, lambda id_: id_ != "3.quiz").record("3.quiz", PASSED)
    assert gained in Progress.read(tmp_path).required_ids(chapter_by_number(3))


def test_the_map_does_not_send_a_learner_back_to_a_finished_chapter(tmp_path):
    progress = released(tmp_path, lambda id_: int(id_.partition(".")[0]) <= 6)
    assert progress.next_id() == "7.5"
    assert "▸ handle_append " in draw_map(progress)


def test_a_new_folder_needs_everything(tmp_path, gained):
    folder.start(tmp_path, only=[])
    for id_ in second_edition.required_ids(3):
        Progress.read(tmp_path).record(id_, PASSED)
    assert gained in Progress.read(tmp_path).required_ids(chapter_by_number(3))


def test_an_import_keeps_its_finished_chapters(tmp_path, gained):
    folder.start(tmp_path / "new", only=[])
    folder_merge.merge_progress(released(tmp_path / "old"), Progress.read(tmp_path / "new"))
    assert Progress.read(tmp_path / "new").next_id() is None


@pytest.mark.parametrize("words", [[], ["check", "3.quiz"]])
def test_an_old_folder_gets_the_files_of_new_methods(words, tmp_path, monkeypatch):
    released(tmp_path)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(second_edition, "_REQUIRED", "3.quiz")  # as if every method were new
    main(["lesson", *words])
    assert all(folder.path_of(tmp_path, id_).is_file() for id_ in my_etcd.methods())


@pytest.mark.parametrize("words", [["full"], ["check", "grant_vote"]])
def test_a_file_for_the_full_edition_appears_only_when_it_is_needed(words, tmp_path, monkeypatch):
    folder.start(tmp_path, [chapter_by_number(3)], with_full_edition=False)
    assert [path.name for path in tmp_path.glob("03*/*_vote.py") if "grant" in path.name] == []
    monkeypatch.chdir(tmp_path)
    main(["lesson", *words])
    assert folder.path_of(tmp_path, "3.3").is_file()
