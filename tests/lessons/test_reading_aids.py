"""The stored notebooks have folded answers and steps, and a learner's notebooks do not."""

import json

import pytest

from learnetcd_lessons.authoring.reading_aids import with_reading_aids
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.jupyter import layout, notebook
from tests.support.paths import ROOT

ANSWER = "<summary>Answer</summary>"
STEPS = "<summary>The steps</summary>"


@pytest.mark.parametrize(
    ("part", "label", "text"),
    [
        (lesson.QuizPart("split"), ANSWER, "The answer is"),
        (lesson.ScenePart("yes-to-everybody"), STEPS, "<li>S2 votes for S3, "),
    ],
)
def test_an_aid_is_only_an_output_and_a_learners_cell_has_none(part, label, text):
    *_, cell = notebook.part_cells(chapter_by_number(3), part)
    stored = with_reading_aids(cell, chapter_by_number(3))
    assert label not in str(cell)
    assert text in str(stored["outputs"][-1]).partition(label)[2]
    assert stored | {"outputs": stored["outputs"][:-1]} == cell


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_each_stored_question_has_its_answer_and_each_scene_its_steps(chapter):
    text = (ROOT / "notebooks" / layout.file_name(chapter)).read_text(encoding="utf-8")
    outputs = {
        cell["source"][-1]: str(cell["outputs"])
        for cell in json.loads(text)["cells"]
        if cell["cell_type"] == "code"
    }
    for part in chapter.body():
        match part:
            case lesson.QuizPart(name):
                assert ANSWER in outputs[f'lesson.quiz("{name}")']
            case lesson.ScenePart(name) if chapter.tiny_scene(name):
                assert STEPS in outputs[f'lesson.play("{name}")']
            case lesson.ScenePart(name):
                is_incident = bool(chapter.scene(name).incident)
                assert (STEPS in outputs[f'lesson.scene("{name}")']) != is_incident
            case lesson.ExercisePart(name):
                rounds = getattr(chapter.owner_of(name).exercise(name), "rounds", ())
                assert outputs.get(f'lesson.predict("{name}")', "").count(ANSWER) == len(rounds)
