"""The lesson menu in `learnetcd tui --full`, where each chapter opens next to the cluster.

The TUI cannot import the lessons, because they are built on top of it. Instead, the command line
passes it the import paths of `lessons` and `search`.
"""

from functools import partial
from pathlib import Path

from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.util.edits import use_original
from learnetcd_lessons.checks.exercise import BreakIt, MakeIt, Predict
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.chapter.programs import LAB_FOLDER, OWN_FOLDER
from learnetcd_lessons.content.course import LAB_CHAPTER, listed_routes
from learnetcd_lessons.content.unnumbered import HOUR, PAGES, V2, UnnumberedPage
from learnetcd_lessons.grading import folder
from learnetcd_lessons.search.entries import course_index
from learnetcd_lessons.terminal.sections import find_section, open_section
from learnetcd_tui.guide import Guide, Lesson, PageRun, SearchResult

EXCERPT_CHARS = 90
MAX_RESULTS = 20


def lessons() -> tuple[Lesson, ...]:
    """The tour, all chapters by part, and the appendix on the v2 API."""
    numbered = (
        _menu_entry(str(chapter.number), chapter, route.heading)
        for route in listed_routes()
        for chapter in route.chapters()
    )
    return (
        _menu_entry(HOUR.name, HOUR, "Start here"),
        *numbered,
        _menu_entry(V2.name, V2, "Appendix"),
    )


def _menu_entry(number: str, page: Chapter | UnnumberedPage, part: str) -> Lesson:
    return Lesson(number, page.title, page.summary, partial(open_chapter, page), part)


def open_chapter(chapter: Chapter | UnnumberedPage, heading: str = "") -> tuple[PageRun, Guide]:
    """Return the cluster and the pages of a chapter, or of an unnumbered page.

    Answers are saved in the learner's folder, if there is one.
    """
    use_original()
    return open_section(*find_section(chapter, heading), folder.find_current())


def search(query: str) -> list[SearchResult]:
    """The sections, scenes and terms that best match a query."""
    index = course_index()
    results = []
    for entry in index.search(query)[:MAX_RESULTS]:
        if entry.kind == "scene":
            results.append(SearchResult(entry.name, entry.text))
        elif entry.kind == "glossary":
            results.append(SearchResult(f"glossary: {entry.name}", entry.text, term=entry.name))
        else:
            chapter = PAGES.get(entry.page) or chapter_by_number(entry.chapter)
            name = entry.page or str(entry.chapter)
            text = index.excerpt(entry, query, EXCERPT_CHARS)
            section = Lesson(name, entry.title, text, partial(open_chapter, chapter, entry.name))
            results.append(SearchResult(f"{name} {entry.title}", text, lesson=section))
    return results


def own_copies() -> dict[str, Path]:
    """The learner's copies of the tiny edition, by the names of their folders."""
    lessons_dir = folder.find_current()
    if lessons_dir is None:
        return {}
    lab = folder.chapter_dir(lessons_dir, chapter_by_number(LAB_CHAPTER)) / LAB_FOLDER
    return {LAB_FOLDER: lab, OWN_FOLDER: lessons_dir / OWN_FOLDER}


def exercise_picture(title: str) -> str:
    """The picture for a recording of an exercise or a prediction, by its title; otherwise ""."""
    for chapter in chapters():
        for exercise in chapter.exercises:
            if isinstance(exercise, MakeIt | BreakIt) and title == exercise.name:
                return parse("stub", chapter.stub_header(exercise)).picture or "raft"
            if isinstance(exercise, Predict):
                for number, round_ in enumerate(exercise.rounds, 1):
                    if title == f"{exercise.title} ({number})":
                        return round_.picture
    return ""
