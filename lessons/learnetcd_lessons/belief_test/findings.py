"""The test report for a learner or a class.

    M2   An entry is committed as soon as a majority stores it.
         before 2/2, after 1/2. Chapter 8. Run: learnetcd lesson test after 8

`2/2` means that two answers could reveal this misconception, and both were given. Answers are
graded on demand, from the runs of their questions. A *mark* is one graded answer, and a *form* is
one of the two versions of the test.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from textwrap import wrap
from typing import TextIO

from learnetcd_lessons.belief_test.answers import Answers, answer_text
from learnetcd_lessons.belief_test.paper import FORMS, QUESTIONS, BeliefTestForm
from learnetcd_lessons.belief_test.question import BeliefOption, Question
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.grading.spreadsheet import write_csv
from learnetcd_lessons.grading.state_table import WIDTH


@dataclass(frozen=True, slots=True)
class GradedAnswer:
    """One graded answer."""

    folder: str
    """The name of the person's folder."""
    form: str
    number: int
    answer: BeliefOption

    @property
    def question(self) -> Question:
        """What was asked."""
        return QUESTIONS[self.number - 1]

    @property
    def is_correct(self) -> bool:
        """Whether the answer describes the end of the question's run."""
        return self.answer == BeliefTestForm(self.form).correct_answer(self.number)

    @property
    def belief(self) -> str:
        """The belief that led to a wrong answer; "" if none is known."""
        return "" if self.is_correct else self.answer.belief

    def tests_belief(self, belief: str) -> bool:
        """Whether the question has an option that reveals this misconception."""
        return any(
            option.belief == belief for option in BeliefTestForm(self.form).options(self.number)
        )


def grade_answers(people: Iterable[Answers]) -> list[GradedAnswer]:
    """Return the graded answers of every completed form."""
    marks = []
    for person in people:
        for form in FORMS:
            if person.unanswered(form):
                continue
            for number in range(1, len(QUESTIONS) + 1):
                if answer := person.get(form, number):
                    marks.append(GradedAnswer(person.folder.resolve().name, form, number, answer))
    return marks


# --- as text --------------------------------------------------------------------------------------


def format_report(people: Sequence[Answers]) -> str:
    """Return the report. Incomplete forms are mentioned, but not graded."""
    marks = grade_answers(people)
    parts = []
    if marks:
        parts.append(
            f"Misconceptions (times shown / times tested):\n\n{format_misconceptions(marks)}"
        )
        if len(people) > 1:
            parts.append(f"Correct answers by question:\n\n{format_question_results(marks)}")
        parts.append(score_text(marks))
    else:
        parts.append("No test is complete yet. Run: learnetcd lesson test")
    for person in people:
        for form in FORMS:
            remaining = len(person.unanswered(form))
            if 0 < remaining < len(QUESTIONS):
                folder_name = person.folder.resolve().name
                parts.append(
                    f"{folder_name}, {form} the course: {remaining} questions are unanswered."
                )
    return "\n\n".join(parts)


def format_misconceptions(marks: Sequence[GradedAnswer]) -> str:
    """List the misconceptions found, with a chapter and a run for those that remain."""
    latest_marks = latest_graded_answers(marks)
    lines = []
    for belief, statement in BELIEFS.items():
        relevant = [mark for mark in marks if mark.tests_belief(belief)]
        revealing = [mark for mark in relevant if mark.belief == belief]
        if revealing:
            lines += wrap(f"{belief:<5}{statement}", WIDTH, subsequent_indent=" " * 5)
            remaining = [mark for mark in latest_marks if mark.belief == belief]
            refutation = refutation_text(remaining[0]) if remaining else ""
            lines.append(f"     {format_fractions(revealing, relevant)}{refutation}")
    return "\n".join(lines)


def latest_graded_answers(marks: Sequence[GradedAnswer]) -> list[GradedAnswer]:
    """Return the marks of the most recent form."""
    last = max((mark.form for mark in marks), key=FORMS.index)
    return [mark for mark in marks if mark.form == last]


def format_fractions(subset: Sequence[GradedAnswer], all_: Sequence[GradedAnswer]) -> str:
    """Format a subset of the marks as a fraction per form: `before 2/2, after 0/2`."""
    counts = Counter(mark.form for mark in subset)
    totals = Counter(mark.form for mark in all_)
    return ", ".join(f"{form} {counts[form]}/{totals[form]}" for form in FORMS if totals[form])


def refutation_text(mark: GradedAnswer) -> str:
    """Name the chapter and the run that refute a wrong answer."""
    chapter = refuting_chapter(mark.belief)
    advice = f". Chapter {chapter.number}" if chapter else ""
    return f"{advice}. Run: learnetcd lesson test {mark.form} {mark.number}"


def refuting_chapter(belief: str) -> Chapter | None:
    """The first chapter that refutes a belief; None if there is none."""
    return next((chapter for chapter in chapters() if belief in chapter.targets), None)


def format_question_results(marks: Sequence[GradedAnswer]) -> str:
    """Format a class's score on each question."""
    lines = []
    for number, question in enumerate(QUESTIONS, 1):
        relevant = [mark for mark in marks if mark.number == number]
        name = question.name.replace("_", " ")
        lines.append(f"{number:>3}  {question.belief:<4} {name:<26} {format_score(relevant)}")
    return "\n".join(lines)


def score_text(marks: Sequence[GradedAnswer]) -> str:
    """Return the score, and the chapters that cover the wrong answers."""
    wrong = [mark for mark in latest_graded_answers(marks) if not mark.is_correct]
    refuting = {refuting_chapter(mark.belief or mark.question.belief) for mark in wrong}
    numbers = sorted(chapter.number for chapter in refuting if chapter)
    advice = f"\nRead these chapters: {', '.join(map(str, numbers))}." if numbers else ""
    return f"Correct answers: {format_score(marks)}.{advice}"


def format_score(marks: Sequence[GradedAnswer]) -> str:
    """Format the score: `before 12/29, after 26/29`."""
    return format_fractions([mark for mark in marks if mark.is_correct], marks)


# --- as a file ------------------------------------------------------------------------------------

COLUMNS = ("folder", "form", "number", "question", "answer", "right", "belief", "statement")


def write_answers_csv(marks: Iterable[GradedAnswer], out: TextIO) -> None:
    """Write a CSV row for each answer."""
    write_csv(COLUMNS, map(answer_row, marks), out)


def answer_row(mark: GradedAnswer) -> tuple[object, ...]:
    """Return the cells for `COLUMNS`."""
    right = "yes" if mark.is_correct else "no"
    return (
        mark.folder,
        mark.form,
        mark.number,
        mark.question.name,
        answer_text(mark.answer),
        right,
        mark.belief,
        BELIEFS.get(mark.belief, ""),
    )
