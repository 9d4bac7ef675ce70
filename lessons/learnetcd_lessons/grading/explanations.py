"""Explanations of answers, worded identically in every format.

    incorrect. The answer is B (gone), because the commit index is not stored on disk.

The author supplies the reason (`why`). Which answer to a prediction is correct comes from its run.
"""

from string import ascii_uppercase

from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.checks.exercise import Quiz, Right, Round, Wrong
from learnetcd_lessons.grading.answer_sheet import right_option


def correct_answer_text(index: int, text: str, why: str) -> str:
    """Return the sentence that gives the correct answer and the reason for it."""
    because = f", because {why.rstrip('.')}" if why else ""
    return f"The answer is {ascii_uppercase[index]} ({text.rstrip('.')}){because}."


def explain_prediction(round_: Round, selected: int, right: int) -> str:
    """Explain the answer to a learner who selected an option."""
    return correct_answer_text(
        right, round_.options[right].text, round_.options[selected].why or round_.why
    )


def explain_quiz(quiz: Quiz, selected: Wrong) -> str:
    """Explain the answer, the misconception behind a wrong one, and the run that refutes it."""
    index, right = right_option(quiz)
    answer = correct_answer_text(index, right.text, selected.why or right.why)
    if not selected.belief:
        return f"{answer}\n{selected.because}"
    return f"{answer}\nCommon misconception: {BELIEFS[selected.belief]}\n{selected.because}"


def prediction_feedback(round_: Round, selected: int, right: int) -> str:
    """Return the immediate reply to a prediction."""
    verdict = "Correct" if selected == right else "Incorrect"
    return f"{verdict}. {explain_prediction(round_, selected, right)}"


def quiz_feedback(quiz: Quiz, selected: Right | Wrong) -> str:
    """Return the immediate reply to a quiz answer."""
    if isinstance(selected, Right):
        return f"Correct. {selected.because}"
    return f"Incorrect. {explain_quiz(quiz, selected)}"
