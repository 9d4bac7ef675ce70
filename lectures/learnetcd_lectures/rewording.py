"""A rewording: a question whose words are no longer those on which the class has voted.

The votes keep their words, and the lecture waits, until the lecturer has chosen between keeping
them and voting again. Only a person can tell a typo from the opposite of what was asked.
"""

from collections.abc import Sequence
from string import ascii_uppercase
from typing import NamedTuple

from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd.util.text import printable
from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.emphasis import plain_text
from learnetcd_lectures.parts import Part, QuestionPart, answer_to

TITLE = "A question has changed since the class voted"


class Rewording(NamedTuple):
    """A question, and the votes on its earlier words."""

    part: QuestionPart
    vote: ClassVote

    @property
    def can_keep(self) -> bool:
        """Whether each option still has its letter."""
        old, new = self.vote.options, self.part.question.options
        if len(old) != len(new):
            return False
        return not any(was != now and was in new for was, now in zip(old, new, strict=True))

    @property
    def wordings(self) -> tuple[list[str], list[str]]:
        """The lines of the earlier words with their counts, and those of the present ones."""
        options = zip(ascii_uppercase, self.part.question.options, strict=False)
        now = [f"Now: {self.part.text}", *(f"{letter}  {text}" for letter, text in options)]
        return [f"Before: {self.vote.question}", *counted_options(self.vote)], now


def first_rewording(parts: Sequence[Part], record: ClassRecord) -> Rewording | None:
    """The next choice that the lecturer has to make."""
    for part in parts:
        vote = record.votes.get(str(part.number))
        if isinstance(part, QuestionPart) and vote and not is_vote_on(vote, part):
            return Rewording(part, vote)
    return None


def renew_answer(vote: ClassVote, part: QuestionPart, parts: Sequence[Part]) -> None:
    """An edit may have changed the answer that a class has seen."""
    if vote.right is not None and is_vote_on(vote, part):
        vote.right = answer_to(part, parts).right
        vote.why = answer_to(part, parts).explanation


def is_vote_on(vote: ClassVote, part: QuestionPart) -> bool:
    """Whether a vote has exactly a question's words."""
    return wording(vote.question, vote.options) == wording(part.text, part.question.options)


def wording(question: str, options: Sequence[str]) -> tuple[str, ...]:
    """Words in the form in which to compare them. Older records have Markdown's marks."""
    return tuple(printable(plain_text(text)) for text in (question, *options))


def counted_options(vote: ClassVote) -> list[str]:
    """Each option, as in `B  S2 (19)`."""
    options = zip(ascii_uppercase, vote.options, vote.counts, strict=False)
    return [f"{letter}  {text} ({count})" for letter, text, count in options]
