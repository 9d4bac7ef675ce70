"""A learner's test answers, stored as `test.json` in the lessons folder.

    {"before": {"a_plain_read": 2, "three_numbers": ""}, "after": {}}

An answer is the option's position in the question's definition, or "" for *I don't know*. The first
edition stored the option's text instead, which `first_edition` translates. Scores are not stored.
"""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.text import read_text
from learnetcd_lessons.belief_test.paper import FORMS, QUESTIONS, BeliefTestForm
from learnetcd_lessons.belief_test.question import BeliefOption
from learnetcd_lessons.content.first_edition import option_texts
from learnetcd_lessons.grading.folder import write

FILE = "test.json"
DONT_KNOW = BeliefOption(text="", holds="")
"""The answer *I don't know*. It is never correct, and indicates no misconception."""


def answer_text(answer: BeliefOption) -> str:
    """Return an answer's text."""
    return answer.text or "I don't know"


@dataclass(slots=True)
class Answers:
    """The answers of one person, to both forms."""

    folder: Path
    by_form: dict[str, dict[str, int | str]] = field(default_factory=dict)
    """The answers, by form and question name."""

    @staticmethod
    def read(folder: Path) -> Answers:
        """Read the file, if there is one; raise `UserError` if it can't be read."""
        path = folder / FILE
        if not path.is_file():
            return Answers(folder)
        try:
            data = json.loads(read_text(path, "answer file"))
            given = {form: dict(answers) for form, answers in data.items()}
        except (ValueError, TypeError, AttributeError):
            raise UserError(
                f"{path} is not a valid answer file. Move it away to start over."
            ) from None
        return Answers(folder, given)

    def save(self) -> None:
        """Write the file atomically."""
        write(self.folder / FILE, json.dumps(self.by_form, indent=1, ensure_ascii=False) + "\n")

    def record(self, form: str, number: int, answer: BeliefOption) -> None:
        """Record an answer and save the file, keeping the answers given elsewhere meanwhile."""
        for name, given in Answers.read(self.folder).by_form.items():
            self.by_form.setdefault(name, {}).update(given)
        options = BeliefTestForm(form).round(number).options
        saved: int | str = options.index(answer) + 1 if answer in options else ""
        self.by_form.setdefault(form, {})[QUESTIONS[number - 1].name] = saved
        self.save()

    def get(self, form: str, number: int) -> BeliefOption | None:
        """Return the answer to a question, `DONT_KNOW`, or None if there is no valid answer."""
        name = QUESTIONS[number - 1].name
        options = BeliefTestForm(form).round(number).options
        saved = self.by_form.get(form, {}).get(name)
        if saved == "":
            return DONT_KNOW
        for position, option in enumerate(options, 1):
            if saved == position:
                return option
        # There are no texts for a question that the first edition did not have.
        for text, option in zip(option_texts(name, form), options, strict=False):
            if saved == text:
                return option
        return None

    def unanswered(self, form: str) -> list[int]:
        """Return the numbers of the questions without an answer."""
        return [n for n in range(1, len(QUESTIONS) + 1) if self.get(form, n) is None]

    def pending_test_form(self) -> str:
        """Return the form in progress, or else the first one, or "" if there is nothing to do."""
        incomplete = [form for form in FORMS if self.unanswered(form)]
        in_progress = [form for form in incomplete if self.by_form.get(form)]
        if in_progress:
            return in_progress[0]
        return "before" if "before" in incomplete else ""
