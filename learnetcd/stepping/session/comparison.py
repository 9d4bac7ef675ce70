"""Comparing two branches: the steps they share, and what happened on each afterward.

    main                                 rule off at 40
    40  S2 is down ...                   40  S2 is down ...
  * 41  S2 starts again from its disk    41  The rule vote-memory is off from now on.
    42  ...                              42  ...

Branches of one history share the steps before they diverge. Separate histories (with different
profiles, for example) share no steps, but may begin with equal ones. In both cases, the comparison
starts just before the first step at which the decisions differ.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import zip_longest

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.statelines import state_lines
from learnetcd.stepping.simulator.world import World

STEPS_BEFORE = 1
STEPS_AFTER = 40
"""Steps shown before the first difference, and after it."""

VISIBLE_ENTRIES = 8
"""Entries shown from the end of each log."""


@dataclass(frozen=True, slots=True)
class ComparedStep:
    """The same step on both branches."""

    step: int
    left: str
    """The left branch's sentences, or empty past its end."""
    right: str
    same: bool


@dataclass(frozen=True, slots=True)
class Comparison:
    """Two branches, starting just before they diverge."""

    left: str
    right: str
    first_difference: int
    """The first step at which they differ, or 0 if one is a prefix of the other."""
    steps: tuple[ComparedStep, ...]
    ends: tuple[tuple[str, str], ...]
    """The state lines at the end of both, a pair for each member."""
    verdicts: tuple[str, str]
    """The invariants that each branch has violated by its end."""


def compare(left: History, left_branch: str, right: History, right_branch: str) -> Comparison:
    """Compare two branches. This moves both histories, and the caller has to move them back."""
    left_decisions = left.timeline.decisions(left_branch)
    right_decisions = right.timeline.decisions(right_branch)
    shorter, longer = sorted((len(left_decisions), len(right_decisions)))
    shared = common_prefix_length(left_decisions, right_decisions)
    first_difference = shared + 1 if shared < shorter else 0

    focus = min(shared + 1, longer)  # equal branches have no step after the shared ones
    first_step = max(1, focus - STEPS_BEFORE)
    last_step = min(longer, first_step + STEPS_BEFORE + STEPS_AFTER)
    left_texts, left_end = _sentences_between(left, left_branch, first_step, last_step)
    right_texts, right_end = _sentences_between(right, right_branch, first_step, last_step)
    steps = tuple(
        ComparedStep(
            step,
            left_texts.get(step, ""),
            right_texts.get(step, ""),
            same=step <= shared and step in left_texts and step in right_texts,
        )
        for step in range(first_step, last_step + 1)
    )

    left_lines = state_lines(left_end, VISIBLE_ENTRIES)
    right_lines = state_lines(right_end, VISIBLE_ENTRIES)
    ends = tuple(zip_longest(left_lines, right_lines, fillvalue=""))
    verdicts = (_verdict(left_end), _verdict(right_end))
    return Comparison(left_branch, right_branch, first_difference, steps, ends, verdicts)


def common_prefix_length(left: Sequence[Decision], right: Sequence[Decision]) -> int:
    """How many decisions two runs begin with in common."""
    for index, (a, b) in enumerate(zip(left, right, strict=False)):
        # Shared steps are the same objects, and `is` is much faster than `==`.
        if a is not b and a != b:
            return index
    return min(len(left), len(right))


def _verdict(end: World) -> str:
    names = ", ".join(violation.title for violation in world_queries.violations(end))
    return f"violates {names}" if names else "violates nothing"


def _sentences_between(
    history: History, branch: str, first_step: int, last_step: int
) -> tuple[dict[int, str], World]:
    """Switch to a branch, and return the text of each of these steps and the final world."""
    timeline = history.timeline
    timeline.switch(branch, first_step - 1)
    texts: dict[int, str] = {}
    narration = history.narrator.narration(first_step, min(last_step, timeline.length))
    for sentence in narration:
        if sentence.aside:
            continue
        if sentence.step in texts:
            texts[sentence.step] += f" {sentence.text}"
        else:
            texts[sentence.step] = sentence.text
    return texts, timeline.world_at(timeline.length)
