"""The test's questions in order, with their presentation and their correct answers.

paper = Paper("before")
paper.text(4)               the cluster, the question and its options, at most 80 columns wide
paper.options(4)            the options, in display order
paper.right(4)              the option that holds after the run
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from string import ascii_uppercase
from textwrap import wrap

from learnetcd_lessons.belief_test import clients, elections, operation, writes
from learnetcd_lessons.belief_test.question import Answer, Asked, Question
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.state_table import WIDTH, drawn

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
        """Return a question's cluster and commands."""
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
        """Return the cluster, the question and the options."""
        lettered = zip(ascii_uppercase, self.options(number), strict=False)
        options = (f"  {letter}   {option.text}" for letter, option in lettered)
        return "\n".join([self.moment(number), "", *options])


@cache
def shown_options(paper: Paper, number: int) -> tuple[Answer, ...]:
    """The options in a random order, the same for everyone."""
    name = f"{QUESTIONS[number - 1].name} {paper.form}"
    return answer_sheet.mixed(paper.round(number).options, name)


@cache
def right_place(one: Asked) -> int:
    """Return the correct option's index. The run is played only once, even for a whole class."""
    return answer_sheet.right_option(one, answer_sheet.ended(one)[0].world)
