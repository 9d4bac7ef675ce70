"""The result of a fault test. A notebook displays it as a picture."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from learnetcd.util.text import count
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_lessons.fault_test.coverage import unconfirmed
from learnetcd_lessons.fault_test.history import History
from learnetcd_lessons.jupyter.plot_output import Plot

Verdict = Literal["Passed", "Failed", "Stalled", "Inconclusive"]


@dataclass(frozen=True)
class Report:
    """A history, and what the checks have found in it."""

    history: History
    violations: dict[str, Sequence[object]]
    """The evidence against each promise."""
    duration_s: float
    is_complete: bool
    """Whether the nemesis has finished."""

    @property
    def verdict(self) -> Verdict:
        """A stall is not a failure, because a busy computer can cause it."""
        if any(self.violations.values()):
            return "Failed"
        if not self.is_complete:
            return "Stalled"
        return "Inconclusive" if unconfirmed(self.violations, self.history) else "Passed"

    @property
    def headline(self) -> str:
        """The verdict, and how much it rests on."""
        writes = count(len(self.history.ok("write")), "acknowledged write")
        headline = f"{self.verdict} after {count(len(self.history.faults), 'fault')} and {writes}"
        return f"{headline}: no verdict" if self.verdict == "Stalled" else headline

    def checklist(self) -> list[tuple[Verdict, str]]:
        """A line for each promise. Only a complete run that has tested one can confirm it."""
        missing = unconfirmed(self.violations, self.history)
        lines: list[tuple[Verdict, str]] = []
        for promise, evidence in self.violations.items():
            if evidence:
                lines.append(("Failed", f"✗ {promise}: {count(len(evidence), 'violation')}"))
            elif not self.is_complete:
                lines.append(("Stalled", f"? {promise}"))
            elif promise in missing:
                lines.append(("Inconclusive", f"? {promise}: {missing[promise]}"))
            else:
                lines.append(("Passed", f"✓ {promise}"))
        return lines

    def draw(self) -> Figure:
        """The picture, with the verdict as its text."""
        from learnetcd_lessons.fault_test.timeline import draw_timeline  # it needs matplotlib

        return Figure(draw_timeline(self), repr(self))

    def __repr__(self) -> str:
        return "\n".join([self.headline, *(line for _, line in self.checklist())])

    def _repr_html_(self) -> str:
        return Plot(self.draw()).html
