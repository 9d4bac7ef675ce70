"""A learner's test answers, stored as `test.json` in the lessons folder.

    {"before": {"a_plain_read": 2, "three_numbers": ""}, "after": {}}

An answer is the option's position in the question's definition, or "" for *I don't know*. The first
edition stored the option's text instead, which `first_edition` translates. Scores are not stored.
"""

import json
from dataclasses import dataclass, field
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.text import read_text
from learnetcd_lessons.belief_test.paper import FORMS, QUESTIONS, BeliefTestForm
from learnetcd_lessons.belief_test.question import BeliefOption
from learnetcd_lessons.grading.folder import write
from learnetcd_lessons.old_files.first_edition import option_texts

FILE = "test.json"
DONT_KNOW = BeliefOption(text="", holds="")
"""The answer *I don't know*. It is never correct, and indicates no misconception."""
STORED_DONT_KNOW = ""
"""What the file has for that answer, instead of a position."""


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
            data = parse_nested(json.loads, read_text(path, "answer file"), path)
            by_form = {form: dict(answers) for form, answers in data.items()}
        except ValueError, TypeError, AttributeError:
            raise UserError(
                f"{path} is not a valid answer file. Move it away to start over."
            ) from None
        return Answers(folder, by_form)

    def save(self) -> None:
        """Write the file atomically."""
        write(self.folder / FILE, json.dumps(self.by_form, indent=1, ensure_ascii=False) + "\n")

    def record(self, form: str, number: int, answer: BeliefOption) -> None:
        """Record an answer and save the file, keeping the answers given elsewhere meanwhile."""
        self._merge_saved_answers()
        stored = _encode_answer(form, number, answer)
        self.by_form.setdefault(form, {})[_question_name(number)] = stored
        self.save()

    def _merge_saved_answers(self) -> None:
        for form, answers in Answers.read(self.folder).by_form.items():
            self.by_form.setdefault(form, {}).update(answers)

    def get(self, form: str, number: int) -> BeliefOption | None:
        """Return the answer to a question, `DONT_KNOW`, or None if there is no valid answer."""
        stored = self.by_form.get(form, {}).get(_question_name(number))
        return _decode_answer(form, number, stored)

    def unanswered(self, form: str) -> list[int]:
        """Return the numbers of the questions without an answer."""
        numbers = range(1, len(QUESTIONS) + 1)
        return [number for number in numbers if self.get(form, number) is None]

    def pending_test_form(self) -> str:
        """Return the form in progress, or else "before" if it has not been taken, or else ""."""
        incomplete = [form for form in FORMS if self.unanswered(form)]
        in_progress = [form for form in incomplete if self.by_form.get(form)]
        if in_progress:
            return in_progress[0]
        return "before" if "before" in incomplete else ""


def answer_text(answer: BeliefOption) -> str:
    """Return an answer's text."""
    return answer.text or "I don't know"


def _encode_answer(form: str, number: int, answer: BeliefOption) -> int | str:
    """Return what the file stores for an answer. Positions start at 1."""
    options = BeliefTestForm(form).round(number).options
    if answer not in options:
        return STORED_DONT_KNOW
    return options.index(answer) + 1


def _decode_answer(form: str, number: int, stored: object) -> BeliefOption | None:
    """Return the answer that a value from the file stands for, if any."""
    options = BeliefTestForm(form).round(number).options
    if stored == STORED_DONT_KNOW:
        return DONT_KNOW
    for position, option in enumerate(options, 1):
        if stored == position:
            return option
    first_edition_texts = option_texts(_question_name(number), form)  # none for a newer question
    for text, option in zip(first_edition_texts, options, strict=False):
        if stored == text:
            return option
    return None


def _question_name(number: int) -> str:
    return QUESTIONS[number - 1].name
