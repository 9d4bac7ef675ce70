"""A chapter's scenes of the tiny edition, on its page and on paper."""

import json
from dataclasses import replace

import pytest

from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd_book import listing_runs, tiny_scenes
from learnetcd_book.chapter_page import part_text
from learnetcd_book.printed.chapter import ChapterPrinter
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.lesson import ScenePart, StatementPart

ELECTIONS = chapter_by_number(3)
VOTE = "Raft.handle_vote_request"


@pytest.mark.parametrize(
    "part", [ScenePart("split"), ScenePart("split", in_strip=True), StatementPart("So.", "split")]
)
def test_a_page_names_the_tiny_run_and_reads_no_scene_file(part, monkeypatch):
    monkeypatch.delattr(Chapter, "scene_text")
    assert 'data-run="tiny.split"' in part_text(ELECTIONS, part)


def test_another_chapter_keeps_the_librarys_scene_of_that_name():
    assert 'data-run="split"' in part_text(chapter_by_number(1), ScenePart("split"))


def test_a_printed_figure_shows_the_tiny_scene_and_says_so(monkeypatch):
    monkeypatch.delattr(Chapter, "scene_text")
    printed = ChapterPrinter(ELECTIONS, {}).part(ScenePart("refused-timer"))
    assert "Run on the tiny edition." in printed
    assert "S2 times out on schedule" in printed


def test_a_recording_has_code_only_in_pages_that_can_fold_it():
    scene = scenes()["yes-to-everybody"]
    assert "can_vote" not in json.dumps(tiny_scenes.record_scene(scene, has_code=False))
    script = tiny_scenes.record_scene(scene, has_code=True)["stage"]
    pages = [page for page in script.pop("code") if "can_vote" in json.dumps(page)]
    assert {page["counterpart"] for page in pages} == {VOTE}
    assert "can_vote" not in json.dumps([script, [page["folded"] for page in pages]])
    assert script["title"].endswith("(on our etcd)")
    assert "two leaders" in script["poster"]["beat"]["caption"]


def test_a_scene_in_another_picture_is_also_recorded_as_a_cluster():
    scene = replace(scenes()["refused-timer"], picture="logs")
    script = tiny_scenes.record_scene(scene, has_code=False)["stage"]
    assert (script["picture"], script["other"]["picture"]) == ("logs", "raft")
    assert script["stops"] == script["other"]["stops"]


def test_a_listing_of_the_tiny_edition_runs_in_its_scenes():
    assert "Watch it run" in listing_runs.run_element(ELECTIONS, f"learnetcd.tiny.raft:{VOTE}")
