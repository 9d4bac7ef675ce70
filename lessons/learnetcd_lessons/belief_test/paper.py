"""The test's questions in order, with their presentation and their correct answers.

    paper = BeliefTestForm("before")
    paper.text(4)               the cluster, the question and its options, at most 80 columns wide
    paper.options(4)            the options, in display order
    paper.correct_answer(4)     the option that holds after the run

No correct answer is stored. Each one is found by playing the question's run.
"""

from dataclasses import dataclass
from string import ascii_uppercase
from textwrap import wrap

from learnetcd_lessons.belief_test import clients, elections, operation, writes
from learnetcd_lessons.belief_test.question import BeliefOption, BeliefRound, Question
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.state_table import WIDTH, format_state

FORMS = ("before", "after")
QUESTIONS: tuple[Question, ...] = (
    *elections.QUESTIONS,
    *writes.QUESTIONS,
    *clients.QUESTIONS,
    *operation.QUESTIONS,
)


@dataclass(frozen=True, slots=True)
class BeliefTestForm:
    """One form of the test. Questions are counted from 1."""

    form: str
    """`before` or `after`."""

    def round(self, number: int) -> BeliefRound:
        """Return a question's cluster and commands."""
        question = QUESTIONS[number - 1]
        return question.before if self.form == "before" else question.after

    def options(self, number: int) -> tuple[BeliefOption, ...]:
        """The possible answers, in the order in which they are shown."""
        name = f"{QUESTIONS[number - 1].name} {self.form}"
        return answer_sheet.shuffle_by_name(self.round(number).options, name)

    def correct_answer(self, number: int) -> BeliefOption:
        """The answer that holds after the run."""
        round_ = self.round(number)
        return round_.options[answer_sheet.correct_index(round_)]

    def prompt_text(self, number: int) -> str:
        """The cluster, and the question about it."""
        round_ = self.round(number)
        state = format_state(answer_sheet.run_to_question(round_).world)
        return "\n".join([*state, "", *wrap(round_.question, WIDTH)])

    def text(self, number: int) -> str:
        """Return the cluster, the question and the options."""
        lettered = zip(ascii_uppercase, self.options(number), strict=False)
        options = (f"  {letter}   {option.text}" for letter, option in lettered)
        return "\n".join([self.prompt_text(number), "", *options])
