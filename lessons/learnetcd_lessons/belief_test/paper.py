"""The paper: all questions in their order, as they are shown, and their right answers.

    paper = Paper("before")
    paper.text(4)               the cluster, the question and its options, at most 80 columns wide
    paper.options(4)            in the order in which they are shown
    paper.right(4)              the one that holds after the run, which is played for it

No text of the paper says which answer is right.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from string import ascii_uppercase
from textwrap import wrap

from learnetcd_lessons.belief_test import clients, elections, operation, writes
from learnetcd_lessons.belief_test.drawing import WIDTH, drawn
from learnetcd_lessons.belief_test.question import Answer, Asked, Question
from learnetcd_lessons.grading import answer_sheet

FORMS = ("before", "after")
QUESTIONS: tuple[Question, ...] = (
    *elections.QUESTIONS,
    *writes.QUESTIONS,
    *clients.QUESTIONS,
    *operation.QUESTIONS,
)


@dataclass(frozen=True, slots=True)
class Paper:
    """One form of the test. Questions are counted from 1."""

    form: str
    """`before` or `after`."""

    def round(self, number: int) -> Asked:
        """The cluster and the acts of a question."""
        question = QUESTIONS[number - 1]
        return question.before if self.form == "before" else question.after

    def options(self, number: int) -> tuple[Answer, ...]:
        """The possible answers, in the order in which they are shown."""
        return shown_options(self, number)

    def right(self, number: int) -> Answer:
        """The answer that holds after the run."""
        one = self.round(number)
        return one.options[right_place(one)]

    def moment(self, number: int) -> str:
        """The cluster, and the question about it."""
        one = self.round(number)
        return "\n".join([*drawn(answer_sheet.begun(one).world), "", *wrap(one.question, WIDTH)])

    def text(self, number: int) -> str:
        """The same, with the options."""
        lettered = zip(ascii_uppercase, self.options(number), strict=False)
        options = (f"  {letter}   {option.text}" for letter, option in lettered)
        return "\n".join([self.moment(number), "", *options])


@cache
def shown_options(paper: Paper, number: int) -> tuple[Answer, ...]:
    """The options in a random order, the same for all persons."""
    name = f"{QUESTIONS[number - 1].name} {paper.form}"
    return answer_sheet.mixed(paper.round(number).options, name)


@cache
def right_place(one: Asked) -> int:
    """The place of the right option; the run is played once, also for a whole class."""
    return answer_sheet.right_option(one, answer_sheet.ended(one)[0].world)
