"""Predictions: the user guesses what will happen next, and the run checks the guess.

    A       enable questions: There is no leader. Which member leads next?  A S1  B S2  C S3
    b       run until the outcome is known:   Right: S2. S2 leads term 1.   1 of 1

If no outcome is pending when the user presses `A`, the question is simply what happens next.

Each question is asked only once. Stepping without answering skips it, and pressing `A` again
disables questions.
"""

from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.session.predictions import Prediction
from learnetcd.stepping.session.session import Session
from learnetcd.view_model.model.tasks import PredictionCard

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller


def predict(controller: Controller, text: str) -> None:
    """Toggle questions on or off or, given a letter, answer the open question."""
    if text.strip():
        submit_answer(controller, text.strip().upper())
        return
    controller.session.full()  # raises for sessions that don't support predictions
    controller.predictions_enabled = not controller.predictions_enabled
    controller.card = None
    if not controller.predictions_enabled:
        controller.notice = "Prediction questions are off."
        return
    show_next_question(controller)
    if controller.card is None:
        show_question(controller, controller.session.full().next_event())


def submit_answer(controller: Controller, letter: str) -> None:
    """Run until the outcome is known, and compare it with the user's answer."""
    card = controller.card
    question = controller.question
    if card is None or question is None or card.verdict:
        raise UserError("There is no open question. Press A to turn questions on.")
    if letter not in card.answer_keys:
        raise UserError(f"Answer with a letter, A to {card.answer_keys[-1]}.")
    index = card.answer_keys.index(letter)
    controller.pause()
    result = controller.session.full().predict(question, index)
    controller.score.record(result.is_right)
    controller.question = None
    controller.card = PredictionCard(
        card.question,
        card.options,
        answer=index,
        verdict=result.sentence,
        score=str(controller.score),
    )
    controller.explanation = result.explanation
    controller.explained_target = None


def show_next_question(controller: Controller) -> None:
    """Ask a question about the current state, if there is one that hasn't been asked yet."""
    question = None
    if isinstance(controller.session, Session):
        question = controller.session.prediction(controller.asked_questions)
    show_question(controller, question)


def show_question(controller: Controller, question: Prediction | None) -> None:
    """Show a question, and pause until it is answered or skipped."""
    controller.question = question
    controller.card = None
    if question is not None:
        controller.asked_questions.add(question.key)
        controller.card = PredictionCard(
            question.question, question.options, answer=-1, verdict="", score=str(controller.score)
        )
        controller.pause()


ACTIONS = {"predict": predict}
