"""What a run asks of the user: goals to reach, and questions to answer."""

from dataclasses import dataclass
from string import ascii_uppercase

from learnetcd.util.fast_dataclass import fast_dataclass


@dataclass(frozen=True, slots=True)
class GoalStatus:
    """One line of the list of goals."""

    text: str
    is_reached: bool
    note: str = ""
    """For an exercise: what is still missing, or how the goal was reached."""
    why: str = ""
    """For a scene's goal: why an attempt has not reached it. Only one goal of a list has this."""


@fast_dataclass(frozen=True, slots=True)
class PredictionCard:
    """A prediction question and, once it has been answered, the run's verdict."""

    question: str
    options: tuple[str, ...]
    answer: int
    """The index of the selected option, or -1 while the question is unanswered."""
    verdict: str
    score: str

    @property
    def is_correct(self) -> bool:
        """Whether the question has been answered correctly."""
        return self.verdict.startswith("Correct")

    @property
    def answer_keys(self) -> tuple[str, ...]:
        """The keys that answer the question while it is open: A, B, ..."""
        return () if self.verdict else tuple(ascii_uppercase[: len(self.options)])
