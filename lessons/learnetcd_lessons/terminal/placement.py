"""The placement test, which recommends a starting chapter.

    $ learnetcd lesson placement        asks one question after the other
    $ learnetcd lesson placement BAC    takes the letters at once

The test consists of each chapter's last quiz question, and recommends the first chapter whose
question is answered incorrectly. A learner who already knows Raft can thus skip the basics of
voting.
"""

from string import ascii_uppercase
from typing import TextIO

from learnetcd.errors import UserError
from learnetcd_lessons.checks.exercise import Quiz, Right
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.content.course import INSIDE_ROUTE
from learnetcd_lessons.grading import answer_sheet

FIRST_EDITION_QUESTIONS = 17
"""The number of questions in the first edition. Shorter answer strings are rejected."""


def questions() -> list[tuple[Chapter, Quiz]]:
    """Return the last quiz of each chapter that has any, except in the optional part."""
    tested = (chapter for chapter in chapters() if chapter.number not in INSIDE_ROUTE.numbers)
    return [(chapter, quiz) for chapter in tested for quiz in chapter.current_quizzes()[-1:]]


def run(letters: str | None, answers: TextIO, out: TextIO) -> None:
    """Grade `letters`, or else ask each question, and print the chapter to begin with."""
    all_questions = questions()
    if letters is not None and not FIRST_EDITION_QUESTIONS <= len(letters) <= len(all_questions):
        raise UserError(
            f"Expected {len(all_questions)} letters, one per question, but got {len(letters)}."
        )
    start_chapter: Chapter | None = None
    for number, (chapter, quiz) in enumerate(all_questions, 1):
        if letters is None:
            _print_question(number, quiz, out)
            letter = answers.readline()
        else:
            letter = letters[number - 1 : number]  # blank if the letters have run out
        if start_chapter is None and not is_correct(quiz, letter.strip()):
            start_chapter = chapter
    if start_chapter is None:
        print("\nAll answers are correct. Start with any exercise: learnetcd lesson", file=out)
        return
    where = f"chapter {start_chapter.number}, {start_chapter.title}"
    print(f"\nStart with {where}: learnetcd lesson {start_chapter.number}", file=out)


def _print_question(number: int, quiz: Quiz, out: TextIO) -> None:
    """Print a question, with a prompt in place of the answer sheet's `answer N:` line."""
    sheet_text = answer_sheet.question_text(number, quiz.question, answer_sheet.option_texts(quiz))
    question, _, _ = sheet_text.rpartition("answer")
    print(f"{question}\nYour answer: ", end="", file=out, flush=True)


def is_correct(quiz: Quiz, letter: str) -> bool:
    """Whether this letter is the correct answer. A blank counts as incorrect."""
    options = dict(zip(ascii_uppercase, answer_sheet.shuffled_options(quiz), strict=False))
    selected = answer_sheet.read_letter(letter, "".join(options), "Your answer")
    return isinstance(options.get(selected), Right)
