"""The work that completes each page, so that `theme/progress.js` can tick off finished pages.

A *track* is a sequence of pages with a Continue button: the evening, the chapters or the incidents.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from pathlib import Path

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_book.chapter_page import work_area_block
from learnetcd_book.evening import pages, story
from learnetcd_book.exercises_in_page import LESSONS_FOLDER
from learnetcd_lessons.content.chapter import QUIZ, Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.chapter.ids import all_ids, predecessor_of
from learnetcd_lessons.content.chapter.programs import fold_note, method_exercises
from learnetcd_lessons.content.course import INSIDE_ROUTE
from learnetcd_lessons.grading.folder import PROGRESS_FILE


@dataclass(frozen=True, slots=True)
class Page:
    """A page of a track."""

    address: str
    title: str
    required: list[str]
    """The IDs of the work that finishes it. A page without any gets no tick."""
    is_optional: bool = False
    """Whether its track is finished without it."""


def script(*, has_python: bool) -> str:
    """Return the script with its data. Without Python, only the evening's questions count."""
    tracks = {"evening": evening_pages(has_python=has_python)}
    if has_python:
        tracks["chapters"] = [chapter_page(chapter) for chapter in chapters()]
        tracks["incidents"] = [
            Page(f"scenes/{name}.html", f"incident {number}", [name])
            for number, name in enumerate(INCIDENTS, 1)
        ]
    course = {
        "tracks": tracks,
        "predecessors": {id_: predecessor_of(id_) for id_ in all_ids() if predecessor_of(id_)},
        "folds": folds(),
        "database": str(LESSONS_FOLDER),
        "file": str(LESSONS_FOLDER / PROGRESS_FILE),
        "eveningParts": {
            f"{chapter_by_number(part.chapter).slug}.html": pages.address(part)
            for part in story.parts()
        },
    }
    code = (Path(__file__).parent / "theme" / "progress.js").read_text("utf-8")
    # The enclosing function keeps the script's names out of the page's global scope.
    return f"(() => {{\nconst COURSE = {json.dumps(course, default=asdict)};\n{code}}})();\n"


def folds() -> list[dict[str, object]]:
    """Return the exercises' methods. Code folds each up to its chapter, until it is solved."""
    return [
        {
            "id": owner.id_of(exercise),
            "method": exercise.qualified_name,
            "note": fold_note(exercise),
            "pages": [f"{each.slug}.html" for each in chapters() if each.number <= owner.number],
        }
        for exercise, owner in method_exercises().items()
    ]


def evening_pages(*, has_python: bool) -> list[Page]:
    """Return the pages of the short course "etcd in one evening". The last requires no work."""
    track = []
    for part in story.parts():
        tasks = part.task_ids() if has_python else []
        track.append(Page(pages.address(part), part.title, tasks + part.question_ids()))
    return [*track, Page(f"evening/{pages.LAST_PAGE}", pages.LAST_TITLE, required=[])]


def chapter_page(chapter: Chapter) -> Page:
    """Return a chapter's page, with its required quizzes and the exercises a browser can check."""
    required = [
        chapter.id_of(exercise)
        for exercise in chapter.exercises
        if not exercise.optional and work_area_block(chapter.id_of(exercise), exercise)
    ]
    if any(not quiz.optional for quiz in chapter.quizzes):
        required.append(f"{chapter.number}.{QUIZ}")
    is_optional = chapter.number in INSIDE_ROUTE.numbers
    return Page(f"{chapter.slug}.html", f"{chapter.number} {chapter.title}", required, is_optional)
