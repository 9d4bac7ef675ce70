"""Class votes: a question put to a class about a run, and the answers given.

    class-vote {"question": "Who times out first?", "options": ["S1", "S2"], "counts": [4, 19], ...

During a lecture (`learnetcd class`), the audience is polled and the run reveals the correct answer.
A recording stores each vote as a line like the one above, so later readers can see what the class
expected at that step, and classes can be compared. Only counts are stored, never names.
"""

import json
from collections.abc import Iterable, Iterator
from dataclasses import asdict, dataclass, field, fields, replace
from string import ascii_uppercase
from typing import Any

from learnetcd.errors import UserError
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.text import printable

KEYWORD = "class-vote"


@dataclass(slots=True)
class ClassVote:
    """One question, and one class's answers to it."""

    question: str
    options: list[str]
    counts: list[int]
    """The number of votes for each option."""
    right: int | None = None
    """The index of the correct option, or None in a poll and until it is revealed."""
    why: str = ""
    """The explanation of the correct answer."""
    asked_at: int = 0
    """The step of the run at which the class was asked."""
    answered_at: int = 0
    """The step at which it saw the answer."""
    began: str = ""
    """The date and time when the class began, which is the same in all its votes."""
    earlier: list[ClassVote] = field(default_factory=list)
    """The vote before each time that the lecturer corrected its counts or its words."""

    def note_correction(self) -> None:
        """Keep the present words and counts, which the lecturer is about to change."""
        self.earlier.append(replace(self, earlier=[]))

    def line(self) -> str:
        """Format the vote as a line of a recording. This is the inverse of `parse`."""
        stored = {name: value for name, value in asdict(self).items() if value != []}
        return f"{KEYWORD} {json.dumps(stored, ensure_ascii=False)}"

    @staticmethod
    def parse(line: str) -> ClassVote:
        """Parse a class-vote line, raising `UserError` if it is corrupt."""
        try:
            text = line.removeprefix(f"{KEYWORD} ")
            return ClassVote.from_dict(parse_nested(json.loads, text, "A class vote"))
        except ValueError, TypeError, KeyError, AttributeError:
            raise UserError(f"{line[:60]!r} is not a valid class vote.") from None

    @staticmethod
    def from_dict(data: dict[str, Any]) -> ClassVote:
        """Build a vote from stored fields, ignoring any added by later versions."""
        known = {one.name: data[one.name] for one in fields(ClassVote) if one.name in data}
        vote = ClassVote(**known)
        vote.question = printable(vote.question)
        vote.why = printable(vote.why)
        vote.began = printable(vote.began)
        vote.options = [printable(option) for option in vote.options]
        vote.counts = [int(count) for count in vote.counts]
        vote.earlier = [ClassVote.from_dict(earlier) for earlier in known.get("earlier", ())]
        vote._validate()
        return vote

    def _validate(self) -> None:
        """Raise `ValueError` if the fields contradict each other."""
        option_count = len(self.options)
        if option_count > len(ascii_uppercase) or option_count != len(self.counts):
            raise ValueError("each option needs a letter and a count")
        is_revealed = self.right is not None  # until then, `answered_at` has no meaning
        if is_revealed and self.right not in range(option_count):
            raise ValueError("the correct option must be one of the options")
        if self.asked_at < 0 or (is_revealed and not self.asked_at <= self.answered_at):
            raise ValueError("a question must come before its answer")

    def timeline_sentences(self) -> Iterator[tuple[int, str]]:
        """Yield (step, sentence) for the question, and for the answers."""
        options = "; ".join(_with_letters(self.options))
        yield self.asked_at, f"The class was asked: {self.question} {options}."
        answers = ", ".join(_with_letters(self.counts))
        if self.right is None:
            yield self.asked_at, f"The class answered: {answers}."
        else:
            letter = ascii_uppercase[self.right]
            ending = f": {self.why}" if self.why else "."
            yield self.answered_at, f"The class answered: {answers}. {letter} is correct{ending}"


def _with_letters(items: Iterable[object]) -> list[str]:
    """Label the items with as much of the alphabet as they need: `A S1`, `B S2`."""
    return [f"{letter} {item}" for letter, item in zip(ascii_uppercase, items, strict=False)]
