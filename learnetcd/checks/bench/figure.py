"""Figures: the rows of a benchmark's table, each flagged if it misses its goal.

Because a benchmark takes minutes, a failure in one part does not discard the other results. The
table shows whatever was measured, followed by the failures.
"""

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TypeAlias

from learnetcd.errors import UserError


@dataclass(frozen=True, slots=True)
class Figure:
    """One line of the table."""

    name: str
    value: str
    details: str
    is_ratio: bool = False
    """Whether the value is independent of the machine, as ratios and counts are."""
    missed_goal: str = ""
    """The goal, if it was not reached."""


Part: TypeAlias = tuple[str, Callable[[], Figure | Iterable[Figure]]]
"""One part of a benchmark: its name and the function that measures it."""


def measure(parts: Iterable[Part]) -> int:
    """Measure all parts, print their figures and failures, and return the exit code.

    Progress is one line for each part, since a thread that redraws a timer would be measured too.
    """
    figures: list[Figure] = []
    failed: list[str] = []
    with collect_failures(failed, "All remaining parts"):
        for name, part in parts:
            print(f"Measuring: {name}", file=sys.stderr, flush=True)
            with collect_failures(failed, name):
                result = part()
                if isinstance(result, Figure):
                    result = [result]
                for figure in result:
                    figures.append(figure)  # keep the figures from before a failure
    print_table(figures)
    for sentence in failed:
        print(f"FAILED: {sentence}")
    return 1 if failed else 0


def measure_in_folder(parts: Callable[[Path], Iterable[Part]]) -> int:
    """Like `measure`, for parts that keep their servers' data in a temporary folder."""
    with TemporaryDirectory(prefix="learnetcd-bench-") as folder:
        return measure(parts(Path(folder)))


@contextmanager
def collect_failures(failed: list[str], name: str) -> Iterator[None]:
    """Record a failure instead of raising it."""
    try:
        yield
    except Exception as error:  # whatever it was, the other figures are worth printing
        failed.append(f"{name}: {str(error) or type(error).__name__}")


def require_responses(count: int, seconds: float) -> int:
    """Return a response count. Zero raises `UserError`, since the machine is too busy."""
    if count:
        return count
    raise UserError(
        f"No request completed within {seconds:g} s, so there is nothing to compare. This "
        "machine is too busy; try again when it is idle."
    )


def print_table(figures: Sequence[Figure]) -> None:
    """Print the table, ratios first: they are about the same on every machine."""
    for title, is_ratio in (("Independent of the machine", True), ("On this machine", False)):
        print(title)
        for figure in figures:
            if figure.is_ratio == is_ratio:
                print(format_measurement(figure))
        print()


def format_measurement(figure: Figure) -> str:
    """One line of the table."""
    goal = f"  MISSED: {figure.missed_goal}" if figure.missed_goal else ""
    return f"  {figure.name:<48} {figure.value:>14}   {figure.details}{goal}"


def ratio_figure(name: str, seconds: float, baseline_s: float, *, goal: float) -> Figure:
    """The ratio of two CPU times, which should not exceed a goal."""
    ratio = seconds / baseline_s
    details = f"CPU times: {1000 * seconds:,.1f} and {1000 * baseline_s:,.1f} ms"
    missed = at_most(ratio, goal, "x")
    return Figure(name, f"{ratio:.1f} x", details, is_ratio=True, missed_goal=missed)


def at_least(value: float, goal: float, unit: str = "") -> str:
    """Describe the goal if the value is below it."""
    return "" if value >= goal else f"{goal:,} {unit}".rstrip()


def at_most(value: float, goal: float, unit: str) -> str:
    """Describe the goal if the value is above it."""
    return "" if value <= goal else f"{goal} {unit}"
