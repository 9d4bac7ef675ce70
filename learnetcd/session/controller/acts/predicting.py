"""Predictions: the user guesses what will happen next, and the run checks the guess.

    A       enable questions: There is no leader. Which member leads next?  A S1  B S2  C S3
    b       run until the outcome is known:   Right: S2. S2 leads term 1.   1 of 1

If no outcome is pending when the user presses `A`, the question is simply what happens next.

Each question is asked only once. Stepping without answering skips it, and pressing `A` again
disables questions.
"""

from __future__ import annotations

from string import ascii_uppercase
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.session.controller.view_state import Card, WhyAnswer
from learnetcd.session.predictions import Prediction
from learnetcd.session.session import Session

if TYPE_CHECKING:
    from learnetcd.session.controller.controller import Controller


def predict(controller: Controller, words: str) -> None:
    """Toggle questions on or off or, given a letter, answer the open question."""
    if words.strip():
        answer(controller, words.strip().upper())
        return
    controller.session.full()  # raises for sessions that don't support predictions
    controller.is_asking = not controller.is_asking
    controller.card = None
    if not controller.is_asking:
        controller.notice = "Prediction questions are off."
        return
    ask_next(controller)
    if controller.card is None:
        ask(controller, controller.session.full().next_event())


def answer(controller: Controller, letter: str) -> None:
    """Run until the outcome is known, and compare it with the user's answer."""
    card, question = controller.card, controller.question
    if card is None or question is None or card.verdict:
        raise UserError("There is no open question. Press A to turn questions on.")
    place = ascii_uppercase.find(letter) if len(letter) == 1 else -1
    if not 0 <= place < len(card.options):
        raise UserError(f"Answer with a letter, A to {ascii_uppercase[len(card.options) - 1]}.")
    controller.stand_still()
    judged = controller.session.full().predict(question, place)
    controller.score.count(judged.is_right)
    controller.question = None
    controller.card = Card(
        card.question, card.options, place, judged.sentence, f"{controller.score}"
    )
    controller.answer = WhyAnswer(judged.explanation.title, tuple(judged.explanation.lines))
    controller.asked = None


def ask_next(controller: Controller) -> None:
    """Ask a question about the current state, if there is one that hasn't been asked yet."""
    session = controller.session
    ask(controller, session.prediction(controller.known) if isinstance(session, Session) else None)


def ask(controller: Controller, question: Prediction | None) -> None:
    """Show a question, and pause until it is answered or skipped."""
    controller.question, controller.card = question, None
    if question is not None:
        controller.known.add(question.key)
        controller.card = Card(question.question, question.options, -1, "", f"{controller.score}")
        controller.stand_still()


ACTS = {"predict": predict}
