"""The prediction widget: a series of questions, each asked and answered on the stage.

`player/prediction.js` draws it, and `player/types.d.ts` describes a question as `Question`.
"""

from collections.abc import Callable
from string import ascii_uppercase
from typing import Any

import traitlets

from learnetcd.views.figures.svg import Markup
from learnetcd.views.widgets.base import Widget
from learnetcd.views.widgets.scripts import module
from learnetcd.views.widgets.still import HasStill, picture, sentence
from learnetcd.views.widgets.styles import stage_style_sheet


class Predictions(HasStill, Widget):
    """Shows one question at a time."""

    _esm = module("player/prediction.js")
    _css = stage_style_sheet("pane")
    question = traitlets.Dict().tag(sync=True)
    warning = traitlets.Unicode().tag(sync=True)
    """Why the last answer was not saved."""
    results: traitlets.List[tuple[int, bool]] = traitlets.List().tag(sync=True)
    """For each answered question: its number, and whether the answer is correct."""

    def __init__(
        self,
        question_of: Callable[[int], dict[str, Any]],
        on_answer: Callable[[int, str], object],
        picture_of: Callable[[int], str],
        first: int,
        answers: dict[int, tuple[str, bool]],
    ) -> None:
        """Open the question with the number `first`.

        Given a question's number, `question_of` returns it and `picture_of` draws it as SVG.
        `on_answer` saves the letter chosen for a question, and returns a warning if it can't.
        `answers` has the letters that were chosen earlier, and whether they are correct.
        """
        self._question_of = question_of
        self._on_answer = on_answer
        self._picture_of = picture_of
        self._answers = answers
        super().__init__(question=self._question(first), results=self._results())
        self.on_msg(self._receive)

    def _question(self, number: int) -> dict[str, Any]:
        return self._question_of(number) | {"earlier": self._summary()}

    def _results(self) -> list[tuple[int, bool]]:
        return [(number, is_correct) for number, (_, is_correct) in self._answers.items()]

    def _summary(self) -> str:
        if not self._answers:
            return ""
        parts = ["Your earlier answers"]
        for number, (letter, is_correct) in sorted(self._answers.items()):
            mark = "✓" if is_correct else "✕"
            parts.append(f"{number}: {letter} {mark}")
        return "   ".join(parts)

    def _receive(self, _widget: object, message: dict[str, Any], _buffers: object) -> None:
        """Handle an answer, a move to another question, or a request to resend the open one."""
        match message:
            case {"number": int(number), "letter": str(letter)}:
                warning = self._on_answer(number, letter)
                self.warning = warning if isinstance(warning, str) else ""
                is_correct = letter == ascii_uppercase[self.question["right"]]
                self._answers[number] = (letter, is_correct)
                self.results = self._results()
            case {"number": int(number)}:
                self.question = self._question(number)
            case {"resend": True}:
                self.send_state("question")
        self.update_still()

    def still(self) -> list[Markup]:
        """The reader's answers so far, and the open question."""
        question = self.question
        options = zip(ascii_uppercase, question["options"], strict=False)  # letters are left over
        return [
            sentence(f"{question['number']} of {question['count']}  {question['text']}"),
            sentence(self._summary()),
            picture(self._picture_of(question["number"]), question["commands"]),
            *(sentence(f"{letter}  {option['text']}") for letter, option in options),
        ]

    def __repr__(self) -> str:
        """The open question and its options."""
        options = [f"- {option['text']}" for option in self.question["options"]]
        return "\n".join([self.question["text"], self.question["commands"], *options])
