"""Open a chapter at one of its sections: `learnetcd lesson 4 --section 'odd size'`."""

import re
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import dropwhile, takewhile
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.unnumbered import ERRORS, HOUR, V2, UnnumberedPage
from learnetcd_lessons.grading.folds import unwritten_methods
from learnetcd_lessons.search.entries import plain, split_sections
from learnetcd_lessons.terminal.pages import WorkSaver, guide, played, unnumbered_guide
from learnetcd_tui.guide import Guide, GuidePage, PageRun

OPENING_SCENES = {HOUR: "web-created", V2: "ttl"}
DEFAULT_SCENE = "one-write"
"""The scenes on which the unnumbered pages open."""


def headings(chapter: Chapter | UnnumberedPage) -> list[str]:
    """Return the title and the headings of a chapter or another page, without markup."""
    if isinstance(chapter, UnnumberedPage):
        return headings_in(chapter.text())
    return headings_in(chapter.text("lesson.md"))


def headings_in(markdown: str) -> list[str]:
    """Return the headings of a text, without markup."""
    return [plain(heading) for heading, _ in split_sections(markdown)]


def find_section(
    chapter: Chapter | UnnumberedPage, typed: str
) -> tuple[Chapter | UnnumberedPage, str]:
    """Find the heading that is, or else the first that contains, what the user typed.

    Return its page too, because the v2 appendix and the error messages continue some chapters.
    """
    if not typed:
        return chapter, ""
    own = headings(chapter)
    places = dict.fromkeys(own, chapter)
    if isinstance(chapter, Chapter):
        appendix = headings_in(chapter.appendix_text())
        places |= dict.fromkeys(appendix, V2)
        if chapter.number == ERRORS.owner:
            places |= dict.fromkeys(headings(ERRORS), ERRORS)
    else:
        appendix = []
    matches = [heading for heading in places if typed.casefold() in heading.casefold()]
    if not matches and re.search("(?i)optional|v2", typed):  # aliases for the v2 sections
        matches = appendix[:1]
    if not matches:
        place = f"Chapter {chapter.number}" if isinstance(chapter, Chapter) else repr(chapter.title)
        sections = "; ".join(own[1:])
        raise UserError(f"{place} has no section {typed!r}. Its sections are: {sections}.")
    exact = [heading for heading in matches if heading.casefold() == typed.casefold()]
    heading = exact[0] if exact else matches[0]
    return (chapter if heading in own else places[heading]), heading


def section_text(chapter_text: str, heading: str) -> str:
    """Cut one section, with its subsections, out of a chapter that has been rendered as text."""
    sections = dropwhile(lambda section: plain(section[0]) != heading, split_sections(chapter_text))
    title, text = next(sections)
    if f"\n## {title}\n" in chapter_text:
        for name, body in takewhile(lambda each: f"\n### {each[0]}\n" in chapter_text, sections):
            text += f"### {name}{body}"
    return f"## {heading}{text.rstrip()}"


def open_section(
    chapter: Chapter | UnnumberedPage, heading: str, lessons_dir: Path | None
) -> tuple[PageRun, Guide]:
    """Return a chapter's pages, open at a heading, and the cluster that belongs next to them."""
    folds: Callable[[], Mapping[str, str]] = dict
    open_first: Callable[[], PageRun]
    if isinstance(chapter, Chapter):
        folds = partial(unwritten_methods, chapter, lessons_dir)
        pages = guide(chapter, lessons_dir).pages
        open_first = WorkSaver(chapter, lessons_dir).open_first_scene
    else:
        pages = unnumbered_guide(chapter, lessons_dir).pages
        name = OPENING_SCENES.get(chapter, DEFAULT_SCENE)
        scene = chapter.subfolder().scene(name) if chapter.owner else load_scene(name)
        open_first = partial(played, scene)
    opened = Guide(pages, find_page(pages, headings(chapter), heading), folds)
    open_run = opened.latest_opener or open_first
    return open_run(), opened


def find_page(pages: Sequence[GuidePage], all_headings: list[str], heading: str) -> int:
    """Return the position of a section's first page, or 0 without a heading.

    A section that consists only of exercises has no page with its title, so an earlier one is used.
    """
    if not heading:
        return 0
    titles = [plain(page.title) for page in pages]
    for candidate in reversed(all_headings[: all_headings.index(heading) + 1]):
        if candidate in titles:
            return titles.index(candidate)
    return 0
