"""Question: what the test asks, once before the chapters and once after them.

    Question("a_plain_read", "M1", before=Round(...), after=Round(...))

A round is a moment of a cluster, acts that follow, and options. Each option is a condition, and the
right one is the one that holds after the run. So no right answer is written down. A wrong option
names the belief that predicts it. Both rounds ask about the same beliefs, in other clusters: a
reader can't answer the second one from memory.
"""

from __future__ import annotations

from dataclasses import dataclass

from learnetcd_lessons.checks.exercise import Option, Round


@dataclass(frozen=True, slots=True)
class Answer(Option):
    """One possible answer."""

    belief: str = ""
    """The belief that predicts it, by its id in `beliefs`: `M4`."""


@dataclass(frozen=True, slots=True)
class Asked(Round):
    """A round whose options name beliefs."""

    options: tuple[Answer, ...]


@dataclass(frozen=True, slots=True)
class Question:
    """One question of the test, in two forms."""

    name: str
    """Under which an answer is kept; it never changes."""
    belief: str
    """The belief that it is about; a wrong answer may show another one."""
    before: Asked
    after: Asked
