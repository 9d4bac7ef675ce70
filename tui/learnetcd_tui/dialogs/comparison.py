"""Compares two branches side by side, showing the step at which they diverge and how each ends.

   40 S2 is down.                        40 S2 is down.
≠  41 S2 starts again from its disk.  ≠  41 The rule vote-memory is off from now on.
"""

from __future__ import annotations

from learnetcd.session.comparison import Comparison
from learnetcd_tui.canvas import Line, item, prose, side_by_side


def comparison_text(comparison: Comparison, width: int) -> list[Line]:
    """Draw the steps around the first difference, followed by each branch's final state."""
    column = width // 2

    def pair(left: str, right: str, style: str, label: str = "") -> list[Line]:
        first = item(label, left, column - 2, style) if left else []
        second = item(label, right, column - 2, style) if right else []
        return side_by_side(first, second, column)

    lines = [*prose(_describe_difference(comparison), width, "strong"), Line()]
    lines += pair(comparison.left, comparison.right, "title")
    lines += pair(*comparison.verdicts, "strong")
    for step in comparison.steps:
        if step.step == comparison.first_difference:
            lines += pair(step.left, step.right, "focus", f"≠{step.step:>4} ")
        else:
            lines += pair(step.left, step.right, "dim" if step.same else "", f"{step.step:>5} ")
    lines += [Line(), *pair("at the end", "at the end", "title")]
    for left, right in comparison.ends:
        lines += pair(left, right, "" if left == right else "strong")
    return lines


def _describe_difference(comparison: Comparison) -> str:
    both = f"{comparison.left} and {comparison.right}"
    if comparison.first_difference:
        return f"{both} first differ at step {comparison.first_difference}."
    return f"{both} do not differ: one is a prefix of the other."
