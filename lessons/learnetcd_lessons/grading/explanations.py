"""Explanations of answers, worded identically in every format.

    incorrect. The answer is B (gone), because the commit index is not stored on disk.

The author supplies the reason (`why`). Which answer to a prediction is correct comes from its run.
"""

from __future__ import annotations

from string import ascii_uppercase

from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.checks.exercise import Quiz, Right, Round, Wrong
from learnetcd_lessons.grading.answer_sheet import shuffled


def correct_answer(place: int, text: str, why: str) -> str:
    """Return the sentence that gives the correct answer and the reason for it."""
    because = f", because {why.rstrip('.')}" if why else ""
    return f"The answer is {ascii_uppercase[place]} ({text.rstrip('.')}){because}."


def of_prediction(one: Round, selected: int, right: int) -> str:
    """Explain the answer to a learner who selected an option."""
    return correct_answer(right, one.options[right].text, one.options[selected].why or one.why)


def of_quiz(quiz: Quiz, selected: Wrong) -> str:
    """Explain the answer, the misconception behind a wrong one, and the run that refutes it."""
    place, right = next(
        (place, one) for place, one in enumerate(shuffled(quiz)) if isinstance(one, Right)
    )
    answer = correct_answer(place, right.text, selected.why or right.why)
    return f"{answer}\nCommon misconception: {BELIEFS[selected.belief]}\n{selected.because}"


def reply(one: Round, selected: int, right: int) -> str:
    """Return the immediate reply to a prediction."""
    verdict = "Correct" if selected == right else "Incorrect"
    return f"{verdict}. {of_prediction(one, selected, right)}"


def quiz_reply(quiz: Quiz, selected: Right | Wrong) -> str:
    """Return the immediate reply to a quiz answer."""
    if isinstance(selected, Right):
        return f"Correct. {selected.because}"
    return f"Incorrect. {of_quiz(quiz, selected)}"
