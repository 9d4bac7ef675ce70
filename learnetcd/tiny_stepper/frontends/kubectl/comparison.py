"""The judge's verdict on a recording of Kubernetes, in the words of its story."""

import re
from functools import cached_property
from textwrap import fill

from learnetcd.tiny_judge import comparison
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.reasons import Reason, find_reason
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_judge.symptoms import Symptom, symptom_of
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    POD_TEMPLATE_HASH,
    describe,
    heading,
    name_of,
)

WIDTH = 76
OBJECT_KEY = re.compile(r"/registry/[^\s@,]*[^\s@,.]")


def find_difference(recording: Recording, code: Implementation) -> WrongResponse | None:
    """Find the first response that some code gets wrong."""
    found = comparison.find_difference(recording, code)
    return WrongResponse(recording, code, found.steps, found.found) if found else None


class WrongResponse(comparison.Difference):
    """As text, it is the whole report."""

    @cached_property
    def symptom(self) -> Symptom:
        """The part of the response that differs."""
        symptom = symptom_of(self.expected.outcome, self.found.outcome, _short_name)
        if self.found.outcome.crash:
            return symptom._replace(expected=describe(self.expected).detail)
        return symptom

    @cached_property
    def rule(self) -> Reason | None:
        """The one that the code has broken. What Kubernetes would then do is not known."""
        if rule := find_reason(self):
            text = OBJECT_KEY.sub(lambda key: _short_name(key[0]), rule.text)
            return rule._replace(text=text.replace("@", " at "))
        return None

    @property
    def reason(self) -> str:
        """What to say below the symptom, or ""."""
        if self.is_unwritten:
            return "Write that method, and the replay goes on."
        if self.rule and self.rule.step.number < self.found.number:
            return f"An earlier request has gone wrong. {self.rule.text}"
        return self.rule.text if self.rule else ""

    @property
    def request(self) -> str:
        """The story's line, which must not pass for what the wrong code does."""
        return f"With a correct store, {describe(self.expected).text}"

    def __str__(self) -> str:
        command, symptom = self.found.command, self.symptom
        lines = [heading(command)] if command else []
        lines += [
            self.request,
            f"    expected: {symptom.expected}",
            f"    yours:    {symptom.found}",
        ]
        if self.reason:
            lines.append(fill(self.reason, WIDTH, break_on_hyphens=False))
        if not self.is_unwritten:
            lines.append(fill(self.blame, WIDTH))
        return "\n".join(lines)


def _short_name(key: str) -> str:
    return POD_TEMPLATE_HASH.sub("-…-", name_of(key))
