"""An excerpt: the introduction of a chapter and some of its sections, for a short learning path."""

from __future__ import annotations

import re
from dataclasses import dataclass

from learnetcd_lessons.checks.exercise import Exercise
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number

SECTION_HEADING = re.compile(r"^## (.+)\n", re.M)


@dataclass(frozen=True, slots=True)
class Excerpt:
    """What a path takes from one chapter."""

    number: int
    question: str
    """What the reader can answer afterward."""
    headings: tuple[str, ...]
    """The headings of the selected sections."""
    exercise_names: tuple[str, ...] = ()
    """The exercises of those sections that belong to the path. The others are left out."""
    preview: str = ""
    """Replaces the introduction's last paragraph, if that announces sections that are left out."""

    @property
    def chapter(self) -> Chapter:
        """The whole chapter."""
        return chapter_by_number(self.number)

    @property
    def exercises(self) -> tuple[Exercise, ...]:
        """The exercises that belong to the path."""
        return tuple(map(self.chapter.exercise, self.exercise_names))

    def text(self) -> str:
        """Return the Markdown of the introduction and the selected sections."""
        introduction, *rest = SECTION_HEADING.split(self.chapter.text("lesson.md"))
        sections = dict(zip(rest[::2], rest[1::2], strict=True))
        return introduction + "".join(f"## {name}\n{sections[name]}" for name in self.headings)

    def parts(self) -> tuple[lesson.Part, ...]:
        """Return the parts of that text."""
        return lesson.parse(self.text())
