"""Folded answers and steps, for those who read `notebooks/` without running it.

    lesson.quiz("split")      the question, and below it  ▸ Answer
    lesson.scene("split")     three frames, and below them  ▸ The steps

They are stored as outputs, so running a cell removes them. A learner's own notebooks have none.
"""

import re
from typing import Any

from learnetcd_lessons.checks.exercise import Predict, Quiz, Round
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.content.markup import VERBATIM, inline_html
from learnetcd_lessons.grading import answer_sheet, explanations
from learnetcd_lessons.jupyter.pictures import scene_beats

CALL = re.compile(r'^lesson(?:s\[(\d+)\])?\.(quiz|predict|scene|play)\("(.+)"\)', re.M)
"""The groups are the chapter (only in the appendix), the method and its argument."""


def with_reading_aids(cell: dict[str, Any], owner: Chapter | None) -> dict[str, Any]:
    """Return a cell with the answers to its questions, or the steps of its scene."""
    call = CALL.search("".join(cell["source"]))
    if call is None or cell["cell_type"] != "code":
        return cell
    number, method, name = call.groups()
    chapter = chapter_by_number(int(number)) if number else owner
    assert chapter is not None, "the cells of the appendix name their chapters"
    outputs = list(cell["outputs"])
    if method == "quiz":
        outputs.append(_folded_answer(quiz_answer(chapter.quiz(name))))
    elif method == "predict":
        exercise = chapter.owner_of(name).exercise(name)
        assert isinstance(exercise, Predict)
        outputs = _with_answers(outputs, exercise)
    elif method == "play" or not chapter.scene(name).incident:  # steps would give its cause away
        outputs.append(_folded_steps(chapter, name))
    return cell | {"outputs": outputs}


def quiz_answer(quiz: Quiz) -> str:
    """Return the correct option of a quiz, with the reason."""
    index, right = answer_sheet.right_option(quiz)
    return f"{explanations.correct_answer_text(index, right.text, why='')} {right.because}"


def prediction_answer(round_: Round) -> str:
    """Return the answer to a prediction, which its run decides."""
    right = answer_sheet.correct_index(round_)
    return explanations.explain_prediction(round_, selected=right, right=right)


def _with_answers(outputs: list[dict[str, Any]], exercise: Predict) -> list[dict[str, Any]]:
    answered = []
    for picture, question, round_ in zip(outputs[::2], outputs[1::2], exercise.rounds, strict=True):
        answered += [picture, question, _folded_answer(prediction_answer(round_))]
    return answered


def _folded_answer(text: str) -> dict[str, Any]:
    return _folded("Answer", f"<p {VERBATIM}>{inline_html(text)}</p>")


def _folded_steps(chapter: Chapter, name: str) -> dict[str, Any]:
    stage = scene_beats(chapter, name)
    view = stage.view()
    _, *beats = stage.beats(view.number, len(view.stops) - 1)
    items = "".join(f"<li>{inline_html(beat.caption)}</li>" for beat in beats)
    return _folded("The steps", f"<ol {VERBATIM}>{items}</ol>")


def _folded(label: str, body: str) -> dict[str, Any]:
    html = f"<details><summary>{label}</summary>{body}</details>"
    return {"data": {"text/html": [html]}, "metadata": {}, "output_type": "display_data"}
