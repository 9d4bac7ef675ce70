"""What is wrong with a method, and the run that shows it."""

from collections.abc import Sequence
from dataclasses import dataclass

from learnetcd.stage import Beat


@dataclass(frozen=True, slots=True)
class Mistake:
    """The first failure that a check has found."""

    text: str
    title: str = ""
    beats: Sequence[Beat] = ()
    """Empty if the text describes a single call."""
