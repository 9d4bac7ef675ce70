"""`learnetcd lesson test` and `learnetcd lesson beliefs`, as they are typed."""

from __future__ import annotations

import sys
from argparse import Namespace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.belief_test import findings
from learnetcd_lessons.belief_test.answers import Answers, in_words
from learnetcd_lessons.belief_test.paper import QUESTIONS, Paper
from learnetcd_lessons.belief_test.sitting import sit
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.terminal import pages


def run_test(args: Namespace) -> int:
    """Ask the questions that are left of a form; then say what was found."""
    if args.number is not None:
        return review(args.form, args.number)
    answers = Answers.read(folder.find(Path()))
    form = args.form or answers.next_form()
    if form and answers.unanswered(form) and not sit(answers, form, sys.stdin, sys.stdout):
        answered = len(QUESTIONS) - len(answers.unanswered(form))
        print(f"\n\nAnswered: {answered} of {len(QUESTIONS)}. To go on: learnetcd lesson test")
        return 0
    print("\nThe runs of all questions are played now, to judge your answers ...", flush=True)
    print(findings.report([answers]))
    if answers.unanswered("after"):
        print("When you have read the chapters: learnetcd lesson test after")
    return 0


def run_beliefs(args: Namespace) -> int:
    """Say what the answers of one person or of a class have shown, or write them as CSV."""
    people = [Answers.read(folder.known(path)) for path in args.folders or [folder.find(Path())]]
    if args.csv:
        findings.write_table(findings.marks_of(people), sys.stdout)
    else:
        print(findings.report(people))
    return 0


def review(form: str, number: int) -> int:
    """Show the run of a question: beside the stepper, or as text if there is no terminal."""
    if not 1 <= number <= len(QUESTIONS):
        raise UserError(f"There are {len(QUESTIONS)} questions; found {number}.")
    paper = Paper(form)
    one, said = paper.round(number), f"The run says: {paper.right(number).text}."
    if here := folder.around():  # outside of a learner's folder, a teacher looks at it
        answers = Answers.read(here)
        if left := len(answers.unanswered(form)):
            raise UserError(
                f"The runs are shown when you have answered all questions; {left} are left. "
                f"Go on: learnetcd lesson test {form}"
            )
        if given := answers.of(form, number):
            said = f"You said: {in_words(given)}. {said}"
    if sys.stdin.isatty() and sys.stdout.isatty():
        from learnetcd_tui.guide import Guide, Page  # the screen takes a while to import
        from learnetcd_tui.main import run_on_screen

        text = f"{one.question}\n\n{said} It lies ahead: . or n goes along it."
        guide = Guide([Page(f"Question {number}, {form} the chapters", text)])
        return run_on_screen(pages.played(answer_sheet.scene_of(one)), light=False, guide=guide)
    run, asked_at = answer_sheet.played(one)
    story = "\n".join(run.story(after=asked_at))
    print(f"{paper.text(number)}\n\n{said} What happened:\n\n{story}")
    return 0
