"""The judge's verdict on a recording of Kubernetes, in the words of its story."""

from functools import cached_property
from textwrap import fill

from learnetcd.tiny_judge import comparison
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_stepper.kubectl.story import describe, heading
from learnetcd.tiny_stepper.kubectl.symptoms import Symptom, symptom_of

WIDTH = 76
TELL_RESPONSE = ("exists", "conflict", "retried", "stale", "read", "missing", "too old", "missed")
"""The kinds of request whose line in the story depends on the response."""


def find_difference(recording: Recording, code: Implementation) -> WrongResponse | None:
    """Find the first response that some code gets wrong."""
    found = comparison.find_difference(recording, code)
    return found and WrongResponse(recording, code, found.steps, found.found)


class WrongResponse(comparison.Difference):
    """As text, it is the whole report."""

    @cached_property
    def symptom(self) -> Symptom:
        """Both responses, and what follows from the wrong one."""
        return symptom_of(self.expected, self.found)

    @property
    def request(self) -> str:
        """The story's line, which must not pass for what the wrong code does."""
        line = describe(self.expected)
        return f"With a correct store, {line.text}" if line.kind in TELL_RESPONSE else line.text

    def __str__(self) -> str:
        command, symptom = self.found.command, self.symptom
        lines = [heading(command)] if command else []
        lines += [
            self.request,
            f"    expected: {symptom.expected}",
            f"    yours:    {symptom.found}",
            fill(symptom.belief, WIDTH),
        ]
        if not self.is_unwritten:
            lines.append(fill(self.blame, WIDTH))
        return "\n".join(lines)
