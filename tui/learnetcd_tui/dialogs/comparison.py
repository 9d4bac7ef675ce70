"""Compares two branches side by side, showing the step at which they diverge and how each ends.

  40 S2 is down.                     40 S2 is down.
≠ 41 S2 starts again from its disk.  41 The rule vote-memory is off from now on.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import zip_longest

from learnetcd.session.comparison import ComparedStep, Comparison
from learnetcd_tui.canvas import Line, wrap


def comparison_text(comparison: Comparison, width: int) -> list[Line]:
    """Draw the steps around the first difference, followed by each branch's final state."""
    column = (width - 3) // 2
    lines = [Line(describe_difference(comparison), "strong"), Line()]
    lines.append(draw_side_by_side(comparison.left, comparison.right, column, "title"))
    lines += _draw_wrapped(*comparison.verdicts, column, "strong")
    for step in comparison.steps:
        lines += step_lines(step, step.step == comparison.first_difference, column)
    lines += [Line(), draw_side_by_side("at the end", "at the end", column, "title")]
    for left, right in comparison.ends:
        style = "" if left == right else "strong"
        lines += _draw_wrapped(left, right, column, style)
    return lines


def _draw_wrapped(left: str, right: str, column: int, style: str) -> list[Line]:
    rows = wrap_side_by_side(left, right, column - 2)
    return [draw_side_by_side(*row, column, style) for row in rows]


def describe_difference(comparison: Comparison) -> str:
    """Describe the first difference in one sentence."""
    left, right = comparison.left, comparison.right
    if comparison.first_difference:
        return f"{left} and {right} first differ at step {comparison.first_difference}."
    return f"{left} and {right} do not differ: one is a prefix of the other."


def step_lines(step: ComparedStep, is_first: bool, column: int) -> list[Line]:
    """Draw one step of both branches, using as many lines as its sentences need."""
    style = "dim" if step.same else ""
    if is_first:
        style = "focus"
    number = f"{step.step:>4} "
    lines: list[Line] = []
    for left, right in wrap_side_by_side(step.left, step.right, column - len(number) - 2):
        symbol = "≠" if is_first and not lines else " "
        head = " " * len(number) if lines else number
        left_text = head + left if step.left else ""
        right_text = head + right if step.right else ""
        lines.append(draw_side_by_side(left_text, right_text, column, style, symbol))
    return lines


def wrap_side_by_side(left: str, right: str, room: int) -> Iterable[tuple[str, str]]:
    """Wrap two sentences to the same width and pair up their lines."""
    return zip_longest(wrap(left, room), wrap(right, room), fillvalue="")


def draw_side_by_side(left: str, right: str, column: int, style: str, symbol: str = " ") -> Line:
    """Draw two strings side by side."""
    line = Line(f"{symbol} ", "changed").cell(left, column - 2, style).add(" │ ", "rule")
    return line.cell(right, column - 2, style)
