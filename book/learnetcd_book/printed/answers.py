"""A chapter's section of the appendix "Hints and answers"."""

from string import ascii_uppercase

from learnetcd_book.printed.markup import call, inline, string
from learnetcd_lessons.checks.exercise import Quiz, Round
from learnetcd_lessons.grading import answer_sheet

DERIVED_REASON = "This is because "
"""How a quiz's explanation begins if its author gave only a clause."""


class Answers:
    """The entries of one section. Each refers to the page of its question, and vice versa."""

    def __init__(self, section: str) -> None:
        self.section = section
        """A name that is unique in the book."""
        self.entries: list[str] = []

    def add(self, title: str, body: str, kind: str = "Answer") -> str:
        """Add an entry, and return the note for its question: "Answer on page 331"."""
        key = string(f"{self.section}-{len(self.entries)}")
        self.entries.append(call(f"answer.with({key})", inline(title), body))
        return f"#answer-note({key}, {string(kind)})"

    def text(self) -> str:
        """Return all entries."""
        return "".join(self.entries)


def quiz_answer(quiz: Quiz) -> str:
    """Return a quiz's correct option with the reason, in Markdown."""
    index, right = answer_sheet.right_option(quiz)
    if right.because.startswith(DERIVED_REASON):
        return _option_with_reason(index, right.text, right.because.removeprefix(DERIVED_REASON))
    return f"{_option_with_reason(index, right.text, '')} {right.because}"


def prediction_answer(round_: Round) -> str:
    """Return the option that a prediction's run confirms with the reason, in Markdown."""
    index = answer_sheet.correct_index(round_)
    option = round_.options[index]
    return _option_with_reason(index, option.text, option.why or round_.why)


def _option_with_reason(index: int, text: str, why: str) -> str:
    link = ":" if "because" in text else ", because"  # some options give a reason of their own
    because = f"{link} {why.rstrip('.')}" if why else ""
    return f"**{ascii_uppercase[index]}** ({text.rstrip('.')}){because}."
