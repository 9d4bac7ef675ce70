"""A class vote: a question that a class was asked about a run, and what it answered.

    class-vote {"question": "Who stands first?", "options": ["S1", "S2"], "counts": [4, 19], ...

A lecture (`learnetcd class`) asks the room, and the run gives the right answer. A recording of the
run holds its class votes in such lines. So a later reader sees what the room believed, at the same
step, and classes can be compared. There are counts, and no names.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict, dataclass, fields
from string import ascii_uppercase
from typing import Any

from learnetcd.errors import UserError
from learnetcd.text import printable

WORD = "class-vote"


@dataclass(slots=True)
class ClassVote:
    """A question, as one class answered it."""

    question: str
    options: list[str]
    counts: list[int]
    """How many chose each option."""
    right: int | None = None
    """The place of the right option; None until it was shown."""
    why: str = ""
    """Why it is right."""
    asked_at: int = 0
    """The step of the run at which the class was asked."""
    answered_at: int = 0
    """The step at which it saw the answer."""
    began: str = ""
    """The date and the time at which the class began: the same in all that it answered."""

    def line(self) -> str:
        """Write it as a line of a recording; `parse` reads it back."""
        return f"{WORD} {json.dumps(asdict(self), ensure_ascii=False)}"

    @staticmethod
    def parse(line: str) -> ClassVote:
        """Read such a line; a damaged one is a `UserError`."""
        try:
            return ClassVote.of(json.loads(line.removeprefix(f"{WORD} ")))
        except (ValueError, TypeError, KeyError, AttributeError):
            raise UserError(f"{line[:60]!r} is no vote of a class.") from None

    @staticmethod
    def of(kept: dict[str, Any]) -> ClassVote:
        """Make one of the fields in a file; those of a later version are passed over."""
        known = {one.name: kept[one.name] for one in fields(ClassVote) if one.name in kept}
        vote = ClassVote(**known)
        vote.question, vote.why, vote.began = map(printable, (vote.question, vote.why, vote.began))
        vote.options, vote.counts = [*map(printable, vote.options)], [*map(int, vote.counts)]
        letters = ascii_uppercase[: len(vote.options)]
        if not len(vote.counts) == len(vote.options) == len(letters):
            raise ValueError("each option has a letter and a count")
        if vote.right not in (None, *range(len(letters))):
            raise ValueError("the right option is one of them")
        is_open = vote.right is None  # then `answered_at` has no meaning yet
        if vote.asked_at < 0 or not (is_open or vote.asked_at <= vote.answered_at):
            raise ValueError("a question comes before its answer")
        return vote

    def told(self) -> Iterator[tuple[int, str]]:
        """What the class was asked and answered, in a sentence each, with its step."""
        lettered = zip(ascii_uppercase, self.options, strict=False)
        options = "; ".join(f"{letter} {option}" for letter, option in lettered)
        yield self.asked_at, f"The class was asked: {self.question} {options}."
        if self.right is not None:
            counts = zip(ascii_uppercase, self.counts, strict=False)
            answers = ", ".join(f"{letter} {count}" for letter, count in counts)
            because = f": {self.why}" if self.why else "."
            yield (
                self.answered_at,
                f"The class answered: {answers}. {ascii_uppercase[self.right]} is right{because}",
            )
