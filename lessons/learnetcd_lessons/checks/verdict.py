"""Verdict: the result of a check, with a sentence about the first thing that is missing."""

from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from learnetcd.errors import UserError


@dataclass(frozen=True, slots=True)
class ExerciseResult:
    """The result of a check."""

    passed: bool
    sentence: str
    acts: int | None = None
    """The number of commands used in a scene exercise; fewer is better."""
    score: str = ""
    """For questions: `4 of 5`."""
    unanswered: int = 0
    """For questions: how many have no answer yet."""
    printed: str = ""
    """The output of the learner's code."""
    contrast: dict[str, str] | None = None
    """For code that differs from the reference in a run: `Divergence.contrast`."""
    timed_out: bool = False
    """Whether the check reached a time limit, as a correct solution can on a busy machine."""
    unchecked: bool = False
    """Whether the work could not be read, or the check itself broke down."""
    film: dict[str, Any] | None = field(default=None, repr=False)
    """For a method: the run that breaks it, as a script for the player."""

    @property
    def is_inconclusive(self) -> bool:
        """Whether the work may be correct although it did not pass, so that it must not score 0."""
        return self.timed_out or self.unchecked

    @property
    def status(self) -> str:
        """The words with which the feedback begins."""
        if self.timed_out:
            return "No result"
        return "Done" if self.passed else "Not yet"

    def to_dict(self) -> dict[str, Any]:
        """As a dictionary, for a file."""
        return asdict(self)


def result_from_timeout(sentence: str, printed: str = "") -> ExerciseResult:
    """The result of a check that was stopped before it could judge the solution."""
    advice = "If this machine is just busy, check again."
    return ExerciseResult(False, f"{sentence} {advice}", printed=printed, timed_out=True)


def unchecked_result(sentence: str) -> ExerciseResult:
    """The result for work that could not be read, or whose check broke down."""
    return ExerciseResult(False, sentence, unchecked=True)


def mismatch(call: str, result: object, expected: object, cause: str = "Wrong result.") -> str:
    """Return feedback on a function: its input, its result and the expected result."""
    return f"{cause}\n  Input:    {call}\n  Returned: {result!r}\n  Expected: {expected!r}"


def result_from_error(path: Path, error: UserError) -> ExerciseResult:
    """The result for a file that cannot be judged."""
    return unchecked_result(describe_error(path, error))


def describe_error(path: Path, error: UserError) -> str:
    """Return an error's message, which names the file once."""
    message = str(error).replace(str(path), path.name)
    if not message.startswith(path.name):
        message = f"{path.name}: {message}"
    return message


def headline(text: str) -> str:
    """Return the first line of some feedback, skipping the tests that passed."""
    lines = (line for line in text.split("\n") if not line.startswith(("    ok ", "    not run ")))
    return " ".join(next(lines, "").split())
