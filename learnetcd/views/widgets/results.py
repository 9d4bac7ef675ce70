"""Results: the values that actions and queries return to a cell.

A notebook displays the value of a cell's last line, so each result prints as readable text.
"""

from __future__ import annotations

from dataclasses import dataclass

from learnetcd.stepping.cluster.results import Output, WhyResult
from learnetcd.stepping.session.views import Narration
from learnetcd.views.figures.canvas.symbols import with_citation

__all__ = ["ActionResult", "Evaluated", "Output", "RunResult", "WhyResult"]


@dataclass(frozen=True, slots=True)
class ActionResult:
    """The sentences that describe what an action did."""

    sentences: tuple[Narration, ...]
    where: str
    """The step and branch after the action."""
    request: int = 0
    """The request ID, if the action sent one, for use in conditions such as `answered 3`."""

    def __str__(self) -> str:
        """A line for each sentence."""
        return "\n".join(map(with_citation, self.sentences)) or self.where

    __repr__ = __str__


@dataclass(frozen=True, slots=True)
class RunResult:
    """The result of `run_until`, which is truthy if the condition was met."""

    came_true: bool
    sentence: str

    def __bool__(self) -> bool:
        """For `if c.run_until("leader"):`."""
        return self.came_true

    def __str__(self) -> str:
        """The sentence."""
        return self.sentence

    __repr__ = __str__


class Evaluated(str):
    """The printed value of an expression.

    Unlike a plain string, "False" or "0" is falsy, so that `if c.evaluate("S2 leads"):` works.
    """

    __slots__ = ()

    def __bool__(self) -> bool:
        return self not in ("False", "None", "0", "0.0", "''", "()", "[]")
