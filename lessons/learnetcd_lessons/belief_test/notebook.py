"""The test in a notebook, with one question each time the cell runs.

    from learnetcd_lessons.belief_test.notebook import show_next_question
    show_next_question()         the next question, with a button for each answer
    show_next_question("after")  the same, for the second form

Answers are saved to the same file as with `learnetcd lesson test`. Buttons require the `lab` extra.
"""

from pathlib import Path
from string import ascii_uppercase

from learnetcd_lessons.belief_test.answers import DONT_KNOW, Answers, answer_text
from learnetcd_lessons.belief_test.findings import format_report
from learnetcd_lessons.belief_test.paper import BeliefTestForm
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import workspace
from learnetcd_lessons.jupyter.cell_output import CellOutput
from learnetcd_lessons.jupyter.cells import show_question


def show_next_question(form: str = "") -> object:
    """Show the next question, or the report if all are answered."""
    answers = Answers.read(workspace.find_folder() or folder.find(Path()))
    form = form or answers.pending_test_form()
    remaining = answers.unanswered(form) if form else []
    if not remaining:
        return CellOutput(format_report([answers]))
    number = remaining[0]
    paper = BeliefTestForm(form)
    options = (*paper.options(number), DONT_KNOW)

    def record_answer(letter: str) -> CellOutput:
        answer = options[ascii_uppercase.index(letter)]
        answers.record(form, number, answer)
        return CellOutput(
            f"Saved: {answer_text(answer)}. Run the cell again for the next question."
        )

    texts = tuple(map(answer_text, options))
    return show_question(
        CellOutput(paper.text(number)), paper.prompt_text(number), texts, record_answer
    )
