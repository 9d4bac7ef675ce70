"""The test report for a learner or a class.

    M2   An entry is committed as soon as a majority stores it.
         before 2/2, after 1/2. Chapter 8. Run: learnetcd lesson test after 8

`2/2` means that two answers could reveal this misconception, and both were given. Answers are
graded on demand, from the runs of their questions.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from textwrap import wrap
from typing import TextIO

from learnetcd_lessons.belief_test.answers import Answers, in_words
from learnetcd_lessons.belief_test.paper import FORMS, QUESTIONS, Paper
from learnetcd_lessons.belief_test.question import Answer, Question
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.grading.spreadsheet import write_csv
from learnetcd_lessons.grading.state_table import WIDTH


@dataclass(frozen=True, slots=True)
class Mark:
    """One graded answer."""

    folder: str
    """The name of the person's folder."""
    form: str
    number: int
    answer: Answer

    @property
    def question(self) -> Question:
        """What was asked."""
        return QUESTIONS[self.number - 1]

    @property
    def is_right(self) -> bool:
        """Whether it holds after the run."""
        return self.answer == Paper(self.form).right(self.number)

    @property
    def belief(self) -> str:
        """The belief that led to a wrong answer; "" if none is known."""
        return "" if self.is_right else self.answer.belief

    def could_say(self, belief: str) -> bool:
        """Whether the question has an option that reveals this misconception."""
        return any(one.belief == belief for one in Paper(self.form).options(self.number))


def marks_of(people: Iterable[Answers]) -> list[Mark]:
    """Return the graded answers of every completed form."""
    return [
        Mark(one.folder.resolve().name, form, number, answer)
        for one in people
        for form in FORMS
        if not one.unanswered(form)
        for number in range(1, len(QUESTIONS) + 1)
        if (answer := one.of(form, number))
    ]


# --- as text --------------------------------------------------------------------------------------


def report(people: Sequence[Answers]) -> str:
    """Return the report. Incomplete forms are mentioned, but not graded."""
    marks, parts = marks_of(people), list[str]()
    if marks:
        parts.append(f"Misconceptions (times shown / times tested):\n\n{beliefs_text(marks)}")
        if len(people) > 1:
            parts.append(f"Correct answers by question:\n\n{questions_text(marks)}")
        parts.append(score_text(marks))
    else:
        parts.append("No test is complete yet. Run: learnetcd lesson test")
    for one in people:
        for form in FORMS:
            left = len(one.unanswered(form))
            if 0 < left < len(QUESTIONS):
                where = one.folder.resolve().name
                parts.append(f"{where}, {form} the course: {left} questions are unanswered.")
    return "\n\n".join(parts)


def beliefs_text(marks: Sequence[Mark]) -> str:
    """List the misconceptions found, with a chapter and a run for those that remain."""
    still = latest(marks)
    lines = []
    for belief, statement in BELIEFS.items():
        asked = [mark for mark in marks if mark.could_say(belief)]
        said = [mark for mark in asked if mark.belief == belief]
        if said:
            lines += wrap(f"{belief:<5}{statement}", WIDTH, subsequent_indent=" " * 5)
            left = [mark for mark in still if mark.belief == belief]
            lines.append(f"     {shares(said, asked)}{what_refutes(left[0]) if left else ''}")
    return "\n".join(lines)


def latest(marks: Sequence[Mark]) -> list[Mark]:
    """Return the marks of the most recent form."""
    last = max((mark.form for mark in marks), key=FORMS.index)
    return [mark for mark in marks if mark.form == last]


def shares(some: Sequence[Mark], all_: Sequence[Mark]) -> str:
    """Format a subset of the marks as a fraction per form: `before 2/2, after 0/2`."""
    counts = [
        (form, *(sum(mark.form == form for mark in marks) for marks in (some, all_)))
        for form in FORMS
    ]
    return ", ".join(f"{form} {part}/{whole}" for form, part, whole in counts if whole)


def what_refutes(mark: Mark) -> str:
    """Name the chapter and the run that refute a wrong answer."""
    chapter = chapter_against(mark.belief)
    read = f". Chapter {chapter.number}" if chapter else ""
    return f"{read}. Run: learnetcd lesson test {mark.form} {mark.number}"


def chapter_against(belief: str) -> Chapter | None:
    """The first chapter that refutes a belief; None if there is none."""
    return next((chapter for chapter in chapters() if belief in chapter.targets), None)


def questions_text(marks: Sequence[Mark]) -> str:
    """For a class: the right answers to each question."""
    lines = []
    for number, question in enumerate(QUESTIONS, 1):
        asked = [mark for mark in marks if mark.number == number]
        name = question.name.replace("_", " ")
        lines.append(f"{number:>3}  {question.belief:<4} {name:<26} {right_answers(asked)}")
    return "\n".join(lines)


def score_text(marks: Sequence[Mark]) -> str:
    """Return the score, and the chapters that cover the wrong answers."""
    wrong = [mark for mark in latest(marks) if not mark.is_right]
    against = {chapter_against(mark.belief or mark.question.belief) for mark in wrong}
    numbers = sorted(chapter.number for chapter in against if chapter)
    read = f"\nRead these chapters: {', '.join(map(str, numbers))}." if numbers else ""
    return f"Correct answers: {right_answers(marks)}.{read}"


def right_answers(marks: Sequence[Mark]) -> str:
    """Format the score: `before 12/29, after 26/29`."""
    return shares([mark for mark in marks if mark.is_right], marks)


# --- as a file ------------------------------------------------------------------------------------

COLUMNS = ("folder", "form", "number", "question", "answer", "right", "belief", "statement")


def write_table(marks: Iterable[Mark], out: TextIO) -> None:
    """A line for each answer, as CSV."""
    rows = (
        (
            *(mark.folder, mark.form, mark.number, mark.question.name),
            *(in_words(mark.answer), "yes" if mark.is_right else "no"),
            *(mark.belief, BELIEFS.get(mark.belief, "")),
        )
        for mark in marks
    )
    write_csv(COLUMNS, rows, out)
