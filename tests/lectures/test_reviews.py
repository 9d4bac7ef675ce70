"""A chapter's review shows only what was written to stand alone."""

from itertools import groupby
from pathlib import Path

import pytest

from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd_lectures.catalogue import lecture_text
from learnetcd_lectures.chapter_lecture import scene_lecture_text
from learnetcd_lectures.command import create_lecture_file
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.parts import (
    ActionPart,
    AnswerPart,
    Card,
    FilmPart,
    Part,
    QuestionPart,
    ScenePart,
)
from learnetcd_lectures.rehearsal import rehearse
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.content.chapter import Chapter, chapters
from tests.lectures.helpers import rehearsed_lecture


def images(parts: tuple[Part, ...]) -> list:
    return [part.image for part in parts if isinstance(part, Card) and part.image]


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: str(chapter.number))
def test_a_chapters_lecture_has_scenes_quizzes_and_plain_cards(chapter: Chapter):
    rehearsed = rehearsed_lecture(str(chapter.number))
    parts = rehearsed.parts
    assert rehearsed.figure_warnings == ()
    assert any(isinstance(part, ScenePart | FilmPart) for part in parts)
    assert any(isinstance(part, QuestionPart) for part in parts)
    assert len(set(images(parts))) == len(images(parts))
    for part in parts:
        if isinstance(part, Card):
            assert not any("`" in point or "{term}" in point for point in part.points)


def test_a_scene_that_only_the_summary_names_is_shown():
    assert "scenario: log-backtracking" in lecture_text("7").text.splitlines()


@pytest.mark.parametrize(
    ("chapter", "scene"), [("14", "dead-member-counts"), ("16", "16 deaf-leader")]
)
def test_a_quiz_is_answered_after_the_scene_that_decides_it(chapter: str, scene: str):
    parts = rehearsed_lecture(chapter).parts
    (start,) = [at for at, one in enumerate(parts) if getattr(one, "scene", "") == scene]
    kinds = [kind for kind, _ in groupby(map(type, parts[start:]))]
    assert kinds[:5] == [ScenePart, QuestionPart, ActionPart, AnswerPart, Card]


def test_a_quiz_follows_its_background_and_states_no_misconception():
    parts = parse("mine", lecture_text("7").text).parts
    quizzes = [part for part in parts if isinstance(part, QuestionPart)]
    (quiz,) = [quiz for quiz in quizzes if "next index" in quiz.text]
    assert "next index" in parts[parts.index(quiz) - 1].points[0]
    reasons = " ".join(option.explanation for quiz in quizzes for option in quiz.options)
    assert not any(belief in reasons for belief in BELIEFS.values())


def test_commands_without_a_written_caption_are_steps_of_their_own():
    scene = load_scene("one-write")
    _, put, *_ = parse("mine", scene_lecture_text("one-write", scene)).parts
    assert [action.line for action in put.actions] == ["put S1 x=1"]


def test_a_quiz_after_a_scene_hides_none_of_its_warnings():
    rehearsed = rehearse(parse("mine", "title: A\nscene: first-leader\n.\nquiz: 3 split"))
    assert not rehearsed.spoilers(1).warnings


def test_a_question_fits_between_the_steps_of_a_copied_scene():
    question = "ask: Does S3 catch up?\n- yes: S3 stored 3\n- no\n"
    before, caption, after = lecture_text("log-backtracking").text.rpartition('" until')
    parts = rehearse(parse("mine", before + question + caption + after)).parts
    kinds = [ScenePart, ActionPart, QuestionPart, ActionPart, ActionPart, AnswerPart, Card]
    assert list(map(type, parts)) == kinds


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


def test_a_predicted_quiz_is_answered_after_the_captions_of_a_tiny_scene():
    text = "title: A\nscenario: split\nquiz: 3 split predict\nshow: next\nshow: next\ncard: B"
    parts = rehearse(parse("mine", text)).parts
    assert list(map(type, parts)) == [FilmPart, QuestionPart, FilmPart, FilmPart, AnswerPart, Card]


def test_a_predicted_quiz_is_answered_after_the_steps_of_its_scene():
    quiz = "quiz: 23 after_compaction predict"
    text = f"title: A\napi: v3\nscene: 23 reused-space\n{quiz}\ndefrag S1"
    parts = rehearse(parse("mine", text)).parts
    assert list(map(type, parts)) == [ScenePart, QuestionPart, ActionPart, AnswerPart]
    assert parts[-1].right == parts[1].marked_option
    with pytest.raises(InvalidLectureError, match="Add a `scene:` line"):
        rehearse(parse("mine", f"title: A\n{quiz}"))
