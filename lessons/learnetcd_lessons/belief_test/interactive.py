"""Taking the test in a terminal, one question at a time.

Each answer is saved immediately, so a learner can stop at any point. No correct answer is revealed
until all questions have been answered.
"""

from string import ascii_uppercase
from typing import TextIO

from learnetcd_lessons.belief_test.answers import DONT_KNOW, Answers, answer_text
from learnetcd_lessons.belief_test.paper import QUESTIONS, BeliefTestForm
from learnetcd_lessons.grading.state_table import WIDTH

CLEAR = "\x1b[H\x1b[2J"
"""The escape sequence that clears a terminal."""
INTRODUCTION = """\
This test has {count} questions about how clusters behave. It takes about half an
hour, and you can stop at any time. Your answers are graded at the end.

Each question shows the state of a cluster as a table:

    term         the number of the latest election that the member knows of
    vote         the member that it voted for in this term
    committed    its commit index: how many log entries it knows are committed
    timer        the time until its election timeout, if no leader contacts it
    log          its entries: x=1@2 is the write x=1, appended in term 2

Members follow Figure 2 of the Raft paper, without etcd's extensions. If you
don't know an answer, say so. A lucky guess would hide what you have to learn."""


def take_test(answers: Answers, form: str, keys: TextIO, out: TextIO) -> bool:
    """Ask the unanswered questions. Return False if the learner stops early."""
    if len(answers.unanswered(form)) == len(QUESTIONS):
        show_prompt(INTRODUCTION.format(count=len(QUESTIONS)), "Press Enter to begin: ", out)
        if keys.readline().strip() == "q":
            return False
    number = next_unanswered(answers, form, after=0)
    error = ""
    while number:
        options = dict(zip(ascii_uppercase, BeliefTestForm(form).options(number), strict=False))
        show_prompt(format_question(answers, form, number), f"{error}Your answer: ", out)
        line = keys.readline()
        if not line:  # the input has ended
            return False
        error = ""
        match line.strip().upper():
            case "Q":
                return False
            case "<":
                number = max(1, number - 1)
                continue
            case "?":
                answers.record(form, number, DONT_KNOW)
            case letter if letter in options:
                answers.record(form, number, options[letter])
            case "" if answers.get(form, number):
                pass  # keep the previous answer
            case _:
                error = f"Type {', '.join(options)}, ?, < or q. "
                continue
        number = next_unanswered(answers, form, number)
    return True


def next_unanswered(answers: Answers, form: str, after: int) -> int:
    """Return the next unanswered question, wrapping around, or 0 if there is none."""
    remaining = answers.unanswered(form)
    later = [number for number in remaining if number > after]
    return min(later or remaining, default=0)


def format_question(answers: Answers, form: str, number: int) -> str:
    """Format a question with its key help."""
    head = f"Question {number} of {len(QUESTIONS)}"
    head += f"{form} the course".rjust(WIDTH - len(head))
    key_help = "?   I don't know      <   previous question      q   save and quit"
    text = f"{head}\n\n{BeliefTestForm(form).text(number)}\n\n  {key_help}"
    if given := answers.get(form, number):
        text += f"\nYou answered: {answer_text(given)}. Press Enter to keep it."
    return text


def show_prompt(text: str, prompt: str, out: TextIO) -> None:
    """Clear the terminal, and show a text followed by a prompt."""
    if out.isatty():
        print(CLEAR, end="", file=out)
    print(f"{text}\n\n{prompt}", end="", file=out, flush=True)
