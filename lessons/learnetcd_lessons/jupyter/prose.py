"""A chapter's prose as a notebook shows it, and links to its sections."""

import re
from functools import cache
from urllib.parse import quote

from learnetcd_lessons.checks.exercise import Exercise
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.terminal import messages

ELSEWHERE = re.compile(
    # Any space in a sentence may be a line break.
    r"(?:On\sthe\s(?:command\sline|site)|In\s(?:a\sterminal|the\sTUI|the\sexercise's\sfile)),"
    r".*?(?:\.(?: |\n(?!\n)|$)|:\n\n```\n.*?\n```\n*)",
    re.S | re.M,
)
"""A sentence for other front ends. If it ends with a colon, that includes the commands below it."""
HERE = re.compile(r"(?:In\sa\snotebook|On\sscreen|On\sthe\ssite\sand\sin\sa\snotebook),\s(.)")
"""An opening that goes without saying in a notebook. The group is the next character."""
HEADING = re.compile(r"^#+ (.+)", re.M)


def for_notebook(text: str) -> str:
    """Keep only what applies in a notebook.

    >>> for_notebook("In the TUI, press `c`. On screen, click a member.")
    'Click a member.'
    """
    text = ELSEWHERE.sub("", lesson.strip_markup_roles(text))
    return HERE.sub(lambda match: match[1].upper(), text).rstrip()


def exercise_heading(exercise: Exercise) -> str:
    """Return the text of the heading above an exercise's task, from which its anchor is made."""
    return f"{messages.title_with_note(exercise)} (exercise {exercise.public_name})"


def section_link(text: str, heading: str) -> str:
    """Link to a heading of the same notebook, by the anchor that Jupyter gives it."""
    anchor = quote(heading.replace("`", "").replace(" ", "-"), safe=":,'()?")
    return f"[{text}](#{anchor})"


@cache
def headings(chapter: Chapter) -> dict[lesson.Part, str]:
    """Map each part of a chapter to the heading under which it first appears."""
    by_part: dict[lesson.Part, str] = {}
    heading = chapter.title
    for part in chapter.body():
        by_part.setdefault(part, heading)
        if isinstance(part, lesson.Prose):
            text = lesson.CODE.sub("", for_notebook(part.text))
            heading = [heading, *HEADING.findall(text)][-1]
    return by_part


def heading_of_scene(chapter: Chapter, name: str) -> str | None:
    """Return the heading under which the chapter's text shows a scene, if it does."""
    by_part = headings(chapter)
    return by_part.get(lesson.ScenePart(name)) or by_part.get(lesson.ScenePart(name, in_strip=True))
