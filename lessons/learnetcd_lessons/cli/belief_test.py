"""The `learnetcd lesson test` and `learnetcd lesson report` commands.

The test has two *forms*: `before` is taken before the course, and `after` at its end.
"""

import sys
from argparse import Namespace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd_lessons.belief_test import findings
from learnetcd_lessons.belief_test.answers import Answers, answer_text
from learnetcd_lessons.belief_test.interactive import take_test
from learnetcd_lessons.belief_test.paper import QUESTIONS, BeliefTestForm
from learnetcd_lessons.grading import answer_sheet, explanations, folder
from learnetcd_lessons.terminal import pages
from learnetcd_lessons.terminal.wrap import wrap_feedback


def run_test(args: Namespace) -> int:
    """Ask a form's remaining questions, then print the report."""
    if args.number is not None:
        return review_question(args.form, args.number)
    answers = Answers.read(folder.find(Path()))
    form = args.form or answers.pending_test_form()
    if form and answers.unanswered(form):
        is_complete = take_test(answers, form, sys.stdin, sys.stdout)
        if not is_complete:
            answered = len(QUESTIONS) - len(answers.unanswered(form))
            print(f"\n\nAnswered: {answered} of {len(QUESTIONS)}. To resume: learnetcd lesson test")
            return 0
    print("\nRunning each question to grade your answers...", flush=True)
    print(findings.format_report([answers]))
    if answers.unanswered("after"):
        print("After the course, run: learnetcd lesson test after")
    return 0


def run_report(args: Namespace) -> int:
    """Print the report for a learner or a class, as text or CSV."""
    folders = args.folders or [folder.find(Path())]
    people = [Answers.read(folder.validate(path)) for path in folders]
    if args.csv:
        findings.write_answers_csv(findings.grade_answers(people), sys.stdout)
    else:
        print(findings.format_report(people))
    return 0


def review_question(form: str, number: int) -> int:
    """Show a question's run in the TUI, or as text if there is no terminal."""
    if not 1 <= number <= len(QUESTIONS):
        raise UserError(f"Expected a question from 1 to {len(QUESTIONS)}, but got {number}.")
    paper = BeliefTestForm(form)
    round_ = paper.round(number)
    right = paper.correct_answer(number)
    feedback = explanations.correct_answer_text(
        paper.options(number).index(right), right.text, round_.why
    )
    if lessons_dir := folder.find_current():  # a teacher, outside any folder, may always look
        answers = Answers.read(lessons_dir)
        if remaining := len(answers.unanswered(form)):
            raise UserError(
                f"Answer all questions before viewing the runs; {remaining} are left. "
                f"To resume: learnetcd lesson test {form}"
            )
        if given := answers.get(form, number):
            feedback = f"You answered: {answer_text(given)}. {feedback}"
    if sys.stdin.isatty() and sys.stdout.isatty():
        from learnetcd_tui.guide import Guide, GuidePage  # the TUI takes a while to import
        from learnetcd_tui.main import run_on_screen

        text = f"{round_.question}\n\n{feedback} Press → to step through the run."
        guide = Guide([GuidePage(f"Question {number}, {form} the course", text)])
        session = pages.played(answer_sheet.question_to_scene(round_))
        return run_on_screen(session, light=False, guide=guide)
    run, asked_at = answer_sheet.play_round(round_)
    narration = "\n".join(run.narrate(after=asked_at))
    print(f"{paper.text(number)}\n\n{wrap_feedback(feedback)}\n\nWhat happened:\n\n{narration}")
    return 0
