"""A chapter's lecture teaches, asks, and then shows."""

from itertools import pairwise
from pathlib import Path

import pytest

from learnetcd_lectures.command import create_lecture_file
from learnetcd_lectures.draft.blocks import Block, extract_blocks
from learnetcd_lectures.draft.excerpts import adapt_for_speech, fill_cards, find_example
from learnetcd_lectures.draft.selection import select_blocks
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.parts import ActionPart, AnswerPart, Card, Part, QuestionPart, ScenePart
from learnetcd_lectures.rehearsal import rehearse
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapters
from tests.lectures.helpers import rehearsed_lecture


def images(parts: tuple[Part, ...]) -> list:
    return [part.image for part in parts if isinstance(part, Card) and part.image]


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: str(chapter.number))
def test_a_chapters_lecture_teaches_asks_and_then_shows(chapter: Chapter):
    rehearsed = rehearsed_lecture(str(chapter.number))
    parts = rehearsed.parts
    assert rehearsed.unknown_figures == ()
    assert any(isinstance(part, ScenePart) for part in parts)
    assert any(part.speaker_note for part in parts)
    first_quiz = [type(part) for part in parts].index(QuestionPart)
    assert any(isinstance(part, Card) and part.points for part in parts[1:first_quiz])
    answering = {
        part.scene
        for before, part in pairwise(chapter.parts())
        if isinstance(before, lesson.QuizPart) and isinstance(part, lesson.ScenePart)
    }
    assert len(parts) <= 36
    assert len(set(images(parts))) == len(images(parts))
    for part, after in pairwise(parts):
        if isinstance(part, ScenePart) and part.scene.split()[-1] in answering:
            assert after.defers_answer
            assert part.caption.endswith("."), "the scene must not ask again"
        if isinstance(part, Card):
            assert not any("`" in point or "{term}" in point for point in part.points)
            assert not any(point in after.speaker_note for point in part.points)


def test_the_lecture_on_pages_shows_each_diagram_of_the_main_text():
    (chapter,) = (chapter for chapter in chapters() if chapter.number == 23)
    main = [block for block in extract_blocks(chapter) if not block.is_side_topic]
    diagrams = {block.figure for block in main if block.kind == "diagram"}
    assert len(diagrams) >= 3
    assert diagrams <= set(rehearsed_lecture("23").lecture.text.splitlines())


def test_a_saved_draft_has_its_own_figures_and_replaces_no_edited_one(tmp_path: Path):
    path = tmp_path / "my lecture.txt"
    create_lecture_file("23", path)
    edited = next((tmp_path / "my lecture-figures").iterdir())
    edited.write_text("mine")
    path.unlink()
    create_lecture_file("23", path)
    text = path.read_text("utf-8")
    assert "figure: 23" not in text
    saved = rehearse(parse("mine", text), tmp_path)
    assert images(saved.parts) == images(rehearsed_lecture("23").parts)
    assert edited.read_text() == "mine"


def test_a_scene_comes_with_the_rule_before_it_and_within_the_time():
    opening = Block("Introduction", "text", ["Why?"], seconds=10)
    rule = Block("Votes", "text", ["> Vote once."], seconds=10)
    first, other, key = (Block("Votes", "scene", [], seconds=30, scene=name) for name in "abc")
    blocks = [opening, rule, first, other, key]
    assert select_blocks(blocks, {"c"}, seconds=100) == [opening, rule, first, key]


def test_a_card_keeps_rules_and_definitions_when_other_text_does_not_fit():
    filler = [f"Remark {number} is {'very ' * 50}long." for number in range(3)]
    paragraphs = [*filler, "So we keep a {term}`log` (chapter 5).", "> Only *append*\n> to it."]
    (card,) = fill_cards(paragraphs, "normal")
    assert card.points == [filler[0], "We keep a log.", "Only append to it."]


def test_speaker_notes_omit_markup_and_key_instructions():
    paragraphs = ["A {term}`log` is a list. {claim}`A1` It only grows:", "Press `n`. That steps."]
    assert adapt_for_speech(paragraphs) == "A log is a list. It only grows."


def test_a_predicted_quiz_is_answered_after_the_steps_of_its_scene():
    quiz = "quiz: 23 after_compaction predict"
    text = f"title: A\napi: v3\nscene: 23 reused-space\n{quiz}\ndefrag S1"
    parts = rehearse(parse("mine", text)).parts
    assert list(map(type, parts)) == [ScenePart, QuestionPart, ActionPart, AnswerPart]
    assert parts[-1].right == parts[1].marked_option
    with pytest.raises(InvalidLectureError, match="Add a `scene:` line"):
        rehearse(parse("mine", f"title: A\n{quiz}"))


def test_the_sentence_that_sets_up_an_example_becomes_a_point():
    paragraph = "Pages are large. We `put` the key `a` twice, and `read` the file:"
    assert find_example(paragraph) == "We put the key “a” twice."
    assert find_example("Here it is:") == ""
