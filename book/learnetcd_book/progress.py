"""The work that completes each page, so that `theme/progress.js` can tick off finished pages.

A *track* is a sequence of pages with a Continue button: the evening, the chapters or the incidents.
"""

import json
from dataclasses import asdict, dataclass, field
from functools import cache
from pathlib import Path

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_book.chapter_page import work_area_block
from learnetcd_book.evening import pages, story
from learnetcd_book.exercises_in_page import LESSONS_FOLDER
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.content.chapter import QUIZ, Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.chapter.ids import (
    all_ids,
    exercise_or_none,
    ids_of,
    is_optional,
    predecessor_of,
)
from learnetcd_lessons.content.chapter.programs import fold_note, method_exercises
from learnetcd_lessons.content.course import INSIDE_ROUTE, reading_order
from learnetcd_lessons.grading.folder import PROGRESS_FILE, QUIZ_FILE
from learnetcd_lessons.old_files import second_edition
from learnetcd_lessons.terminal.pages import correct_letter


@dataclass(frozen=True, slots=True)
class Page:
    """A page of a track."""

    address: str
    title: str
    required: list[str]
    """The IDs of the work that finishes it. A page without any gets no tick."""
    is_optional: bool = False
    """Whether its track is finished without it."""
    chapter: int | None = None
    earlier: list[str] = field(default_factory=list)
    """For a chapter: the IDs of the work that finished it in version 0.20.0."""


@dataclass(frozen=True, slots=True)
class Sheet:
    """An answer sheet, which `theme/answers.js` grades without Python."""

    pattern: str
    """Matches its path in the reader's folder, whichever version has named it."""
    count: int
    required: list[int]
    """The numbers of the questions that finish it."""
    right: str = ""
    """The correct letters. For predictions, finding them takes long, so their page adds them."""


def script(*, has_python: bool) -> str:
    """Return the script with its data. Without Python, only the evening's questions count."""
    tracks = {"evening": evening_pages(has_python=has_python)}
    if has_python:
        tracks["chapters"] = [chapter_page(chapter) for chapter in reading_order()]
        tracks["incidents"] = [
            Page(f"scenes/{name}.html", f"incident {number}", [name])
            for number, name in enumerate(INCIDENTS, 1)
        ]
    course = {
        "tracks": tracks,
        "sheets": sheets(),
        "predecessors": {id_: predecessor_of(id_) for id_ in all_ids() if predecessor_of(id_)},
        "folds": folds(),
        "database": str(LESSONS_FOLDER),
        "file": str(LESSONS_FOLDER / PROGRESS_FILE),
        "eveningParts": {
            f"{chapter_by_number(part.chapter).slug}.html": pages.address(part)
            for part in story.parts()
        },
    }
    theme = Path(__file__).parent / "theme"
    code = "".join((theme / name).read_text("utf-8") for name in ("answers.js", "progress.js"))
    # The enclosing function keeps the script's names out of the page's global scope.
    return f"(() => {{\nconst COURSE = {json.dumps(course, default=asdict)};\n{code}}})();\n"


def sheets() -> dict[str, Sheet]:
    """Return the sheets of all quizzes and predictions, by their IDs."""
    by_id = {}
    for chapter in chapters():
        directory = f"/{chapter.number:02}_[^/]+"
        id_ = f"{chapter.number}.{QUIZ}"
        required = [number for number, quiz in enumerate(chapter.quizzes, 1) if not quiz.optional]
        count = len(chapter.quizzes)
        right = "".join(correct_letter(id_, number) for number in range(1, count + 1))
        by_id[id_] = Sheet(f"{directory}/{QUIZ_FILE}$", count, required, right)
        for exercise in chapter.exercises:
            if isinstance(exercise, Predict):
                count = len(exercise.rounds)
                pattern = f"{directory}/[^_]+_{exercise.name}.txt$"
                by_id[chapter.id_of(exercise)] = Sheet(pattern, count, [*range(1, count + 1)])
    return by_id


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
    ids = ids_of(chapter)
    required = [id_ for id_ in ids if not is_optional(id_) and _runs_in_browser(id_)]
    old_ids = second_edition.required_ids(chapter.number)
    return Page(
        address=f"{chapter.slug}.html",
        title=f"{chapter.number} {chapter.title}",
        required=required,
        is_optional=chapter.number in INSIDE_ROUTE.numbers,
        chapter=chapter.number,
        earlier=[id_ for id_ in ids if id_ in old_ids and _runs_in_browser(id_)],
    )


@cache
def _runs_in_browser(id_: str) -> bool:
    exercise = exercise_or_none(id_)
    # Quizzes and predictions always do, and a prediction's work area takes long to make.
    if exercise is None or isinstance(exercise, Predict):
        return True
    return bool(work_area_block(id_, exercise))
