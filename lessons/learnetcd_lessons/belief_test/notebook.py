"""Notebook: the test of beliefs in a notebook, one question each time that a cell runs.

    from learnetcd_lessons.belief_test.notebook import ask
    ask()                   the next question, with a button for each answer
    ask("after")            the same of the second form

The answers go to the same file as those of `learnetcd lesson test`. Without the extra `lab` there
are no buttons: the question is shown as text.
"""

from __future__ import annotations

from pathlib import Path
from string import ascii_uppercase

from learnetcd_lessons.belief_test.answers import DONT_KNOW, Answers, in_words
from learnetcd_lessons.belief_test.findings import report
from learnetcd_lessons.belief_test.paper import Paper
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter.cells import Said, asked


def ask(form: str = "") -> object:
    """The next question; after the last one, what the answers say."""
    answers = Answers.read(folder.find(Path()))
    form = form or answers.next_form()
    left = answers.unanswered(form) if form else []
    if not left:
        return Said(report([answers]))
    number, paper = left[0], Paper(form)
    options = (*paper.options(number), DONT_KNOW)

    def take(letter: str) -> Said:
        answer = options[ascii_uppercase.index(letter)]
        answers.give(form, number, answer)
        return Said(f"Noted: {in_words(answer)}. Run the cell again for the next question.")

    texts = tuple(map(in_words, options))
    return asked(Said(paper.text(number)), paper.moment(number), texts, take)
